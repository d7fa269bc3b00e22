package io.processhub.internal.execution.mailbox;

import java.util.ArrayList;
import java.util.List;

/**
 * Describes the failure of a message without the application's values, so that any
 * operator may see it.
 *
 * @param text only the hub's own words, and the names of classes, methods and types
 */
public record FailureSummary(String text, boolean timedOut) {

    private static final int MAX_CAUSES = 10;

    static FailureSummary of(Throwable thrown) {
        if (thrown instanceof MessageTimeoutException) {
            return new FailureSummary(String.valueOf(thrown.getMessage()), true);
        }
        List<String> classes = new ArrayList<>();
        for (Throwable cause = thrown; cause != null && classes.size() < MAX_CAUSES; cause = cause.getCause()) {
            classes.add(cause.getClass().getName());
        }
        return new FailureSummary("The attempt failed with " + String.join(", caused by ", classes), false);
    }

}
