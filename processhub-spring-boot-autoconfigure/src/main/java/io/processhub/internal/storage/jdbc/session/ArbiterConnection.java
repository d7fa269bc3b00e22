package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

import javax.sql.DataSource;

import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.PrimaryServer.Tracked;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.support.JdbcUtils;

/**
 * One connection that stays open for an arbiter, so that an exhausted pool cannot delay a
 * response. Requests run on platform threads, because leases depend on the response and
 * virtual threads queue behind the children. Thread-safe.
 */
public final class ArbiterConnection {

    private static final Logger log = EscapingLogger.of(ArbiterConnection.class);

    /**
     * A long-lived session can accumulate memory, and keeps the settings with which it
     * began.
     */
    private static final Duration MAX_LIFETIME = Duration.ofMinutes(30);

    private final DataSource database;

    private final boolean unpooled;

    private final PrimaryServer primary;

    private final Executor threads;

    /** Held while a statement runs, even after its timeout. */
    private final Semaphore inUse = new Semaphore(1, true);

    private final AtomicReference<@Nullable Tracked> cached = new AtomicReference<>();

    private volatile String timeoutHint = "";

    private volatile long replacedAt = Time.leaseNanos();

    /** Whether no request has been made since the last {@link #close}. */
    private volatile boolean closed;

    public ArbiterConnection(DataSource database, boolean unpooled, PrimaryServer primary, String threadName) {
        this.unpooled = unpooled;
        this.primary = primary;
        this.database = database;
        this.threads = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 2, TimeUnit.SECONDS, new SynchronousQueue<>(),
                Threads.platform(threadName));
    }

    /** The statements of one request, which must be idempotent. */
    public interface Request {

        @Nullable ArbiterRecord run(SqlSession session) throws SQLException;

    }

    /**
     * Execute a request, with a timeout for each step on both this member and the server.
     * @param onlyReads whether the request waits for no commit, so that a connection is
     * dead if others respond and it does not
     */
    public CompletionStage<@Nullable ArbiterRecord> execute(Request request, Duration timeout, boolean onlyReads) {
        CompletableFuture<@Nullable ArbiterRecord> result = new CompletableFuture<>();
        this.closed = false;
        Attempt attempt = new Attempt(request, timeout, onlyReads && this.unpooled);
        this.threads.execute(() -> {
            FutureTask<@Nullable ArbiterRecord> task = new FutureTask<>(attempt::run);
            this.threads.execute(task);
            try {
                result.complete(attempt.await(task, attempt::timeout));
            }
            catch (ExecutionException ex) {
                result.completeExceptionally(Objects.requireNonNullElse(ex.getCause(), ex));
            }
            catch (TimeoutException | InterruptedException ex) {
                attempt.abandon();
                result.completeExceptionally(new SQLException(
                        attempt.timeout().isZero() ? "the connection no longer responds" : "no response within "
                                + timeout.toMillis() + " ms (processhub.durability.time-limit)" + this.timeoutHint,
                        ex));
            }
        });
        return result;
    }

    /** Cache a connection that no request is waiting for. */
    private void keep(Tracked opened, boolean replaces) {
        if (replaces) {
            close(this.cached.getAndSet(opened));
        }
        else if (!this.cached.compareAndSet(null, opened)) {
            close(opened);
        }
        if (this.closed) {
            close(this.cached.getAndSet(null));
        }
    }

    public void close() {
        this.closed = true;
        this.primary.stopWatching();
        close(this.cached.getAndSet(null));
    }

    private static void close(@Nullable Tracked tracked) {
        JdbcUtils.closeConnection((tracked != null) ? tracked.connection() : null);
    }

    /** Keep a pool from lending the connection again. */
    private static void discard(Connection connection) {
        ServerSessions.abort(connection);
        JdbcUtils.closeConnection(connection);
    }

    private final class Attempt extends TimedWork {

        private final Request request;

        private final Duration timeout;

        private final boolean detectsDeath;

        private volatile BooleanSupplier dead = () -> false;

        private boolean holdsPermit;

        Attempt(Request request, Duration timeout, boolean detectsDeath) {
            this.detectsDeath = detectsDeath;
            this.request = request;
            this.timeout = timeout;
        }

        Duration timeout() {
            return this.dead.getAsBoolean() ? Duration.ZERO : this.timeout;
        }

        /**
         * Use a new connection if there is none, or if it no longer reaches the primary.
         */
        @Nullable ArbiterRecord run() throws SQLException, InterruptedException {
            if (!ArbiterConnection.this.inUse.tryAcquire(this.timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new SQLException("an earlier statement has not completed");
            }
            synchronized (this) {
                this.holdsPermit = true;
            }
            try {
                if (ArbiterConnection.this.unpooled) {
                    ArbiterConnection.this.primary.watch(ArbiterConnection.this.database);
                    replaceIfOld();
                }
                Tracked known = isAbandoned() ? null : ArbiterConnection.this.cached.getAndSet(null);
                if (known != null && known.isOutdated()) {
                    discard(known.connection());
                }
                else if (known != null) {
                    try {
                        return run(known);
                    }
                    catch (SQLException ex) {
                        if (SqlFailure.of(ex) != SqlFailure.UNAVAILABLE && SqlFailure.of(ex) != SqlFailure.READ_ONLY) {
                            throw ex;
                        }
                    }
                }
                requireAwaited();
                Tracked opened = connect();
                if (isAbandoned()) {
                    // If it were closed, a slow database would never provide a
                    // connection.
                    keep(opened, false);
                    requireAwaited();
                }
                return run(opened);
            }
            finally {
                releasePermit();
            }
        }

        /** Requests use the old connection until the server has provided another. */
        private void replaceIfOld() {
            if (Time.leaseNanos() - ArbiterConnection.this.replacedAt > MAX_LIFETIME.toNanos()) {
                ArbiterConnection.this.replacedAt = Time.leaseNanos();
                ArbiterConnection.this.threads.execute(() -> {
                    try {
                        keep(new Attempt(this.request, this.timeout, false).connect(), true);
                    }
                    catch (SQLException ex) {
                        log.debug("Failed to replace the arbiter's connection.", ex);
                    }
                });
            }
        }

        /** A pool may return the connection that an earlier request has just aborted. */
        private Tracked connect() throws SQLException {
            Connection connection = ArbiterConnection.this.database.getConnection();
            try {
                connection.setAutoCommit(true);
            }
            catch (SQLException ex) {
                JdbcUtils.closeConnection(connection);
                requireAwaited();
                connection = ArbiterConnection.this.database.getConnection();
            }
            try {
                beginStep();
                if (!isAbandoned()) {
                    attach(connection);
                }
                connection.setAutoCommit(true);
                return ArbiterConnection.this.primary.track(connection);
            }
            catch (SQLException | RuntimeException ex) {
                discard(connection);
                throw ex;
            }
            finally {
                detach();
            }
        }

        private @Nullable ArbiterRecord run(Tracked used) throws SQLException {
            boolean reusable = false;
            try {
                ArbiterConnection.this.timeoutHint = used.dialect().timeoutHint();
                attach(used.connection());
                beginStep();
                if (this.detectsDeath) {
                    this.dead = used.deadAfterSending(ArbiterConnection.this.database);
                }
                // The server gives up first, so that this member learns the cause.
                SqlSession session = used.dialect()
                    .open(used.connection(), this.timeout.multipliedBy(4).dividedBy(5), SqlSession.Commit::send);
                session.waitForLocks();
                session.onResponse(this::beginStep);
                long sentAt = Time.nanos();
                ArbiterRecord result = this.request.run(session);
                // Without a row, the query has not checked the server.
                if (this.detectsDeath && result != null) {
                    used.markPrimary(sentAt);
                }
                reusable = true;
                return result;
            }
            catch (SQLException ex) {
                if (SqlFailure.of(ex) == SqlFailure.READ_ONLY) {
                    ServerSessions.abort(used.connection());
                }
                throw ex;
            }
            finally {
                detach();
                if (!isAbandoned()) {
                    this.dead = () -> false;
                }
                if (!reusable || isAbandoned() || !ArbiterConnection.this.cached.compareAndSet(null, used)) {
                    close(used);
                }
            }
        }

        private synchronized void releasePermit() {
            if (this.holdsPermit) {
                this.holdsPermit = false;
                ArbiterConnection.this.inUse.release();
            }
        }

        /** Make room for a new connection, unless the server still works for this one. */
        void abandon() {
            markAbandoned();
            Threads.virtual("processhub-abort").start(() -> {
                ServerSessions.awaitIdle(ArbiterConnection.this.database, ArbiterConnection.this.primary.latency(),
                        this::connection);
                Connection dead = connection();
                releasePermit();
                ServerSessions.abort(dead);
            });
        }

    }

}
