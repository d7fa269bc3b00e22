/**
 * Connects a running child to its stored state. Start with {@link ChildState}.
 */
@NullMarked
package io.processhub.internal.persistence;

import org.jspecify.annotations.NullMarked;
