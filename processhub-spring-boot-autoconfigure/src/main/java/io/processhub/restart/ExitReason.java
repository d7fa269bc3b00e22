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
     * @param unreadable whether the child could not start because its stored arguments or
     * state could not be read, or its state could not be saved. Even a temporary child
     * then gets another attempt.
     */
    record Failed(String error, boolean unreadable) implements ExitReason {

        /**
         * Create the reason for a failure of the child itself.
         * @param error the type and message of the exception
         */
        public Failed(String error) {
            this(error, false);
        }

    }

}
