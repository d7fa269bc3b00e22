package io.processhub.examples.stores;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;

import io.processhub.ChildKey;
import io.processhub.runtime.EntityStore;
import org.jspecify.annotations.Nullable;

/** An entity store in a sorted map. */
class MemoryEntities implements EntityStore {

    private final NavigableMap<ChildKey, Entry> entries = new TreeMap<>();

    @Override
    public synchronized void update(Set<ChildKey> keys, BiFunction<ChildKey, @Nullable Entry, @Nullable Entry> change) {
        keys.forEach((key) -> this.entries.compute(key, change));
    }

    @Override
    public synchronized List<ChildKey> findDue(Instant now, @Nullable ChildKey after, int limit) {
        return ((after != null) ? this.entries.tailMap(after, false) : this.entries).entrySet()
            .stream()
            .filter((entry) -> entry.getValue().alarm() != null && !now.isBefore(entry.getValue().alarm()))
            .map(Map.Entry::getKey)
            .limit(limit)
            .toList();
    }

}
