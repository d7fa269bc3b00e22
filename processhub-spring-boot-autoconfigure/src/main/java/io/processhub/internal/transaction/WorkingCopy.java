package io.processhub.internal.transaction;

import java.util.Arrays;

import io.processhub.ChildStateException;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.state.CallTransaction;
import io.processhub.internal.state.StateJournal;
import org.jspecify.annotations.Nullable;

/**
 * The value of a state as one {@link UnitOfWork} sees it. Used by one thread at a time.
 */
final class WorkingCopy {

    private final OwnedState state;

    private final CallTransaction transaction;

    private @Nullable Object value;

    /**
     * The serialized form that the value had when it was last read or recorded, or null
     * if it is immutable.
     */
    private byte @Nullable [] baseline;

    /**
     * The pending or stored bytes that the value represents; null for an initial value.
     */
    private byte @Nullable [] source;

    /** The revision of the stored state on which this unit's changes are based. */
    private @Nullable Long revision;

    private boolean loaded;

    private boolean locked;

    private boolean blind;

    private boolean changedInPlace;

    /**
     * The last value that a rollback has dropped, which the method may still refer to.
     */
    private @Nullable Dropped dropped;

    private record Dropped(Object value, byte[] snapshot, boolean holdsUndoneChanges) {
    }

    WorkingCopy(OwnedState state, CallTransaction transaction, @Nullable Long revision) {
        this.state = state;
        this.transaction = transaction;
        this.revision = revision;
        this.blind = revision == null;
    }

    /**
     * Return the revision that later changes of this thread are based on, or null if it
     * has never read the state.
     */
    @Nullable Long revision() {
        return this.blind ? null : this.revision;
    }

    @Nullable Object value() {
        this.blind = false;
        if (!this.loaded) {
            // Without the lock, reading is still safe. A change then checks the revision.
            this.locked = this.locked || this.state.tryLock();
            this.state.writes().change((journal) -> {
                this.source = current(journal);
                this.revision = journal.revision();
            });
            track((this.source != null) ? this.state.decode(this.source) : null);
        }
        if (this.source == null) {
            flush();
        }
        return (this.source != null) ? this.value : null;
    }

    private byte @Nullable [] current(StateJournal journal) {
        CallTransaction.Assignment<byte @Nullable []> pending = this.transaction.state();
        return (pending != null) ? pending.value() : journal.state();
    }

    private void track(@Nullable Object next) {
        this.changedInPlace = false;
        this.baseline = (next == null || isImmutable(next)) ? null : this.state.snapshot(next);
        this.value = next;
        this.loaded = true;
    }

    private static boolean isImmutable(Object value) {
        return ValueJson.PLAIN.areShared(value);
    }

    Object orElse(Object initial) {
        Object present = value();
        if (present != null || isImmutable(initial)) {
            return (present != null) ? present : initial;
        }
        // The initial value may be a constant that other children share.
        byte[] bytes = this.state.encode(initial);
        Object copy = (this.value != null && Arrays.equals(bytes, this.baseline)) ? this.value
                : this.state.decode(bytes);
        track(copy);
        return copy;
    }

    void set(@Nullable Object next) {
        byte[] bytes = (next != null) ? this.state.encode(next) : null;
        if (this.dropped != null && this.dropped.value() == next) {
            if (this.dropped.holdsUndoneChanges()) {
                throw outdated();
            }
            this.dropped = null;
        }
        this.changedInPlace = next == this.value && (this.changedInPlace || !Arrays.equals(bytes, this.baseline));
        lock();
        long stored = this.state.writes().read(StateJournal::revision);
        if (this.revision != null && this.revision != stored) {
            throw new ChildStateException(this.state.key(),
                    "another thread has changed the state since this thread read it. Use State.update, or read and change it within one transaction.",
                    null);
        }
        this.transaction.setState(bytes);
        this.revision = stored;
        this.source = bytes;
        this.value = next;
        this.baseline = (next == null || isImmutable(next)) ? null : bytes;
        this.loaded = true;
    }

    /** Record a change that was made in place. */
    void flush() {
        if (this.dropped != null
                && !Arrays.equals(this.dropped.snapshot(), this.state.snapshot(this.dropped.value()))) {
            throw outdated();
        }
        if (isModified()) {
            set(this.value);
        }
    }

    private ChildStateException outdated() {
        return new ChildStateException(this.state.key(),
                "a value was used again after its changes had been rolled back. Read the state again within each transaction.",
                null);
    }

    private boolean isModified() {
        return this.value != null && this.baseline != null
                && !Arrays.equals(this.baseline, this.state.snapshot(this.value));
    }

    /** Continue from a commit of this unit. */
    void committed(CallTransaction.Changes changes) {
        if (changes.state() != null) {
            this.revision = this.state.writes().read(StateJournal::revision);
        }
    }

    /**
     * Drop the value if a rollback has affected it. Otherwise the method may keep
     * modifying it.
     */
    void rolledBack() {
        try {
            this.loaded &= this.source == this.state.writes().<byte @Nullable []>read(this::current) && !isModified();
            if (!this.loaded && this.value != null && this.baseline != null) {
                this.dropped = new Dropped(this.value, this.state.snapshot(this.value),
                        this.changedInPlace || isModified());
            }
        }
        catch (ChildStateException ex) {
            this.loaded = false;
        }
        this.value = this.loaded ? this.value : null;
    }

    void lock() {
        this.locked = this.locked || this.state.tryLock();
        if (!this.locked) {
            throw new ChildStateException(this.state.key(),
                    "another call or transaction of this child did not release the state within processhub.save-timeout",
                    null);
        }
    }

    void unlock() {
        if (this.locked) {
            this.locked = false;
            this.state.unlock();
        }
    }

}
