package io.processhub.internal.mailbox;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.internal.runtime.BackgroundScope;
import io.processhub.internal.transaction.StateBinding;
import io.processhub.internal.transaction.UnitOfWork;
import org.jspecify.annotations.Nullable;

/**
 * An invocation of an event listener or scheduled method, or a passivation. If the child
 * ends first, the task is dropped rather than executed after the restart.
 *
 * @param allowed whether the child has the active role
 * @param executed completes with {@code true} if the action was run, and otherwise with
 * {@code false}
 */
public record LocalTask(StateBinding.Child child, String method, Map<String, String> context, Consumer<Object> action,
        BooleanSupplier allowed, boolean isRetried, CompletableFuture<Boolean> executed) implements MailboxWork {

    /** Run the action, and return the exception that it threw or {@code null}. */
    @Nullable Throwable run(Object bean, UnitOfWork unit) {
        if (!this.allowed.getAsBoolean()) {
            drop();
            return null;
        }
        try {
            try (BackgroundScope _ = ChildIdentity.beginBackground(unit)) {
                this.action.accept(bean);
            }
            unit.flush();
            return null;
        }
        catch (ReportedFailure ex) {
            return ex.getCause();
        }
        catch (Throwable ex) {
            if (!unit.wasDeferred(ex)) {
                CallFailures.log(this.child, this.method, ex);
            }
            return ex;
        }

    }

    @Override
    public ChildKey key() {
        return this.child.key();
    }

    public void drop() {
        this.executed.complete(false);
    }

    @Override
    public long size() {
        return IncomingArguments.CALL_OVERHEAD;
    }

    /**
     * Log and drop the task if the mailbox has rejected it. Any other failure has been
     * logged.
     */
    @Override
    public void reply(CallResult outcome) {
        if (outcome instanceof CallResult.Failed failed
                && failed.failure().reason() == ChildCallException.Reason.OVERLOADED) {
            CallFailures.log(this.child, this.method,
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
