package io.processhub.sample.input;

import java.io.Serial;

/** A caller sent something that cannot be meant. Nothing was done. */
public final class InvalidInputException extends IllegalArgumentException {

    @Serial
    private static final long serialVersionUID = 1L;

    public InvalidInputException(String message) {
        super(message);
    }

}
