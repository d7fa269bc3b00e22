package io.processhub.internal.execution.mailbox;

import java.util.concurrent.CompletionStage;

import io.processhub.ChildCallException.Reason;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;

/** Executes a client's callback, and releases the client after the commit. */
final class CallbackExecution extends MailboxExecution {

    private final Callback callback;

    private @Nullable Object returned;

    /** Remains {@code null} if the method has returned a stage. */
    private @Nullable CallResult result;

    CallbackExecution(Callback callback, Callee callee, CodeOwner owner, RunningWork.Piece piece) {
        super(callback, callee, owner, piece);
        this.callback = callback;
    }

    @Override
    protected void beginUnit() {
        began(this.callee.owner().gate().child().begin(operation(), this.callee.isConcurrent(), null));
        if (this.callback.returnsStage()) {
            unit().mayContinueElsewhere();
        }
    }

    @Override
    void invoke() throws Throwable {
        this.callback.source().open().begin(this.callback);
        this.returned = AopUtils.invokeJoinpointUsingReflection(this.callee.bean(), this.callback.target(),
                this.callback.args());
        unit().flush();
    }

    @Override
    void commit() {
        CallOutcome outcome = new CallOutcome(unit(), this.callee.owner().gate(), operation(), null, ValueJson.PLAIN,
                null, true, false, null);
        if (this.failure != null) {
            unit().resultCompleted();
            this.callback.outcome().completeExceptionally(this.failure);
            this.result = outcome.failed(CallResult.Failed.of(Reason.CHILD_THREW, "it threw an exception"));
        }
        else if (this.returned instanceof CompletionStage<?> stage && this.callback.returnsStage()) {
            this.callee.awaitReply(this.callback, this.piece, stage.thenAccept(this.callback.outcome()::complete),
                    outcome);
        }
        else {
            unit().resultCompleted();
            this.callback.outcome().complete(this.returned);
            this.result = outcome.returned(null);
        }
    }

    @Override
    void reply() {
        if (this.result != null) {
            this.callback.reply(this.result);
        }
        else {
            this.callback.source().open().leaveMailbox(this.callback);
        }
    }

    @Override
    void aborted() {
        this.callback.fail(Reason.CHILD_STOPPED, "the hub failed to complete it: " + this.failure);
    }

}
