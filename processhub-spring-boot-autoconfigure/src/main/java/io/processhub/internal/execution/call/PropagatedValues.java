package io.processhub.internal.execution.call;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ThreadLocalAccessor;
import io.micrometer.context.integration.Slf4jThreadLocalAccessor;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Captures and restores thread-local values through Micrometer Context Propagation. Must
 * be used only if that library is on the classpath.
 */
final class PropagatedValues {

    /**
     * The key of Micrometer's current observation. It is not copied, because an
     * observation belongs to the thread that started it. The trace context is propagated
     * instead.
     */
    private static final String OBSERVATION = "micrometer.observation";

    /**
     * The text that identifies the keys of Spring Security's accessors. Their values are
     * not copied, because the security context holds credentials.
     * {@link CallerAuthentication} propagates the caller's identity instead, for both
     * local and remote calls.
     */
    private static final String SECURITY = "org.springframework.security.core.context.SecurityContext";

    /** The key of the MDC, which {@link CallerContext} copies as text. */
    private static final String MDC = Slf4jThreadLocalAccessor.KEY;

    private static final Logger log = EscapingLogger.of(PropagatedValues.class);

    private static final Set<Object> reportedKeys = ConcurrentHashMap.newKeySet();

    private PropagatedValues() {
    }

    /** Return the current thread's values by accessor key. */
    static Map<Object, Object> capture() {
        Map<Object, Object> values = new HashMap<>();
        for (ThreadLocalAccessor<?> accessor : ContextRegistry.getInstance().getThreadLocalAccessors()) {
            Object key = accessor.key();
            Object value = (key.equals(OBSERVATION) || key.toString().contains(SECURITY)) ? null : accessor.getValue();
            if (value != null) {
                values.put(key, value);
                if (!(value instanceof String) && !key.equals(MDC) && reportedKeys.add(key)) {
                    log.warn(
                            "The propagated context value '{}' is a {}, so it reaches a child only on the caller's own"
                                    + " member. Use a String to make it available on every member.",
                            key, value.getClass().getName());
                }
            }
        }
        return values;
    }

    /**
     * Set the given values on the current thread. They never have to be cleared, because
     * the thread executes only one call.
     */
    static void set(Map<Object, Object> values) {
        if (!values.isEmpty()) {
            for (ThreadLocalAccessor<?> accessor : ContextRegistry.getInstance().getThreadLocalAccessors()) {
                Object value = values.getOrDefault(accessor.key(), values.get(accessor.key().toString()));
                if (value != null) {
                    set(accessor, value);
                }
            }
        }
    }

    /**
     * Set a value. The cast is safe because the value was captured under the accessor's
     * key.
     */
    @SuppressWarnings("unchecked")
    private static <V> void set(ThreadLocalAccessor<V> accessor, Object value) {
        accessor.setValue((V) value);
    }

}
