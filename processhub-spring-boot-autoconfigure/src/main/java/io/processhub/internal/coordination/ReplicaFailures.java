package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;

import io.processhub.ChildKey;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.restart.RestartDecision;
import io.processhub.internal.restart.RestartHistory;
import io.processhub.internal.restart.RestartSummary;
import io.processhub.restart.ExitReason;

/**
 * The restart histories that apply to one replica. Failures in the active role belong to
 * the child, and are shared with its standbys. Failures as a standby belong to this
 * replica alone.
 */
final class ReplicaFailures {

    /**
     * A child that has not failed for this long, in addition to its policy's window and
     * backoff, has had a healthy run on some member.
     */
    private static final Duration EXPIRY = Duration.ofMinutes(2);

    /** The number of failures after which a child counts as failing repeatedly. */
    private static final int REPEATED = 3;

    /** A run that lasts this long ends any series of failures. */
    private static final Duration STABLE_RUN = Duration.ofMinutes(10);

    private final RestartPolicy policy;

    private final long seed;

    private final RestartHistory standby;

    private RestartHistory active;

    private Instant lastFailure = Instant.EPOCH;

    /** How many runs have failed although they were long enough to reset the backoff. */
    private int relapses;

    private Duration lastRelapse = Duration.ZERO;

    ReplicaFailures(ChildKey key, RestartPolicy policy) {
        this.policy = policy;
        this.seed = key.value().hashCode();
        this.standby = new RestartHistory(policy, this.seed);
        this.active = new RestartHistory(policy, this.seed);
    }

    RestartHistory in(Role role) {
        return (role == Role.ACTIVE) ? this.active : this.standby;
    }

    boolean hasExpired(Instant now) {
        Duration backoff = this.policy.backoff().max().multipliedBy(2);
        return Duration.between(this.lastFailure, now).minus(EXPIRY).minus(backoff).compareTo(this.policy.within()) > 0;
    }

    RestartDecision onExit(Role role, ExitReason reason, Instant startedAt, Instant now) {
        this.lastFailure = now;
        return in(role).onExit(reason, startedAt, now);
    }

    /** Continue the history of the active replica on another member. */
    void adopt(RestartSummary history, Instant now) {
        this.active = new RestartHistory(this.policy, this.seed, history, now);
        this.lastFailure = now;
    }

    /**
     * Return whether the backoff has grown several times, so that a standby takes over.
     */
    boolean isBackingOff(Role role) {
        return in(role).consecutiveRestarts() >= REPEATED;
    }

    /** Record the length of a failed run, and return whether such runs keep failing. */
    boolean keepsRelapsing(Role role, Duration run) {
        if (in(role).consecutiveRestarts() == 1) {
            this.relapses = (run.compareTo(STABLE_RUN) < 0) ? this.relapses + 1 : 0;
            this.lastRelapse = run;
        }
        return this.relapses >= REPEATED;
    }

    /** Return how long the next run must last to outlast those that have failed. */
    Duration recoveryTime(Role role) {
        return (this.relapses >= REPEATED) ? this.lastRelapse.multipliedBy(2) : in(role).recoveryTime();
    }

}
