package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BooleanSupplier;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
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

    /** Limits reconnects if the database's name leads to several servers in turn. */
    private static final long MOVE_INTERVAL = PrimaryWatcher.PROBE_INTERVAL.toNanos();

    /**
     * A connection is presumed dead once the watcher has had this many responses, while
     * it has had none. A timeout could not distinguish that from a slow database.
     */
    private static final int OVERTAKING_RESPONSES = 3;

    /** This covers the polls. A proxy or a firewall ends only longer idle times. */
    private static final Duration BRIEF_IDLE_TIME = Duration.ofSeconds(2);

    private static final Map<DataSource, PrimaryServer> instances = Collections.synchronizedMap(new WeakHashMap<>());

    private final PrimaryWatcher watcher = new PrimaryWatcher(this);

    private volatile long renewedAt = Time.nanos();

    private long movedAt = this.renewedAt - MOVE_INTERVAL;

    /** The server that the latest new connection has reached. */
    private volatile @Nullable String server;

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
        if (!dialect.hasFailover()) {
            return new Tracked(connection, dialect, "");
        }
        DatabaseIdentity identity = DatabaseIdentity.of(connection);
        if (!identity.primary()) {
            reportMissing(true);
            throw notPrimary();
        }
        reached(identity.server());
        return new Tracked(connection, dialect, identity.server());
    }

    /**
     * Process the value of {@link Dialect#isPrimary} from an open connection.
     * @throws SQLException if its server is no longer the primary
     */
    public void require(Dialect dialect, boolean primary) throws SQLException {
        if (!primary && dialect.hasFailover()) {
            renew();
            throw notPrimary();
        }
    }

    private static SQLException notPrimary() {
        return new SQLException(NOT_PRIMARY, "25006");
    }

    private synchronized void reached(String current) {
        long now = Time.nanos();
        this.moved |= this.server != null && !this.server.equals(current);
        this.server = current;
        if (this.moved && now - this.movedAt >= MOVE_INTERVAL) {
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

    /** Record that the hub uses the database, so that its server is watched. */
    void watch(DataSource driver) {
        if (this.server != null) {
            this.watcher.watch(driver);
        }
    }

    /** Close the watcher's connection, until the hub uses the database again. */
    void stopWatching() {
        this.watcher.stop();
    }

    /** Return how long the server has recently taken to respond, or zero. */
    Duration latency() {
        return this.watcher.latency();
    }

    /** A connection that has reached the primary. Used by one thread at a time. */
    final class Tracked {

        private final Connection connection;

        private final Dialect dialect;

        private final String server;

        private final long openedAt = Time.nanos();

        private long checkedAt = this.openedAt;

        private long usedAt = this.openedAt;

        private Tracked(Connection connection, Dialect dialect, String server) {
            this.connection = connection;
            this.dialect = dialect;
            this.server = server;
        }

        Connection connection() {
            return this.connection;
        }

        Dialect dialect() {
            return this.dialect;
        }

        String server() {
            return this.server;
        }

        boolean isOlderThan(Duration age) {
            return Time.nanos() - this.openedAt > age.toNanos();
        }

        boolean isOutdated() {
            return this.openedAt - PrimaryServer.this.renewedAt < 0;
        }

        void markUsed() {
            this.usedAt = Time.nanos();
        }

        /**
         * Return whether the connection may have broken while it was idle, or is not
         * covered by the watcher. The first check costs at most a tenth of the idle time.
         */
        boolean needsCheck() {
            long interval = PrimaryWatcher.CHECK_INTERVAL.toNanos();
            return Time.nanos() - this.usedAt >= Math.max(interval, 10 * latency().toNanos()) && !hasWitness()
                    || Time.nanos() - this.checkedAt >= interval && this.dialect.hasFailover()
                            && !PrimaryServer.this.watcher.covers(this.server);
        }

        /**
         * Return whether another connection has stayed open throughout this one's brief
         * idle time, and still responds. A restart or a failover would have ended both.
         */
        private boolean hasWitness() {
            Tracked witness = PrimaryServer.this.watcher.witnessOf(this.server);
            return witness != null && witness.openedAt - this.usedAt < 0
                    && Time.since(this.usedAt).compareTo(BRIEF_IDLE_TIME) < 0;
        }

        /** Record that a read on this connection has included the check. */
        void markPrimary(long sentAt) {
            PrimaryServer.this.watcher.witnessed(this, sentAt);
        }

        /**
         * Query the server.
         * @throws SQLException if it is not the primary
         */
        void check() throws SQLException {
            require(this.dialect,
                    Sql.query(this.connection, "select " + this.dialect.isPrimary(), (row) -> row.getBoolean(1))
                        .contains(true));
            markUsed();
            this.checkedAt = this.usedAt;
        }

        /**
         * Return a condition that tells whether to stop waiting for a cheap query that is
         * sent now.
         */
        BooleanSupplier deadAfterSending(DataSource driver) {
            long dead = PrimaryServer.this.watcher.responses() + OVERTAKING_RESPONSES;
            return () -> {
                watch(driver);
                return isOutdated() || PrimaryServer.this.watcher.responses() >= dead;
            };
        }

    }

}
