package io.processhub.internal.execution.mailbox;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.transaction.StateBinding;

/**
 * An alarm, an event listener, a scheduled method or a passivation. If the child ends
 * first, the task is dropped rather than executed after the restart.
 *
 * @param executed completes with {@code true} if the action was run, and otherwise with
 * {@code false}
 */
public record LocalTask(Kind kind, StateBinding.Child child, String method, Map<String, String> context,
        Consumer<Object> action, boolean isRetried, CompletableFuture<Boolean> executed) implements MailboxWork {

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
                    new IllegalStateException("The task was skipped. " + failed.failure().text()));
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
