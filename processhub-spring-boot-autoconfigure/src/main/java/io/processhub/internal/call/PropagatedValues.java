package io.processhub.internal.call;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ThreadLocalAccessor;
import io.processhub.internal.runtime.EscapingLogger;
import org.slf4j.Logger;

/** What Micrometer's context propagation knows of a thread; only if it is there. */
final class PropagatedValues {

    /** Travels as a trace: an observation belongs to the thread that has begun it. */
    private static final String OBSERVATION = "micrometer.observation";

    /**
     * Part of the keys of Spring Security's accessors. Its context holds credentials, and
     * {@link CallerAuthentication} replaces it for local and remote calls alike.
     */
    private static final String SECURITY = "org.springframework.security.core.context.SecurityContext";

    /** The MDC, which {@link CallerContext} copies as text. */
    private static final String MDC = "slf4j";

    private static final Logger log = EscapingLogger.of(PropagatedValues.class);

    private static final Set<Object> reportedKeys = ConcurrentHashMap.newKeySet();

    private PropagatedValues() {
    }

    /** Values of this thread by their keys. */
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

    /** Give these values to the current thread, which executes only one call. */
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

    /** What was captured under a key has the type of whoever reads that key. */
    @SuppressWarnings("unchecked")
    private static <V> void set(ThreadLocalAccessor<V> accessor, Object value) {
        accessor.setValue((V) value);
    }

}
