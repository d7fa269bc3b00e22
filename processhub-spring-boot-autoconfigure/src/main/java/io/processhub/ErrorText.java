package io.processhub;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds the exception message for an operation on many children from the first few
 * errors and the number of remaining ones.
 */
final class ErrorText {

    private static final int MAX_LISTED_ERRORS = 3;

    private ErrorText() {
    }

    static String of(String what, List<ChildError> errors) {
        String text = errors.stream()
            .limit(MAX_LISTED_ERRORS)
            .map(ChildError::message)
            .collect(Collectors.joining("; "));
        return errors.size() + ((errors.size() == 1) ? " child" : " children") + " not " + what + ": " + text
                + (errors.size() > MAX_LISTED_ERRORS ? "; and " + (errors.size() - MAX_LISTED_ERRORS) + " more" : "");
    }

}
