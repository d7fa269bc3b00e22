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
import org.jspecify.annotations.Nullable;

/** The service to which every active replica connects, and which can refuse members. */
final class SimUpstream {

    private final Scheduler scheduler;

    private Duration buildTime = Duration.ZERO;

    private Duration handshakeTime = Duration.ZERO;

    private final List<Connection> connections = new ArrayList<>();

    private final Map<ChildKey, Instant> connectedAt = new HashMap<>();

    private Predicate<SimNode> refused = (_) -> false;

    private Predicate<SimNode> ignored = (_) -> false;

    private BiFunction<SimNode, ChildKey, Behavior> behaviors = (_, _) -> Behavior.WORKS;

    private Refusal refusal = Refusal.AFTER_A_MOVE;

    private Duration refusalTime = Duration.ZERO;

    private Duration pollInterval = Duration.ZERO;

    private final Map<ChildKey, Session> sessions = new HashMap<>();

    /** What happens to a child whose session another instance holds, if that matters. */
    private @Nullable Behavior secondSession;

    private final Map<ChildKey, SimChild> onlySessions = new HashMap<>();

    SimUpstream(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    record Connection(ChildKey key, Instant at) {
    }

    /** When a healthy upstream refuses a child for some time. */
    enum Refusal {

        AFTER_A_MOVE, AFTER_A_CLOSE

    }

    private static final class Session {

        private @Nullable SimNode node;

        private @Nullable SimChild connected;

        private Instant refusedUntil = Instant.EPOCH;

        private Instant nextPoll = Instant.EPOCH;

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

        HANGS_IN_CONSTRUCTOR, IGNORES_STOP, HANGS_AND_IGNORES_STOP, CANNOT_EXPORT, DEFERS_MOVES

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
        connecting |= this.scheduler.now().isBefore(child.connectedAt());
        return !connecting && !child.isHanging()
                && !List.of(Behavior.THROWS, Behavior.IDLE).contains(behavior(node, child.key()));
    }

    /** Let the constructors of children take some time, as if they connected. */
    void setBuildTime(Duration time) {
        this.buildTime = time;
    }

    /** Let each instance that connects from now on do no work for some time. */
    void setHandshakeTime(Duration time) {
        this.handshakeTime = time;
    }

    Duration buildTime() {
        return this.buildTime;
    }

    void setRefusal(Refusal when, Duration time) {
        this.refusal = when;
        this.refusalTime = time;
    }

    /** Let children send a heartbeat only at the end of each such interval. */
    void setPollInterval(Duration interval) {
        this.pollInterval = interval;
    }

    boolean takeHeartbeat(SimChild child) {
        Session session = session(child);
        boolean due = !this.scheduler.now().isBefore(session.nextPoll);
        if (due) {
            session.nextPoll = this.scheduler.now().plus(this.pollInterval);
        }
        return due;
    }

    private Session session(SimChild child) {
        return this.sessions.computeIfAbsent(child.key(), (_) -> new Session());
    }

    /** Return whether the child gets its session. */
    private boolean admit(SimNode node, SimChild child) {
        Session session = session(child);
        if (this.refusal == Refusal.AFTER_A_MOVE && session.node != null && !session.node.equals(node)) {
            session.refusedUntil = this.scheduler.now().plus(this.refusalTime);
        }
        session.node = node;
        session.nextPoll = this.scheduler.now().plus(this.pollInterval);
        boolean admitted = this.refusalTime.isZero() || !this.scheduler.now().isBefore(session.refusedUntil);
        session.connected = admitted ? child : null;
        return admitted;
    }

    /** Admit only one session for each child, and let a second one throw or hang. */
    void admitOneSession(Behavior second) {
        this.secondSession = second;
    }

    void disconnect(SimChild child) {
        this.onlySessions.remove(child.key(), child);
        if (this.refusal == Refusal.AFTER_A_CLOSE && child.equals(session(child).connected)) {
            session(child).refusedUntil = this.scheduler.now().plus(this.refusalTime);
        }
    }

    void acceptAll() {
        this.refused = (_) -> false;
    }

    /** Record that a replica has begun to work in the active role. */
    void connect(SimNode node, SimChild child) {
        this.connections.add(new Connection(child.key(), this.scheduler.now()));
        this.connectedAt.put(child.key(), this.scheduler.now());
        child.connectsAt(this.scheduler.now().plus(this.handshakeTime));
        Behavior behavior = admit(node, child) ? behavior(node, child.key()) : Behavior.THROWS;
        if (this.secondSession != null && this.onlySessions.putIfAbsent(child.key(), child) != null) {
            behavior = this.secondSession;
        }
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
