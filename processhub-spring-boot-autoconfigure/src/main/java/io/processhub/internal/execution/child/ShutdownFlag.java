package io.processhub.internal.execution.child;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Indicates that this member is shutting down. From then on, an exception from a child
 * does not count as a failure, because the beans that it uses may be closing. This class
 * is thread-safe.
 */
public final class ShutdownFlag {

    private final AtomicBoolean begun = new AtomicBoolean();

    /** Set the flag, and return whether this call was the first to do so. */
    public boolean begin() {
        return this.begun.compareAndSet(false, true);
    }

    /**
     * Return whether the flag is set or the JVM is exiting. Other shutdown hooks run
     * concurrently, and may close resources before the flag is set.
     */
    public boolean isShuttingDown() {
        return this.begun.get() || isJvmEnding();
    }

    /**
     * Return whether the JVM is exiting. The JDK has no API for this, but rejects the
     * removal of shutdown hooks once the shutdown has begun.
     */
    private static boolean isJvmEnding() {
        try {
            Runtime.getRuntime().removeShutdownHook(new Thread());
            return false;
        }
        catch (IllegalStateException ex) {
            return true;
        }
    }

}
