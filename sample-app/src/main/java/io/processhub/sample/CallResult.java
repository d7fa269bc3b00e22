package io.processhub.sample;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The result of one check.
 *
 * @param time when the check began
 * @param status the HTTP status, or 0 if there was no response
 * @param millis the duration of the check
 * @param error why there was no response, or {@code null} if there was one
 */
public record CallResult(Instant time, int status, long millis, @Nullable String error) {

    /**
     * The length to which errors are truncated, because they may quote server output of
     * any length.
     */
    static final int MAX_ERROR_LENGTH = 200;

    static String shortened(String error) {
        return (error.codePointCount(0, error.length()) <= MAX_ERROR_LENGTH) ? error
                : error.substring(0, error.offsetByCodePoints(0, MAX_ERROR_LENGTH));
    }

    boolean isUp() {
        return this.error == null && this.status < 400;
    }

}
