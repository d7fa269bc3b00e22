package io.processhub.internal.execution.transaction;

import java.lang.ScopedValue.CallableOp;
import java.util.Arrays;
import java.util.Objects;

import io.processhub.ChildStateException;
import io.processhub.internal.storage.state.Changes;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/**
 * The value of a state as one {@link UnitOfWork} sees it. Used by one thread at a time.
 */
final class WorkingCopy {

    private final TransactionalState state;

    private final CallTransaction transaction;

    private final boolean inCall;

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

    /** The stored bytes before this unit's first change, if they have unknown fields. */
    private byte @Nullable [] origin;

    /** The revision of the stored state on which this unit's changes are based. */
    private long revision = -1;

    private long firstRevision = -1;

    private boolean loaded;

    private boolean locked;

    private boolean hasRead;

    private boolean changedInPlace;

    /**
     * The last value that a rollback has dropped, which the method may still refer to.
     */
    private @Nullable Dropped dropped;

    /**
     * Whether the code that is running, outside its inline callbacks, has read the value.
     */
    private boolean seen;

    /** Whether an inline callback has changed the value since that code last read it. */
    private boolean stale;

    /**
     * A value that an inline callback has replaced, which that code may still refer to.
     */
    private OpenReads.@Nullable Read superseded;

    /** The {@link #source} when the superseded value was last checked. */
    private byte @Nullable [] checkedSource;

    private record Dropped(Object value, byte[] snapshot, boolean holdsUndoneChanges) {
    }

    WorkingCopy(TransactionalState state, CallTransaction transaction, boolean inCall) {
        this.state = state;
        this.transaction = transaction;
        this.inCall = inCall;
    }

    private void basedOn(long stored) {
        this.revision = stored;
        this.firstRevision = (this.firstRevision < 0) ? stored : this.firstRevision;
    }

    /**
     * Return what a call has seen of the state, or {@code null} if it has not read it.
     */
    OpenReads.@Nullable Read read() {
        return this.hasRead ? new OpenReads.Read(this.revision, this.value, this.baseline) : null;
    }

    @Nullable Object value() {
        if (this.stale) {
            checkSuperseded();
        }
        this.hasRead = true;
        this.seen = true;
        this.stale = false;
        if (!this.loaded) {
            if (!this.inCall) {
                this.state.requireNoChangeInPlace();
            }
            // Without the lock, reading is still safe. A change then checks the revision.
            this.locked = this.locked || this.state.tryLock();
            this.state.state().change((journal) -> {
                this.source = current(journal);
                basedOn(journal.revision());
            });
            track((this.source != null) ? this.state.decode(this.source) : null);
        }
        if (this.source == null) {
            flush();
        }
        return (this.source != null) ? this.value : null;
    }

    private byte @Nullable [] current(StateJournal journal) {
        Changes.Assignment<byte @Nullable []> pending = this.transaction.state();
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

    WorkingCopy set(@Nullable Object next) {
        ReactiveTransactions.requireNone();
        if (next != null && this.transaction.isDeleting()) {
            throw new ChildStateException(this.state.key(),
                    "cannot be set, because the entity has deleted itself in this call. To start over, set the new value without a deletion.",
                    null);
        }
        // A mutable value that the callback has changed in place includes that change.
        if (this.stale && (next != this.value || this.baseline == null)) {
            throw changedByCallback();
        }
        assign(next, (next != null) ? this.state.encode(next) : null);
        return this;
    }

    /** Run a callback that shares this copy, but counts as another thread. */
    @Nullable Object interleave(CallableOp<@Nullable Object, Throwable> callback) throws Throwable {
        flush();
        boolean wasSeen = this.seen;
        boolean wasStale = this.stale;
        byte[] bytes = this.source;
        OpenReads.Read before = new OpenReads.Read(this.revision, this.value, this.baseline);
        this.seen = false;
        this.stale = false;
        try {
            Object result = callback.call();
            flush();
            return result;
        }
        finally {
            this.seen = wasSeen;
            this.stale = wasStale || wasSeen && !Arrays.equals(bytes, this.source);
            if (wasSeen && !wasStale && before.value() != this.value && before.snapshot() != null) {
                // The callback may have changed the old value before it replaced it.
                supersede(Objects.requireNonNull(before.value()));
            }
        }
    }

    private void supersede(Object old) {
        this.superseded = new OpenReads.Read(this.revision, old, this.state.snapshot(old));
        this.checkedSource = this.source;
    }

    /**
     * Reject a change to the superseded value, because it would be lost. However, the
     * current value may share a part with it, so code that is not stale may change both.
     */
    private void checkSuperseded() {
        OpenReads.Read old = this.superseded;
        if (old != null && old.value() != this.value && this.state.reads().isModified(old)) {
            if (this.stale || Arrays.equals(this.checkedSource, this.source) && !isModified()) {
                throw changedByCallback();
            }
            supersede(Objects.requireNonNull(old.value()));
        }
    }

    private ChildStateException changedByCallback() {
        return new ChildStateException(this.state.key(),
                "a callback has changed the state since this code read it. Read the state again after using the client.",
                null);
    }

    private void assign(@Nullable Object next, byte @Nullable [] bytes) {
        if (this.dropped != null && this.dropped.value() == next) {
            if (this.dropped.holdsUndoneChanges()) {
                throw outdated();
            }
            this.dropped = null;
        }
        this.changedInPlace = next == this.value && (this.changedInPlace || !Arrays.equals(bytes, this.baseline));
        lock();
        long stored = this.state.revision();
        if ((this.revision >= 0) ? this.revision != stored : !this.inCall && !this.state.reads().mayReplace(stored)) {
            throw new ChildStateException(this.state.key(),
                    "another thread has changed the state since this thread or an incomplete call read it. Use State.update, or read and change it within one transaction.",
                    null);
        }
        byte[] replaced = this.state.hasUnknownFields() ? this.state.state().<byte @Nullable []>read(this::current)
                : null;
        byte[] whole = (bytes != null) ? this.state.keepUnknownFields(this.origin, replaced, bytes) : null;
        this.state.requireRoom(whole);
        if (whole == null) {
            this.origin = null;
        }
        else if (this.origin == null && this.transaction.state() == null) {
            this.origin = replaced;
        }
        this.transaction.setState(whole);
        basedOn(stored);
        this.source = whole;
        this.value = next;
        this.baseline = (next == null || isImmutable(next)) ? null : bytes;
        this.loaded = true;
    }

    /** Record a change that was made in place. */
    void flush() {
        checkSuperseded();
        if (this.dropped != null
                && !Arrays.equals(this.dropped.snapshot(), this.state.snapshot(this.dropped.value()))) {
            throw outdated();
        }
        // Verify the value, because a change to a field that is not serialized leaves the
        // bytes unchanged.
        byte[] bytes = (this.value != null && this.baseline != null) ? this.state.encode(this.value) : null;
        if (bytes != null && !Arrays.equals(bytes, this.baseline)) {
            assign(this.value, bytes);
        }
        this.checkedSource = this.source;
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
    void committed(Changes changes) {
        if (changes.state() != null) {
            this.revision = this.state.revision();
        }
    }

    /**
     * Drop the value if a rollback has affected it. Otherwise the method may keep
     * modifying it.
     */
    void rolledBack() {
        try {
            this.loaded &= this.source == this.state.state().<byte @Nullable []>read(this::current) && !isModified();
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
                    "another call or transaction of this child did not release the state within processhub.save-timeout or the transaction's timeout."
                            + " This also happens if a call waits for another thread that uses the state, such as a dispatcher within runBlocking",
                    null);
        }
    }

    /**
     * Release the state. Outside a call, the thread may continue to use what it has read.
     */
    void unlock() {
        if (!this.inCall && this.revision >= 0) {
            this.state.reads()
                .ended(this.firstRevision, new OpenReads.Read(this.revision, this.value,
                        (this.revision == this.firstRevision) ? this.baseline : null), this.hasRead);
        }
        if (this.locked) {
            this.locked = false;
            this.state.unlock();
        }
    }

}
