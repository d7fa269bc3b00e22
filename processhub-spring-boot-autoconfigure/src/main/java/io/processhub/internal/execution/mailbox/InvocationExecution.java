package io.processhub.internal.execution.mailbox;

import java.util.Objects;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildCallException.Reason;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ReactiveReturnAdapter;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * The steps that a call and a stored message share: find the method, begin the unit of
 * work, commit it and report the result.
 */
abstract sealed class InvocationExecution extends MailboxExecution permits CallExecution, MessageExecution {

    private final Invocation work;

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

    InvocationExecution(Invocation work, Callee callee, CodeOwner owner, RunningWork.Piece piece) {
        super(work, callee, owner, piece);
        this.work = work;
    }

    @Override
    protected final void beginUnit() {
        ChildMethods methods = this.callee.methods();
        if (this.work.command() == null) {
            this.target = findTarget(methods);
            if (this.target == null) {
                rejectUnsupported(methods.missing(this.work.method()));
                skip();
                return;
            }
        }
        CallOutcome outcome = this.callee.owner()
            .gate()
            .admit(this.work, methods, this.target, this.callee.mailbox()::beginCommitting);
        if (outcome == null) {
            skip();
            return;
        }
        this.outcome = outcome;
        began(outcome.unit());
        if (this.target != null) {
            this.args = this.work.args().values(this.target.types());
            if (ChildMethods.isAsync(this.target.method())) {
                unit().mayContinueElsewhere();
            }
            this.invoked = true;
        }
    }

    /** Return the method that the work names, if the child has it. */
    abstract ChildMethods.@Nullable Target findTarget(ChildMethods methods);

    @Override
    void invoke() throws Throwable {
        this.returned = Objects.requireNonNull(this.target).call(this.callee.bean(), this.args);
    }

    @Override
    final void commit() {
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
                unit().resultCompleted();
                this.result = rollBack(outcome, this.failure);
            }
            finally {
                Thread.interrupted();
            }
            return;
        }
        Thread.interrupted();
        if (stage != null) {
            this.callee.awaitReply(this.work, this.piece, stage, outcome);
        }
        else {
            unit().resultCompleted();
            this.result = outcome.returned(this.returned);
        }
    }

    @Override
    final void reply() {
        if (this.result instanceof CallResult.Failed) {
            this.piece.handle().fail();
        }
        if (this.result != null) {
            this.callee.owner().reply(this.work, this.result);
        }
    }

    /**
     * Record the method's last changes, and return its result if that is asynchronous.
     */
    @Nullable CompletionStage<?> prepareCommit() {
        CompletionStage<?> stage = ReactiveReturnAdapter.future(this.returned, this.work.timeLeft());
        unit().flush();
        return stage;
    }

    /** Fail work whose method the child does not have. */
    void rejectUnsupported(String cause) {
        this.work.fail(Reason.NOT_SUPPORTED, cause);
    }

    /**
     * End the unit of failed work, and return its result unless that has already been
     * reported.
     */
    @Nullable CallResult rollBack(CallOutcome outcome, Throwable thrown) {
        if (!this.invoked && thrown instanceof JacksonException ex) {
            return outcome.failed(CallResult.Failed.notExecuted(Reason.NOT_SERIALIZABLE,
                    "the arguments do not match the method's parameters: " + ex.getOriginalMessage()));
        }
        if (unit().failures().wasDeniedShare(thrown)) {
            return outcome.failed(CallResult.Failed.of(Reason.OVERLOADED, FailureText.withRoot(thrown)));
        }
        if (unit().failures().wasDeniedConnection(thrown)) {
            outcome.logFailure(thrown);
            return outcome.failed(CallResult.Failed.of(Reason.OVERLOADED,
                    "the call was not executed: " + FailureText.withCauses(thrown)));
        }
        if (unit().failures().isWriteFailure(thrown)) {
            outcome.logFailure(thrown);
            return outcome.failed(CallResult.Failed.of(Reason.CHILD_STOPPED,
                    "the transaction was rolled back: " + thrown.getMessage() + interruptNote()));
        }
        if (thrown instanceof InterruptedException && this.callee.mailbox().isClosed()) {
            return outcome.failed(CallResult.Failed.of(Reason.CHILD_STOPPED,
                    "the call was interrupted because the child was stopped" + interruptNote()));
        }
        return outcome.threw(thrown, interruptNote() + Authentications.adviceFor(thrown));
    }

}
