package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.partition.MajorityQuorum;
import io.processhub.redundancy.Singularity;

/**
 * Five members that crash, leave and come back at their addresses, about one a second, on
 * a network without trouble, as in a crash loop beside a deployment. In the end at most
 * one is missing, and everything has to run without anybody's help.
 */
final class Churn {

    private static final int MEMBERS = 5;

    private static final int EVENTS = 30;

    private static final List<ChildSpec> CHILDREN = IntStream.range(0, 12)
        .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)))
        .toList();

    private final Simulation simulation;

    private final Random random;

    /** The last one at each address, whether it is here or not. */
    private final List<SimNode> members = new ArrayList<>();

    private Churn(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy redundancy) {
        this.simulation = new Simulation(seed, null, tolerance);
        this.simulation.setup().replicateBy(redundancy);
        this.simulation.setup().setClocks(Duration.ofMillis(100));
        this.random = this.simulation.scheduler().random();
    }

    /**
     * Three members crash at once, and are started again: too few remember what was
     * granted, but nobody is missing who could have gone on elsewhere.
     */
    static void crashOfThree(long seed) {
        Stage stage = new Stage(seed, new MajorityQuorum(MEMBERS, true));
        List<SimNode> lost = List.of(stage.c(), stage.join(), stage.join());
        lost.forEach(stage.simulation()::kill);
        lost.forEach(stage.simulation()::succeed);
        List<SimNode> here = stage.simulation().alive();
        if (!stage.passUntil(10_000, () -> here.stream().allMatch((node) -> node.quorum().held()))) {
            throw new AssertionError("seed " + seed + ": no quorum of five members that see each other");
        }
    }

    /** Plays one seed in which children have no replicas. */
    static int play(long seed, PartitionToleranceStrategy tolerance) {
        return play(seed, tolerance, new Singularity());
    }

    /**
     * Plays one seed; throws an {@link AssertionError} with the story if something does
     * not hold.
     * @return how many calls of the application were answered
     */
    static int play(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy redundancy) {
        return play(seed, new Churn(seed, tolerance, redundancy), Churn::play);
    }

    /**
     * Plays what {@code RunningHubTest} does to real members: they pause, too, and who
     * leaves has a successor at another address, which does not wait for it.
     */
    static int restless(long seed, PartitionToleranceStrategy tolerance) {
        return play(seed, new Churn(seed, tolerance, new Singularity()), Churn::stir);
    }

    private static int play(long seed, Churn churn, Consumer<Churn> life) {
        try {
            churn.begin();
            life.accept(churn);
            return churn.simulation.client().answers();
        }
        catch (AssertionError ex) {
            throw new AssertionError(
                    "seed " + seed + ": " + ex.getMessage() + "\n" + String.join("\n", churn.simulation.trace()), ex);
        }
    }

    private void begin() {
        IntStream.range(0, MEMBERS).forEach((i) -> this.members.add(this.simulation.join()));
        this.simulation.meet();
        this.simulation.client().start(this.members.getFirst(), CHILDREN);
    }

    private void stir() {
        this.simulation.run(Duration.ofSeconds(5));
        SimNode missing = null;
        for (int i = 0; i < EVENTS / 2; i++) {
            this.simulation.run(Duration.ofMillis(this.random.nextInt(1000)));
            SimNode node = any(this.members.stream().filter(SimNode::isStaying).toList());
            if (this.random.nextBoolean()) {
                this.simulation.note("pause " + node.name());
                node.pause(this.simulation.scheduler().millis(200, 2200));
            }
            else if (missing == null) {
                go(node);
                missing = node;
            }
            else {
                replace(missing);
                missing = null;
            }
        }
        if (missing != null) {
            replace(missing);
        }
        this.simulation.settling().settleAlone();
    }

    private void replace(SimNode gone) {
        this.members.set(this.members.indexOf(gone),
                gone.isAlive() ? this.simulation.join() : this.simulation.succeed(gone));
    }

    private void play() {
        int mostMissing = 1 + this.random.nextInt(2);
        for (int i = 0; i < EVENTS; i++) {
            this.simulation.run(Duration.ofMillis(this.random.nextInt(2000)));
            comeOrGo(mostMissing);
        }
        List<SimNode> missing = this.members.stream().filter((node) -> !node.isStaying()).toList();
        missing.stream().skip(this.random.nextInt(2)).forEach(this::comeBack);
        this.simulation.settling().settleAlone();
    }

    private void comeOrGo(int mostMissing) {
        List<SimNode> gone = this.members.stream().filter((node) -> !node.isAlive()).toList();
        List<SimNode> staying = this.members.stream().filter(SimNode::isStaying).toList();
        boolean full = MEMBERS - staying.size() >= mostMissing;
        if (!gone.isEmpty() && (full || this.random.nextBoolean())) {
            comeBack(any(gone));
        }
        else if (!full) {
            go(any(staying));
        }
    }

    private void go(SimNode node) {
        if (this.random.nextInt(3) == 0) {
            this.simulation.note("drain " + node.name());
            node.drain();
        }
        else {
            this.simulation.crash(node);
        }
    }

    /** Somebody else comes to its address, as soon as that is free. */
    private void comeBack(SimNode gone) {
        while (gone.isAlive()) {
            this.simulation.run(Duration.ofSeconds(1));
        }
        this.members.set(this.members.indexOf(gone), this.simulation.succeed(gone));
    }

    private SimNode any(List<SimNode> nodes) {
        return nodes.get(this.random.nextInt(nodes.size()));
    }

}
