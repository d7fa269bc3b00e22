package io.processhub.internal.feature.message;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The headers that identify a trace in Spring Boot's propagation formats, W3C and B3.
 * They are listed because a propagator does not distinguish them from its baggage, which
 * the receiver still needs.
 */
final class TraceHeaders {

    private static final Set<String> NAMES = Set.of("traceparent", "tracestate", "b3", "x-b3-traceid", "x-b3-spanid",
            "x-b3-parentspanid", "x-b3-sampled", "x-b3-flags");

    private TraceHeaders() {
    }

    /** Return a copy of a context with which the receiver starts a new trace. */
    static Map<String, String> withoutTrace(Map<String, String> context) {
        Map<String, String> rest = new HashMap<>(context);
        rest.keySet().removeIf((name) -> NAMES.contains(name.toLowerCase(Locale.ROOT)));
        return rest;
    }

}
