package io.processhub.internal.spring.metrics;

import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.feature.message.MessageEvent;
import io.processhub.internal.feature.message.MessageStalls;
import io.processhub.internal.feature.message.MessageWait.Cause;
import io.processhub.internal.member.health.Vitals;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.storage.state.CheckpointCounts;
import io.processhub.internal.storage.store.WriteMonitor;
import org.jspecify.annotations.Nullable;

/**
 * Binds the meters of one hub on this member, each tagged with {@code hub}. Meters are
 * tagged with a child's type but never with its ID.
 * <p>
 * To add a meter, register it in one of the {@code bind} methods. A meter that counts
 * events also needs a {@link #onEvent} overload here and a listener in
 * {@link MeteredHubs} that forwards the event. Add the meter to the table in
 * {@code docs/reference/actuator.md}, which {@code HubMetersClusterTest} checks.
 */
public final class HubMeters implements MeterBinder {

    private final String hubId;

    private final LocalHub hub;

    private final ChildCounts counts;

    private final LongAdder takeovers = new LongAdder();

    private final LongAdder conflicts = new LongAdder();

    private final LongAdder handedOver = new LongAdder();

    private final MoveTimes moveTimes = new MoveTimes();

    private final Map<String, LongAdder> restarts = new TreeMap<>();

    private final Map<ProcessHubEvent.HandoverOutcome, LongAdder> handovers = new EnumMap<>(
            ProcessHubEvent.HandoverOutcome.class);

    /**
     * Create the meters of a hub.
     * @param types the child types that this member knows; others are counted as {@code
     * unknown}
     */
    public HubMeters(String hubId, LocalHub hub, List<String> types) {
        this.hubId = hubId;
        this.hub = hub;
        Set<String> known = new TreeSet<>(types);
        this.counts = new ChildCounts(hub, known);
        known.forEach((type) -> this.restarts.put(type, new LongAdder()));
        this.restarts.put(ChildCounts.UNKNOWN, new LongAdder());
        for (ProcessHubEvent.HandoverOutcome outcome : ProcessHubEvent.HandoverOutcome.values()) {
            this.handovers.put(outcome, new LongAdder());
        }
    }

    /** Count an event that {@link MeteredHubs} has forwarded. */
    void onEvent(ProcessHubEvent event) {
        switch (event) {
            case ProcessHubEvent.ChildTakenOver _ -> this.takeovers.increment();
            case ProcessHubEvent.DuplicateResolved _ -> this.conflicts.increment();
            case ProcessHubEvent.HandoverDelivered handover -> {
                Objects.requireNonNull(this.handovers.get(handover.outcome())).increment();
                this.handedOver.add(handover.bytes());
            }
            case ProcessHubEvent.ChildMoved move when isPlannedArrival(move) -> this.moveTimes.onEvent(move);
            case ProcessHubEvent.ChildStarted start -> this.moveTimes.onEvent(start);
            case ProcessHubEvent.ChildRestarted restart -> countRestart(restart.key());
            default -> {
            }
        }
    }

    private boolean isPlannedArrival(ProcessHubEvent.ChildMoved move) {
        return move.reason() != ProcessHubEvent.MoveReason.TAKEOVER && !move.promoted()
                && move.to().equals(this.hub.localMember().id());
    }

    private void countRestart(ChildKey key) {
        String type = this.hub.registry().find(key).map(ChildRecord::spec).map(ChildSpec::type).orElse("");
        Objects.requireNonNull(this.restarts.get(this.counts.typeOf(type))).increment();
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Meters meters = new Meters(this.hub, registry, Tags.of("hub", this.hubId));
        bindCluster(meters);
        bindInternals(meters);
        this.hub.localMember()
            .application()
            .sources()
            .forEach((source) -> bindSource(meters.with("source", source), source));
        bindStates(meters);
        bindMessages(meters);
        this.restarts.forEach((type, count) -> bindType(meters.with("type", type), type, count));
    }

    private void bindCluster(Meters meters) {
        meters.gauge("processhub.members", (hub) -> hub.members().size(),
                "Members visible to this member, including itself");
        Gauge.builder("processhub.call.only", this.hub, (hub) -> hub.isCallOnly() ? 1 : 0)
            .description("1 if this member only calls, 0 if it is a worker")
            .tags(meters.tags())
            .register(meters.registry());
        meters.gauge("processhub.members.required", (hub) -> hub.quorum().required(),
                "Voters required for a quorum; 0 if no quorum is required");
        meters.gauge("processhub.quorum", (hub) -> (hub.isAlive() && hub.quorum().held()) ? 1 : 0,
                "1 if this member may run children, 0 if not");
        meters.gauge("processhub.arbiter", (hub) -> arbiter(hub.inspector().vitals()),
                "0 if this member's last request to the arbiter database failed, otherwise 1");
        meters.gauge("processhub.registry.size", (_) -> this.counts.get().size, "Children on all members");
        meters.gauge("processhub.registry.pending", (_) -> this.counts.get().pending,
                "Children that no member is currently eligible to run");
        meters.gauge("processhub.registry.paused", (_) -> this.counts.get().paused, "Paused children of the whole hub");
    }

    private static void bindSource(Meters meters, String source) {
        Function<LocalHub, SourceStatus> status = (
                hub) -> hub.inspector().sourceStatuses().getOrDefault(source, SourceStatus.NONE);
        meters.gauge("processhub.source.failures", (hub) -> status.apply(hub).failedPolls(),
                "Polls of the source that have failed in a row");
        meters.gauge("processhub.source.returned", (hub) -> status.apply(hub).returned(),
                "Children that the last successful poll returned");
        meters.gauge("processhub.source.rejected", (hub) -> status.apply(hub).rejected(),
                "Rows of that poll that could not be applied");
        meters.gauge("processhub.source.kept", (hub) -> status.apply(hub).kept(),
                "Children that are paused because the source omits them");
    }

    private void bindInternals(Meters meters) {
        meters.gauge("processhub.children.blocked", (hub) -> hub.monitor().blockedCount(),
                "Calls and callbacks of children that have not returned in time");
        for (String step : Vitals.STALL_STEPS) {
            meters.with("step", step)
                .gauge("processhub.children.stalled", (hub) -> hub.inspector().vitals().stalled().getOrDefault(step, 0),
                        "Children that should be running but have been stalled for 30 seconds");
        }
        meters.gauge("processhub.children.quarantined", (_) -> this.counts.get().quarantined,
                "Children parked on this member because they may have crashed other members");
        meters.gauge("processhub.children.failing", (_) -> this.counts.get().failing,
                "Children that keep failing on this member, or whose standby is parked here");
        meters.gauge("processhub.entities.active", (hub) -> hub.inspector().activeEntities(),
                "Entities that are active on this member");
        meters.gauge("processhub.memory.pressure", (hub) -> hub.inspector().memory().pressure(),
                "Use of the memory budget for entities and states; 1 means that it is full");
        meters.counter("processhub.registry.repairs", this.hub, (hub) -> hub.inspector().vitals().repairs(),
                "Records that differed between this member's view and the registry map and were repaired");
        meters.counter("processhub.takeover", this.takeovers, LongAdder::sum,
                "Children that this member has taken over from lost members");
        meters.counter("processhub.conflicts", this.conflicts, LongAdder::sum,
                "Children stopped on this member because another claim is valid");
        meters.time("processhub.loop.lag", (hub) -> hub.inspector().vitals().loopLag(),
                "Longest recent delay before the hub processed an event");
        if (this.hub.inspector().vitals().leaseRemaining() != null) {
            meters.time("processhub.lease.remaining", (hub) -> hub.inspector().vitals().leaseRemaining(),
                    "Time for which children may continue to run without a lease renewal");
        }
    }

    private void bindStates(Meters meters) {
        this.handovers.forEach((outcome, count) -> meters.with("outcome", name(outcome))
            .counter("processhub.handover", count, LongAdder::sum,
                    "State handovers attempted for children of this member"));
        FunctionCounter.builder("processhub.handover.size", this.handedOver, LongAdder::sum)
            .description("Total size of the states handed over")
            .tags(meters.tags())
            .baseUnit("bytes")
            .register(meters.registry());
        meters.timer("processhub.migration", this.moveTimes, MoveTimes::arrived, MoveTimes::nanos,
                "Planned moves to this member, timed from the new claim until the child runs");
        checkpoints(meters.with("outcome", "written"), CheckpointCounts::written);
        checkpoints(meters.with("outcome", "refused"), CheckpointCounts::refused);
        checkpoints(meters.with("outcome", "failed"), CheckpointCounts::failed);
        losses(meters.with("cause", "no-copy"), CheckpointCounts::missing);
        losses(meters.with("cause", "conflict"), CheckpointCounts::conflicts);
        writes(meters.with("outcome", "succeeded"), WriteMonitor.Status::succeeded);
        writes(meters.with("outcome", "failed"), WriteMonitor.Status::failed);
        meters.time("processhub.store.pending", (hub) -> hub.inspector().vitals().writes().pending(),
                "Age of the oldest unfinished write to the durable store");
        meters.time("processhub.alarms.overdue",
                (hub) -> hub.isAlive() ? hub.inspector().vitals().alarms().overdue() : null,
                "Time for which the oldest due alarm has waited for its first attempt");
        meters.gauge("processhub.alarms.failing", (hub) -> hub.inspector().vitals().alarms().failing(),
                "Due alarms whose last attempt failed");
    }

    private void bindMessages(Meters meters) {
        for (MessageEvent event : MessageEvent.values()) {
            meters.with("outcome", name(event))
                .counter("processhub.messages.attempts", this.hub, (hub) -> hub.messages().count(event).doubleValue(),
                        "Attempts of this member to deliver stored messages");
        }
        for (String limit : this.hub.messages().limits().configuredNames()) {
            bindLimit(meters.with("limit", limit), limit);
        }
        for (Cause cause : EnumSet.complementOf(EnumSet.of(Cause.TIME, Cause.ENDED))) {
            meters.with("cause", name(cause))
                .gauge("processhub.messages.waiting",
                        (hub) -> Optional.ofNullable(hub.messages().stalls().waiting().get(cause))
                            .map(MessageStalls.Waiting::count)
                            .orElse(0),
                        "Oldest due messages of the whole hub by what they are waiting for");
        }
        meters.gauge("processhub.messages.due", (hub) -> hub.inspector().vitals().messages().due(),
                "Due messages of the whole hub that await delivery");
        meters.gauge("processhub.messages.dead", (hub) -> hub.inspector().vitals().messages().dead(),
                "Dead letters of the whole hub that await an operator");
        meters.time("processhub.messages.overdue",
                (hub) -> hub.isAlive() ? hub.inspector().vitals().messages().overdue() : null,
                "Time for which a message of the whole hub could have started and has not");
        meters.time("processhub.messages.oldest",
                (hub) -> hub.isAlive() ? hub.inspector().vitals().messages().age() : null,
                "Time for which the oldest due message of the whole hub has waited");
    }

    private void bindLimit(Meters meters, String limit) {
        meters.gauge("processhub.messages.limit.due", (hub) -> hub.messages().limits().status(limit).due(),
                "Due messages of the whole hub behind a limit");
        meters.time(
                "processhub.messages.limit.overdue", (hub) -> hub.isAlive()
                        ? Duration.ofSeconds(hub.messages().limits().status(limit).oldestSeconds()) : null,
                "Time for which the oldest due message behind a limit has waited");
    }

    private void writes(Meters meters, Function<WriteMonitor.Status, WriteMonitor.Totals> totals) {
        meters.timer("processhub.store.writes", this.hub,
                (hub) -> totals.apply(hub.inspector().vitals().writes()).count(),
                (hub) -> totals.apply(hub.inspector().vitals().writes()).nanos(),
                "Batches that this member has written to the durable store");
    }

    private void checkpoints(Meters meters, ToDoubleFunction<CheckpointCounts> count) {
        meters.counter("processhub.checkpoints", this.hub, (hub) -> count.applyAsDouble(hub.inspector().checkpoints()),
                "Checkpoints of this member's children");
    }

    private void losses(Meters meters, ToDoubleFunction<CheckpointCounts> count) {
        meters.counter("processhub.state.lost", this.hub, (hub) -> count.applyAsDouble(hub.inspector().checkpoints()),
                "Losses of stored state that this member detected");
    }

    private void bindType(Meters meters, String type, LongAdder count) {
        meters.counter("processhub.child.restarts", count, LongAdder::sum, "Restarts of children on this member");
        for (Claim.State state : Claim.State.values()) {
            for (Role role : Role.values()) {
                ChildCounts.Kind kind = new ChildCounts.Kind(type, state, role);
                Gauge.builder("processhub.children", this.counts, (counted) -> counted.get().of(kind))
                    .description("Children for which this member holds a claim")
                    .tags(meters.tags().and("state", name(state), "role", name(role)))
                    .register(meters.registry());
            }
        }
    }

    private static double arbiter(Vitals vitals) {
        return !vitals.arbitrated() ? Double.NaN : (vitals.arbiterFailure() == null) ? 1 : 0;
    }

    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Registers meters that have the same tags. */
    private static final class Meters {

        private final LocalHub hub;

        private final MeterRegistry registry;

        private final Tags tags;

        Meters(LocalHub hub, MeterRegistry registry, Tags tags) {
            this.hub = hub;
            this.registry = registry;
            this.tags = tags;
        }

        MeterRegistry registry() {
            return this.registry;
        }

        Tags tags() {
            return this.tags;
        }

        Meters with(String tag, String value) {
            return new Meters(this.hub, this.registry, this.tags.and(tag, value));
        }

        /**
         * Register a gauge that reports {@code NaN} while the hub is deliberately stopped
         * or drained, so that it triggers no alert.
         */
        void gauge(String name, ToDoubleFunction<LocalHub> value, String description) {
            ToDoubleFunction<LocalHub> unlessStopped = (hub) -> (hub.isAlive() || hub.endedBecause().isPresent())
                    ? value.applyAsDouble(hub) : Double.NaN;
            Gauge.builder(name, this.hub, unlessStopped)
                .description(description)
                .tags(this.tags)
                .register(this.registry);
        }

        void time(String name, Function<LocalHub, @Nullable Duration> value, String description) {
            TimeGauge.builder(name, this.hub, TimeUnit.NANOSECONDS, (hub) -> nanos(value.apply(hub)))
                .description(description)
                .tags(this.tags)
                .register(this.registry);
        }

        <T> void counter(String name, T counted, ToDoubleFunction<T> value, String description) {
            FunctionCounter.builder(name, counted, value)
                .description(description)
                .tags(this.tags)
                .register(this.registry);
        }

        <T> void timer(String name, T timed, ToLongFunction<T> count, ToDoubleFunction<T> nanos, String description) {
            FunctionTimer.builder(name, timed, count, nanos, TimeUnit.NANOSECONDS)
                .description(description)
                .tags(this.tags)
                .register(this.registry);
        }

        private static double nanos(@Nullable Duration duration) {
            return (duration == null) ? Double.NaN : duration.toNanos();
        }

    }

}
