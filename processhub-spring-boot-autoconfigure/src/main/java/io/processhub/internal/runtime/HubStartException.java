package io.processhub.internal.runtime;

import java.io.Serial;
import java.util.List;
import java.util.stream.Collectors;

import io.processhub.ProcessHubException;
import org.jspecify.annotations.Nullable;

/**
 * The application cannot start with its hub. Says what is wrong and what helps, which
 * Spring Boot reports instead of a stack trace.
 */
public final class HubStartException extends ProcessHubException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final String action;

    /**
     * What is wrong, and what helps.
     * @param problem a sentence that names the settings or classes that are to blame
     */
    public HubStartException(String problem, String action) {
        this(problem, action, null);
    }

    public HubStartException(String problem, String action, @Nullable Throwable cause) {
        super(problem, cause);
        this.action = action;
    }

    /** The same for several things that are wrong, each on a line of its own. */
    public static HubStartException listing(String problem, List<String> parts, String action) {
        return new HubStartException(problem + parts.stream()
            .map((part) -> System.lineSeparator() + "    - " + part)
            .collect(Collectors.joining("", ":", "")), action);
    }

    /** What helps. */
    public String action() {
        return this.action;
    }

}
