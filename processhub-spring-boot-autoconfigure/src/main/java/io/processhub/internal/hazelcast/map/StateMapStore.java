package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

import com.hazelcast.map.MapStore;
import io.processhub.ChildKey;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import io.processhub.internal.support.size.Size;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * A map store for the states of children. It normally writes in batches, shortly after
 * the states have been acknowledged. Failed writes are retried. A state is loaded when
 * its child first starts after the cluster has been formed.
 */
public final class StateMapStore implements MapStore<StateKey, StateEntry> {

    private static final Size MAX_BATCH_SIZE = Size.of("StateMapStore.MAX_BATCH_SIZE", 200);

    private static final Size MAX_BATCH_BYTES = Size.of("StateMapStore.MAX_BATCH_BYTES", 4 << 20);

    private static final int MAX_ATTEMPTS = 3;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * The states to write in batches at the end of the shutdown. Only the thread that
     * shuts the member down uses this map.
     */
    private final Map<ChildKey, StoredState> pending = new LinkedHashMap<>();

    private final DurableStates states;

    private final ShutdownFlush flush;

    private final boolean writesThrough;

    private final MergeWrites mergeWrites = new MergeWrites();

    /**
     * Create a map store.
     * @param flush controls the writes while the member shuts down
     * @param writesThrough whether a failed write fails its operation, instead of being
     * retried
     */
    public StateMapStore(DurableStates states, ShutdownFlush flush, boolean writesThrough) {
        this.writesThrough = writesThrough;
        this.states = states;
        this.flush = flush;
    }

    /**
     * Load a child's state from the database. On a Hazelcast partition thread, return
     * {@code null} instead, because all maps share that thread and it must not block.
     * This is safe because only backups load on such a thread, and they receive whole
     * entries anyway.
     */
    @Override
    public @Nullable StateEntry load(StateKey key) {
        if (!isStored(key) || HazelcastInternals.isPartitionThread()) {
            return null;
        }
        try {
            StoredState state = this.states.load(key.child());
            return (state != null) ? new StateEntry(state) : null;
        }
        catch (NotStoredException ex) {
            throw new StoreRefusal(String.valueOf(ex.getMessage()));
        }
    }

    @Override
    public Map<StateKey, StateEntry> loadAll(Collection<StateKey> keys) {
        Map<StateKey, StateEntry> loaded = new HashMap<>();
        keys.forEach((key) -> loaded.compute(key, (_, _) -> load(key)));
        return loaded;
    }

    /** Return {@code null}, because states are loaded on demand. */
    @Override
    public @Nullable Iterable<StateKey> loadAllKeys() {
        return null;
    }

    @Override
    public void store(StateKey key, StateEntry entry) {
        if (this.writesThrough && entry.isMerged()) {
            this.mergeWrites.attempt(() -> storeAll(Map.of(key, entry)));
        }
        else {
            storeAll(Map.of(key, entry));
        }
    }

    /**
     * Write the states to the database, skipping the entries of children that have not
     * saved any state yet.
     */
    @Override
    public void storeAll(Map<StateKey, StateEntry> entries) {
        Map<ChildKey, StoredState> kept = new HashMap<>();
        entries.forEach((key, entry) -> {
            if (isStored(key) && entry.state().bytes() != null && !this.flush.hasNewOwner(key)) {
                kept.put(key.child(), entry.state());
            }
        });
        if (kept.isEmpty()) {
            return;
        }
        if (!this.flush.isShuttingDown()) {
            change(kept.keySet(), () -> this.states.save(kept));
            return;
        }
        // During shutdown, Hazelcast passes one entry at a time, so collect the entries
        // and write them in batches. With one transaction each, a member with many
        // children would exceed the shutdown timeout of its platform, such as Kubernetes.
        if (this.pending.isEmpty()) {
            this.flush.defer(this::savePending);
        }
        this.pending.putAll(kept);
    }

    private void savePending() {
        Map<ChildKey, StoredState> batch = new LinkedHashMap<>();
        long bytes = 0;
        for (Map.Entry<ChildKey, StoredState> entry : this.pending.entrySet()) {
            batch.put(entry.getKey(), entry.getValue());
            bytes += Objects.requireNonNull(entry.getValue().bytes()).length;
            if (batch.size() == MAX_BATCH_SIZE.get() || bytes >= MAX_BATCH_BYTES.get()) {
                saveBatch(batch);
                batch = new LinkedHashMap<>();
                bytes = 0;
            }
        }
        saveBatch(batch);
        this.pending.clear();
    }

    /**
     * Write a batch. If that fails, write each state separately, because the database may
     * be rejecting only some of them.
     */
    private void saveBatch(Map<ChildKey, StoredState> batch) {
        if (!batch.isEmpty() && !trySave(batch)) {
            batch.forEach((key, state) -> {
                for (int attempt = 1; !trySave(Map.of(key, state)) && attempt < MAX_ATTEMPTS; attempt++) {
                    LockSupport.parkNanos(RETRY_DELAY.toNanos());
                }
            });
        }
    }

    private boolean trySave(Map<ChildKey, StoredState> batch) {
        try {
            change(batch.keySet(), () -> this.states.save(batch));
            return true;
        }
        catch (StoreRefusal ex) {
            // ShutdownFlush reports the states that remain unwritten.
            return false;
        }
    }

    private void change(Collection<ChildKey> children, Runnable change) {
        this.flush.write(children, () -> {
            try {
                change.run();
            }
            catch (NotStoredException ex) {
                throw new StoreRefusal(String.valueOf(ex.getMessage()));
            }
        });
    }

    @Override
    public void delete(StateKey key) {
        deleteAll(List.of(key));
    }

    @Override
    public void deleteAll(Collection<StateKey> keys) {
        List<ChildKey> children = keys.stream()
            .filter((key) -> isStored(key) && !this.flush.hasNewOwner(key))
            .map(StateKey::child)
            .toList();
        if (this.flush.isShuttingDown()) {
            children.forEach(this.pending::remove);
        }
        if (!children.isEmpty()) {
            change(children, () -> this.states.forget(children));
        }
    }

    /**
     * Return whether this store persists the key's state. Entities are excluded, because
     * only non-durable entities keep their state in this map.
     */
    private static boolean isStored(StateKey key) {
        return !ChildTraits.of(key.child()).stateOutlivesRecord();
    }

}
