package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * Tracks how long this member may vote without reaching the arbiter.
 * <p>
 * Another member may replace the voters once it has seen the
 * {@link io.processhub.internal.core.loop.ArbiterRecord arbiter's record} stay unchanged
 * for the record's timeout (see {@link IdleRecordDetector}). This member's vote, and
 * every lease that the vote confirms, must expire before that can happen. The timeout is
 * normally the outage time. While an evicted member is expected back, a <em>short
 * timeout</em> of three lease durations applies instead, so that the evicted member can
 * take over quickly. A {@link LoneVoterArbiter} can lengthen the short timeout, and also
 * applies it to a voter that is alone.
 * <p>
 * All times are measured on this member's clock, from when a request was sent.
 */
final class ArbiterLease {

    /**
     * Percentage of a timeout during which this member relies on it. The rest is a margin
     * in case this member's clock runs slow.
     */
    private static final int USABLE_PERCENT = 97;

    private static final int LEASES_IN_SHORT_TIMEOUT = 3;

    private final Duration shortTimeout;

    private final boolean shortWhenAlone;

    private final Duration normalDuration;

    private final Duration shortDuration;

    private Instant end = Instant.MIN;

    /** Number of the arbiter record that was read last. */
    private long lastRead = Long.MAX_VALUE;

    /**
     * Until when this member may vote under a record whose number is above
     * {@link #lastRead}. Such a record must have been written after that read.
     */
    private Instant endOfLater = Instant.MIN;

    /** Highest record number for which this member has promised the short timeout. */
    private long shortUpTo;

    private Instant shortEnd = Instant.MIN;

    ArbiterLease(LeaseTimes times, Duration outage, Duration loneOutage) {
        this.shortTimeout = Collections
            .max(List.of(times.duration().multipliedBy(LEASES_IN_SHORT_TIMEOUT), loneOutage));
        this.shortWhenAlone = loneOutage.isPositive();
        this.normalDuration = usable(outage).minus(times.duration().multipliedBy(2));
        this.shortDuration = usable(this.shortTimeout).minus(times.duration());
    }

    boolean isShortWhenAlone() {
        return this.shortWhenAlone;
    }

    Duration shortTimeout() {
        return this.shortTimeout;
    }

    /**
     * Return how long a write may take without a gap in the votes. The time counts from
     * when a write was sent, and the next one is sent only after its response.
     */
    Duration maxWriteTime(long number) {
        return (isShort(number) ? this.shortDuration : this.normalDuration).dividedBy(2);
    }

    private static Duration usable(Duration timeout) {
        return timeout.multipliedBy(USABLE_PERCENT).dividedBy(100);
    }

    /**
     * Return whether this member may vote under the arbiter record with the given number.
     */
    boolean isValid(long number, Instant now) {
        boolean normal = now.isBefore(this.end) || (number > this.lastRead && now.isBefore(this.endOfLater));
        return normal && (!isShort(number) || isWithinShortTimeout(now));
    }

    /** Return whether this member could vote under a record that is written now. */
    boolean coversNextRecord(Instant now) {
        return now.isBefore(this.end) || now.isBefore(this.endOfLater);
    }

    /** Return how much longer this member may vote under the given record. */
    Duration remaining(long number, Instant now) {
        Instant until = (isShort(number) && this.shortEnd.isBefore(this.end)) ? this.shortEnd : this.end;
        return now.isBefore(until) ? Duration.between(now, until) : Duration.ZERO;
    }

    /** Return when this member stops voting under the given record. */
    Instant end(long number) {
        Instant normal = (number > this.lastRead && this.endOfLater.isAfter(this.end)) ? this.endOfLater : this.end;
        return (isShort(number) && this.shortEnd.isBefore(normal)) ? this.shortEnd : normal;
    }

    private boolean isWithinShortTimeout(Instant now) {
        return now.isBefore(this.shortEnd);
    }

    /**
     * Return whether this member must apply the short timeout under the arbiter record
     * with the given number.
     */
    boolean isShort(long number) {
        return number <= this.shortUpTo;
    }

    /**
     * Return the lowest record number for which this member has not promised the short
     * timeout.
     */
    long firstNormalRecord() {
        return this.shortUpTo + 1;
    }

    /**
     * Promise to stop voting after the short timeout, under all arbiter records up to the
     * given number. Must be called before the request that announces the promise is sent.
     * The promise cannot be withdrawn, because a request that has timed out may still be
     * executed. It ends with the first record above that number.
     * @param current the number of the record under which this member votes
     * @return the timeout to announce
     */
    Duration shorten(long current, long upTo, Instant now) {
        if (!isShort(current)) {
            this.shortEnd = now.plus(this.shortDuration);
        }
        this.shortUpTo = Math.max(this.shortUpTo, upTo);
        return this.shortTimeout;
    }

    /**
     * Extend the time for which this member may vote, because the arbiter has committed
     * its request to confirm or replace the record.
     */
    void confirmed(Instant sentAt) {
        this.end = sentAt.plus(this.normalDuration);
        this.shortEnd = sentAt.plus(this.shortDuration);
    }

    /**
     * Note that this member has read the latest record that it knows. The read does not
     * show how old that record is. However, any record that replaces it must be written
     * after the read request was sent, so its timeout can be counted from then.
     */
    void read(long number, Instant sentAt) {
        if (number > this.lastRead && this.endOfLater.isAfter(this.end)) {
            this.end = this.endOfLater;
        }
        this.lastRead = number;
        this.endOfLater = sentAt.plus(this.normalDuration);
    }

}
