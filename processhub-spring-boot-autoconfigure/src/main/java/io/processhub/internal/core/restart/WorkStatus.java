package io.processhub.internal.core.restart;

/**
 * What a member reports about an active replica to a member that wants to borrow it. The
 * constants are in the order in which children are preferred for a trial.
 */
public enum WorkStatus {

    /** It is running, and is sending heartbeats if its type sends any. */
    WORKING,

    /** It is running, but has sent no heartbeat for some seconds, or none yet. */
    QUIET,

    /** It is about to run. */
    STARTING,

    /** Another member has borrowed it, or is about to. */
    ON_LOAN,

    /** It is parked, or has failed before it had worked and has not worked since. */
    DOWN,

    /** It cannot leave its member, because it does not stop. */
    STUCK;

    public boolean canBeBorrowed() {
        return this == WORKING || this == QUIET || this == STARTING;
    }

    /** Return whether the child can be borrowed now, or after its current loan. */
    public boolean counts() {
        return canBeBorrowed() || this == ON_LOAN;
    }

}
