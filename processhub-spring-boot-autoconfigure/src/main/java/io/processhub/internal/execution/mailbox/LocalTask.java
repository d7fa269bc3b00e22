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
 */
public final class LocalTask implements MailboxWork {

    private final Kind kind;

    private final StateBinding.Child child;

    private final String method;

    private final Map<String, String> context;

    private final Consumer<Object> action;

    private final boolean isRetried;

    private final CompletableFuture<Boolean> executed;

    /**
     * Create an instance.
     * @param executed completes with {@code true} if the action was run, and otherwise
     * with {@code false}
     */
    public LocalTask(Kind kind, StateBinding.Child child, String method, Map<String, String> context,
            Consumer<Object> action, boolean isRetried, CompletableFuture<Boolean> executed) {
        this.kind = kind;
        this.child = child;
        this.method = method;
        this.context = context;
        this.action = action;
        this.isRetried = isRetried;
        this.executed = executed;
    }

    @Override
    public Kind kind() {
        return this.kind;
    }

    StateBinding.Child child() {
        return this.child;
    }

    @Override
    public String method() {
        return this.method;
    }

    @Override
    public Map<String, String> context() {
        return this.context;
    }

    Consumer<Object> action() {
        return this.action;
    }

    @Override
    public boolean isRetried() {
        return this.isRetried;
    }

    public CompletableFuture<Boolean> executed() {
        return this.executed;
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
