package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import io.processhub.internal.support.time.RunningClock;
import org.jspecify.annotations.Nullable;

/**
 * Work on a connection, shared by the thread that runs it and the thread that waits for
 * it. The timeout applies to each step, such as a login or a statement, because work that
 * is abandoned while it progresses would only be repeated from its beginning.
 * Thread-safe.
 */
class TimedWork {

    private final RunningClock clock = new RunningClock(RunningClock.STEP);

    private volatile long stepBegan;

    private @Nullable Connection connection;

    private boolean abandoned;

    void beginStep() {
        this.stepBegan = this.clock.nanos();
    }

    /**
     * Wait for the result, without counting this member's pauses.
     * @param timeout supplies the timeout of the current step, and is called repeatedly
     */
    <T extends @Nullable Object> T await(Future<T> result, Supplier<Duration> timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            long left = timeout.get().toNanos() - (this.clock.nanos() - this.stepBegan);
            try {
                return result.get(Math.min(left, RunningClock.STEP.toNanos()), TimeUnit.NANOSECONDS);
            }
            catch (TimeoutException ex) {
                if (left <= 0) {
                    throw ex;
                }
            }
        }
    }

    /** Record that the caller no longer waits. */
    synchronized void markAbandoned() {
        this.abandoned = true;
    }

    synchronized boolean isAbandoned() {
        return this.abandoned;
    }

    synchronized void requireAwaited() {
        if (this.abandoned) {
            throw new CancellationException();
        }
    }

    /** Begin to use a connection, unless the work has been abandoned. */
    synchronized void attach(Connection used) {
        requireAwaited();
        this.connection = used;
    }

    synchronized void detach() {
        this.connection = null;
    }

    synchronized @Nullable Connection connection() {
        return this.connection;
    }

}
