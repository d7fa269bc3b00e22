package io.processhub.sample.input;

import java.io.Serial;

/** Thrown when a request is invalid. The request has had no effect. */
public final class InvalidInputException extends IllegalArgumentException {

    @Serial
    private static final long serialVersionUID = 1L;

    public InvalidInputException(String message) {
        super(message);
    }

}
