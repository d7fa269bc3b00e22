package io.processhub.internal.execution.mailbox;

import io.processhub.ChildStateException;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import org.slf4j.Logger;

/**
 * Logs exceptions that children throw during calls. The stack trace is logged on the
 * child's member, because the caller may be remote and receives only a description.
 */
final class CallFailures {

    private static final Logger log = EscapingLogger.of(CallFailures.class);

    private CallFailures() {
    }

    static void log(StateBinding.Child child, String method, Throwable thrown) {
        String what = method.equals(ChildMethods.RECEIVE) ? "a message" : method;
        String problem = (thrown instanceof ChildStateException) ? "could not read or write its state"
                : "threw an exception";
        String event = problem + " while handling " + what;
        if (!child.failures().isFirst(child.key(), child.type(), event, thrown)) {
            return;
        }
        try {
            log.warn("Child {} {}", child.key(), event, thrown);
        }
        catch (RuntimeException | Error unprintable) {
            log.warn("Child {} {}: {}", child.key(), event, FailureText.withCauses(thrown));
        }
    }

}
