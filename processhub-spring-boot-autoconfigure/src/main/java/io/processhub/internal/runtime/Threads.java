package io.processhub.internal.runtime;

import java.util.Arrays;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;

/**
 * Creates the threads on which application code may run. They inherit no thread-local
 * values: the creating thread is often an unrelated caller, and its tenant or security
 * context must not leak into them.
 */
public final class Threads implements ThreadFactory {

    private final String name;

    private final boolean virtual;

    private Threads(String name, boolean virtual) {
        this.name = name;
        this.virtual = virtual;
    }

    /** Return a factory of virtual threads with this name. */
    public static Threads virtual(String name) {
        return new Threads(name, true);
    }

    /** Return a factory of platform daemon threads with this name. */
    public static Threads platform(String name) {
        return new Threads(name, false);
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread.Builder builder = this.virtual ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
        Thread thread = builder.name(this.name).inheritInheritableThreadLocals(false).unstarted(task);
        // Without inheritance the JDK uses the system class loader, which cannot see the
        // classes in an executable jar.
        thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
        return thread;
    }

    /** Run a task on a new thread. */
    public Thread start(Runnable task) {
        Thread thread = newThread(task);
        thread.start();
        return thread;
    }

    /** Format the current stack trace of a thread. */
    public static String stack(Thread thread) {
        return Arrays.stream(thread.getStackTrace()).map((frame) -> "\tat " + frame).collect(Collectors.joining("\n"));
    }

}
