/**
 * Erases entities and messages. {@link Erasure} repeats passes until one finds nothing,
 * and stores no progress. {@link ErasureScope} decides what is selected.
 * <p>
 * These places can hold an entity's ID or data:
 * <ul>
 * <li>{@link EntityEraser} removes the active instance with its registry record, the row
 * with its state, alarm, last error and epoch, the idempotency keys, the state in the
 * map, the entry in its range's list, and the position of a retention.</li>
 * <li>{@link MessageEraser} removes the pending, running, discarded, dead and compensated
 * messages, the compensations within other messages, and the active and ended
 * pauses.</li>
 * <li>The records that fence a deletion in memory expire by themselves. So do the
 * idempotency keys of an entity without a row, whose hashes match no prefix.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.erasure;

import org.jspecify.annotations.NullMarked;
