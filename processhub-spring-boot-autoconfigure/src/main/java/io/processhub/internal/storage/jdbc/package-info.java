/**
 * JDBC support for persisting children and their state in the application's database, so
 * that they survive a restart of all members. The same database can serve as the arbiter
 * ({@link JdbcArbiter}). The stores that build on this package are
 * {@link io.processhub.internal.storage.jdbc.JdbcChildTable} and
 * {@link io.processhub.internal.storage.jdbc.JdbcStates}. Tables written by any released
 * version remain readable.
 * <p>
 * The stores in this package name no database vendor. They obtain connections from the
 * package {@code session}, and vendor-specific SQL from the package {@code dialect}.
 * <p>
 * Design decisions:
 * <ul>
 * <li>Starts and stops are persisted before they are acknowledged, because write-behind
 * data is lost when all members fail at once.</li>
 * <li>Takeovers, moves and restarts do not need the database, so an outage does not block
 * them. To allow that, epochs are reserved in the database in blocks of 1,024. After a
 * restart of all members, a child's epoch continues above its reserved block.</li>
 * <li>Claims are not persisted, because the members that held them never return after a
 * restart of the whole cluster.</li>
 * <li>During a network partition, both sides write to the same database. A write
 * therefore never replaces a stored row that is newer than the written one.</li>
 * <li>If the response to a commit is lost, the caller is told that the outcome is
 * unknown.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.storage.jdbc;

import org.jspecify.annotations.NullMarked;
