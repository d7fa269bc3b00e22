package io.processhub.examples.stores;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.durability.ChildRecordCodec;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;

/** A registry store that holds each record as text, as a key-value database would. */
class MemoryRegistry implements RegistryStore {

    private final Map<Integer, Map<ChildKey, String>> buckets = new HashMap<>();

    @Override
    public synchronized List<ChildRecord> load(int bucket) {
        return this.buckets.getOrDefault(bucket, Map.of()).values().stream().map(ChildRecordCodec::decode).toList();
    }

    @Override
    public synchronized void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
        Map<ChildKey, String> stored = this.buckets.computeIfAbsent(bucket, (_) -> new HashMap<>());
        for (ChildRecord record : written) {
            String text = stored.get(record.key());
            if (text != null && !RegistryStore.mayReplace(ChildRecordCodec.decode(text), record)) {
                throw new NotStoredException("A newer record of child '" + record.key() + "' is stored");
            }
        }
        written.forEach((record) -> stored.put(record.key(), ChildRecordCodec.encode(record)));
        forgotten.forEach((record) -> stored.computeIfPresent(record.key(),
                (_, text) -> RegistryStore.mayDelete(ChildRecordCodec.decode(text), record) ? null : text));
    }

    @Override
    public synchronized Set<ChildKey> stopped(Collection<ChildKey> keys) {
        return this.buckets.keySet()
            .stream()
            .flatMap((bucket) -> load(bucket).stream())
            .filter((record) -> record.isRemoved() && keys.contains(record.key()))
            .map(ChildRecord::key)
            .collect(Collectors.toSet());
    }

}
