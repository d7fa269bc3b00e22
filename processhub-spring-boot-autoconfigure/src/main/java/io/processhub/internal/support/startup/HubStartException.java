package io.processhub.internal.support.startup;

import java.io.Serial;
import java.util.List;
import java.util.stream.Collectors;

import io.processhub.ProcessHubException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the application cannot start its hub. It carries a description of the
 * problem and a suggested action, which Spring Boot reports instead of a stack trace.
 */
public final class HubStartException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final String action;

    /**
     * Create an exception with a problem and a suggested action.
     * @param problem a sentence that names the responsible properties or classes
     * @param action how to fix the problem
     */
    public HubStartException(String problem, String action) {
        this(problem, action, null);
    }

    public HubStartException(String problem, String action, @Nullable Throwable cause) {
        super(problem, cause);
        this.action = action;
    }

    /** Create an exception that lists several problems, one per line. */
    public static HubStartException listing(String problem, List<String> parts, String action) {
        return new HubStartException(problem + parts.stream()
            .map((part) -> System.lineSeparator() + "    - " + part)
            .collect(Collectors.joining("", ":", "")), action);
    }

    /** Return the suggested action. */
    public String action() {
        return this.action;
    }

}
