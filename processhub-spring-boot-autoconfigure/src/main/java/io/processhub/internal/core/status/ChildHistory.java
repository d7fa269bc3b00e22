package io.processhub.internal.core.status;

import java.util.List;

import io.processhub.ChildKey;

/**
 * What one member knows about the runs of a child, for display only. Times are in
 * milliseconds since 1970, or 0 if they do not apply.
 *
 * @param nextStart when the delay before the latest restart ends
 * @param failures the latest failures on that member, newest first
 */
public record ChildHistory(ChildKey key, long runningSince, long nextStart, List<Failure> failures,
        long lastHeartbeat) {

    /** How many failures of a child are retained and shown. */
    public static final int MAX_FAILURES = 5;

    /**
     * One failure.
     *
     * @param startId distinguishes the child from earlier ones with the same ID
     */
    public record Failure(long startId, long at, String error) {
    }

}
