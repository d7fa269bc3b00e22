package io.processhub.internal.execution.call;

import java.util.List;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.execution.mailbox.CallReplies;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/**
 * Sends replies to the member that sent a batch of calls. A response to any call
 * implicitly acknowledges the whole batch, so an explicit acknowledgment is sent only if
 * no response follows soon. Instances for the same member are equal.
 */
final class RemoteReplies implements CallReplies {

    private final Consumer<CallMessage> caller;

    private final Consumer<RemoteReplies> pendingAcks;

    private final ValueJson json;

    private boolean settled;

    private CallMessage.@Nullable Taken deferredAck;

    /**
     * Create an instance for one batch.
     * @param pendingAcks receives this instance if it defers an acknowledgment
     * @param json the JSON codec for replies
     */
    RemoteReplies(Consumer<CallMessage> caller, Consumer<RemoteReplies> pendingAcks, ValueJson json) {
        this.json = json;
        this.caller = caller;
        this.pendingAcks = pendingAcks;
    }

    @Override
    public void accepted(ChildKey key, long batch, boolean inTurn) {
        if (inTurn) {
            deferAck(new CallMessage.Taken(key, batch));
        }
        else {
            this.caller.accept(new CallMessage.Taken(key, batch));
        }
    }

    private synchronized void deferAck(CallMessage.Taken owed) {
        if (!this.settled) {
            this.deferredAck = owed;
            this.pendingAcks.accept(this);
        }
    }

    private synchronized CallMessage.@Nullable Taken settle() {
        CallMessage.Taken owed = this.deferredAck;
        this.settled = true;
        this.deferredAck = null;
        return owed;
    }

    /** Send the deferred acknowledgment, unless a response has made it unnecessary. */
    void acknowledge() {
        CallMessage.Taken owed = settle();
        if (owed != null) {
            this.caller.accept(owed);
        }
    }

    @Override
    public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
        this.caller.accept(new CallMessage.Returned(key, batch, numbers, holder, reason));
    }

    @Override
    public void completed(ChildKey key, long number, CallResult outcome) {
        settle();
        this.caller.accept(message(key, number, outcome));
    }

    private CallMessage message(ChildKey key, long number, CallResult outcome) {
        return switch (outcome) {
            case CallResult.Serialized written -> new CallMessage.CallResponse(key, number, written.json(), null);
            case CallResult.Shared shared ->
                message(key, number, CallResult.written(shared.value(), Object.class, this.json));
            case CallResult.Failed failed -> new CallMessage.CallResponse(key, number, null, failed.failure());
        };
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RemoteReplies replies && replies.caller.equals(this.caller);
    }

    @Override
    public int hashCode() {
        return this.caller.hashCode();
    }

}
