package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * The latest value that a child's work has {@linkplain ChildWork#publishProgress
 * published}, and whether that work is still running.
 *
 * @param <P> the type of the value
 * @param workId identifies the execution; each attempt of a message has its own ID
 * @param status whether the work is running, or how it has ended
 * @param value the latest value, or {@code null} if the work has cleared it, or if it
 * could not be converted to the watcher's type or transferred, which the hub logs
 */
public record ChildProgress<P>(String workId, Status status, @Nullable P value) {

    /** Whether work is running, or how it has ended. */
    public enum Status {

        /** The work has not ended. */
        RUNNING,

        /** The method has returned, and its changes are committed. */
        COMPLETED,

        /**
         * The method has thrown an exception, or its commit has failed. A message or an
         * alarm may be attempted again.
         */
        FAILED,

        /**
         * The method has failed after its message was canceled, replaced or discarded.
         * The message is not attempted again.
         */
        CANCELED,

        /**
         * The outcome is unknown, for example because the work's member is no longer
         * reachable. See {@code docs/reference/template.md}.
         */
        LOST

    }

}
