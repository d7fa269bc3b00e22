package io.processhub.internal.mailbox;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.transaction.MessageOutbox;
import io.processhub.internal.type.DeclaredExceptions;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to execute a stored message, which is queued in the mailbox like a call.
 *
 * @param pending checks that no earlier call has canceled or replaced the message
 */
public record MessageAttempt(StoredMessage message, MessageOutbox outbox, BooleanSupplier pending,
        CompletableFuture<Outcome> outcome) implements CallReplies {

    /**
     * The context entry of a compensation that describes why the original message failed.
     */
    public static final String FAILURE = "message-failure";

    /** How an attempt has ended. */
    public enum Verdict {

        /** The message no longer exists. */
        DONE,

        /**
         * The child or the database was unavailable, which does not count as an attempt.
         */
        INTERRUPTED,

        /** This version of the child cannot execute the message. */
        UNSUPPORTED,

        /** The method failed, and may be retried. */
        FAILED,

        /**
         * The child does not exist or cannot be activated, which fails all its messages.
         */
        NO_RECEIVER,

        /** The method threw a business exception. */
        REFUSED,

        /**
         * The method failed after it had committed some SQL, so the message is already a
         * dead letter.
         */
        ABANDONED

    }

    /** A verdict and its cause. */
    public record Outcome(Verdict verdict, String cause) {
    }

    /** Return the call for this attempt. No caller waits for it, so it never expires. */
    public IncomingCall toCall(MemberId self, ValueJson json, Map<String, String> context) {
        context.put(DeclaredExceptions.CONTEXT_ENTRY, "");
        return new IncomingCall(self, this.message.receiver(), 0, 0, this.message.call().method(),
                new IncomingArguments.Serialized(this.message.call().args(), json, true),
                System.nanoTime() + Long.MAX_VALUE / 2, this, context);
    }

    void end(Verdict verdict, String cause) {
        this.outcome.complete(new Outcome(verdict, cause));
    }

    @Override
    public void accepted(ChildKey key, long batch, boolean inTurn) {
    }

    @Override
    public void returned(ChildKey key, long batch, List<Long> numbers, @Nullable Claim holder, String reason) {
        end(Verdict.INTERRUPTED, reason);
    }

    @Override
    public void completed(ChildKey key, long number, CallResult result) {
        if (!(result instanceof CallResult.Failed(CallMessage.Failure failure))) {
            end(Verdict.DONE, "");
            return;
        }
        end(switch (failure.reason()) {
            case NOT_SUPPORTED -> Verdict.UNSUPPORTED;
            case NOT_SERIALIZABLE -> failure.notExecuted() ? Verdict.UNSUPPORTED : Verdict.FAILED;
            case CHILD_THREW -> (failure.exception() != null) ? Verdict.REFUSED : Verdict.FAILED;
            case CHILD_STOPPED -> failure.notExecuted() ? Verdict.NO_RECEIVER : Verdict.INTERRUPTED;
            default -> Verdict.INTERRUPTED;
        }, failure.text());
    }

}
