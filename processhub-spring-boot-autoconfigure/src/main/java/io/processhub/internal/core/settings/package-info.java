/**
 * The settings that the coordinator runs with, and how members agree on those that must
 * be equal.
 */
@NullMarked
package io.processhub.internal.core.settings;

import org.jspecify.annotations.NullMarked;
