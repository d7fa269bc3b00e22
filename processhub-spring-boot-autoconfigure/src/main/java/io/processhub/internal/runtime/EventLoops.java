package io.processhub.internal.runtime;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.internal.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.util.ClassUtils;

/**
 * Reports operations that block one of Reactor's non-blocking threads, such as an event
 * loop of WebFlux.
 */
public final class EventLoops {

    private static final Logger log = EscapingLogger.of(EventLoops.class);

    private static final String MARKER = "reactor.core.scheduler.NonBlocking";

    private static final @Nullable Class<?> NON_BLOCKING = ClassUtils.isPresent(MARKER,
            EventLoops.class.getClassLoader()) ? ClassUtils.resolveClassName(MARKER, EventLoops.class.getClassLoader())
                    : null;

    private static final Set<String> reported = ConcurrentHashMap.newKeySet();

    private EventLoops() {
    }

    public static boolean mayBlock() {
        return NON_BLOCKING == null || !NON_BLOCKING.isInstance(Thread.currentThread());
    }

    /** Log one warning for a blocking method if the current thread must not block. */
    public static void warnIfBlocked(Class<?> api, String method) {
        if (!mayBlock() && reported.add(api.getName() + "." + method)) {
            log.warn(
                    "{}.{} blocks the non-blocking thread {}, which delays unrelated requests. Run it on Schedulers.boundedElastic()"
                            + " or Dispatchers.IO, or declare a child's method to return Mono or to suspend. This warning is logged once for each method.",
                    api.getSimpleName(), method, Thread.currentThread().getName(),
                    new IllegalStateException("Location of the blocking call"));
        }
    }

}
