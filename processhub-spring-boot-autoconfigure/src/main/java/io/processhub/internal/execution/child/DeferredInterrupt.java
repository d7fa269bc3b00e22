package io.processhub.internal.execution.child;

import java.time.Duration;
import java.util.function.BooleanSupplier;

import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;

/**
 * Delays the interrupt for an orderly stop or move, so that it does not abort the child's
 * I/O. The child is interrupted as soon as it is idle or loses its lease or claim. At the
 * latest, it is interrupted after three quarters of the grace period. A child that
 * returns from {@code run} before then is never interrupted.
 */
final class DeferredInterrupt implements Runnable {

    private static final Duration INTERVAL = Duration.ofMillis(10);

    /**
     * The number of initial checks that each read the thread's stack trace. After these,
     * only every fifth check reads it, because that is expensive.
     */
    private static final int FREQUENT_CHECKS = 10;

    /**
     * The checks of thousands of stopping children must not delay a member's other jobs,
     * and continue after the member has stopped.
     */
    private static final Scheduler TIMER = new Scheduler("processhub-interrupt");

    private final ExecutionState executionState;

    private final Thread thread;

    private final RunningWork work;

    private final Duration shutdown;

    private final BooleanSupplier claimLost;

    private final long requestedAt = Time.nanos();

    private volatile boolean delivered;

    private int checks;

    DeferredInterrupt(ExecutionState executionState, Thread thread, RunningWork work, Duration shutdown,
            BooleanSupplier claimLost) {
        this.work = work;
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
        TIMER.after(idle ? INTERVAL : Duration.ZERO, this);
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
        return this.shutdown.minusNanos(Time.nanos() - this.requestedAt);
    }

    @Override
    public void run() {
        if (!this.executionState.isPending(this) || this.thread.getState() == Thread.State.TERMINATED) {
            return;
        }
        if (timeLeft().compareTo(this.shutdown.dividedBy(4)) <= 0) {
            // Interrupt a second time if the child is in I/O, because the first interrupt
            // may have led it into a finally block that hangs.
            if (!this.delivered || ThreadActivity.of(this.thread) == ThreadActivity.IO) {
                this.executionState.interrupt(this, true);
            }
            return;
        }
        if (!this.delivered && (this.executionState.mayBeFenced() || this.claimLost.getAsBoolean() || isIdle())) {
            this.executionState.interrupt(this, false);
        }
        TIMER.after(INTERVAL, this);
    }

    /** A marked section is not idle even while it waits. */
    private boolean isIdle() {
        return (++this.checks <= FREQUENT_CHECKS || this.checks % 5 == 0)
                && ThreadActivity.of(this.thread) == ThreadActivity.IDLE && !this.work.isInSection(this.thread);
    }

}
