package io.processhub.sample.input;

import java.io.Serial;
import java.util.List;

/** Thrown when a request is invalid. The request has had no effect. */
public final class InvalidInputException extends IllegalArgumentException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final List<String> faults;

    public InvalidInputException(String message) {
        this(List.of(message));
    }

    /** Create an exception whose message has a line for each fault. */
    InvalidInputException(List<String> faults) {
        super(String.join("\n", faults));
        this.faults = List.copyOf(faults);
    }

    List<String> faults() {
        return this.faults;
    }

}
