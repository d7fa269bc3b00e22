package io.processhub.internal.core.restart;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.Claim.Condition;
import io.processhub.Claim.Problem;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link Condition} of one replica from its starts, heartbeats and exits. It
 * is the only definition of whether a child has worked, keeps failing or has recovered.
 * <p>
 * Failures in the active role belong to the child, and are shared with its standbys.
 * Failures as a standby belong to this replica alone.
 */
public final class ReplicaCondition {

    /** How long a heartbeat shows that a child which returns has done its work. */
    private static final Duration RECENT = Duration.ofMinutes(2);

    /** How long a child must be active without a failure to show that it works. */
    private static final Duration WORKING_TIME = Duration.ofSeconds(10);

    /** The same for a child that has yet to send a heartbeat. */
    private static final Duration SILENT_WORKING_TIME = Duration.ofMinutes(1);

    /** The minimum time after which a restarted child is considered to have recovered. */
    private static final Duration RECOVERY = Duration.ofSeconds(2);

    /** A run that fails sooner does not reset the backoff, even after a heartbeat. */
    private static final Duration MIN_RUN = Duration.ofSeconds(1);

    /**
     * A child that has not failed for this long, in addition to its policy's window and
     * backoff, has had a healthy run on some member.
     */
    private static final Duration EXPIRY = Duration.ofMinutes(2);

    /** The number of failures after which a child counts as failing repeatedly. */
    private static final int REPEATED = 3;

    /** A run that lasts this long ends any series of failures. */
    private static final Duration STABLE_RUN = Duration.ofMinutes(10);

    private final long seed;

    private RestartPolicy policy;

    private Role role;

    private @Nullable Problem problem;

    /**
     * Since when the instance has run in its role, or {@code null} while its bean is
     * being created and its state is being loaded.
     */
    private @Nullable Instant runningSince;

    /** The heartbeat timeout of the last instance that has started, if it has one. */
    private @Nullable Duration heartbeatTimeout;

    /** Whether the instance has sent a heartbeat since it became active. */
    private boolean heartbeat;

    /**
     * Since when the replica has been active without a failure, or {@code null} if it is
     * not. It outlasts the restart of a child that returns after each round of work.
     */
    private @Nullable Instant workingSince;

    /**
     * Until when it has sent heartbeats since that time, which is {@link Instant#MAX}
     * while it still does.
     */
    private @Nullable Instant heartbeatsUntil;

    /** Whether the last failure has come before the replica had worked. */
    private boolean failedEarly;

    /** Whether the backoff has grown several times, and no instance has started since. */
    private boolean backingOff;

    /** Created by the first failure. */
    private @Nullable Failures failures;

    /** Continue from the condition that a claim has brought to this member. */
    public ReplicaCondition(ChildKey key, Claim claim, RestartPolicy policy) {
        this.seed = key.value().hashCode();
        this.policy = policy;
        this.role = claim.role();
        this.problem = claim.problem();
        this.failedEarly = claim.condition() == Condition.FAILING;
    }

    private final class Failures {

        private final RestartHistory standby = new RestartHistory(policy(), ReplicaCondition.this.seed);

        private RestartHistory active = new RestartHistory(policy(), ReplicaCondition.this.seed);

        private Instant last = Instant.EPOCH;

        /**
         * How many runs have failed although they were long enough to reset the backoff.
         */
        private int relapses;

        private Duration lastRelapse = Duration.ZERO;

    }

    private Failures failures() {
        if (this.failures == null) {
            this.failures = new Failures();
        }
        return this.failures;
    }

    private RestartHistory history() {
        return (this.role == Role.ACTIVE) ? failures().active : failures().standby;
    }

    public RestartPolicy policy() {
        return this.policy;
    }

    public @Nullable Problem problem() {
        return this.problem;
    }

    /** Set or clear a problem that does not follow from this replica's runs. */
    public void setProblem(@Nullable Problem problem) {
        this.problem = problem;
    }

    /** Apply a policy, and discard the restart history. */
    public void reset(RestartPolicy policy) {
        this.policy = policy;
        this.failures = null;
        this.backingOff = false;
    }

    /** Record that a new instance is being created. */
    public void starting() {
        this.runningSince = null;
        this.heartbeat = false;
        this.backingOff = false;
    }

    public void up(Instant now, @Nullable Duration heartbeatTimeout) {
        if (!this.heartbeat) {
            quiet(now);
        }
        this.runningSince = now;
        this.workingSince = Objects.requireNonNullElse(this.workingSince, now);
        this.heartbeatTimeout = heartbeatTimeout;
    }

    /**
     * Return the heartbeat timeout, or {@code null} if there is none or the child has
     * never run.
     */
    public @Nullable Duration heartbeatTimeout() {
        return this.heartbeatTimeout;
    }

    private boolean sendsHeartbeats() {
        return this.heartbeatTimeout != null;
    }

    /** Return whether the latest instance has begun to run. */
    public boolean isUp() {
        return this.runningSince != null;
    }

    /** Return whether the latest instance has sent a heartbeat. */
    public boolean hasSentHeartbeat() {
        return this.heartbeat;
    }

    public void heartbeat() {
        this.heartbeat = true;
        this.heartbeatsUntil = Instant.MAX;
    }

    /** Record that the heartbeats have paused, or that their instance has ended. */
    public void quiet(Instant now) {
        this.heartbeatsUntil = Instant.MAX.equals(this.heartbeatsUntil) ? now : this.heartbeatsUntil;
    }

    /** Take the role of a claim. A promoted standby also takes its problem. */
    public void follow(Claim claim, Instant now) {
        if (claim.role() == Role.ACTIVE && this.role == Role.PASSIVE) {
            this.runningSince = isUp() ? now : null;
            this.workingSince = this.runningSince;
            this.heartbeatsUntil = null;
            this.heartbeat = false;
            this.failedEarly = claim.condition() == Condition.FAILING;
            this.problem = (claim.problem() != null) ? claim.problem() : this.problem;
            Duration expiry = EXPIRY.plus(this.policy.backoff().max().multipliedBy(2));
            if (this.failures != null
                    && Duration.between(this.failures.last, now).minus(expiry).compareTo(this.policy.within()) > 0) {
                this.failures = null;
            }
        }
        this.role = claim.role();
    }

    /** Return the history of the active role, for the standbys. */
    public RestartSummary summary(Instant now) {
        return failures().active.summary(now);
    }

    /** Continue the history of the active replica on another member. */
    public void adopt(RestartSummary history, Instant now) {
        failures().active = new RestartHistory(this.policy, this.seed, history, now);
        failures().last = now;
    }

    /** Record that the instance has ended by itself, and decide what happens next. */
    public RestartDecision exited(ExitReason reason, Instant now) {
        Duration run = runTime(now);
        if (isFailure(reason, now)) {
            this.failedEarly = !hasWorked(now);
            this.workingSince = null;
            this.heartbeatsUntil = null;
        }
        // With heartbeats, a run counts as long enough for any policy, or not at all.
        boolean connected = this.heartbeat && hasRunFor(MIN_RUN, now);
        Instant since = !needsHeartbeat() ? now.minus(run) : connected ? Instant.EPOCH : now;
        failures().last = now;
        RestartDecision decision = history().onExit(reason, since, now);
        String error = decision.errorAfter(reason);
        boolean restarts = decision instanceof RestartDecision.Restart;
        boolean healthyRun = history().consecutiveRestarts() == 1;
        boolean failed = restarts && reason instanceof ExitReason.Failed;
        if (failed && healthyRun) {
            failures().relapses = (run.compareTo(STABLE_RUN) < 0) ? failures().relapses + 1 : 0;
            failures().lastRelapse = run;
        }
        this.backingOff = restarts && history().consecutiveRestarts() >= REPEATED;
        if (this.backingOff || failed && failures().relapses >= REPEATED) {
            this.problem = healthyRun
                    ? new Problem(Condition.RELAPSING, "Failing repeatedly after healthy runs: " + error, null)
                    : new Problem(Condition.FAILING, "Failing repeatedly: " + error, null);
        }
        else if (error != null) {
            this.problem = Problem.of(error);
        }
        return decision;
    }

    public boolean isBackingOff() {
        return this.backingOff;
    }

    /**
     * Return whether the replica has failed so often that a standby should take over. If
     * the first moves have not helped, each member gets several attempts, because an
     * upstream may refuse the first one after every move.
     */
    public boolean yieldsToStandby() {
        int restarts = this.backingOff ? history().consecutiveRestarts() : 0;
        return this.backingOff && (restarts < 2 * REPEATED || restarts % REPEATED == 0);
    }

    private boolean needsHeartbeat() {
        return sendsHeartbeats() && this.role == Role.ACTIVE;
    }

    /** Return how long the instance has run in its role. */
    public Duration runTime(Instant now) {
        return (this.runningSince != null) ? Duration.between(this.runningSince, now) : Duration.ZERO;
    }

    private boolean hasRunFor(Duration time, Instant now) {
        return runTime(now).compareTo(time) >= 0;
    }

    /**
     * Return whether an instance that ends by itself has failed. A permanent child may
     * return after each round of its work, unless it returns at once without a heartbeat.
     */
    public boolean isFailure(ExitReason reason, Instant now) {
        return reason instanceof ExitReason.Failed || reason instanceof ExitReason.Completed
                && !RestartHistory.isDone(this.policy, reason) && !hasRecentHeartbeat(now) && !hasRunFor(RECOVERY, now);
    }

    /** Return whether an instance has begun to run since the last failure. */
    public boolean isRunning() {
        return this.workingSince != null;
    }

    /** Return whether the replica has run for long enough to show that it works. */
    public boolean hasWorked(Instant now) {
        boolean silent = needsHeartbeat() && this.heartbeatsUntil == null;
        return this.workingSince != null
                && !now.isBefore(this.workingSince.plus(silent ? SILENT_WORKING_TIME : WORKING_TIME));
    }

    /** Return how well an active replica works. */
    public WorkStatus status(Instant now) {
        if (this.failedEarly && !hasWorked(now)) {
            return WorkStatus.DOWN;
        }
        boolean quiet = sendsHeartbeats() && !Instant.MAX.equals(this.heartbeatsUntil);
        return !isRunning() ? WorkStatus.STARTING : quiet ? WorkStatus.QUIET : WorkStatus.WORKING;
    }

    private boolean hasRecentHeartbeat(Instant now) {
        return this.heartbeatsUntil != null && now.minus(RECENT).isBefore(this.heartbeatsUntil);
    }

    /** Return how long an instance must run to outlast those that have failed. */
    public Duration recoveryTime() {
        Failures known = this.failures;
        return (known == null) ? RECOVERY : Collections.max(List.of(RECOVERY,
                (known.relapses >= REPEATED) ? known.lastRelapse.multipliedBy(2) : history().recoveryTime()));
    }

    /**
     * Clear the problem if the running instance has overcome it, and return whether so.
     */
    public boolean tryRecover(Instant now) {
        boolean recovered = this.problem != null && !this.problem.condition().isSuspect()
                && (!needsHeartbeat() || this.heartbeat) && hasRunFor(recoveryTime(), now);
        this.problem = recovered ? null : this.problem;
        return recovered;
    }

}
