package io.processhub.internal.store.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

import io.processhub.durability.UnsupportedDatabaseException;
import org.jspecify.annotations.Nullable;

/**
 * What a database reports about itself, to any user. A copy has all of the original's
 * data, so the identity is that of the running server and is not stored anywhere.
 *
 * @param server identifies one run of one server, whatever its address, or the current
 * nodes of a Galera cluster
 * @param name the database that the connection has selected
 * @param primary whether the server accepts writes
 * @param url the driver's URL, which does not identify a server
 */
public record DatabaseIdentity(String server, String name, boolean primary, String url) {

    private static final DatabaseIdentity UNSUPPORTED = new DatabaseIdentity("", "", true, "");

    private static final String UNDEFINED_FUNCTION = "42883";

    /** Query the database, without beginning a transaction on the connection. */
    public static DatabaseIdentity of(Connection connection) throws SQLException {
        Connection physical = ServerSessions.physical(connection);
        Dialect dialect;
        try {
            dialect = Dialect.of(physical);
        }
        catch (UnsupportedDatabaseException ex) {
            return UNSUPPORTED;
        }
        String cluster = dialect.isMySqlFamily() ? galeraClusterOf(physical) : null;
        boolean beginsTransaction = !physical.getAutoCommit() && ServerSessions.isPostgresIdle(physical);
        try {
            return ServerSessions.describe(physical, queryFor(dialect),
                    (row) -> new DatabaseIdentity((cluster != null) ? cluster : row.getString(1),
                            Objects.toString(row.getString(2), ""), row.getBoolean(3),
                            String.valueOf(physical.getMetaData().getURL())));
        }
        catch (SQLException ex) {
            // Other products also use PostgreSQL's driver.
            if (UNDEFINED_FUNCTION.equals(ex.getSQLState()) && (beginsTransaction || physical.getAutoCommit())) {
                return UNSUPPORTED;
            }
            throw ex;
        }
    }

    /**
     * Return the ID and the nodes of a server's Galera cluster, if it has one. A physical
     * copy keeps the ID, but has other nodes.
     */
    static @Nullable String galeraClusterOf(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "show global status where Variable_name in ('wsrep_cluster_state_uuid', 'wsrep_incoming_addresses')")) {
            Set<String> values = new TreeSet<>();
            while (rows.next()) {
                values.add(Objects.toString(rows.getString(2), ""));
            }
            // MariaDB also lists an empty ID without Galera.
            values.remove("");
            return (values.size() == 2) ? String.join(" ", values) : null;
        }
    }

    private static String queryFor(Dialect dialect) {
        String query = switch (dialect) {
            case POSTGRESQL ->
                "select cast(extract(epoch from pg_postmaster_start_time()) * 1000000 as bigint), current_database(), %s";
            // The upper bits of uuid_short() are the server's start time.
            case MYSQL, MARIADB ->
                "select concat_ws(' ', @@hostname, @@port, @@server_id, uuid_short() >> 24), database(), %s";
            case H2 ->
                "select concat_ws(' ', 'H2', SERVER), coalesce(database_path(), database()), %s from INFORMATION_SCHEMA.SESSIONS where SESSION_ID = session_id()";
        };
        return query.formatted(dialect.isPrimary());
    }

    /** Return whether both connections reach the same database on the same server. */
    public boolean isSameAs(@Nullable DatabaseIdentity other) {
        return other != null && this.server.equals(other.server)
                && (this.name.equals(other.name) || hasOnlySwitchedCatalog(other));
    }

    /**
     * On MySQL and MariaDB, a tenant's connection may select another catalog, as it would
     * select a schema elsewhere. The server does not report the original one.
     */
    private boolean hasOnlySwitchedCatalog(DatabaseIdentity other) {
        return this.url.matches("jdbc:(mysql|mariadb):.*")
                && this.url.split("\\?", 2)[0].equals(other.url.split("\\?", 2)[0]);
    }

    @Override
    public String toString() {
        // The URL may contain a password.
        return this.name + " on " + this.server;
    }

}
