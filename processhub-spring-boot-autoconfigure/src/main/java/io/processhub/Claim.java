package io.processhub;

import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;

/**
 * A member's right to run one replica of a child, together with the status of that
 * replica.
 *
 * @param member the member that holds the claim
 * @param epoch the fencing token, which is greater than that of every earlier claim for
 * the child
 * @param role the role of the replica
 * @param state the status of the replica
 * @param incarnation the number of starts under this claim
 * @param problem what the replica has not recovered from, or {@code null} if it is
 * healthy
 */
public record Claim(MemberId member, long epoch, Role role, State state, int incarnation, @Nullable Problem problem) {

    /** The status of a replica. */
    public enum State {

        /**
         * The replica is slow to start: its bean was not ready one to two seconds after
         * the claim was granted.
         */
        STARTING,

        /**
         * The replica is running, or has just received its claim and its bean is being
         * created.
         */
        RUNNING,

        /**
         * The replica is waiting for its next start, because it failed, because it may
         * have crashed a member, or because its member may not run children now.
         */
        RESTARTING,

        /**
         * The replica is parked: it failed too often and stays down until it is restarted
         * manually or moves to another member. A replica that is quarantined, because it
         * may have crashed a member, also has this state.
         */
        FAILED,

        /**
         * The replica was requested to stop and is still running after its grace period.
         */
        STUCK

    }

    /**
     * How well a replica works. Unlike the {@link State}, it outlasts restarts and moves.
     */
    public enum Condition {

        /** The replica has not failed, or has recovered. */
        HEALTHY,

        /** The replica has failed, and has not run for long enough since. */
        RECOVERING,

        /**
         * The replica keeps failing after runs that each reset its backoff, like a feed
         * that is disconnected every few minutes.
         */
        RELAPSING,

        /** The replica keeps failing, and its backoff grows. */
        FAILING,

        /** The standby is parked because the active replica is parked. */
        PARKED_WITH_ACTIVE,

        /**
         * The replica is suspected of crashing its members. It waits for a screening, in
         * which it starts separately from other suspects.
         */
        AWAITING_SCREENING,

        /** The replica is the only suspect that its member has started recently. */
        IN_SCREENING,

        /** The replica is a suspect, and the cluster would not survive another crash. */
        QUARANTINED_UNTIL_JOIN,

        /** The replica is a suspect whose restart mode is temporary. */
        QUARANTINED_TEMPORARY,

        /** The replica's member was lost during its screening. */
        QUARANTINED;

        /** Return whether this condition is {@link #HEALTHY} or {@link #RELAPSING}. */
        public boolean isWorking() {
            return this == HEALTHY || this == RELAPSING;
        }

        /** Return whether this condition is {@link #FAILING} or {@link #RELAPSING}. */
        public boolean keepsFailing() {
            return this == FAILING || this == RELAPSING;
        }

        /** Return whether the replica is suspected of crashing its members. */
        public boolean isSuspect() {
            return switch (this) {
                case AWAITING_SCREENING, IN_SCREENING, QUARANTINED_UNTIL_JOIN, QUARANTINED_TEMPORARY, QUARANTINED ->
                    true;
                case HEALTHY, RECOVERING, RELAPSING, FAILING, PARKED_WITH_ACTIVE -> false;
            };
        }

    }

    /**
     * A condition other than {@link Condition#HEALTHY}, with its cause.
     *
     * @param condition the condition
     * @param error a description, which is truncated to {@link #MAX_ERROR_LENGTH}
     * @param member the member that a suspect may have crashed or is screened on,
     * otherwise {@code null}
     */
    public record Problem(Condition condition, String error, @Nullable MemberId member) {

        /** Create a problem, truncating its description. */
        public Problem {
            error = Values.wellFormed(error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)));
        }

        /** Return the problem of a single failure. */
        public static Problem of(String error) {
            return new Problem(Condition.RECOVERING, error, null);
        }

    }

    /** The maximum length of the error text, in characters. */
    public static final int MAX_ERROR_LENGTH = 500;

    /** Return how well the replica works. */
    public Condition condition() {
        return (this.problem != null) ? this.problem.condition() : Condition.HEALTHY;
    }

    /**
     * Return the description of the replica's problem, or {@code null} if it is healthy.
     * Its wording may change.
     */
    public @Nullable String error() {
        return (this.problem != null) ? this.problem.error() : null;
    }

    /** Return whether the replica is parked because it may have crashed a member. */
    public boolean isQuarantined() {
        return this.state == State.FAILED && condition().isSuspect();
    }

    /** Return a copy of this claim with the given status. */
    public Claim with(State state, int incarnation, @Nullable Problem problem) {
        return new Claim(this.member, this.epoch, this.role, state, incarnation, problem);
    }

    /** Return this claim with the given role. */
    public Claim with(Role role) {
        return (role == this.role) ? this
                : new Claim(this.member, this.epoch, role, this.state, this.incarnation, this.problem);
    }

}
