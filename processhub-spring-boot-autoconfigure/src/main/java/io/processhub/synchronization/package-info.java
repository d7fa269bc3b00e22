/**
 * Built-in synchronization strategies, which propagate registry changes to the other
 * members' copies of the registry.
 */
@NullMarked
package io.processhub.synchronization;

import org.jspecify.annotations.NullMarked;
