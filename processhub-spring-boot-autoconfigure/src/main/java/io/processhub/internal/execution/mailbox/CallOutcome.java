package io.processhub.internal.execution.mailbox;

import java.nio.charset.StandardCharsets;

import io.processhub.ChildCallException.Reason;
import io.processhub.MessagePostponedException;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.execution.transaction.CallTransaction;
import io.processhub.internal.execution.transaction.CallTransaction.Committed;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.DeclaredExceptions;
import io.processhub.internal.execution.type.Violations;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;

/**
 * Ends the unit of one call, and converts the method's return value or exception into the
 * result for the caller. It holds no reference to the arguments of a direct call, so that
 * they can be garbage collected.
 */
final class CallOutcome {

    /** Begins the description of a failure that has left a commit. */
    private static final String AFTER_COMMIT = "the call failed after a commit: ";

    private final UnitOfWork unit;

    private final ReplyGate gate;

    private final String method;

    private final ChildMethods.@Nullable Target target;

    private final ValueJson json;

    private final ReplyGate.@Nullable Fingerprint fingerprint;

    private final boolean local;

    private final boolean expectsDeclared;

    private final @Nullable MessageAttempt message;

    /**
     * Create an instance.
     * @param fingerprint what is stored with the result, or null without an idempotency
     * key
     * @param local whether an immutable reply can be passed to the caller by reference
     * @param expectsDeclared whether the caller receives business exceptions as they are
     */
    CallOutcome(UnitOfWork unit, ReplyGate gate, String method, ChildMethods.@Nullable Target target, ValueJson json,
            ReplyGate.@Nullable Fingerprint fingerprint, boolean local, boolean expectsDeclared,
            @Nullable MessageAttempt message) {
        this.unit = unit;
        this.gate = gate;
        this.method = method;
        this.target = target;
        this.json = json;
        this.fingerprint = fingerprint;
        this.local = local;
        this.expectsDeclared = expectsDeclared;
        this.message = message;
    }

    UnitOfWork unit() {
        return this.unit;
    }

    ReplyGate gate() {
        return this.gate;
    }

    private CallResult resultOf(@Nullable Object value) {
        if (this.target == null || this.message != null) {
            return new CallResult.Shared(null);
        }
        CallResult result = CallResult.of(value, this.target.reply(), this.json);
        if (result instanceof CallResult.Shared && (!this.local || this.fingerprint != null)) {
            result = CallResult.written(value, Object.class, this.json);
        }
        if (result instanceof CallResult.Failed(CallMessage.Failure failure)) {
            throw new UnserializableReplyException(failure.text());
        }
        return result;
    }

    /**
     * Serialize a reply within the method's transaction, which a failure rolls back. This
     * also loads JPA's lazy values. The caller receives a later copy, because the commit
     * can assign IDs and versions.
     * @return what an idempotency key stores
     */
    byte @Nullable [] prepareReply(@Nullable Object value) {
        return encode(resultOf(value));
    }

    private byte @Nullable [] encode(CallResult result) {
        boolean stopped = result instanceof CallResult.Failed failed
                && failed.failure().reason() == Reason.CHILD_STOPPED;
        return (this.fingerprint != null && !stopped)
                ? this.fingerprint.appendTo(ReplyGate.encode(result, this.json)).getBytes(StandardCharsets.UTF_8)
                : null;
    }

    /** Return whether ending the call may wait for the store. */
    boolean mayWait() {
        ChildState state = this.unit.child().state();
        return this.fingerprint != null || this.message != null || this.unit.transaction().isDeleting()
                || state != null && state.isPending();
    }

    CallResult returned(@Nullable Object value) {
        try {
            CallResult result = resultOf(value);
            return this.gate.release(result, () -> this.unit.finish(encode(result)));
        }
        catch (UnserializableReplyException ex) {
            return threw(ex, "");
        }
    }

    /** End the call with an exception, and append a note to its description. */
    CallResult threw(Throwable thrown, String note) {
        Committed committed = this.unit.transaction().committed();
        if (thrown instanceof UnserializableReplyException) {
            // The caller of tell may not look at the result.
            logFailure(thrown);
            return failed(CallResult.Failed.of(Reason.NOT_SERIALIZABLE,
                    ((committed != Committed.NOTHING) ? AFTER_COMMIT : "") + thrown.getMessage()));
        }
        boolean invalidArguments = this.target != null && Violations.areOfParameters(thrown, this.target.method());
        // A business exception would make the caller believe that the method has not
        // changed the child.
        String declared = (this.target == null
                || committed.compareTo(Committed.CHANGES) >= 0 && !this.unit.isDetached()) ? null
                        : DeclaredExceptions.write(thrown, DeclaredExceptions.of(this.target.method()),
                                invalidArguments, this.json);
        // A message from tell has no caller that would receive the violations.
        boolean reachesCaller = this.expectsDeclared || invalidArguments && !this.method.equals(ChildMethods.RECEIVE);
        if ((declared == null || !reachesCaller) && logFailure(thrown)) {
            this.unit.child().recordError(this.method, thrown);
        }
        String text = switch (committed) {
            case NOTHING -> "the call threw ";
            case INDEPENDENT, SQL -> AFTER_COMMIT + "a transaction of the method was already committed when it threw ";
            case CHANGES ->
                AFTER_COMMIT + "changes to the child" + (this.unit.isDetached() ? ", possibly of other calls," : "")
                        + " were already committed when the method threw ";
            case EVERYTHING ->
                AFTER_COMMIT + "the method's work was already committed when a callback or advice threw ";
        };
        return failed(new CallResult.Failed(
                new CallMessage.Failure(Reason.CHILD_THREW, text + FailureText.withCauses(thrown) + note,
                        thrown.getClass().getName(), declared, false, committed != Committed.NOTHING)));
    }

    /**
     * Log an exception and return {@code true}, unless the message has been canceled,
     * whose method is expected to throw.
     */
    boolean logFailure(Throwable thrown) {
        boolean expected = this.message != null && this.message.cancellation().isCanceled();
        if (!expected) {
            CallFailures.log(this.unit.child().child(), this.method, thrown);
        }
        return !expected;
    }

    MessageAttempt.Outcome postponed(MessagePostponedException postponement) {
        this.gate.release(new CallResult.Shared(null), this.unit::postpone);
        // A callback may have thrown the exception after the method's own commit.
        return (this.unit.transaction().progress() == CallTransaction.Progress.COMPLETE)
                ? new MessageAttempt.Outcome(MessageAttempt.Verdict.DONE, "")
                : new MessageAttempt.Outcome(MessageAttempt.Verdict.POSTPONED,
                        String.valueOf(postponement.getMessage()), postponement, null);
    }

    CallResult failed(CallResult.Failed result) {
        String cause = result.failure().text();
        return this.gate.release(result, () -> {
            this.unit.fail(encode(result), result.failure().exception() != null, cause);
            CallTransaction.Progress progress = this.unit.transaction().progress();
            if (this.message != null && progress != CallTransaction.Progress.NONE) {
                this.message.end((progress == CallTransaction.Progress.COMPLETE) ? MessageAttempt.Verdict.DONE
                        : MessageAttempt.Verdict.ABANDONED, cause);
            }
        });
    }

    private static final class UnserializableReplyException extends RuntimeException {

        UnserializableReplyException(String message) {
            super(message, null, false, false);
        }

    }

}
