package io.processhub.internal.mailbox;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildStateException;
import io.processhub.IdempotencyConflictException;
import io.processhub.internal.json.CanonicalArguments;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.runtime.TextDigest;
import io.processhub.internal.state.StateJournal;
import io.processhub.internal.state.StateJournal.Admission;
import io.processhub.internal.store.StateEnvelope;
import io.processhub.internal.store.StateRow;
import io.processhub.internal.transaction.ChildState;
import io.processhub.internal.transaction.ConfirmedWrites;
import io.processhub.internal.type.ChildMethods;
import org.jspecify.annotations.Nullable;

/**
 * Delays each reply of a child until the store has confirmed the child's saved changes. A
 * call that only reads is delayed too, because it may have seen an unconfirmed change.
 * <p>
 * This class also detects repeated idempotency keys, and responds to such a call with the
 * original reply. It is thread-safe.
 */
public final class ReplyGate {

    private final Supplier<@Nullable ChildState> state;

    private final InstantSource clock;

    private final boolean pipelined;

    private final AtomicLong uses = new AtomicLong();

    private volatile long lastUsedMillis;

    private volatile long lastUsedNanos;

    /**
     * Create a gate.
     * @param state returns null for a bean without stored state
     */
    public ReplyGate(Supplier<@Nullable ChildState> state, InstantSource clock, boolean pipelined) {
        this.pipelined = pipelined;
        this.state = state;
        this.clock = clock;
    }

    @Nullable ConfirmedWrites writes() {
        ChildState current = this.state.get();
        return (current != null) ? current.writes() : null;
    }

    /** Return how many calls have ended. */
    public long uses() {
        return this.uses.get();
    }

    /** Return when the latest call ended, by the application's clock. */
    public long lastUsedMillis() {
        return this.lastUsedMillis;
    }

    /** Return when the latest call ended, as a value of {@link System#nanoTime()}. */
    public long lastUsedNanos() {
        return this.lastUsedNanos;
    }

    /** Record that the child was used just now, which restarts its idle timeout. */
    public void touch() {
        this.lastUsedMillis = this.clock.millis();
        this.lastUsedNanos = System.nanoTime();
    }

    /**
     * Begin a call that has no idempotency key, and return the {@link CallTicket} that
     * confirms the call's writes.
     */
    CallTicket ticket() {
        return new CallTicket(this, this.state.get(), null);
    }

    boolean isPipelined() {
        return this.pipelined;
    }

    /**
     * Look up the idempotency key of a queued call, so that the keys of many calls share
     * a query.
     */
    void prefetchKey(IncomingCall call, ChildMethods methods) {
        ChildState current = this.state.get();
        StateRow row = (current != null) ? current.row() : null;
        ConfirmedWrites writes = writes();
        IdempotencyKey key = (row != null) ? IdempotencyKey.read(call.context()) : null;
        if (row != null && writes != null && key != null) {
            writes.prefetch(row, key.hash(), key.identity(methods.stableName(call.method())));
        }
    }

    void used() {
        touch();
        this.uses.incrementAndGet();
    }

    private @Nullable CallTicket admit(MessageAttempt attempt) {
        ChildState current = Objects.requireNonNull(this.state.get());
        String obstacle = current.messageObstacle(attempt.outbox());
        if (obstacle == null && current.awaitEarlierCommits() && attempt.pending().getAsBoolean()) {
            return ticket();
        }
        attempt.end((obstacle != null) ? MessageAttempt.Verdict.UNSUPPORTED : MessageAttempt.Verdict.INTERRUPTED,
                Objects.toString(obstacle, ""));
        return null;
    }

    /**
     * Begin a call, checking its idempotency key if it has one.
     * @return the {@link CallTicket} that confirms the call's writes, or {@code null} if
     * the call must not be executed and has already received a response
     */
    @Nullable CallTicket admit(IncomingCall call, ChildMethods methods) {
        IdempotencyKey key = IdempotencyKey.read(call.context());
        if (key == null) {
            return (call.replies() instanceof MessageAttempt attempt) ? admit(attempt) : ticket();
        }
        ChildState current = this.state.get();
        ConfirmedWrites writes = (current != null) ? current.writes() : null;
        if (current == null || writes == null) {
            call.fail(Reason.NOT_SUPPORTED,
                    "the call was not executed: an idempotency key is stored with the state, so the"
                            + " child must implement Handover or have a State, and have exactly one active replica");
            return null;
        }
        Instant now = this.clock.instant();
        StateEnvelope.Receipt receipt = new StateEnvelope.Receipt(key.sentAt(), now.toEpochMilli(), null,
                key.identity(methods.stableName(call.method())),
                current.isOwned() ? fingerprint(call.args(), methods.find(call.method())) : 0);
        Admission admission;
        try {
            admission = writes.admit(new StateJournal.KeyedCall(key.hash(), receipt, key.retry(), current.isOwned()),
                    current.row(), now);
        }
        catch (ChildStateException ex) {
            call.reply(CallResult.Failed.notExecuted(Reason.CHILD_STOPPED,
                    "the call was not executed: " + ex.getMessage()));
            return null;
        }
        switch (admission) {
            case Admission.Execute execute -> {
                return new CallTicket(this, current, execute);
            }
            case Admission.Replay replay -> call.reply(ticket().release(decode(replay.reply())));
            case Admission.Conflict _ -> call.reply(new CallResult.Failed(new CallMessage.Failure(Reason.NOT_SUPPORTED,
                    "the idempotency key has been used with other arguments",
                    IdempotencyConflictException.class.getName())));
            case Admission.InProgress _ ->
                call.fail(Reason.CHILD_STOPPED, "an earlier call with the same idempotency key is still executing");
            case Admission.Unknown _ -> call.fail(Reason.TIMED_OUT,
                    "an earlier call with the same idempotency key may have taken effect, but its"
                            + " reply is not available; the call was not executed again");
        }
        return null;
    }

    /** Return a hash of a method's arguments, which is never 0. */
    private static long fingerprint(IncomingArguments args, ChildMethods.@Nullable Target target) {
        return TextDigest
            .of((target != null) ? CanonicalArguments.canonical(args.json().tree(args.text()), target.types()) : "")
            .getMostSignificantBits() | 1;
    }

    static byte[] encode(CallResult result, ValueJson json) {
        return switch (result) {
            case CallResult.Shared shared -> encode(CallResult.written(shared.value(), Object.class, json), json);
            case CallResult.Serialized written -> ("=" + written.json()).getBytes(StandardCharsets.UTF_8);
            case CallResult.Failed(CallMessage.Failure failure) ->
                ("!" + json.write(new @Nullable String[] { failure.reason().name(), failure.text(), failure.thrown(),
                        failure.exception() }, String[].class))
                    .getBytes(StandardCharsets.UTF_8);
        };
    }

    private static CallResult decode(byte[] reply) {
        String text = new String(reply, 1, reply.length - 1, StandardCharsets.UTF_8);
        if (reply[0] == '!' && ValueJson.PLAIN.read(text, String[].class) instanceof String[] parts) {
            return new CallResult.Failed(
                    new CallMessage.Failure(Reason.valueOf(parts[0]), parts[1], parts[2], parts[3]));
        }
        return new CallResult.Serialized(text);
    }

}
