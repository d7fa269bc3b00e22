package io.processhub.internal.child;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Whether this member is about to leave. What its children throw from then on is no
 * failure of theirs: what they use may be closing. Safe for many threads.
 */
public final class ShutdownFlag {

    private final AtomicBoolean begun = new AtomicBoolean();

    /** Answers whether this is the first one to say so. */
    public boolean begin() {
        return this.begun.compareAndSet(false, true);
    }

    /** Also when the JVM ends, whose hooks close things side by side. */
    public boolean isUnderWay() {
        return this.begun.get() || isJvmEnding();
    }

    /** There is no question for it, but hooks cannot be taken away any more. */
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
