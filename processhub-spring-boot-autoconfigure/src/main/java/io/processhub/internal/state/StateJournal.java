package io.processhub.internal.state;

import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

import io.processhub.internal.runtime.StateEnvelope;
import io.processhub.internal.runtime.StateEnvelope.Receipt;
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
    private final Set<UUID> running = new HashSet<>(0);

    /**
     * The receipts of calls that were cut short before they saved anything. Such a call
     * may have changed the bean, so they are stored with the next state that differs.
     */
    private final Map<UUID, Receipt> cutShort = new LinkedHashMap<>(0);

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

    /**
     * Whether replies have been recorded for idempotency keys since the data was last
     * encoded for writing.
     */
    private boolean unwrittenReceipts;

    public StateJournal(byte @Nullable [] stored) {
        this.envelope = StateEnvelope.decode(stored);
        this.baseline = state();
    }

    /** What to do with a call that has an idempotency key. */
    public sealed interface Admission {

        /** Execute the call, then pass this value to {@link StateJournal#finish}. */
        record Execute(UUID key, long changesBefore) implements Admission {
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
     * it counts as having changed nothing, so a retry executes it again.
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
        if (state != null && isUnsaved(state)) {
            return checkpoint(state);
        }
        return (this.unwrittenReceipts && !isEmpty()) ? encode() : null;
    }

    public void save(byte[] state) {
        setState(state);
        stage();
    }

    private void setState(byte[] state) {
        if (!this.cutShort.isEmpty() && !Arrays.equals(state, state())) {
            this.cutShort.forEach(this.envelope::putReceipt);
            this.cutShort.clear();
        }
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

    private byte[] encode() {
        this.unwrittenReceipts = false;
        return this.envelope.encode();
    }

    /**
     * Decide what to do with a call that has an idempotency key.
     * @param sentAt when the caller first sent it, by the caller's clock
     * @param retry whether the hub has sent it before
     */
    public Admission admit(UUID hash, @Nullable UUID identity, long sentAt, boolean retry, Instant now) {
        UUID key = this.envelope.keyOf(hash, identity);
        if (this.running.contains(key)) {
            return new Admission.InProgress();
        }
        Receipt receipt = this.envelope.receipt(key);
        if (receipt != null && receipt.reply() != null) {
            // Require a confirmed write before repeating the reply. The child's previous
            // member may have crashed before its own write was confirmed.
            this.staged = true;
            return new Admission.Replay(receipt.reply());
        }
        if (receipt != null || retry && this.envelope.mayHaveEvicted(sentAt)) {
            return new Admission.Unknown();
        }
        // Record the key before the call executes. A write during the call may store the
        // call's changes, and must then also store the key, so that a retry does not
        // repeat them.
        this.envelope.putReceipt(key, new Receipt(sentAt, now.toEpochMilli(), null, identity));
        this.running.add(key);
        this.cutShort.remove(key);
        return new Admission.Execute(key, this.changes);
    }

    /**
     * Record the reply to a call. If the call made a change that requires a confirmation,
     * the reply is confirmed with it.
     * @param reply the encoded reply, or {@code null} if the call was interrupted by a
     * stop
     * @param repeatable whether a retry may execute the call again if it changed nothing
     * @return the bytes to write without a confirmation, or {@code null} if there are
     * none
     */
    public byte @Nullable [] finish(Admission.Execute call, byte @Nullable [] reply, boolean repeatable) {
        this.running.remove(call.key());
        Receipt begun = this.envelope.receipt(call.key());
        boolean changed = this.changes > call.changesBefore();
        if (begun == null || repeatable && !changed) {
            this.envelope.removeReceipt(call.key());
            if (begun != null && reply == null) {
                this.cutShort.put(call.key(), begun);
            }
            return null;
        }
        this.envelope.putReceipt(call.key(), new Receipt(begun.sentAt(), begun.receivedAt(), reply, begun.identity()));
        this.unwrittenReceipts = true;
        this.staged |= this.lastStaged > call.changesBefore();
        // If the call only saved a checkpoint, write again, because that checkpoint
        // contains the idempotency key but not the reply.
        return (changed && !this.staged) ? encode() : null;
    }

}
