package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.support.JdbcUtils;

import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Backoff;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.NotStoredException;

/**
 * Runs database work with a hard timeout for its connection and for each response.
 * Obtaining a connection from a database that is down can block for half a minute, and a
 * hung database can block indefinitely, but callers must not wait that long.
 * <p>
 * Work that has timed out commits nothing more. Work that meets a locked row releases its
 * connection and is retried briefly. If the database has stopped responding, calls fail
 * fast for a short time so that they do not queue up. This class is thread-safe.
 */
public final class SqlExecutor {

    private static final Logger log = EscapingLogger.of(SqlExecutor.class);

    private static final String FAILURE_PREFIX = "The processhub.durability database operation failed: ";

    private static final Duration PAUSE_AFTER_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration PAUSE_AFTER_ERROR = Duration.ofMillis(200);

    /**
     * How long the database has to end a timed-out statement before its connection is
     * aborted.
     */
    private static final Duration ABORT_DELAY = Duration.ofSeconds(1);

    private static final Duration MAX_COMMIT_GRACE = Duration.ofSeconds(3);

    private static final int MIN_ATTEMPTS = 3;

    private static final Duration CONNECT_PAUSE = Duration.ofMillis(20);

    private static final Backoff CONFLICT_BACKOFF = new Backoff(Duration.ofMillis(5), 3, Duration.ofMillis(100));

    private final ExecutorService threads = Executors
        .newThreadPerTaskExecutor(Threads.virtual("processhub-durability"));

    private final DataSource database;

    /** The database, or the view of it from which this executor borrows. */
    private final DataSource source;

    private final Duration limit;

    private final Duration workLimit;

    private volatile @Nullable Dialect dialect;

    /** Whether the first connection has shown that the encoding lacks some characters. */
    private volatile boolean limitedEncoding;

    /** The code points that such an encoding is known to have. */
    private final Set<Integer> encodable = ConcurrentHashMap.newKeySet();

    /** How long the last commit took, in nanoseconds. */
    private volatile long commitTime;

    /** The time of the last response, shared by all users of the hub's own pool. */
    private final AtomicLong lastResponse;

    private volatile Outage outage = new Outage("", Time.nanos());

    /** Rejects only writes, each of which would otherwise open a new connection. */
    private volatile Outage readOnly = this.outage;

    /** Work on one connection. It is repeated after a conflict. */
    public interface Work<T> {

        T run(SqlSession session) throws SQLException;

    }

    private record Outage(String reason, long end) {

        void requireEnded() {
            if (this.end - Time.nanos() > 0) {
                throw new NotStoredException(FAILURE_PREFIX + this.reason);
            }
        }

    }

    public SqlExecutor(DataSource database, Duration limit) {
        this(database, limit, limit);
    }

    /**
     * Create an executor.
     * @param limit the timeout for obtaining a connection; conflicts are retried for a
     * tenth of it, or for up to half of it while commits are slow
     * @param workLimit the timeout for each response
     */
    public SqlExecutor(DataSource database, Duration limit, Duration workLimit) {
        this(database, database, limit, workLimit);
    }

    /**
     * Create an executor for work that no call waits for. While the hub's connections are
     * scarce, it lets the calls go first.
     */
    public static SqlExecutor forBackground(DataSource database, Duration limit) {
        return new SqlExecutor(database, (database instanceof HubConnectionPool pool) ? pool.forBackground() : database,
                limit, limit);
    }

    private SqlExecutor(DataSource database, DataSource source, Duration limit, Duration workLimit) {
        this.source = source;
        this.database = database;
        this.limit = limit;
        this.workLimit = workLimit;
        this.lastResponse = (database instanceof HubConnectionPool pool) ? pool.lastResponse()
                : new AtomicLong(Time.nanos());
    }

    /**
     * Return an executor for work of unlimited duration. If the hub opens its own
     * connections, each operation opens an additional one, so that no call waits for it.
     */
    public SqlExecutor forLongWork() {
        if (!(this.database instanceof HubConnectionPool pool)) {
            return this;
        }
        return new SqlExecutor(pool.unpooled(), this.limit.multipliedBy(HubConnectionPool.LOGIN_TRIPS), this.workLimit);
    }

    /**
     * Run work in one transaction.
     * @throws NotStoredException if it failed and definitely changed nothing
     * @throws IllegalStateException if the outcome of the commit is unknown
     */
    public <T> T inTransaction(Work<T> work) {
        return execute(transactionOf(work), new Operation(true, commitGrace()));
    }

    /**
     * Run work in one transaction that has one timeout for all of its steps, because its
     * caller has been promised a result by then.
     * @see #inTransaction
     */
    public <T> T inTimelyTransaction(Work<T> work) {
        return execute(transactionOf(work), new Operation(false, commitGrace()));
    }

    private static <T> Work<T> transactionOf(Work<T> work) {
        return (session) -> {
            session.begin();
            T result = work.run(session);
            session.commit();
            return result;
        };
    }

    private Duration commitGrace() {
        return (MAX_COMMIT_GRACE.compareTo(this.limit) < 0) ? MAX_COMMIT_GRACE : this.limit;
    }

    /**
     * Run work whose statements are committed one by one.
     * @throws NotStoredException if it failed and definitely changed nothing
     * @throws IllegalStateException if it failed and may have changed something
     */
    public <T> T execute(Work<T> work) {
        return execute(work, new Operation(true, Duration.ZERO));
    }

    /**
     * Run periodic work as {@link #execute} does, but leave connections to the calls. On
     * a slow database, polls would otherwise occupy all of them. The polls for messages
     * and for a failover are too urgent for this.
     */
    public <T> T poll(Work<T> work) {
        if (!(this.database instanceof HubConnectionPool pool)) {
            return execute(work);
        }
        Operation operation = new Operation(true, Duration.ZERO);
        return await(operation, () -> {
            pool.polls().acquire();
            try {
                return operation.runWithRetry(work);
            }
            finally {
                pool.polls().release();
            }
        });
    }

    /**
     * Return why the database's encoding cannot represent a text, or {@code null} if it
     * can or that is unknown. Blocks for a query only if the encoding is limited and the
     * text has a character that the database has not accepted before.
     */
    public @Nullable String findEncodingProblem(String text) {
        if (!this.limitedEncoding || text.codePoints().allMatch((c) -> c < 128 || this.encodable.contains(c))) {
            return null;
        }
        try {
            return execute((session) -> tryEncoding(session, text)).orElse(null);
        }
        catch (NotStoredException ex) {
            // The operation that uses the text handles the outage.
            return null;
        }
    }

    private Optional<String> tryEncoding(SqlSession session, String text) throws SQLException {
        try {
            session.exists(new Sql("select length(?)", text));
            text.codePoints().forEach(this.encodable::add);
            return Optional.empty();
        }
        catch (SQLException ex) {
            if (!SqlFailure.UNENCODABLE.matches(ex)) {
                throw ex;
            }
            return Optional.of("the database cannot store one of its characters. Avoid that character, or use a"
                    + " database with the encoding UTF8 (" + ex.getMessage() + ")");
        }
    }

    private <T> T execute(Work<T> work, Operation operation) {
        return await(operation, () -> operation.runWithRetry(work));
    }

    private <T> T await(Operation operation, Callable<T> task) {
        this.outage.requireEnded();
        Future<T> result = this.threads.submit(task);
        try (StoreWait _ = StoreWait.begin()) {
            return operation.await(result, operation::timeout);
        }
        catch (TimeoutException ex) {
            String reason = (operation.abandon(result)
                    ? "no response within " + this.workLimit.toMillis() + " ms" + workLimitProperty()
                    : "no connection within " + this.limit.toMillis() + " ms from " + poolName()
                            + "; the pool is exhausted or cannot reach the database (processhub.durability.time-limit)")
                    + Optional.ofNullable(this.dialect).map(Dialect::timeoutHint).orElse("");
            // One slow operation must not fail the others.
            if (Time.since(operation.respondedAt).compareTo(this.limit.dividedBy(2)) > 0) {
                pause(reason, PAUSE_AFTER_TIMEOUT);
            }
            throw operation.failure(reason);
        }
        catch (ExecutionException ex) {
            throw (ex.getCause() instanceof NotStoredException rejection) ? rejection
                    : operation.failure(describe(Objects.requireNonNullElse(ex.getCause(), ex)));
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            operation.abandon(result);
            throw operation.failure("interrupted");
        }
    }

    /** Return whether the database has responded within half of the timeout. */
    public boolean isResponding() {
        return Time.since(this.lastResponse.get()).compareTo(this.limit.dividedBy(2)) <= 0;
    }

    public Duration latency() {
        return (this.database instanceof HubConnectionPool pool) ? pool.latency() : Duration.ZERO;
    }

    /** Return how long to collect commands for a batch. */
    public Duration batchDelay() {
        return (this.database instanceof HubConnectionPool pool) ? pool.batchDelay() : Duration.ZERO;
    }

    /** A row stays locked for as long as another writer's commit takes. */
    private long conflictTimeout() {
        return Math.clamp(3 * this.commitTime, this.limit.toNanos() / 10, this.limit.toNanos() / 2);
    }

    private boolean isForLongWork() {
        return this.database instanceof HubConnectionPool.Unpooled;
    }

    private String poolName() {
        // The description of another DataSource may contain a password.
        return (this.database instanceof HubConnectionPool || this.database instanceof SharedPool || isForLongWork())
                ? this.database.toString() : this.database.getClass().getName();
    }

    /** A separate timeout for the work cannot be configured. */
    private String workLimitProperty() {
        return (this.workLimit.equals(this.limit) || isForLongWork()) ? " (processhub.durability.time-limit)" : "";
    }

    private String describe(Throwable failure) {
        if (!(failure instanceof SQLException error)) {
            return FailureText.withRoot(failure);
        }
        String message = Objects.toString(error.getMessage(), error.toString());
        if (SqlFailure.KEY_COLLISION.matches(error)) {
            return SqlFailure.COLLISION;
        }
        if (SqlFailure.of(error) == SqlFailure.CONFLICT) {
            return "another transaction has locked or changed the row (" + message + ")";
        }
        if (SqlFailure.TIMEOUT.matches(error)) {
            return message + workLimitProperty();
        }
        Throwable cause = NestedExceptionUtils.getMostSpecificCause(error);
        String root = Objects.toString(cause.getMessage(), cause.toString());
        return message.contains(root) ? message : message + " (" + root + ")";
    }

    private void pause(String reason, Duration duration) {
        this.outage = new Outage(reason, Time.after(duration));
    }

    private Connection connect() throws SQLException {
        try {
            // Leave time for the work, or for reporting the cause.
            return ServerSessions.connect(this.source, this.limit.dividedBy(2), CONNECT_PAUSE,
                    (ex) -> SqlFailure.SUSPENDED.matches(ex) && !Thread.currentThread().isInterrupted(),
                    (connection) -> connection);
        }
        catch (SQLException ex) {
            SQLException failure = new SQLException("no connection from " + poolName() + ": " + describe(ex));
            if (!Thread.currentThread().isInterrupted()) {
                pause(describe(failure), PAUSE_AFTER_ERROR);
            }
            throw failure;
        }
    }

    private Dialect dialect(Connection connection) throws SQLException {
        Dialect known = this.dialect;
        if (known == null) {
            known = Dialects.of(connection);
            this.limitedEncoding = !known.storesUnicode(connection);
            this.dialect = known;
        }
        return known;
    }

    /** One piece of work, with its retries. */
    private final class Operation extends TimedWork {

        /** The number of commits that were sent and not rejected. */
        private final AtomicInteger commits = new AtomicInteger();

        private final boolean timedByStep;

        private final Duration commitGrace;

        private long seenResponse = SqlExecutor.this.lastResponse.get();

        /** When the waiting thread last saw a response to any operation. */
        private long respondedAt = Time.nanos();

        /**
         * Create an operation.
         * @param commitGrace how much longer to wait for a commit that has been sent, to
         * avoid an unknown outcome
         */
        Operation(boolean timedByStep, Duration commitGrace) {
            this.timedByStep = timedByStep;
            this.commitGrace = commitGrace;
        }

        @Override
        void beginStep() {
            if (this.timedByStep) {
                super.beginStep();
            }
        }

        private void responded() {
            SqlExecutor.this.lastResponse.set(Time.nanos());
            beginStep();
        }

        <T> T runWithRetry(Work<T> work) throws SQLException, InterruptedException {
            long begin = Time.nanos();
            for (int attempt = 1;; attempt++) {
                try {
                    return run(work);
                }
                catch (SQLException ex) {
                    if (SqlFailure.of(ex) != SqlFailure.CONFLICT
                            || attempt >= MIN_ATTEMPTS && Time.nanos() - begin > conflictTimeout()) {
                        throw ex;
                    }
                }
                // The random part separates two members that keep colliding.
                long delay = CONFLICT_BACKOFF.delay(attempt).toMillis();
                Thread.sleep(delay + ThreadLocalRandom.current().nextLong(delay));
            }
        }

        private <T> T run(Work<T> work) throws SQLException {
            Connection borrowed = connect();
            try {
                attach(borrowed);
                beginStep();
                return run(work, borrowed);
            }
            catch (SQLException ex) {
                SqlFailure kind = SqlFailure.of(ex);
                if (kind == SqlFailure.READ_ONLY) {
                    // Any pool would keep the connection after the primary has moved.
                    abort();
                    SqlExecutor.this.readOnly = new Outage(describe(ex), Time.after(PAUSE_AFTER_ERROR));
                }
                if ((kind == SqlFailure.UNAVAILABLE || kind == SqlFailure.READ_ONLY)
                        && SqlExecutor.this.database instanceof HubConnectionPool pool) {
                    abort();
                    pool.closeIdle();
                    // Otherwise the timeout is the cause, and has been reported.
                    if (kind == SqlFailure.UNAVAILABLE && !isAbandoned()) {
                        pause(describe(ex), PAUSE_AFTER_ERROR);
                    }
                }
                throw ex;
            }
            finally {
                detach();
                JdbcUtils.closeConnection(borrowed);
            }
        }

        private <T> T run(Work<T> work, Connection borrowed) throws SQLException {
            SqlSession session = dialect(borrowed).open(borrowed, SqlExecutor.this.workLimit, this::commit);
            session.onResponse(this::responded);
            boolean manualCommit = !borrowed.getAutoCommit();
            if (manualCommit) {
                borrowed.setAutoCommit(true);
            }
            try {
                return work.run(session);
            }
            finally {
                try {
                    session.reset();
                    if (manualCommit) {
                        borrowed.setAutoCommit(false);
                    }
                }
                catch (SQLException ex) {
                    log.debug("Failed to reset a database connection; closing it.", ex);
                    abort();
                }
            }
        }

        private int commit(SqlSession.Commit commit) throws SQLException {
            if (this.commits.get() == 0) {
                SqlExecutor.this.readOnly.requireEnded();
            }
            synchronized (this) {
                requireAwaited();
                this.commits.incrementAndGet();
            }
            try {
                long begin = Time.nanos();
                int count = commit.send();
                SqlExecutor.this.commitTime = Time.nanos() - begin;
                return count;
            }
            catch (SQLException ex) {
                if (SqlFailure.of(ex) != SqlFailure.UNAVAILABLE) {
                    this.commits.decrementAndGet();
                }
                throw ex;
            }
        }

        /** The hub's pool serves each borrower in time, so any response is progress. */
        synchronized Duration timeout() {
            long lastResponse = SqlExecutor.this.lastResponse.get();
            if (lastResponse != this.seenResponse) {
                this.seenResponse = lastResponse;
                this.respondedAt = Time.nanos();
                if (connection() == null && SqlExecutor.this.database instanceof HubConnectionPool) {
                    beginStep();
                }
            }
            return ((connection() != null) ? SqlExecutor.this.workLimit : SqlExecutor.this.limit)
                .plus((this.commits.get() > 0) ? this.commitGrace : Duration.ZERO);
        }

        /** Prevent further commits, and return whether the work has a connection. */
        synchronized boolean abandon(Future<?> result) {
            markAbandoned();
            if (connection() == null) {
                result.cancel(true);
                return false;
            }
            // An interrupt during a statement can close an embedded database.
            SqlExecutor.this.threads.execute(() -> {
                DataSource source = SqlExecutor.this.database;
                Duration latency = (source instanceof HubConnectionPool pool) ? pool.latency() : Duration.ZERO;
                try {
                    var _ = result.get(ABORT_DELAY.plus(latency).toNanos(), TimeUnit.NANOSECONDS);
                }
                catch (ExecutionException | TimeoutException | InterruptedException ex) {
                    ServerSessions.awaitIdle(source, latency, this::connection);
                    abort();
                }
            });
            return true;
        }

        /**
         * Holds the lock, so that the connection cannot pass to another borrower
         * meanwhile.
         */
        private synchronized void abort() {
            ServerSessions.abort(connection());
        }

        RuntimeException failure(String reason) {
            return (this.commits.get() == 0) ? new NotStoredException(FAILURE_PREFIX + reason)
                    : new IllegalStateException(
                            "The outcome of a write to the processhub.durability database is unknown: " + reason);
        }

    }

}
