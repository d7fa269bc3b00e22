package io.processhub.sample;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * What one call of a monitor found.
 *
 * @param time when it began
 * @param status HTTP status, 0 if there was no answer
 * @param millis how long it took
 * @param error why there was no answer, null if there was one
 */
public record CallResult(Instant time, int status, long millis, @Nullable String error) {

    /** An error may quote what a server has sent, which has any length. */
    static final int LONGEST_ERROR = 200;

    /** What is kept of a new error. */
    static String shortened(String error) {
        return (error.codePointCount(0, error.length()) <= LONGEST_ERROR) ? error
                : error.substring(0, error.offsetByCodePoints(0, LONGEST_ERROR));
    }

    /** Whether the monitored endpoint works. */
    boolean isUp() {
        return this.error == null && this.status < 400;
    }

}
