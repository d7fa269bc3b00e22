package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * A member's right to run one replica of a child, together with the status of that
 * replica.
 *
 * @param member the member that holds the claim
 * @param epoch the fencing token of the claim, which is greater than that of every
 * earlier claim for the child
 * @param role the role of the replica
 * @param state the status of the replica
 * @param incarnation the number of times that the replica has been started under this
 * claim
 * @param error the text of the last failure, or {@code null} if there is none
 */
public record Claim(MemberId member, long epoch, Role role, State state, int incarnation, @Nullable String error) {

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

    /** The maximum length of the error text, in characters. */
    public static final int MAX_ERROR_LENGTH = 500;

    /** Create a claim, truncating the error text to {@link #MAX_ERROR_LENGTH}. */
    public Claim {
        if (error != null) {
            error = Values.wellFormed(error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)));
        }
    }

    /**
     * Return a copy of this claim with the given status.
     * @param state the status of the replica
     * @param incarnation the number of starts under this claim
     * @param error the text of the last failure, or {@code null}
     * @return the modified copy
     */
    public Claim with(State state, int incarnation, @Nullable String error) {
        return new Claim(this.member, this.epoch, this.role, state, incarnation, error);
    }

    /**
     * Return this claim with the given role.
     * @param role the role of the replica
     * @return a modified copy, or this claim if it already has the role
     */
    public Claim with(Role role) {
        return (role == this.role) ? this
                : new Claim(this.member, this.epoch, role, this.state, this.incarnation, this.error);
    }

}
