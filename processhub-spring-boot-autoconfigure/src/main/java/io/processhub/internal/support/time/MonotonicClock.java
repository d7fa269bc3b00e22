package io.processhub.internal.support.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * A clock that returns a start time plus the time elapsed since its creation. Adjustments
 * of the system clock do not affect it.
 */
public final class MonotonicClock implements InstantSource {

    private final Instant start;

    private final long startNanos = Time.leaseNanos();

    /** Create a clock that starts at the current wall-clock time. */
    public MonotonicClock() {
        this(Time.now());
    }

    /** Create a clock that starts at the given time. */
    public MonotonicClock(Instant start) {
        this.start = start;
    }

    @Override
    public Instant instant() {
        return this.start.plusNanos(Time.leaseNanos() - this.startNanos);
    }

    /**
     * Return the {@link Time#leaseNanos()} value that corresponds to a time of this
     * clock.
     */
    public long nanosAt(Instant instant) {
        return this.startNanos + Duration.between(this.start, instant).toNanos();
    }

}
