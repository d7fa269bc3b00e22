package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;

import io.processhub.coordination.RecoverySettings;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate of takeovers. It admits none until no member has joined for the
 * configured <em>settling time</em>, and then a fixed number per second. Unused permits
 * expire after 100 ms, which prevents bursts.
 */
final class TakeoverRateLimiter {

    private static final Duration SLICE = Duration.ofMillis(100);

    /** The maximum total wait, as a multiple of the settling time. */
    private static final int MAX_SETTLE_FACTOR = 4;

    private final RecoverySettings settings;

    private int members;

    private @Nullable Instant opensAt;

    private Instant latest = Instant.MAX;

    /** The time up to which permits have been consumed. */
    private Instant spent = Instant.MIN;

    TakeoverRateLimiter(RecoverySettings settings) {
        this.settings = settings;
    }

    /** Record the cluster size. Each additional member restarts the settling time. */
    void observeClusterSize(int members, Instant now) {
        if (this.opensAt == null) {
            this.latest = now.plus(this.settings.settle().multipliedBy(MAX_SETTLE_FACTOR));
        }
        if (this.opensAt == null || members > this.members && now.isBefore(this.opensAt)) {
            Instant settled = now.plus(this.settings.settle());
            this.opensAt = settled.isBefore(this.latest) ? settled : this.latest;
        }
        this.members = members;
    }

    /** Acquire a permit for one child, and return whether one was available. */
    boolean tryAcquire(Instant now) {
        if (available(now) == 0) {
            return false;
        }
        this.spent = begin(now).plus(share());
        return true;
    }

    /** Return how many children may be taken over now. */
    int available(Instant now) {
        if (this.opensAt == null || now.isBefore(this.opensAt)) {
            return 0;
        }
        return (int) Math.max(0, Duration.between(begin(now), now).dividedBy(share()));
    }

    private Instant begin(Instant now) {
        Instant earliest = now.minus((share().compareTo(SLICE) > 0) ? share() : SLICE);
        return this.spent.isBefore(earliest) ? earliest : this.spent;
    }

    private Duration share() {
        return Duration.ofSeconds(1).dividedBy(this.settings.rate());
    }

    /** Return when to check for permits again. */
    Instant next(Instant now) {
        Instant soon = now.plus(SLICE);
        return (this.opensAt != null && soon.isBefore(this.opensAt)) ? this.opensAt : soon;
    }

}
