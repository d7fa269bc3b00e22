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
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Message;
import org.jspecify.annotations.Nullable;

/** Messages between nodes: late, out of order, and in bad times lost or doubled. */
final class SimNetwork {

    private final Scheduler scheduler;

    private final Function<String, @Nullable SimNode> nodes;

    private final @Nullable Bug bug;

    private final Set<ChildKey> startedTwice = new HashSet<>();

    /** Ways that are cut, and until when. */
    private final Map<String, Instant> cuts = new HashMap<>();

    private Weather weather = Weather.FAIR;

    private double lostAnswers;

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

    /** How many answers of the registry map get lost from now on, of all. */
    void loseAnswers(double share) {
        this.lostAnswers = share;
    }

    /**
     * From now on this share of the calls to the registry map times out without effect.
     */
    void loseCalls(double share) {
        this.lostCalls = share;
    }

    boolean losesCall() {
        return this.lostCalls > 0 && this.scheduler.chance(this.lostCalls);
    }

    /** Whether an answer of the registry map gets lost. */
    boolean losesAnswer() {
        double share = this.lossy ? Math.max(0.05, this.lostAnswers) : this.lostAnswers;
        return share > 0 && this.scheduler.chance(share);
    }

    /** What becomes of messages from now on, beside all other trouble. */
    void weather(Weather weather) {
        this.weather = weather;
    }

    /** From now on every message arrives, some of them late. */
    void reliable() {
        this.reliable = true;
    }

    /** From now on every message arrives, and soon. */
    void calm() {
        this.lossy = false;
        this.calm = true;
        this.cuts.clear();
    }

    /**
     * Children whose start was delivered twice: the second time it may come after a stop.
     */
    Set<ChildKey> startedTwice() {
        return this.startedTwice;
    }

    /** Messages from one node to another get lost for a while; answers do not. */
    void cut(SimNode from, SimNode to, Duration duration) {
        String way = way(from, to);
        this.cuts.put(way, this.scheduler.now().plus(duration));
    }

    /** A node and the eldest hear each other; none of the others hears that node. */
    void seclude(SimNode node, List<SimNode> nodes, Duration duration) {
        nodes.stream().skip(1).filter((other) -> other != node).forEach((other) -> {
            cut(node, other, duration);
            cut(other, node, duration);
        });
    }

    private boolean isCut(SimNode from, SimNode to) {
        return !this.reliable && this.scheduler.now().isBefore(this.cuts.getOrDefault(way(from, to), Instant.MIN));
    }

    /** Whether a member takes its own vote for granted; changed by a {@link Mutant}. */
    private static boolean isUnchecked() {
        return false;
    }

    private static String way(SimNode from, SimNode to) {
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
            Duration delay = this.scheduler.millis(0, slowest).plus(this.weather.delay(from, to, message));
            this.scheduler.after(delay, () -> deliver(from, to, message));
        }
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
            node.heard(from, message);
            boolean unchecked = node == from && isUnchecked();
            node.signal(new CoordinatorInput.Received(unchecked ? SelfConfidence.of(message) : message));
        }
    }

}
