package io.processhub.internal.execution.query;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

import io.processhub.ChildKey;
import io.processhub.StateWatch;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Scheduler;
import org.slf4j.Logger;

/** A watch that ends when it is closed, or when its listener throws. Thread-safe. */
abstract class ListenerWatch<S> implements StateWatch {

    private static final Logger log = EscapingLogger.of(Watches.class);

    /** How long the application has to close a watch whose client has left. */
    private static final Duration CLOSE_GRACE = Duration.ofSeconds(5);

    private final ChildKey key;

    private final StateWatch.Listener<S> listener;

    private final LogThrottle warnings;

    private volatile boolean closed;

    private volatile boolean closedByApplication;

    ListenerWatch(ChildKey key, StateWatch.Listener<S> listener, LogThrottle warnings) {
        this.key = key;
        this.listener = listener;
        this.warnings = warnings;
    }

    final ChildKey key() {
        return this.key;
    }

    final boolean isClosed() {
        return this.closed;
    }

    final void notifyListener(Optional<S> value) {
        try {
            // The watch may have been closed while the value was deserialized.
            if (!this.closed) {
                this.listener.onState(value);
            }
        }
        catch (Exception | Error ex) {
            this.closed = true;
            unsubscribe();
            // An IOException is how a listener learns that its client has left.
            if (!(ex instanceof IOException)) {
                Scheduler.SHARED.after(CLOSE_GRACE, () -> warnUnlessClosed(ex), () -> !this.closedByApplication);
            }
            log.debug("The listener of a watch of child {} has thrown an exception.", this.key, ex);
        }
    }

    /**
     * An {@code SseEmitter} that has timed out or lost its client rejects states shortly
     * before its completion callback closes the watch. That is no failure.
     */
    private void warnUnlessClosed(Throwable failure) {
        if (!this.closedByApplication) {
            this.warnings.warn(failure.getClass(), "A watch of child {} has ended, because its listener failed: {}",
                    this.key, FailureText.withRoot(failure), failure);
        }
    }

    @Override
    public final void close() {
        this.closedByApplication = true;
        this.closed = true;
        unsubscribe();
    }

    /** Stop offering values to this watch. May be called repeatedly. */
    abstract void unsubscribe();

}
