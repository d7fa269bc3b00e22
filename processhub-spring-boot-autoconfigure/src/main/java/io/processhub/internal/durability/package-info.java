/**
 * JDBC support for persisting children and their state in the application's database, so
 * that they survive a restart of all members, and for using that database as the arbiter
 * ({@link JdbcArbiter}). The stores that build on this package are
 * {@link io.processhub.durability.JdbcRegistryStore} and
 * {@link io.processhub.durability.JdbcStates}. Tables written by any released version
 * remain readable.
 * <p>
 * Design decisions:
 * <ul>
 * <li>Starts and stops are persisted before they are acknowledged, because write-behind
 * data is lost when all members fail at once.</li>
 * <li>Takeovers, moves and restarts do not need the database, so an outage does not block
 * them. Epochs are persisted in blocks of 1,024, and continue above the stored block
 * after a restart of all members.</li>
 * <li>Claims are not persisted, because the members that held them never return after a
 * restart of the whole cluster.</li>
 * <li>During a network partition, two maps write to the same database. A row therefore
 * replaces a stored row only if it is not older.</li>
 * <li>If the response to a commit is lost, the outcome is unknown and is reported to the
 * caller as unknown.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.durability;

import org.jspecify.annotations.NullMarked;
