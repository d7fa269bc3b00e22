package io.processhub.internal.support.time;

import java.time.Duration;

/** A delay that grows with each consecutive failure, up to a maximum. */
public record Backoff(Duration initial, double multiplier, Duration max) {

    public static Backoff doubling(Duration initial, Duration max) {
        return new Backoff(initial, 2, max);
    }

    /** Return the delay after a number of failures, which is at least one. */
    public Duration delay(int failures) {
        double nanos = this.initial.toNanos() * Math.pow(this.multiplier, failures - 1);
        return (nanos >= this.max.toNanos()) ? this.max : Duration.ofNanos((long) nanos);
    }

}
