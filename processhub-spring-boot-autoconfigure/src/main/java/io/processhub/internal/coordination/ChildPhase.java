package io.processhub.internal.coordination;

import io.processhub.Claim;
import io.processhub.restart.RestartDecision;

/** What a child on this member is about. */
enum ChildPhase {

    /** Has a thread, and should. */
    RUNNING,

    /** Has a thread, and was told to stop. */
    STOPPING,

    /** Was stopped; what follows depends on the registry. */
    STOPPED,

    /** Waits for its restart. */
    WAITING,

    /** Failed too often. */
    PARKED,

    /** Has done its work, and has to leave the registry. */
    COMPLETED;

    /** What it is about when a restart policy has decided. */
    static ChildPhase after(RestartDecision decision) {
        return switch (decision) {
            case RestartDecision.Restart _ -> WAITING;
            case RestartDecision.Park _ -> PARKED;
            case RestartDecision.Remove _ -> COMPLETED;
        };
    }

    boolean hasThread() {
        return this == RUNNING || this == STOPPING;
    }

    /**
     * What the claim of such a child says.
     * @param up whether it was built
     * @param overdue whether it takes longer than it should
     * @param known what it says now
     */
    Claim.State reported(boolean up, boolean overdue, Claim.State known) {
        return switch (this) {
            case RUNNING -> (!up && overdue) ? Claim.State.STARTING : Claim.State.RUNNING;
            case WAITING -> Claim.State.RESTARTING;
            case PARKED -> Claim.State.FAILED;
            case STOPPING -> overdue ? Claim.State.STUCK : known;
            case STOPPED, COMPLETED -> known;
        };
    }

}
