package io.processhub.internal.mailbox;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.internal.transaction.UnitOfWork;
import org.jspecify.annotations.Nullable;

/**
 * An invocation of an event listener or scheduled method, queued in a child's mailbox
 * like a call. It has no caller, so it implements {@link CallReplies} itself. If the
 * child ends first, the task is dropped rather than delivered after the restart.
 *
 * @param allowed whether the child has the active role
 * @param executed completes with {@code true} if the action was run, and otherwise with
 * {@code false}
 */
public record LocalTask(String operation, Consumer<Object> action, BooleanSupplier allowed,
        CompletableFuture<Boolean> executed) implements CallReplies {

    /** Run the action, and return the exception that it threw or {@code null}. */
    @Nullable Throwable run(ChildKey key, Object bean, UnitOfWork unit) {
        if (!this.allowed.getAsBoolean()) {
            drop();
            return null;
        }
        try {
            this.action.accept(bean);
            unit.flush();
            return null;
        }
        catch (ReportedFailure ex) {
            return ex.getCause();
        }
        catch (Throwable ex) {
            CallFailures.log(key, this.operation, ex);
            return ex;
        }

    }

    public void drop() {
        this.executed.complete(false);
    }

    @Override
    public void accepted(ChildKey key, long batch, boolean inTurn) {
    }

    @Override
    public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
        drop();
    }

    /**
     * Log and drop the task if the mailbox has rejected it. Any other failure has been
     * logged.
     */
    @Override
    public void completed(ChildKey key, long number, CallResult outcome) {
        if (outcome instanceof CallResult.Failed failed
                && failed.failure().reason() == ChildCallException.Reason.OVERLOADED) {
            CallFailures.log(key, this.operation,
                    new IllegalStateException("The task was skipped, because the child's mailbox is full."));
            drop();
        }
    }

    /** Fails a task whose action has already logged the cause. */
    public static final class ReportedFailure extends RuntimeException {

        public ReportedFailure(Throwable cause) {
            super(null, cause, false, false);
        }

    }

}
