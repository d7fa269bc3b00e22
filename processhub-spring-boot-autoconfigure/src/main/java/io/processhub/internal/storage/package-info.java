/**
 * Stores the states of children, their alarms and their messages. {@code store} defines
 * the formats and interfaces, {@code jdbc} implements them for databases, and {@code
 * state} holds a running child's state and writes its checkpoints.
 */
@NullMarked
package io.processhub.internal.storage;

import org.jspecify.annotations.NullMarked;
