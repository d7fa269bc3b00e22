package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Role;
import io.processhub.internal.core.loop.CoordinatorInput;

/**
 * Individual faults and client calls. The seed determines their targets and durations.
 */
final class RandomFaults {

    static final List<ChildKey> KEYS = IntStream.range(0, 12).mapToObj((i) -> ChildKey.of("k" + i)).toList();

    private final Simulation simulation;

    private final Random random;

    private int demotions;

    private boolean slownessEnded;

    RandomFaults(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.scheduler().random();
    }

    SimNode any(List<SimNode> nodes) {
        return nodes.get(this.random.nextInt(nodes.size()));
    }

    void act() {
        SimNode node = any(this.simulation.alive());
        switch (this.random.nextInt(this.simulation.setup().isQuorate() ? 17 : 14)) {
            case 0, 1, 2 -> start(node);
            case 3 -> stop(node);
            case 4, 11 -> crash(node);
            case 5 -> this.simulation.join();
            case 6 -> leave(node);
            case 7 -> pause(node);
            case 8 -> this.simulation.network().lossy(true);
            case 9 -> this.simulation.network().lossy(false);
            case 10 -> fail(node);
            case 12 -> splitOrHeal();
            case 13 -> move(node);
            case 14 -> cut(node);
            case 15 -> restart(node);
            case 16 -> this.simulation.sides().freeze(node);
            default -> throw new IllegalStateException();
        }
    }

    private void move(SimNode node) {
        ChildKey key = KEYS.get(this.random.nextInt(KEYS.size()));
        this.simulation.move(node, key, any(this.simulation.alive()));
    }

    private void splitOrHeal() {
        if (this.simulation.sides().isSplit()) {
            this.simulation.sides().heal();
        }
        else if (this.random.nextBoolean()) {
            this.simulation.sides().split();
        }
    }

    List<ChildKey> some() {
        List<ChildKey> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, this.random);
        return keys.subList(0, 1 + this.random.nextInt(keys.size()));
    }

    private void start(SimNode node) {
        List<ChildKey> keys = some();
        this.simulation.note("start at " + node.name() + " " + keys);
        this.simulation.client().start(node, specs(keys));
    }

    void stop(SimNode node) {
        stop(node, some().stream().limit(4).toList());
    }

    void stop(SimNode node, List<ChildKey> keys) {
        this.simulation.note("stop at " + node.name() + " " + keys);
        this.simulation.client().stop(node, keys);
    }

    void pauseOrResume(SimNode node) {
        List<ChildKey> keys = some().stream().limit(6).toList();
        boolean paused = this.random.nextBoolean();
        this.simulation.note((paused ? "pause children at " : "resume children at ") + node.name() + " " + keys);
        this.simulation.client().setPaused(node, keys, paused);
    }

    void change(SimNode node) {
        List<ChildKey> keys = some();
        this.simulation.note("change at " + node.name() + " " + keys);
        if (this.simulation.setup().maxReplicas() > 1) {
            this.simulation.settling().onManualMove();
        }
        this.simulation.client().change(node, specs(keys));
    }

    void restartChildren(SimNode node) {
        List<ChildKey> keys = some();
        this.simulation.note("restart children at " + node.name() + " " + keys);
        keys.forEach((key) -> this.simulation.client().restart(node, key));
    }

    /** Give some children another number of replicas, or that of the hub. */
    void changeReplicas(SimNode node) {
        List<ChildSpec> specs = specs(some());
        this.simulation.note("replicas at " + node.name() + " "
                + specs.stream().map((spec) -> spec.key() + "=" + spec.replicas().orElse(0)).toList());
        this.simulation.settling().onManualMove();
        this.simulation.client().update(node, specs);
    }

    /** Return specs with random numbers of replicas, if the simulation allows those. */
    List<ChildSpec> specs(List<ChildKey> keys) {
        int max = this.simulation.setup().maxReplicas();
        return keys.stream().map(Simulation::spec).map((spec) -> {
            int replicas = (max > 1) ? this.random.nextInt(max + 1) : 0;
            return (replicas > 0) ? spec.replicas(replicas) : spec;
        }).toList();
    }

    /** Make a member's active replicas fail repeatedly, so that standbys take over. */
    void refuse(SimNode node) {
        this.simulation.note("upstream refuses " + node.name());
        Map<ChildKey, Long> failedEpochs = new HashMap<>();
        for (int i = 0; i < 60; i++) {
            this.simulation.scheduler()
                .after(Duration.ofMillis(50L * i), () -> node.children().replicas().forEach((key, claim) -> {
                    if (claim.role() == Role.ACTIVE) {
                        failedEpochs.put(key, claim.epoch());
                        node.children().fail(key);
                    }
                    else if (failedEpochs.remove(key, claim.epoch())) {
                        this.demotions++;
                    }
                }));
        }
    }

    /** Return how often a refused replica has become a standby. */
    int demotions() {
        return this.demotions;
    }

    /** Crash a member, and sometimes a second one at the same time. */
    private void crash(SimNode node) {
        if (othersStay(node)) {
            this.simulation.crash(node);
            SimNode next = any(this.simulation.alive());
            if (this.random.nextBoolean() && othersStay(next)) {
                this.simulation.crash(next);
            }
        }
    }

    private boolean othersStay(SimNode node) {
        return this.simulation.alive().stream().anyMatch((other) -> other != node && other.isStaying());
    }

    private void restart(SimNode node) {
        if (othersStay(node)) {
            this.simulation.restart(node);
        }
    }

    /** Cut the link to another member in one or both directions. */
    private void cut(SimNode node) {
        SimNode other = any(this.simulation.alive());
        Duration duration = Duration.ofMillis(this.random.nextInt(6000));
        this.simulation.note("cut " + node.name() + " > " + other.name() + " " + duration);
        this.simulation.network().cut(node, other, duration);
        if (this.random.nextInt(3) == 0) {
            this.simulation.network().cut(other, node, duration);
        }
    }

    /**
     * Isolate a member from all but the oldest member. The oldest is never isolated,
     * because other members could then not find the cluster.
     */
    void isolate(SimNode node) {
        if (node == this.simulation.alive().getFirst()) {
            return;
        }
        Duration duration = Duration.ofMillis(this.random.nextInt(30_000));
        this.simulation.note("seclude " + node.name() + " " + duration);
        this.simulation.network().isolate(node, this.simulation.alive(), duration);
    }

    void leave(SimNode node) {
        if (othersStay(node)) {
            this.simulation.note("drain " + node.name());
            node.drain();
        }
    }

    private void pause(SimNode node) {
        Duration duration = Duration.ofMillis(this.random.nextInt(4000));
        this.simulation.note("pause " + node.name() + " " + duration);
        node.pause(duration);
    }

    private void fail(SimNode node) {
        List<ChildKey> keys = some();
        this.simulation.note("fail at " + node.name() + " " + keys);
        keys.forEach(node.children()::fail);
    }

    void hang(SimNode node) {
        List<ChildKey> keys = some();
        this.simulation.note("hang at " + node.name() + " " + keys);
        keys.stream().map(node.children()::find).filter(Objects::nonNull).forEach(SimChild::hang);
    }

    void operate(SimNode node) {
        CoordinatorInput signal = switch (this.random.nextInt(8)) {
            case 0 -> new CoordinatorInput.Rebalance();
            case 1, 2 -> new CoordinatorInput.Cordon(true);
            case 3, 4 -> new CoordinatorInput.Cordon(false);
            case 5 -> new CoordinatorInput.PauseMoves(true);
            case 6 -> new CoordinatorInput.PauseMoves(false);
            default -> new CoordinatorInput.Weight(1 + this.random.nextInt(3));
        };
        this.simulation.note(signal + " " + node.name());
        node.signal(signal);
    }

    void injectFault(SimNode node) {
        switch (this.random.nextInt(6)) {
            case 0, 1 -> restart(node);
            case 2 -> cut(node);
            case 3 -> splitOrHeal();
            case 4 -> pause(node);
            default -> this.simulation.network().lossy(this.random.nextBoolean());
        }
    }

    /** Advance time, then inject one minor fault. */
    void pass() {
        this.simulation.run(Duration.ofMillis(this.random.nextInt(3000)));
        switch (this.random.nextInt(5)) {
            case 0 -> pause(any(this.simulation.alive()));
            case 1 -> cut(any(this.simulation.alive()));
            case 2 -> fail(any(this.simulation.alive()));
            default -> this.simulation.network().lossy(this.random.nextInt(4) == 0);
        }
    }

    void restartAtNewAddress(SimNode node) {
        this.simulation.crash(node);
        this.simulation.scheduler()
            .after(Duration.ofMillis(this.random.nextInt(5000)), () -> this.simulation.restartAtNewAddress(node));
    }

    /**
     * Start a second member with the name of one that is running or only paused, as an
     * orchestrator does when it wrongly considers a member dead.
     */
    void duplicateName(SimNode node) {
        if (this.random.nextBoolean()) {
            this.simulation.sides().freeze(node);
            this.simulation.run(Duration.ofMillis(this.random.nextInt(3000)));
        }
        this.simulation.restartAtNewAddress(node);
    }

    void failOver() {
        this.simulation.scheduler().after(Duration.ofMillis(this.random.nextInt(10_000)), () -> {
            this.simulation.invariants().failOver();
            failOver();
        });
    }

    /**
     * Step the database's clock repeatedly. It never steps forward while it is behind the
     * members' clocks, because a member that starts at that time cannot detect the step.
     * @param offset the sum of the steps so far
     * @param ahead whether the clock varies ahead of the members' clocks, or only steps
     * back
     */
    void stepArbiterClock(Duration offset, boolean ahead) {
        this.simulation.scheduler().after(Duration.ofMillis(this.random.nextInt(6000)), () -> {
            Duration size = Duration.ofMillis(this.random.nextInt(300_000));
            Duration step = ahead ? size.minus(offset) : size.negated();
            this.simulation.note("arbiter clock steps " + step);
            this.simulation.arbiter().stepClock(step);
            stepArbiterClock(offset.plus(step), ahead);
        });
    }

    /** Make members slow or silent, commits slow, and members leave, at random times. */
    void injectSlowness() {
        this.simulation.scheduler().after(Duration.ofMillis(this.random.nextInt(5000)), () -> {
            if (this.slownessEnded) {
                return;
            }
            SimNode node = any(this.simulation.alive());
            int kind = this.random.nextInt(6);
            this.simulation.note("slowness " + kind + " at " + node.name());
            switch (kind) {
                case 0, 1 -> IntStream.range(0, 4)
                    .forEach((i) -> this.simulation.scheduler()
                        .after(Duration.ofMillis(2100L * i),
                                () -> node.pause(this.simulation.scheduler().millis(1000, 2000))));
                case 2 -> this.simulation.alive().stream().filter((other) -> other != node).forEach((other) -> {
                    Duration duration = this.simulation.scheduler().millis(8000, 16_000);
                    this.simulation.network().cut(node, other, duration);
                    this.simulation.network().cut(other, node, duration);
                });
                case 3 -> this.simulation.arbiter().slowCommits(this.random.nextBoolean());
                case 4 -> this.simulation.arbiter().stallCommits(this.simulation.scheduler().millis(0, 12_000));
                default -> {
                    leave(node);
                    this.simulation.scheduler().after(Duration.ofSeconds(6), () -> {
                        if (!node.isAlive() && this.simulation.alive()
                            .stream()
                            .noneMatch((other) -> other.place().equals(node.place()))) {
                            this.simulation.join();
                        }
                    });
                }
            }
            injectSlowness();
        });
    }

    void endSlowness() {
        this.slownessEnded = true;
    }

    /** Fail over to a synchronous standby, often together with a partition. */
    void deposeArbiter() {
        this.simulation.scheduler().after(Duration.ofMillis(this.random.nextInt(20_000)), () -> {
            SimArbiter.Deposed kind = SimArbiter.Deposed.values()[this.random.nextInt(3)];
            Map<SimNode, Duration> nameDelays = new LinkedHashMap<>();
            this.simulation.alive()
                .forEach((node) -> nameDelays.put(node,
                        this.simulation.scheduler().millis(0, this.random.nextBoolean() ? 1000 : 30_000)));
            this.simulation.note("arbiter deposed, and " + kind + " for " + nameDelays.values());
            this.simulation.arbiter().depose(kind, nameDelays);
            if (this.random.nextBoolean() && !this.simulation.sides().isSplit()) {
                this.simulation.sides().split();
            }
            deposeArbiter();
        });
    }

    void injectArbiterFaults() {
        this.simulation.scheduler().after(Duration.ofMillis(this.random.nextInt(4000)), () -> {
            Duration duration = Duration.ofMillis(this.random.nextInt(8000));
            SimNode node = any(this.simulation.alive());
            switch (this.random.nextInt(5)) {
                case 0 -> {
                    this.simulation.note("arbiter unavailable " + duration);
                    this.simulation.arbiter().outage(duration);
                }
                case 1, 2 -> {
                    this.simulation.note("arbiter cut from " + node.name() + " " + duration);
                    this.simulation.arbiter().cut(node, duration);
                }
                default -> this.simulation.arbiter().slow(this.random.nextBoolean());
            }
            injectArbiterFaults();
        });
    }

}
