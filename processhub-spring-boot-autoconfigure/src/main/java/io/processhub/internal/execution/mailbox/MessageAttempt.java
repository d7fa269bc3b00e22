package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.MessagePostponedException;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.transaction.MessageOutbox;
import io.processhub.internal.execution.type.DeclaredExceptions;
import io.processhub.internal.storage.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to execute a stored message.
 */
public final class MessageAttempt implements Invocation {

    private final StoredMessage message;

    private final IncomingArguments args;

    private final Map<String, String> context;

    private final MessageOutbox outbox;

    private final BooleanSupplier pending;

    private final @Nullable Duration timeout;

    private final CompletableFuture<Outcome> outcome;

    private final AtomicReference<@Nullable FailureSummary> summary;

    private final Cancellation cancellation;

    private final boolean urgent;

    /**
     * Create an instance.
     * @param message the row that the attempt consumes
     * @param pending prepares that row directly before the method begins, and returns
     * {@code false} if the message must not be executed
     * @param timeout when the method is interrupted, or {@code null} for never
     * @param summary the hub's own description of a failure, once there is one
     * @param urgent whether the message's limit reserves places for it
     */
    public MessageAttempt(StoredMessage message, IncomingArguments args, Map<String, String> context,
            MessageOutbox outbox, BooleanSupplier pending, @Nullable Duration timeout,
            CompletableFuture<Outcome> outcome, AtomicReference<@Nullable FailureSummary> summary,
            Cancellation cancellation, boolean urgent) {
        this.message = message;
        this.args = args;
        this.context = context;
        this.outbox = outbox;
        this.pending = pending;
        this.timeout = timeout;
        this.outcome = outcome;
        this.summary = summary;
        this.cancellation = cancellation;
        this.urgent = urgent;
    }

    public StoredMessage message() {
        return this.message;
    }

    @Override
    public IncomingArguments args() {
        return this.args;
    }

    @Override
    public Map<String, String> context() {
        return this.context;
    }

    MessageOutbox outbox() {
        return this.outbox;
    }

    BooleanSupplier pending() {
        return this.pending;
    }

    @Nullable Duration timeout() {
        return this.timeout;
    }

    public CompletableFuture<Outcome> outcome() {
        return this.outcome;
    }

    AtomicReference<@Nullable FailureSummary> summary() {
        return this.summary;
    }

    public Cancellation cancellation() {
        return this.cancellation;
    }

    boolean urgent() {
        return this.urgent;
    }

    /** How an attempt has ended. */
    public enum Verdict {

        /** The message no longer exists. */
        DONE,

        /**
         * The child or the database was unavailable, which does not count as an attempt.
         */
        INTERRUPTED,

        /**
         * The database had no space left. That is an outage, unless the method's own
         * query needs more than there is.
         */
        DISK_FULL,

        /** This version of the child cannot execute the message. */
        UNSUPPORTED,

        /** The method has postponed the message, which does not count as an attempt. */
        POSTPONED,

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

    /** A verdict and its cause, and the exception for {@link Verdict#POSTPONED}. */
    public record Outcome(Verdict verdict, String cause, @Nullable MessagePostponedException postponement,
            @Nullable FailureSummary summary) {

        public Outcome(Verdict verdict, String cause) {
            this(verdict, cause, null, null);
        }

    }

    public static MessageAttempt of(StoredMessage message, IncomingArguments args, Map<String, String> context,
            MessageOutbox outbox, BooleanSupplier pending, @Nullable Duration timeout, boolean urgent) {
        context.put(DeclaredExceptions.CONTEXT_ENTRY, "");
        return new MessageAttempt(message, args, context, outbox, pending, timeout, new CompletableFuture<>(),
                new AtomicReference<@Nullable FailureSummary>(), new Cancellation(), urgent);
    }

    @Override
    public ChildKey key() {
        return this.message.receiver();
    }

    @Override
    public Kind kind() {
        return Kind.MESSAGE;
    }

    @Override
    public String method() {
        return this.message.call().method();
    }

    @Override
    public boolean isRetried() {
        return true;
    }

    void end(Verdict verdict, String cause) {
        this.outcome.complete(new Outcome(verdict, cause, null, this.summary.get()));
    }

    @Override
    public void reply(CallResult result) {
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
