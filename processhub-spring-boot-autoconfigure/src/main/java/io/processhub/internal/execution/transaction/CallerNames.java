package io.processhub.internal.execution.transaction;

import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.internal.storage.store.StoredMessage;

import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Names the callers outside a child, whose operations keep their order. A caller is a
 * thread. In a servlet request, it is that thread within that request, so that the
 * requests on a pooled thread do not depend on each other.
 */
public final class CallerNames {

    private static final boolean HAS_WEB = ClassUtils
        .isPresent("org.springframework.web.context.request.RequestContextHolder", CallerNames.class.getClassLoader());

    private static final String PREFIX = StoredMessage.CALLER_PREFIX + UUID.randomUUID() + "/";

    private static final long NO_REQUEST = 0;

    private CallerNames() {
    }

    /**
     * Return the current caller's name, which has {@link StoredMessage#CALLER_LENGTH}.
     */
    public static String current() {
        long request = HAS_WEB ? WebRequests.currentNumber() : NO_REQUEST;
        return PREFIX + HexFormat.of().toHexDigits(Thread.currentThread().threadId()) + "-"
                + HexFormat.of().toHexDigits(request);
    }

    /** Requires {@code spring-web}. */
    private static final class WebRequests {

        private static final String ATTRIBUTE = CallerNames.class.getName();

        private static final AtomicLong numbers = new AtomicLong();

        /**
         * A task that has received a request's attributes keeps its name when that
         * request ends.
         */
        private static final ThreadLocal<Map<RequestAttributes, Long>> KNOWN = ThreadLocal
            .withInitial(WeakHashMap::new);

        static long currentNumber() {
            RequestAttributes request = RequestContextHolder.getRequestAttributes();
            return (request != null) ? KNOWN.get().computeIfAbsent(request, WebRequests::numberOf) : NO_REQUEST;
        }

        /** A filter and the servlet have different objects for the same attributes. */
        private static long numberOf(RequestAttributes request) {
            try {
                if (request.getAttribute(ATTRIBUTE, RequestAttributes.SCOPE_REQUEST) instanceof Long known) {
                    return known;
                }
                long number = numbers.incrementAndGet();
                request.setAttribute(ATTRIBUTE, number, RequestAttributes.SCOPE_REQUEST);
                return number;
            }
            catch (IllegalStateException ex) {
                // The request has ended.
                return numbers.incrementAndGet();
            }
        }

    }

}
