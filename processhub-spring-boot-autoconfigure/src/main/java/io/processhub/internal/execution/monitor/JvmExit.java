package io.processhub.internal.execution.monitor;

import java.util.Arrays;
import java.util.Set;

import io.processhub.internal.support.thread.Threads;

/**
 * Detects a thread that is exiting the JVM or closing the application. Such a thread
 * waits for the shutdown to complete, so the shutdown must not wait for that thread.
 */
public final class JvmExit {

    /** The class that closes the application's hubs and waits for their children. */
    private static final String LIFECYCLE_CLASS = "io.processhub.internal.member.hub.HubLifecycle";

    private static final Set<String> SHUTDOWN_METHODS = Set.of("stop", "handOver", "stopAll");

    private JvmExit() {
    }

    public static boolean isCalledBy(Thread thread) {
        return Arrays.stream(Threads.workingFor(thread).getStackTrace()).anyMatch(JvmExit::isEnd);
    }

    private static boolean isEnd(StackTraceElement frame) {
        return frame.getClassName().equals(Runtime.class.getName()) && frame.getMethodName().equals("exit")
                || frame.getClassName().equals(LIFECYCLE_CLASS) && SHUTDOWN_METHODS.contains(frame.getMethodName());
    }

}
