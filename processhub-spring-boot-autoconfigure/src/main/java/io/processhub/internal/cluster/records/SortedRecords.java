package io.processhub.internal.cluster.records;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.registry.RegistryView;

/**
 * Keeps the keys of a registry view in order, so that a page needs no scan. It costs
 * nothing until the records are first listed. A view can have only one. Thread-safe.
 */
public final class SortedRecords {

    private final RegistryView view;

    private final NavigableMap<String, ChildKey> keys = new ConcurrentSkipListMap<>();

    private boolean following;

    public SortedRecords(RegistryView view) {
        this.view = view;
    }

    /**
     * Return the records after an ID lazily in key order, including those of stopped
     * children. The first call sorts all keys, so the event loop must not make it.
     */
    public Stream<ChildRecord> after(String id) {
        follow();
        return this.keys.tailMap(id, false).values().stream().map(this.view::get).filter(Objects::nonNull);
    }

    /** A key that is evicted meanwhile may remain in the order, where readers skip it. */
    private synchronized void follow() {
        if (!this.following) {
            this.view.onAddedOrEvicted(this::update);
            this.view.forEach((row) -> this.keys.put(row.key().value(), row.key()));
            this.following = true;
        }
    }

    private void update(ChildKey key) {
        if (this.view.get(key) != null) {
            this.keys.put(key.value(), key);
        }
        else {
            this.keys.remove(key.value());
        }
    }

}
