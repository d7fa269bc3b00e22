package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.Role;
import io.processhub.restart.ExitReason;

/** The service to which every active replica connects, and which can refuse members. */
final class SimUpstream {

    private final Scheduler scheduler;

    private Duration buildTime = Duration.ZERO;

    private final List<Connection> connections = new ArrayList<>();

    private final Map<ChildKey, Instant> connectedAt = new HashMap<>();

    private Predicate<SimNode> refused = (_) -> false;

    private Predicate<SimNode> ignored = (_) -> false;

    private BiFunction<SimNode, ChildKey, Behavior> behaviors = (_, _) -> Behavior.WORKS;

    SimUpstream(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    record Connection(ChildKey key, Instant at) {
    }

    /** What a child does on a member, apart from the upstream's own faults. */
    enum Behavior {

        WORKS, THROWS, THROWS_AFTER_THREE_SECONDS, HANGS,

        /** It sends no heartbeat, and its timeout is an hour. */
        IDLE,

        /** It sends its first heartbeat after 45 s, and its timeout is an hour. */
        STARTS_SLOWLY,

        /** It ends 12 s after a request to stop, which exceeds its grace period. */
        STOPS_SLOWLY,

        IGNORES_STOP, HANGS_AND_IGNORES_STOP, CANNOT_EXPORT, DEFERS_MOVES

    }

    /** Set the behavior of the children that connect or stop from now on. */
    void behave(BiFunction<SimNode, ChildKey, Behavior> behavior) {
        this.behaviors = behavior;
    }

    Behavior behavior(SimNode node, ChildKey key) {
        return this.refused.test(node) ? Behavior.THROWS
                : this.ignored.test(node) ? Behavior.HANGS : this.behaviors.apply(node, key);
    }

    /** Fail the active replicas on some members, now and whenever they connect. */
    void refuse(List<SimNode> alive, Predicate<SimNode> members) {
        this.refused = members;
        for (SimNode node : alive) {
            node.children().replicas().forEach((key, claim) -> {
                if (claim.role() == Role.ACTIVE && members.test(node)) {
                    node.children().fail(key);
                }
            });
        }
    }

    /** Let the connections of some members hang from now on. */
    void ignore(Predicate<SimNode> members) {
        this.ignored = members;
    }

    /** Return whether a child does useful work on a member. */
    boolean serves(SimNode node, SimChild child) {
        boolean connecting = behavior(node, child.key()) == Behavior.STARTS_SLOWLY && this.scheduler.now()
            .isBefore(this.connectedAt.getOrDefault(child.key(), Instant.EPOCH).plusSeconds(45));
        return !connecting && !child.isHanging()
                && !List.of(Behavior.THROWS, Behavior.IDLE).contains(behavior(node, child.key()));
    }

    /** Let the constructors of children take some time, as if they connected. */
    void setBuildTime(Duration time) {
        this.buildTime = time;
    }

    Duration buildTime() {
        return this.buildTime;
    }

    void acceptAll() {
        this.refused = (_) -> false;
    }

    /** Record that a replica has begun to work in the active role. */
    void connect(SimNode node, SimChild child) {
        this.connections.add(new Connection(child.key(), this.scheduler.now()));
        this.connectedAt.put(child.key(), this.scheduler.now());
        Behavior behavior = behavior(node, child.key());
        if (this.ignored.test(node) || behavior == Behavior.HANGS || behavior == Behavior.HANGS_AND_IGNORES_STOP) {
            child.hang();
        }
        if (behavior == Behavior.THROWS || behavior == Behavior.THROWS_AFTER_THREE_SECONDS) {
            this.scheduler.after(Duration.ofMillis((behavior == Behavior.THROWS) ? 10 : 3000), () -> {
                if (!child.isStopping()) {
                    node.children().exit(child, new ExitReason.Failed("refused"));
                }
            });
        }
    }

    /** Return and forget the connections that have been recorded. */
    List<Connection> takeConnections() {
        List<Connection> taken = List.copyOf(this.connections);
        this.connections.clear();
        return taken;
    }

    /** Return the highest number of times that lie within one second. */
    static int peakPerSecond(List<Instant> times) {
        int peak = 0;
        for (int first = 0, last = 0; last < times.size(); last++) {
            while (!times.get(last).isBefore(times.get(first).plusSeconds(1))) {
                first++;
            }
            peak = Math.max(peak, last - first + 1);
        }
        return peak;
    }

}
