package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.storage.store.ConditionalEntityStore;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.ReplicatedStateStore;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StateRow;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The loaded state of one instance of a child: its {@link StateJournal}, and its right to
 * write that journal's changes.
 * <p>
 * This class is thread-safe. It guards the journal with the lock of the
 * {@link CheckpointWriter}, so that writes reach the store in the order of the changes.
 */
public final class ChildState {

    private static final Logger log = EscapingLogger.of(ChildState.class);

    /** A database outage fails the writes of many children at once. */
    private static final LogThrottle unconfirmed = new LogThrottle(log);

    private final StateClaim claim;

    private final StateStore store;

    private final Checkpoints checkpoints;

    private final StateOwner owner;

    private final LongConsumer restart;

    private final CheckpointWriter writer;

    private final StateJournal journal;

    private final @Nullable StateRow row;

    /** The version at which the state was loaded if it was empty, or else -1. */
    private final long emptyVersion;

    /** Created for the first call with an idempotency key. */
    private @Nullable KeyAdmission keys;

    private volatile boolean abandoned;

    /** Whether {@link #abandon} has been called, which requests a higher epoch. */
    private boolean renewing;

    private volatile Access access = Access.OPEN;

    private volatile boolean superseded;

    private volatile long flushedKeys;

    /**
     * The size of the journal as the {@link MemoryBudget} knows it, or -1 once the
     * instance has ended.
     */
    private volatile long size;

    /**
     * Whether the instance may change its state. Only the first two values can be undone.
     */
    public enum Access {

        OPEN,

        /** The state is being handed over. */
        SEALED,

        /** The instance has ended, or its state has been deleted or replaced. */
        CLOSED

    }

    ChildState(StateClaim claim, HubStores.Opened opened, Checkpoints checkpoints, StateOwner owner,
            LongConsumer restart, boolean forRepair) {
        this.claim = claim;
        this.store = opened.store();
        this.checkpoints = checkpoints;
        this.owner = owner;
        this.restart = restart;
        this.writer = checkpoints.lane(claim, this.store);
        this.writer.opened(opened.entry());
        byte[] unwritten = this.writer.begin(opened.entry().version(), owner::holdsClaim, this::onSuperseded);
        byte[] stored = (unwritten != null) ? unwritten : opened.entry().bytes();
        TransactionalStore database = checkpoints.store().database();
        this.row = (database != null && this.store instanceof StateRow own) ? own : null;
        this.journal = new StateJournal(forRepair ? StateEnvelope.salvage(stored).encode() : stored,
                (database != null && this.row != null) ? database.keyRetention() : null);
        this.emptyVersion = this.journal.isEmpty() ? opened.entry().version() : -1;
        this.size = this.journal.size();
        checkpoints.memory().resize(0, footprint());
    }

    /**
     * Return the bytes that the passivation of an entity frees. A state in a row is held
     * once, and any other also by its writer or bean.
     */
    public long footprint() {
        return (this.size < 0 || !EntityKeys.isEntity(key())) ? 0
                : MemoryBudget.ENTITY_BYTES + this.size * ((this.store instanceof StateRow own && own.plain()) ? 1 : 3);
    }

    public boolean isInMap() {
        return !(this.store instanceof StateRow);
    }

    private void resize(long next) {
        if (this.size >= 0 && next != this.size) {
            long before = footprint();
            if (isInMap() && next >= 0) {
                this.checkpoints.memory()
                    .addToMaps(next - this.size + ((this.size == 0) ? ReplicatedStateStore.ENTRY_BYTES : 0));
            }
            this.size = next;
            this.checkpoints.memory().resize(before, footprint());
        }
    }

    /**
     * Return why there is no memory for what a call is likely to store, or {@code null}
     * if there is.
     */
    public @Nullable String rejectCall(boolean keyed) {
        boolean isNew = this.size == 0 && EntityKeys.isEntity(key());
        return (isInMap() && (isNew || keyed)) ? this.checkpoints.memory().rejectInMaps(isNew) : null;
    }

    /** Return why there is no memory for a new value, or {@code null} if there is. */
    public @Nullable String rejectValue(byte[] value) {
        return (isInMap() && value.length > this.size) ? this.checkpoints.memory().rejectInMaps(false) : null;
    }

    public ChildKey key() {
        return this.claim.key();
    }

    /** Return the state's row, if it supported transactions when it was opened. */
    public @Nullable StateRow row() {
        return this.row;
    }

    public KeyAdmission keys() {
        synchronized (this.writer) {
            KeyAdmission admission = Objects.requireNonNullElseGet(this.keys, () -> new KeyAdmission(this));
            this.keys = admission;
            return admission;
        }
    }

    private void keysStored(long count) {
        if (count > 0) {
            keys().stored(count);
        }
    }

    public CheckpointWriter writer() {
        return this.writer;
    }

    public <T extends @Nullable Object> T read(Function<StateJournal, T> reader) {
        synchronized (this.writer) {
            return reader.apply(this.journal);
        }
    }

    public void change(Consumer<StateJournal> change) {
        synchronized (this.writer) {
            change.accept(this.journal);
        }
    }

    /**
     * Change the journal. If the function returns bytes, write them in the background.
     */
    public void write(Function<StateJournal, byte @Nullable []> change) {
        synchronized (this.writer) {
            byte[] bytes = change.apply(this.journal);
            if (bytes != null) {
                resize(this.journal.size());
                this.writer.attach(this.journal.takeAttachments());
                this.writer.put(bytes);
            }
        }
    }

    /**
     * Record a change for the next confirmed write.
     * @throws ChildStateException if this instance may no longer write
     */
    public void stage(Consumer<StateJournal> change) {
        synchronized (this.writer) {
            requireWritable();
            change.accept(this.journal);
            if (this.journal.isDeleted()) {
                setAccess(Access.CLOSED);
                this.writer.deleting();
                flush();
            }
        }
    }

    private void requireWritable() {
        if (!isWritable()) {
            throw new ChildStateException(key(), "cannot be changed, because this instance is ending", null);
        }
    }

    public boolean isWritable() {
        return this.access == Access.OPEN && !isAbandoned();
    }

    public Access access() {
        return this.access;
    }

    public void setAccess(Access next) {
        change((_) -> this.access = (this.access == Access.OPEN || this.access == Access.SEALED) ? next : this.access);
    }

    /** Return whether {@link #confirm()} would wait. */
    public boolean isPending() {
        return read((current) -> current.hasStaged() || this.writer.hasUnconfirmed());
    }

    /** Begin to write the staged changes, without waiting for the confirmation. */
    public void flush() {
        flush(false);
    }

    /**
     * Queue the staged changes, and return whether the current thread has to send them.
     */
    private boolean flush(boolean inline) {
        synchronized (this.writer) {
            byte[] bytes = this.journal.takeStaged();
            if (bytes == null) {
                return false;
            }
            resize(this.journal.size());
            this.writer.attach(this.journal.takeAttachments());
            this.flushedKeys = this.journal.keyCount();
            return this.writer.putForConfirmation(bytes, inline);
        }
    }

    /**
     * Wait until the store has confirmed every change that has been staged so far.
     * @throws ChildStateException if a change is not confirmed, in which case the child
     * is restarted
     */
    public void confirm() {
        confirm(null);
    }

    /**
     * Confirm as {@link #confirm()} does, without waiting for changes that follow the
     * given action.
     */
    public void confirm(@Nullable Runnable beforeWaiting) {
        long keyCount = this.flushedKeys;
        if (isPending()) {
            boolean inline = flush(true);
            keyCount = this.flushedKeys;
            long awaited = this.writer.required();
            String problem;
            try (StoreWait _ = StoreWait.begin(key())) {
                if (inline) {
                    this.writer.sendInline();
                }
                Optional.ofNullable(beforeWaiting).ifPresent(Runnable::run);
                EntitySettings settings = this.checkpoints.entities();
                Duration grace = (isInMap() && this.owner.needsLease()) ? settings.takeoverGrace() : Duration.ZERO;
                do {
                    problem = this.writer.awaitConfirmation(awaited, settings.saveTimeout(), grace);
                }
                while (problem != null && this.writer.isWriting() && waitsLonger(settings));
            }
            // Without the lease, another member may already have started the child
            // without this write.
            if (problem == null && !this.owner.holdsClaim()) {
                problem = this.owner.hasLostLease() ? "the member lost its lease"
                        : "the child was replaced by a new instance during the write";
            }
            if (problem != null) {
                abandon(problem);
                throw new ChildStateException(key(),
                        "the write was not confirmed, so it may or may not be stored: " + problem, null);
            }
        }
        keysStored(keyCount);
    }

    /**
     * Return whether to wait beyond the save timeout. A schedule has no caller to time
     * out, and a late write would show its successor a run that never began. Otherwise, a
     * write of several statements may be progressing on a slow database, where each
     * statement has its own timeout and a restart would only add load.
     */
    private boolean waitsLonger(EntitySettings settings) {
        if (ScheduleKeys.isSchedule(key().value())) {
            return this.owner.isActive();
        }
        return settings.hasDerivedSaveTimeout() && this.row != null && !this.writer.isFailing()
                && Objects.requireNonNull(this.checkpoints.store().database()).isResponding()
                && this.owner.holdsClaim();
    }

    /**
     * Write changes in the application's transaction. Without changes, lock the row, so
     * that a replaced instance cannot commit its SQL.
     * @param writer applies the changes like
     * {@link TransactionalStore.SharedTransaction#write}, at the latest with the commit
     * @return receives whether the transaction has committed; {@code null} if it must not
     * commit
     */
    public @Nullable Consumer<Boolean> writeIn(TransactionalStore.SharedTransaction transaction, Changes changes,
            Predicate<TransactionalStore.Commit> writer) {
        StateRow own = Objects.requireNonNull(this.row);
        if (!this.owner.holdsClaim()) {
            abandon("the instance lost its claim or lease during a transaction");
        }
        requireWritable();
        confirm();
        if (changes.isEmpty()) {
            return transaction.lock(own.key(), own.ownedUnder(this.claim.epoch(), this.writer.writtenVersion()))
                    ? (_) -> {
                    } : null;
        }
        StateJournal.Write content = read((current) -> current.preview(changes));
        ConditionalEntityStore.Replace write = own.write(this.claim.epoch(), this.writer.writtenVersion(),
                this.writer.reserveVersion(), content.bytes());
        return !writer.test(new TransactionalStore.Commit(key(), write, content.attachments())) ? null
                : (committed) -> {
                    if (!committed) {
                        revoke(write);
                        return;
                    }
                    own.committed(write);
                    synchronized (this.writer) {
                        this.journal.applyWritten(changes);
                        resize(this.journal.size());
                        keysStored(this.journal.keyCount());
                        this.writer.committed(write.entry().version(), content.bytes());
                        setAccess(changes.deleted() ? Access.CLOSED : this.access);
                    }
                };
    }

    private void revoke(ConditionalEntityStore.Replace write) {
        try {
            if (!Objects.requireNonNull(this.checkpoints.store().database()).revoke(write)) {
                abandon("its transaction failed during the commit, and may have been committed");
            }
        }
        catch (RuntimeException ex) {
            abandon("the outcome of its transaction is unknown: " + FailureText.withRoot(ex));
        }
    }

    private void onSuperseded(long by) {
        this.superseded = true;
        this.checkpoints.fence(this.owner, this.claim, by, this.restart);
    }

    /** Return whether this instance has a state that it has loaded or written. */
    public boolean isStored() {
        return !read(StateJournal::isEmpty) && this.writer.writtenVersion() > this.emptyVersion;
    }

    /** Return whether a newer claim owns the state. */
    public boolean isSuperseded() {
        return this.superseded;
    }

    /**
     * Restart the child from its stored state. It gets a higher epoch, so the store
     * rejects any write that is still in flight.
     */
    public void abandon(String problem) {
        this.owner.fence();
        if (markAbandoned() && !this.superseded) {
            // The details after a colon may name the child.
            unconfirmed.warn(problem.split(":", 2)[0],
                    "A write of child {} was not confirmed, so the child restarts from its stored state: {}", key(),
                    problem);
            this.restart.accept(this.claim.epoch());
        }
    }

    /**
     * Reject further changes of an instance that has failed. Its restart policy applies,
     * so it keeps its epoch unless it ends with an unconfirmed write. A new epoch would
     * reset the backoff.
     */
    public void abandonAfterFailure() {
        this.owner.fence();
        this.abandoned = true;
    }

    private synchronized boolean markAbandoned() {
        boolean first = !this.renewing;
        this.renewing = true;
        this.abandoned = true;
        return first;
    }

    public boolean isAbandoned() {
        return this.abandoned;
    }

    /**
     * Wait until the last checkpoint is written, at most for
     * {@link HandoverSettings#dataWait()}. An unwritten one is retained for the next
     * instance on this member.
     * @param inTransaction whether a thread of the child has a transaction open
     */
    public void end(BooleanSupplier inTransaction) {
        flush();
        if (!this.writer.flush(this.checkpoints.handover().dataWait()) && !isPending()) {
            log.warn(
                    "The last checkpoint of child {} was not written; it is lost unless the child restarts on this member.",
                    key());
        }
        setAccess(Access.CLOSED);
        if (isPending() || this.writer.hasAttachments() || inTransaction.getAsBoolean()) {
            // The next instance must not start from an unconfirmed change.
            abandon("the child ended before the store responded");
        }
        change((_) -> resize(-1));
        // Clear the interrupt so that it does not disturb the remaining cleanup.
        Thread.interrupted();
        this.checkpoints.retain(this.writer);
    }

    /** Remove the entry of an ended entity if it is empty. The result never fails. */
    public CompletableFuture<?> removeIfEmpty(boolean keepsKeys) {
        if (read((current) -> current.isEmpty() && !(keepsKeys && current.holdsKeys())) && !isPending()) {
            return this.store.delete(key(), this.claim.epoch()).handle((_, _) -> true).toCompletableFuture();
        }
        return CompletableFuture.allOf();
    }

}
