package io.processhub.internal.support.thread;

import java.time.Duration;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs {@link Job jobs} and delayed tasks by {@link Time#nanos()}, which the JDK's
 * schedulers cannot follow. It uses a platform thread, so that busy children do not delay
 * it. That thread exists only while something is scheduled. Thread-safe.
 */
public final class Scheduler implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(Scheduler.class);

    /**
     * For the jobs that watch this JVM and the threads of its members. They must be
     * brief, because a delay of this scheduler counts as a pause of the JVM.
     */
    public static final Scheduler WATCHDOG = new Scheduler("processhub-watchdog");

    /**
     * For delays that belong to no member's scheduler. Its tasks may take locks, which
     * those of {@link #WATCHDOG} must avoid.
     */
    public static final Scheduler SHARED = new Scheduler("processhub-timer");

    private final String name;

    private final DelayQueue<Entry> queue = new DelayQueue<>();

    private final LogThrottle failures = new LogThrottle(log);

    private long entries;

    private boolean hasThread;

    private volatile boolean closed;

    private record Entry(long due, long number, Runnable task, BooleanSupplier needed) implements Delayed {

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(this.due - Time.nanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            Entry entry = (Entry) other;
            return Long.signum((this.due != entry.due) ? this.due - entry.due : this.number - entry.number);
        }

    }

    /** Create a scheduler whose thread has the given name. */
    public Scheduler(String name) {
        this.name = name;
    }

    /** Run a task once. It must not block. */
    public void after(Duration delay, Runnable task) {
        after(delay, task, () -> true);
    }

    /**
     * Run a task once, unless it becomes obsolete. The task must still check that itself.
     * @param needed called while this scheduler is idle; {@code false} discards the task,
     * so that it does not keep the thread alive
     */
    public void after(Duration delay, Runnable task, BooleanSupplier needed) {
        at(Time.after(delay), task, needed);
    }

    /** Return an executor that starts each task on a thread of its own after a delay. */
    public Executor delaying(Duration delay, Threads threads) {
        return (task) -> {
            // Created now, so that it has the class loader of the caller.
            Thread thread = threads.newThread(task);
            after(delay, thread::start);
        };
    }

    synchronized void at(long due, Runnable task, BooleanSupplier needed) {
        if (!this.closed) {
            this.queue.add(new Entry(due, ++this.entries, task, needed));
            if (!this.hasThread) {
                Threads.platform(this.name).start(this::work);
                this.hasThread = true;
            }
        }
    }

    private void work() {
        do {
            try {
                for (Entry next = take(); next != null && !this.closed; next = take()) {
                    next.task().run();
                }
                discardObsolete();
            }
            catch (InterruptedException | RuntimeException | Error ex) {
                failed("run a delayed task", ex);
            }
        }
        while (keepsThread());
    }

    /** Holds no lock, because the owners of tasks hold theirs when they schedule. */
    private void discardObsolete() {
        for (Entry first = this.queue.peek(); first != null
                && !first.needed().getAsBoolean(); first = this.queue.peek()) {
            this.queue.remove(first);
        }
    }

    private @Nullable Entry take() throws InterruptedException {
        return this.queue.poll(1, TimeUnit.SECONDS);
    }

    private synchronized boolean keepsThread() {
        this.hasThread = !this.closed && !this.queue.isEmpty();
        return this.hasThread;
    }

    void failed(String action, Throwable failure) {
        try {
            this.failures.error(action, "Failed to {}; the hub continues.", action, failure);
        }
        catch (RuntimeException | Error ex) {
            // The thread must survive a full heap.
        }
    }

    /** Discard what is scheduled. A running task is not interrupted. */
    @Override
    public synchronized void close() {
        this.closed = true;
        this.queue.clear();
        this.queue.add(new Entry(Time.nanos(), 0, () -> {
        }, () -> true));
    }

}
