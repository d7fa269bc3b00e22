package io.processhub.internal.core.local;

import io.processhub.Claim;
import io.processhub.internal.core.restart.RestartDecision;

/** The lifecycle phase of a {@link LocalChild}. */
public enum ChildPhase {

    /** The child has a thread and is expected to keep running. */
    RUNNING,

    /** The child still has a thread but has been asked to stop. */
    STOPPING,

    /** The child has stopped. Its registry record determines what happens next. */
    STOPPED,

    /** The child is waiting to be restarted. */
    WAITING,

    /** The child is waiting for a permit to start (see {@code StartLimits}). */
    QUEUED,

    /** The child has failed too often or is quarantined, and is not restarted. */
    PARKED,

    /** The child has completed and must be removed from the registry. */
    COMPLETED;

    /** Return the phase that results from a restart policy's decision. */
    static ChildPhase after(RestartDecision decision) {
        return switch (decision) {
            case RestartDecision.Restart _ -> WAITING;
            case RestartDecision.Park _ -> PARKED;
            case RestartDecision.Remove _ -> COMPLETED;
        };
    }

    public boolean awaitsStart() {
        return this == STOPPED || this == WAITING || this == QUEUED;
    }

    public boolean hasThread() {
        return this == RUNNING || this == STOPPING;
    }

    /**
     * Return the state that the registry should show for a child in this phase.
     * @param up whether the child's bean has been created
     * @param overdue whether the start or stop is taking longer than expected
     * @param known the state that the registry currently shows
     */
    Claim.State reported(boolean up, boolean overdue, Claim.State known) {
        return switch (this) {
            case RUNNING -> (!up && overdue) ? Claim.State.STARTING : Claim.State.RUNNING;
            case WAITING -> Claim.State.RESTARTING;
            case QUEUED -> switch (known) {
                case RUNNING, STARTING -> overdue ? Claim.State.STARTING : known;
                case RESTARTING, FAILED, STUCK -> Claim.State.RESTARTING;
            };
            case PARKED -> Claim.State.FAILED;
            case STOPPING -> overdue ? Claim.State.STUCK : known;
            case STOPPED, COMPLETED -> known;
        };
    }

}
