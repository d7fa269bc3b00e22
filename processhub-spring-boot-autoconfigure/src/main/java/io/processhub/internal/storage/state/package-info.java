/**
 * Loads the state of a running child, and writes its changes. Checkpoints are written in
 * the background, and only the latest pending checkpoint of each child is written. Start
 * with {@link ChildState}.
 *
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>A starting child atomically reads its state and raises the epoch of the stored
 * entry. The store then rejects all writes with a lower epoch, even under the
 * {@code divergence} strategy.</li>
 * <li>After a network partition, the claim that remains in the registry may have a lower
 * epoch than the stored state. The member with that claim then requests a higher epoch
 * from the registry. It either continues under the new epoch or learns which other member
 * runs the child.</li>
 * <li>The epoch does not decide which state survives a partition; see
 * {@code StateCopy}.</li>
 * <li>An entry records the ID of the request that started the child. A child that is
 * stopped and started again has a new ID, and so does not inherit the old state.</li>
 * <li>A child waits for its state rather than starting without it, because it would
 * otherwise act on incorrect state.</li>
 * <li>Each write has a higher version than any that was sent before, so that an abandoned
 * attempt cannot overwrite a later one.</li>
 * <li>After a network partition, a child may be running on two members. The copy that
 * stops sends its state to the other copy through an ordinary call. It does not do so if
 * it was paused for a move just before its member learned of the other copy.</li>
 * <li>A stop takes precedence over a pause for a move, and a stopping child may still
 * save a final checkpoint.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.storage.state;

import org.jspecify.annotations.NullMarked;
