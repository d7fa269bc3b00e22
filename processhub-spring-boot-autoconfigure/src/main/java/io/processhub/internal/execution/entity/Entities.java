package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.AlarmIndex;
import io.processhub.internal.storage.store.DueAlarm;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.StateQueries;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.background.WorkKind;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Polls the stores for this member's passivated entities whose alarm is due or whose
 * retention has passed. Once activated, an entity fires its alarm itself.
 * {@link AlarmBacklog} limits the activations and schedules their retries.
 */
public final class Entities {

    private static final WorkKind ACTIVATION = WorkKind.of("alarm-activation", 8, 256);

    /**
     * The time between two scans beyond the backlog of one type, as a multiple of the
     * time that one takes.
     */
    private static final int FULL_SCAN_FACTOR = 20;

    private static final Duration MAX_FULL_SCAN_PAUSE = Duration.ofSeconds(30);

    private static final int MIN_BACKLOG = 100;

    private static final Size MAX_BACKLOG = Size.of("Entities.MAX_BACKLOG", 1000);

    private final BackgroundWork background;

    private final Set<ChildKey> activating = ConcurrentHashMap.newKeySet();

    private final Predicate<ChildKey> active;

    private final Function<ChildKey, CompletionStage<?>> requests;

    private final Predicate<ChildKey> responsible;

    private final ChildTypes types;

    private final HubStores store;

    private final InstantSource clock;

    private final int backlogLimit;

    private final EntityMaintenance maintenance;

    private final List<Poller> pollers = new CopyOnWriteArrayList<>();

    public Entities(Predicate<ChildKey> active, Function<ChildKey, CompletionStage<?>> requests,
            Predicate<ChildKey> responsible, BackgroundWork background, ChildTypes types, StateSettings states) {
        this.background = background;
        this.maintenance = new EntityMaintenance(states, types);
        this.active = active;
        this.responsible = responsible;
        this.requests = requests;
        this.types = types;
        this.store = states.store();
        this.clock = states.entities().clock();
        this.backlogLimit = Math.min(Math.max(states.entities().maxActive() / 2, MIN_BACKLOG), MAX_BACKLOG.get());
    }

    /** Create a poller for each store that has entity types with alarms. */
    public List<DueWork.Source> createAlarmPollers() {
        this.types.names()
            .stream()
            .filter((type) -> this.types.idleTimeout(type) != null && this.types.hasAlarms(type))
            .collect(Collectors.groupingBy(this.store::forType))
            .forEach((source, alarmed) -> this.pollers.add(new Poller(source, alarmed)));
        return List.copyOf(this.pollers);
    }

    /** Create the deletion of the entities whose retention has passed. */
    public DueWork.Source createRetentionSweep(String type, Duration retention, ChildClient.Caller calls,
            SharedTexts texts) {
        SharedTexts positions = this.maintenance.retentionPositions(type, texts);
        return new RetentionSweep(type, retention, this.maintenance, calls, this.responsible, this.background,
                positions);
    }

    /** Return the condition of the passivated entities' alarms that this member polls. */
    public AlarmStatus alarms() {
        return this.pollers.stream().map((poller) -> poller.status).reduce(AlarmStatus.NONE, AlarmStatus::plus);
    }

    /** Return the entities whose activation for an alarm is queued or in flight. */
    public Stream<ChildKey> activating() {
        return this.activating.stream();
    }

    /** The entity may be deleted while its activation is queued. */
    private void activate(ChildKey key, AlarmBacklog backlog) {
        this.activating.add(key);
        Supplier<CompletionStage<Boolean>> activation = () -> backlog.isStillDue(key)
                ? this.requests.apply(key).thenApply((_) -> true) : CompletableFuture.completedFuture(false);
        this.background.submit(ACTIVATION, EntityKeys.type(key), activation)
            .whenComplete((_, _) -> this.activating.remove(key));
    }

    /** A pending activation must not be taken for a failed one. */
    private boolean isActive(ChildKey key) {
        return this.activating.contains(key) || this.active.test(key);
    }

    /** Polls the alarms in one store. */
    private final class Poller implements DueWork.Source {

        private final StateQueries source;

        private final Map<String, AlarmBacklog> backlogs = new HashMap<>();

        private long nextFullScan = Time.nanos();

        private @Nullable AlarmIndex index;

        private @Nullable Instant lastPoll;

        /**
         * Follows the application's clock, but also advances while that stands still or
         * is set back.
         */
        private Duration elapsed = Duration.ZERO;

        private volatile AlarmStatus status = AlarmStatus.NONE;

        Poller(StateQueries source, List<String> alarmed) {
            this.source = source;
            alarmed.forEach((type) -> this.backlogs.put(type, new AlarmBacklog(Entities.this.backlogLimit)));
        }

        @Override
        public void idle() {
            try (AlarmIndex _ = this.index) {
                this.index = null;
                this.status = AlarmStatus.NONE;
            }
        }

        @Override
        public void poll() {
            if (this.index == null) {
                this.index = this.source.openAlarmIndex();
            }
            Instant now = Entities.this.clock.instant();
            Duration step = Duration.between(Objects.requireNonNullElse(this.lastPoll, now), now);
            this.elapsed = this.elapsed.plus((step.compareTo(DueWork.INTERVAL) > 0) ? step : DueWork.INTERVAL);
            this.lastPoll = now;
            readByType(this.index, now)
                .forEach((backlog, due) -> backlog.select(due.iterator(), Entities.this::isActive, now, this.elapsed)
                    .forEach((key) -> activate(key, backlog)));
            this.status = backlogStatus();
        }

        /**
         * Return the due alarms of each type for which either all or enough have been
         * read.
         */
        private Map<AlarmBacklog, List<DueAlarm>> readByType(AlarmIndex alarms, Instant now) {
            long begin = Time.nanos();
            boolean fullScan = begin - this.nextFullScan >= 0;
            Map<AlarmBacklog, List<DueAlarm>> read = new HashMap<>();
            this.backlogs.values().forEach((backlog) -> read.put(backlog, new ArrayList<>()));
            Map<AlarmBacklog, Integer> fresh = new HashMap<>();
            Set<AlarmBacklog> filled = new HashSet<>();
            Iterator<DueAlarm> due = alarms.due(now);
            while (due.hasNext()) {
                DueAlarm alarm = due.next();
                AlarmBacklog backlog = EntityKeys.isEntity(alarm.key())
                        ? this.backlogs.get(EntityKeys.type(alarm.key())) : null;
                if (backlog == null || filled.contains(backlog) || !Entities.this.responsible.test(alarm.key())) {
                    continue;
                }
                Objects.requireNonNull(read.get(backlog)).add(alarm);
                if (!backlog.hasAttempted(alarm) && !isActive(alarm.key())
                        && fresh.merge(backlog, 1, Integer::sum) == Entities.this.backlogLimit) {
                    filled.add(backlog);
                    if (!fullScan || filled.size() == read.size()) {
                        read.keySet().retainAll(filled);
                        break;
                    }
                }
            }
            long pause = Math.min((Time.nanos() - begin) * FULL_SCAN_FACTOR, MAX_FULL_SCAN_PAUSE.toNanos());
            this.nextFullScan = fullScan ? Time.nanos() + pause : this.nextFullScan;
            return read;
        }

        private AlarmStatus backlogStatus() {
            return this.backlogs.values()
                .stream()
                .map(AlarmBacklog::status)
                .reduce(AlarmStatus.NONE, AlarmStatus::plus);
        }

        @Override
        public void failed(Duration unpolled, String cause) {
            this.status = new AlarmStatus(unpolled, 0, cause).plus(backlogStatus());
        }

    }

}
