package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;

/**
 * Tracks how long this member may vote without reaching the arbiter. Its vote, and every
 * lease that the vote confirms, must end before another member can have seen the ruling
 * unchanged for the ruling's timeout ({@link IdleRulingDetector}). Only this member's
 * clock is used, counted from when a request was sent.
 */
final class ArbiterLease {

    /** Percentage of a timeout that is used; the rest allows for a slower clock. */
    private static final int USABLE_PERCENT = 97;

    private static final int LEASES_IN_SHORT_TIMEOUT = 3;

    private final Duration shortTimeout;

    private final Duration normalDuration;

    private final Duration shortDuration;

    private Instant end = Instant.MIN;

    /** Number of the ruling that was read last. */
    private long lastRead = Long.MAX_VALUE;

    /** End for rulings after {@link #lastRead}, which were written after that read. */
    private Instant endOfLater = Instant.MIN;

    /** Highest ruling number for which this member has promised the short timeout. */
    private long shortUpTo;

    private Instant shortEnd = Instant.MIN;

    ArbiterLease(LeaseTimes times, Duration outage) {
        this.shortTimeout = times.duration().multipliedBy(LEASES_IN_SHORT_TIMEOUT);
        this.normalDuration = usable(outage).minus(times.duration().multipliedBy(2));
        this.shortDuration = usable(this.shortTimeout).minus(times.duration());
    }

    private static Duration usable(Duration timeout) {
        return timeout.multipliedBy(USABLE_PERCENT).dividedBy(100);
    }

    /** Return whether this member may vote under a ruling. */
    boolean isValid(long ruling, Instant now) {
        boolean normal = now.isBefore(this.end) || (ruling > this.lastRead && now.isBefore(this.endOfLater));
        return normal && (!isShort(ruling) || isWithinShortTimeout(now));
    }

    private boolean isWithinShortTimeout(Instant now) {
        return now.isBefore(this.shortEnd);
    }

    /** Return whether the short timeout binds this member under a ruling. */
    boolean isShort(long ruling) {
        return ruling <= this.shortUpTo;
    }

    /** Return the lowest ruling number to which only the outage time applies. */
    long firstNormalRuling() {
        return this.shortUpTo + 1;
    }

    /**
     * Promise the short timeout for all rulings up to a number, before the request that
     * announces it is sent. The promise cannot be withdrawn, because a request that has
     * timed out may still be executed. It ends with the first ruling above that number.
     * @param current the ruling under which this member votes
     * @return the timeout to announce
     */
    Duration shorten(long current, long upTo, Instant now) {
        if (!isShort(current)) {
            this.shortEnd = now.plus(this.shortDuration);
        }
        this.shortUpTo = Math.max(this.shortUpTo, upTo);
        return this.shortTimeout;
    }

    /** Record that the arbiter has executed this member's confirmation. */
    void confirmed(Instant sentAt) {
        this.end = sentAt.plus(this.normalDuration);
        this.shortEnd = sentAt.plus(this.shortDuration);
    }

    /**
     * Record that the arbiter has returned a ruling. That says nothing about the age of
     * this ruling, but every later one is younger than the request.
     * @param current the latest ruling that this member knows
     */
    void read(long ruling, long current, Instant sentAt) {
        if (current > this.lastRead && this.endOfLater.isAfter(this.end)) {
            this.end = this.endOfLater;
        }
        this.lastRead = ruling;
        this.endOfLater = sentAt.plus(this.normalDuration);
    }

}
