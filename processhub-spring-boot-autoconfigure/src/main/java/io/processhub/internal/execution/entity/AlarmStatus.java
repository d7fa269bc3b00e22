package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The condition of the alarms for which a member is responsible.
 *
 * @param overdue how long the oldest due alarm has waited for its first attempt
 * @param failing the number of due alarms whose last attempt failed
 * @param cause the most recent failure, if this member knows it
 */
public record AlarmStatus(Duration overdue, int failing, @Nullable String cause) {

    public static final AlarmStatus NONE = new AlarmStatus(Duration.ZERO, 0, null);

    private static final Duration TOLERATED_DELAY = Duration.ofSeconds(10);

    public AlarmStatus plus(AlarmStatus other) {
        return new AlarmStatus((this.overdue.compareTo(other.overdue) > 0) ? this.overdue : other.overdue,
                this.failing + other.failing, (this.cause != null) ? this.cause : other.cause);
    }

    /** Describe what needs an operator's attention, or return null if nothing does. */
    public @Nullable String problem() {
        List<String> sentences = new ArrayList<>();
        if (this.failing > 0) {
            sentences.add("Failed alarms that will be retried: " + this.failing + ".");
        }
        if (this.overdue.compareTo(TOLERATED_DELAY) > 0) {
            sentences.add("Alarms are up to " + this.overdue.toSeconds()
                    + " s late; check the store and processhub.max-concurrent-alarms.");
        }
        return sentences.isEmpty() ? null
                : String.join(" ", sentences) + ((this.cause != null) ? " Last failure: " + this.cause : "");
    }

}
