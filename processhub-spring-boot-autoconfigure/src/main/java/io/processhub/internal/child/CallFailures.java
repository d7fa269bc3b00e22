package io.processhub.internal.child;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.runtime.LogRateLimiter;
import io.processhub.internal.type.ChildMethods;
import org.slf4j.Logger;

/**
 * Logs what children throw in calls, where it happens: the caller, perhaps on another
 * member, is told the text only.
 */
final class CallFailures {

    private static final Logger log = EscapingLogger.of(CallFailures.class);

    private static final LogRateLimiter repetitions = new LogRateLimiter();

    private CallFailures() {
    }

    static void log(ChildKey key, String method, Throwable thrown) {
        String more = repetitions.next(key, thrown, System.nanoTime());
        if (more == null) {
            return;
        }
        String what = method.equals(ChildMethods.RECEIVE) ? "a message" : method;
        try {
            log.warn("child {} failed in a call, {}{}", key, what, more, thrown);
        }
        catch (RuntimeException | Error unprintable) {
            log.warn("child {} failed in a call, {}{}: {}", key, what, more, FailureText.withCauses(thrown));
        }
    }

}
