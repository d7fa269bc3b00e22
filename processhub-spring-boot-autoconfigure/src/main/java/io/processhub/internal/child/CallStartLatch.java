package io.processhub.internal.child;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.processhub.internal.type.ChildMethods;
import org.jspecify.annotations.Nullable;

/**
 * Delays calls until a child's {@code run} method has initialized the child, so that
 * called methods can rely on the fields that it sets.
 * <p>
 * A child counts as ready when it first checks {@code isActive()}, saves a checkpoint or
 * sleeps through its context. Some children never do so, and count as ready after a
 * timeout. This class is thread-safe.
 */
final class CallStartLatch {

    /** How long calls wait for a child that does not signal readiness. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(1);

    /** The shorter timeout for a child type that is known not to signal readiness. */
    private static final Duration SILENT_TYPE_TIMEOUT = Duration.ofMillis(10);

    private @Nullable ChildMethods methods;

    /**
     * The {@link System#nanoTime()} at which the wait ends, or {@code null} if the child
     * is ready.
     */
    private @Nullable Long readyBy;

    private boolean closed;

    /** Lets a child that checks frequently skip the lock. */
    private volatile boolean signaled;

    /** Arm the latch because the child is about to run. Until then, calls do not wait. */
    synchronized void arm(ChildMethods methods) {
        this.methods = methods;
        this.readyBy = System.nanoTime() + (methods.isSilent() ? SILENT_TYPE_TIMEOUT : READY_TIMEOUT).toNanos();
        this.signaled = false;
    }

    /** Signal that the child is ready. */
    void signalReady() {
        if (!this.signaled) {
            this.signaled = true;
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

    /** Wait until the child is ready or the latch is closed. */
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

    /** Release all waiting calls, because the child has to stop. */
    synchronized void close() {
        this.closed = true;
        notifyAll();
    }

}
