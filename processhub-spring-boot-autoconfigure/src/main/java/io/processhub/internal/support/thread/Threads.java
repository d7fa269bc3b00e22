package io.processhub.internal.support.thread;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Collectors;

/**
 * Creates the threads on which application code may run. They inherit no thread-local
 * values: the creating thread is often an unrelated caller, and its tenant or security
 * context must not leak into them.
 */
public record Threads(String name, boolean virtual) implements ThreadFactory {

    /** The thread for which each thread waits in {@link #runAndWait}. */
    private static final Map<Thread, Thread> DELEGATES = new ConcurrentHashMap<>();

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

    /**
     * Run a task on a new thread in place of the current one, so that it leaves no
     * thread-local values. The task receives the current thread's interrupts.
     */
    public void runAndWait(Runnable task) {
        Thread delegate = start(task);
        DELEGATES.put(Thread.currentThread(), delegate);
        while (delegate.isAlive()) {
            try {
                delegate.join();
            }
            catch (InterruptedException ex) {
                delegate.interrupt();
            }
        }
        DELEGATES.remove(Thread.currentThread());
    }

    /** Run a task on this thread. An interrupt ends the task, and remains set. */
    public static void runUntilInterrupted(BlockingTask task) {
        try {
            task.run();
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** Return the thread that does a thread's work, which is usually that thread. */
    public static Thread workingFor(Thread thread) {
        return DELEGATES.getOrDefault(thread, thread);
    }

    /** Format the current stack trace of a thread. */
    public static String stack(Thread thread) {
        return Arrays.stream(workingFor(thread).getStackTrace())
            .map((frame) -> "\tat " + frame)
            .collect(Collectors.joining("\n"));
    }

    /** A task that may wait. */
    public interface BlockingTask {

        void run() throws InterruptedException;

    }

}
