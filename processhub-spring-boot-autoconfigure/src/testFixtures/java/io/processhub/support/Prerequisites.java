package io.processhub.support;

import org.opentest4j.TestAbortedException;

/**
 * Skips a test whose database or tool is missing, or fails it if {@code CI} is
 * {@code true}.
 */
public final class Prerequisites {

    private Prerequisites() {
    }

    public static void require(boolean present, String message) {
        if (!present) {
            throw missing(message);
        }
    }

    public static RuntimeException missing(String message) {
        return Boolean.parseBoolean(System.getenv("CI")) ? new IllegalStateException(message)
                : new TestAbortedException(message);
    }

}
