package io.processhub.internal.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.BackgroundWork;
import io.processhub.internal.runtime.RecentFailure;
import io.processhub.internal.state.EntitySettings;
import org.jspecify.annotations.Nullable;

/**
 * Fires the alarms of a member's children, and passivates its idle and least recently
 * used entities. It polls the clock ten times a second instead of scheduling tasks, so
 * that it follows a clock that steps or that a test controls. Thread-safe.
 */
public final class ChildTimers implements Runnable {

    /**
     * Each of this many active entities delays the next search for idle ones by one run.
     */
    private static final int ENTITIES_PER_RUN = 1000;

    private static final int MAX_SKIPPED_RUNS = 9;

    private final EntitySettings settings;

    /** The failing alarms of children that are restarting. */
    private final Map<ChildKey, AlarmTimer.Backoff> backoffs = new ConcurrentHashMap<>();

    private final Map<TimedChild, AlarmTimer> alarms = new ConcurrentHashMap<>();

    private final Map<TimedChild, Passivation> entities = new ConcurrentHashMap<>();

    private final AlarmTimer.Admission dispatcher;

    private final RecentFailure failedActivation = new RecentFailure();

    private final AlarmFailures failures = new AlarmFailures();

    private volatile AlarmStatus status = AlarmStatus.NONE;

    private int skippedRuns;

    public ChildTimers(EntitySettings settings) {
        this(settings, new BackgroundWork(() -> false));
    }

    public ChildTimers(EntitySettings settings, BackgroundWork background) {
        this.dispatcher = new AlarmTimer.Admission(background, settings.maxConcurrentAlarms());
        this.settings = settings;
    }

    public void addAlarm(TimedChild incarnation) {
        AlarmTimer timer = new AlarmTimer(incarnation, this.settings.clock(), this.dispatcher, this.failures);
        AlarmTimer.Backoff backoff = this.backoffs.remove(incarnation.key());
        if (backoff != null) {
            timer.resume(backoff);
        }
        this.alarms.put(incarnation, timer);
    }

    public void addEntity(TimedChild incarnation, Passivation passivation) {
        this.entities.put(incarnation, passivation);
    }

    public @Nullable AlarmTimer alarmOf(TimedChild incarnation) {
        return this.alarms.get(incarnation);
    }

    public @Nullable Passivation passivationOf(TimedChild incarnation) {
        return this.entities.get(incarnation);
    }

    public void remove(TimedChild incarnation) {
        AlarmTimer ended = this.alarms.get(incarnation);
        AlarmTimer.Backoff backoff = (ended != null && incarnation.state().isAbandoned()) ? ended.backoff() : null;
        if (backoff != null) {
            this.backoffs.put(incarnation.key(), backoff);
        }
        this.alarms.remove(incarnation);
        this.entities.remove(incarnation);
    }

    public int activeEntities() {
        return this.entities.size();
    }

    public RecentFailure failedActivation() {
        return this.failedActivation;
    }

    /** Return the condition of the alarms of this member's children. */
    public AlarmStatus alarms() {
        return new AlarmStatus(Duration.ZERO, 0, this.failures.recent()).plus(this.status);
    }

    @Override
    public synchronized void run() {
        this.backoffs.values()
            .removeIf((backoff) -> backoff.notBefore().plusSeconds(60).isBefore(this.settings.clock().instant()));
        if (this.alarms.isEmpty() && this.entities.isEmpty()) {
            this.status = AlarmStatus.NONE;
            return;
        }
        Instant now = this.settings.clock().instant();
        this.status = this.alarms.values()
            .stream()
            .map((alarm) -> alarm.tick(now))
            .reduce(AlarmStatus.NONE, AlarmStatus::plus);
        if (this.skippedRuns++ >= Math.min(this.entities.size() / ENTITIES_PER_RUN, MAX_SKIPPED_RUNS)
                || this.entities.size() - ENTITIES_PER_RUN > this.settings.maxActive()) {
            this.skippedRuns = 0;
            passivate(now);
        }
    }

    private void passivate(Instant now) {
        int staying = 0;
        for (Map.Entry<TimedChild, Passivation> entry : this.entities.entrySet()) {
            Passivation entity = entry.getValue();
            AlarmTimer alarm = alarmOf(entry.getKey());
            if (!entity.isRequested() && !(entity.isIdle(now, alarm) && entity.request(now, alarm))) {
                staying++;
            }
        }
        if (staying > this.settings.maxActive()) {
            evict(staying - this.settings.maxActive(), now);
        }
    }

    private record Candidate(long idleNanos, Passivation entity, @Nullable AlarmTimer alarm) {
    }

    private void evict(int count, Instant now) {
        // Sort a snapshot of the idle times, because concurrent calls could change them
        // during the sort.
        long nanos = System.nanoTime();
        List<Candidate> candidates = new ArrayList<>();
        this.entities.forEach((incarnation, entity) -> candidates
            .add(new Candidate(nanos - entity.lastUsedNanos(), entity, alarmOf(incarnation))));
        candidates.sort(Comparator.comparingLong(Candidate::idleNanos).reversed());
        int left = count;
        for (Candidate candidate : candidates) {
            if (!candidate.entity().isRequested() && candidate.entity().request(now, candidate.alarm())
                    && --left == 0) {
                return;
            }
        }
    }

}
