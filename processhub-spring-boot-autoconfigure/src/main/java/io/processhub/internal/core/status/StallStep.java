package io.processhub.internal.core.status;

import java.util.Locale;

/**
 * The step that a stalled child (one that should be running but is not) is waiting for.
 */
public enum StallStep {

    /** This member has no quorum. */
    QUORUM("a quorum"),

    /** No member has claimed the child, or no member has claimed its active replica. */
    OWNER("a member that knows their type and matches their placement to claim them"),

    /** A command to the registry map has not succeeded. */
    REGISTRY("a write to the registry map"),

    /** This member has the claim, but the voters have not granted the child to it. */
    GRANT("the voters' grant"),

    /** The child instance has not finished its initialization. */
    START("their state to be loaded and their bean to be created"),

    /** The previous instance of the child has not ended. */
    STOP("their previous incarnation to end"),

    /** The member that issues the start permits of the child's type does not respond. */
    PERMIT("a start permit from the oldest member that limits their type");

    private final String description;

    StallStep(String description) {
        this.description = description;
    }

    /** Return the name used in log messages, health details and meter tags. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Return a phrase that completes "waiting for". */
    public String description() {
        return this.description;
    }

}
