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
        this.simulation.setup().replicateBy(redundancy);
        this.simulation.setup().setClocks(Duration.ofMillis(100));
        this.random = this.simulation.scheduler().random();
    }

    /**
     * Crash and restart three of five members at once. Too few voters remember the
     * grants, but no voter is missing that could be running elsewhere, so the quorum must
     * return.
     */
    static void crashOfThree(long seed) {
        Stage stage = new Stage(seed, new MajorityQuorum(MEMBERS, true));
        List<SimNode> lost = List.of(stage.c(), stage.join(), stage.join());
        lost.forEach(stage.simulation()::kill);
        lost.forEach(stage.simulation()::succeed);
        List<SimNode> here = stage.simulation().alive();
        if (!stage.passUntil(10_000, () -> here.stream().allMatch((node) -> node.quorum().held()))) {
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
        return play(seed, new Churn(seed, tolerance, redundancy), Churn::play);
    }

    /**
     * Simulate what {@code RunningHubTest} does to real members: members also pause, and
     * a draining member's successor joins at a new address without waiting for it to
     * leave.
     */
    static int restless(long seed, PartitionToleranceStrategy tolerance) {
        return play(seed, new Churn(seed, tolerance, new Singularity()), Churn::stir);
    }

    private static int play(long seed, Churn churn, Consumer<Churn> run) {
        try {
            churn.begin();
            run.accept(churn);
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

    /**
     * Start a new member at the given member's address as soon as the address is free.
     */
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
