package io.processhub.internal.execution.mailbox;

import java.util.concurrent.CompletionStage;

import io.processhub.ChildStateException;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/** Executes an alarm, a listener, a scheduled method or a passivation. */
final class TaskExecution extends MailboxExecution {

    private final LocalTask task;

    /** Whether the task has not begun, because it got no connection. */
    private boolean deferred;

    TaskExecution(LocalTask task, Callee callee, CodeOwner owner, RunningWork.Piece piece) {
        super(task, callee, owner, piece);
        this.task = task;
    }

    @Override
    protected void beginUnit() {
        if (this.callee.queueBehindDeferred(this.task)) {
            skip();
            return;
        }
        began(this.callee.owner().gate().child().begin(this.task.method(), this.callee.isConcurrent(), null));
    }

    @Override
    void invoke() {
        this.callee.restorePlace(this.task, background());
        this.task.action().accept(this.callee.bean());
    }

    @Override
    void commit() {
        Throwable thrown = flush();
        this.failure = thrown;
        this.deferred = thrown != null && unit().failures().wasDeferred(thrown);
        try {
            if (thrown == null) {
                finish(unit());
            }
            else {
                unit().resultCompleted();
                if (!unit().failures().wasDeniedShare(thrown)) {
                    unit().child().recordError(this.task.method(), thrown);
                }
                unit().fail(null, false, "");
            }
        }
        catch (ChildStateException ex) {
            CallFailures.log(this.task.child(), this.task.method(), ex);
            this.failure = ex;
        }
    }

    @Override
    void reply() {
        if (this.deferred && !this.task.isRetried()) {
            this.callee.deferredTasks().defer(this.task);
        }
        else {
            this.task.executed().complete(!this.deferred);
        }
    }

    /** Record the task's last changes. If it has failed, log and return the exception. */
    private @Nullable Throwable flush() {
        Throwable thrown = this.failure;
        try {
            if (thrown == null) {
                unit().flush();
            }
        }
        catch (Throwable ex) {
            thrown = ex;
        }
        if (thrown instanceof LocalTask.ReportedFailure) {
            return thrown.getCause();
        }
        if (thrown != null && !unit().failures().wasDeferred(thrown)) {
            CallFailures.log(this.task.child(), this.task.method(), thrown);
        }
        return thrown;
    }

    private void finish(UnitOfWork unit) {
        CompletionStage<?> stage = unit.continuation();
        if (stage != null && unit.hasState()) {
            this.callee.awaitReply(this.task, this.piece, stage, new CallOutcome(unit, this.callee.owner().gate(),
                    this.task.method(), null, ValueJson.PLAIN, null, true, false, null));
            return;
        }
        if (stage != null) {
            RunningWork.Piece continued = this.piece;
            continued.continueElsewhere(Time.nanos());
            stage.whenComplete((_, thrown) -> {
                if (thrown != null) {
                    continued.handle().fail();
                }
                continued.end();
            });
        }
        unit.finish(null);
    }

}
