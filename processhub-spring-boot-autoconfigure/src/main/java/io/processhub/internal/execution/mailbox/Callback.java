package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.internal.execution.chain.Kind;
import org.jspecify.annotations.Nullable;

/** One invocation of a proxy from {@link Callbacks}. Thread-safe. */
final class Callback implements MailboxWork {

    private final Callbacks source;

    private final Method target;

    private final @Nullable Object[] args;

    private final boolean fromChild;

    private final CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();

    private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();

    private volatile Phase phase = Phase.NEW;

    /**
     * Released when the callback begins. A client can call back from the thread of the
     * previous callback, and an ended virtual thread still refers to its task, so a burst
     * would otherwise retain all its callbacks.
     */
    private volatile @Nullable Thread client = Thread.currentThread();

    /** The progress of a callback, which {@link OpenCallbacks} records. */
    enum Phase {

        /** It has not been accepted. Its client may be waiting for room. */
        NEW,

        QUEUED,

        RUNNING,

        /** It has left the mailbox. A stage that it has returned may be incomplete. */
        RETURNED

    }

    /**
     * Create a callback on the client's thread.
     * @param fromChild whether that thread holds the child's mailbox or state
     */
    Callback(Callbacks source, Method target, @Nullable Object[] args, boolean fromChild) {
        this.source = source;
        this.target = target;
        this.args = args;
        this.fromChild = fromChild;
    }

    Callbacks source() {
        return this.source;
    }

    Method target() {
        return this.target;
    }

    @Nullable Object[] args() {
        return this.args;
    }

    /** Return the client's thread, or {@code null} once the callback has begun. */
    @Nullable Thread client() {
        return this.client;
    }

    boolean isFromChild() {
        return this.fromChild;
    }

    boolean returnsStage() {
        return Callbacks.returnsStage(this.target);
    }

    /** Return what the method has returned or thrown, which may not be committed. */
    CompletableFuture<@Nullable Object> outcome() {
        return this.outcome;
    }

    /** Return what the client receives, after the commit. */
    CompletableFuture<@Nullable Object> result() {
        return this.result;
    }

    Phase phase() {
        return this.phase;
    }

    void setPhase(Phase phase) {
        this.phase = phase;
        if (phase != Phase.QUEUED) {
            this.client = null;
        }
    }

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
        if (reply instanceof CallResult.Failed(var failure)) {
            Throwable cause = this.outcome.isCompletedExceptionally() ? this.outcome.exceptionNow()
                    : new ChildCallException(key(), failure.reason(),
                            "child '" + key() + "', callback " + method() + ": " + failure.text(), null,
                            failure.notExecuted(), false);
            // Close the mailbox before the client can continue with its next event.
            this.source.failed(cause, this.phase != Phase.NEW);
            this.result.completeExceptionally(new CompletionException(cause));
        }
        else {
            this.result.complete(this.outcome.getNow(null));
        }
        this.source.open().remove(this);
    }

    void reject(String cause) {
        reply(CallResult.Failed.notExecuted(ChildCallException.Reason.CHILD_STOPPED,
                "it was not executed, because " + cause));
    }

}
