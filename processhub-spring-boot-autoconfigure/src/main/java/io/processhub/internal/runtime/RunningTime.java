package io.processhub.internal.runtime;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;

/**
 * Waits that do not count the pauses of this JVM. After a pause, a response may be
 * waiting unread, and a timeout would blame its sender.
 */
public final class RunningTime {

    /** The longest single wait, and so the most that a pause counts. */
    public static final long STEP = Duration.ofMillis(500).toNanos();

    private RunningTime() {
    }

    /** Return the result of a future, as {@link Future#get(long, TimeUnit)} does. */
    public static <T extends @Nullable Object> T get(Future<T> future, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        for (long left = timeout.toNanos();; left -= STEP) {
            try {
                return future.get(Math.min(left, STEP), TimeUnit.NANOSECONDS);
            }
            catch (TimeoutException ex) {
                if (left <= STEP) {
                    throw ex;
                }
            }
        }
    }

}
