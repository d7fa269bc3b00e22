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
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.redundancy.Singularity;

/**
 * Simulates a crash loop during a deployment. On a healthy network, five members crash,
 * leave and restart at their previous addresses, about one per second. At most one is
 * missing at the end, and all children must run without operator action.
 */
final class Churn {

    private static final int MEMBERS = 5;

    private static final int EVENTS = 30;

    private static final List<ChildSpec> CHILDREN = IntStream.range(0, 12)
        .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)))
        .toList();

    private final Simulation simulation;

    private final Random random;

    /** The most recent member at each address, whether alive or not. */
    private final List<SimNode> members = new ArrayList<>();

    private Churn(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy redundancy) {
        this.simulation = new Simulation(seed, null, tolerance);
        this.simulation.setup().useRedundancy(redundancy);
        this.simulation.setup().setClocks(Duration.ofMillis(100));
        this.random = this.simulation.scheduler().random();
    }

    /**
     * Crash and restart three of five members at once. Too few voters remember the
     * grants, but no voter is missing that could be running elsewhere, so the quorum must
     * return.
     */
    static void crashOfThree(long seed) {
        ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(MEMBERS, true));
        List<SimNode> lost = List.of(stage.c(), stage.join(), stage.join());
        lost.forEach(stage.simulation()::kill);
        lost.forEach(stage.simulation()::restartInPlace);
        List<SimNode> here = stage.simulation().alive();
        if (!stage.advanceUntil(10_000, () -> here.stream().allMatch((node) -> node.quorum().held()))) {
            throw new AssertionError("seed " + seed + ": five connected members have no quorum");
        }
    }

    /** Run one seed without replicas. */
    static int play(long seed, PartitionToleranceStrategy tolerance) {
        return play(seed, tolerance, new Singularity());
    }

    /**
     * Run one seed, and throw an {@link AssertionError} with the trace if a check fails.
     * @return the number of completed client calls
     */
    static int play(long seed, PartitionToleranceStrategy tolerance, RedundancyStrategy redundancy) {
        return Simulation.withSizesOf(seed, () -> play(seed, new Churn(seed, tolerance, redundancy), Churn::play));
    }

    /**
     * Simulate what {@code SoakClusterTest} does to real members: members also pause, and
     * a draining member's successor joins at a new address without waiting for it to
     * leave.
     */
    static int withPauses(long seed, PartitionToleranceStrategy tolerance) {
        return Simulation.withSizesOf(seed,
                () -> play(seed, new Churn(seed, tolerance, new Singularity()), Churn::pauseAndReplace));
    }

    private static int play(long seed, Churn churn, Consumer<Churn> run) {
        try {
            churn.begin();
            run.accept(churn);
            return churn.simulation.client().completedCalls();
        }
        catch (AssertionError ex) {
            throw new AssertionError(
                    "seed " + seed + ": " + ex.getMessage() + "\n" + String.join("\n", churn.simulation.trace()), ex);
        }
    }

    private void begin() {
        IntStream.range(0, MEMBERS).forEach((i) -> this.members.add(this.simulation.join()));
        this.simulation.awaitDiscovery();
        this.simulation.client().start(this.members.getFirst(), CHILDREN);
    }

    private void pauseAndReplace() {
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
                drainOrCrash(node);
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
        this.simulation.settling().settleWithoutReset();
    }

    private void replace(SimNode gone) {
        this.members.set(this.members.indexOf(gone),
                gone.isAlive() ? this.simulation.join() : this.simulation.restartInPlace(gone));
    }

    private void play() {
        int mostMissing = 1 + this.random.nextInt(2);
        for (int i = 0; i < EVENTS; i++) {
            this.simulation.run(Duration.ofMillis(this.random.nextInt(2000)));
            restartOrRemove(mostMissing);
        }
        List<SimNode> missing = this.members.stream().filter((node) -> !node.isStaying()).toList();
        missing.stream().skip(this.random.nextInt(2)).forEach(this::restart);
        this.simulation.settling()
            .settleWithoutReset(() -> missing.stream().filter(this.members::contains).forEach(this::restart));
    }

    private void restartOrRemove(int mostMissing) {
        List<SimNode> gone = this.members.stream().filter((node) -> !node.isAlive()).toList();
        List<SimNode> staying = this.members.stream().filter(SimNode::isStaying).toList();
        boolean full = MEMBERS - staying.size() >= mostMissing;
        if (!gone.isEmpty() && (full || this.random.nextBoolean())) {
            restart(any(gone));
        }
        else if (!full) {
            drainOrCrash(any(staying));
        }
    }

    private void drainOrCrash(SimNode node) {
        if (this.random.nextInt(3) == 0) {
            this.simulation.note("drain " + node.name());
            node.drain();
        }
        else {
            this.simulation.crash(node);
        }
    }

    /**
     * Start a new member at the given member's address as soon as the address is free.
     */
    private void restart(SimNode gone) {
        while (gone.isAlive()) {
            this.simulation.run(Duration.ofSeconds(1));
        }
        this.members.set(this.members.indexOf(gone), this.simulation.restartInPlace(gone));
    }

    private SimNode any(List<SimNode> nodes) {
        return nodes.get(this.random.nextInt(nodes.size()));
    }

}
