package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The response of a map, which fails after a timeout. It adds a message to the JDK's
 * timeout exception, which has none.
 */
class TimedResponse<T> extends CompletableFuture<T> {

    private final String map;

    private final Duration timeout;

    TimedResponse(String map, Duration timeout) {
        this.map = map;
        this.timeout = timeout;
        orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public final boolean completeExceptionally(Throwable failure) {
        boolean late = failure instanceof TimeoutException && failure.getMessage() == null;
        return super.completeExceptionally(late
                ? new TimeoutException("The " + this.map + " did not respond within " + this.timeout.toMillis() + " ms")
                : failure);
    }

}
