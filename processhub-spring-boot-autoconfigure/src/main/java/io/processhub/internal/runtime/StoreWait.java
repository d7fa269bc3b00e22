package io.processhub.internal.runtime;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Marks a thread that waits for a read or write of the hub's own, or for the connection
 * of a transaction that includes one, so that the delay is not attributed to a child's
 * method. A wait must not enclose a child's code.
 */
public final class StoreWait implements AutoCloseable {

    private static final Set<Thread> WAITING = ConcurrentHashMap.newKeySet();

    private final Thread thread = Thread.currentThread();

    private final boolean outermost;

    private StoreWait(boolean outermost) {
        this.outermost = outermost;
    }

    /** Mark the current thread until the result is closed. */
    public static StoreWait begin() {
        return new StoreWait(WAITING.add(Thread.currentThread()));
    }

    public static boolean isWaiting(Thread thread) {
        return WAITING.contains(thread);
    }

    @Override
    public void close() {
        if (this.outermost) {
            WAITING.remove(this.thread);
        }
    }

}
