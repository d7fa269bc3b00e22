package io.processhub.internal.child;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.Claim;
import org.jspecify.annotations.Nullable;

/**
 * An event listener or scheduled method that is queued in a mailbox like a call. It acts
 * as the call's {@link CallReplies}, and is not redelivered to another incarnation.
 *
 * @param allowed whether the child has the active role
 * @param executed completed with whether the action was run
 */
record LocalTask(String operation, Consumer<Object> action, BooleanSupplier allowed,
        CompletableFuture<Boolean> executed) implements CallReplies {

    /** Run the action, and return the exception that it threw or {@code null}. */
    @Nullable Throwable run(ChildKey key, Object bean) {
        if (!this.allowed.getAsBoolean()) {
            drop();
            return null;
        }
        try {
            this.action.accept(bean);
            return null;
        }
        catch (Throwable ex) {
            CallFailures.log(key, this.operation, ex);
            return ex;
        }
        finally {
            this.executed.complete(true);
        }
    }

    void drop() {
        this.executed.complete(false);
    }

    @Override
    public void accepted(ChildKey key, long batch, boolean inTurn) {
    }

    @Override
    public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
        drop();
    }

    /** Called only if the mailbox is full. */
    @Override
    public void completed(ChildKey key, long number, CallResult outcome) {
        CallFailures.log(key, this.operation,
                new IllegalStateException("The task was skipped, because the child's mailbox is full."));
        drop();
    }

}
