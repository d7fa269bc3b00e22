package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.state.EntitySettings;
import io.processhub.internal.storage.state.MemoryBudget;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.health.RecentFailure;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.CoalescingTasks;
import io.processhub.internal.support.thread.Job;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Fires the alarms of a member's children, and passivates its idle and least recently
 * used entities. While it has any, it polls the clock ten times a second instead of
 * scheduling tasks, so that it follows a clock that steps or that a test controls.
 * Thread-safe.
 */
public final class ChildTimers {

    private static final Logger log = EscapingLogger.of(ChildTimers.class);

    /** How often the alarms of all entities are visited. */
    private static final Duration HORIZON = Duration.ofSeconds(30);

    private final EntitySettings settings;

    /** The failing alarms of children that are restarting. */
    private final Map<ChildKey, AlarmTimer.Retry> backoffs = new ConcurrentHashMap<>();

    private final Map<ChildKey, AlarmTimer> alarms = new ConcurrentHashMap<>();

    /** The children whose alarms may be due before {@link #horizon}. */
    private final Set<ChildKey> watched = ConcurrentHashMap.newKeySet();

    private final ActiveEntities entities;

    private final AlarmTimer.Admission dispatcher;

    private final RecentFailure failedActivation = new RecentFailure();

    private final RecentFailure failedAlarm = new RecentFailure();

    private volatile AlarmStatus status = AlarmStatus.NONE;

    private Instant horizon = Instant.MIN;

    private final Job job = Job.onDemand(Job.TICK, "fire alarms and passivate entities", this::check);

    public ChildTimers(EntitySettings settings) {
        this(settings, new BackgroundWork(() -> false), new MemoryBudget(settings.maxMemory()));
    }

    public Job job() {
        return this.job;
    }

    public ChildTimers(EntitySettings settings, BackgroundWork background, MemoryBudget memory) {
        this.entities = new ActiveEntities(settings.maxActive(), memory, this::alarmOf);
        // Large states can fill the heap between two runs.
        CoalescingTasks<ActiveEntities> evictions = new CoalescingTasks<>("processhub-evict",
                (active) -> active.evict(settings.clock().instant()),
                (_, failure) -> log.debug("Failed to passivate entities; the timer will retry.", failure));
        memory.onExcess(() -> evictions.request(this.entities));
        this.dispatcher = new AlarmTimer.Admission(background, settings.maxConcurrentAlarms());
        this.settings = settings;
    }

    public void addAlarm(TimedChild incarnation) {
        AlarmTimer timer = new AlarmTimer(incarnation, this.settings.clock(), this.dispatcher, this.failedAlarm);
        AlarmTimer.Retry backoff = this.backoffs.remove(incarnation.key());
        if (backoff != null) {
            timer.resume(backoff);
        }
        this.alarms.put(incarnation.key(), timer);
        written(incarnation.key());
        this.job.wake();
    }

    /** Record that a child may have changed its alarm. */
    public void written(ChildKey key) {
        if (this.alarms.containsKey(key)) {
            this.watched.add(key);
        }
    }

    public void addEntity(TimedChild incarnation, Passivation passivation) {
        this.entities.add(incarnation, passivation);
        this.job.wake();
    }

    public @Nullable AlarmTimer alarmOf(TimedChild incarnation) {
        return this.alarms.get(incarnation.key());
    }

    public @Nullable Passivation passivationOf(TimedChild incarnation) {
        return this.entities.get(incarnation);
    }

    public void remove(TimedChild incarnation) {
        AlarmTimer ended = this.alarms.get(incarnation.key());
        AlarmTimer.Retry backoff = (ended != null && incarnation.state().isAbandoned()) ? ended.backoff() : null;
        if (backoff != null) {
            this.backoffs.put(incarnation.key(), backoff);
        }
        this.alarms.remove(incarnation.key());
        this.entities.remove(incarnation);
    }

    public int activeEntities() {
        return this.entities.size();
    }

    public RecentFailure failedActivation() {
        return this.failedActivation;
    }

    /** Return whether a running child can have an alarm. */
    public boolean hasAlarmListeners() {
        return !this.alarms.isEmpty();
    }

    /** Return the condition of the alarms of this member's children. */
    public AlarmStatus alarms() {
        return new AlarmStatus(Duration.ZERO, 0, this.failedAlarm.get()).plus(this.status);
    }

    /** Return whether an alarm is running, or has begun since the last call. */
    public boolean takeProgress() {
        return this.dispatcher.attempts().sumThenReset() > 0 || watchedAlarms().anyMatch(AlarmTimer::isRunning);
    }

    /** Return whether an alarm is due although its child could handle it. */
    public boolean hasWaitingAlarm() {
        Instant now = this.settings.clock().instant();
        return watchedAlarms().anyMatch((alarm) -> alarm.isWaiting(now));
    }

    private Stream<AlarmTimer> watchedAlarms() {
        return this.watched.stream().flatMap((key) -> Stream.ofNullable(this.alarms.get(key)));
    }

    private synchronized boolean check() {
        this.backoffs.values()
            .removeIf((backoff) -> backoff.notBefore().plusSeconds(60).isBefore(this.settings.clock().instant()));
        if (this.alarms.isEmpty() && this.entities.size() == 0 && this.watched.isEmpty()) {
            this.status = AlarmStatus.NONE;
            return !this.backoffs.isEmpty();
        }
        Instant now = this.settings.clock().instant();
        if (!now.isBefore(this.horizon)) {
            this.horizon = now.plus(HORIZON);
            this.watched.addAll(this.alarms.keySet());
        }
        this.status = this.watched.stream().map((key) -> tick(key, now)).reduce(AlarmStatus.NONE, AlarmStatus::plus);
        this.entities.run(now, this.status.failing() > 0);
        return true;
    }

    private AlarmStatus tick(ChildKey key, Instant now) {
        // Check again after the removal, because the alarm may be changing.
        if (!isNear(key) && this.watched.remove(key) && isNear(key)) {
            this.watched.add(key);
        }
        AlarmTimer alarm = this.alarms.get(key);
        return (alarm != null) ? alarm.tick(now) : AlarmStatus.NONE;
    }

    /**
     * A child that is not an entity can get an alarm without a write, when it is
     * promoted.
     */
    private boolean isNear(ChildKey key) {
        AlarmTimer alarm = this.alarms.get(key);
        return alarm != null && (!EntityKeys.isEntity(key) || alarm.isDue(this.horizon));
    }

}
