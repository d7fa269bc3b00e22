package io.processhub.internal.storage.store;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

/**
 * Runs two statements of one kind at a time, which leaves some of the hub's connections
 * to the writes of states. Thread-safe.
 */
public final class StatementLimit {

    private final Semaphore permits = new Semaphore(2, true);

    /**
     * Run work when it is its turn. The work in front of it has a timeout, and fails fast
     * once the database has stopped responding.
     * @throws NotStoredException if the wait is interrupted
     */
    public <T extends @Nullable Object> T run(Supplier<T> work) {
        return run(Duration.ofNanos(Long.MAX_VALUE), work);
    }

    /**
     * Run work when it is its turn.
     * @throws NotStoredException if the wait times out or is interrupted
     */
    public <T extends @Nullable Object> T run(Duration timeout, Supplier<T> work) {
        try {
            if (!this.permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new NotStoredException("The hub's database connections were busy for " + timeout.toMillis()
                        + " ms (processhub.save-timeout).");
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new NotStoredException("Interrupted while waiting for one of the hub's database connections.");
        }
        try {
            return work.get();
        }
        finally {
            this.permits.release();
        }
    }

}
