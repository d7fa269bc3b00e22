package io.processhub.internal.execution.child;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.restart.ExitReason;

/** Determines why an incarnation ends, and logs its failures. Thread-safe. */
final class ExitReasons {

    private static final Logger log = EscapingLogger.of(ExitReasons.class);

    private static final String SILENT = "it has sent no heartbeat within its timeout (@HubProcess heartbeatTimeout)";

    private final Incarnation child;

    /** Why the child has to end, if it has missed a heartbeat or a callback. */
    private volatile ExitReason.@Nullable Failed failure;

    ExitReasons(Incarnation child) {
        this.child = child;
    }

    /** Return whether the child has failed outside its main thread. */
    boolean hasFailed() {
        return this.failure != null;
    }

    /** Record that the child has sent no heartbeat in time. */
    void recordSilence() {
        this.failure = new ExitReason.Failed(SILENT);
        ChildKey key = this.child.key();
        String stack = this.child.stack();
        if (this.child.host()
            .monitor()
            .failures()
            .isFirst(key, this.child.type(), "sent no heartbeat in time", stack, SILENT)) {
            log.warn("Child {} is interrupted and counts as failed: {}\n" + stack, key, SILENT);
        }
    }

    /** Record a failure outside the main thread, unless the child is ending anyway. */
    void recordFailure(Throwable cause) {
        if (mayFail()) {
            this.failure = failed(cause);
        }
    }

    /**
     * Record that a save was rejected, unless the child is ending anyway. Even a
     * temporary child is restarted, because removing it would delete its stored state.
     */
    void recordRejectedSave(ChildStateException cause) {
        if (mayFail()) {
            this.failure = new ExitReason.Failed(failed(cause).error(), true);
        }
    }

    private boolean mayFail() {
        return !hasFailed() && !this.child.executionState().hasToEnd() && !isShuttingDown();
    }

    /**
     * Return why the child ends.
     * @param thrown the exception on its main thread, if any
     */
    ExitReason after(@Nullable Throwable thrown) {
        if (this.failure != null) {
            return this.failure;
        }
        if (this.child.executionState().hasToEnd()) {
            return new ExitReason.Stopped();
        }
        if (thrown != null && isShuttingDown()) {
            log.debug("Child {} threw an exception during shutdown; it will restart on another member.",
                    this.child.key(), thrown);
            return new ExitReason.Stopped();
        }
        if (thrown != null && this.child.idleTimeout() != null) {
            return this.child.retirement().activationFailed(thrown);
        }
        return (thrown != null) ? failed(thrown) : new ExitReason.Completed();
    }

    private boolean isShuttingDown() {
        return this.child.host().member().shutdownFlag().isShuttingDown();
    }

    boolean isFirstFailure(String event, Throwable failure) {
        return this.child.host().monitor().failures().isFirst(this.child.key(), this.child.type(), event, failure);
    }

    private ExitReason.Failed failed(Throwable ex) {
        String text = FailureText.withRoot(ex);
        try {
            if (isFirstFailure("failed", ex)) {
                log.warn("Child {} failed.", this.child.key(), ex);
            }
        }
        catch (RuntimeException | Error unprintable) {
            log.warn("Child {} failed: {}", this.child.key(), text);
        }
        return new ExitReason.Failed(text,
                !this.child.isInitialized() && FailureText.causes(ex)
                    .anyMatch((cause) -> cause instanceof ChildTypes.InvalidArgsException
                            || cause instanceof ChildStateException));
    }

}
