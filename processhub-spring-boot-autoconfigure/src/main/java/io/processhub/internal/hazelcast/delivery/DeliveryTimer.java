package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Gives up deliveries that take too long, of which one is on its way at a time. One alarm
 * serves all that begin until it rings: {@link CompletableFuture#orTimeout} would wake a
 * thread twice for each of them. Safe for many threads.
 */
final class DeliveryTimer {

    private final long patience;

    private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

    private long deadline;

    private boolean set;

    DeliveryTimer(Duration patience) {
        this.patience = patience.toNanos();
    }

    /** Fails a delivery unless it ends in time. The one before it has ended. */
    synchronized void watch(CompletableFuture<?> delivery) {
        this.latest = delivery;
        this.deadline = System.nanoTime() + this.patience;
        if (!this.set) {
            ringIn(this.patience);
        }
    }

    private void ringIn(long nanos) {
        CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run).execute(this::ring);
        this.set = true;
    }

    private void ring() {
        CompletableFuture<?> overdue;
        synchronized (this) {
            this.set = false;
            if (this.latest.isDone()) {
                return;
            }
            long left = this.deadline - System.nanoTime();
            if (left > 0) {
                ringIn(left);
                return;
            }
            overdue = this.latest;
        }
        // without the lock, since this begins the next delivery
        overdue.completeExceptionally(new TimeoutException());
    }

}
