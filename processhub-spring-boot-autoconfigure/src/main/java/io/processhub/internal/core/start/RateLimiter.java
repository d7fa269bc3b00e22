package io.processhub.internal.core.start;

import java.time.Duration;
import java.time.Instant;

/**
 * Produces permits at a fixed interval. Unused permits expire after 100 ms, except for
 * the last one, which prevents bursts.
 */
public final class RateLimiter {

    public static final Duration SLICE = Duration.ofMillis(100);

    private final Duration interval;

    /** The time up to which permits have been consumed. */
    private Instant spent;

    /** Create a limiter whose first permit is available one interval after a time. */
    public RateLimiter(Duration interval, Instant since) {
        this.interval = interval;
        this.spent = since;
    }

    public int available(Instant now) {
        return (int) Math.max(0, Duration.between(begin(now), now).dividedBy(this.interval));
    }

    /** Consume permits that are {@link #available}. */
    public void acquire(int permits, Instant now) {
        this.spent = begin(now).plus(this.interval.multipliedBy(permits));
    }

    /** Return the time from which a permit is available. */
    Instant next(Instant now) {
        return begin(now).plus(this.interval);
    }

    private Instant begin(Instant now) {
        Instant earliest = now.minus((this.interval.compareTo(SLICE) > 0) ? this.interval : SLICE);
        return this.spent.isBefore(earliest) ? earliest : this.spent;
    }

}
