package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Delays calls until a child's {@code run} method has initialized the child, so that
 * called methods can rely on the fields that {@code run} sets.
 * <p>
 * A child counts as ready when {@code run} first uses its {@code ChildContext} to check
 * {@code isActive()}, save state or sleep. A child that does none of these counts as
 * ready after a timeout. This class is thread-safe.
 */
final class CallStartLatch {

    /** How long calls wait for a child that does not signal readiness. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Replaces {@link #READY_TIMEOUT} for a child type that has failed to signal
     * readiness in time, and has never signaled it.
     */
    private static final Duration SILENT_TYPE_TIMEOUT = Duration.ofMillis(10);

    private final ChildMethods methods;

    /**
     * The {@link Time#nanos()} at which the wait ends, or {@code null} if the child is
     * ready.
     */
    private @Nullable Long readyBy;

    private boolean closed;

    /**
     * Whether the child has signaled readiness. Volatile, so that repeated signals need
     * no lock.
     */
    private volatile boolean signaled;

    /** Make calls wait from now on, because {@code run} is about to be invoked. */
    CallStartLatch(ChildMethods methods) {
        this.methods = methods;
        this.readyBy = Time.nanos() + (methods.isSilent() ? SILENT_TYPE_TIMEOUT : READY_TIMEOUT).toNanos();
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
        this.methods.signaledReadiness();
        notifyAll();
    }

    /** Wait until the child is ready or the latch is closed. */
    synchronized void await() throws InterruptedException {
        while (this.readyBy != null && !this.closed) {
            long left = this.readyBy - Time.nanos();
            if (left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            else {
                this.readyBy = null;
                this.methods.missedReadiness();
            }
        }
    }

    /** Release all waiting calls, because the child has to stop. */
    synchronized void close() {
        this.closed = true;
        notifyAll();
    }

}
