package io.processhub.internal.mailbox;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogRateLimiter;
import io.processhub.internal.type.ChildMethods;
import org.slf4j.Logger;

/**
 * Logs exceptions that children throw during calls. The stack trace is logged on the
 * child's member, because the caller may be remote and receives only a description.
 */
final class CallFailures {

    private static final Logger log = EscapingLogger.of(CallFailures.class);

    private static final LogRateLimiter rateLimiter = new LogRateLimiter();

    private CallFailures() {
    }

    static void log(ChildKey key, String method, Throwable thrown) {
        String more = rateLimiter.next(key, thrown, System.nanoTime());
        if (more == null) {
            return;
        }
        String what = method.equals(ChildMethods.RECEIVE) ? "a message" : method;
        String problem = (thrown instanceof ChildStateException) ? "could not read or write its state"
                : "threw an exception";
        try {
            log.warn("Child {} {} while handling {}{}", key, problem, what, more, thrown);
        }
        catch (RuntimeException | Error unprintable) {
            log.warn("Child {} {} while handling {}{}: {}", key, problem, what, more, FailureText.withCauses(thrown));
        }
    }

}
