package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.processhub.internal.support.time.RunningClock;
import org.jspecify.annotations.Nullable;

/**
 * Blocks a thread until a store has responded. It blocks on a future instead of a
 * monitor. A future wakes a virtual thread directly, whereas a monitor needs another
 * thread to do so.
 */
final class WriteWaits {

    private static final SharedWakeUp WAKE_UP = new SharedWakeUp();

    private WriteWaits() {
    }

    /**
     * Wait for a writer, whose writes are urgent meanwhile. An interrupt stays pending.
     * @param progress returns a future for the writer's next step, or {@code null} to end
     * the wait
     * @param interruptible whether an interrupt ends the wait
     */
    static void await(WritePermit permit, Supplier<@Nullable CompletableFuture<?>> progress, Duration timeout,
            boolean interruptible) {
        // A pause of this JVM does not count against the store.
        RunningClock clock = new RunningClock(RunningClock.STEP);
        boolean interrupted = false;
        permit.beginUrgent();
        CompletableFuture<?> next;
        while (!(interrupted && interruptible) && clock.nanos() < timeout.toNanos()
                && (next = progress.get()) != null) {
            try {
                awaitProgress(next, timeout.toNanos() - clock.nanos(), timeout);
            }
            catch (InterruptedException ex) {
                interrupted = true;
            }
        }
        permit.endUrgent();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Wait for progress, possibly returning early. Only a long wait needs its own timer.
     */
    private static void awaitProgress(CompletableFuture<?> next, long nanosLeft, Duration timeout)
            throws InterruptedException {
        if (nanosLeft < SharedWakeUp.DELAY_NANOS || timeout.toNanos() - nanosLeft > SharedWakeUp.DELAY_NANOS) {
            awaitResponse(next, Duration.ofNanos(Math.min(nanosLeft, RunningClock.STEP.toNanos())));
            return;
        }
        WAKE_UP.add(next);
        try {
            next.get();
        }
        catch (ExecutionException ex) {
            throw new IllegalStateException(ex);
        }
    }

    /** Wait until a response has arrived or failed, or the timeout has passed. */
    static void awaitResponse(CompletableFuture<?> response, Duration timeout) throws InterruptedException {
        try {
            response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (ExecutionException | TimeoutException ex) {
            // The caller checks next whether the state was written.
        }
    }

}
