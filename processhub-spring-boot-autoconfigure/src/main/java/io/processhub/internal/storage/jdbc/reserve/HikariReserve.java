package io.processhub.internal.storage.jdbc.reserve;

import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import com.zaxxer.hikari.util.ConcurrentBag;
import com.zaxxer.hikari.util.ConcurrentBag.IConcurrentBagEntry;
import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.context.CodeTimeout;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A few extra connections that attached threads receive from a Hikari pool while it is
 * exhausted. Background work first needs a permit of the {@link ConnectionBudget}.
 * Thread-safe.
 * <p>
 * Neither Spring nor Hikari has an extension point for this. A proxy changes the
 * application's bean and cannot reach a pool that is not a bean, and the connections of
 * an enlarged pool would go to the callers at the front of its queue. However, Hikari
 * first tries the entries in a thread-local list, and each entry returns to the pool that
 * created it. This class reads three private fields to set that list for a child's
 * thread, and a fourth to see when an entry has returned. The pool and all other threads
 * are unaffected.
 */
final class HikariReserve implements AutoCloseable {

    private static final long ATTEMPT_MILLIS = 250;

    private static final Duration POLL_INTERVAL = Duration.ofNanos(500_000);

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    /** Hikari itself would wait up to 30 s for a login to a database that hangs. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final HikariDataSource pool;

    private final int size;

    private final ConcurrentBag<?> entries;

    private final ThreadLocal<List<@Nullable Object>> preferred;

    private final boolean weak;

    private final Field lastReturn;

    private final ConnectionBudget budget;

    private final Candidates candidates = new Candidates();

    /**
     * Children have their own queue, because a thread cannot wait in those of both pools.
     */
    private final Lock queue = new ReentrantLock(true);

    private volatile @Nullable HikariDataSource reserve;

    /** Guarded by {@link #queue}. */
    private @Nullable ConcurrentBag<?> reserveEntries;

    /**
     * Create the reserve of a pool that has started. No connection is opened yet.
     * @throws RuntimeException if this version of Hikari lacks the fields
     */
    @SuppressWarnings("unchecked")
    HikariReserve(HikariDataSource pool, int size) {
        this.pool = pool;
        this.size = size;
        this.entries = entriesOf(pool);
        this.preferred = (ThreadLocal<List<@Nullable Object>>) field(this.entries, "threadLocalList");
        this.weak = (Boolean) field(this.entries, "useWeakThreadLocals");
        this.lastReturn = Objects.requireNonNull(ReflectionUtils.findField(
                ClassUtils.resolveClassName("com.zaxxer.hikari.pool.PoolEntry", HikariPool.class.getClassLoader()),
                "lastAccessed"));
        ReflectionUtils.makeAccessible(this.lastReturn);
        this.budget = new ConnectionBudget(pool::getMaximumPoolSize);
        HikariBorrowers.observe(pool);
    }

    private static ConcurrentBag<?> entriesOf(HikariDataSource pool) {
        return (ConcurrentBag<?>) field(pool.getHikariPoolMXBean(), "connectionBag");
    }

    private static Object field(Object owner, String name) {
        return Objects.requireNonNull(new DirectFieldAccessor(owner).getPropertyValue(name));
    }

    /** Make the reserve available to the current thread. */
    void attach() {
        this.preferred.set(this.candidates);
    }

    ConnectionBudget budget() {
        return this.budget;
    }

    private IConcurrentBagEntry borrow(@Nullable BackgroundScope work) throws SQLException, InterruptedException {
        long end = Time.nanos() + TimeUnit.MILLISECONDS.toNanos(this.pool.getConnectionTimeout());
        this.preferred.remove();
        try {
            return (work != null) ? borrowWithinBudget(work, end) : poll(end, () -> borrowInOrder(end));
        }
        finally {
            this.preferred.set(this.candidates);
        }
    }

    private IConcurrentBagEntry borrowWithinBudget(BackgroundScope work, long end)
            throws SQLException, InterruptedException {
        boolean deferrable = work.isDeferrable();
        ConnectionBudget.Allocation permit = this.budget.acquire(work,
                deferrable ? Time.nanos() + TimeUnit.MILLISECONDS.toNanos(ATTEMPT_MILLIS) : end);
        if (permit == null && deferrable) {
            throw deferral(work);
        }
        if (permit == null) {
            throw work.deny(new SQLTransientConnectionException("No connection from " + this.pool.getPoolName()
                    + " within " + this.pool.getConnectionTimeout()
                    + " ms, because messages, alarms and scheduled methods hold their share of the pool."
                    + " If the database responds normally, call slow services outside transactions, or enlarge the pool."));
        }
        try {
            IConcurrentBagEntry entry = poll(end, () -> {
                // Calls rely on the other half of the reserve.
                if (!hasRoom(this.pool) && this.budget.claimReserve(permit, this.size / 2)) {
                    return borrowInTurn(end);
                }
                IConcurrentBagEntry free = borrowFromPool(end);
                if (free == null && deferrable && !hasRoom(this.pool)) {
                    throw deferral(work);
                }
                return free;
            });
            Object returnedAt = ReflectionUtils.getField(this.lastReturn, entry);
            permit.endWhen(() -> entry.getState() == IConcurrentBagEntry.STATE_REMOVED
                    || !Objects.equals(returnedAt, ReflectionUtils.getField(this.lastReturn, entry)));
            return entry;
        }
        catch (SQLException | InterruptedException | RuntimeException ex) {
            this.budget.release(permit);
            throw ex;
        }
    }

    /** This is no {@link SQLException}, because Hibernate would log it. */
    private RuntimeException deferral(BackgroundScope work) {
        return work.deny(new IllegalStateException(
                "The work is deferred until " + this.pool.getPoolName() + " has a connection for it."));
    }

    private IConcurrentBagEntry poll(long end, Attempt attempt) throws SQLException, InterruptedException {
        while (true) {
            IConcurrentBagEntry entry = attempt.borrow();
            if (entry != null) {
                return entry;
            }
            if (Time.hasPassed(end) || this.pool.isClosed()) {
                try {
                    // Let the pool count the timeout and report its cause.
                    validate(this.pool, 0);
                }
                catch (SQLTransientConnectionException ex) {
                    throw new SQLTransientConnectionException("No connection from " + this.pool.getPoolName()
                            + " or its reserve (processhub.durability.connections) within "
                            + this.pool.getConnectionTimeout() + " ms", ex.getSQLState(), ex);
                }
            }
        }
    }

    /**
     * Wait for a connection of either pool, and return {@code null} after the timeout.
     */
    private @Nullable IConcurrentBagEntry borrowInTurn(long end) throws SQLException, InterruptedException {
        if (!this.queue.tryLock(end - Time.nanos(), TimeUnit.NANOSECONDS)) {
            return borrowFromPool(end);
        }
        return borrowAsFirst(end);
    }

    /**
     * Do the same for a request that has only just begun. Those ahead of it time out
     * earlier, so it needs no timer of its own while it queues.
     */
    private @Nullable IConcurrentBagEntry borrowInOrder(long end) throws SQLException, InterruptedException {
        this.queue.lockInterruptibly();
        return borrowAsFirst(end);
    }

    /** Poll both pools, and then leave the queue. */
    private @Nullable IConcurrentBagEntry borrowAsFirst(long end) throws SQLException, InterruptedException {
        try {
            while (true) {
                IConcurrentBagEntry entry = (this.size < 1 || hasRoom(this.pool)) ? borrowFromPool(end)
                        : borrowFromReserve(end);
                if (entry != null || Time.hasPassed(end) || this.pool.isClosed()) {
                    return entry;
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
        finally {
            this.queue.unlock();
        }
    }

    /**
     * Prefer the pool's last connections. Other threads prefer its first, so that a
     * connection tends to keep the children's idle limit while the pool has room.
     */
    private @Nullable IConcurrentBagEntry borrowFromPool(long end) throws InterruptedException {
        List<@Nullable Object> lastFirst = new ArrayList<>();
        this.entries.values().forEach((entry) -> lastFirst.add(candidate(entry)));
        this.preferred.set(lastFirst);
        try {
            return this.entries.borrow(attemptMillis(end), TimeUnit.MILLISECONDS);
        }
        finally {
            this.preferred.remove();
        }
    }

    private Object candidate(IConcurrentBagEntry entry) {
        return this.weak ? new WeakReference<>(entry) : entry;
    }

    private static long attemptMillis(long end) {
        return Math.clamp(TimeUnit.NANOSECONDS.toMillis(end - Time.nanos()), 1, ATTEMPT_MILLIS);
    }

    private @Nullable IConcurrentBagEntry borrowFromReserve(long end) throws SQLException, InterruptedException {
        HikariDataSource extra = Objects.requireNonNullElseGet(this.reserve, this::createReserve);
        this.reserve = extra;
        if (!hasRoom(extra)) {
            return null;
        }
        try {
            extra.setCredentials(this.pool.getCredentials());
            validate(extra, attemptMillis(end));
            this.reserveEntries = Objects.requireNonNullElseGet(this.reserveEntries, () -> entriesOf(extra));
            return this.reserveEntries.borrow(0, TimeUnit.MILLISECONDS);
        }
        catch (SQLTransientConnectionException ex) {
            return null;
        }
    }

    /** Make a working connection the one that this thread borrows next. */
    private static void validate(HikariDataSource pool, long timeoutMillis) throws SQLException {
        ((HikariPool) pool.getHikariPoolMXBean()).getConnection(timeoutMillis).close();
    }

    private static boolean hasRoom(HikariDataSource pool) {
        return pool.getHikariPoolMXBean().getActiveConnections()
                + pool.getHikariPoolMXBean().getThreadsAwaitingConnection() < pool.getMaximumPoolSize();
    }

    private HikariDataSource createReserve() {
        HikariConfig config = new HikariConfig();
        this.pool.copyStateTo(config);
        config.setPoolName(this.pool.getPoolName() + "-processhub-reserve");
        config.setMaximumPoolSize(this.size);
        config.setMinimumIdle(0);
        config.setIdleTimeout(IDLE_TIMEOUT.toMillis());
        config.setInitializationFailTimeout(-1);
        // The short attempts must not count as connection timeouts.
        if (config.getMetricRegistry() != null) {
            config.setMetricRegistry(null);
        }
        config.setMetricsTrackerFactory(null);
        return new HikariDataSource(config);
    }

    @Override
    public void close() {
        HikariDataSource extra = this.reserve;
        if (extra != null) {
            Thread closing = Threads.platform("processhub-reserve-close").start(extra::close);
            Threads.runUntilInterrupted(() -> closing.join(CLOSE_TIMEOUT));
        }
    }

    /** Throw a checked exception through a list method to the pool, which expects it. */
    @SuppressWarnings("unchecked")
    private static <E extends Exception> RuntimeException rethrow(Exception failure) throws E {
        throw (E) failure;
    }

    private interface Attempt {

        @Nullable IConcurrentBagEntry borrow() throws SQLException, InterruptedException;

    }

    /**
     * An endless list of free entries. Hikari removes entries until it succeeds in
     * marking one as used.
     */
    private final class Candidates extends AbstractList<@Nullable Object> {

        /**
         * Also called when this thread has returned an entry for which no other waits.
         */
        @Override
        public int size() {
            if (BackgroundScope.current() != null) {
                HikariReserve.this.budget.update();
            }
            return Integer.MAX_VALUE;
        }

        @Override
        public @Nullable Object get(int index) {
            return null;
        }

        @Override
        public Object remove(int index) {
            CodeTimeout.beforeSql();
            BackgroundScope work = BackgroundScope.current();
            if (work != null && index < Integer.MAX_VALUE - 1) {
                // Another thread was quicker to mark the previous entry.
                HikariReserve.this.budget.releaseLatest(work);
            }
            try {
                IConcurrentBagEntry entry = borrow(work);
                entry.setState(IConcurrentBagEntry.STATE_NOT_IN_USE);
                return candidate(entry);
            }
            catch (SQLException | InterruptedException ex) {
                throw rethrow(ex);
            }
        }

        /**
         * Called when the pool discards an entry. Only the reserve can close one of its
         * own.
         */
        @Override
        public boolean remove(@Nullable Object discarded) {
            HikariDataSource extra = HikariReserve.this.reserve;
            if (extra != null && discarded instanceof IConcurrentBagEntry entry
                    && entriesOf(extra).values().contains(entry)) {
                entry.setState(IConcurrentBagEntry.STATE_NOT_IN_USE);
                extra.getHikariPoolMXBean().softEvictConnections();
            }
            return false;
        }

    }

}
