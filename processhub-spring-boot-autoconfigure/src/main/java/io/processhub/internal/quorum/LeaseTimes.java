package io.processhub.internal.quorum;

import java.time.Duration;

/**
 * What follows from how long a lease lasts. The same on every member.
 *
 * @param duration from when a member asked for a confirmation to the end of what it may
 * do with it
 */
public record LeaseTimes(Duration duration) {

    /** No lease is longer. */
    public static final Duration LONGEST = Duration.ofMinutes(1);

    /**
     * How long a voter waits for a holder that is silent: 3 % for clocks that run
     * differently, and a little for good measure.
     */
    public Duration patience() {
        return percent(103).plusMillis(20);
    }

    /** Time between two confirmations. */
    public Duration interval() {
        return percent(25);
    }

    /** How long an answer may take to count. */
    Duration answerTime() {
        return percent(90);
    }

    /**
     * How long a member whose lease has run out, and that is awake, waits before it stops
     * its children.
     */
    Duration grace() {
        return percent(15);
    }

    /**
     * How long a member that was paused is given to renew its lease before it stops its
     * children, which do not act meanwhile: two rounds, should the first be slow.
     */
    Duration wakingTime() {
        return percent(50);
    }

    /** Asked for all the time, and {@link Duration} divides decimals of any length. */
    Duration percent(int percent) {
        return Duration.ofNanos(this.duration.toNanos() * percent / 100);
    }

}
