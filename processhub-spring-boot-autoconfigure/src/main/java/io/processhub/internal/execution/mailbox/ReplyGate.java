package io.processhub.internal.execution.mailbox;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.Supplier;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildStateException;
import io.processhub.IdempotencyConflictException;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.execution.transaction.CallTransaction.Trigger;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.TransactionalState;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.DeclaredExceptions;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.storage.state.StateJournal.Admission;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.json.CanonicalArguments;
import io.processhub.internal.support.json.ListOrder;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.text.TextDigest;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Delays each reply of a child until the store has confirmed the child's saved changes. A
 * call that only reads is delayed too, because it may have seen an unconfirmed change.
 * <p>
 * This class also detects repeated idempotency keys, and responds to such a call with the
 * original reply. It is thread-safe.
 */
public final class ReplyGate {

    private static final CallResult NEEDS_STATE = new CallResult.Failed(new CallMessage.Failure(Reason.NOT_SUPPORTED,
            "the call was not executed, because an idempotency key is committed together with a State, and the child has none."
                    + " Give it a State constructor parameter, which continues from the stored state of a Handover",
            ChildStateException.class.getName(), null, true, false));

    private final Supplier<StateBinding> child;

    private final InstantSource clock;

    private final boolean pipelined;

    private long uses;

    private volatile long lastUsedMillis;

    private volatile long lastUsedNanos;

    public ReplyGate(Supplier<StateBinding> child, InstantSource clock, boolean pipelined) {
        this.pipelined = pipelined;
        this.child = child;
        this.clock = clock;
    }

    StateBinding child() {
        return this.child.get();
    }

    /** Return how many calls have ended. */
    public synchronized long uses() {
        return this.uses;
    }

    /** Return when the latest call ended, by the application's clock. */
    public long lastUsedMillis() {
        return this.lastUsedMillis;
    }

    /** Return when the latest call ended, as a value of {@link Time#nanos()}. */
    public long lastUsedNanos() {
        return this.lastUsedNanos;
    }

    /** Record that the child was used just now, which restarts its idle timeout. */
    public void touch() {
        this.lastUsedMillis = this.clock.millis();
        this.lastUsedNanos = Time.nanos();
    }

    /**
     * Look up the idempotency key of a queued call, so that the keys of many calls share
     * a query.
     */
    void prefetchKey(Invocation call, ChildMethods methods) {
        ChildState state = child().state();
        IdempotencyKey key = IdempotencyKey.read(call.context());
        if (state != null && key != null) {
            state.keys().prefetch(key.hash(), key.identity(methods.stableName(call.method())));
        }
    }

    /**
     * Wait for the commit that a result depends on, and return a failure instead if it is
     * not confirmed.
     */
    CallResult release(CallResult result, Runnable commit) {
        touch();
        synchronized (this) {
            this.uses++;
        }
        try {
            commit.run();
            return result;
        }
        catch (ChildStateException ex) {
            return CallResult.Failed.of(Reason.CHILD_STOPPED,
                    ex.getMessage() + ". The child restarts from its stored state.");
        }
    }

    /**
     * Begin a call, or return {@code null} if it must not be executed and has received a
     * response.
     * @param nextCall lets the next call begin while a pipelined one waits for its commit
     */
    @Nullable CallOutcome admit(Invocation call, ChildMethods methods, ChildMethods.@Nullable Target target, Runnable nextCall) {
        StateBinding current = child();
        IdempotencyKey key = IdempotencyKey.read(call.context());
        MessageAttempt message = (call instanceof MessageAttempt attempt) ? attempt : null;
        ChildState stored = current.state();
        String rejection = (stored != null && target != null) ? stored.rejectCall(key != null) : null;
        if (rejection != null) {
            call.fail(Reason.OVERLOADED, "The call was rejected and not executed. " + rejection);
            return null;
        }
        Fingerprint arguments = (key != null) ? Fingerprint.of(call.args(), target, key.caller()) : null;
        Trigger trigger = (message != null) ? admit(current, message)
                : (key != null && arguments != null) ? admit(current, key, call, methods, arguments) : null;
        if (trigger == null && (message != null || key != null)) {
            return null;
        }
        UnitOfWork unit = (target == null) ? UnitOfWork.begin(current, call.method())
                : current.begin(call.method().isEmpty() ? "receive" : call.method(), methods.isConcurrent(), trigger);
        CallOutcome outcome = new CallOutcome(unit, this, call.method(), target, call.args().json(), arguments,
                call instanceof IncomingCall incoming && !incoming.replies().isRemote(),
                call.context().containsKey(DeclaredExceptions.CONTEXT_ENTRY), message);
        if (this.pipelined) {
            unit.pipeline(nextCall);
        }
        if (message != null) {
            unit.deliversFrom(message.outbox());
        }
        unit.attempts().encodeRepliesWith(outcome::prepareReply);
        return outcome;
    }

    private static @Nullable Trigger admit(StateBinding current, MessageAttempt attempt) {
        String obstacle = current.messageObstacle(attempt.outbox());
        try (StoreWait _ = StoreWait.begin()) {
            if (obstacle == null && current.awaitEarlierCommits() && attempt.pending().getAsBoolean()) {
                return new Trigger.Delivery(attempt.message());
            }
        }
        attempt.summary().set((obstacle != null) ? new FailureSummary(obstacle, false) : null);
        attempt.end((obstacle != null) ? MessageAttempt.Verdict.UNSUPPORTED : MessageAttempt.Verdict.INTERRUPTED,
                Objects.toString(obstacle, ""));
        return null;
    }

    private @Nullable Trigger admit(StateBinding current, IdempotencyKey key, Invocation call, ChildMethods methods,
            Fingerprint arguments) {
        ChildState state = current.state();
        if (state == null) {
            call.reply(NEEDS_STATE);
            return null;
        }
        Instant now = this.clock.instant();
        StateEnvelope.Receipt receipt = new StateEnvelope.Receipt(key.sentAt(), now.toEpochMilli(), null,
                key.identity(methods.stableName(call.method())), arguments.hash());
        Admission admission;
        try {
            admission = state.keys().admit(new StateJournal.KeyedCall(key.hash(), receipt, key.retry()), now);
        }
        catch (ChildStateException ex) {
            call.reply(CallResult.Failed.notExecuted(Reason.CHILD_STOPPED,
                    "the call was not executed: " + ex.getMessage()));
            return null;
        }
        switch (arguments.check(admission)) {
            case Admission.Execute execute -> {
                if (current instanceof TransactionalState) {
                    return new Trigger.Key(execute);
                }
                // Such a child only repeats the replies that it has stored before.
                state.change((journal) -> journal.release(execute));
                call.reply(NEEDS_STATE);
            }
            case Admission.Replay replay -> call.reply(release(decode(replay.reply()), state::confirm));
            case Admission.Conflict _ -> call.reply(new CallResult.Failed(new CallMessage.Failure(Reason.NOT_SUPPORTED,
                    "the idempotency key has been used with other arguments or by another user",
                    IdempotencyConflictException.class.getName())));
            case Admission.InProgress _ ->
                call.fail(Reason.CHILD_STOPPED, "an earlier call with the same idempotency key is still executing");
            case Admission.Unknown _ -> call.fail(Reason.TIMED_OUT,
                    "an earlier call with the same idempotency key may have taken effect, but its"
                            + " reply is not available; the call was not executed again");
        }
        return null;
    }

    static String encode(CallResult result, ValueJson json) {
        return switch (result) {
            case CallResult.Shared shared -> encode(CallResult.written(shared.value(), Object.class, json), json);
            case CallResult.Serialized written -> "=" + written.json();
            case CallResult.Failed(CallMessage.Failure failure) ->
                "!" + json.write(new @Nullable String[] { failure.reason().name(), failure.text(), failure.thrown(),
                        failure.exception(), failure.afterCommit() ? "committed" : null }, String[].class);
        };
    }

    private static CallResult decode(byte[] reply) {
        String text = new String(reply, 1, reply.length - 1, StandardCharsets.UTF_8);
        if (reply[0] == '!' && ValueJson.PLAIN.read(text, String[].class) instanceof String[] parts) {
            return new CallResult.Failed(new CallMessage.Failure(Reason.valueOf(parts[0]), parts[1], parts[2], parts[3],
                    false, parts.length > 4 && parts[4] != null));
        }
        return new CallResult.Serialized(text);
    }

    /**
     * What an idempotency key is bound to.
     *
     * @param hash a hash of the arguments
     * @param caller see {@link IdempotencyKey#caller}
     */
    record Fingerprint(long hash, ListOrder order, long caller) {

        static Fingerprint of(IncomingArguments args, ChildMethods.@Nullable Target target, long caller) {
            if (target == null) {
                return new Fingerprint(digest(""), ListOrder.NONE, caller);
            }
            JsonNode tree = args.json().tree(args.text());
            return new Fingerprint(digest(CanonicalArguments.canonical(tree, target.types())),
                    ListOrder.of(tree, target.types(), args.json()), caller);
        }

        String appendTo(String reply) {
            return this.order.appendTo(reply, this.caller);
        }

        private static long digest(String text) {
            return TextDigest.of(text).getMostSignificantBits() | 1;
        }

        Admission check(Admission admission) {
            boolean differs = admission instanceof Admission.Replay replay
                    && this.order.conflictsWith(new String(replay.reply(), StandardCharsets.UTF_8), this.caller);
            return differs ? new Admission.Conflict() : admission;
        }

    }

}
