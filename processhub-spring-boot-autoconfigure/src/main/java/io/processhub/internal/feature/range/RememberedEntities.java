package io.processhub.internal.feature.range;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateQueries;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The entities of one range that have to continue on its next holder, because they work
 * without being called. Their IDs are the range's entry in the state map. Conflicting
 * lists are united, except for the entities that have ended here since. Thread-safe.
 */
final class RememberedEntities {

    private final StateStore store;

    private final Set<ChildKey> keys = ConcurrentHashMap.newKeySet();

    /**
     * The entities that the stored list may still contain although they have ended, each
     * with the result of {@link #omitted}.
     */
    private final Map<ChildKey, CompletableFuture<Boolean>> removed = new ConcurrentHashMap<>();

    private volatile boolean changed = true;

    private StateClaim claim;

    /** The version of the entry, or -1 if it has to be read. */
    private long version = -1;

    RememberedEntities(StateStore store, StateClaim claim) {
        this.store = store;
        this.claim = claim;
    }

    Set<ChildKey> keys() {
        return Collections.unmodifiableSet(this.keys);
    }

    void set(ChildKey entity, boolean remembered) {
        synchronized (this.keys) {
            if (remembered ? this.keys.add(entity) : this.keys.remove(entity)) {
                if (remembered) {
                    settle(entity, omitted(entity));
                }
                else {
                    this.removed.put(entity, new CompletableFuture<>());
                }
                this.changed = true;
            }
        }
    }

    /**
     * Return a future that completes when the stored list no longer has an entity that
     * has ended, or when that entity is active again. Its result is {@code false} if the
     * range has ended first.
     */
    CompletableFuture<Boolean> omitted(ChildKey entity) {
        return Objects.requireNonNullElse(this.removed.get(entity), CompletableFuture.completedFuture(true));
    }

    /** Record that this list will not be written again. */
    void close() {
        this.removed.values().forEach((omitted) -> omitted.complete(false));
    }

    private void settle(ChildKey entity, CompletableFuture<Boolean> omitted) {
        this.removed.remove(entity, omitted);
        omitted.complete(true);
    }

    /** Write the list again, because the map may have lost it. */
    void invalidate() {
        this.changed = true;
    }

    boolean isChanged() {
        return this.changed;
    }

    /**
     * Make one attempt to store the list. This method blocks.
     * @param inherited receives the entities that another incarnation has stored
     */
    synchronized void write(Consumer<List<ChildKey>> inherited) {
        if (!this.changed) {
            return;
        }
        this.changed = false;
        try {
            if (this.version < 0) {
                // Opening discards a list from before the range was stopped.
                List<ChildKey> earlier = inherit(read(this.store, this.claim.key()));
                StateCopy entry = this.store.open(this.claim).toCompletableFuture().join();
                // A merge of the maps can raise the epoch.
                this.claim = new StateClaim(this.claim.key(), this.claim.startId(),
                        entry.epoch() + ((entry.startId() != this.claim.startId()) ? 1 : 0));
                this.version = entry.version();
                inherited.accept(
                        Stream.concat(earlier.stream(), inherit(decode(entry.bytes())).stream()).distinct().toList());
            }
            Map<ChildKey, CompletableFuture<Boolean>> omitted = Map.copyOf(this.removed);
            byte[] list = encode(this.keys.stream());
            if (!this.store.save(this.claim, ++this.version, list)
                .toCompletableFuture()
                .join()
                .equals(new StateStore.Stamp(this.claim.epoch(), this.version))) {
                this.version = -1;
                this.changed = true;
            }
            else {
                omitted.forEach(this::settle);
            }
        }
        catch (RuntimeException ex) {
            this.changed = true;
            throw ex;
        }
    }

    private List<ChildKey> inherit(List<ChildKey> stored) {
        synchronized (this.keys) {
            List<ChildKey> current = stored.stream().filter((entity) -> !this.removed.containsKey(entity)).toList();
            this.keys.addAll(current);
            return current;
        }
    }

    /** Return the stored list of a range. This method blocks. */
    static List<ChildKey> read(StateStore store, ChildKey range) {
        StoredState entry = peek(store, range);
        return decode((entry != null) ? entry.bytes() : null);
    }

    /**
     * Return whether the range of an entity has a stored list without it. This method
     * blocks.
     */
    static boolean omits(StateStore store, ChildKey entity) {
        StoredState entry = peek(store, EntityRanges.of(entity));
        return entry != null && !decode(entry.bytes()).contains(entity);
    }

    private static @Nullable StoredState peek(StateStore store, ChildKey range) {
        return (store instanceof StateQueries map) ? map.peek(range) : null;
    }

    private static byte[] encode(Stream<ChildKey> entities) {
        return ValueJson.PLAIN.write(entities.map(ChildKey::value).toArray(String[]::new), String[].class)
            .getBytes(StandardCharsets.UTF_8);
    }

    private static List<ChildKey> decode(byte @Nullable [] list) {
        return (list != null && ValueJson.PLAIN.read(new String(list, StandardCharsets.UTF_8),
                String[].class) instanceof String[] ids) ? Stream.of(ids).map(ChildKey::of).toList() : List.of();
    }

}
