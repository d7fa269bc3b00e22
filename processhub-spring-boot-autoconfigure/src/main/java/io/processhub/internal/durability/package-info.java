/**
 * <b>What outlives all members?</b> Children and their states, in the database of the
 * application. Tables of every released version are read.
 *
 * <p>
 * <b>Stores</b>
 * <ul>
 * <li>{@link JdbcRegistryStore}, {@link ChildColumns}: what should run</li>
 * <li>{@link JdbcStates}: checkpoints</li>
 * </ul>
 *
 * <p>
 * <b>Who votes</b>
 * <ul>
 * <li>{@link JdbcArbiter}: one row for each hub</li>
 * </ul>
 *
 * <p>
 * <b>The database</b>
 * <ul>
 * <li>{@link DurableTables}: its tables</li>
 * <li>{@link Dialect}, {@link Columns}: how a row is replaced</li>
 * <li>{@link TimedTransactions}: what takes too long is given up</li>
 * <li>{@link UnsupportedDatabaseException}: which one it must be</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>Starts and stops are written before they are answered. What is written behind is
 * lost when all members end at once.</li>
 * <li>Takeovers, moves and restarts need no database, so an outage stops none of them.
 * Epochs are stored in steps of 1,024, and go on above the step after a restart of all
 * members.</li>
 * <li>Claims are not stored: members of an earlier life never return.</li>
 * <li>A split network has one database and two maps. A row replaces another one only if
 * it is not older.</li>
 * <li>Of a commit whose answer is lost nobody knows the outcome, and the caller is told
 * just that.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.durability;

import org.jspecify.annotations.NullMarked;
