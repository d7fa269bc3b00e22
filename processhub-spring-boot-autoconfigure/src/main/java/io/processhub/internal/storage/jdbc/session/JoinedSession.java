package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.dao.TransientDataAccessResourceException;

/**
 * The hub's session within a transaction of the application. It can send empty
 * statements, so that the idle timeout elapses only if this member stops. The drivers
 * serialize these statements with the application's.
 */
public final class JoinedSession {

    private static final Logger log = EscapingLogger.of(JoinedSession.class);

    /**
     * A shorter idle timeout in the database is the administrator's limit for hanging
     * transactions, which a keep-alive would defeat.
     */
    private static final Duration MAX_OWN_TIMEOUT = Duration.ofMinutes(10);

    private final CountDownLatch released = new CountDownLatch(1);

    private final SqlExecutor executor;

    private final SqlSession session;

    /** The driver's connection, which a vendor's wrapper replaces in a failover. */
    private final Connection physical;

    /** Whether the connection is known to reach the hub's server. */
    private final boolean confirmed;

    private boolean rejected;

    private boolean keptAlive;

    private boolean lostBeforeRelease;

    JoinedSession(SqlExecutor executor, SqlSession session, Connection physical, boolean confirmed) {
        this.executor = executor;
        this.session = session;
        this.physical = physical;
        this.confirmed = confirmed;
    }

    public SqlSession session() {
        return this.session;
    }

    public void requireConfirmed() {
        if (!this.confirmed) {
            this.rejected = true;
            throw new TransientDataAccessResourceException(
                    "The hub could not confirm that the transaction's connection reaches the same database server as its own."
                            + " This is expected during a failover. Retry the transaction.");
        }
    }

    /**
     * Limit the idle time, but keep the session alive until it is released or the
     * condition is false.
     */
    public void keepAliveWhile(Duration idleTimeout, BooleanSupplier condition) throws SQLException {
        if (!this.session.limitIdleTime(idleTimeout, Collections.max(List.of(idleTimeout, MAX_OWN_TIMEOUT)))) {
            return;
        }
        this.keptAlive = true;
        Threads.virtual("processhub-keep-alive").start(() -> {
            Threads.runUntilInterrupted(() -> {
                while (!this.released.await(idleTimeout.toMillis() / 3, TimeUnit.MILLISECONDS)
                        && condition.getAsBoolean()) {
                    if (!isInUse()) {
                        ping();
                    }
                }
            });
        });
    }

    private boolean isInUse() {
        Dialect.SessionQueries queries = this.session.dialect().sessionQueries();
        String inUse = (queries != null) ? queries.inUse() : null;
        try {
            return inUse != null
                    && this.executor.execute((own) -> own.exists(new Sql(inUse, Dialects.sessionId(this.physical))));
        }
        catch (RuntimeException ex) {
            log.debug("Failed to look for the session of a transaction.", ex);
            return false;
        }
    }

    /** Uses the driver's connection, because a pool's proxy is not thread-safe. */
    private synchronized void ping() {
        try {
            if (this.released.getCount() > 0) {
                this.session.dialect().ping(this.physical);
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to keep the session of a transaction alive.", ex);
        }
    }

    /** Return whether the connection broke while the transaction was using it. */
    public boolean isConnectionLost() {
        try {
            // After the release, its owner may close a healthy connection.
            return (this.released.getCount() == 0) ? this.lostBeforeRelease : this.physical.isClosed();
        }
        catch (SQLException ex) {
            return true;
        }
    }

    /**
     * Restore the connection for its pool, and explain its loss if an idle timeout can
     * have caused one.
     * @param staysInUse whether the application may use the connection again before it
     * returns to its pool
     */
    public @Nullable String release(boolean staysInUse) {
        this.lostBeforeRelease = isConnectionLost();
        // Wait for a ping that is in flight, and send no other.
        synchronized (this) {
            this.released.countDown();
        }
        String exceeded = this.keptAlive ? null : this.session.exceededIdleLimit();
        try {
            this.session.restoreIdleTime();
            if (staysInUse) {
                this.session.passToApplication();
            }
            if ((this.session.isReadOnly() && !this.session.connection().isReadOnly()) || this.rejected) {
                // The pool would otherwise keep a connection to a replica or a former
                // primary.
                ServerSessions.abort(this.session.connection());
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to restore the idle timeout of a broken connection.", ex);
        }
        return exceeded;
    }

}
