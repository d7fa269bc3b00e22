package io.processhub.internal.execution.call;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.CurrentChild;
import io.processhub.internal.execution.mailbox.ChildObserver;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

import org.springframework.util.ClassUtils;

/**
 * A {@link ChildObserver} decorator that propagates the caller's thread-local values to
 * the child's method. These are the MDC, values registered with Micrometer Context
 * Propagation and, optionally, the authentication. Strings are also sent to other
 * members. Other objects are available only within the caller's JVM.
 */
public final class CallerContext implements ChildObserver {

    private static final String LOG = "log:";

    private static final String TEXT = "text:";

    private static final String OBJECTS = "objects";

    private static final boolean CONTEXT_PROPAGATION_PRESENT = ClassUtils
        .isPresent("io.micrometer.context.ContextRegistry", CallerContext.class.getClassLoader());

    /** The delegate. */
    private final ChildObserver observer;

    /** Whether the caller's name and authorities are propagated. */
    private final boolean authenticates;

    /**
     * The propagated objects of each call from this JVM, kept until the call completes.
     */
    private final Map<String, Map<Object, Object>> localObjects = new ConcurrentHashMap<>();

    /** Distinguishes this member's calls from those of other members. */
    private final UUID id = UUID.randomUUID();

    /** The counter that generates the keys of {@code localObjects}. */
    private final AtomicLong calls = new AtomicLong();

    public CallerContext(ChildObserver observer, boolean authenticates) {
        this.observer = observer;
        this.authenticates = authenticates;
    }

    @Override
    public @Nullable EndCallback begin(String hubId, LifecycleStep step, ChildSpec spec) {
        return this.observer.begin(hubId, step, spec);
    }

    @Override
    public @Nullable ObservedCall send(String hubId, ChildKey key, String method) {
        Map<String, String> log = MDC.getCopyOfContextMap();
        if (log != null) {
            log.remove(CurrentChild.MDC_KEY);
        }
        Map<Object, Object> objects = CONTEXT_PROPAGATION_PRESENT ? PropagatedValues.capture() : Map.of();
        ObservedCall observed = this.observer.send(hubId, key, method);
        if ((log == null || log.isEmpty()) && objects.isEmpty() && !this.authenticates) {
            return observed;
        }
        Map<String, String> texts = new HashMap<>();
        if (log != null) {
            log.forEach((name, value) -> put(texts, LOG + name, value));
        }
        objects.forEach((name, value) -> put(texts, TEXT + name, (value instanceof String text) ? text : null));
        if (this.authenticates) {
            CallerAuthentication.capture(texts);
        }
        if (observed != null) {
            texts.putAll(observed.context());
        }
        String call = this.id + "-" + this.calls.incrementAndGet();
        if (!objects.isEmpty()) {
            this.localObjects.put(call, objects);
            texts.put(OBJECTS, call);
        }
        return new ObservedCall(texts, (failure) -> {
            this.localObjects.remove(call);
            end(observed, failure);
        });
    }

    private static void put(Map<String, String> texts, String name, @Nullable String value) {
        if (value != null) {
            texts.put(name, value);
        }
    }

    private static void end(@Nullable ObservedCall observed, @Nullable Throwable failure) {
        if (observed != null) {
            observed.ending().end(failure);
        }
    }

    @Override
    public @Nullable EndCallback handle(String hubId, ChildSpec spec, String method, Map<String, String> context) {
        if (context.isEmpty()) {
            return this.observer.handle(hubId, spec, method, context);
        }
        // Nothing has to be restored, because the thread ends with this call.
        context.forEach((name, value) -> {
            if (name.startsWith(LOG)) {
                MDC.put(name.substring(LOG.length()), value);
            }
        });
        if (CONTEXT_PROPAGATION_PRESENT) {
            PropagatedValues.set(values(context));
        }
        if (this.authenticates) {
            CallerAuthentication.apply(context);
        }
        // Invoke the delegate last, because it may put its own trace IDs into the MDC.
        return this.observer.handle(hubId, spec, method, context);
    }

    private Map<Object, Object> values(Map<String, String> context) {
        Map<Object, Object> objects = this.localObjects.get(context.getOrDefault(OBJECTS, ""));
        if (objects != null) {
            return objects;
        }
        Map<Object, Object> texts = new HashMap<>();
        context.forEach((name, value) -> {
            if (name.startsWith(TEXT)) {
                texts.put(name.substring(TEXT.length()), value);
            }
        });
        return texts;
    }

}
