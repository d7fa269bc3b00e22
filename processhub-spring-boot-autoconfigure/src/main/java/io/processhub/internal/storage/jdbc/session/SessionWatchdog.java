package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.internal.storage.connection.ConnectionWatch;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Aborts the connections of children's transactions that the database no longer knows. A
 * driver would wait forever for a host that has vanished. A socket timeout would also end
 * long statements, so this class queries the database instead. Thread-safe.
 */
final class SessionWatchdog {

    private static final Logger log = EscapingLogger.of(SessionWatchdog.class);

    private final SqlExecutor executor;

    private final long timeout;

    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

    private final Map<Connection, Session> sessions = Collections.synchronizedMap(new WeakHashMap<>());

    private final LogThrottle warnings = new LogThrottle(log);

    private volatile @Nullable String server;

    private volatile @Nullable String cluster;

    /** Whether the hub has reached another server since the last takeover. */
    private volatile boolean moved;

    private volatile long serverSince = Time.nanos();

    /**
     * What a server reports about a connection.
     *
     * @param user empty unless the server shows a user only that user's sessions
     */
    private record Session(String server, String user, long id) {

        static Session read(ResultSet row) throws SQLException {
            return new Session(row.getString(1), row.getString(2), row.getLong(3));
        }

    }

    private final class Watch implements ConnectionWatch {

        private final Connection connection;

        private final long begin = Time.nanos();

        /** The driver's connection, unless it may lead to a proxy. */
        private volatile @Nullable Connection physical;

        /** Whether the connection is known not to lead to a replica. */
        private volatile boolean primary;

        private volatile int misses;

        Watch(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void cancelAbandonedStatement() {
            Optional.ofNullable(this.physical).ifPresent(SessionWatchdog.this::cancelIfClosed);
        }

        @Override
        public void end() {
            SessionWatchdog.this.watches.remove(this);
        }

    }

    SessionWatchdog(SqlExecutor executor, Duration timeout) {
        this.executor = executor;
        this.timeout = timeout.toNanos();
    }

    /** Watch a connection to any database, without sending a statement on it. */
    ConnectionWatch watchUnidentified(Connection connection) {
        Watch watch = new Watch(connection);
        this.watches.add(watch);
        return watch;
    }

    ConnectionWatch watch(Connection connection, boolean primary) {
        Watch watch = new Watch(connection);
        this.watches.add(watch);
        try {
            watch.physical = identify(connection);
            watch.primary = primary;
        }
        catch (SQLException ex) {
            log.debug("Failed to identify the session of a transaction.", ex);
        }
        return watch;
    }

    /**
     * An interrupt closes the socket, but the server continues with the statement and
     * keeps its locks.
     */
    private void cancelIfClosed(Connection physical) {
        Session orphan = this.sessions.get(physical);
        if (orphan == null || !isClosed(physical)) {
            return;
        }
        Threads.virtual("processhub-abort").start(() -> {
            try {
                this.executor.execute((session) -> cancel(session, orphan));
            }
            catch (RuntimeException ex) {
                log.debug("Failed to cancel the statement of an interrupted transaction.", ex);
            }
        });
    }

    private static boolean isClosed(Connection physical) {
        try {
            return physical.isClosed();
        }
        catch (SQLException ex) {
            return false;
        }
    }

    private static boolean cancel(SqlSession session, Session orphan) throws SQLException {
        Dialect.SessionQueries queries = Objects.requireNonNull(session.dialect().sessionQueries());
        Session own = session.query(new Sql(queries.own()), Session::read).getFirst();
        boolean visible = own.server().equals(orphan.server()) && own.user().equals(orphan.user());
        if (visible) {
            session.dialect().cancelStatement(session, orphan.id());
        }
        return visible;
    }

    /** Return the driver's connection, if it stays with one session of a server. */
    private @Nullable Connection identify(Connection connection) throws SQLException {
        Connection physical = Dialects.physical(connection);
        long id = Dialects.sessionId(physical);
        Session session = this.sessions.get(physical);
        Dialect.SessionQueries queries = (session == null && id >= 0) ? Dialects.of(physical).sessionQueries() : null;
        if (queries != null) {
            session = ServerSessions.describe(physical, Dialects.of(physical), queries.own(), Session::read);
            this.sessions.put(physical, session);
        }
        // A proxy such as PgBouncer gives the driver an ID of its own.
        return (session != null && session.id() == id) ? physical : null;
    }

    /**
     * Abort the dead connections, and return whether another server has taken over since
     * the last call.
     */
    boolean check() {
        return this.executor.execute((session) -> {
            Dialect.SessionQueries queries = session.dialect().sessionQueries();
            if (queries == null) {
                return false;
            }
            Session own = session.query(new Sql(queries.own()), Session::read).getFirst();
            boolean changed = isTakenOver(session, own.server());
            this.serverSince = changed ? Time.nanos() : this.serverSince;
            List<Watch> old = this.watches.stream()
                .filter((watch) -> Time.nanos() - watch.begin > this.timeout)
                .toList();
            if (!old.isEmpty()) {
                Map<Long, Boolean> idle = session.queryMap(new Sql(queries.all()), (row) -> row.getLong(1),
                        (row) -> row.getBoolean(2));
                old.forEach((watch) -> judge(watch, own, queries.singleWriter(), idle));
            }
            return changed;
        });
    }

    /**
     * Record the server that the hub has reached. Another node of a Galera cluster has
     * taken over only if the set of nodes has changed too.
     */
    private boolean isTakenOver(SqlSession session, String current) throws SQLException {
        String before = this.cluster;
        String cluster = (before != null || !current.equals(this.server))
                ? session.dialect().clusterOf(session.connection()) : null;
        boolean elsewhere = this.moved || (this.server != null && !current.equals(this.server))
                || (before != null && hasTransactionsBeside(current));
        boolean takenOver = elsewhere && (cluster == null || !cluster.equals(before));
        this.moved = elsewhere && !takenOver;
        this.server = current;
        this.cluster = cluster;
        return takenOver;
    }

    /** The hub may have moved to another node before it first recorded its server. */
    private boolean hasTransactionsBeside(String server) {
        return this.watches.stream()
            .filter((watch) -> watch.primary)
            .map((watch) -> this.sessions.get(watch.physical))
            .anyMatch((session) -> session != null && !session.server().equals(server));
    }

    /**
     * Abort a connection whose session the server lacks.
     * @param idle whether each of the server's sessions is outside a transaction
     */
    private void judge(Watch watch, Session own, boolean singleWriter, Map<Long, Boolean> idle) {
        Connection physical = watch.primary ? watch.physical : null;
        Session session = (physical != null) ? this.sessions.get(physical) : null;
        if (physical == null || session == null || !session.user().equals(own.user())
                || !session.server().equals(own.server())) {
            // A session on another Galera node is not visible, but may be alive.
            count(watch, singleWriter && session != null || watch.begin - this.serverSince < 0,
                    "is no longer on the hub's database server after a failover or restart");
        }
        else if (idle.getOrDefault(session.id(), false)) {
            count(watch, true, "does not respond, because the network has lost a statement or its result");
            // The driver begins a transaction only with its first statement, so the
            // application may also be busy with something else.
            Threads.virtual("processhub-session-check").start(() -> ping(watch, physical));
        }
        else {
            count(watch, !idle.containsKey(session.id()),
                    "has been ended by the database, for example because of an idle timeout");
        }
    }

    /** The driver sends the empty statement only after the application's has returned. */
    private static void ping(Watch watch, Connection physical) {
        try {
            // A timeout would also apply to the application's current statement.
            if (physical.isValid(0)) {
                watch.misses = 0;
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to check the connection of a transaction.", ex);
        }
    }

    private void count(Watch watch, boolean dead, String cause) {
        // One miss can be a transaction that has just committed.
        int misses = dead ? watch.misses + 1 : 0;
        watch.misses = misses;
        if (misses > 1 && this.watches.remove(watch)) {
            this.warnings.warn(cause,
                    "The session of a child's transaction {}. Closing its connection, which fails that transaction.",
                    cause);
            Threads.virtual("processhub-abort").start(() -> ServerSessions.abort(watch.connection));
        }
    }

}
