package io.processhub.internal.execution.event;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;

/**
 * Delivers events in order and asynchronously, so that subscribers never block the hub.
 * The queue is bounded and drops new events when it is full. Thread-safe.
 */
final class EventQueue implements AutoCloseable {

    private static final Logger log = EscapingLogger.of(EventQueue.class);

    /** The maximum number of queued events. A full queue occupies about 20 MB. */
    static final int CAPACITY = 50_000;

    static final Duration BLOCKED_AFTER = Duration.ofSeconds(10);

    private static final long LAST_EVENTS_SECONDS = 1;

    private final String name;

    private final Duration blockedAfter;

    private final ThreadPoolExecutor executor;

    private final AtomicLong dropped = new AtomicLong();

    private final LogThrottle losses = new LogThrottle(log);

    /** A timed wait for each delivery would wake the JDK's timer twice per event. */
    private final Job watch;

    /** The current delivery, unless it has been reported as blocked. */
    private final AtomicReference<@Nullable Delivery> watched = new AtomicReference<>();

    private record Delivery(Thread thread, long blockedAt) {
    }

    /**
     * Create a queue.
     * @param name what thread names and log messages call the subscribers, such as
     * "hooks"
     */
    EventQueue(String name) {
        this(name, CAPACITY, BLOCKED_AFTER);
    }

    EventQueue(String name, int most, Duration blockedAfter) {
        this.blockedAfter = blockedAfter;
        this.name = name;
        this.executor = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(most),
                Threads.virtual("processhub-" + name));
        this.watch = Job.onDemand(blockedAfter.dividedBy(10), "check the " + name, this::reportIfBlocked)
            .start(Scheduler.SHARED);
    }

    /** Enqueue the delivery of an event without blocking. */
    void add(Runnable notifier) {
        try {
            this.executor.execute(() -> deliver(notifier));
        }
        catch (RejectedExecutionException ex) {
            if (this.executor.isShutdown()) {
                log.debug("The hub has shut down; dropping an event for its {}", this.name);
            }
            else if (this.dropped.getAndIncrement() == 0) {
                log.warn("The {} are too slow: {} events are queued, and further events are dropped", this.name,
                        this.executor.getQueue().size());
            }
            return;
        }
        long missed = this.dropped.get();
        if (missed > 0 && this.losses.warn(this.name, "The {} have missed {} events because their queue was full.",
                this.name, missed)) {
            this.dropped.addAndGet(-missed);
        }
    }

    boolean isHalfFull() {
        return this.executor.getQueue().size() > this.executor.getQueue().remainingCapacity();
    }

    /**
     * Deliver one event and wait for the delivery to end. Each event gets a new thread,
     * so that no thread-local values carry over.
     */
    private void deliver(Runnable delivery) {
        Thread thread = Threads.virtual("processhub-" + this.name).start(delivery);
        this.watched.set(new Delivery(thread, Time.after(this.blockedAfter)));
        this.watch.wake();
        try {
            thread.join();
        }
        catch (InterruptedException ex) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
        finally {
            this.watched.set(null);
        }
    }

    /** Return whether a delivery remains to be watched. */
    private boolean reportIfBlocked() {
        Delivery delivery = this.watched.get();
        if (delivery != null && Time.hasPassed(delivery.blockedAt()) && this.watched.compareAndSet(delivery, null)) {
            Throwable stack = new Throwable("Stack of the blocked listener");
            stack.setStackTrace(delivery.thread().getStackTrace());
            log.warn("One of the {} has been blocked for {} s. Later events wait until it returns.", this.name,
                    this.blockedAfter.toSeconds(), stack);
        }
        return this.watched.get() != null;
    }

    /** Wait briefly for the remaining events to be delivered, then stop. */
    @Override
    public void close() {
        this.watch.cancel();
        this.executor.shutdown();
        Threads.runUntilInterrupted(() -> this.executor.awaitTermination(LAST_EVENTS_SECONDS, TimeUnit.SECONDS));
        long missed = this.executor.shutdownNow().size() + this.dropped.getAndSet(0);
        if (missed > 0) {
            log.warn("The {} have missed {} events because they were too slow before the shutdown.", this.name, missed);
        }
    }

}
