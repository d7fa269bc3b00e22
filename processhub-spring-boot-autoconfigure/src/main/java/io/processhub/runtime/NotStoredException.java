package io.processhub.runtime;

import java.io.Serial;

/**
 * Thrown when the durable store rejects a change or is unavailable, and it is certain
 * that nothing was changed.
 */
public final class NotStoredException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception.
     * @param message the detail message
     */
    public NotStoredException(String message) {
        super(message);
    }

}
