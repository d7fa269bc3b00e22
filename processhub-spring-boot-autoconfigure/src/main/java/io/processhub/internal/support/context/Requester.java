package io.processhub.internal.support.context;

import java.util.Optional;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Identifies on whose behalf a thread makes requests to a hub, so that the log and a
 * child's ending can name it.
 *
 * @param name a description such as {@code source tenants}
 * @param operator the user of the endpoint, if the requester is one
 */
public record Requester(String name, @Nullable String operator) {

    /** Run an action on behalf of this requester. */
    public <T> T run(Supplier<T> action) {
        Requester outer = ThreadContext.current().requester();
        ThreadContext.current().withRequester(this).bind();
        try {
            return action.get();
        }
        finally {
            ThreadContext.current().withRequester(outer).bind();
        }
    }

    /** Return the current requester, or empty if it is the application itself. */
    public static Optional<Requester> current() {
        return Optional.ofNullable(ThreadContext.current().requester());
    }

}
