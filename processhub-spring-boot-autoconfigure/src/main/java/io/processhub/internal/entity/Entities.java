package io.processhub.internal.entity;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.AlarmIndex;
import io.processhub.internal.store.HubStores;
import io.processhub.internal.store.StateQueries;
import io.processhub.internal.type.ChildClient;
import io.processhub.internal.type.ChildTypes;
import org.jspecify.annotations.Nullable;

/**
 * Activates an entity when it is called or its alarm is due, using an ordinary start
 * request. For each entity type, the oldest member that has the type polls the store for
 * due alarms. Once activated, an entity fires its alarm itself. {@link AlarmBacklog}
 * limits the activations and schedules their retries.
 */
public final class Entities {

    private static final Duration ACTIVATION_TIMEOUT = Duration.ofSeconds(10);

    private static final int MIN_BACKLOG = 100;

    private static final int MAX_BACKLOG = 1000;

    private final MemberId self;

    private final Supplier<List<Member>> members;

    private final Predicate<ChildKey> active;

    private final Function<ChildKey, CompletionStage<?>> requests;

    private final Predicate<ChildKey> responsible;

    private final ChildTypes types;

    private final HubStores store;

    private final InstantSource clock;

    private final int backlogLimit;

    private final EntityMaintenance maintenance;

    private final List<Poller> pollers = new CopyOnWriteArrayList<>();

    public Entities(MemberId self, Supplier<List<Member>> members, Predicate<ChildKey> active,
            Function<ChildKey, CompletionStage<?>> requests, Predicate<ChildKey> responsible, ChildTypes types,
            StateSettings states) {
        this.self = self;
        this.maintenance = new EntityMaintenance(states, types);
        this.members = members;
        this.active = active;
        this.responsible = responsible;
        this.requests = requests;
        this.types = types;
        this.store = states.store();
        this.clock = states.entities().clock();
        this.backlogLimit = Math.clamp(states.entities().maxActive() / 2, MIN_BACKLOG, MAX_BACKLOG);
    }

    /**
     * Start polling for alarms, if this member has an entity type that uses them.
     */
    public void open(DueWork polling) {
        this.types.names()
            .stream()
            .filter((type) -> this.types.idleTimeout(type) != null && this.types.hasAlarms(type))
            .collect(Collectors.groupingBy(this.store::forType))
            .forEach((source, alarmed) -> this.pollers.add(new Poller(source, alarmed)));
        this.pollers.forEach((poller) -> polling.start("poll the alarms of passivated entities", poller));
    }

    /**
     * Start deleting the entities whose retention has passed.
     */
    public void startRetention(DueWork polling, ChildClient.Caller calls) {
        for (String type : this.types.names()) {
            Duration retention = this.types.retention(type);
            if (retention != null) {
                polling.start("apply the retention of entity type '" + type + "'",
                        new RetentionSweep(type, retention, this.maintenance, calls, () -> isPoller(type)));
            }
        }
    }

    /** Return the condition of the passivated entities' alarms that this member polls. */
    public AlarmStatus alarms() {
        return this.pollers.stream().map((poller) -> poller.status).reduce(AlarmStatus.NONE, AlarmStatus::plus);
    }

    private boolean isPoller(String type) {
        return this.members.get()
            .stream()
            .filter((member) -> member.knows(type) && !member.isLeaving())
            .findFirst()
            .filter((member) -> member.id().equals(this.self))
            .isPresent();
    }

    /** Polls the alarms in one store. */
    private final class Poller implements DueWork.Source {

        private final StateQueries source;

        private final List<String> alarmed;

        private final AlarmBacklog backlog = new AlarmBacklog(Entities.this.backlogLimit);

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
            this.alarmed = alarmed;

        }

        @Override
        public void idle() {
            try (AlarmIndex _ = this.index) {
                this.index = null;
                this.status = AlarmStatus.NONE;
            }
        }

        @Override
        public void poll() throws InterruptedException, ExecutionException, TimeoutException {
            List<String> polled = this.alarmed;
            if (polled.isEmpty()) {
                idle();
                return;
            }
            if (this.index == null) {
                this.index = this.source.openAlarmIndex();
            }
            Instant now = Entities.this.clock.instant();
            Duration step = Duration.between(Objects.requireNonNullElse(this.lastPoll, now), now);
            this.elapsed = this.elapsed.plus((step.compareTo(DueWork.INTERVAL) > 0) ? step : DueWork.INTERVAL);
            this.lastPoll = now;
            List<ChildKey> selected = this.backlog.select(this.index.due(now), (key) -> EntityKeys.isEntity(key)
                    && polled.contains(EntityKeys.type(key)) && Entities.this.responsible.test(key),
                    Entities.this.active, now, this.elapsed);
            this.status = this.backlog.status();
            if (!selected.isEmpty()) {
                // Wait, because the next poll would take a pending activation for a
                // failed one.
                CompletableFuture
                    .allOf(selected.stream()
                        .map((key) -> Entities.this.requests.apply(key).toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                    .get(ACTIVATION_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public void failed(Duration unpolled, String cause) {
            this.status = new AlarmStatus(unpolled, 0, cause).plus(this.backlog.status());
        }

    }

}
