/**
 * The default and the guided distribution strategy, and the hash rings and assignments
 * that the built-in strategies share.
 */
@NullMarked
package io.processhub.internal.core.distribution;

import org.jspecify.annotations.NullMarked;
