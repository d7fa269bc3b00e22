package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests voters that restart on the other side of a partition, where they must not form a
 * second quorum. The simulation's invariants provide the assertions.
 */
@Tag("quorum")
class RestartAcrossPartitionTest {

    /**
     * One of three members is partitioned and replaced by a new member. Another voter
     * then crashes and restarts on the partitioned member's side.
     */
    @ParameterizedTest
    @MethodSource("twoOfThree")
    void oneOfThreeRestartsOnTheOutdatedSide(PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), tolerance);
        stage.runChild(stage.a(), stage.b());
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.join();
        stage.simulation().kill(stage.c());
        stage.simulation().restartInPlace(stage.c(), stage.b());
        stage.advance(15_000);
    }

    static Stream<PartitionToleranceStrategy> twoOfThree() {
        return Stream.of(new MajorityQuorum(3, true), new StaticQuorum(2, false));
    }

    /**
     * Two of five members are partitioned, and the others replace them with two new
     * voters.
     */
    @ParameterizedTest
    @ValueSource(ints = { 1, 2 })
    void someOfFiveRestartOnTheOutdatedSide(int back) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(5, true));
        SimNode d = stage.join();
        stage.join();
        stage.runChild(stage.a(), stage.b());
        stage.simulation().sides().split(List.of(stage.a(), stage.b()), 5, 10);
        stage.join();
        stage.join();
        stage.advance(3000);
        Stream.of(stage.c(), d).limit(back).forEach((node) -> {
            stage.simulation().kill(node);
            stage.simulation().restartInPlace(node, stage.b());
        });
        stage.advance(15_000);
    }

    /**
     * Two of five members crash, one is partitioned, and an operator correctly resets the
     * cluster size to three. The crashed members then restart on the side that missed the
     * reset.
     */
    @Test
    void twoOfFiveRestartOnTheSideThatMissedTheSizeReset() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(5, true));
        SimNode d = stage.join();
        SimNode e = stage.join();
        ChildKey key = stage.runChild(stage.a(), stage.b());
        List.of(d, e).forEach(stage.simulation()::kill);
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.advance(3000);
        stage.a().signal(new CoordinatorInput.ResetClusterSize(3));
        stage.awaitActive(key, stage.a());
        List.of(d, e).forEach((node) -> stage.simulation().restartInPlace(node, stage.b()));
        stage.advance(15_000);
    }

    /**
     * Three of five members crash, and the cluster size is reset to two while the
     * survivors are partitioned from each other. One member restarts on the first side
     * and two on the second.
     */
    @Test
    void threeOfFiveRestartOnBothSidesAfterASizeReset() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(5, true));
        SimNode d = stage.join();
        SimNode e = stage.join();
        stage.runChild(stage.a(), stage.b());
        List.of(stage.c(), d, e).forEach(stage.simulation()::kill);
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.advance(3000);
        stage.a().signal(new CoordinatorInput.ResetClusterSize(2));
        stage.advance(1000);
        stage.simulation().restartInPlace(stage.c());
        List.of(d, e).forEach((node) -> stage.simulation().restartInPlace(node, stage.b()));
        stage.advance(15_000);
    }

    /**
     * One of three members is partitioned, and its child is taken over. A member of the
     * majority then crashes and restarts on the minority side with a clock that is
     * behind.
     */
    @Test
    void epochsStayOrderedWhenAVoterRestartsWithASlowClock() {
        Seeds.run(8, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(3, true));
            ChildKey key = stage.runChild(stage.b(), stage.a());
            stage.simulation().sides().split(List.of(stage.a(), stage.c()), 5, 10);
            stage.awaitActive(key, stage.a());
            stage.simulation().kill(stage.c());
            stage.simulation().setup().setClocks(Duration.ofMinutes(2));
            stage.simulation().restartInPlace(stage.c(), stage.b());
            stage.advance(10_000);
        });
    }

}
