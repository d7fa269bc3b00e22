package io.processhub.internal.support.thread;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.util.ClassUtils;

/**
 * Reports operations that block one of Reactor's non-blocking threads, such as an event
 * loop of WebFlux. A client's callback is also reported on Netty's threads.
 */
public final class EventLoops {

    private static final Logger log = EscapingLogger.of(EventLoops.class);

    private static final @Nullable Class<?> NON_BLOCKING = find("reactor.core.scheduler.NonBlocking");

    private static final @Nullable Class<?> NETTY_THREAD = find("io.netty.util.concurrent.FastThreadLocalThread");

    private static final Set<String> reported = ConcurrentHashMap.newKeySet();

    private EventLoops() {
    }

    private static @Nullable Class<?> find(String name) {
        ClassLoader loader = EventLoops.class.getClassLoader();
        return ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : null;
    }

    public static boolean mayBlock() {
        return NON_BLOCKING == null || !NON_BLOCKING.isInstance(Thread.currentThread());
    }

    /** Log one warning for a callback that makes an event loop wait. */
    public static void warnIfCallbackWaits(Class<?> listener, String method) {
        boolean eventLoop = !mayBlock() || NETTY_THREAD != null && NETTY_THREAD.isInstance(Thread.currentThread());
        if (eventLoop && reported.add(listener.getName() + "." + method)) {
            log.warn(
                    "The callback {}.{} blocks the non-blocking thread {}, which delays unrelated connections. Declare it to return a"
                            + " CompletionStage, and stop reading from the socket until that completes. This warning is logged once for each method.",
                    listener.getSimpleName(), method, Thread.currentThread().getName(),
                    new IllegalStateException("Location of the blocking call"));
        }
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
