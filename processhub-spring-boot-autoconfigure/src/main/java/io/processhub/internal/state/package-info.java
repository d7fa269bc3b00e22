/**
 * Persists the state of children. Checkpoints are written in the background, and only the
 * latest pending checkpoint of each child is written. Start with {@link Checkpoints}.
 *
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>An incarnation atomically reads its state and raises the epoch of the stored entry.
 * The store then rejects late writes from earlier claims, even under {@code
 * divergence}.</li>
 * <li>After a network partition, the registry may settle on an older claim than the one
 * that last opened the state. The holder then requests a higher epoch from the registry,
 * and either continues under that epoch or learns which member holds the child.</li>
 * <li>An entry records the ID of the request that started the child. A child that is
 * stopped and started again has a new ID, and so does not inherit the old state.</li>
 * <li>A child waits for its state rather than starting without it, because it would
 * otherwise act on incorrect state.</li>
 * <li>Each write has a higher version than any that was sent before, so that an abandoned
 * attempt cannot overwrite a later one.</li>
 * <li>After a network partition, the duplicate instance that stops offers its state to
 * the surviving instance through an ordinary call. It does not do so if it is paused for
 * a move just before its member learns of the other instance.</li>
 * <li>A stop takes precedence over a pause for a move, and a stopping child may still
 * save a final checkpoint.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.state;

import org.jspecify.annotations.NullMarked;
