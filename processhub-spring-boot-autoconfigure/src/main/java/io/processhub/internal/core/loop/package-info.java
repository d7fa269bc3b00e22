/**
 * What one iteration of the coordinator works with: its inputs
 * ({@link CoordinatorInput}), its outputs ({@link Effect}), and its timers and queues.
 */
@NullMarked
package io.processhub.internal.core.loop;

import org.jspecify.annotations.NullMarked;
