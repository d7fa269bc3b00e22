/**
 * <b>What does a child keep?</b> Checkpoints are written in the background, the newest
 * one of each child first.
 *
 * <p>
 * <b>Writing</b>
 * <ul>
 * <li>{@link Checkpoints}: all states of this member</li>
 * <li>{@link CheckpointLane}, {@link WritePermit}: those of one child, and when it may
 * write</li>
 * <li>{@link StateBytes}: as bytes, up to a limit</li>
 * <li>{@link CheckpointCounts}: for the meters</li>
 * <li>{@link SingleStateStore}: the store of a child without a hub, for tests</li>
 * </ul>
 *
 * <p>
 * <b>Settings</b>
 * <ul>
 * <li>{@link StateKeeping}, {@link HandoverSettings}: how a hub keeps states, and hands
 * them over</li>
 * <li>{@link HandoverType}: what the class of a child says of its state</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>An incarnation reads its state and raises the epoch of the entry in one step. From
 * then on nothing is taken that an earlier claim still sends, under {@code divergence}
 * too.</li>
 * <li>After a split the registry may settle on an older claim than the one that opened
 * the state last. Then the holder asks the registry for a greater epoch, and goes on
 * under that or learns who has the child.</li>
 * <li>An entry names the call that started the child. One that was stopped and started
 * anew has another, and inherits nothing.</li>
 * <li>A child waits for its state rather than begin without it: it would act on a wrong
 * one.</li>
 * <li>Versions grow beyond all that was ever sent, so that an attempt that was given up
 * cannot undo a later one.</li>
 * <li>After a split the copy that ends offers its state to the one that stays, by an
 * ordinary call. It is not asked if it is told to move in the moment before it hears of
 * the other copy.</li>
 * <li>A stop wins over a pause for a move, and a child that stops may still keep a last
 * state.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.state;

import org.jspecify.annotations.NullMarked;
