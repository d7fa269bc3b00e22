package io.processhub.internal.feature.message.limit;

import java.time.Duration;

import io.processhub.HubMessage.Priority;
import io.processhub.internal.core.protocol.Allowance;

/**
 * Spaces the turns of a limit or a group evenly. The members enforce the limit with
 * {@link Permits}; without even spacing, a second's permits would be used and returned
 * together, and a new message could wait a whole second for the next ones.
 * <p>
 * This class reads no clock; times are in nanoseconds. It is not thread-safe.
 */
final class Pace {

    /** A permit of the rate is held for up to a tenth longer than a second. */
    private static final double SLACK = 1.1;

    /** How far turns may catch up after a delay. */
    private static final long BURST = Duration.ofMillis(200).toNanos();

    private final int maxConcurrent;

    private final int reserved;

    private final long interval;

    private int running;

    private int runningBelowHigh;

    private long nextAt;

    Pace(Allowance allowance, long now) {
        this.maxConcurrent = (allowance.maxConcurrent() > 0) ? allowance.maxConcurrent() : Integer.MAX_VALUE;
        this.reserved = allowance.reserved();
        this.interval = (allowance.maxPerSecond() > 0) ? (long) (SLACK * 1e9 / allowance.maxPerSecond()) : 0;
        this.nextAt = now - BURST;
    }

    /**
     * Return the time until a turn may begin, which is the maximum while too many run.
     */
    long delay(Priority priority, long now) {
        boolean full = this.running >= this.maxConcurrent
                || (priority != Priority.HIGH && this.runningBelowHigh >= this.maxConcurrent - this.reserved);
        return full ? Long.MAX_VALUE : Math.max(0, this.nextAt - now);
    }

    void begin(Priority priority, long now) {
        this.running++;
        this.runningBelowHigh += (priority != Priority.HIGH) ? 1 : 0;
        this.nextAt = now - Math.min(BURST, now - this.nextAt) + this.interval;
    }

    /** End a turn. One that has attempted no message does not count against the rate. */
    void end(Priority priority, boolean attempted) {
        this.running--;
        this.runningBelowHigh -= (priority != Priority.HIGH) ? 1 : 0;
        this.nextAt -= attempted ? 0 : this.interval;
    }

    void delayBy(long nanos, long now) {
        this.nextAt = now + Math.max(0, this.nextAt - now) + nanos;
    }

    boolean isUnused(long now) {
        return this.running == 0 && now - this.nextAt >= BURST;
    }

}
