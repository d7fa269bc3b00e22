package io.processhub.internal.storage.state;

import java.time.Duration;

import io.processhub.internal.Values;

/**
 * Settings for handing over a child's state when the child moves.
 *
 * @param dataWait the timeout for exporting and storing the state, which also applies to
 * {@code readyToMove} and to writing the last checkpoint when a child ends; must be
 * positive
 * @param onFailure the action to take if the handover fails
 */
public record HandoverSettings(Duration dataWait, OnFailure onFailure) {

    public static final HandoverSettings DEFAULT = new HandoverSettings(Duration.ofSeconds(3), OnFailure.STAY);

    /** The action to take if a child's state cannot be handed over. */
    public enum OnFailure {

        /** The child keeps running on its current member. */
        STAY,

        /** The child moves, and starts from its last checkpoint or from scratch. */
        MOVE_WITHOUT_STATE

    }

    public HandoverSettings {
        Values.check(dataWait.isPositive(), "handover-data-wait", dataWait, "more than 0");
    }

}
