package io.processhub.internal.restart;

/**
 * What an active replica shows about the application on its member. The constants are in
 * the order in which children are preferred for a trial.
 */
public enum WorkStatus {

    /**
     * It has run for the trial time without a failure, and is sending heartbeats if its
     * type sends any.
     */
    WORKING,

    /** It would be {@link #WORKING}, but has not run for long enough. */
    YOUNG,

    /** It would be {@link #WORKING}, but its heartbeats have paused for some seconds. */
    QUIET,

    /** It would be {@link #WORKING}, but has sent no heartbeat for minutes, or ever. */
    IDLE,

    /** It is about to run, or about to send its first heartbeat. */
    STARTING,

    /** It is parked, or its last run has failed before it had worked. */
    FAILING,

    /** It fails because it cannot read its state or its arguments. */
    UNREADABLE,

    /** It cannot leave its member, because it does not stop or rejects the move. */
    IMMOVABLE;

    /** Return whether the child works or may yet do so, and can move. */
    public boolean counts() {
        return !isDown() && this != IMMOVABLE;
    }

    public boolean isDown() {
        return this == FAILING || this == UNREADABLE;
    }

    /** Return whether the child has run for the trial time without a failure. */
    public boolean hasLasted() {
        return this == WORKING || this == QUIET || this == IDLE;
    }

    /** Return whether the child has recently sent a heartbeat, or needs none. */
    public boolean isLively() {
        return this == WORKING || this == YOUNG || this == QUIET;
    }

}
