package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;

/**
 * Applies a timeout to the batch of messages that a {@link DeliveryQueue} has in flight.
 * A single scheduled task is reused for all batches that start before the task runs. This
 * is cheaper than {@link CompletableFuture#orTimeout}, which would wake a thread twice
 * per batch. This class is thread-safe.
 */
final class DeliveryTimer {

    private final long timeoutNanos;

    private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

    private long deadline;

    private boolean set;

    DeliveryTimer(Duration timeoutNanos) {
        this.timeoutNanos = timeoutNanos.toNanos();
    }

    /**
     * Fail a delivery unless it completes in time. The previous delivery is no longer
     * watched.
     */
    synchronized void watch(CompletableFuture<?> delivery) {
        this.latest = delivery;
        this.deadline = Time.nanos() + this.timeoutNanos;
        if (!this.set) {
            schedule(this.timeoutNanos);
        }
    }

    private void schedule(long nanos) {
        Scheduler.SHARED.after(Duration.ofNanos(nanos), this::checkDeadline, this::remainsSet);
        this.set = true;
    }

    /** Give up the scheduled task if no delivery is in flight. */
    private synchronized boolean remainsSet() {
        this.set = !this.latest.isDone();
        return this.set;
    }

    private void checkDeadline() {
        CompletableFuture<?> overdue;
        synchronized (this) {
            this.set = false;
            if (this.latest.isDone()) {
                return;
            }
            long left = this.deadline - Time.nanos();
            if (left > 0) {
                schedule(left);
                return;
            }
            overdue = this.latest;
        }
        // Complete it outside the lock, because that starts the next delivery.
        overdue.completeExceptionally(new TimeoutException());
    }

}
