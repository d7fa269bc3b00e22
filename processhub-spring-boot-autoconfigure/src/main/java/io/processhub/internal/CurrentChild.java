package io.processhub.internal;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Tells application code and its log which child a thread runs for. Only the hub's own
 * threads are marked, and they end with the child's code, so nothing is restored.
 */
public final class CurrentChild {

    public static final String MDC_KEY = "processhub.child";

    private static final ThreadLocal<@Nullable ChildContext<?>> CONTEXT = new ThreadLocal<>();

    private CurrentChild() {
    }

    public static @Nullable ChildContext<?> get() {
        return CONTEXT.get();
    }

    public static void set(ChildKey key, @Nullable ChildContext<?> context) {
        CONTEXT.set(context);
        MDC.put(MDC_KEY, key.value());
    }

}
