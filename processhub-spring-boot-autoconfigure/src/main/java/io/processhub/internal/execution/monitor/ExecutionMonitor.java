package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.core.status.BlockedCode;
import io.processhub.internal.execution.monitor.ExecutionSettings.OnBlocked;
import io.processhub.internal.support.context.CodeTimeout;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.RepeatedFailures;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.RunningClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Monitors the application code that one hub runs for its children. It reports calls and
 * callbacks that do not return, drops expired calls that are queued behind them, and
 * triggers deadlock checks for waiting threads.
 * <p>
 * The monitor visits only busy children. This class is thread-safe.
 */
public final class ExecutionMonitor {

    private static final Logger log = EscapingLogger.of(ExecutionMonitor.class);

    /**
     * How much of a method's time in a {@link StoreWait} does not count toward its
     * interrupt, as a multiple of {@code blocked-after}. Without a limit, a dead
     * connection or a loop of writes would never be interrupted.
     */
    private static final int STORE_WAIT_ALLOWANCE = 3;

    private final ExecutionSettings settings;

    private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

    /** Mailboxes that have queued calls or pending replies. */
    private final Set<Backlog> backlogs = ConcurrentHashMap.newKeySet();

    private final Set<Waiter> waiting = ConcurrentHashMap.newKeySet();

    private final Set<Deadline> deadlines = ConcurrentHashMap.newKeySet();

    private final AtomicLong queuedBytes = new AtomicLong();

    private volatile List<Watch> blocked = List.of();

    private final RunningClock clock = new RunningClock(Duration.ofSeconds(1));

    private final RepeatedFailures failures = new RepeatedFailures();

    private final BusyChildren busy = new BusyChildren();

    public ExecutionMonitor(ExecutionSettings settings) {
        this.settings = settings;
    }

    public ExecutionSettings settings() {
        return this.settings;
    }

    public RepeatedFailures failures() {
        return this.failures;
    }

    public BusyChildren busy() {
        return this.busy;
    }

    /** Return the counter of the bytes that are queued in all mailboxes. */
    public AtomicLong queuedBytes() {
        return this.queuedBytes;
    }

    public Set<Backlog> backlogs() {
        return this.backlogs;
    }

    public Set<Waiter> waiting() {
        return this.waiting;
    }

    /**
     * Monitor a lifecycle step on the current thread until the returned handle is closed.
     */
    public Watch watch(ChildKey key, String operation) {
        return watch(key, operation, Duration.ZERO);
    }

    /** Monitor an operation that is not reported before the given time has elapsed. */
    public Watch watch(ChildKey key, String operation, Duration expected) {
        return add(new Watch(key, operation, Thread.currentThread(), null, expected, () -> false));
    }

    /**
     * Monitor an operation on the current thread until the returned handle is closed.
     * @param timeout the operation's own timeout, which does not count as blocked time
     * @param restart restarts the child
     * @param progressed whether the operation has made progress since the last check,
     * which cannot extend a timeout
     */
    public Watch watch(ChildKey key, String operation, @Nullable Duration timeout, Runnable restart,
            BooleanSupplier progressed) {
        Duration expected = (timeout != null) ? timeout.plus(this.settings.blockedAfter()) : Duration.ZERO;
        return add(new Watch(key, operation, Thread.currentThread(), restart, expected,
                (timeout != null) ? () -> false : progressed));
    }

    /**
     * Report a thread that has been blocked for some time, until the handle is closed.
     */
    public Watch watchBlocked(ChildKey key, String operation, Thread thread, Duration time) {
        Watch watch = new Watch(key, operation, thread, null, Duration.ZERO, () -> false);
        watch.since = this.clock.nanos() - time.toNanos();
        return add(watch);
    }

    private Watch add(Watch watch) {
        this.watches.add(watch);
        return watch;
    }

    /**
     * Interrupt the current thread each time that a timeout elapses, until the returned
     * handle is closed.
     * @param timeout the timeout, or {@code null} to interrupt only on request
     * @param stopping whether the thread's child is stopping, which also interrupts it
     */
    public Deadline interruptAfter(@Nullable Duration timeout, BooleanSupplier stopping) {
        if (timeout == null) {
            return new Deadline(Long.MAX_VALUE, stopping);
        }
        Deadline deadline = new Deadline(timeout.toNanos(), stopping);
        this.deadlines.add(deadline);
        return deadline;
    }

    /** Apply an action to each thread that is in a call or callback. */
    public void forEachThread(BiConsumer<ChildKey, Thread> action) {
        this.watches.forEach((watch) -> action.accept(watch.key, watch.thread));
    }

    /** Return how many calls and callbacks are blocked. */
    public int blockedCount() {
        return this.blocked.size();
    }

    /**
     * Describe the blocked operations of the matching children, longest-running first.
     */
    public List<BlockedCode> blocked(Predicate<ChildKey> children, int limit) {
        return this.blocked.stream()
            .filter((watch) -> children.test(watch.key) && this.watches.contains(watch))
            .limit(limit)
            .map(Watch::describe)
            .toList();
    }

    /** Let the waiting threads probe for deadlocks. Called ten times a second. */
    public void checkDeadlocks() {
        this.waiting.forEach(Waiter::checkForDeadlock);
    }

    /**
     * Drop the expired calls, apply the timeouts and report the blocked calls. Called
     * twice a second.
     */
    public void checkCalls() {
        this.backlogs.forEach(Backlog::dropExpired);
        this.deadlines.forEach(Deadline::check);
        reportBlocked();
        this.failures.logDue();
        this.busy.advance();
    }

    private void reportBlocked() {
        long now = this.clock.nanos();
        this.watches.forEach((watch) -> watch.recordProgress(now));
        // Report an operation only if two checks have seen it, in case its timeout is
        // shorter than a pause counts.
        List<Watch> overdue = this.watches.stream()
            .filter((watch) -> ++watch.seen > 1 && now - watch.since >= watch.blockedAfter)
            .sorted(Comparator.comparingLong((watch) -> watch.since - now))
            .toList();
        this.blocked = overdue;
        for (Watch watch : overdue) {
            if (!watch.reported) {
                watch.reported = true;
                warn(watch);
                if (!watch.waitsForStore) {
                    watch.intervene();
                }
            }
        }

    }

    private void warn(Watch watch) {
        BlockedCode code = watch.describe();
        String type = EntityKeys.isEntity(watch.key) ? EntityKeys.type(watch.key) : null;
        if (watch.waitsForStore) {
            if (this.failures.isFirst(watch.key, type, "waited for the hub's store", code.stack(), watch.operation)) {
                log.warn("Child {} has been waiting for {} s for {}. The method is "
                        + "not running, so the hub keeps waiting. Check the response time and the connections of "
                        + "the database, or the other members if they store the state.\n" + code.stack(), watch.key,
                        code.seconds(), code.operation());
            }
            return;
        }
        // The stack also distinguishes the types of other children.
        if (!this.failures.isFirst(watch.key, type, "were blocked in " + code.operation(), code.stack(),
                "the processhub endpoint shows the stacks")) {
            return;
        }
        String next = (watch.restart == null) ? "No call timeout applies to it." : switch (this.settings.onBlocked()) {
            case REPORT ->
                "The hub keeps waiting; processhub.calls.on-blocked can interrupt the call or restart the " + "child.";
            case INTERRUPT -> "Interrupting the call (processhub.calls.on-blocked).";
            case RESTART -> "Interrupting the call and restarting the child (processhub.calls.on-blocked).";
        };
        log.warn("Child {} has been blocked for {} s in {}. {}\n" + code.stack(), watch.key, code.seconds(),
                code.operation(), next);
    }

    /** Holds calls whose callers may time out. */
    public interface Backlog {

        void dropExpired();

    }

    /** A thread that waits for another child. */
    public interface Waiter {

        void checkForDeadlock();

    }

    /** The timeout of the code on one thread. Pauses of this member do not count. */
    public final class Deadline implements CodeTimeout, AutoCloseable {

        private final Thread thread = Thread.currentThread();

        private final long timeout;

        private final BooleanSupplier stopping;

        private boolean renewable = true;

        private long since = ExecutionMonitor.this.clock.nanos();

        /** Since when a transaction has been ending, if one is. */
        private @Nullable Long endingSince;

        private @Nullable Long pausedAt;

        private boolean exceeded;

        /** Whether an interrupt has ever been requested. */
        private boolean canceled;

        /** Whether a requested interrupt has yet to be delivered or repeated. */
        private boolean requested;

        /** When a requested interrupt that was withdrawn is due again. */
        private long repeatAt = Long.MIN_VALUE;

        private boolean interrupted;

        private boolean closed;

        private Deadline(long timeout, BooleanSupplier stopping) {
            this.timeout = timeout;
            this.stopping = stopping;
        }

        private synchronized void check() {
            long now = ExecutionMonitor.this.clock.nanos();
            if (!this.closed && this.pausedAt == null && now - this.since >= this.timeout
                    && (this.endingSince == null || now - this.endingSince >= this.timeout)) {
                this.since = now;
                this.exceeded = true;
                interrupt();
            }
            else if (!this.closed && this.requested && now >= this.repeatAt && this.endingSince == null
                    && this.pausedAt == null) {
                if (this.thread.equals(Thread.currentThread())) {
                    // The request has waited for the method or a transaction, so the code
                    // has outlasted nothing and should end promptly.
                    this.renewable = false;
                }
                interrupt();
            }
        }

        private void interrupt() {
            this.requested = false;
            this.interrupted = true;
            this.thread.interrupt();
        }

        /** Interrupt the code once, as soon as no transaction is beginning or ending. */
        public synchronized void interruptNow() {
            this.canceled = true;
            this.requested = true;
            check();
        }

        @Override
        public synchronized void pause() {
            // A loop of short transactions could be paused at every periodic check.
            check();
            this.pausedAt = ExecutionMonitor.this.clock.nanos();
        }

        @Override
        public synchronized void resume() {
            if (this.pausedAt != null) {
                this.since += ExecutionMonitor.this.clock.nanos() - this.pausedAt;
                this.pausedAt = null;
            }
            if (this.requested) {
                check();
            }
        }

        @Override
        public void renew() {
            // A stop is checked last, so that its interrupt cannot be lost in between.
            if (withdrawInterrupt() && this.stopping.getAsBoolean()) {
                this.thread.interrupt();
            }
        }

        private synchronized boolean withdrawInterrupt() {
            if (!this.interrupted || !isRenewable() || !Thread.interrupted()) {
                return false;
            }
            this.renewable = false;
            this.since = ExecutionMonitor.this.clock.nanos();
            if (this.canceled) {
                // The code may have no timeout, and must still end if it blocks again.
                this.requested = true;
                this.repeatAt = this.since + ExecutionMonitor.this.settings.blockedAfter().toNanos();
                ExecutionMonitor.this.deadlines.add(this);
            }
            return true;
        }

        @Override
        public synchronized boolean isRenewable() {
            return this.renewable && !this.closed;
        }

        @Override
        public synchronized Runnable extend() {
            // The transactions of a commit's callbacks must not extend it without end.
            Long outer = this.endingSince;
            this.endingSince = Objects.requireNonNullElseGet(outer, ExecutionMonitor.this.clock::nanos);
            return () -> endExtension(outer);
        }

        private synchronized void endExtension(@Nullable Long outer) {
            this.endingSince = outer;
            check();
        }

        @Override
        public synchronized boolean hasInterrupted() {
            return this.interrupted;
        }

        public synchronized boolean isExceeded() {
            return this.exceeded;
        }

        /** Called by the thread, which is then no longer interrupted. */
        @Override
        public synchronized void close() {
            this.closed = true;
            ExecutionMonitor.this.deadlines.remove(this);
            if (this.interrupted) {
                Thread.interrupted();
            }
        }

    }

    /** An operation in progress. */
    public final class Watch implements AutoCloseable {

        private final ChildKey key;

        private final String operation;

        private final @Nullable Runnable restart;

        private final Thread thread;

        private final BooleanSupplier progressed;

        private volatile long since = ExecutionMonitor.this.clock.nanos();

        private final long blockedAfter;

        private long checkedAt = this.since;

        /** The time in a {@link StoreWait} by which {@link #since} has been advanced. */
        private long excluded;

        private int seen;

        private boolean reported;

        private volatile boolean outsideMethod;

        private volatile boolean intervened;

        /** Whether the last check found a {@link StoreWait} outside the method. */
        private volatile boolean waitsForStore;

        private Watch(ChildKey key, String operation, Thread thread, @Nullable Runnable restart, Duration expected,
                BooleanSupplier progressed) {
            this.blockedAfter = Math.max(ExecutionMonitor.this.settings.blockedAfter().toNanos(), expected.toNanos());
            this.key = key;
            this.operation = operation;
            this.thread = thread;
            this.restart = restart;
            this.progressed = progressed;
        }

        /**
         * Set whether a {@link StoreWait} is timed separately and never interrupted. One
         * within the method only delays the interrupt.
         */
        public void setOutsideMethod(boolean outsideMethod) {
            this.outsideMethod = outsideMethod;
        }

        /** Return whether {@link OnBlocked} has interrupted the operation. */
        public boolean hasIntervened() {
            return this.intervened;
        }

        private void recordProgress(long now) {
            boolean waits = StoreWait.isWaiting(this.thread);
            boolean waitsOutside = waits && this.outsideMethod;
            if (this.progressed.getAsBoolean() || waitsOutside != this.waitsForStore) {
                this.waitsForStore = waitsOutside;
                this.since = now;
                this.excluded = 0;
                this.reported = false;
            }
            else if (waits && !waitsOutside && !this.reported && mayIntervene()) {
                exclude(now - this.checkedAt);
            }
            this.checkedAt = now;
        }

        /** An interrupt would close the connection, and replacing it is even slower. */
        private void exclude(long waited) {
            long begin = this.since;
            if (this.excluded / STORE_WAIT_ALLOWANCE < ExecutionMonitor.this.settings.blockedAfter().toNanos()) {
                this.excluded += waited;
                this.since = begin + waited;
            }
        }

        private boolean mayIntervene() {
            return this.restart != null && ExecutionMonitor.this.settings.onBlocked() != OnBlocked.REPORT;
        }

        private String describeStoreWait() {
            // The calls of a schedule are the hub's own, so their method means nothing to
            // users.
            boolean scheduleCall = this.restart != null && ScheduleKeys.isSchedule(this.key.value());
            return scheduleCall ? "the hub's own write of the schedule's state"
                    : "the hub's own read or write for " + this.operation;
        }

        private BlockedCode describe() {
            return new BlockedCode(this.key.value(), this.waitsForStore ? describeStoreWait() : this.operation,
                    Duration.ofNanos(ExecutionMonitor.this.clock.nanos() - this.since).toSeconds(),
                    Threads.stack(this.thread));
        }

        /**
         * Apply the configured {@link OnBlocked} action. An interrupt that arrives after
         * the call has ended is harmless, because the call's thread is never reused.
         */
        private void intervene() {
            OnBlocked action = ExecutionMonitor.this.settings.onBlocked();
            if (this.restart != null && action != OnBlocked.REPORT && ExecutionMonitor.this.watches.contains(this)) {
                this.intervened = true;
                if (action == OnBlocked.RESTART) {
                    this.restart.run();
                }
                this.thread.interrupt();
            }
        }

        @Override
        public void close() {
            ExecutionMonitor.this.watches.remove(this);
        }

    }

}
