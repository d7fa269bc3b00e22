package io.processhub.internal.transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.state.CallTransaction;
import io.processhub.internal.state.CheckpointWriter;
import io.processhub.internal.state.StateJournal;
import io.processhub.internal.store.StateEnvelope.Receipt;
import io.processhub.internal.store.StateRow;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes that a child has recorded in its {@link StateJournal}, and waits for
 * the store to confirm them.
 * <p>
 * This class is thread-safe. It guards the journal with the lock of the
 * {@link CheckpointWriter}, so that writes reach the store in the order of the changes.
 */
public final class ConfirmedWrites {

    private static final int MAX_PREFETCHED = 512;

    private final Map<List<UUID>, KeyLookup> prefetched = new ConcurrentHashMap<>(0);

    private final ChildKey key;

    private final StateJournal journal;

    private final CheckpointWriter lane;

    private final StateOwner execution;

    private final Duration timeout;

    private final Consumer<String> restart;

    private volatile long flushedKeys;

    /** How many of the journal's idempotency keys are known to be stored. */
    private final AtomicLong storedKeys = new AtomicLong();

    /**
     * Create an instance.
     * @param restart called with the reason when a write was not confirmed; restarts the
     * child
     */
    ConfirmedWrites(ChildKey key, StateJournal journal, CheckpointWriter lane, StateOwner execution, Duration timeout,
            Consumer<String> restart) {
        this.key = key;
        this.journal = journal;
        this.lane = lane;
        this.execution = execution;
        this.timeout = timeout;
        this.restart = restart;
    }

    CheckpointWriter lane() {
        return this.lane;
    }

    public <T extends @Nullable Object> T read(Function<StateJournal, T> reader) {
        synchronized (this.lane) {
            return reader.apply(this.journal);
        }
    }

    public void change(Consumer<StateJournal> change) {
        synchronized (this.lane) {
            change.accept(this.journal);
        }
    }

    /**
     * Apply a change to the journal. If the function returns bytes, write them in the
     * background without requiring a confirmation.
     */
    public void write(Function<StateJournal, byte @Nullable []> change) {
        synchronized (this.lane) {
            byte[] bytes = change.apply(this.journal);
            if (bytes != null) {
                this.lane.attach(this.journal.takeAttachments());
                this.lane.put(bytes);
            }
        }
    }

    /** Adopt changes that the application's transaction has committed. */
    void committed(CallTransaction.Changes changes, long version, byte[] bytes) {
        synchronized (this.lane) {
            this.journal.applyWritten(changes);
            this.storedKeys.set(this.journal.keyCount());
            this.lane.committed(version, bytes);
        }
    }

    /**
     * A query for an idempotency key.
     *
     * @param storedKeys how many of the journal's keys were stored when the query began
     */
    private record KeyLookup(long storedKeys, CompletableFuture<@Nullable Receipt> result) {
    }

    /** An earlier version stored a key under its hash instead of its identity. */
    private static List<UUID> idsOf(UUID hash, @Nullable UUID identity) {
        return (identity != null) ? List.of(identity, hash) : List.of(hash);
    }

    private KeyLookup lookUp(StateRow row, List<UUID> ids) {
        return new KeyLookup(this.storedKeys.get(), row.findKey(ids));
    }

    /** Begin to look up the key of a call that will be admitted later. */
    public void prefetch(StateRow row, UUID hash, @Nullable UUID identity) {
        if (this.prefetched.size() < MAX_PREFETCHED) {
            this.prefetched.put(idsOf(hash, identity), lookUp(row, idsOf(hash, identity)));
        }
    }

    /**
     * Use an early query only if it found nothing, because a stored key may have changed
     * since.
     */
    private KeyLookup takeOrLookUp(StateRow row, List<UUID> ids) {
        KeyLookup early = this.prefetched.remove(ids);
        if (early == null && this.prefetched.size() >= MAX_PREFETCHED) {
            // Drop the queries of calls that have timed out.
            this.prefetched.clear();
        }
        return (early != null && early.result().handle((found, failure) -> found == null && failure == null).join())
                ? early : lookUp(row, ids);
    }

    /**
     * Decide what to do with a call that has an idempotency key.
     * @throws ChildStateException if the key cannot be looked up
     */
    public StateJournal.Admission admit(StateJournal.KeyedCall call, @Nullable StateRow row, Instant now) {
        while (row != null) {
            KeyLookup lookup = takeOrLookUp(row, idsOf(call.hash(), call.receipt().identity()));
            Receipt stored = await(lookup);
            synchronized (this.lane) {
                if (this.journal.coversKeysAfter(lookup.storedKeys())) {
                    return this.journal.admit(call, stored, now);
                }
                if (!call.transactional()) {
                    this.journal.requireWrite();
                }
            }
            // A key has left the journal before the query could see it.
            confirm();
        }
        return read((current) -> current.admit(call, null, now));
    }

    private @Nullable Receipt await(KeyLookup lookup) {
        try {
            return lookup.result().join();
        }
        catch (CompletionException ex) {
            throw new ChildStateException(this.key, "the idempotency key could not be looked up: "
                    + FailureText.of(Objects.requireNonNullElse(ex.getCause(), ex)), ex);
        }
    }

    /** Return whether {@link #confirm()} would wait. */
    public boolean isPending() {
        synchronized (this.lane) {
            return this.journal.hasStaged() || this.lane.hasUnconfirmed();
        }
    }

    /** Start writing the changes that need a confirmation, without waiting for it. */
    public void flush() {
        flush(false);
    }

    /** Queue the changes, and return whether the current thread has to send them. */
    private boolean flush(boolean inline) {
        synchronized (this.lane) {
            byte[] bytes = this.journal.takeStaged();
            if (bytes != null) {
                this.lane.attach(this.journal.takeAttachments());
                this.flushedKeys = this.journal.keyCount();
                return this.lane.putForConfirmation(bytes, inline);
            }
            return false;
        }
    }

    /**
     * Wait until the store has confirmed every change that has been saved so far.
     * @throws ChildStateException if a change is not confirmed, in which case the child
     * is restarted
     */
    public void confirm() {
        confirm(() -> {
        });
    }

    /**
     * Confirm as {@link #confirm()} does, without waiting for changes that follow the
     * given action.
     */
    void confirm(Runnable beforeWaiting) {
        long before = this.flushedKeys;
        if (!isPending()) {
            this.storedKeys.accumulateAndGet(before, Math::max);
            return;
        }
        boolean inline = flush(true);
        long keys = this.flushedKeys;
        long awaited = this.lane.required();
        if (inline) {
            this.lane.sendInline();
        }
        beforeWaiting.run();
        String problem = this.lane.awaitConfirmation(awaited, this.timeout);
        // Treat the write as unconfirmed if the lease has expired, because another member
        // may already have started the child without this write.
        if (problem == null && !this.execution.holdsClaim()) {
            problem = this.execution.hasLostLease() ? "the member lost its lease"
                    : "the child was replaced by a new instance during the write";
        }
        if (problem != null) {
            this.restart.accept(problem);
            throw new ChildStateException(this.key,
                    "the write was not confirmed, so it may or may not be stored: " + problem, null);
        }
        this.storedKeys.accumulateAndGet(keys, Math::max);
    }

}
