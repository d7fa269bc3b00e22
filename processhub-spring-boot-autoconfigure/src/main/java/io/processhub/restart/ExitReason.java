package io.processhub.restart;

/** The reason why an incarnation of a child ended. */
public sealed interface ExitReason {

    /** The child was asked to stop. */
    record Stopped() implements ExitReason {
    }

    /** The child's {@code run} method returned. */
    record Completed() implements ExitReason {
    }

    /**
     * The child threw an exception, or its bean could not be created.
     *
     * @param error the type and message of the exception
     */
    record Failed(String error) implements ExitReason {
    }

}
