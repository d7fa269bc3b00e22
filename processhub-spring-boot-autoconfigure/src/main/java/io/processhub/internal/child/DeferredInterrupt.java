package io.processhub.internal.child;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.processhub.internal.runtime.Threads;

/**
 * The interrupt of an orderly stop or move. It is delivered as soon as the child is idle,
 * and at the latest when three quarters of its shutdown time have passed or it loses the
 * right to run. A child that returns from {@code run} before that is never interrupted.
 */
final class DeferredInterrupt implements Runnable {

    private static final long INTERVAL_MILLIS = 10;

    /** Reading a stack is expensive, so after this many checks only every fifth does. */
    private static final int FREQUENT_CHECKS = 10;

    /** A platform thread, because children that compute may occupy all carriers. */
    private static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1,
            Threads.platform("processhub-interrupt"));

    static {
        TIMER.setKeepAliveTime(1, TimeUnit.SECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private final ExecutionState activity;

    private final Thread thread;

    private final Duration shutdown;

    private final BooleanSupplier claimLost;

    private final long requestedAt = System.nanoTime();

    private volatile boolean delivered;

    private int checks;

    DeferredInterrupt(ExecutionState activity, Thread thread, Duration shutdown, BooleanSupplier claimLost) {
        this.activity = activity;
        this.thread = thread;
        this.shutdown = shutdown;
        this.claimLost = claimLost;
    }

    /**
     * Start watching the thread.
     * @param idle whether it is known to be idle
     */
    void begin(boolean idle) {
        if (idle) {
            deliver();
        }
        TIMER.schedule(this, idle ? INTERVAL_MILLIS : 0, TimeUnit.MILLISECONDS);
    }

    /** Called with the lock of the activity held. */
    void deliver() {
        this.delivered = true;
        this.thread.interrupt();
    }

    boolean isDelivered() {
        return this.delivered;
    }

    /** Return what is left of the shutdown time. */
    Duration timeLeft() {
        return this.shutdown.minusNanos(System.nanoTime() - this.requestedAt);
    }

    @Override
    public void run() {
        if (!this.activity.isPending(this) || this.thread.getState() == Thread.State.TERMINATED) {
            return;
        }
        if (timeLeft().compareTo(this.shutdown.dividedBy(4)) <= 0) {
            // An earlier interrupt may have sent it to a finally block that now hangs.
            if (!this.delivered || ThreadActivity.of(this.thread) == ThreadActivity.IO) {
                this.activity.interrupt(this, true);
            }
            return;
        }
        if (!this.delivered && (this.activity.mayBeFenced() || this.claimLost.getAsBoolean() || isIdle())) {
            this.activity.interrupt(this, false);
        }
        TIMER.schedule(this, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private boolean isIdle() {
        return (++this.checks <= FREQUENT_CHECKS || this.checks % 5 == 0)
                && ThreadActivity.of(this.thread) == ThreadActivity.IDLE;
    }

}
