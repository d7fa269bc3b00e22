package io.processhub.internal.core.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of the latest poll of a child source.
 *
 * @param problem what keeps the source's result from being applied, if anything
 * @param failedPolls how many polls in a row have failed
 * @param returned how many children the last successful poll has returned
 * @param missing how many children the source omits that are not paused or stopped yet
 * @param kept how many children are paused because the source omits them
 * @param keptFor how long they keep their states
 * @param rejected how many rows could not be applied
 * @param rejections the errors of the first few of those rows
 */
public record SourceStatus(@Nullable String problem, int failedPolls, int returned, int missing, int kept,
        Duration keptFor, int rejected, List<String> rejections) {

    /** The status of a source that has not been polled. */
    public static final SourceStatus NONE = new SourceStatus(null, 0, 0, 0, 0, Duration.ZERO, 0, List.of());

    /**
     * A source with at most this many children may remove any share of them at once. With
     * so few children, a large share does not suggest a wrong result.
     */
    private static final int SMALL_SET = 10;

    /** Return whether so many children are missing that a poll's result may be wrong. */
    public static boolean areTooMany(long missing, int total, double maxShare) {
        return total > SMALL_SET && missing > maxShare * total;
    }

    /** Describe what an operator should know, if anything. */
    public Optional<String> describe() {
        List<String> parts = new ArrayList<>();
        if (this.problem != null) {
            parts.add(this.problem);
        }
        if (this.rejected > 0) {
            parts.add("Rejected rows (" + this.rejected + "): " + String.join("; ", this.rejections));
        }
        if (this.kept > 0) {
            parts.add("The source omits " + this.kept + ((this.kept == 1) ? " child" : " children")
                    + ", which the hub has paused and keeps for " + this.keptFor.toSeconds()
                    + " s (processhub.sources.keep-removed)");
        }
        return Optional.of(String.join(". ", parts)).filter((text) -> !text.isEmpty());
    }

}
