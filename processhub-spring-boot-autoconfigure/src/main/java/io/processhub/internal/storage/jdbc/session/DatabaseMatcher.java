package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

import javax.sql.DataSource;

import io.processhub.internal.storage.connection.ConnectionWatch;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides whether a connection of the application reaches the database that the hub's own
 * connections reach, and joins or watches its transaction. Each physical connection is
 * queried once, and once more after the hub has moved to another server, because a proxy
 * may have moved it too. Thread-safe.
 */
public final class DatabaseMatcher {

    private static final Logger log = EscapingLogger.of(DatabaseMatcher.class);

    private final DataSource database;

    private final SqlExecutor executor;

    private final Duration timeout;

    private final SessionWatchdog watchdog;

    private final Map<Connection, Known> connections = Collections.synchronizedMap(new WeakHashMap<>());

    /** The databases that differ from the hub's current one. */
    private final Set<DatabaseIdentity> others = ConcurrentHashMap.newKeySet();

    /** The servers that the hub has used, including the current one. */
    private final Set<String> hubServers = ConcurrentHashMap.newKeySet();

    private volatile @Nullable DatabaseIdentity hub;

    private enum Match {

        /** The connection reaches the hub's database. */
        SAME,

        /** The connection reaches an unrelated database or a copy. */
        OTHER,

        /**
         * A failover may be in progress, so that a later connection may match. Nothing
         * may be committed with the hub's data.
         */
        UNCONFIRMED

    }

    /** The identity of a connection, and that of the hub when it was queried. */
    private record Known(DatabaseIdentity identity, DatabaseIdentity hub) {
    }

    public DatabaseMatcher(DataSource database, SqlExecutor executor, Duration timeout) {
        this.database = database;
        this.executor = executor;
        this.timeout = timeout;
        this.watchdog = new SessionWatchdog(new SqlExecutor(database, timeout), timeout);
    }

    /** Record which database one of the hub's own sessions reaches. */
    public DatabaseIdentity identifyHub(SqlSession session) throws SQLException {
        DatabaseIdentity current = DatabaseIdentity.of(session.connection());
        if (!current.isSameAs(this.hub)) {
            this.others.clear();
        }
        this.hubServers.add(current.server());
        this.hub = current;
        return current;
    }

    /**
     * Return whether a failover of the hub's database can affect a connection. Never
     * waits for the hub's own connections.
     */
    private boolean isAffectedByFailover(Connection connection) throws SQLException {
        DatabaseIdentity current = Objects.requireNonNull(this.hub);
        DatabaseIdentity identity = identify(connection, current);
        return this.hubServers.contains(identity.server()) || identity.url().equals(current.url());
    }

    /**
     * Abort a connection if its session ends unnoticed, until the watch ends.
     * @param joined whether the connection is known to reach the hub's database
     */
    public ConnectionWatch watch(Connection connection, boolean joined) {
        try {
            if (joined || isAffectedByFailover(connection)) {
                return this.watchdog.watch(connection, joined);
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to identify the database of a transaction.", ex);
        }
        return ConnectionWatch.NONE;
    }

    /**
     * Abort the dead connections, and return whether another server has taken over since
     * the last call.
     */
    public boolean check() {
        boolean newServer = this.watchdog.check();
        // A refreshed DataSource may have moved the hub to one of the other databases.
        if (newServer || !this.others.isEmpty()) {
            this.executor.execute(this::identifyHub);
        }
        return newServer;
    }

    /**
     * Join the transaction of a connection, unless it reaches another database.
     * @param qualifier adds the hub's schema to a statement
     */
    public @Nullable JoinedSession join(Connection connection, UnaryOperator<String> qualifier) throws SQLException {
        Match match = match(connection);
        if (match == Match.OTHER) {
            return null;
        }
        SqlSession session = Dialects.of(connection).open(connection, this.timeout, SqlSession.Commit::send);
        session.join(qualifier);
        return new JoinedSession(this.executor, session, Dialects.physical(connection), match == Match.SAME);
    }

    /** Remove an idle limit that was left on a connection to any database. */
    public void removeIdleLimit(Connection connection) {
        try {
            Dialect dialect = Dialects.find(connection.getMetaData().getDatabaseProductName()).orElse(null);
            if (dialect != null) {
                dialect.open(connection, this.timeout, SqlSession.Commit::send).passToApplication();
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to restore the idle timeout of a broken connection.", ex);
        }
    }

    private Match match(Connection connection) throws SQLException {
        DatabaseIdentity last = Objects.requireNonNull(this.hub);
        DatabaseIdentity identity = identify(connection, last);
        if (identity.isSameAs(last)) {
            return Match.SAME;
        }
        Match match = this.others.contains(identity) ? Match.OTHER : compareWithCurrentHub(identity, last);
        if (match == Match.UNCONFIRMED) {
            this.connections.remove(Dialects.physical(connection));
        }
        return match;
    }

    private Match compareWithCurrentHub(DatabaseIdentity identity, DatabaseIdentity last) {
        boolean sameName = identity.name().equals(last.name());
        if (sameName && !this.hubServers.contains(identity.server())
                && this.database instanceof HubConnectionPool pool) {
            // The application may have been the first to reach a new primary.
            pool.renew();
        }
        DatabaseIdentity current;
        try {
            current = this.executor.execute(this::identifyHub);
        }
        catch (RuntimeException ex) {
            log.debug("Failed to identify the hub's database.", ex);
            return sameName ? Match.UNCONFIRMED : Match.OTHER;
        }
        if (identity.isSameAs(current)) {
            return Match.SAME;
        }
        // A former primary may have restarted as a replica while it still had the
        // address.
        boolean demoted = !identity.primary() && identity.url().equals(current.url());
        if (sameName && (this.hubServers.contains(identity.server()) || !current.primary() || demoted)) {
            return Match.UNCONFIRMED;
        }
        this.others.add(identity);
        return Match.OTHER;
    }

    private DatabaseIdentity identify(Connection connection, DatabaseIdentity current) throws SQLException {
        Connection physical = Dialects.physical(connection);
        Known known = this.connections.get(physical);
        if (known == null || !known.hub().isSameAs(current)) {
            // The host of a pooled connection may have vanished.
            ConnectionWatch watch = this.watchdog.watchUnidentified(connection);
            try {
                known = new Known(DatabaseIdentity.of(physical), current);
            }
            finally {
                watch.end();
            }
            this.connections.put(physical, known);
        }
        return known.identity();
    }

}
