package io.processhub.internal.state;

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
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.runtime.StoreWait;
import io.processhub.internal.size.Size;
import io.processhub.internal.store.StateEnvelope.Receipt;
import io.processhub.internal.store.StateRow;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the idempotency keys of one child in its journal and in the table of keys. If
 * the {@link KeyFilter} lacks a key, the call's conditional write replaces the lookup.
 * Thread-safe.
 */
public final class KeyAdmission {

    private static final Size MAX_PREFETCHED = Size.of("KeyAdmission.MAX_PREFETCHED", 512);

    private final Map<List<UUID>, KeyLookup> prefetched = new ConcurrentHashMap<>(0);

    private final AtomicLong storedKeys = new AtomicLong();

    private final ChildState state;

    private final KeyFilter filter = new KeyFilter();

    /** The filter is used only once a write of a later version has been confirmed. */
    private volatile long filterAfter;

    KeyAdmission(ChildState state, long filterAfter) {
        this.state = state;
        this.filterAfter = filterAfter;
    }

    KeyFilter filter() {
        return this.filter;
    }

    private boolean mayUseFilter() {
        return this.state.writer().writtenVersion() > this.filterAfter;
    }

    private boolean isNew(List<UUID> ids) {
        return mayUseFilter() && this.filter.lacks(ids);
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
        KeyFilter.Listing listing = this.filter.lookedUp(mayUseFilter());
        if (listing != null) {
            // No call waits for the listing. If it fails, the lookups continue.
            var _ = row.listKeys(this.state.expectedRow(), listing.limit())
                .thenAccept((keys) -> this.filter.listed(listing, keys));
        }
        return new KeyLookup(this.storedKeys.get(), row.findKey(ids));
    }

    /** Begin to look up the key of a call that will be admitted later. */
    public void prefetch(UUID hash, @Nullable UUID identity) {
        StateRow row = this.state.row();
        if (row != null && this.prefetched.size() < MAX_PREFETCHED.get() && !isNew(idsOf(hash, identity))) {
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
        List<UUID> ids = idsOf(call.hash(), call.receipt().identity());
        while (row != null) {
            long storedBefore = this.storedKeys.get();
            boolean skipped = !this.prefetched.containsKey(ids) && isNew(ids);
            KeyLookup lookup = skipped ? null : takeOrLookUp(row, ids);
            Receipt stored = (lookup != null) ? await(lookup) : null;
            long covered = (lookup != null) ? lookup.storedKeys() : storedBefore;
            StateJournal.Admission admission = this.state.<StateJournal.@Nullable Admission>read(
                    (journal) -> journal.coversKeysAfter(covered) ? journal.admit(call, stored, now) : null);
            if (skipped && admission instanceof StateJournal.Admission.Execute execute) {
                return execute.requiring(this.state.writer().nextVersion());
            }
            if (admission != null) {
                return admission;
            }
            if (!call.transactional()) {
                this.state.change(StateJournal::requireWrite);
            }
            // A key has left the journal before the query could see it.
            this.state.confirm();
        }
        return this.state.read((current) -> current.admit(call, null, now));
    }

    /**
     * Check that a call's key was new, unless a lookup or a write has shown that. A
     * restore may have brought the key back, together with another instance's row.
     * @throws ChildStateException if that is in doubt; the child restarts only if the row
     * is known to differ
     */
    public void confirmNew(StateJournal.Admission.Execute call) {
        StateRow row = this.state.row();
        long written = this.state.writer().writtenVersion();
        if (row == null || written >= call.requiredVersion()) {
            return;
        }
        // While calls write nothing, lookups are cheaper, because they share a query.
        this.filterAfter = written;
        String problem = "this instance has been replaced, or the database has been restored";
        try (StoreWait _ = StoreWait.begin()) {
            if (row.meets(this.state.expectedRow()).join()) {
                return;
            }
            this.state.abandon(problem);
        }
        catch (CompletionException ex) {
            // A restart would lose unsaved fields. A retry needs a lookup or a write.
            problem = "its idempotency key could not be checked: " + FailureText.withRoot(ex);
        }
        throw new ChildStateException(this.state.key(), "the result was discarded, because " + problem, null);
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
