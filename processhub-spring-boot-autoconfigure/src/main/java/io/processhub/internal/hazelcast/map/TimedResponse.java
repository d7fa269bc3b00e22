package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The response of a map, which fails after a timeout. It adds a message to the JDK's
 * timeout exception, which has none. The timeout grows with the network's round trip,
 * because a repeated operation would only wait beside the pending one.
 */
class TimedResponse<T> extends CompletableFuture<T> {

    /**
     * Hazelcast blocks a partition for about eight round trips to migrate one copy, and
     * may migrate the next one directly afterwards. The operation needs a few more.
     */
    private static final int ROUND_TRIPS = 20;

    private final String map;

    private final Duration timeout;

    private final Supplier<Duration> roundTrip;

    /** The total wait at the end of the current timer. */
    private volatile Duration limit;

    TimedResponse(String map, Duration timeout, Supplier<Duration> roundTrip) {
        this.map = map;
        this.timeout = timeout;
        this.roundTrip = roundTrip;
        this.limit = timeout;
        orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public final boolean completeExceptionally(Throwable failure) {
        if (!(failure instanceof TimeoutException) || failure.getMessage() != null) {
            return super.completeExceptionally(failure);
        }
        Duration waited = this.limit;
        Duration allowed = this.timeout.plus(this.roundTrip.get().multipliedBy(ROUND_TRIPS));
        if (allowed.compareTo(waited) > 0) {
            this.limit = allowed;
            orTimeout(allowed.minus(waited).toNanos(), TimeUnit.NANOSECONDS);
            return false;
        }
        return super.completeExceptionally(
                new TimeoutException("The " + this.map + " did not respond within " + waited.toMillis() + " ms"));
    }

}
