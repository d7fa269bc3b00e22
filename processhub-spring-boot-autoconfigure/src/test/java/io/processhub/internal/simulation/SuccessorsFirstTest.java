package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates a fast rolling deployment: voters drain as soon as their successors have
 * started at new addresses, before the successors can vote.
 */
@Tag("quorum")
@Tag("handover")
@Tag("extended")
class SuccessorsFirstTest {

    private static final int SEEDS = 5;

    static Stream<PartitionToleranceStrategy> threeOfFive() {
        return Stream.of(new MajorityQuorum(5, true), new StaticQuorum(3, false));
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void remainingMembersKeepTheirQuorum(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
            replace(stage, List.of(stage.a(), stage.join(), stage.join()));
            assertThat(stage.advanceUntil(12_000, () -> !stage.b().quorum().held())).as("quorum lost").isFalse();
            assertThat(stage.simulation().alive()).hasSize(5).allMatch((node) -> node.quorum().visible() == 5);
        });
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void oneOfFiveMayCrashAsSoonAsThreeHaveLeft(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
            crashAfter(stage, List.of(stage.a(), stage.join(), stage.join()));
        });
    }

    static Stream<PartitionToleranceStrategy> twoOfThree() {
        return Stream.of(new MajorityQuorum(3, true), new StaticQuorum(2, false),
                new DynamicQuorum(60, Duration.ofSeconds(30)));
    }

    @ParameterizedTest
    @MethodSource("twoOfThree")
    void oneOfThreeMayCrashAsSoonAsOneHasLeft(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
            crashAfter(stage, List.of(stage.a()));
        });
    }

    @Test
    void pausedSuccessorDoesNotBlockADrain() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(3, true));
            replace(stage, List.of(stage.a())).getFirst().pause(Duration.ofSeconds(20));
            assertThat(stage.advanceUntil(6000, () -> !stage.a().isAlive())).as("left").isTrue();
            assertThat(stage.advanceUntil(5000, () -> !stage.b().quorum().held())).as("quorum lost").isFalse();
        });
    }

    /** A broken version is deployed and then replaced. */
    @ParameterizedTest
    @MethodSource("twoOfThree")
    void successorsMayCrashWhileBeingAddedAsVoters(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
            List<SimNode> broken = replace(stage, List.of(stage.a(), stage.b()));
            stage.await("first successor added", () -> stage.c().quorum().required() == 3);
            broken.forEach(stage.simulation()::kill);
            stage.advance(20_000);
            broken.forEach((dead) -> stage.join());
            assertThat(stage.simulation().alive()).hasSize(3).allMatch((node) -> node.quorum().held());
        });
    }

    @ParameterizedTest
    @MethodSource("twoOfThree")
    void oneOfThreeMayLeaveAfterAnotherOneHasCrashed(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
            stage.simulation().kill(stage.c());
            stage.a().drain();
            stage.await("left", () -> !stage.a().isAlive());
            assertThat(stage.join().quorum().held()).isTrue();
        });
    }

    @Test
    void crashLoopingSuccessorDoesNotBlockADrain() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(3, true));
        SimNode successor = replace(stage, List.of(stage.a())).getFirst();
        for (int i = 0; i < 12; i++) {
            stage.advance(800);
            stage.simulation().kill(successor);
            successor = stage.simulation().restartInPlace(successor);
        }
        assertThat(stage.a().isAlive()).as("draining member is alive").isFalse();
    }

    private static void crashAfter(ScenarioCluster stage, List<SimNode> leaving) {
        replace(stage, leaving);
        stage.await("left", () -> leaving.stream().noneMatch(SimNode::isAlive));
        stage.simulation().kill(stage.c());
        stage.advance(15_000);
        assertThat(stage.simulation().alive()).allMatch((node) -> node.quorum().held());
    }

    /**
     * Start a successor for each member, drain the members, and return the successors.
     */
    private static List<SimNode> replace(ScenarioCluster stage, List<SimNode> leaving) {
        List<SimNode> successors = leaving.stream().map((node) -> stage.simulation().join()).toList();
        stage.await("up", () -> stage.b().members().size() == stage.simulation().alive().size());
        leaving.forEach(SimNode::drain);
        return successors;
    }

}
