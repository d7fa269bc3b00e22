package io.processhub.internal.storage.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.processhub.internal.storage.store.Attachments;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.support.size.LazyCollections;
import org.jspecify.annotations.Nullable;

/**
 * Collects a running child's changes to its stored data, and decides what has to be
 * written.
 * <p>
 * Saving a state, changing the alarm and deleting an entity are <em>staged</em>: the
 * change is recorded here, and the store must confirm it before the child sends any
 * reply. Staging lets a single atomic write contain everything that a call changed,
 * together with the reply for its idempotency key.
 * <p>
 * This class performs no I/O and reads no clock, so the simulation tests can use it
 * unchanged. It is not thread-safe.
 */
public final class StateJournal {

    private final StateEnvelope envelope;

    /** The idempotency keys of the calls that are executing. */
    private Set<UUID> running = Collections.emptySet();

    /** Counts the changes of the state and the alarm. */
    private long changes;

    /**
     * The value of {@link #changes} after the latest change that requires a confirmation.
     */
    private long lastStaged;

    /** The value of {@link #changes} after the latest change of the alarm. */
    private long lastAlarmChange;

    /** The value of {@link #changes} after the latest change of the state. */
    private long lastStateChange;

    /**
     * What the bean exports while it has no unsaved changes. It differs from the stored
     * state if another version of the application wrote that state.
     */
    private byte @Nullable [] baseline;

    private boolean deleted;

    private boolean staged;

    private IdempotencyReceipts receipts;

    private LongSupplier writeTime = () -> 0;

    private List<MessageChange> messages = List.of();

    /** Create a journal for a store that keeps idempotency keys within the state. */
    public StateJournal(byte @Nullable [] stored) {
        this(stored, null);
    }

    /**
     * Create a journal.
     * @param keyRetention how long the table of idempotency keys retains one, or
     * {@code null} if there is no table
     */
    public StateJournal(byte @Nullable [] stored, @Nullable Duration keyRetention) {
        this(StateEnvelope.decode(stored), keyRetention);
    }

    private StateJournal(StateEnvelope envelope, @Nullable Duration keyRetention) {
        this.envelope = envelope;
        this.receipts = new IdempotencyReceipts(this.envelope, keyRetention);
        this.baseline = state();
    }

    /**
     * A call with an idempotency key.
     *
     * @param receipt what to store for the call, without a reply
     * @param retry whether the hub has sent the call before
     */
    public record KeyedCall(UUID hash, Receipt receipt, boolean retry) {
    }

    /** One atomic write. */
    public record Write(byte[] bytes, Attachments attachments) {
    }

    /** What to do with a call that has an idempotency key. */
    public sealed interface Admission {

        /** Execute the call, then pass this value to {@link StateJournal#release}. */
        record Execute(UUID key, Receipt receipt) implements Admission {
        }

        /** The key has been used with other arguments. */
        record Conflict() implements Admission {
        }

        /**
         * Do not execute the call again. Respond with the original reply once the store
         * has confirmed it.
         */
        record Replay(byte[] reply) implements Admission {
        }

        /** An earlier attempt is still executing, so the caller has to retry. */
        record InProgress() implements Admission {
        }

        /** An earlier attempt may have taken effect, but its reply is not available. */
        record Unknown() implements Admission {
        }

    }

    public byte @Nullable [] state() {
        return this.envelope.state();
    }

    public @Nullable Instant alarm() {
        return this.envelope.alarm();
    }

    long size() {
        return this.envelope.size();
    }

    public boolean isEmpty() {
        return this.envelope.isEmpty();
    }

    /** Return a number that increases whenever the state or the alarm changes. */
    public long changes() {
        return this.changes;
    }

    /** Record what the bean exports directly after its state was loaded. */
    public void loaded(byte @Nullable [] exported) {
        if (this.lastStateChange == 0) {
            this.baseline = Arrays.equals(exported, state()) ? state() : exported;
        }
    }

    /** Return whether an exported state has changes that have not been saved. */
    public boolean isUnsaved(byte[] exported) {
        return !this.deleted && !Arrays.equals(exported, this.baseline);
    }

    public boolean isDeleted() {
        return this.deleted;
    }

    public boolean isStateSavedSince(long changesBefore) {
        return this.lastStateChange > changesBefore;
    }

    /**
     * Undo what a failed call or callback did to the alarm. If it saved no state either,
     * it counts as having changed nothing.
     */
    public void restoreAlarm(long changesBefore, @Nullable Instant alarm) {
        if (isAlarmReplacedSince(changesBefore) && !this.deleted) {
            setAlarm(alarm);
            if (!isStateSavedSince(changesBefore)) {
                this.changes = changesBefore;
                this.lastStaged = changesBefore;
                this.lastAlarmChange = changesBefore;
            }
        }
    }

    /** Replace the state without requiring a confirmation; return the bytes to write. */
    public byte[] checkpoint(byte[] state) {
        setState(state);
        this.changes++;
        return encode();
    }

    /**
     * Record the state that an entity exports before it is passivated or moved.
     * @param state the exported state, or {@code null} if there is none to store
     * @return the bytes to write, or {@code null} if nothing has changed
     */
    public byte @Nullable [] export(byte @Nullable [] state) {
        return (state != null && isUnsaved(state)) ? checkpoint(state) : null;
    }

    public void save(byte[] state) {
        setState(state);
        stage();
    }

    /** Stage what a call's transaction commits. */
    public void apply(Changes committed) {
        if (committed.state() != null) {
            setState(committed.state().value());
        }
        if (committed.alarm() != null) {
            setAlarm(committed.alarm().value());
        }
        if (committed.deleted()) {
            delete();
        }
        // The table keeps the key of the deleting call, so that its SQL and messages are
        // not repeated.
        Changes.KeyChange key = (this.deleted && !this.receipts.hasTable()) ? null : committed.key();
        if (key != null && key.removed()) {
            this.receipts.remove(key.id(), key.receipt());
        }
        else if (key != null) {
            this.receipts.put(key.id(), key.receipt());
        }
        this.messages = this.messages.isEmpty() ? List.copyOf(committed.messages())
                : Stream.concat(this.messages.stream(), committed.messages().stream()).toList();
        stage();
    }

    /**
     * Return the write for changes that may still be rolled back, without applying them.
     */
    public Write preview(Changes tentative) {
        StateJournal copy = this.receipts.hasTable() ? new StateJournal(StateEnvelope.of(state(), alarm()), null)
                : new StateJournal(content());
        copy.receipts = this.receipts.copy(copy.envelope);
        copy.apply(tentative);
        return new Write(copy.encode(), copy.takeAttachments());
    }

    /** Apply changes whose {@link #preview} has been committed. */
    public void applyWritten(Changes committed) {
        apply(committed);
        takeAttachments();
        this.staged = false;
    }

    /** Return what must be committed with the bytes that were returned last. */
    public Attachments takeAttachments() {
        Attachments taken = new Attachments(this.receipts.takeUnwritten(), this.messages,
                this.deleted && this.receipts.hasTable());
        this.messages = List.of();
        return taken;
    }

    /** Return a number that increases whenever the state changes. */
    public long revision() {
        return this.lastStateChange;
    }

    /** Return how many idempotency keys have been recorded. */
    public long keyCount() {
        return this.receipts.added();
    }

    /**
     * Return whether a lookup in the table is conclusive if the given number of keys were
     * stored when it began.
     */
    public boolean coversKeysAfter(long count) {
        return this.receipts.retainsAllAfter(count);
    }

    /** Require a confirmed write although nothing was saved. */
    public void requireWrite() {
        this.staged = true;
    }

    /** Return whether idempotency keys would be lost if the entry were removed. */
    public boolean holdsKeys() {
        return !this.receipts.hasTable() && !this.envelope.receipts().isEmpty();
    }

    private void setState(byte @Nullable [] state) {
        this.envelope.setState(state);
        this.baseline = state;
        this.lastStateChange = this.changes + 1;
    }

    /** Replace the alarm, or cancel it if the time is null. */
    public void setAlarm(@Nullable Instant time) {
        this.envelope.setAlarm(time);
        stage();
        this.lastAlarmChange = this.changes;
    }

    public boolean isAlarmDue(Instant now) {
        Instant alarm = alarm();
        return alarm != null && !alarm.isAfter(now);
    }

    /**
     * Clear the alarm after its callback has returned, unless the callback replaced it.
     * @param changesBefore the value of {@link #changes()} before the callback
     */
    public void alarmHandled(long changesBefore) {
        if (!isAlarmReplacedSince(changesBefore)) {
            setAlarm(null);
        }
    }

    private boolean isAlarmReplacedSince(long changesBefore) {
        return this.lastAlarmChange > changesBefore;
    }

    public void delete() {
        this.envelope.clear();
        this.receipts.takeUnwritten();
        this.deleted = true;
        stage();
    }

    private void stage() {
        this.staged = true;
        this.lastStaged = ++this.changes;
    }

    public boolean usesConfirmedWrites() {
        return this.lastStaged > 0 || alarm() != null;
    }

    public boolean hasStaged() {
        return this.staged;
    }

    /**
     * Return the bytes to write and confirm, or {@code null} if no change since the
     * previous invocation requires a confirmation.
     */
    public byte @Nullable [] takeStaged() {
        if (!this.staged) {
            return null;
        }
        this.staged = false;
        return encode();
    }

    /** Record the time of each write within the written bytes. */
    public void stampWrites(LongSupplier time) {
        this.writeTime = time;
    }

    private byte[] encode() {
        this.envelope.setWrittenAt(this.deleted ? 0 : this.writeTime.getAsLong());
        return content();
    }

    private byte[] content() {
        return (this.receipts.hasTable() ? StateEnvelope.of(state(), alarm()) : this.envelope).encode();
    }

    /**
     * Decide what to do with a call that has an idempotency key.
     * @param stored what the table of keys has for the call
     */
    public Admission admit(KeyedCall call, @Nullable Receipt stored, Instant now) {
        Receipt begun = call.receipt();
        UUID key = this.envelope.keyOf(call.hash(), begun.identity());
        if (this.running.contains(key)) {
            return new Admission.InProgress();
        }
        Receipt recent = this.receipts.find(key, now);
        Receipt receipt = (recent != null) ? recent : stored;
        if (receipt != null && receipt.arguments() != 0 && begun.arguments() != 0
                && receipt.arguments() != begun.arguments()) {
            return new Admission.Conflict();
        }
        if (receipt != null && receipt.reply() != null) {
            // Require a confirmed write before repeating the reply, unless the key can
            // only have come from a commit.
            // The child's previous member may have crashed before its own write was
            // confirmed.
            this.staged |= !this.receipts.hasTable();
            return new Admission.Replay(receipt.reply());
        }
        if (receipt != null
                || call.retry() && !this.receipts.hasTable() && this.envelope.mayHaveEvicted(begun.sentAt())) {
            return new Admission.Unknown();
        }
        this.running = LazyCollections.with(this.running, key);
        return new Admission.Execute(key, begun);
    }

    /** Record that a call has ended. */
    public void release(Admission.Execute call) {
        this.running = LazyCollections.without(this.running, call.key());
    }

}
