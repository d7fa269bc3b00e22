package io.processhub.internal.child;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.internal.state.EntitySettings;
import org.jspecify.annotations.Nullable;

/**
 * Fires the alarms of a member's children, and passivates its idle and least recently
 * used entities. It polls the clock ten times a second instead of scheduling tasks, so
 * that it follows a clock that steps or that a test controls. Thread-safe.
 */
public final class ChildTimers implements Runnable {

    private final EntitySettings settings;

    private final Map<Incarnation, AlarmTimer> alarms = new ConcurrentHashMap<>();

    private final Map<Incarnation, Passivation> entities = new ConcurrentHashMap<>();

    public ChildTimers(EntitySettings settings) {
        this.settings = settings;
    }

    void addAlarm(Incarnation incarnation) {
        this.alarms.put(incarnation, new AlarmTimer(incarnation, this.settings.clock()));
    }

    void addEntity(Incarnation incarnation, Passivation passivation) {
        this.entities.put(incarnation, passivation);
    }

    @Nullable AlarmTimer alarmOf(Incarnation incarnation) {
        return this.alarms.get(incarnation);
    }

    @Nullable Passivation passivationOf(Incarnation incarnation) {
        return this.entities.get(incarnation);
    }

    void remove(Incarnation incarnation) {
        this.alarms.remove(incarnation);
        this.entities.remove(incarnation);
    }

    int activeEntities() {
        return this.entities.size();
    }

    @Override
    public synchronized void run() {
        if (this.alarms.isEmpty() && this.entities.isEmpty()) {
            return;
        }
        Instant now = this.settings.clock().instant();
        this.alarms.values().forEach((alarm) -> alarm.tick(now));
        int staying = 0;
        for (Passivation entity : this.entities.values()) {
            if (!entity.isRequested() && !(entity.isIdle(now) && entity.request(now))) {
                staying++;
            }
        }
        if (staying > this.settings.maxActive()) {
            evict(staying - this.settings.maxActive(), now);
        }
    }

    private record Candidate(long idleNanos, Passivation entity) {
    }

    private void evict(int count, Instant now) {
        // Sort a snapshot of the idle times, because concurrent calls could change them
        // during the sort.
        long nanos = System.nanoTime();
        List<Candidate> candidates = new ArrayList<>();
        this.entities.values()
            .forEach((entity) -> candidates.add(new Candidate(nanos - entity.lastUsedNanos(), entity)));
        candidates.sort(Comparator.comparingLong(Candidate::idleNanos).reversed());
        int left = count;
        for (Candidate candidate : candidates) {
            if (!candidate.entity().isRequested() && candidate.entity().request(now) && --left == 0) {
                return;
            }
        }
    }

}
