package io.processhub.internal.storage.store;

import java.time.Instant;

import io.processhub.ChildKey;

/** The alarm of an entity. Alarms are ordered by time, and then by key. */
public record DueAlarm(Instant time, ChildKey key) implements Comparable<DueAlarm> {

    @Override
    public int compareTo(DueAlarm other) {
        int order = this.time.compareTo(other.time);
        return (order != 0) ? order : this.key.compareTo(other.key);
    }

}
