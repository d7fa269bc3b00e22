/**
 * Erases entities and messages. {@link Erasure} first awaits the
 * {@link OutgoingMessages}. It then repeats passes until one finds nothing, and stores no
 * progress. {@link ErasureScope} decides what is selected. Meanwhile
 * {@link ErasureRequests} makes all workers hold back the selected messages, and report
 * those that are running.
 * <p>
 * These places can hold an entity's ID or data:
 * <ul>
 * <li>{@link EntityEraser} removes the active instance with its registry record, the row
 * with its state, alarm, last error and epoch, the idempotency keys, the state in the
 * map, the entry in its range's list, and the position of a retention.</li>
 * <li>{@link MessageEraser} removes the pending, running, discarded, dead and compensated
 * messages, the compensations within other messages, and the active and ended
 * pauses.</li>
 * <li>The records that fence a deletion in memory expire by themselves.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.feature.erasure;

import org.jspecify.annotations.NullMarked;
