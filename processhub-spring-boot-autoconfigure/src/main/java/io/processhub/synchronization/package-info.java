/**
 * Built-in synchronization strategies, which propagate registry changes to the views of
 * the other members.
 */
@NullMarked
package io.processhub.synchronization;

import org.jspecify.annotations.NullMarked;
