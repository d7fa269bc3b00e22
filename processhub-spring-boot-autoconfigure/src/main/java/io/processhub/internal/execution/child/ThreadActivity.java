package io.processhub.internal.execution.child;

import java.util.Arrays;
import java.util.List;

import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.support.thread.Threads;

/**
 * Classifies what a thread is doing, based on its stack trace. An interrupt is safe only
 * while the thread is idle. If a virtual thread is blocked on a socket, an interrupt
 * closes that socket. If a thread is computing, the interrupt remains pending and aborts
 * its next I/O operation.
 */
enum ThreadActivity {

    /** In an interruptible sleep or wait. */
    IDLE,

    /** In I/O, or waiting for a connection or for the response to a request. */
    IO,

    /** Computing, or in a wait that cannot be interrupted. */
    BUSY;

    /** Class name prefixes of runtime code that waits on behalf of its caller. */
    private static final List<String> RUNTIME = List.of("java.", "javax.", "jdk.", "sun.",
            "reactor.core.publisher.Blocking");

    private static final List<String> JDK_IO = List.of("sun.nio.", "sun.net.", "java.net.", "jdk.internal.net.");

    /**
     * Class name prefixes of connection pools and clients that park their caller while
     * another thread does the I/O.
     */
    private static final List<String> CLIENTS = List.of("com.zaxxer.hikari.", "org.apache.commons.pool2.",
            "org.apache.tomcat.jdbc.", "oracle.ucp.", "org.postgresql.", "org.springframework.http.client.",
            "org.apache.hc.", "org.eclipse.jetty.client.", "okhttp3.", "io.grpc.", "io.lettuce.", "com.mongodb.",
            "com.datastax.", "org.apache.kafka.clients.producer.", "reactor.core.publisher.Mono",
            ChildMailbox.class.getName());

    static ThreadActivity of(Thread owner) {
        Thread thread = Threads.workingFor(owner);
        StackTraceElement[] stack = thread.getStackTrace();
        boolean parked = stack.length > 0 && isParked(stack[0]);
        for (StackTraceElement frame : stack) {
            if (isIn(JDK_IO, frame)) {
                return isAccepting(stack) ? IDLE : IO;
            }
            if (!isIn(RUNTIME, frame)) {
                if (isIn(CLIENTS, frame)) {
                    return IO;
                }
                break;
            }
            parked &= !isUninterruptible(frame);
        }
        // Recheck the state, because the thread may have woken while its stack was read.
        Thread.State state = thread.getState();
        return (parked && (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING)) ? IDLE : BUSY;
    }

    private static boolean isParked(StackTraceElement top) {
        String method = top.getMethodName();
        return isIn(RUNTIME, top)
                && (method.startsWith("park") || method.startsWith("sleep") || method.startsWith("wait"));
    }

    private static boolean isUninterruptible(StackTraceElement frame) {
        String method = frame.getMethodName();
        return method.equals("lock") || method.endsWith("Uninterruptibly")
                || method.equals("join") && !frame.getClassName().equals(Thread.class.getName());
    }

    /**
     * Return whether the thread waits for an incoming connection. That counts as idle,
     * because no request is in progress.
     */
    private static boolean isAccepting(StackTraceElement[] stack) {
        return Arrays.stream(stack).anyMatch((frame) -> isIn(JDK_IO, frame) && frame.getMethodName().equals("accept"));
    }

    private static boolean isIn(List<String> prefixes, StackTraceElement frame) {
        return prefixes.stream().anyMatch(frame.getClassName()::startsWith);
    }

}
