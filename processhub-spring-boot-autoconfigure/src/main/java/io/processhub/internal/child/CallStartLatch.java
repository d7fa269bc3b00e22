package io.processhub.internal.child;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.processhub.internal.type.ChildMethods;
import org.jspecify.annotations.Nullable;

/**
 * Whether a child has come as far as to take calls: what it has set before it asks for
 * the first time whether it may go on, its methods may rely on. Some never ask, and are
 * ready after a while. Safe for many threads.
 */
final class CallStartLatch {

    /** For children that do not ask whether they may go on. */
    private static final Duration LONGEST = Duration.ofSeconds(1);

    /** The same, if it is known that those of this type do not. */
    private static final Duration LONGEST_IN_SILENCE = Duration.ofMillis(10);

    private @Nullable ChildMethods methods;

    /** When it is ready at the latest, by {@link System#nanoTime()}; null if it is. */
    private @Nullable Long readyBy;

    private boolean closed;

    /** Spares a child that asks often the lock. */
    private volatile boolean asked;

    /** It is about to run. Before, calls wait for nothing. */
    synchronized void expect(ChildMethods methods) {
        this.methods = methods;
        this.readyBy = System.nanoTime() + (methods.isSilent() ? LONGEST_IN_SILENCE : LONGEST).toNanos();
        this.asked = false;
    }

    /** It asks whether it may go on. */
    void asks() {
        if (!this.asked) {
            this.asked = true;
            ready();
        }
    }

    private synchronized void ready() {
        this.readyBy = null;
        if (this.methods != null) {
            this.methods.setSilent(false);
        }
        notifyAll();
    }

    /** Waits until it is ready, or has to end. */
    synchronized void await() throws InterruptedException {
        while (this.readyBy != null && !this.closed) {
            long left = this.readyBy - System.nanoTime();
            if (left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            else {
                this.readyBy = null;
                if (this.methods != null) {
                    this.methods.setSilent(true);
                }
            }
        }
    }

    /** It has to end: nobody waits any more. */
    synchronized void close() {
        this.closed = true;
        notifyAll();
    }

}
