package io.processhub.internal.mailbox;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.internal.chain.Kind;
import org.jspecify.annotations.Nullable;

/**
 * One invocation of a proxy from {@link Callbacks}.
 *
 * @param outcome what the method has returned or thrown, which may not be committed
 * @param result what the client receives, after the commit
 */
record Callback(Callbacks source, Method target, @Nullable Object[] args, CompletableFuture<@Nullable Object> outcome,
        CompletableFuture<@Nullable Object> result) implements MailboxWork {

    @Override
    public ChildKey key() {
        return this.source.key();
    }

    @Override
    public Kind kind() {
        return Kind.CALLBACK;
    }

    @Override
    public String method() {
        return this.target.getName();
    }

    @Override
    public Map<String, String> context() {
        return Map.of();
    }

    @Override
    public long size() {
        return IncomingArguments.CALL_OVERHEAD;
    }

    @Override
    public void reply(CallResult reply) {
        if (!(reply instanceof CallResult.Failed(var failure))) {
            this.result.complete(this.outcome.getNow(null));
            return;
        }
        Throwable cause = this.outcome.isCompletedExceptionally() ? this.outcome.exceptionNow()
                : new ChildCallException(key(), failure.reason(),
                        "child '" + key() + "', callback " + method() + ": " + failure.text(), null,
                        failure.notExecuted(), false);
        // Close the mailbox before the client can continue with its next event.
        this.source.failed(cause);
        this.result.completeExceptionally(new CompletionException(cause));
    }

    void reject(String cause) {
        reply(CallResult.Failed.notExecuted(ChildCallException.Reason.CHILD_STOPPED,
                "it was not executed, because " + cause));
    }

}
