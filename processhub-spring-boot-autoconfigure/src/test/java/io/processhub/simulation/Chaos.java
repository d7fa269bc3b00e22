package io.processhub.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.SynchronizationStrategy;
import io.processhub.migration.ColdSwap;
import io.processhub.migration.HotSwap;
import io.processhub.partition.Divergence;
import io.processhub.protocol.Message;
import io.processhub.protocol.Signal;
import io.processhub.redundancy.Replication;
import io.processhub.synchronization.Gossip;
import org.jspecify.annotations.Nullable;

/** A life full of trouble: faults and calls at random moments, overlapping each other. */
final class Chaos {

    private static final List<ChildKey> KEYS = IntStream.range(0, 12).mapToObj((i) -> ChildKey.of("k" + i)).toList();

    private static final int ACTIONS = 30;

    private static final List<MigrationStrategy> MOVES = List.of(new ColdSwap(5), hotSwap(true), hotSwap(false));

    private static final RedundancyStrategy WARM_STANDBY = new Replication(new Replication.Factor(2),
            Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE);

    private static final RedundancyStrategy STANDBY_EVERYWHERE = new Replication(Replication.Factor.CLUSTER_SIZE,
            Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE);

    private final Simulation simulation;

    private final Random random;

    private boolean operates;

    private boolean secludes;

    private boolean stops;

    private boolean changes;

    private Chaos(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        this.simulation = new Simulation(seed, bug, tolerance);
        this.simulation.moveBy(MOVES.get((int) (seed % MOVES.size())));
        this.random = this.simulation.scheduler().random();
    }

    /**
     * Runs one seed; throws an {@link AssertionError} with the story if something does
     * not hold.
     * @return how many calls of the application were answered
     */
    static int run(long seed, @Nullable Bug bug) {
        return switch ((bug == null) ? Bug.Life.ORDINARY : bug.life()) {
            case ORDINARY -> run(seed, bug, new Divergence());
            case MANY_STOPS -> stopping(seed, bug);
            case REPLICAS -> replicating(seed, bug, new Divergence(), STANDBY_EVERYWHERE);
            case DIFFERING_SETTINGS -> differing(seed, bug, new Divergence());
            case CHANGES -> changing(seed, bug, new Divergence());
        };
    }

    /** Runs one seed in which children are given other arguments amid everything else. */
    static int changing(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return run(seed, bug, tolerance, (chaos) -> {
            chaos.changes = true;
            chaos.play();
        });
    }

    /** Runs one seed in which many children are stopped amid everything else. */
    static int stopping(long seed, @Nullable Bug bug) {
        return run(seed, bug, new Divergence(), (chaos) -> {
            chaos.stops = true;
            chaos.play();
        });
    }

    /**
     * Runs one seed under a quorum strategy, and looks only for two that are active at
     * the same time, and for epochs out of order.
     */
    static int runForSafety(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance);
    }

    /** Runs one seed in which news spread as a strategy says. */
    static int spreading(long seed, PartitionToleranceStrategy tolerance, SynchronizationStrategy strategy) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.simulation.spreadBy(strategy);
            chaos.play();
        });
    }

    /**
     * Runs one seed in which members have different settings, as while they are replaced:
     * in the end every child is where the eldest wants it.
     */
    static int differing(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return run(seed, bug, tolerance, (chaos) -> {
            chaos.simulation.differ();
            chaos.play();
        });
    }

    /**
     * Runs one long life of a cluster that is never small for long.
     * @param actions how many things happen
     * @return how many calls of the application were answered
     */
    static int live(long seed, int actions, SynchronizationStrategy strategy) {
        return run(seed, null, new Divergence(), (chaos) -> {
            chaos.simulation.spreadBy(strategy);
            chaos.live(actions);
        });
    }

    /**
     * Runs one seed in which members are cordoned, take children again, get other weights
     * and are told to rebalance, amid everything else.
     */
    static int operating(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy redundancy) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.operates = true;
            chaos.simulation.replicateBy(redundancy);
            chaos.play();
        });
    }

    /**
     * Runs one seed in which a database says who votes, and is slow or away now and then,
     * for all or for some, amid everything else.
     */
    static int arbitrating(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.troubleArbiter();
            chaos.play();
        });
    }

    /** The same, and now and then the database forgets whom it has struck off. */
    static int failingOver(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.troubleArbiter();
            chaos.failOver();
            chaos.play();
        });
    }

    private void failOver() {
        this.simulation.scheduler().after(Duration.ofMillis(this.random.nextInt(10_000)), () -> {
            this.simulation.failOver();
            failOver();
        });
    }

    /**
     * Runs one seed in which members fight for two children before an arbiter, without an
     * end.
     */
    static int fightBeforeArbiter(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.troubleArbiter();
            chaos.fight();
        });
    }

    private void troubleArbiter() {
        this.simulation.scheduler().after(Duration.ofMillis(this.random.nextInt(4000)), () -> {
            Duration duration = Duration.ofMillis(this.random.nextInt(8000));
            SimNode node = any(this.simulation.alive());
            switch (this.random.nextInt(5)) {
                case 0 -> {
                    this.simulation.note("arbiter away " + duration);
                    this.simulation.arbiter().away(duration);
                }
                case 1, 2 -> {
                    this.simulation.note("arbiter cut from " + node.name() + " " + duration);
                    this.simulation.arbiter().cut(node, duration);
                }
                default -> this.simulation.arbiter().slow(this.random.nextBoolean());
            }
            troubleArbiter();
        });
    }

    /**
     * Runs one seed in which some members hear the eldest and nobody else for a while,
     * amid everything else.
     */
    static int secluding(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.secludes = true;
            chaos.play();
        });
    }

    /**
     * Runs one seed in which hubs end on nodes that stay in the cluster, and hellos come
     * late, some after the goodbye.
     */
    static int parting(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (chaos) -> {
            // a goodbye that is lost looks like a crash of a member that is still there
            chaos.simulation.network().reliable();
            chaos.simulation.keepNodes();
            chaos.simulation.network()
                .weather((from, to, message) -> (message instanceof Message.Hello && chaos.random.nextInt(3) == 0)
                        ? Duration.ofMillis(chaos.random.nextInt(3000)) : Duration.ZERO);
            chaos.play();
        });
    }

    /**
     * Runs one seed in which answers of the registry map to stops get lost, and the
     * children are started anew, before the stops are repeated or after.
     */
    static int renewing(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, Chaos::renew);
    }

    private void renew() {
        int members = 2 + this.random.nextInt(3);
        for (int i = 0; i < members; i++) {
            this.simulation.join();
        }
        this.simulation.meet();
        this.simulation.client()
            .start(this.simulation.alive().getFirst(), KEYS.stream().map(Simulation::spec).toList());
        for (int i = 0; i < 10; i++) {
            this.simulation.run(Duration.ofSeconds(1 + this.random.nextInt(12)));
            List<ChildKey> keys = some();
            this.simulation.network().loseAnswers(0.5);
            stop(any(this.simulation.alive()), keys);
            this.simulation.run(Duration.ofMillis(100 + this.random.nextInt(3000)));
            this.simulation.network().loseAnswers(0);
            List<ChildKey> stopped = keys.stream().filter(this.simulation::isStopped).toList();
            SimNode node = any(this.simulation.alive());
            this.simulation.note("start anew at " + node.name() + " " + stopped);
            this.simulation.client().startAnew(node, stopped.stream().map(Simulation::spec).toList());
        }
        this.simulation.settle(false);
    }

    private static MigrationStrategy hotSwap(boolean handover) {
        return new HotSwap(Duration.ofSeconds(5), handover, Duration.ofSeconds(10), Duration.ofSeconds(30), 5);
    }

    /**
     * Runs one seed in which children hand their states over when they move.
     * @return how many went on from the state that was handed over
     */
    static long handover(long seed) {
        long[] continuations = { 0 };
        run(seed, null, new Divergence(), (chaos) -> {
            chaos.simulation.moveBy(hotSwap(true));
            chaos.play();
            continuations[0] = chaos.simulation.memory().continuations();
        });
        return continuations[0];
    }

    /**
     * Runs one seed in which many children cannot be started, and go to another member.
     */
    static int relocating(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy strategy) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.simulation.replicateBy(strategy);
            chaos.simulation.failStarts();
            chaos.play();
        });
    }

    /**
     * Runs one seed in which starts wait until their children are built, and many cannot
     * be.
     */
    static int awaiting(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.simulation.client().awaitBuilt();
            chaos.simulation.failStarts();
            chaos.play();
        });
    }

    /**
     * Runs one seed in which strategies throw now and then; collects which methods did.
     */
    static int moody(long seed, PartitionToleranceStrategy tolerance, Set<String> thrown) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.simulation.spoil(thrown);
            if (seed % 2 == 0) {
                chaos.simulation.spreadBy(new Gossip());
            }
            chaos.play();
        });
    }

    /** Runs one seed in which children have replicas. */
    static int replicating(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance,
            RedundancyStrategy strategy) {
        return run(seed, bug, tolerance, (chaos) -> {
            chaos.simulation.replicateBy(strategy);
            chaos.play();
        });
    }

    /**
     * Runs one seed in which children have a warm standby.
     * @return how many replicas became active, and went on from what another one had kept
     */
    static long promotions(long seed, PartitionToleranceStrategy tolerance) {
        long[] promotions = { 0 };
        run(seed, null, tolerance, (chaos) -> {
            chaos.simulation.replicateBy(WARM_STANDBY);
            chaos.play();
            promotions[0] = chaos.simulation.memory().promotions();
        });
        return promotions[0];
    }

    /** Runs one seed in which members fight for the active role of two children. */
    static int fightForRoles(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, (chaos) -> {
            chaos.simulation.replicateBy(WARM_STANDBY);
            chaos.fight();
        });
    }

    private static int run(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        return run(seed, bug, tolerance, Chaos::play);
    }

    /**
     * Runs one seed in which a cluster of one member grows to seven, and shrinks to one
     * again as its members leave; then as many come as make a quorum.
     */
    static int growAndShrink(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, Chaos::growAndShrink);
    }

    /**
     * Runs one seed in which three to five members fight for two children, with little
     * time between restarts, cuts and pauses, and without an end.
     */
    static int fight(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, Chaos::fight);
    }

    private static int run(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance, Consumer<Chaos> life) {
        Chaos chaos = new Chaos(seed, bug, tolerance);
        try {
            life.accept(chaos);
            return chaos.simulation.client().answers();
        }
        catch (AssertionError | RuntimeException ex) {
            throw new AssertionError(
                    "seed " + seed + ": " + ex.getMessage() + "\n" + String.join("\n", chaos.simulation.trace()), ex);
        }
    }

    private void play() {
        int members = 1 + this.random.nextInt(5);
        for (int i = 0; i < members; i++) {
            this.simulation.join();
        }
        this.simulation.meet();
        for (int i = 0; i < ACTIONS; i++) {
            this.simulation.run(Duration.ofMillis(this.random.nextInt(1000)));
            act();
            if (this.operates) {
                operate(any(this.simulation.alive()));
            }
            if (this.secludes && this.random.nextInt(5) == 0) {
                seclude(any(this.simulation.alive()));
            }
            if (this.stops && this.random.nextInt(3) == 0) {
                stop(any(this.simulation.alive()));
            }
            if (this.changes) {
                change(any(this.simulation.alive()));
            }
        }
        if (this.operates) {
            this.simulation.alive().forEach((node) -> node.cordon(false));
            this.simulation.settle(true, this::resumeMoves);
        }
        else {
            this.simulation.settle(true);
        }
    }

    /**
     * Whoever ends a pause has to have heard of it, also from a member that was frozen or
     * cut off.
     */
    private void resumeMoves() {
        this.simulation.run(Duration.ofSeconds(15));
        any(this.simulation.alive()).signal(new Signal.PauseMoves(false));
    }

    private void live(int actions) {
        for (int i = 0; i < actions; i++) {
            while (this.simulation.alive().size() < 5) {
                this.simulation.join();
            }
            this.simulation.run(Duration.ofMillis(this.random.nextInt(1000)));
            act();
        }
        this.simulation.settle(true);
    }

    private void operate(SimNode node) {
        Signal signal = switch (this.random.nextInt(8)) {
            case 0 -> new Signal.Rebalance();
            case 1, 2 -> new Signal.Cordon(true);
            case 3, 4 -> new Signal.Cordon(false);
            case 5 -> new Signal.PauseMoves(true);
            case 6 -> new Signal.PauseMoves(false);
            default -> new Signal.Weight(1 + this.random.nextInt(3));
        };
        this.simulation.note(signal + " " + node.name());
        node.signal(signal);
    }

    private void fight() {
        this.simulation.setClocks(Duration.ofMillis(100));
        int members = 3 + this.random.nextInt(3);
        for (int i = 0; i < members; i++) {
            this.simulation.join();
        }
        this.simulation.meet();
        for (int i = 0; i < 60; i++) {
            if (i % 10 == 0) {
                this.simulation.client()
                    .start(any(this.simulation.alive()), KEYS.stream().limit(2).map(Simulation::spec).toList());
            }
            this.simulation.run(Duration.ofMillis(this.random.nextInt(700)));
            strike(any(this.simulation.alive()));
        }
    }

    /**
     * Runs one seed in which members come back at other addresses, most of them at once
     * now and then, while two live by one name.
     */
    static int comingBackElsewhere(long seed, PartitionToleranceStrategy tolerance) {
        return run(seed, null, tolerance, Chaos::comeBackElsewhere);
    }

    private void comeBackElsewhere() {
        int members = 3 + this.random.nextInt(3);
        for (int i = 0; i < members; i++) {
            this.simulation.join();
        }
        this.simulation.meet();
        int doubled = this.random.nextInt(30);
        for (int i = 0; i < 30; i++) {
            if (i % 5 == 0) {
                this.simulation.client()
                    .start(any(this.simulation.alive()), KEYS.stream().limit(2).map(Simulation::spec).toList());
            }
            this.simulation.run(Duration.ofMillis(this.random.nextInt((this.random.nextInt(4) == 0) ? 25_000 : 700)));
            if (i == doubled) {
                doubleName(any(this.simulation.alive()));
            }
            else if (this.random.nextInt(3) == 0) {
                List<SimNode> nodes = new ArrayList<>(this.simulation.alive());
                Collections.shuffle(nodes, this.random);
                nodes.subList(0, this.random.nextInt(nodes.size())).forEach(this::comeBackElsewhere);
            }
            else {
                strike(any(this.simulation.alive()));
            }
        }
    }

    private void comeBackElsewhere(SimNode node) {
        this.simulation.crash(node);
        this.simulation.scheduler()
            .after(Duration.ofMillis(this.random.nextInt(5000)), () -> this.simulation.comeBackElsewhere(node));
    }

    /** Somebody takes a member for dead that lives, or is frozen and will wake. */
    private void doubleName(SimNode node) {
        if (this.random.nextBoolean()) {
            this.simulation.freeze(node);
            this.simulation.run(Duration.ofMillis(this.random.nextInt(3000)));
        }
        this.simulation.comeBackElsewhere(node);
    }

    private void strike(SimNode node) {
        switch (this.random.nextInt(6)) {
            case 0, 1 -> restart(node);
            case 2 -> cut(node);
            case 3 -> splitOrHeal();
            case 4 -> pause(node);
            default -> this.simulation.network().lossy(this.random.nextBoolean());
        }
    }

    private void growAndShrink() {
        this.simulation.join();
        this.simulation.meet();
        this.simulation.client()
            .start(this.simulation.alive().getFirst(), KEYS.stream().map(Simulation::spec).toList());
        while (this.simulation.alive().size() < 7) {
            pass();
            this.simulation.join();
        }
        pass();
        // a goodbye that is lost looks like a crash: nobody can promise anything then
        this.simulation.network().reliable();
        while (this.simulation.alive().stream().filter(SimNode::isStaying).count() > 1) {
            leave(any(this.simulation.alive().stream().filter(SimNode::isStaying).toList()));
            if (this.random.nextBoolean()) {
                pass();
            }
        }
        while (this.simulation.alive().stream().filter(SimNode::isStaying).count() < this.simulation.leastMembers()) {
            pass();
            this.simulation.join();
        }
        this.simulation.settle(false);
    }

    /** A while with little faults only. */
    private void pass() {
        this.simulation.run(Duration.ofMillis(this.random.nextInt(3000)));
        switch (this.random.nextInt(5)) {
            case 0 -> pause(any(this.simulation.alive()));
            case 1 -> cut(any(this.simulation.alive()));
            case 2 -> fail(any(this.simulation.alive()));
            default -> this.simulation.network().lossy(this.random.nextInt(4) == 0);
        }
    }

    private SimNode any(List<SimNode> nodes) {
        return nodes.get(this.random.nextInt(nodes.size()));
    }

    private void act() {
        SimNode node = any(this.simulation.alive());
        switch (this.random.nextInt(this.simulation.isQuorate() ? 17 : 14)) {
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
            case 16 -> this.simulation.freeze(node);
            default -> throw new IllegalStateException();
        }
    }

    private void move(SimNode node) {
        ChildKey key = KEYS.get(this.random.nextInt(KEYS.size()));
        this.simulation.move(node, key, any(this.simulation.alive()));
    }

    private void splitOrHeal() {
        if (this.simulation.isSplit()) {
            this.simulation.heal();
        }
        else if (this.random.nextBoolean()) {
            this.simulation.split();
        }
    }

    private List<ChildKey> some() {
        List<ChildKey> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, this.random);
        return keys.subList(0, 1 + this.random.nextInt(keys.size()));
    }

    private void start(SimNode node) {
        List<ChildKey> keys = some();
        this.simulation.note("start at " + node.name() + " " + keys);
        this.simulation.client().start(node, keys.stream().map(Simulation::spec).toList());
    }

    private void stop(SimNode node) {
        stop(node, some().stream().limit(4).toList());
    }

    private void stop(SimNode node, List<ChildKey> keys) {
        this.simulation.note("stop at " + node.name() + " " + keys);
        this.simulation.client().stop(node, keys);
    }

    private void change(SimNode node) {
        List<ChildKey> keys = some();
        this.simulation.note("change at " + node.name() + " " + keys);
        this.simulation.client().change(node, keys);
    }

    /** Sometimes two at once. */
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

    /** One way, or both. */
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
     * From all but the eldest, who is never secluded: others would find no cluster then.
     */
    private void seclude(SimNode node) {
        if (node == this.simulation.alive().getFirst()) {
            return;
        }
        Duration duration = Duration.ofMillis(this.random.nextInt(30_000));
        this.simulation.note("seclude " + node.name() + " " + duration);
        this.simulation.network().seclude(node, this.simulation.alive(), duration);
    }

    private void leave(SimNode node) {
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
        keys.forEach(node::fail);
    }

}
