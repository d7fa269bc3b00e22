package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;

import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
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

    /** Query the database, without beginning a transaction on the connection. */
    public static DatabaseIdentity of(Connection connection) throws SQLException {
        Connection physical = Dialects.physical(connection);
        Dialect dialect = Dialects.find(physical.getMetaData().getDatabaseProductName()).orElse(null);
        if (dialect == null) {
            return UNSUPPORTED;
        }
        String cluster = dialect.clusterOf(physical);
        boolean beginsTransaction = dialect.queryBeginsTransaction(physical);
        try {
            return ServerSessions.describe(physical, dialect, dialect.identityQuery(),
                    (row) -> new DatabaseIdentity((cluster != null) ? cluster : row.getString(1),
                            Objects.toString(row.getString(2), ""), row.getBoolean(3),
                            String.valueOf(physical.getMetaData().getURL())));
        }
        catch (SQLException ex) {
            if (SqlFailure.OTHER_PRODUCT.matches(ex) && (beginsTransaction || physical.getAutoCommit())) {
                return UNSUPPORTED;
            }
            throw ex;
        }
    }

    /** Return whether both connections reach the same database on the same server. */
    public boolean isSameAs(@Nullable DatabaseIdentity other) {
        return other != null && this.server.equals(other.server)
                && (this.name.equals(other.name) || hasOnlySwitchedCatalog(other));
    }

    /**
     * On some databases, a tenant's connection may select another catalog, as it would
     * select a schema elsewhere. The server does not report the original one.
     */
    private boolean hasOnlySwitchedCatalog(DatabaseIdentity other) {
        return Dialects.switchesCatalogs(this.url) && this.url.split("\\?", 2)[0].equals(other.url.split("\\?", 2)[0]);
    }

    @Override
    public String toString() {
        // The URL may contain a password.
        return this.name + " on " + this.server;
    }

}
