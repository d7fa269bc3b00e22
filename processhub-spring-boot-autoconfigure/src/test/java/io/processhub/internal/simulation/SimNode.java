package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.MergePreference;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.feature.range.RangeRules;
import io.processhub.support.Footprint;
import org.jspecify.annotations.Nullable;

/**
 * A simulated member: a real coordinator and registry view, with a simulated runtime that
 * executes the coordinator's effects.
 */
final class SimNode {

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final SimClock clock;

    private final String name;

    private final String place;

    private String address;

    private Side side;

    private final RegistryView view = new RegistryView();

    private final HubCoordinator coordinator;

    private final Member self;

    private final SimChildren children;

    private final SimRanges ranges;

    private final SimHandover handover;

    private final SimWork work;

    private final SimMapCalls mapCalls;

    private final Deque<CoordinatorInput> held = new ArrayDeque<>();

    /** The children that its lease requests reserve at the voters. */
    private final Set<ChildKey> grants = new TreeSet<>();

    private boolean alive = true;

    private boolean paused;

    private boolean withoutHub;

    private boolean leaving;

    private MergePreference preference = MergePreference.NONE;

    private Instant nextTick = Instant.MAX;

    private Instant leaseEnd = Instant.MIN;

    private final List<String> moveResults = new ArrayList<>();

    private LongSummaryStatistics steps = new LongSummaryStatistics();

    /**
     * Create a member.
     * @param place its listen address, which a restarted member reuses
     */
    SimNode(Simulation simulation, Side side, String name, String place, HubSettings settings) {
        this.simulation = simulation;
        this.scheduler = simulation.scheduler();
        this.clock = simulation.setup().newClock();
        this.side = side;
        this.name = name;
        this.place = place;
        this.address = name;
        this.self = new Member(new MemberId(name), "", place, 1, simulation.labels(place), Member.Status.UP,
                Member.Application.UNKNOWN, place)
            .withApplication(simulation.setup().application());
        this.coordinator = new HubCoordinator(settings, this.self, this.view, (kind) -> true, 0);
        this.children = new SimChildren(simulation, this.scheduler, this);
        this.ranges = new SimRanges(simulation, this,
                new RangeRules(this.self.id(), this.view, this.coordinator::members));
        this.handover = new SimHandover(simulation, this.scheduler, this, this.children);
        this.work = new SimWork(simulation, this);
        this.mapCalls = new SimMapCalls(simulation, this.scheduler, this);
    }

    /** Return the address to which messages are sent, which changes with each merge. */
    String address() {
        return this.address;
    }

    Side side() {
        return this.side;
    }

    void joins(Side side, String address) {
        this.side = side;
        this.address = address;
    }

    String name() {
        return this.name;
    }

    String place() {
        return this.place;
    }

    MemberId id() {
        return this.self.id();
    }

    /**
     * Permanently stop the hub on this node. The node continues to hold map partitions.
     */
    void dismissHub() {
        this.withoutHub = true;
        this.children.clear();
    }

    boolean isWithoutHub() {
        return this.withoutHub;
    }

    /**
     * Return and reset the statistics of the coordinator's {@link WorkCounter} per input.
     */
    LongSummaryStatistics takeSteps() {
        LongSummaryStatistics taken = this.steps;
        this.steps = new LongSummaryStatistics();
        return taken;
    }

    /** Return the number of entries that the coordinator retains, by field. */
    Map<String, Integer> footprint() {
        return Footprint.of(this.coordinator);
    }

    /** Return the coordinator's fields, including the view, that have one of the keys. */
    Set<String> retaining(List<ChildKey> keys) {
        return Footprint.fieldsWith(this.coordinator, keys);
    }

    /** Return a counter that increases whenever a child starts or its claim changes. */
    long changes() {
        return this.children.changes();
    }

    boolean isAlive() {
        return this.alive;
    }

    boolean isPaused() {
        return this.paused;
    }

    SimChildren children() {
        return this.children;
    }

    SimRanges ranges() {
        return this.ranges;
    }

    RegistryView view() {
        return this.view;
    }

    List<Member> members() {
        return this.coordinator.members();
    }

    /** Return the children that have a thread on this member, with their epochs. */
    Map<ChildKey, Long> running() {
        return this.children.running();
    }

    /**
     * Return the failure message of each completed move request, or {@code "null"} for a
     * success.
     */
    List<String> moveResults() {
        return this.moveResults;
    }

    Set<ChildKey> grants() {
        return this.grants;
    }

    int freedClaims() {
        return this.mapCalls.freedClaims();
    }

    int lostMapCalls() {
        return this.mapCalls.lostCalls();
    }

    /** Return whether it has shown that it can do the work of the others. */
    boolean isProven() {
        return objection() == null;
    }

    @Nullable String objection() {
        ProbationStatus status = this.coordinator.probation();
        return (status != null) ? status.describe() : null;
    }

    /** Return why this member believes that another one is not proven. */
    @Nullable ProbationStatus probationOf(SimNode other) {
        return this.coordinator.probations().get(other.id());
    }

    boolean isRedistributing() {
        return this.coordinator.isRedistributing();
    }

    boolean isCutOff() {
        return this.coordinator.restrictions().cutOff();
    }

    Quorum quorum() {
        return this.coordinator.quorum();
    }

    void onReceived(SimNode from, Message message) {
        this.simulation.voterSets().onReceived(this, message);
        this.simulation.traceMessage(from.name() + " to " + this.name, message);
    }

    void signal(CoordinatorInput signal) {
        if (this.alive && !this.ranges.intercept(signal)) {
            signalCoordinator(signal);
        }
    }

    void signalCoordinator(CoordinatorInput signal) {
        if (!this.alive || this.withoutHub) {
            return;
        }
        if (this.paused) {
            this.held.add(signal);
            return;
        }
        long before = WorkCounter.done();
        List<Effect> effects = this.coordinator.on(List.of(signal), this.clock.now(), Outbox.BATCH.get());
        this.steps.accept(WorkCounter.done() - before);
        perform(effects);
    }

    private void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            if (!this.ranges.intercept(effect)) {
                perform(effect);
            }
        }
        Instant next = this.coordinator.nextTick();
        if (next.isBefore(this.nextTick) || !this.nextTick.isAfter(this.clock.now())) {
            this.nextTick = next;
            this.scheduler.at(this.clock.when(next), this::tick);
        }
        List<CoordinatorInput> idle = this.work.takeEnded();
        if (!idle.isEmpty()) {
            perform(this.coordinator.on(idle, this.clock.now(), Outbox.BATCH.get()));
        }
    }

    SimWork work() {
        return this.work;
    }

    private void tick() {
        if (!this.clock.now().isBefore(this.nextTick)) {
            this.nextTick = Instant.MAX;
            signal(new CoordinatorInput.Tick());
        }
    }

    /**
     * Return the children that have the active role and a valid lease, with their epochs.
     */
    Map<ChildKey, Long> active() {
        Map<ChildKey, Long> active = new TreeMap<>();
        forEachActive(active::put);
        return active;
    }

    /** Visit each {@link #active()} child with its epoch. */
    void forEachActive(BiConsumer<ChildKey, Long> consumer) {
        if (this.children.isEmpty() || !this.alive || !isBefore(this.leaseEnd)) {
            return;
        }
        this.children.forEachActive(this::isBefore, consumer);
    }

    /**
     * Return the remaining lease time by this member's clock, which is negative after
     * expiry.
     */
    Duration leaseLeft() {
        return Duration.between(this.clock.now(), this.leaseEnd);
    }

    /** Return whether a child may work, which under a quorum strategy needs a lease. */
    boolean hasLease(ChildKey key) {
        return !this.simulation.setup().isQuorate() || isBefore(this.leaseEnd) && isBefore(this.children.limitOf(key));
    }

    /** Return the time by this member's clock. */
    Instant now() {
        return this.clock.now();
    }

    /** Run an action on this member after a delay and any pause, unless it has died. */
    void later(Duration delay, Runnable action) {
        this.scheduler.after(delay, () -> {
            if (this.alive && this.paused) {
                later(this.scheduler.millis(50, 100), action);
            }
            else if (this.alive) {
                action.run();
            }
        });
    }

    private boolean isBefore(Instant end) {
        return this.clock.now().isBefore(end);
    }

    MergePreference preference() {
        return this.preference;
    }

    /** Return whether it has died without beginning to leave. */
    boolean hasCrashed() {
        return !this.alive && !this.leaving;
    }

    boolean isStaying() {
        return this.alive && !this.leaving;
    }

    void drain() {
        this.leaving = true;
        signal(new CoordinatorInput.Drain(false));
    }

    void cordon(boolean on) {
        signal(new CoordinatorInput.Cordon(on));
    }

    void pause(Duration duration) {
        this.paused = true;
        this.scheduler.after(duration, () -> resume(duration));
    }

    /** Pause until {@link #resume} is called. */
    void pause() {
        this.paused = true;
    }

    void resume(Duration pause) {
        this.paused = false;
        if (this.alive) {
            List<CoordinatorInput> signals = new ArrayList<>(this.held);
            this.held.clear();
            if (pause.toSeconds() >= 4) {
                signals.addFirst(new CoordinatorInput.Resumed());
            }
            signals.add(new CoordinatorInput.Tick());
            perform(this.coordinator.on(signals, this.clock.now(), Outbox.BATCH.get()));
        }
    }

    void crash() {
        this.alive = false;
        this.children.clear();
    }

    void perform(Effect effect) {
        switch (effect) {
            case Effect.CallMap call -> this.mapCalls.call(call);
            case Effect.ScanMap scan -> this.mapCalls.scan(scan);
            case Effect.CallArbiter question -> this.simulation.arbiter().query(this, question);
            case Effect.ReadArbiter _ -> this.simulation.arbiter().read(this);
            case Effect.Send send -> send(send);
            case Effect.PrepareChild prepare -> this.children.prepare(prepare);
            case Effect.DiscardPrepared _ -> {
            }
            case Effect.StartChild start -> this.children.start(start);
            case Effect.AwaitWork await -> this.work.await(await);
            case Effect.ResumeWork resume -> {
                if (!resume.stays()) {
                    this.work.moves(resume.key());
                }
                this.work.resume(resume);
            }
            case Effect.FreezeChild freeze -> {
                this.work.moves(freeze.key());
                this.handover.freeze(freeze);
            }
            case Effect.OfferState _ -> {
                // Merging two states is up to the child and is not simulated.
            }
            case Effect.StopChild stop -> {
                if (stop.orderly()) {
                    this.work.moves(stop.key());
                }
                this.children.stop(stop);
            }
            case Effect.ChangeClaim change -> this.children.follow(change);
            case Effect.Renewed renewed -> this.leaseEnd = renewed.until();
            case Effect.Limit limit -> this.children.limit(limit);
            case Effect.CompleteStart start -> this.simulation.client().started(start.request(), start.result());
            case Effect.CompleteStop stop when stop.request() < 0 -> {
                // The hub itself has requested this stop.
            }
            case Effect.CompleteStop stop -> this.simulation.client().stopped(stop.request(), stop.result());
            case Effect.CompleteUpdate update ->
                this.simulation.client().changed(update.request(), update.result(), this.view);
            case Effect.CompleteMove move -> this.moveResults.add(String.valueOf(move.failure()));
            case Effect.LogInfo _, Effect.RecordExit _ -> {
            }
            case Effect.LogWarning warning -> this.simulation.note(this.name + ": " + warning.what());
            case Effect.RemoveNode remove -> this.simulation.sides().remove(this, remove.node());
            case Effect.ForgetNode forget -> this.simulation.sides().forget(this, forget.node());
            case Effect.SetMergePreference merge -> this.preference = merge.preference();
            case Effect.LogFailure report -> this.simulation.reported(report);
            case Effect.PublishEvent told -> traceEvent(told.event());
            case Effect.ContinueWork _ ->
                this.scheduler.after(Duration.ofMillis(1), () -> signal(new CoordinatorInput.Tick()));
            case Effect.Drained _ -> this.scheduler.after(this.scheduler.millis(1, 300), () -> leave());
        }
    }

    private void send(Effect.Send send) {
        if (send.message() instanceof Message.MoveChild || send.message() instanceof Message.PinChild) {
            this.simulation.settling().onManualMove();
        }
        else if (send.message() instanceof VotingMessage.GrantRequest request && !request.holder().equals(id())) {
            request.grants().keySet().forEach(this.children::retire);
        }
        else if (send.message() instanceof VotingMessage.LeaseRequest request) {
            if (request.base() < 0) {
                this.grants.clear();
            }
            request.changes().forEach((key, epoch) -> {
                if (epoch == 0) {
                    this.grants.remove(key);
                }
                else {
                    this.grants.add(key);
                }
            });
        }
        this.simulation.network().send(this, send.node(), send.message());
    }

    private void traceEvent(ProcessHubEvent event) {
        if (event instanceof ProcessHubEvent.QuorumLost || event instanceof ProcessHubEvent.QuorumRegained) {
            this.simulation.note(this.name + ": " + event);
        }
    }

    /** Leave at once. No child may be running. */
    void leave() {
        if (this.alive) {
            Duration delay = this.coordinator.finalRequestDelay();
            if (delay.isZero()) {
                releaseArbiter(null);
            }
            else {
                this.simulation.scheduler().after(delay, () -> releaseArbiter(null));
            }
            this.simulation.left(this);
        }
    }

    private void releaseArbiter(@Nullable ArbiterRecord previous) {
        Effect.CallArbiter request = this.coordinator.finalRequest(previous);
        if (request != null) {
            this.simulation.arbiter().query(this, request, (response) -> {
                ArbiterRecord current = response.arbiterRecord();
                if (current != null && current.number() != request.number()) {
                    releaseArbiter(current);
                }
            });
        }
    }

    /** Return the member that should run an entity according to this one, if any. */
    Optional<MemberId> ownerOf(ChildKey entity) {
        return this.coordinator.effectiveSettings()
            .strategies()
            .distribution()
            .owners(List.of(EntityKeys.spec(entity)), this.coordinator.acceptingMembers(), 1)
            .getOrDefault(entity, List.of())
            .stream()
            .map(Member::id)
            .findFirst();
    }

}
