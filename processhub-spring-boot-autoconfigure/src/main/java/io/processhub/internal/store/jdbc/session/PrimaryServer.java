package io.processhub.internal.store.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

import javax.sql.DataSource;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.store.jdbc.dialect.Dialect;
import io.processhub.internal.store.jdbc.dialect.Dialects;
import io.processhub.internal.store.jdbc.dialect.Sql;
import io.processhub.internal.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides whether the hub's own connections to one database still reach its primary
 * server. If one of them finds a standby, or a new one finds another server, all earlier
 * ones are outdated. Thread-safe.
 */
public final class PrimaryServer {

    private static final Logger log = EscapingLogger.of(PrimaryServer.class);

    private static final String NOT_PRIMARY = "the database server is not the primary, but a standby or read-only";

    private static final long CHECK_INTERVAL = Duration.ofMillis(500).toNanos();

    /**
     * How often a new connection checks where the database's name leads. This also limits
     * reconnects if the name leads to several servers in turn.
     */
    private static final long PROBE_INTERVAL = Duration.ofSeconds(10).toNanos();

    private static final Map<DataSource, PrimaryServer> instances = Collections.synchronizedMap(new WeakHashMap<>());

    private volatile long renewedAt = Time.nanos();

    private volatile long probedAt = this.renewedAt;

    private long movedAt = this.renewedAt - PROBE_INTERVAL;

    /** The server that the latest new connection has reached. */
    private @Nullable String server;

    private boolean moved;

    private volatile boolean missing;

    /** Return the instance that all connections for a {@code DataSource} bean share. */
    public static PrimaryServer of(DataSource bean) {
        return instances.computeIfAbsent(bean, (_) -> new PrimaryServer());
    }

    /**
     * Describe why the hub has no connection to the primary, if it has reached a standby.
     */
    public @Nullable String problem() {
        return this.missing ? "The hub cannot use its database, because " + NOT_PRIMARY
                + ". It reconnects until the JDBC URL leads to the primary." : null;
    }

    /** Reuse none of the current connections, including those that are in use. */
    void renew() {
        this.renewedAt = Time.nanos();
    }

    /**
     * Check a connection that has just been opened.
     * @throws SQLException if it does not reach a primary
     */
    Tracked track(Connection connection) throws SQLException {
        Dialect dialect = Dialects.of(connection);
        if (dialect.hasFailover()) {
            DatabaseIdentity identity = DatabaseIdentity.of(connection);
            if (!identity.primary()) {
                reportMissing(true);
                throw new SQLException(NOT_PRIMARY, "25006");
            }
            reached(identity.server());
        }
        return new Tracked(connection, dialect);
    }

    private synchronized void reached(String current) {
        long now = Time.nanos();
        this.moved |= this.server != null && !this.server.equals(current);
        this.server = current;
        this.probedAt = now;
        if (this.moved && now - this.movedAt >= PROBE_INTERVAL) {
            this.moved = false;
            this.movedAt = now;
            renew();
        }
        reportMissing(false);
    }

    private synchronized void reportMissing(boolean missing) {
        boolean changes = missing != this.missing;
        this.missing = missing;
        if (changes && missing) {
            log.warn("{}", problem());
        }
        else if (changes) {
            log.info("The hub is connected to the primary database server again.");
        }
    }

    /**
     * Open a connection in the background if none has been opened recently. A primary
     * that was cut off from its standby does not know that it has been replaced.
     */
    void probe(DataSource driver) {
        synchronized (this) {
            if (this.server == null || Time.nanos() - this.probedAt < PROBE_INTERVAL) {
                return;
            }
            this.probedAt = Time.nanos();
        }
        Threads.virtual("processhub-primary-check")
            .start(() -> ServerSessions.inspect(driver, DatabaseIdentity::of)
                .filter(DatabaseIdentity::primary)
                .ifPresent((identity) -> reached(identity.server())));
    }

    /** A connection that has reached the primary. Used by one thread at a time. */
    final class Tracked {

        private final Connection connection;

        private final Dialect dialect;

        private final long openedAt = Time.nanos();

        private long checkedAt = this.openedAt;

        private Tracked(Connection connection, Dialect dialect) {
            this.connection = connection;
            this.dialect = dialect;
        }

        Connection connection() {
            return this.connection;
        }

        Dialect dialect() {
            return this.dialect;
        }

        boolean isOlderThan(Duration age) {
            return Time.nanos() - this.openedAt > age.toNanos();
        }

        /**
         * Return whether the connection may be reused. Queries the server if that is due.
         */
        boolean isCurrent(Duration timeout) {
            if (this.openedAt - PrimaryServer.this.renewedAt < 0) {
                return false;
            }
            if (Time.nanos() - this.checkedAt < CHECK_INTERVAL) {
                return true;
            }
            try {
                if (!isPrimary(timeout)) {
                    renew();
                    return false;
                }
                this.checkedAt = Time.nanos();
                return true;
            }
            catch (SQLException ex) {
                log.debug("Failed to check a database connection; replacing it.", ex);
                return false;
            }
        }

        private boolean isPrimary(Duration timeout) throws SQLException {
            int usual = this.connection.getNetworkTimeout();
            this.connection.setNetworkTimeout(Runnable::run, (int) timeout.toMillis());
            boolean primary = Sql
                .query(this.connection, "select " + this.dialect.isPrimary(), (row) -> row.getBoolean(1))
                .contains(true);
            this.connection.setNetworkTimeout(Runnable::run, usual);
            return primary || !this.dialect.hasFailover();
        }

    }

}
