package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.convert.DurationStyle;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * The idle timeout of one of the application's PostgreSQL connections. Setting it for a
 * transaction takes a round trip, which is unnecessary in two cases:
 * <ul>
 * <li>The connection's own timeout is short enough.
 * <li>Only children have borrowed the connection for a while, so that the hub has left
 * its limit on the session. Any other borrower first gets the connection's own timeout
 * back. That requires a pool that reports each {@linkplain #borrowed borrower}, and no
 * pooler between the driver and the server.
 * </ul>
 * Used by the thread that has borrowed the connection.
 */
final class PostgresIdleTimeout {

    private static final Logger log = EscapingLogger.of(PostgresIdleTimeout.class);

    static final String SETTING = "idle_in_transaction_session_timeout";

    /**
     * Leaving the limit and removing it cost a round trip each, which is wasted on a
     * connection that children and other work use in turn.
     */
    private static final int TRANSACTIONS_BEFORE_LEAVING = 4;

    /** An administrator or the application can change the timeout of a session. */
    private static final Duration MAX_AGE = Duration.ofMinutes(1);

    private static final Map<Connection, PostgresIdleTimeout> connections = Collections
        .synchronizedMap(new WeakHashMap<>());

    /** The timeout without the hub, or zero if there is none. */
    private Duration own = Duration.ZERO;

    private @Nullable LeftLimit left;

    /** Until then, a transaction may rely on the timeout that the session last showed. */
    private long knownUntil = Time.nanos();

    /** The children's transactions since another borrower last had the connection. */
    private int streak;

    /** Whether the connection bypasses any pooler, once that has been checked. */
    private @Nullable Boolean direct;

    /** Whether the current transaction may leave its limit on the session. */
    private boolean mayLeave;

    /**
     * A limit that may be on the session. A rollback would have removed it.
     *
     * @param removal the statement that restores the connection's own timeout
     */
    private record LeftLimit(Duration limit, String removal) {
    }

    /**
     * What is in force for a transaction.
     *
     * @param own the connection's own timeout, unless the hub's limit applies
     * @param readOnly whether the transaction has been found to be read-only
     */
    record Applied(@Nullable Duration own, boolean readOnly) {
    }

    private interface Request {

        void send() throws SQLException;

    }

    private PostgresIdleTimeout() {
    }

    static PostgresIdleTimeout of(Connection physical) {
        return connections.computeIfAbsent(physical, (_) -> new PostgresIdleTimeout());
    }

    /** See {@link Dialects#borrowed}. */
    static void borrowed(Connection pooled, boolean limited, Duration timeout) {
        PostgresIdleTimeout known = connections.get(pooled);
        if (known == null) {
            return;
        }
        try {
            if (limited) {
                known.borrowedByChild(pooled, timeout);
            }
            else {
                known.passToOtherWork(pooled, timeout);
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to prepare the idle timeout of a pooled connection, which has been closed.", ex);
        }
    }

    private void borrowedByChild(Connection physical, Duration timeout) throws SQLException {
        this.streak = Math.min(this.streak + 1, TRANSACTIONS_BEFORE_LEAVING);
        boolean due = this.streak == TRANSACTIONS_BEFORE_LEAVING;
        if (due && this.direct == null) {
            outsideTransaction(physical, timeout, () -> this.direct = PoolerCheck.isDirect(physical));
        }
        this.mayLeave = due && Boolean.TRUE.equals(this.direct);
    }

    /** Restore the connection's own timeout, outside a transaction. */
    void passToOtherWork(Connection physical, Duration timeout) throws SQLException {
        this.streak = 0;
        this.mayLeave = false;
        LeftLimit removed = this.left;
        if (removed != null) {
            this.left = null;
            this.knownUntil = Time.nanos();
            outsideTransaction(physical, timeout, () -> Sql.execute(physical, removed.removal()));
        }
    }

    /**
     * The driver changes both properties without a round trip. A failure closes the
     * connection, because its settings are then unknown.
     */
    private static void outsideTransaction(Connection physical, Duration timeout, Request request) throws SQLException {
        boolean autoCommit = physical.getAutoCommit();
        int networkTimeout = physical.getNetworkTimeout();
        try {
            physical.setNetworkTimeout(Runnable::run, Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
            physical.setAutoCommit(true);
            request.send();
            physical.setAutoCommit(autoCommit);
            physical.setNetworkTimeout(Runnable::run, networkTimeout);
        }
        catch (SQLException ex) {
            JdbcUtils.closeConnection(physical);
            throw ex;
        }
    }

    /**
     * Limit the idle time of the transaction that has just begun.
     * @param maxOwn the connection's own timeout stays in force if it is at most this
     * long
     * @param unused whether the transaction has executed no statement yet
     */
    Applied apply(SqlSession session, Duration limit, Duration maxOwn, boolean unused) throws SQLException {
        boolean leave = this.mayLeave && unused;
        this.mayLeave = false;
        if (this.left != null && !unused) {
            return applyAfterStatements(session, limit, maxOwn, this.left);
        }
        if (!Time.hasPassed(this.knownUntil)) {
            if (this.left == null && ownIsAtMost(maxOwn)) {
                return new Applied(this.own, false);
            }
            if (this.left != null && !ownIsAtMost(maxOwn) && this.left.limit().equals(limit)) {
                return new Applied(null, false);
            }
        }
        List<String> shown = showAndLimit(session, limit);
        Duration current = parse(shown.getFirst());
        boolean readOnly = shown.getLast().equals("on");
        boolean lasting;
        if (this.left != null && this.left.limit().equals(current)) {
            // The limit has outlasted a commit, and whatever the application does with a
            // connection when it borrows or returns it.
            lasting = true;
            if (ownIsAtMost(maxOwn)) {
                show(session, setLocal(this.own));
            }
        }
        else {
            this.left = null;
            this.own = current;
            lasting = ownIsAtMost(maxOwn) && keepOwn(session);
            if (leave && !readOnly && !ownIsAtMost(maxOwn)) {
                leaveOnSession(session, limit);
            }
        }
        this.knownUntil = (lasting && !readOnly) ? Time.after(MAX_AGE) : Time.nanos();
        return new Applied(ownIsAtMost(maxOwn) ? this.own : null, readOnly);
    }

    /**
     * The application may have set a timeout for this transaction only. That replaces the
     * limit that was left, and says nothing about the session.
     */
    private Applied applyAfterStatements(SqlSession session, Duration limit, Duration maxOwn, LeftLimit onSession)
            throws SQLException {
        List<String> shown = showAndLimit(session, limit);
        Duration current = parse(shown.getFirst());
        Duration withoutHub = onSession.limit().equals(current) ? this.own : current;
        boolean keepsOwn = isAtMost(withoutHub, maxOwn);
        if (keepsOwn) {
            show(session, setLocal(withoutHub));
        }
        return new Applied(keepsOwn ? withoutHub : null, shown.getLast().equals("on"));
    }

    /** Return the previous timeout, and whether the transaction is read-only. */
    private static List<String> showAndLimit(SqlSession session, Duration limit) throws SQLException {
        // A select would take the transaction's snapshot too early.
        return show(session, "show " + SETTING + "; show transaction_read_only; " + setLocal(limit));
    }

    private boolean ownIsAtMost(Duration limit) {
        return isAtMost(this.own, limit);
    }

    private static boolean isAtMost(Duration timeout, Duration limit) {
        return !timeout.isZero() && timeout.compareTo(limit) <= 0;
    }

    /**
     * Put the connection's own timeout back in force, and return whether it is the
     * default. Behind a pooler, the next transaction may lack what was only set for a
     * session.
     */
    private boolean keepOwn(SqlSession session) throws SQLException {
        String sql = "set local " + SETTING + " to default; show " + SETTING + "; " + setLocal(this.own);
        return parse(show(session, sql).getFirst()).equals(this.own);
    }

    private void leaveOnSession(SqlSession session, Duration limit) throws SQLException {
        String sql = "set " + SETTING + " to default; show " + SETTING + "; " + set(limit);
        boolean ownIsDefault = parse(show(session, sql).getFirst()).equals(this.own);
        this.left = new LeftLimit(limit, ownIsDefault ? "reset " + SETTING : set(this.own));
        this.streak = 0;
    }

    private static List<String> show(SqlSession session, String sql) throws SQLException {
        return session.query(new Sql(sql), (row) -> row.getString(1));
    }

    private static Duration parse(String shown) {
        return DurationStyle.SIMPLE.parse(shown.replace("min", "m"));
    }

    private static String set(Duration limit) {
        return "set " + SETTING + " = " + limit.toMillis();
    }

    static String setLocal(Duration limit) {
        return "set local " + SETTING + " = " + limit.toMillis();
    }

}
