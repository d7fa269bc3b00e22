package io.processhub;

import java.io.Serial;

import org.jspecify.annotations.Nullable;

/** Base class of the exceptions that are thrown when a hub operation fails. */
public class ProcessHubException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception with the given message.
     * @param message the detail message
     */
    public ProcessHubException(String message) {
        super(message);
    }

    /**
     * Create an exception with the given message and cause.
     * @param message the detail message
     * @param cause the cause, or {@code null} if there is none
     */
    public ProcessHubException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

}
