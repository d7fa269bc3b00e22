package io.processhub.internal.child;

import java.util.Arrays;
import java.util.Set;

/**
 * Tells a thread that ends the JVM, or closes the application, from others. It waits for
 * all that happens then, so nobody must wait for it in turn.
 */
final class JvmExit {

    /** Closes the hubs of an application, and waits for their children. */
    private static final String CLOSER = "io.processhub.internal.hub.HubLifecycle";

    private static final Set<String> CLOSING = Set.of("stop", "handOver");

    private JvmExit() {
    }

    static boolean isCalledBy(Thread thread) {
        return Arrays.stream(thread.getStackTrace()).anyMatch(JvmExit::isEnd);
    }

    private static boolean isEnd(StackTraceElement frame) {
        return frame.getClassName().equals(Runtime.class.getName()) && frame.getMethodName().equals("exit")
                || frame.getClassName().equals(CLOSER) && CLOSING.contains(frame.getMethodName());
    }

}
