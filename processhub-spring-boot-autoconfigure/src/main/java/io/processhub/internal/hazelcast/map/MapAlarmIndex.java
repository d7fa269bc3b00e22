package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.EntryAdapter;
import com.hazelcast.core.EntryEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import io.processhub.internal.storage.store.AlarmIndex;
import io.processhub.internal.storage.store.DueAlarm;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the alarms in the state map that are due soon, so that a poll does not have to
 * scan the map. Entry events keep the index current. Hazelcast can lose events, so the
 * map is scanned again after a membership change, and occasionally otherwise.
 * <p>
 * A Hazelcast index would cost memory and time on each write.
 */
final class MapAlarmIndex implements AlarmIndex {

    /** How far ahead alarms are tracked. The map is scanned at least this often. */
    private static final Duration HORIZON = Duration.ofMinutes(5);

    private static final long MIN_SCAN_INTERVAL = Duration.ofSeconds(10).toNanos();

    /** The time between two scans, as a multiple of the time that one takes. */
    private static final int SCAN_INTERVAL_FACTOR = 1000;

    private static final Size KEYS_PER_READ = Size.of("MapAlarmIndex.KEYS_PER_READ", 200);

    private final HazelcastInstance hazelcast;

    private final IMap<StateKey, StateEntry> map;

    /** The keys that are indexed or being read. Any change of them must be noticed. */
    private final Set<StateKey> watched = ConcurrentHashMap.newKeySet();

    private final Set<StateKey> changed = ConcurrentHashMap.newKeySet();

    private final Map<StateKey, DueAlarm> byKey = new HashMap<>();

    private final NavigableSet<DueAlarm> byTime = new TreeSet<>();

    private final List<UUID> listeners = new ArrayList<>();

    private List<UUID> members = List.of();

    private Instant horizon = Instant.MIN;

    private long nextScan;

    MapAlarmIndex(HazelcastInstance hazelcast, String name) {
        this.hazelcast = hazelcast;
        this.map = hazelcast.getMap(name);
    }

    @Override
    public Iterator<DueAlarm> due(Instant now) {
        List<UUID> current = this.hazelcast.getCluster().getMembers().stream().map(Member::getUuid).toList();
        long begin = Time.nanos();
        if (now.isAfter(this.horizon) || begin - this.nextScan > 0 || !current.equals(this.members)) {
            scan(now.plus(HORIZON));
            // After a membership change, data may still be migrating or merging.
            boolean stable = this.members.isEmpty() || current.equals(this.members);
            this.nextScan = begin
                    + Math.max(MIN_SCAN_INTERVAL, stable ? (Time.nanos() - begin) * SCAN_INTERVAL_FACTOR : 0);
            this.members = current;
        }
        List<StateKey> keys = List.copyOf(this.changed);
        for (int from = 0; from < keys.size(); from += KEYS_PER_READ.get()) {
            read(new HashSet<>(keys.subList(from, Math.min(keys.size(), from + KEYS_PER_READ.get()))));
        }
        return this.byTime.stream().takeWhile((alarm) -> !alarm.time().isAfter(now)).iterator();
    }

    private void scan(Instant until) {
        this.horizon = Instant.MIN;
        close();
        DueAlarmPredicate dueSoon = new DueAlarmPredicate(until.toEpochMilli());
        this.listeners.add(this.map.addEntryListener(listener((_) -> true), dueSoon, false));
        // The first listener is not notified when an entry stops matching.
        this.listeners.add(this.map.addEntryListener(listener(this.watched::contains), false));
        this.changed.addAll(this.watched);
        this.changed.addAll(this.map.keySet(dueSoon));
        this.horizon = until;
    }

    private EntryAdapter<StateKey, StateEntry> listener(Predicate<StateKey> relevant) {
        return new EntryAdapter<>() {
            @Override
            public void onEntryEvent(EntryEvent<StateKey, StateEntry> event) {
                if (relevant.test(event.getKey())) {
                    MapAlarmIndex.this.changed.add(event.getKey());
                }
            }
        };
    }

    private void read(Set<StateKey> keys) {
        this.watched.addAll(keys);
        keys.forEach(this.changed::remove);
        try {
            Map<StateKey, StateEntry> entries = this.map.getAll(keys);
            keys.forEach((key) -> index(key, entries.get(key)));
        }
        catch (RuntimeException ex) {
            this.changed.addAll(keys);
            throw ex;
        }
    }

    private void index(StateKey key, @Nullable StateEntry entry) {
        DueAlarm previous = this.byKey.remove(key);
        if (previous != null) {
            this.byTime.remove(previous);
        }
        Instant time = (entry != null) ? StateEnvelope.alarmOf(entry.state().bytes()) : null;
        if (time == null || time.isAfter(this.horizon)) {
            this.watched.remove(key);
            return;
        }
        DueAlarm alarm = new DueAlarm(time, key.child());
        this.byKey.put(key, alarm);
        this.byTime.add(alarm);
    }

    @Override
    public void close() {
        while (!this.listeners.isEmpty() && this.hazelcast.getLifecycleService().isRunning()) {
            this.map.removeEntryListener(this.listeners.removeLast());
        }
    }

}
