package io.processhub.internal.storage.state;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.ChildStateException;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.StateRow;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the idempotency keys of one child in its journal and in the table of keys.
 * Thread-safe.
 */
public final class KeyAdmission {

    private static final Size MAX_PREFETCHED = Size.of("KeyAdmission.MAX_PREFETCHED", 512);

    private final Map<List<UUID>, KeyLookup> prefetched = new ConcurrentHashMap<>(0);

    private final AtomicLong storedKeys = new AtomicLong();

    private final ChildState state;

    KeyAdmission(ChildState state) {
        this.state = state;
    }

    /** Record how many of the journal's keys are known to be stored. */
    void stored(long count) {
        this.storedKeys.accumulateAndGet(count, Math::max);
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
    public void prefetch(UUID hash, @Nullable UUID identity) {
        StateRow row = this.state.row();
        if (row != null && this.prefetched.size() < MAX_PREFETCHED.get()) {
            this.prefetched.put(idsOf(hash, identity), lookUp(row, idsOf(hash, identity)));
        }
    }

    /**
     * Use an early query only if it found nothing, because a stored key may have changed
     * since.
     */
    private KeyLookup takeOrLookUp(StateRow row, List<UUID> ids) {
        KeyLookup early = this.prefetched.remove(ids);
        if (early == null && this.prefetched.size() >= MAX_PREFETCHED.get()) {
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
    public StateJournal.Admission admit(StateJournal.KeyedCall call, Instant now) {
        StateRow row = this.state.row();
        if (row == null) {
            return this.state.read((current) -> current.admit(call, null, now));
        }
        while (true) {
            KeyLookup lookup = takeOrLookUp(row, idsOf(call.hash(), call.receipt().identity()));
            Receipt stored = await(lookup);
            StateJournal.Admission admission = this.state.<StateJournal
                .@Nullable Admission>read((journal) -> journal.coversKeysAfter(lookup.storedKeys())
                        ? journal.admit(call, stored, now) : null);
            if (admission != null) {
                return admission;
            }
            // A key has left the journal before the query could see it.
            this.state.confirm();
        }
    }

    private @Nullable Receipt await(KeyLookup lookup) {
        try (StoreWait _ = StoreWait.begin()) {
            return lookup.result().join();
        }
        catch (CompletionException ex) {
            throw new ChildStateException(this.state.key(), "the idempotency key could not be looked up: "
                    + FailureText.of(Objects.requireNonNullElse(ex.getCause(), ex)), ex);
        }
    }

}
