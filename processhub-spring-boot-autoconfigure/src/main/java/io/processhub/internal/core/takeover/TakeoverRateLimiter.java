package io.processhub.internal.core.takeover;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.core.settings.RecoverySettings;
import io.processhub.internal.core.start.RateLimiter;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate at which this member claims restored children. It admits none until no
 * member has joined for the configured <em>settling time</em>, and then a fixed number
 * per second.
 */
public final class TakeoverRateLimiter {

    /** The maximum total wait, as a multiple of the settling time. */
    private static final int MAX_SETTLE_FACTOR = 4;

    private final RecoverySettings settings;

    private int members;

    private @Nullable Instant opensAt;

    private Instant latest = Instant.MAX;

    private final RateLimiter limiter;

    public TakeoverRateLimiter(RecoverySettings settings) {
        this.settings = settings;
        this.limiter = new RateLimiter(Duration.ofSeconds(1).dividedBy(settings.rate()), Instant.MIN);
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
        this.limiter.acquire(1, now);
        return true;
    }

    /** Return how many children may be taken over now. */
    int available(Instant now) {
        if (this.opensAt == null || now.isBefore(this.opensAt)) {
            return 0;
        }
        return this.limiter.available(now);
    }

    /** Return when to check for permits again. */
    Instant next(Instant now) {
        Instant soon = now.plus(RateLimiter.SLICE);
        return (this.opensAt != null && soon.isBefore(this.opensAt)) ? this.opensAt : soon;
    }

}
