package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.CoordinatorInput;

/**
 * The shapes of a randomized simulation run: which members join, which
 * {@link RandomFaults} are injected, and how the run ends.
 */
final class RandomRun {

    private static final int ACTIONS = 30;

    private final Simulation simulation;

    private final Random random;

    private final RandomFaults faults;

    private boolean operates;

    private boolean partialPartitions;

    private boolean stops;

    private boolean changes;

    private boolean pauses;

    private boolean restarts;

    private boolean hangs;

    RandomRun(Simulation simulation) {
        this.simulation = simulation;
        this.random = simulation.scheduler().random();
        this.faults = new RandomFaults(simulation);
    }

    Simulation simulation() {
        return this.simulation;
    }

    RandomFaults faults() {
        return this.faults;
    }

    Random random() {
        return this.random;
    }

    /**
     * Add operator actions: cordoning, weight changes, migration pauses and rebalancing.
     */
    void withOperators() {
        this.operates = true;
    }

    /** Add partial partitions. */
    void withPartialPartitions() {
        this.partialPartitions = true;
    }

    /** Add frequent stops. */
    void withStops() {
        this.stops = true;
    }

    /** Add updates of the children's arguments. */
    void withChanges() {
        this.changes = true;
    }

    /** Add pauses and resumes of children. */
    void withPauses() {
        this.pauses = true;
    }

    /** Add requested restarts of children. */
    void withRestarts() {
        this.restarts = true;
    }

    /** Add children that hang, and heartbeats. */
    void withHangs() {
        this.hangs = true;
        this.simulation.setup().useHeartbeats();
    }

    void play() {
        boolean ownNumbers = this.simulation.setup().maxReplicas() > 1;
        this.simulation.formCluster(ownNumbers ? 3 + this.random.nextInt(3) : 1 + this.random.nextInt(5));
        if (ownNumbers) {
            this.simulation.client().start(this.simulation.alive().getFirst(), this.faults.specs(RandomFaults.KEYS));
            this.simulation.run(Duration.ofSeconds(10));
        }
        for (int i = 0; i < ACTIONS; i++) {
            this.simulation.run(Duration.ofMillis(this.random.nextInt(1000)));
            this.faults.act();
            if (this.operates) {
                this.faults.operate(this.faults.any(this.simulation.alive()));
            }
            if (this.partialPartitions && this.random.nextInt(5) == 0) {
                this.faults.isolate(this.faults.any(this.simulation.alive()));
            }
            if (this.stops && this.random.nextInt(3) == 0) {
                this.faults.stop(this.faults.any(this.simulation.alive()));
            }
            if (this.changes) {
                this.faults.change(this.faults.any(this.simulation.alive()));
            }
            disturbReplicas();
            if (this.pauses) {
                this.faults.pauseOrResume(this.faults.any(this.simulation.alive()));
            }
            if (this.hangs && this.random.nextInt(3) == 0) {
                this.faults.hang(this.faults.any(this.simulation.alive()));
            }
            if (this.restarts && this.random.nextInt(3) == 0) {
                this.faults.restartChildren(this.faults.any(this.simulation.alive()));
            }
        }
        this.faults.endSlowness();
        if (this.operates) {
            this.simulation.alive().forEach((node) -> node.cordon(false));
            this.simulation.settling().settle(true, this::resumeMoves);
        }
        else {
            this.simulation.settling().settle(true);
        }
    }

    private void disturbReplicas() {
        if (this.simulation.setup().maxReplicas() == 1) {
            return;
        }
        // An update of the arguments changes the numbers too.
        if (!this.changes && this.random.nextInt(3) == 0) {
            this.faults.changeReplicas(this.faults.any(this.simulation.alive()));
        }
        if (this.random.nextInt(4) == 0) {
            this.faults.refuse(this.faults.any(this.simulation.alive()));
        }
    }

    /**
     * Resume migrations after a delay, because the resuming member must first learn of
     * any pause requested on a paused or partitioned member.
     */
    private void resumeMoves() {
        this.simulation.run(Duration.ofSeconds(15));
        this.faults.any(this.simulation.alive()).signal(new CoordinatorInput.PauseMoves(false));
    }

    void longRun(int actions) {
        for (int i = 0; i < actions; i++) {
            while (this.simulation.alive().size() < 5) {
                this.simulation.join();
            }
            this.simulation.run(Duration.ofMillis(this.random.nextInt(1000)));
            this.faults.act();
        }
        this.simulation.settling().settle(true);
    }

    void fight() {
        this.simulation.setup().setClocks(Duration.ofMillis(100));
        this.simulation.formCluster(3 + this.random.nextInt(3));
        for (int i = 0; i < 60; i++) {
            if (this.simulation.setup().tolerance().quorum(1) == 1 && !this.simulation.setup().isArbitrated()
                    && this.simulation.voterSets().isForgotten(this.simulation.alive())) {
                // Members that start in isolation would each have a quorum, as
                // documented.
                return;
            }
            if (i % 10 == 0) {
                this.simulation.client()
                    .start(this.faults.any(this.simulation.alive()),
                            this.faults.specs(RandomFaults.KEYS.subList(0, 2)));
            }
            this.simulation.run(Duration.ofMillis(this.random.nextInt(700)));
            disturbReplicas();
            this.faults.injectFault(this.faults.any(this.simulation.alive()));
        }
    }

    /**
     * Five members on a starved machine: they pause for about a lease again and again, so
     * quorums flap and map calls are late or lost, during a partition and its merge.
     */
    void starve() {
        for (int i = 0; i < 5; i++) {
            this.simulation.join();
        }
        this.simulation.awaitDiscovery();
        this.simulation.client()
            .start(this.simulation.alive().getFirst(), RandomFaults.KEYS.stream().map(Simulation::spec).toList());
        this.simulation.run(Duration.ofSeconds(3));
        this.simulation.network().lossy(true);
        this.simulation.network().loseCalls(0.7);
        starveFor(3);
        this.simulation.sides().split();
        starveFor(6 + this.random.nextInt(10));
        this.simulation.sides().heal();
        starveFor(8 + this.random.nextInt(12));
        // Later faults could repair by chance what the merge left behind.
        this.simulation.network().loseCalls(0);
        this.simulation.network().calm();
        this.simulation.settling().settleWithoutReset();
    }

    private void starveFor(int seconds) {
        for (int i = 0; i < seconds * 4; i++) {
            SimNode node = this.faults.any(this.simulation.alive());
            if (!node.isPaused()) {
                node.pause(Duration.ofMillis(200 + this.random.nextInt(1300)));
            }
            this.simulation.run(Duration.ofMillis(250));
        }
    }

    void stopAndStartAgain() {
        this.simulation.formCluster(2 + this.random.nextInt(3));
        this.simulation.client()
            .start(this.simulation.alive().getFirst(), RandomFaults.KEYS.stream().map(Simulation::spec).toList());
        for (int i = 0; i < 10; i++) {
            this.simulation.run(Duration.ofSeconds(1 + this.random.nextInt(12)));
            List<ChildKey> keys = this.faults.some();
            this.simulation.network().loseResponses(0.5);
            this.faults.stop(this.faults.any(this.simulation.alive()), keys);
            this.simulation.run(Duration.ofMillis(100 + this.random.nextInt(3000)));
            this.simulation.network().loseResponses(0);
            List<ChildKey> stopped = keys.stream().filter(this.simulation.sides()::isStopped).toList();
            SimNode node = this.faults.any(this.simulation.alive());
            this.simulation.note("start again at " + node.name() + " " + stopped);
            this.simulation.client().startAgain(node, stopped.stream().map(Simulation::spec).toList());
        }
        this.simulation.settling().settle(false);
    }

    void restartAtNewAddresses() {
        this.simulation.formCluster(3 + this.random.nextInt(3));
        int doubled = this.random.nextInt(30);
        for (int i = 0; i < 30; i++) {
            if (i % 5 == 0) {
                this.simulation.client()
                    .start(this.faults.any(this.simulation.alive()),
                            RandomFaults.KEYS.stream().limit(2).map(Simulation::spec).toList());
            }
            this.simulation.run(Duration.ofMillis(this.random.nextInt((this.random.nextInt(4) == 0) ? 25_000 : 700)));
            if (i == doubled) {
                this.faults.duplicateName(this.faults.any(this.simulation.alive()));
            }
            else if (this.random.nextInt(3) == 0) {
                List<SimNode> nodes = new ArrayList<>(this.simulation.alive());
                Collections.shuffle(nodes, this.random);
                nodes.subList(0, this.random.nextInt(nodes.size())).forEach(this.faults::restartAtNewAddress);
            }
            else {
                this.faults.injectFault(this.faults.any(this.simulation.alive()));
            }
        }
    }

    void growAndShrink() {
        this.simulation.join();
        this.simulation.awaitDiscovery();
        this.simulation.client()
            .start(this.simulation.alive().getFirst(), RandomFaults.KEYS.stream().map(Simulation::spec).toList());
        while (this.simulation.alive().size() < 7) {
            this.faults.pass();
            this.simulation.join();
        }
        this.faults.pass();
        // A lost goodbye looks like a crash, after which the quorum is not guaranteed.
        this.simulation.network().reliable();
        while (this.simulation.alive().stream().filter(SimNode::isStaying).count() > 1) {
            this.faults.leave(this.faults.any(this.simulation.alive().stream().filter(SimNode::isStaying).toList()));
            if (this.random.nextBoolean()) {
                this.faults.pass();
            }
        }
        while (this.simulation.alive().stream().filter(SimNode::isStaying).count() < this.simulation.setup()
            .minMembers()) {
            this.faults.pass();
            this.simulation.join();
        }
        this.simulation.settling().settle(false);
    }

}
