package io.processhub.internal.core.restart;

import java.time.Duration;

import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/** The action that the hub takes after an incarnation of a child has ended. */
public sealed interface RestartDecision {

    /**
     * Restart the child after a delay.
     *
     * @param delay the time to wait before the restart
     */
    record Restart(Duration delay) implements RestartDecision {
    }

    /**
     * Park the child, so that it stays down until it is restarted manually or moves.
     *
     * @param error the reason for parking the child
     */
    record Park(String error) implements RestartDecision {
    }

    /** Remove the child, because it is not to run again on any member. */
    record Remove() implements RestartDecision {
    }

    /**
     * Return the error to report for the child after this decision.
     * @param reason the reason why the incarnation ended
     * @return the error, or {@code null} if there is no new one
     */
    default @Nullable String errorAfter(ExitReason reason) {
        if (this instanceof Park park) {
            return park.error();
        }
        if (reason instanceof ExitReason.Completed && this instanceof Restart) {
            return "its run method returned, and a permanent child is always restarted;"
                    + " set the restart mode to transient if the child may complete";
        }
        return (reason instanceof ExitReason.Failed failed) ? failed.error() : null;
    }

}
