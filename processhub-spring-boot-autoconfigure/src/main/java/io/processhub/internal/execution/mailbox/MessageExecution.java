package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;

import io.processhub.MessagePostponedException;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;

/**
 * Executes one attempt of a stored message. Unlike a call, it can be interrupted by a
 * timeout or a cancellation, and can be postponed.
 */
final class MessageExecution extends InvocationExecution {

    private final MessageAttempt attempt;

    MessageExecution(MessageAttempt attempt, Callee callee, CodeOwner owner, RunningWork.Piece piece) {
        super(attempt, callee, owner, piece);
        this.attempt = attempt;
        piece.handle().canceledIf(attempt.cancellation()::isCanceled);
    }

    @Override
    protected @Nullable Duration timeout() {
        return this.attempt.timeout();
    }

    @Override
    protected boolean isUrgent() {
        return this.attempt.urgent();
    }

    @Override
    protected void interruptibleBy(Runnable interrupter) {
        this.attempt.cancellation().interruptWith(interrupter);
    }

    @Override
    ChildMethods.@Nullable Target findTarget(ChildMethods methods) {
        return methods.findStored(this.attempt.method());
    }

    @Override
    void rejectUnsupported(String cause) {
        this.attempt.summary().set(new FailureSummary(cause, false));
        super.rejectUnsupported(cause);
    }

    @Override
    @Nullable CompletionStage<?> prepareCommit() {
        CompletionStage<?> stage = super.prepareCommit();
        if (unit().attempts().wasSkipped()) {
            // The work may be running elsewhere, so it must be neither repeated nor
            // forgotten.
            unit().suspend();
            throw new IllegalStateException(
                    "Advice skipped the method or moved it to another thread, so the hub cannot tell whether its work has completed.");
        }
        return stage;
    }

    @Override
    @Nullable CallResult rollBack(CallOutcome outcome, Throwable failure) {
        if (postpone(outcome, failure)) {
            return null;
        }
        // The method may have converted the interrupt into a business exception.
        Throwable thrown = !hasTimedOut() ? failure
                : new MessageTimeoutException(Objects.requireNonNull(timeout()), failure);
        this.attempt.summary().set(FailureSummary.of(thrown));
        CallResult failed = super.rollBack(outcome, thrown);
        if (this.callee.mailbox().isClosed() && this.callee.owner().work().isMoving()) {
            // The interrupt of a move can surface as any exception.
            this.attempt.end(MessageAttempt.Verdict.INTERRUPTED, "");
        }
        if (unit().failures().isDiskFull(thrown)) {
            this.attempt.end(MessageAttempt.Verdict.DISK_FULL, FailureText.of(thrown));
        }
        if ((thrown instanceof InterruptedException || hasTimedOut() || unit().failures().isWriteFailure(thrown))
                && !unit().failures().wasDeniedShare(thrown)) {
            // Count the attempt, because a message that always hangs must not stay
            // first in its inbox.
            this.attempt.end(MessageAttempt.Verdict.FAILED, FailureText.of(thrown) + interruptNote());
        }
        return failed;
    }

    /** End the attempt if the method has postponed it, and return whether it has. */
    private boolean postpone(CallOutcome outcome, Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            if (cause instanceof MessagePostponedException postponed) {
                this.attempt.outcome().complete(outcome.postponed(postponed));
                return true;
            }
        }
        return false;
    }

    @Override
    void aborted() {
        this.attempt.end(MessageAttempt.Verdict.INTERRUPTED, "");
    }

}
