package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.DatabasePopulator;

/**
 * What differs between the database products and their drivers. To support another
 * database, implement this interface, add its {@link #script script}, and register it in
 * {@link Dialects}. The module's POM copies the script to the path of the Flyway
 * callback. The default methods suit a database without special needs.
 * <p>
 * The stores use SQL that the supported databases share: {@code FOR UPDATE} with
 * {@code NOWAIT} and {@code SKIP LOCKED}, a {@code SELECT} without a table, boolean
 * columns, a row limit without an order, and an insert of several rows. They also
 * distinguish an empty text from null. A database that lacks one of these, such as SQL
 * Server or Oracle, needs further methods here.
 */
public interface Dialect {

    /**
     * The names of a driver's classes, which may be absent.
     *
     * @param connection the type of its physical connections
     * @param sessionId the connection's method that returns the server's ID of the
     * session
     * @param unpooled its {@code DataSource} that opens a new connection on each call
     */
    record Driver(String connection, @Nullable String sessionId, String unpooled) {
    }

    /**
     * The queries for the sessions of a server.
     *
     * @param own selects the server, the user if sessions are private to it, and the
     * session's ID
     * @param all selects the ID of each session, and whether it is outside a transaction
     * @param busy finds the session with an ID if the server is working for it
     * @param inUse finds the session with an ID if a {@link Dialect#ping} would disturb
     * it
     * @param singleWriter whether a transaction on another server than the hub's cannot
     * commit
     */
    record SessionQueries(String own, String all, String busy, @Nullable String inUse, boolean singleWriter) {
    }

    /** A configuration with which the hub would lose data, and how to correct it. */
    record UnsafeSetting(String problem, String action) {
    }

    // The product and its drivers

    /** Return the product name that the driver reports. */
    String product();

    List<Driver> drivers();

    /** Return whether a vendor-specific SQL state or error code is of a kind. */
    boolean reports(SqlFailure kind, String state, int code);

    /**
     * Return the expressions that identify a transaction on this run of the server, or
     * {@code null} if the database does not show which transaction has written a row.
     */
    default @Nullable Stamps stamps() {
        return null;
    }

    /**
     * Two expressions that are equal only for a row that no restore has written.
     *
     * @param current identifies the current transaction
     * @param ofRow identifies the transaction that has written the selected row
     */
    record Stamps(String current, String ofRow) {
    }

    /** Return whether a JDBC URL names a database that ends with this JVM. */
    default boolean isInMemory(String url) {
        return false;
    }

    /**
     * Return whether the connections of a JDBC URL select catalogs as others select
     * schemas.
     */
    default boolean switchesCatalogs(String url) {
        return false;
    }

    /** Return {@code false} if the database's encoding lacks some characters. */
    default boolean storesUnicode(Connection connection) throws SQLException {
        return true;
    }

    /** Return whether a query would begin a transaction whose settings are then fixed. */
    default boolean queryBeginsTransaction(Connection physical) throws SQLException {
        return false;
    }

    // Servers and sessions

    /** Create a session on a connection in auto-commit mode. */
    default SqlSession open(Connection connection, Duration timeout, SqlSession.CommitGuard guard) {
        return new SqlSession(connection, this, timeout, guard);
    }

    /** Prepare a new connection that only the hub uses. */
    default void configure(Connection connection) throws SQLException {
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    }

    /** Return the SQL condition that the server is not a replica, which may lag. */
    String isPrimary();

    /**
     * Return the query for an ID of this run of the server, the database's name, and
     * {@link #isPrimary}.
     */
    String identityQuery();

    /** Return the ID and the nodes of a cluster of writable servers, if there is one. */
    default @Nullable String clusterOf(Connection connection) throws SQLException {
        return null;
    }

    /**
     * Return the name of a connection's server, without spaces, if it is one of several
     * that accept writes to the same data.
     */
    default @Nullable String writableNode(Connection connection) throws SQLException {
        return null;
    }

    /**
     * Return {@code null} if the database has no failover, so that its sessions need no
     * checks.
     */
    @Nullable SessionQueries sessionQueries();

    default boolean hasFailover() {
        return sessionQueries() != null;
    }

    /** Reset the idle time of a session that another thread may be using. */
    default void ping(Connection physical) throws SQLException {
        // A timeout would also apply to the application's current statement.
        boolean _ = physical.isValid(0);
    }

    /**
     * Cancel the statement of a session whose client has disconnected before it sent its
     * commit.
     */
    default void cancelStatement(SqlSession session, long sessionId) throws SQLException {
    }

    /** Return what to append to the message about a timeout. */
    default String timeoutHint() {
        return "";
    }

    // The schema

    /** Return the name of the folders with the scripts for Flyway and Liquibase. */
    default String vendor() {
        return product().toLowerCase(Locale.ROOT);
    }

    /**
     * Return the class path location of the script that creates or upgrades the tables.
     */
    default String script() {
        return "io/processhub/schema/" + vendor() + "/R__processhub.sql";
    }

    /**
     * Return a way to run the script on a pooled connection, beside other sessions.
     * @param addsColumns whether the script will add a column to an existing table
     */
    default DatabasePopulator protect(DatabasePopulator script, boolean addsColumns) {
        return script;
    }

    /** Return the query for the quoted name of the schema that has a table. */
    Sql schemaOf(String table);

    /** Return the indexes of a table that contain {@code alarm_at}. */
    List<?> findAlarmIndexes(JdbcTemplate jdbc, String table);

    /** Return how an operator creates an index without blocking writes. */
    default String createIndex() {
        return "create index";
    }

    default @Nullable UnsafeSetting findUnsafeSetting(DataSource database) {
        return null;
    }

    /** Return whether a proxy is known to share its server connections among clients. */
    default boolean hasPooler(DataSource database) {
        return false;
    }

    /** Log the settings that can make writes fail, or hide the data of a table. */
    default void reportSettings(JdbcTemplate jdbc, String table) {
    }

    /** Log an error if a table treats different IDs as equal. */
    default void reportCollation(JdbcTemplate jdbc, String table) {
    }

    // Statements for all tables

    /** Return the SQL expression for the database's time, in milliseconds since 1970. */
    String millis();

    /** Return the clause that ends a query after some rows. */
    default String limit(int rows) {
        return " limit " + rows;
    }

    /** Return the clause that selects one row of a query, after skipping some. */
    default String rowAfter(int skipped) {
        return " limit 1 offset " + skipped;
    }

    /** Return the condition that a column begins with a text. */
    default Sql startsWith(String column, String prefix) {
        return new Sql("left(" + column + ", char_length(?)) = ?", prefix, prefix);
    }

    /** Return how many rows one statement handles. */
    default int maxRows() {
        return 100;
    }

    /** Return a reference to a table whose rows are looked up by their keys. */
    default String byPrimaryKey(String table) {
        return table;
    }

    /** Return the beginning of a statement that deletes rows by their keys. */
    default Sql deleteFrom(String table) {
        return new Sql("delete from " + table);
    }

    /** Return the prefix of a query that must not sort, whatever the statistics are. */
    default String inIndexOrder() {
        return "";
    }

    /**
     * Return the prefix of a query that must only follow indexes, whatever the statistics
     * are.
     */
    default String byIndex() {
        return "";
    }

    /**
     * Complete a query with the condition that the column {@code id} has one of some
     * values.
     */
    default Sql whereIdIn(String select, List<String> ids) {
        return new Sql(select + " where ").in("id", ids);
    }

    /** Return a query for some columns of the entities with the given keys. */
    default Sql selectEntities(EntityTable table, String columns, List<ChildKey> keys) {
        return table.select(columns, keys);
    }

    /**
     * Return the suffix with which an insert skips a duplicate key instead of failing, if
     * any.
     */
    default String skipDuplicates() {
        return "";
    }

    /**
     * Return the statement that inserts rows, or overwrites those with the same value in
     * the first column.
     */
    Sql upsert(String table, List<String> columns, List<List<Object>> rows);

    /**
     * Return the statement that inserts each row, or replaces the row with the same key
     * unless that row is newer.
     * @param rows the values of each row, in column order
     */
    Sql replace(Columns columns, List<List<Object>> rows);

    // Statements for entities

    /** Replace the rows that meet their conditions, and return their number. */
    default int replaceEntities(SqlSession session, EntityTable table, List<Replace> rows) throws SQLException {
        int count = 0;
        for (Replace row : rows) {
            count += table.replace(session, row);
        }
        return count;
    }

    /** Return the statements that save round trips, if the database has them. */
    default @Nullable CombinedStatements combinedStatements() {
        return null;
    }

    /**
     * Return the expression of the index that lists all hubs' keys, if the primary key
     * has another order.
     */
    default @Nullable String listIndex() {
        return null;
    }

    /**
     * Return a text that follows all keys with a prefix. Other keys may precede it too.
     */
    default String afterPrefix(String prefix) {
        return prefix + Character.toString(Character.MAX_CODE_POINT).repeat(2);
    }

    /**
     * Return a reference to the entity table for a query that must follow its alarm
     * index.
     */
    default String byAlarmIndex(SqlSession session, String table) throws SQLException {
        return table;
    }

    /**
     * Return whether a query sorts only its page if an index has the first column of its
     * order.
     */
    default boolean sortsIncrementally() {
        return false;
    }

    // Statements for messages

    /** Create the queries of one store. */
    default InboxQueries inboxQueries(String table) {
        return new InboxQueries();
    }

    /**
     * Execute an {@link #upsert} of messages, and return whether one may have kept the
     * sequence number of its predecessor.
     */
    default boolean upsertMessages(SqlSession session, Sql upsert, int rows) throws SQLException {
        session.update(upsert);
        return true;
    }

    /** Return whether the database can end the transaction of a frozen member. */
    default boolean endsIdleTransactions() {
        return true;
    }

    /**
     * Return whether deleting a missing row can lock a gap at the default isolation
     * level.
     */
    default boolean locksGaps() {
        return false;
    }

}
