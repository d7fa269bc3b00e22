package io.processhub.internal.mailbox;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildCallException.Reason;
import io.processhub.MessagePostponedException;
import io.processhub.internal.chain.CodeOwner;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.store.Lineage;
import io.processhub.internal.type.ChildMethods;
import io.processhub.internal.type.ReactiveReturnAdapter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Executes a call, a stored message or a {@link HubCommand}, and replies to it. */
final class CallExecution extends MailboxExecution {

    private final Invocation call;

    /** The method, or {@code null} for a command. */
    private ChildMethods.@Nullable Target target;

    private @Nullable Object[] args = {};

    private boolean invoked;

    private @Nullable Object returned;

    private @Nullable CallOutcome outcome;

    /**
     * Remains {@code null} if the result is asynchronous, or the message is postponed.
     */
    private @Nullable CallResult result;

    CallExecution(Invocation call, Callee callee, CodeOwner owner, RunningWork.Piece piece) {
        super(call, callee, owner, piece);
        this.call = call;
        if (call instanceof MessageAttempt attempt) {
            piece.handle().canceledIf(attempt.cancellation()::isCanceled);
        }
    }

    @Override
    protected void beginUnit() {
        ChildMethods methods = this.callee.methods();
        String method = this.call.method();
        if (this.call.command() == null) {
            this.target = (this.call instanceof MessageAttempt) ? methods.findStored(method) : methods.find(method);
            if (this.target == null) {
                summarize(new FailureSummary(methods.missing(method), false));
                this.call.fail(Reason.NOT_SUPPORTED, methods.missing(method));
                skip();
                return;
            }
        }
        CallOutcome outcome = this.callee.owner()
            .gate()
            .admit(this.call, methods, this.target, this.callee.mailbox()::beginCommitting);
        if (outcome == null) {
            skip();
            return;
        }
        this.outcome = outcome;
        began(outcome.unit());
        if (this.target != null) {
            this.args = this.call.args().values(this.target.types());
            if (ChildMethods.isAsync(this.target.method())) {
                unit().mayContinueElsewhere();
            }
            this.invoked = true;
        }
    }

    @Override
    void invoke() throws Throwable {
        MailboxOwner child = this.callee.owner();
        switch (this.call.command()) {
            case null -> this.returned = Objects.requireNonNull(this.target).call(this.callee.bean(), this.args);
            case DELETE -> unit().transaction().delete();
            case MERGE -> {
                @Nullable Object[] offer = this.call.args().values(new Type[] { byte[].class, Long.class, Integer.class });
                if (offer[0] instanceof byte[] theirs && offer[1] instanceof Long origin
                        && offer[2] instanceof Integer cluster) {
                    child.merge(theirs, new Lineage(origin, 0, 0, cluster, false));
                }
            }
            case MAINTAIN -> child.maintain((IncomingCall) this.call);
            case ACTIVATE -> this.call.reply(new CallResult.Shared(null));
            case DELIVER -> {
                child.gate().touch();
                child.deliver();
                this.call.reply(new CallResult.Shared(null));
            }
        }
    }

    @Override
    void commit() {
        CallOutcome outcome = Objects.requireNonNull(this.outcome);
        CompletionStage<?> stage = null;
        try {
            stage = (this.failure == null) ? prepareCommit() : null;
        }
        catch (Throwable ex) {
            this.failure = ex;
        }
        if (this.failure != null) {
            try {
                this.result = rollBack(outcome, this.failure);
            }
            finally {
                Thread.interrupted();
            }
            return;
        }
        Thread.interrupted();
        if (stage != null) {
            this.callee.awaitReply(this.call, this.piece, stage, outcome);
        }
        else {
            unit().resultCompleted();
            this.result = outcome.returned(this.returned);
        }
    }

    @Override
    void reply() {
        if (this.result instanceof CallResult.Failed) {
            this.piece.handle().fail();
        }
        if (this.result != null) {
            this.callee.owner().reply(this.call, this.result);
        }
    }

    /**
     * Record the method's last changes, and return its result if that is asynchronous.
     */
    private @Nullable CompletionStage<?> prepareCommit() {
        CompletionStage<?> stage = ReactiveReturnAdapter.future(this.returned, this.call.timeLeft());
        unit().flush();
        if (this.call instanceof MessageAttempt && unit().attempts().wasSkipped()) {
            // The work may be running elsewhere, so it must be neither repeated nor
            // forgotten.
            unit().suspend();
            throw new IllegalStateException(
                    "Advice skipped the method or moved it to another thread, so the hub cannot tell whether its work has completed.");
        }
        return stage;
    }

    @Override
    protected @Nullable Duration timeout() {
        return (this.call instanceof MessageAttempt attempt) ? attempt.timeout() : null;
    }

    @Override
    protected boolean isUrgent() {
        return this.call instanceof MessageAttempt attempt && attempt.urgent();
    }

    @Override
    protected void interruptibleBy(Runnable interrupter) {
        if (this.call instanceof MessageAttempt attempt) {
            attempt.cancellation().interruptWith(interrupter);
        }
    }

    private @Nullable CallResult rollBack(CallOutcome outcome, Throwable failure) {
        unit().resultCompleted();
        if (this.call instanceof MessageAttempt attempt && postpone(attempt, outcome, failure)) {
            return null;
        }
        // The method may have converted the interrupt into a business exception.
        Throwable thrown = !hasTimedOut() ? failure
                : new MessageTimeoutException(Objects.requireNonNull(timeout()), failure);
        summarize(FailureSummary.of(thrown));
        CallResult failed = resultOf(outcome, thrown);
        if (this.call instanceof MessageAttempt attempt) {
            if (this.callee.mailbox().isClosed() && this.callee.owner().work().isMoving()) {
                // The interrupt of a move can surface as any exception.
                attempt.end(MessageAttempt.Verdict.INTERRUPTED, "");
            }
            if ((thrown instanceof InterruptedException || hasTimedOut() || unit().isWriteFailure(thrown))
                    && !unit().wasDeniedShare(thrown)) {
                // Count the attempt, because a message that always hangs must not stay
                // first in its inbox.
                attempt.end(MessageAttempt.Verdict.FAILED, FailureText.of(thrown) + interruptNote());
            }
        }
        return failed;
    }

    private void summarize(FailureSummary summary) {
        if (this.call instanceof MessageAttempt attempt) {
            attempt.summary().set(summary);
        }
    }

    /** End the attempt if the method has postponed it, and return whether it has. */
    private static boolean postpone(MessageAttempt attempt, CallOutcome outcome, Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            if (cause instanceof MessagePostponedException postponed) {
                attempt.outcome().complete(outcome.postponed(postponed));
                return true;
            }
        }
        return false;
    }

    private CallResult resultOf(CallOutcome outcome, Throwable thrown) {
        if (!this.invoked && thrown instanceof JacksonException ex) {
            return outcome.failed(CallResult.Failed.notExecuted(Reason.NOT_SERIALIZABLE,
                    "the arguments do not match the method's parameters: " + ex.getOriginalMessage()));
        }
        if (unit().wasDeniedShare(thrown)) {
            return outcome.failed(CallResult.Failed.of(Reason.OVERLOADED, FailureText.withRoot(thrown)));
        }
        if (unit().wasDeniedConnection(thrown)) {
            outcome.logFailure(thrown);
            return outcome.failed(CallResult.Failed.of(Reason.OVERLOADED,
                    "the call was not executed: " + FailureText.withCauses(thrown)));
        }
        if (unit().isWriteFailure(thrown)) {
            outcome.logFailure(thrown);
            return outcome.failed(CallResult.Failed.of(Reason.CHILD_STOPPED,
                    "the transaction was rolled back: " + thrown.getMessage() + interruptNote()));
        }
        if (thrown instanceof InterruptedException && this.callee.mailbox().isClosed()) {
            return outcome.failed(CallResult.Failed.of(Reason.CHILD_STOPPED,
                    "the call was interrupted because the child was stopped" + interruptNote()));
        }
        return outcome.threw(thrown, interruptNote());
    }

}
