package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages between nodes with delays and reordering. In lossy mode it also drops
 * and duplicates them.
 */
final class SimNetwork {

    private final Scheduler scheduler;

    private final Function<String, @Nullable SimNode> nodes;

    private final @Nullable Bug bug;

    private final Set<ChildKey> startedTwice = new HashSet<>();

    /** The directed links that are down, with the time at which each recovers. */
    private final Map<String, Instant> cuts = new HashMap<>();

    private DelayRule delayRule = DelayRule.NONE;

    private double lostResponses;

    private double lostCalls;

    private boolean reliable;

    private boolean lossy;

    private boolean calm;

    SimNetwork(Scheduler scheduler, Function<String, @Nullable SimNode> nodes, @Nullable Bug bug) {
        this.scheduler = scheduler;
        this.nodes = nodes;
        this.bug = bug;
    }

    boolean isLossy() {
        return this.lossy;
    }

    void lossy(boolean lossy) {
        this.lossy = lossy;
    }

    /** Set the fraction of registry map responses that are lost. */
    void loseResponses(double share) {
        this.lostResponses = share;
    }

    /** Set the fraction of registry map calls that time out without effect. */
    void loseCalls(double share) {
        this.lostCalls = share;
    }

    boolean losesCall() {
        return this.lostCalls > 0 && this.scheduler.chance(this.lostCalls);
    }

    /** Decide whether the next registry map response is lost. */
    boolean losesResponse() {
        double share = this.lossy ? Math.max(0.05, this.lostResponses) : this.lostResponses;
        return share > 0 && this.scheduler.chance(share);
    }

    /** Set a rule that delays or drops messages in addition to the random faults. */
    void delayRule(DelayRule weather) {
        this.delayRule = weather;
    }

    /** Deliver every message from now on, although some may be late. */
    void reliable() {
        this.reliable = true;
    }

    /** Deliver every message promptly from now on. */
    void calm() {
        this.lossy = false;
        this.calm = true;
        this.cuts.clear();
    }

    /**
     * Return the children whose start message was duplicated. The duplicate may arrive
     * after a stop.
     */
    Set<ChildKey> startedTwice() {
        return this.startedTwice;
    }

    /**
     * Drop messages from one node to another for the duration. The reverse direction is
     * unaffected.
     */
    void cut(SimNode from, SimNode to, Duration duration) {
        String way = link(from, to);
        this.cuts.put(way, this.scheduler.now().plus(duration));
    }

    /** Cut the links between a node and all other nodes except the oldest. */
    void isolate(SimNode node, List<SimNode> nodes, Duration duration) {
        nodes.stream().skip(1).filter((other) -> other != node).forEach((other) -> {
            cut(node, other, duration);
            cut(other, node, duration);
        });
    }

    private boolean isCut(SimNode from, SimNode to) {
        return !this.reliable && this.scheduler.now().isBefore(this.cuts.getOrDefault(link(from, to), Instant.MIN));
    }

    /**
     * Return whether a member ignores its own rejections. A {@link Mutant} overrides this
     * method.
     */
    private static boolean isUnchecked() {
        return false;
    }

    private static String link(SimNode from, SimNode to) {
        return from.name() + ">" + to.name();
    }

    void send(SimNode from, String to, Message message) {
        if (this.bug == Bug.NO_REPAIR && message instanceof Message.Digest) {
            return;
        }
        int copies = (!this.lossy || this.reliable) ? 1
                : this.scheduler.chance(0.2) ? 0 : this.scheduler.chance(0.1) ? 2 : 1;
        if (copies > 1 && message instanceof Message.StartChildren start) {
            start.specs().forEach((spec) -> this.startedTwice.add(spec.key()));
        }
        for (int i = 0; i < copies; i++) {
            int slowest = (!this.calm && this.scheduler.chance(0.02)) ? 3000 : 20;
            Duration delay = this.scheduler.millis(0, slowest).plus(this.delayRule.delay(from, to, message));
            this.scheduler.after(delay, () -> deliver(from, to, message));
        }
    }

    /** Send a call or its response, which may be lost or late, but is not duplicated. */
    void transmit(SimNode from, SimNode to, Runnable arrival) {
        if (this.lossy && !this.reliable && this.scheduler.chance(0.1)) {
            return;
        }
        to.later(this.scheduler.millis(0, (!this.calm && this.scheduler.chance(0.02)) ? 3000 : 20), () -> {
            if (to.side() == from.side() && !isCut(from, to)) {
                arrival.run();
            }
        });
    }

    private void deliver(SimNode from, String to, Message message) {
        SimNode node = this.nodes.apply(to);
        if (node == null || node.side() != from.side() || isCut(from, node)) {
            return;
        }
        if (node.isWithoutHub()) {
            from.signal(new CoordinatorInput.Absent(to));
        }
        else {
            node.onReceived(from, message);
            boolean unchecked = node == from && isUnchecked();
            node.signal(new CoordinatorInput.Received(unchecked ? UncheckedOwnVote.of(message) : message));
        }
    }

}
