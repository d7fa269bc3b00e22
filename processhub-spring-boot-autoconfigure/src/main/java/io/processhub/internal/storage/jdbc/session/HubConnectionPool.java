package io.processhub.internal.storage.jdbc.session;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

import javax.sql.DataSource;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcUtils;

/**
 * The connections that only the stores of one hub use. The first use opens them all, and
 * a borrower takes whichever is ready first: a returned, a checked or a new one. HikariCP
 * does not suit this job: it waits up to 5 s between attempts to connect, so writes would
 * resume long after a database restart. Thread-safe.
 */
public final class HubConnectionPool extends AbstractDataSource implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(HubConnectionPool.class);

    private static final Threads THREADS = Threads.virtual("processhub-connection");

    /** The maximum number of round trips in a login. */
    static final int LOGIN_TRIPS = 7;

    /** How many borrowers may pass one that no call waits for. */
    private static final int MAX_OVERTAKERS = 4;

    /** Below this latency, a call can afford to miss a batch. */
    private static final Duration SLOW = Duration.ofMillis(250);

    private static final Duration MAX_BATCH_DELAY = Duration.ofMillis(125);

    private static final Duration LONG_WAIT = Duration.ofSeconds(1);

    private final DataSource driver;

    private final PrimaryServer primary;

    private final Callable<?> target;

    private final Settings settings;

    private final Deque<Pooled> idle = new ArrayDeque<>();

    private final List<Pooled> checking = new ArrayList<>();

    private final List<Request> waiting = new ArrayList<>();

    /** Held by the one login that continues after its timeout. */
    private final Semaphore lateLogin = new Semaphore(1);

    /** The connections that are open or being opened. */
    private int total;

    /** The connections that are being opened or checked. */
    private int preparing;

    /** The connections that are being closed. They still count toward the total. */
    private int closing;

    /** How many idle connections are withheld from borrowers that may still be passed. */
    private int reserved;

    /** After a failure, the server may have no connection to spare. */
    private long nextRefill = Time.nanos();

    /**
     * When the last check that got no response was sent. Borrowers do not wait for older
     * logins.
     */
    private volatile long silentAt = Time.nanos();

    private Object currentTarget = "";

    private final AtomicLong lastResponse = new AtomicLong(Time.nanos());

    private final Semaphore polls;

    private final LogThrottle throttle = new LogThrottle(log);

    private volatile boolean closed;

    /**
     * The settings of a pool.
     *
     * @param timeout how long a login or a check occupies its place in the pool
     * @param configurable whether {@code processhub.durability.connections} is the size
     */
    public record Settings(int size, Duration timeout, Duration maxLifetime, boolean configurable) {

        public Settings(int size, Duration timeout, Duration maxLifetime) {
            this(size, timeout, maxLifetime, true);
        }

        Settings withMaxLifetime(Duration lifetime) {
            return new Settings(this.size, this.timeout, lifetime, this.configurable);
        }

    }

    /** A borrower that waits. Guarded by the pool. */
    private static final class Request {

        private final CompletableFuture<Pooled> result = new CompletableFuture<>();

        private int mayBePassed;

    }

    private record Pooled(PrimaryServer.Tracked tracked, Object target) {

        Connection connection() {
            return this.tracked.connection();
        }

    }

    /**
     * Create an empty pool.
     * @param driver opens a new connection on each call
     * @param target identifies what the driver currently connects to; connections to an
     * earlier target are not reused
     */
    public HubConnectionPool(DataSource driver, PrimaryServer primary, Callable<?> target, Settings settings) {
        this.primary = primary;
        this.driver = driver;
        this.target = target;
        this.settings = settings;
        this.polls = new Semaphore(Math.max(1, settings.size() / 4), true);
    }

    /** Borrow a connection, waiting until one is free or the thread is interrupted. */
    @Override
    public Connection getConnection() throws SQLException {
        return borrow(false);
    }

    /**
     * Open the first connection. Unlike a statement, this waits for a login that outlasts
     * the timeout. A failure is left to the first statement.
     * @return that failure, if any
     */
    public @Nullable SQLException awaitFirstConnection() {
        try {
            getConnection().close();
            return null;
        }
        catch (SQLException ex) {
            log.debug("Failed to open the first connection.", ex);
            return ex;
        }
    }

    /** Return a view of this pool whose borrowers let a few others go first. */
    DataSource forBackground() {
        return new DelegatingDataSource(this) {
            @Override
            public Connection getConnection() throws SQLException {
                return borrow(true);
            }
        };
    }

    /** Return a source of connections like this pool's, which take no place in it. */
    DataSource unpooled() {
        return new Unpooled();
    }

    private Connection borrow(boolean background) throws SQLException {
        Request request = new Request();
        long begin = Time.nanos();
        try {
            Object current = this.target.call();
            update(() -> {
                this.currentTarget = current;
                enqueue(request, background);
            });
            if (!this.closed) {
                this.primary.watch(this.driver);
            }
            Pooled pooled = request.result.get();
            if (!background) {
                logIfTooSmall(Time.since(begin));
            }
            return (Connection) Proxy.newProxyInstance(HubConnectionPool.class.getClassLoader(),
                    new Class<?>[] { Connection.class }, new Borrowed(pooled, background));
        }
        catch (InterruptedException ex) {
            update(() -> {
                if (!this.waiting.remove(request) && !request.result.isCompletedExceptionally()) {
                    this.idle.push(request.result.join());
                }
            });
            if (!background) {
                logIfTooSmall(Time.since(begin));
            }
            Thread.currentThread().interrupt();
            throw new SQLException("Interrupted while waiting for " + this, ex);
        }
        catch (Exception ex) {
            Throwable cause = (ex instanceof ExecutionException) ? ex.getCause() : ex;
            throw (cause instanceof SQLException failure) ? failure : new SQLException(cause);
        }
    }

    private void logIfTooSmall(Duration waited) {
        Duration latency = latency();
        if (this.settings.configurable() && waited.compareTo(LONG_WAIT) >= 0 && latency.compareTo(SLOW) >= 0
                && isExhausted()) {
            this.throttle
                .info(this,
                        "The database takes {} ms to respond, and a statement waited {} ms for a connection from {}."
                                + " Raise that property if calls time out.",
                        latency.toMillis(), waited.toMillis(), this);
        }
    }

    private synchronized boolean isExhausted() {
        return this.idle.isEmpty() && this.total - this.preparing >= this.settings.size();
    }

    private void enqueue(Request request, boolean background) {
        request.mayBePassed = background ? MAX_OVERTAKERS : 0;
        int place = this.waiting.size();
        while (!background && place > 0 && this.waiting.get(place - 1).mayBePassed > 0) {
            this.waiting.get(--place).mayBePassed--;
        }
        this.waiting.add(place, request);
    }

    /** Apply a change, and then serve the borrowers. */
    private void update(Runnable change) {
        List<Pooled> unwanted = new ArrayList<>(0);
        synchronized (this) {
            change.run();
            boolean progress = true;
            while (progress && !this.waiting.isEmpty()) {
                progress = serveNext(unwanted);
            }
            if (this.preparing == 0 && this.total > 0 && this.total < this.settings.size() && unwanted.isEmpty()
                    && !this.closed && Time.hasPassed(this.nextRefill)) {
                // On a slow database, a login takes longer than a call may wait.
                startLogin();
            }
            // An unfinished login must not displace a late one, because it may time out.
            while (!this.idle.isEmpty() && (this.closed || usable() - unwanted.size() > this.settings.size())) {
                unwanted.add(this.idle.removeLast());
            }
            this.closing += unwanted.size();
        }
        discard(unwanted);
    }

    /** Return the number of idle and borrowed connections. */
    private int usable() {
        return this.total - this.preparing - this.closing;
    }

    private boolean serveNext(List<Pooled> unwanted) {
        Pooled next = this.idle.peek();
        if (next != null && (!next.target().equals(this.currentTarget) || next.tracked().isOutdated())) {
            return unwanted.add(this.idle.remove());
        }
        // One at a time, because connections that were opened together expire together.
        // The previous replacement may have failed or be late, so the pool must be full.
        if (next != null && this.preparing == 0 && usable() - unwanted.size() >= this.settings.size()
                && next.tracked().isOlderThan(this.settings.maxLifetime())) {
            startLogin();
            return unwanted.add(this.idle.remove());
        }
        if (next != null && this.idle.size() <= this.reserved
                && this.waiting.stream().allMatch((request) -> request.mayBePassed > 0)) {
            return false;
        }
        if (next != null && !next.tracked().needsCheck()) {
            return this.waiting.removeFirst().result.complete(this.idle.remove());
        }
        // A check takes one round trip, so it does not wait for a login.
        int expected = (next != null) ? this.checking.size() : this.preparing;
        if (expected >= this.waiting.size() || next == null && this.total >= this.settings.size()) {
            return false;
        }
        if (next == null) {
            startLogin();
        }
        else {
            THREADS.start(() -> check(next));
            this.checking.add(this.idle.remove());
            this.preparing++;
        }
        return true;
    }

    private void startLogin() {
        Object current = this.currentTarget;
        THREADS.start(() -> logIn(current));
        this.total++;
        this.preparing++;
    }

    private void discard(List<Pooled> unwanted) {
        if (!unwanted.isEmpty()) {
            unwanted.forEach((pooled) -> JdbcUtils.closeConnection(pooled.connection()));
            update(() -> {
                this.total -= unwanted.size();
                this.closing -= unwanted.size();
            });
        }
    }

    private void check(Pooled pooled) {
        long sentAt = Time.nanos();
        BooleanSupplier dead = pooled.tracked().deadAfterSending(this.driver);
        FutureTask<Pooled> check = new FutureTask<>(() -> {
            pooled.tracked().check();
            return pooled;
        });
        try {
            THREADS.start(check);
            ready(new TimedWork().await(check,
                    () -> (this.closed || !dead.getAsBoolean()) ? this.settings.timeout() : Duration.ZERO));
        }
        catch (ExecutionException | TimeoutException | InterruptedException | OutOfMemoryError ex) {
            log.debug("Failed to check a database connection; replacing it.", ex);
            if (ex instanceof TimeoutException) {
                this.silentAt = sentAt;
            }
            ServerSessions.abort(pooled.connection());
            JdbcUtils.closeConnection(pooled.connection());
            closeIdle();
            update(() -> this.checking.remove(pooled));
            failed(null);
        }
    }

    private void logIn(Object current) {
        long begin = Time.nanos();
        CompletableFuture<Pooled> login = new CompletableFuture<>();
        Thread thread = THREADS.newThread(() -> {
            try {
                login.complete(new Pooled(open(), current));
            }
            catch (SQLException | RuntimeException | Error ex) {
                login.completeExceptionally(ex);
            }
        });
        try {
            thread.start();
            ready(new TimedWork().await(login,
                    () -> (begin - this.silentAt >= 0) ? this.settings.timeout() : Duration.ZERO));
        }
        catch (ExecutionException | OutOfMemoryError ex) {
            failed(Objects.requireNonNullElse(ex.getCause(), ex));
        }
        catch (TimeoutException | InterruptedException ex) {
            failed(null);
            awaitLateLogin(login, thread);
        }
    }

    /**
     * A login takes up to seven round trips. If it always began again after its timeout,
     * a slow database would never provide a connection.
     */
    private void awaitLateLogin(CompletableFuture<Pooled> login, Thread thread) {
        var _ = login.thenAccept((pooled) -> update(() -> {
            this.total++;
            this.idle.push(pooled);
        }));
        if (this.lateLogin.tryAcquire()) {
            Threads.runUntilInterrupted(() -> thread.join(this.settings.timeout().multipliedBy(LOGIN_TRIPS - 1L)));
            this.lateLogin.release();
        }
        thread.interrupt();
    }

    private void ready(Pooled pooled) {
        update(() -> {
            this.preparing--;
            this.checking.remove(pooled);
            if (this.waiting.isEmpty()) {
                this.idle.push(pooled);
            }
            else {
                this.waiting.removeFirst().result.complete(pooled);
            }
        });
    }

    /** Free the place of a connection, and pass the cause to a borrower who needed it. */
    private void failed(@Nullable Throwable cause) {
        update(() -> {
            this.total--;
            this.nextRefill = Time.after(this.settings.timeout());
            if (--this.preparing < this.waiting.size() && cause != null) {
                this.waiting.removeFirst().result.completeExceptionally(cause);
            }
        });
    }

    private PrimaryServer.Tracked open() throws SQLException {
        Connection connection = this.driver.getConnection();
        try {
            connection.setAutoCommit(true);
            PrimaryServer.Tracked tracked = this.primary.track(connection);
            tracked.dialect().configure(connection);
            return tracked;
        }
        catch (SQLException | RuntimeException ex) {
            JdbcUtils.closeConnection(connection);
            throw ex;
        }
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("The hub's pool uses only the credentials of its DataSource");
    }

    /** Return the source of connections outside this pool. */
    DataSource driver() {
        return this.driver;
    }

    /** Return how long the server has recently taken to respond, or zero. */
    Duration latency() {
        return this.primary.latency();
    }

    /**
     * Return how long to collect commands for a batch. On a slow database, a command that
     * just misses a batch would wait for a whole round trip.
     */
    Duration batchDelay() {
        Duration latency = latency();
        return (latency.compareTo(SLOW) < 0) ? Duration.ZERO
                : Collections.min(List.of(latency.dividedBy(16), MAX_BATCH_DELAY));
    }

    /**
     * Keep the connection of a batch free until the next one has been collected. The poll
     * for messages would otherwise take it for a whole round trip.
     */
    private void reserveForNextBatch() {
        Duration delay = batchDelay();
        if (delay.isPositive()) {
            update(() -> this.reserved++);
            Scheduler.SHARED.delaying(delay.multipliedBy(2), THREADS).execute(() -> update(() -> this.reserved--));
        }
    }

    /** Return the permits that limit polls to a quarter of the connections. */
    Semaphore polls() {
        return this.polls;
    }

    /** Return the time of the last response on any connection. */
    AtomicLong lastResponse() {
        return this.lastResponse;
    }

    /** Reuse none of the current connections, including those that are borrowed. */
    void renew() {
        this.primary.renew();
    }

    /** Close the idle connections, which an outage has probably broken too. */
    void closeIdle() {
        List<Pooled> all;
        synchronized (this) {
            all = List.copyOf(this.idle);
            this.idle.clear();
            this.closing += all.size();
        }
        discard(all);
    }

    /**
     * Stop pooling. Connections can still be borrowed, because Hazelcast may write its
     * last checkpoints later.
     */
    @Override
    public void close() {
        this.closed = true;
        this.primary.stopWatching();
        closeIdle();
    }

    @Override
    public String toString() {
        return this.settings.configurable()
                ? "the hub's own pool (processhub.durability.connections=" + this.settings.size() + ")"
                : "the pool for the table of members";
    }

    final class Unpooled extends DelegatingDataSource {

        Unpooled() {
            super(HubConnectionPool.this.driver);
        }

        @Override
        public Connection getConnection() throws SQLException {
            return open().connection();
        }

        @Override
        public String toString() {
            return "the driver, in addition to " + HubConnectionPool.this;
        }

    }

    /** Returns a connection to the pool when it is closed. */
    private final class Borrowed implements InvocationHandler {

        private final Pooled pooled;

        private final AtomicBoolean returned = new AtomicBoolean();

        private final boolean background;

        Borrowed(Pooled pooled, boolean background) {
            this.pooled = pooled;
            this.background = background;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            if (method.getName().equals("close")) {
                if (this.returned.compareAndSet(false, true)) {
                    release();
                }
                return null;
            }
            try {
                return method.invoke(this.pooled.connection(), arguments);
            }
            catch (InvocationTargetException ex) {
                throw ex.getTargetException();
            }
        }

        private void release() throws SQLException {
            boolean reusable = false;
            try {
                reusable = !this.pooled.connection().isClosed();
                if (reusable && !this.background) {
                    reserveForNextBatch();
                }
            }
            finally {
                this.pooled.tracked().markUsed();
                update(reusable ? () -> HubConnectionPool.this.idle.push(this.pooled)
                        : () -> HubConnectionPool.this.total--);
            }
        }

    }

}
