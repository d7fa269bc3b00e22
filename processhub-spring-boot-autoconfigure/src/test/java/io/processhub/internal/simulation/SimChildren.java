package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.restart.HeartbeatTimer;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/** Simulates the runtime that starts, runs and stops the children of one member. */
final class SimChildren {

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final SimNode node;

    private final Map<ChildKey, SimChild> children = new TreeMap<>();

    private final Map<ChildKey, Instant> limits = new TreeMap<>();

    /** The writers that an ended entity left with an unwritten state. */
    private final Map<ChildKey, SimStateWriter> retainedWriters = new TreeMap<>();

    private long changes;

    SimChildren(Simulation simulation, Scheduler scheduler, SimNode node) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.node = node;
    }

    @Nullable SimChild find(ChildKey key) {
        return this.children.get(key);
    }

    boolean isEmpty() {
        return this.children.isEmpty();
    }

    void clear() {
        this.children.clear();
    }

    /**
     * Visit the children in the active role that have no deadline or whose deadline has
     * not passed.
     */
    void forEachActive(Predicate<Instant> isAhead, BiConsumer<ChildKey, Long> consumer) {
        this.children.forEach((key, child) -> {
            if (!child.isStopping() && !child.isRetiring() && child.claim().role() == Role.ACTIVE
                    && (this.limits.isEmpty() || isAhead.test(limitOf(key)))) {
                consumer.accept(key, child.epoch());
            }
        });
    }

    /** Return a counter that increases whenever a child starts or its claim changes. */
    long changes() {
        return this.changes;
    }

    /** Return the children that have a thread on this member, with their epochs. */
    Map<ChildKey, Long> running() {
        Map<ChildKey, Long> running = new TreeMap<>();
        this.children.forEach((key, child) -> running.put(key, child.epoch()));
        return running;
    }

    /** Return the arguments with which each child was started. */
    Map<ChildKey, Object> args() {
        Map<ChildKey, Object> args = new TreeMap<>();
        this.children.forEach((key, child) -> args.put(key, child.args()));
        return args;
    }

    /** Return whether a child has been asked to pause for a handover. */
    boolean isFreezing(ChildKey key) {
        SimChild child = this.children.get(key);
        return child != null && child.isFreezing();
    }

    /** Return whether a child runs only until its successor has started. */
    boolean isRetiring(ChildKey key) {
        SimChild child = this.children.get(key);
        return child != null && child.isRetiring();
    }

    /** Return the claim of each running child. */
    Map<ChildKey, Claim> replicas() {
        Map<ChildKey, Claim> replicas = new TreeMap<>();
        this.children.forEach((key, child) -> replicas.put(key, child.claim()));
        return replicas;
    }

    /** Return whether any child is running that has not been asked to stop. */
    boolean isWorking() {
        return this.children.values().stream().anyMatch((child) -> !child.isStopping());
    }

    void limit(Effect.Limit limit) {
        if (limit.until() == null) {
            this.limits.remove(limit.key());
        }
        else {
            this.limits.put(limit.key(), limit.until());
        }
    }

    Map<ChildKey, SimStateWriter> retainedWriters() {
        return this.retainedWriters;
    }

    Instant limitOf(ChildKey key) {
        return this.limits.getOrDefault(this.node.ranges().hosts(key) ? EntityRanges.of(key) : key, Instant.MAX);
    }

    /** Record that another member may take the child from now on. */
    void retire(ChildKey key) {
        SimChild child = this.children.get(key);
        if (child != null && !child.isStopping()) {
            child.retire();
        }
    }

    void prepare(Effect.PrepareChild prepare) {
        if (hangsInConstructor(prepare.spec().key())) {
            return;
        }
        String failure = this.simulation.setup().doesPreparationFail() ? "its constructor failed" : null;
        this.scheduler.after(this.scheduler.millis(0, 50),
                () -> this.node.signal(new CoordinatorInput.ChildPrepared(prepare.spec().key(), failure)));
    }

    void start(Effect.StartChild start) {
        SimChild child = new SimChild(start);
        this.simulation.starts().add(this.scheduler.now());
        this.changes++;
        this.simulation.trace(child.key(), this.node.name(), "starts " + child);
        this.limits.remove(child.key());
        SimChild old = this.children.put(child.key(), child);
        if (old != null && this.simulation.bug() == null) {
            throw new AssertionError(this.node.name() + " started " + child.key() + " twice");
        }
        if (EntityRanges.isRange(child.key())) {
            this.node.ranges().start(child, start);
        }
        else if (EntityKeys.isEntity(child.key())) {
            child.activate(new SimEntity(this.simulation, this.node, child));
        }
        else if (!hangsInConstructor(child.key())) {
            child.sendHeartbeats(this.simulation.setup().newHeartbeatTimer());
            this.scheduler.after(this.scheduler.millis(0, 50).plus(this.simulation.upstream().buildTime()),
                    () -> up(child));
        }
    }

    private boolean hangsInConstructor(ChildKey key) {
        return this.simulation.upstream().behavior(this.node, key) == SimUpstream.Behavior.HANGS_IN_CONSTRUCTOR;
    }

    private void up(SimChild child) {
        if (isCurrent(child) && !child.isStopping() && this.simulation.setup().isStartFailing()) {
            exit(child, new ExitReason.Failed("cannot be built"));
        }
        else if (isCurrent(child)) {
            child.up(open(child));
            if (hasState(child)) {
                this.simulation.stateCheck().continued(child, this.node);
            }
            this.node.signal(new CoordinatorInput.ChildUp(child.key(), child.startEpoch(), child.incarnation(),
                    (child.heartbeats() != null) ? this.simulation.setup().heartbeatTimeout() : null));
            if (child.isActive()) {
                this.simulation.upstream().connect(this.node, child);
            }
            work(child);
        }
    }

    /** Load the latest state. A standby does not fence the active replica. */
    private long open(SimChild child) {
        if (!hasState(child)) {
            return this.node.side().states().peek(child.key());
        }
        SimStates.Writer writer = this.node.side()
            .states()
            .open(new StateClaim(child.key(), child.startId(), child.epoch(),
                    new Lineage(this.scheduler.now().toEpochMilli(), 0, this.node.name().hashCode(), 1,
                            this.simulation.setup().isQuorate())
                        .startedAs(child.isResumed(), child.stoppedAt()),
                    this.simulation.childTable() != null, StateCopy.Write.NONE));
        child.writeWith(writer);
        boolean oneStart = this.simulation.setup().isQuorate() || this.simulation.childTable() != null;
        if (oneStart && writer.inherited()) {
            throw new AssertionError(child + " has inherited the state of another start");
        }
        if (!oneStart && writer.reportedLoss() && !child.isResumed()
                && this.simulation.exemptions().isExempt(child.key())) {
            // While a record is lost, a repeated start request counts as a new start.
            this.simulation.stateCheck().replacedBy(child);
        }
        return writer.count();
    }

    /**
     * Return whether the child persists state, which only the single active replica does.
     */
    private boolean hasState(SimChild child) {
        return this.simulation.setup().hasOneActive() && child.isActive();
    }

    private void work(SimChild child) {
        Duration step = this.scheduler.millis(20, 400);
        this.scheduler.after(step, () -> {
            if (isCurrent(child)) {
                if (!this.node.isPaused()) {
                    child.work();
                    checkpoint(child);
                    sendOrMissHeartbeat(child, step);
                }
                work(child);
            }
        });
    }

    private void sendOrMissHeartbeat(SimChild child, Duration step) {
        HeartbeatTimer timer = child.heartbeats();
        if (timer == null || !child.isActive() || !child.isUp() || child.isStopping() || child.hasTimedOut()
                || !this.node.hasLease(child.key())) {
            return;
        }
        if (this.simulation.upstream().serves(this.node, child) && this.simulation.upstream().takeHeartbeat(child)
                && timer.beat(this.scheduler.now().toEpochMilli())) {
            this.node.signal(heartbeats(child, false));
        }
        if (timer.advance(step.toNanos(), () -> this.node.signal(heartbeats(child, true)))
                && !List.of(SimUpstream.Behavior.IDLE, SimUpstream.Behavior.STARTS_SLOWLY).contains(behavior(child))) {
            assertThat(child.isHanging()).as("%s has timed out, and hangs", child).isTrue();
            child.timeOut();
            this.node.signal(new CoordinatorInput.ChildFenced(child.key(), child.startEpoch(), child.incarnation()));
        }
    }

    private static CoordinatorInput heartbeats(SimChild child, boolean quiet) {
        return new CoordinatorInput.Heartbeats(child.key(), child.startEpoch(), child.incarnation(), quiet);
    }

    private SimUpstream.Behavior behavior(SimChild child) {
        return this.simulation.upstream().behavior(this.node, child.key());
    }

    /** Occasionally save a checkpoint, after a delay. */
    private void checkpoint(SimChild child) {
        if (child.isUp() && hasState(child) && this.scheduler.chance(0.3)) {
            this.scheduler.after(this.scheduler.millis(0, 50), () -> saveCheckpoint(child));
        }
    }

    /**
     * Save a checkpoint. The store acknowledges it only if no later claim has opened the
     * state.
     */
    private void saveCheckpoint(SimChild child) {
        if (isCurrent(child) && !this.node.isPaused() && child.isUp() && hasState(child)
                && save(child, child.count())) {
            this.simulation.stateCheck().acknowledged(child, this.node.side());
        }
    }

    void follow(Effect.ChangeClaim change) {
        SimChild child = this.children.get(change.key());
        if (child != null && child.is(change.epoch(), change.incarnation())) {
            this.simulation.trace(change.key(), this.node.name(), "follows " + change.claim());
            boolean standsBy = !child.isActive() && child.isUp();
            if (!child.isActive() && change.claim().role() == Role.ACTIVE) {
                this.simulation.starts().add(this.scheduler.now());
            }
            child.follow(change.claim());
            if (!EntityRanges.isRange(change.key())) {
                this.limits.remove(change.key());
            }
            this.changes++;
            if (standsBy && hasState(child)) {
                child.awaitState();
                this.scheduler.after(this.scheduler.millis(0, 50), () -> promote(child, change.claim()));
            }
        }
    }

    /** Load the latest state, before which a promoted replica does no work. */
    private void promote(SimChild child, Claim claim) {
        if (isCurrent(child) && child.claim() == claim) {
            long newest = open(child);
            child.up((this.simulation.bug() == Bug.PROMOTED_FROM_MEMORY) ? child.count() : newest);
            this.simulation.stateCheck().promoted(child, this.node);
            this.simulation.upstream().connect(this.node, child);
        }
    }

    boolean isCurrent(SimChild child) {
        return this.node.isAlive() && this.children.get(child.key()) == child;
    }

    boolean save(SimChild child, long count) {
        SimStates states = this.node.side().states();
        SimStates.Writer writer = child.writer();
        SimChildTable table = this.simulation.childTable();
        if (!this.node.isAlive() || writer == null || table != null && table.hasEnded(child)) {
            return false;
        }
        boolean saved = states.save(writer, count, this.scheduler.now());
        if (!saved && !this.simulation.setup().isQuorate() && states.wonMerge(writer, count)) {
            this.simulation.stateCheck().acknowledged(child, this.node.side());
        }
        return saved;
    }

    void stop(Effect.StopChild stop) {
        SimChild child = this.children.get(stop.key());
        if (child == null || !child.is(stop.epoch(), stop.incarnation())) {
            return;
        }
        child.stop();
        this.simulation.trace(stop.key(), this.node.name(), "stops " + child);
        SimEntity entity = child.entity();
        if (entity != null) {
            entity.stop();
            return;
        }
        int longest = this.simulation.setup().isChildDifficult(0.02) ? 9000 : 100;
        boolean ignores = ignoresStop(child);
        if (longest > 5000 || ignores) {
            this.scheduler.after(Duration.ofSeconds(5), () -> {
                if (isCurrent(child)) {
                    this.node
                        .signal(new CoordinatorInput.ChildStuck(stop.key(), stop.epoch(), stop.incarnation(), "stack"));
                }
            });
        }
        if (this.simulation.bug() == Bug.RELEASED_BEFORE_STOPPED) {
            this.scheduler.after(this.scheduler.millis(0, 20), () -> report(child, new ExitReason.Stopped()));
        }
        if (!ignores) {
            this.scheduler.after(this.scheduler.millis(0, longest), () -> end(child));
        }
        else if (behavior(child) == SimUpstream.Behavior.STOPS_SLOWLY) {
            this.scheduler.after(Duration.ofSeconds(12), () -> end(child));
        }
    }

    boolean ignoresStop(SimChild child) {
        return List
            .of(SimUpstream.Behavior.STOPS_SLOWLY, SimUpstream.Behavior.IGNORES_STOP,
                    SimUpstream.Behavior.HANGS_AND_IGNORES_STOP)
            .contains(behavior(child));
    }

    /** Save a final checkpoint before the exit is reported. */
    private void end(SimChild child) {
        saveCheckpoint(child);
        exit(child, child.hasTimedOut() ? new ExitReason.Failed("no heartbeat") : new ExitReason.Stopped());
    }

    /** Make a running child fail. */
    void fail(ChildKey key) {
        SimChild child = this.children.get(key);
        if (child != null && !child.isStopping() && !this.node.isPaused()) {
            exit(child, new ExitReason.Failed("boom"));
        }
    }

    void exit(SimChild child, ExitReason reason) {
        if (!isCurrent(child)) {
            return;
        }
        if (this.node.isPaused()) {
            this.scheduler.after(this.scheduler.millis(50, 100), () -> exit(child, reason));
            return;
        }
        this.children.remove(child.key());
        this.simulation.upstream().disconnect(child);
        this.simulation.trace(child.key(), this.node.name(), "ended " + child);
        report(child, reason);
    }

    private void report(SimChild child, ExitReason reason) {
        this.node
            .signal(new CoordinatorInput.ChildExited(child.key(), child.startEpoch(), child.incarnation(), reason));
        if (this.simulation.bug() == Bug.STALE_EXIT) {
            this.scheduler.after(this.scheduler.millis(100, 3000), () -> {
                SimChild now = this.children.get(child.key());
                if (now != null) {
                    this.node.signal(
                            new CoordinatorInput.ChildExited(child.key(), now.startEpoch(), now.incarnation(), reason));
                }
            });
        }
    }

}
