package io.processhub.internal.simulation;

import java.util.Map;
import java.util.TreeMap;

import io.processhub.ChildKey;

/**
 * A simulated state store that holds the latest state of each child and fences writes by
 * epoch.
 */
final class SimStates {

    private final Map<ChildKey, Entry> entries = new TreeMap<>();

    private record Entry(long startId, long epoch, long value) {
    }

    /** Return the latest state, and reject later writes with a lower epoch. */
    long open(ChildKey key, long startId, long epoch) {
        Entry entry = this.entries.get(key);
        long value = (entry == null || entry.startId() != startId) ? 0 : entry.value();
        if (entry == null || entry.epoch() <= epoch) {
            this.entries.put(key, new Entry(startId, epoch, value));
        }
        return value;
    }

    /** Save a state, and return whether the write was accepted. */
    boolean save(ChildKey key, long startId, long epoch, long value) {
        Entry entry = this.entries.get(key);
        boolean current = entry == null || entry.epoch() <= epoch;
        if (current) {
            this.entries.put(key, new Entry(startId, epoch, value));
        }
        return current;
    }

    void fill(SimStates other) {
        other.entries.forEach((key, theirs) -> this.entries.merge(key, theirs,
                (mine, same) -> (mine.epoch() >= same.epoch()) ? mine : same));
    }

}
