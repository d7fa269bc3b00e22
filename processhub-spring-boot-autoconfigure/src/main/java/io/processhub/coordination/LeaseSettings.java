package io.processhub.coordination;

import java.time.Duration;

import io.processhub.internal.quorum.LeaseTimes;

/**
 * How long a member may run children after it was last confirmed. The same on every
 * member.
 *
 * @param duration from when a member asked for a confirmation to the end of what it may
 * do with it; 200 ms to 1 min
 * @param trustConnectionRefused whether a member whose node the cluster has removed
 * counts as dead at once, so that nobody waits for the end of its lease
 */
public record LeaseSettings(Duration duration, boolean trustConnectionRefused) {

    private static final Duration SHORTEST = Duration.ofMillis(200);

    /** A second, and no trust. */
    public static final LeaseSettings DEFAULT = new LeaseSettings(Duration.ofSeconds(1), false);

    public LeaseSettings {
        if (duration.compareTo(SHORTEST) < 0 || duration.compareTo(LeaseTimes.LONGEST) > 0) {
            throw new IllegalArgumentException("lease-duration: " + duration + " (expected: 200 ms to 1 min)");
        }
    }

    /**
     * How long a voter waits for a holder that is silent.
     */
    public Duration patience() {
        return times().patience();
    }

    /** What follows from the duration. */
    public LeaseTimes times() {
        return new LeaseTimes(this.duration);
    }

}
