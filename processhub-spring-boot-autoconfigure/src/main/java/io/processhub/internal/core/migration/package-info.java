/**
 * The migration strategies and the queue of moves. {@link ColdSwap} stops a child and
 * then creates it on its new owner, whereas {@link HotSwap} creates it there first.
 * {@code move.Migration} consults the strategy and executes the moves.
 * <p>
 * Each member decides how many of its own children move at a time. Three limits apply:
 * <ol>
 * <li>{@link io.processhub.MigrationStrategy#admit}: both built-in strategies allow at
 * most {@code max-concurrent-moves}, and begin the next batch when two thirds of the
 * moves have completed ({@link MoveBatches}). Children that are slow to stop do not
 * count.</li>
 * <li>{@link MoveQueue#beginSlowly}: a target receives one child, and two more for each
 * child from this member that has arrived or is no longer awaited.</li>
 * <li>No move begins while Hazelcast migrates map partitions, for at most five
 * seconds.</li>
 * </ol>
 * A leaving member applies only {@code admitLeaving}, for which the built-in strategies
 * allow at least 256 concurrent moves.
 */
@NullMarked
package io.processhub.internal.core.migration;

import org.jspecify.annotations.NullMarked;
