package io.processhub.internal.mailbox;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import io.processhub.ChildCallException.Reason;
import io.processhub.ChildStateException;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.persistence.ChildState;
import io.processhub.internal.persistence.ConfirmedWrites;
import io.processhub.internal.persistence.Savepoint;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.state.StateJournal;
import io.processhub.internal.state.StateJournal.Admission;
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

    private final AtomicLong uses = new AtomicLong();

    private volatile long lastUsedMillis;

    private volatile long lastUsedNanos;

    /**
     * Create a gate.
     * @param state returns null for a bean without stored state
     */
    public ReplyGate(Supplier<@Nullable ChildState> state, InstantSource clock) {
        this.state = state;
        this.clock = clock;
    }

    private @Nullable ConfirmedWrites writes() {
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
     * Begin a call that has no idempotency key, and return the {@link Ticket} that
     * confirms the call's writes.
     */
    Ticket ticket() {
        return new Ticket(writes(), null);
    }

    /**
     * Begin a call, checking its idempotency key if it has one.
     * @return the {@link Ticket} that confirms the call's writes, or {@code null} if the
     * call must not be executed and has already received a response
     */
    @Nullable Ticket admit(IncomingCall call, ChildMethods methods) {
        IdempotencyKey key = IdempotencyKey.read(call.context());
        if (key == null) {
            return ticket();
        }
        ConfirmedWrites writes = writes();
        if (writes == null) {
            call.fail(Reason.NOT_SUPPORTED,
                    "the call was not executed: an idempotency key is stored with the state, so the"
                            + " child must implement Handover and have exactly one active replica");
            return null;
        }
        UUID identity = key.identity(methods.stableName(call.method()));
        switch (writes
            .read((journal) -> journal.admit(key.hash(), identity, key.sentAt(), key.retry(), this.clock.instant()))) {
            case Admission.Execute execute -> {
                return new Ticket(writes, execute);
            }
            case Admission.Replay replay -> call.reply(new Ticket(writes, null).release(decode(replay.reply())));
            case Admission.InProgress _ ->
                call.fail(Reason.CHILD_STOPPED, "an earlier call with the same idempotency key is still executing");
            case Admission.Unknown _ -> call.fail(Reason.TIMED_OUT,
                    "an earlier call with the same idempotency key may have taken effect, but its"
                            + " reply is not available; the call was not executed again");
        }
        return null;
    }

    private static byte[] encode(CallResult result, ValueJson json) {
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

    /**
     * Tracks one executing call, and delays its reply until the child's writes are
     * confirmed. It holds no reference to the call's arguments.
     */
    final class Ticket {

        private final @Nullable ConfirmedWrites writes;

        private final Admission.@Nullable Execute keyed;

        private volatile @Nullable Savepoint savepoint;

        /** Whether only this call has used the bean since the savepoint. */
        private volatile boolean alone;

        private volatile boolean restart;

        /** Whether other calls may have used the bean since the savepoint. */
        private volatile boolean interleaved;

        private Ticket(@Nullable ConfirmedWrites writes, Admission.@Nullable Execute keyed) {
            this.writes = writes;
            this.keyed = keyed;
        }

        /**
         * Prepare to undo a call. A child with a {@code run} method can only be
         * restarted, which is done only if it relies on confirmed writes or idempotency
         * keys.
         */
        void begin(boolean concurrent) {
            ChildState current = ReplyGate.this.state.get();
            if (current != null && this.writes != null) {
                this.interleaved = concurrent;
                this.alone = !concurrent && !current.hasRun();
                this.savepoint = current.savepoint(
                        !current.hasRun() || this.keyed != null || this.writes.read(StateJournal::usesConfirmedWrites));
            }
        }

        /** Record that other calls may run before this one ends. */
        void suspend() {
            this.alone = false;
            this.interleaved = true;
        }

        /** Undo the unsaved changes of a call that has thrown an exception. */
        void rollBack(boolean declared) {
            Savepoint before = this.savepoint;
            // A business exception is too common to restart a child that other calls are
            // changing.
            this.restart = before != null && !(declared && this.interleaved) && before.rollBack(this.alone, declared);
        }

        /** Start writing what the call has saved so far, without waiting. */
        void flush() {
            if (this.writes != null) {
                this.writes.flush();
            }
        }

        /** Return whether {@link #release} may wait for the store. */
        boolean mayWait() {
            return this.writes != null && (this.keyed != null || this.writes.isPending());
        }

        /** Record a call's result under its idempotency key, if it has one. */
        void record(CallResult result, ValueJson json) {
            Admission.Execute call = this.keyed;
            if (this.writes == null || call == null) {
                return;
            }
            CallMessage.Failure failure = (result instanceof CallResult.Failed failed) ? failed.failure() : null;
            byte[] reply = (failure != null && failure.reason() == Reason.CHILD_STOPPED) ? null : encode(result, json);
            // Treat an exception that the method declares as a final reply. Any other
            // failure may be temporary, so a retry may execute the call again.
            boolean repeatable = failure != null && failure.exception() == null;
            this.writes.write((journal) -> journal.finish(call, reply, repeatable));
        }

        /**
         * Wait until the store has confirmed the saved changes.
         * @return the given result, or a failure if the changes were not confirmed
         */
        CallResult release(CallResult result) {
            touch();
            ReplyGate.this.uses.incrementAndGet();
            try {
                confirm();
                return result;
            }
            catch (ChildStateException ex) {
                return CallResult.Failed.of(Reason.CHILD_STOPPED,
                        ex.getMessage() + ". The child restarts from its stored state.");
            }
        }

        /**
         * Wait until the store has confirmed the saved changes.
         * @throws ChildStateException if they are not confirmed
         */
        void confirm() {
            Savepoint failed = this.restart ? this.savepoint : null;
            if (failed != null && this.alone) {
                failed.saveEarlierChanges();
            }
            if (this.writes != null) {
                this.writes.confirm();
            }
            // If the replica was promoted during the call, it now has a different writer.
            // Confirm that writer's changes too.
            ConfirmedWrites current = writes();
            if (current != null && current != this.writes) {
                current.confirm();
            }
            if (failed != null) {
                failed.restart().run();
            }
        }

    }

}
