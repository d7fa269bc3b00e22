package io.processhub.internal.runtime;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Identifies on whose behalf the current thread makes requests to a hub, so that a stop
 * can be attributed.
 */
public final class Requester {

    private static final ScopedValue<String> CURRENT = ScopedValue.newInstance();

    private Requester() {
    }

    /** Run an action on behalf of a requester such as {@code source tenants}. */
    public static <T> T runAs(String requester, Supplier<T> action) {
        return ScopedValue.where(CURRENT, requester).call(action::get);
    }

    /** Return the current requester, or empty if it is the application itself. */
    public static Optional<String> current() {
        return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
    }

}
