package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.Role;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static io.processhub.internal.simulation.Chaos.assertCallsComplete;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Simulates replicated children. A child must never have too many replicas, nor two
 * active ones in the active-passive model. Eventually all its replicas must run on their
 * owners.
 */
@Tag("replicas")
class ReplicationSimulationTest {

    private static final int SEEDS = 2;

    @ParameterizedTest
    @MethodSource
    void configuredNumberOfReplicasRunsWithTheExpectedRoles(PartitionToleranceStrategy tolerance,
            RedundancyStrategy strategy) {
        assertCallsComplete(SEEDS, (seed) -> Chaos.replicating(seed, null, tolerance, strategy));
    }

    static Stream<Arguments> configuredNumberOfReplicasRunsWithTheExpectedRoles() {
        return tolerances().flatMap((tolerance) -> Stream.of(Model.values())
            .flatMap((model) -> Stream.of(new Factor(2), new Factor(3), Factor.CLUSTER_SIZE)
                .map((factor) -> arguments(tolerance, new Replication(factor, model, Signal.NONE)))));
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("tolerances")
    void childrenThatFailOnTheirOwnerAreRelocatedAndNeverRunTwice(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(4 * SEEDS, (seed) -> Chaos.relocating(seed, tolerance, (seed % 2 == 0) ? new Singularity()
                : new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Signal.NONE)));
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    void childrenChangeTheirOwnNumbersDuringFaults(PartitionToleranceStrategy tolerance) {
        List<RedundancyStrategy> hubs = List.of(new Singularity(), new Singularity(), new Singularity(),
                new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Signal.NONE),
                new Replication(new Factor(2), Model.ACTIVE_ACTIVE, Signal.NONE));
        assertCallsComplete(5 * SEEDS, (seed) -> Chaos.changingReplicas(seed, tolerance,
                hubs.get(Math.floorMod(seed, hubs.size())), RandomRun::play));
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource({ "quorums", "arbiter" })
    void oneReplicaIsActiveWhileNumbersChangeAndMembersCompete(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(2 * SEEDS, (seed) -> Chaos.changingReplicas(seed, tolerance, new Singularity(),
                (seed % 2 == 0) ? RandomRun::fight : RandomRun::play));
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("tolerances")
    void standbysReplaceFailingReplicasWhileNumbersChange(PartitionToleranceStrategy tolerance) {
        long demotions = Seeds.sum(4 * SEEDS, (seed) -> {
            int[] count = { 0 };
            Chaos.changingReplicas(seed, tolerance, new Singularity(), (run) -> {
                run.play();
                count[0] = run.faults().demotions();
            });
            return count[0];
        });
        assertThat(demotions).as("failing replicas that became standbys").isPositive();
    }

    static Stream<PartitionToleranceStrategy> arbiter() {
        return Stream.of(new DatabaseArbiter(Duration.ofSeconds(30)));
    }

    private static Stream<PartitionToleranceStrategy> tolerances() {
        return Stream.of(new Divergence(), new MajorityQuorum(1, true));
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    @Tag("extended")
    void promotedReplicaContinuesFromTheLatestCheckpoint(PartitionToleranceStrategy tolerance) {
        long promotions = Seeds.sum(8 * SEEDS, (seed) -> Chaos.promotions(seed, tolerance));
        assertThat(promotions).as("promotions that continued from a checkpoint").isPositive();
    }

    /**
     * One member leaves gracefully and hands over its children's state. Another one
     * crashes.
     */
    @ParameterizedTest
    @MethodSource("tolerances")
    @Tag("extended")
    void activeRoleReturnsWhenMembersRejoin(PartitionToleranceStrategy tolerance) {
        Simulation simulation = new Simulation(Seeds.one(), null, tolerance);
        simulation.network().calm();
        simulation.setup().useMigration(new HotSwap(true));
        simulation.setup().useRedundancy(new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Signal.NONE));
        List<SimNode> nodes = Stream.generate(simulation::join).limit(4).toList();
        simulation.run(Duration.ofSeconds(20));
        simulation.client()
            .start(nodes.getFirst(),
                    IntStream.range(0, 40).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList());
        simulation.run(Duration.ofSeconds(10));
        Map<ChildKey, String> before = activePlaces(simulation);
        nodes.get(1).drain();
        comeBack(simulation, nodes.get(1));
        assertThat(activePlaces(simulation)).isEqualTo(before);
        simulation.crash(nodes.get(2));
        comeBack(simulation, nodes.get(2));
        assertThat(activePlaces(simulation)).isEqualTo(before);
    }

    /** The move begins as an overlapping hot swap, which only a sole replica may make. */
    @ParameterizedTest
    @MethodSource("tolerances")
    @Tag("variation")
    void standbysThatAreAddedDuringAHotSwapWaitForTheActiveReplicaToStop(PartitionToleranceStrategy tolerance) {
        Simulation simulation = new Simulation(Seeds.one(), null, tolerance);
        simulation.network().calm();
        simulation.setup().useMigration(new HotSwap(false));
        simulation.setup().allowReplicas(3);
        List<SimNode> nodes = Stream.generate(simulation::join).limit(4).toList();
        simulation.run(Duration.ofSeconds(20));
        List<ChildSpec> specs = IntStream.range(0, 40).mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i))).toList();
        simulation.client().start(nodes.getFirst(), specs);
        simulation.run(Duration.ofSeconds(10));
        nodes.getLast().drain();
        simulation.client().update(nodes.getFirst(), specs.stream().map((spec) -> spec.replicas(3)).toList());
        simulation.run(Duration.ofSeconds(40));
        assertThat(nodes.getLast().isAlive()).isFalse();
        assertThat(actives(simulation)).hasSize(40);
        assertThat(simulation.alive()).allSatisfy((node) -> assertThat(node.running()).hasSize(40));
    }

    private static void comeBack(Simulation simulation, SimNode node) {
        simulation.run(Duration.ofSeconds(40));
        assertThat(node.isAlive()).isFalse();
        assertThat(actives(simulation)).hasSize(40);
        simulation.restartInPlace(node);
        simulation.run(Duration.ofSeconds(80));
    }

    private static Map<ChildKey, String> activePlaces(Simulation simulation) {
        Map<ChildKey, String> places = new TreeMap<>();
        actives(simulation).forEach((key, claim) -> places.put(key, claim.member().address()));
        return places;
    }

    private static Map<ChildKey, Claim> actives(Simulation simulation) {
        Map<ChildKey, Claim> active = new TreeMap<>();
        simulation.alive().forEach((node) -> node.children().replicas().forEach((key, claim) -> {
            if (claim.role() == Role.ACTIVE) {
                active.put(key, claim);
            }
        }));
        return active;
    }

    @ParameterizedTest
    @MethodSource("quorums")
    void invariantsHoldWhileMembersCompeteForTheActiveRole(PartitionToleranceStrategy tolerance) {
        assertCallsComplete(2 * SEEDS, (seed) -> Chaos.fightForRoles(seed, tolerance));
    }

    static Stream<PartitionToleranceStrategy> quorums() {
        return Stream.of(new MajorityQuorum(1, true), new StaticQuorum(2, false),
                new DynamicQuorum(50, Duration.ofSeconds(30)));
    }

}
