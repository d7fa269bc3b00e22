/**
 * <b>How do children move?</b> {@link ColdSwap} stops a child, then builds it on its new
 * owner; {@link HotSwap} builds it there first. {@code coordination.Migration} asks them,
 * and carries it out.
 *
 * <p>
 * <b>How many go at a time</b> each member decides for its own children, in
 * {@code Migration.round}. Three limits meet there:
 * <ol>
 * <li>{@link io.processhub.MigrationStrategy#admit}. With both of ours at most
 * {@code max-concurrent-moves} are on their way, and the next ones go when two thirds of
 * these have arrived ({@link Groups}). Children that are slow to stop do not count.</li>
 * <li>{@link MoveQueue#beginSlowly}: a target gets one child, and two more for each of
 * this member's that has arrived, or is not waited for any more.</li>
 * <li>None goes while partitions of Hazelcast's maps move, for five seconds at most.</li>
 * </ol>
 * A member that leaves heeds {@code admitLeaving} only, by which ours let at least 256
 * go.
 */
@NullMarked
package io.processhub.internal.migration;

import org.jspecify.annotations.NullMarked;
