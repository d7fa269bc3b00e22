/**
 * JDBC storage for durable children and their state.
 *
 * <h2>The schema script</h2>
 * <p>
 * The script {@code R__processhub.sql} in {@code io/processhub/schema/<vendor>} creates
 * all tables, or upgrades those of an earlier version. Startup requires all of them.
 * <p>
 * The Flyway callback in {@code io/processhub/flyway/<vendor>} runs the same statements
 * at every migration. Unlike the repeatable migration, it leaves no entry in the history,
 * which a previous release would fail to validate.
 * <p>
 * Except on H2, a script with nothing to do takes no lock that delays a writer. A change
 * waits for its lock for 250 ms on PostgreSQL, or 1 s on MySQL and MariaDB, and then
 * fails. If your own tool continues after that failure on MySQL or MariaDB, close its
 * connection, whose {@code lock_wait_timeout} the script could not restore.
 * <p>
 * With {@code initialize-schema: always}, a member executes no DDL if all tables and
 * columns exist. MySQL and MariaDB need no particular driver options:
 * {@code useServerPrepStmts}, {@code useAffectedRows} and
 * {@code rewriteBatchedStatements} may be on or off.
 *
 * <h2>Connections</h2>
 * <p>
 * {@link io.processhub.durability.ProcessHubDataSource} describes the hub's own
 * connections. In an application that uses {@code State}, children borrow from
 * {@code <pool name>-processhub-reserve} while a HikariCP pool is exhausted.
 * {@code processhub.durability.connections} sets its size, and {@code 0} turns it off.
 * Other threads never use the reserve, and the pool's meters do not count its
 * connections.
 * <p>
 * A pool gets a reserve if it is a bean, a target of Spring's routing or delegating data
 * sources, or what a transaction manager's {@code DataSource} unwraps to when a child
 * begins a transaction. The reserve reads private fields of HikariCP 7. If they are
 * missing, the hub logs a warning and runs without it.
 * <p>
 * If a call to a child with {@code State} waits for a connection, and no child on that
 * member has been able to begin a transaction for
 * {@code processhub.durability.time-limit} (at least 3 s), the call fails with
 * {@code No child has obtained a database connection}.
 * <p>
 * The hub does not fetch a lazy connection, such as that of
 * {@code LazyConnectionDataSourceProxy}, before your first statement or the commit. A
 * child can therefore choose its tenant within the transaction. Outside a child,
 * {@code send} is itself a statement.
 *
 * <h2>Recognizing the hub's database</h2>
 * <p>
 * The hub queries each of the application's physical connections once, to learn which
 * server and database it reaches. During a failover, that may briefly differ from the
 * server of the hub's own connections. A transaction that includes a state or a message
 * is then rolled back with a transient error, and can be retried.
 *
 * <h2>Locks</h2>
 * <p>
 * A member that freezes during a single statement leaves no lock. If it freezes during
 * one of the hub's short transactions, the database ends that transaction after
 * {@code processhub.durability.time-limit}. An H2 server cannot do that, so those
 * children cannot be started, stopped or saved until the member's connection closes.
 * <p>
 * If another session locks a child's row, the writes of that child fail. Saves in the
 * same batch are delayed once, by about a tenth of {@code time-limit}. Background
 * checkpoints of other children reach the database some seconds late. If the default
 * isolation level is {@code serializable}, the hub's own connections use
 * {@code read committed} or retry.
 * <p>
 * {@code processhub.durability.transaction-idle-timeout} limits the time between two
 * statements of a child's Spring transaction. A shorter idle timeout of your own stays in
 * force. The hub's ends with the transaction, before any {@code afterCommit} callback. On
 * PostgreSQL, the hub does not set its timeout if the server, the database or the role
 * has one that is at most as long. It checks that once a minute for each connection. The
 * hub's planner and lock settings apply only to its own statements. The idle timeout has
 * two gaps: on a lazy connection, Hibernate's {@code doWork} does not start it; and on
 * MySQL or MariaDB with a JPA provider other than Hibernate, it ends just before the
 * commit.
 * <p>
 * If a transaction belongs to a schedule, or to a child without {@code State} outside the
 * delivery of a message, the hub sends an empty statement on its connection three times
 * per idle timeout. The transaction may then be idle for as long as its member runs and
 * holds the child. If PostgreSQL's {@code idle_in_transaction_session_timeout} is at most
 * ten minutes, that timeout applies instead. MySQL Connector/J cannot send the statement
 * while a streamed result is open, so raise the idle timeout if reading the rows that
 * have already arrived can take longer.
 *
 * <h2>Dead connections</h2>
 * <p>
 * Once a child's Spring transaction is older than
 * {@code processhub.durability.time-limit}, the hub checks every second whether the
 * database still has its session. If it does not, the hub aborts the connection, which
 * fails the transaction. A long statement is not affected. Behind a proxy such as
 * PgBouncer, and for a read-only transaction, the hub aborts the connection only if
 * another server has taken over.
 * <p>
 * On PostgreSQL, the hub also closes a child's connection that turns out to be read-only,
 * such as one to the former primary. On MySQL and MariaDB, the pool keeps it until its
 * {@code max-lifetime}. HikariCP needs several seconds to discard each dead idle
 * connection, which delays the first transactions after the failover.
 *
 * <h2>Rows that are not states</h2>
 * <p>
 * An entity without a state has an empty row while it is active. The hub removes those
 * that a crash leaves. A row of {@code PROCESSHUB_KEY} whose key is all zeros records
 * that a state was deleted, so that other members do not report it as lost. It expires
 * like any key.
 * <p>
 * Each running member updates a row of {@code PROCESSHUB_MEMBER} whose
 * {@code cluster_name} begins with {@code @cluster/} every 3 s, so that members can
 * report a second cluster on the same tables. On a multi-primary database, rows that
 * begin with {@code @writers/} likewise name the node through which each member writes.
 */
@NullMarked
package io.processhub.durability;

import org.jspecify.annotations.NullMarked;
