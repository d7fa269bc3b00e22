package io.processhub.internal.core.status;

import org.jspecify.annotations.Nullable;

/**
 * Why a member has not proved itself.
 *
 * @param reason what it is waiting for. The text contains none of the application's data.
 * @param error the latest error of a borrowed child or of a source, if any
 * @param halted whether it needs attention, because a trial has failed or cannot continue
 */
public record ProbationStatus(String reason, @Nullable String error, boolean halted) {

    /** Return the status of a member for which nothing has gone wrong. */
    public static ProbationStatus waiting(String reason) {
        return new ProbationStatus(reason, null, false);
    }

    /** Combine two reasons. */
    public ProbationStatus and(ProbationStatus other) {
        return new ProbationStatus(this.reason + " " + other.reason, (this.error != null) ? this.error : other.error,
                this.halted || other.halted);
    }

    /** Return the reason, followed by the error. */
    public String describe() {
        return (this.error != null) ? this.reason + " Last error: " + this.error : this.reason;
    }

}
