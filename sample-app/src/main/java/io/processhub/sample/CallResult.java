package io.processhub.sample;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * What one call of a monitor found.
 *
 * @param time when it began
 * @param status HTTP status, 0 if there was no answer
 * @param millis how long it took
 * @param error why there was no answer, in one line; null if there was one
 */
record CallResult(Instant time, int status, long millis, @Nullable String error) {

    /** An error may quote what a server has sent, which has any length. */
    static final int LONGEST_ERROR = 200;

    CallResult {
        if (error != null) {
            error = error.codePoints()
                .limit(LONGEST_ERROR)
                .map((character) -> Character.isISOControl(character) ? ' ' : character)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        }
    }

    /** Whether the monitored endpoint works. */
    boolean isUp() {
        return this.error == null && this.status < 400;
    }

}
