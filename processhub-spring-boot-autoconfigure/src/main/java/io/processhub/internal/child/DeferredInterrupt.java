package io.processhub.internal.child;

import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.processhub.internal.runtime.Threads;

/**
 * Delays the interrupt of an orderly stop or move so that it does not abort I/O. The
 * interrupt is delivered as soon as the child is idle, and at the latest when three
 * quarters of the grace period have passed or the child loses its lease or claim. A child
 * that returns from {@code run} earlier is never interrupted.
 */
final class DeferredInterrupt implements Runnable {

    private static final long INTERVAL_MILLIS = 10;

    /**
     * The number of initial checks that read the stack. Reading it is expensive, so only
     * every fifth check does so afterward.
     */
    private static final int FREQUENT_CHECKS = 10;

    /** Uses a platform thread, because CPU-bound children may occupy all carriers. */
    private static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1,
            Threads.platform("processhub-interrupt"));

    static {
        TIMER.setKeepAliveTime(1, TimeUnit.SECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private final ExecutionState executionState;

    private final Thread thread;

    private final Duration shutdown;

    private final BooleanSupplier claimLost;

    private final long requestedAt = System.nanoTime();

    private volatile boolean delivered;

    private int checks;

    DeferredInterrupt(ExecutionState executionState, Thread thread, Duration shutdown, BooleanSupplier claimLost) {
        this.executionState = executionState;
        this.thread = thread;
        this.shutdown = shutdown;
        this.claimLost = claimLost;
    }

    /**
     * Start monitoring the thread.
     * @param idle whether the thread is already known to be idle
     */
    void begin(boolean idle) {
        if (idle) {
            deliver();
        }
        TIMER.schedule(this, idle ? INTERVAL_MILLIS : 0, TimeUnit.MILLISECONDS);
    }

    /**
     * Interrupt the thread. The caller must hold the lock of the {@link ExecutionState}.
     */
    void deliver() {
        this.delivered = true;
        this.thread.interrupt();
    }

    boolean isDelivered() {
        return this.delivered;
    }

    /** Return the remainder of the grace period. */
    Duration timeLeft() {
        return this.shutdown.minusNanos(System.nanoTime() - this.requestedAt);
    }

    @Override
    public void run() {
        if (!this.executionState.isPending(this) || this.thread.getState() == Thread.State.TERMINATED) {
            return;
        }
        if (timeLeft().compareTo(this.shutdown.dividedBy(4)) <= 0) {
            // After an earlier interrupt, the child may be blocked in a finally block.
            if (!this.delivered || ThreadActivity.of(this.thread) == ThreadActivity.IO) {
                this.executionState.interrupt(this, true);
            }
            return;
        }
        if (!this.delivered && (this.executionState.mayBeFenced() || this.claimLost.getAsBoolean() || isIdle())) {
            this.executionState.interrupt(this, false);
        }
        TIMER.schedule(this, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private boolean isIdle() {
        return (++this.checks <= FREQUENT_CHECKS || this.checks % 5 == 0)
                && ThreadActivity.of(this.thread) == ThreadActivity.IDLE;
    }

}
