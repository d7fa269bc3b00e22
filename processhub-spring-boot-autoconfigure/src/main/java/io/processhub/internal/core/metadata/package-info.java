/**
 * The reserved metadata entries of a registry record, which state why a child is paused
 * or has ended.
 */
@NullMarked
package io.processhub.internal.core.metadata;

import org.jspecify.annotations.NullMarked;
