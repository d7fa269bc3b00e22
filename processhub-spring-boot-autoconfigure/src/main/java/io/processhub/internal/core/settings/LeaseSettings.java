package io.processhub.internal.core.settings;

import java.time.Duration;

import io.processhub.internal.Values;
import io.processhub.internal.core.quorum.LeaseTimes;

/**
 * Settings for the lease, a member's time-limited permission to run children under a
 * quorum strategy. While the duration differs between members, the shortest applies.
 *
 * @param duration how long a lease is valid, measured from when the member requested it;
 * 200 ms to 1 min
 * @param trustConnectionRefused whether a member that the cluster has removed is
 * considered dead immediately, so that its children are taken over before its lease
 * expires
 * @param removalTimeout the time without contact after which a member is considered lost.
 * Until then, children whose lease has expired wait for its renewal
 */
public record LeaseSettings(Duration duration, boolean trustConnectionRefused, Duration removalTimeout) {

    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(12);

    private static final Duration MIN_DURATION = Duration.ofMillis(200);

    /**
     * The default settings. A lease lasts one second, and a lost member's children are
     * taken over only after its lease has expired.
     */
    public static final LeaseSettings DEFAULT = new LeaseSettings(Duration.ofSeconds(1), false);

    /**
     * Create lease settings.
     * @throws IllegalArgumentException if a duration is out of range
     */
    public LeaseSettings {
        Values.check(duration.compareTo(MIN_DURATION) >= 0 && duration.compareTo(LeaseTimes.MAX_DURATION) <= 0,
                "lease-duration", duration, "200 ms to 1 min");
        Values.check(removalTimeout.isPositive(), "removal-timeout", removalTimeout, "more than 0");
    }

    /**
     * Create lease settings under which a member is considered lost after 12 seconds.
     * @param duration how long a lease is valid
     * @param trustConnectionRefused whether a removed member is considered dead
     * immediately
     * @throws IllegalArgumentException if the duration is out of range
     */
    public LeaseSettings(Duration duration, boolean trustConnectionRefused) {
        this(duration, trustConnectionRefused, REMOVAL_TIMEOUT);
    }

    /**
     * Return how long a voter waits for an unresponsive member before it grants that
     * member's children to another one.
     * @return the lease duration plus a margin for clock drift
     */
    public Duration patience() {
        return times().reservationTimeout();
    }

    /**
     * Return the timeouts and intervals that are derived from the lease duration.
     * @return the derived times
     */
    public LeaseTimes times() {
        return new LeaseTimes(this.duration, this.removalTimeout);
    }

}
