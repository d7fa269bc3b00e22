package io.processhub.internal.quorum;

import java.time.Duration;

/**
 * The timeouts and intervals that are derived from the lease duration. They are the same
 * on every member.
 *
 * @param duration how long a confirmed lease is valid, measured from when the request was
 * sent
 */
public record LeaseTimes(Duration duration) {

    /** The maximum lease duration. */
    public static final Duration MAX_DURATION = Duration.ofMinutes(1);

    /**
     * Return how long a voter reserves children for a member that has stopped renewing
     * its lease. This is the lease duration, plus 3% for clock drift and a small safety
     * margin.
     */
    public Duration reservationTimeout() {
        return percent(103).plusMillis(20);
    }

    /** Return the interval between two lease renewals. */
    public Duration interval() {
        return percent(25);
    }

    /** Return the time after which a response to a request is ignored. */
    Duration responseTimeout() {
        return percent(90);
    }

    /**
     * Return how long a member waits before it stops its children once its lease has
     * expired. After a pause of the member, {@link #resumeGrace()} applies.
     */
    Duration grace() {
        return percent(15);
    }

    /**
     * Return how long a member has to renew its lease after a pause. Its children are
     * inactive during that time, and are stopped if the renewal fails. Allows for two
     * renewal requests, in case the first is slow.
     */
    Duration resumeGrace() {
        return percent(50);
    }

    /**
     * Return a percentage of the lease duration. Uses {@code long} arithmetic because
     * this method is called very often and {@link Duration} divides with arbitrary
     * precision.
     */
    Duration percent(int percent) {
        return Duration.ofNanos(this.duration.toNanos() * percent / 100);
    }

}
