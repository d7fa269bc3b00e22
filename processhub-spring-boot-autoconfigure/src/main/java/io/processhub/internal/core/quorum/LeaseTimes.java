package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The timeouts and intervals that are derived from the lease duration. They are the same
 * on every member.
 *
 * @param duration how long a confirmed lease is valid, measured from when the request was
 * sent
 * @param removalTimeout the time without contact after which a member is considered lost
 */
public record LeaseTimes(Duration duration, Duration removalTimeout) {

    /**
     * The longest lease that a slow member can obtain beyond its setting. It is the same
     * on all members, so that one that replaces the voters knows how long to wait.
     */
    static final Duration MAX_EXTENSION = Duration.ofSeconds(4);

    /**
     * How much longer the voters wait for a silent member than for a killed one. It may
     * still be running, and needs time to stop its children.
     */
    static final Duration STOP_TIME = Duration.ofSeconds(1);

    /** The maximum lease duration. */
    public static final Duration MAX_DURATION = Duration.ofMinutes(1);

    /**
     * Return how long a voter reserves children for a member that has stopped renewing
     * its lease. This is the lease duration, plus 3% for clock drift and a small safety
     * margin.
     */
    public Duration reservationTimeout() {
        return reservationFor(this.duration);
    }

    /** Return how long a voter must wait for a lease of the given length to expire. */
    static Duration reservationFor(Duration lease) {
        return Duration.ofNanos(lease.toNanos() * 103 / 100).plusMillis(20);
    }

    /**
     * Return the usual lease that the voters confirm under an arbiter. It lasts for three
     * renewal intervals without a request, and for a commit if the next one is
     * unanswered.
     */
    public Duration voted() {
        return Collections.min(List.of(percent(140), longest()));
    }

    /** Return the longest lease that this member requests while it is slow. */
    Duration longest() {
        return Duration
            .ofNanos(Math.max(this.duration.toNanos(), Math.min(4 * this.duration.toNanos(), MAX_EXTENSION.toNanos())));
    }

    /**
     * Return the longest interval between two requests to the voters under an arbiter.
     */
    public Duration contactInterval() {
        return Duration
            .ofNanos(Math.clamp(this.removalTimeout.toNanos() / 8, interval().toNanos(), this.duration.toNanos()));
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
     * Return how long a member continues to make decisions once its lease has expired.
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
