package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when the remaining members may continue after a majority of the voters is lost or
 * appears to be.
 */
@Tag("quorum")
@Tag("extended")
class LostVotersScenariosTest {

    private static final ChildKey KEY = ChildKey.of("k");

    private static final int SEEDS = 3;

    /**
     * Neither new members nor elapsed time restore the quorum, because the lost voters
     * could be running elsewhere.
     */
    @ParameterizedTest
    @MethodSource
    void replacingAMajorityOfVotersRequiresAClusterSizeReset(PartitionToleranceStrategy tolerance, int lost) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), tolerance);
        stage.run(KEY, stage.a());
        Stream.of(stage.a(), stage.b()).limit(lost).forEach(stage.simulation()::kill);
        stage.join();
        stage.join();
        stage.advance(60_000);
        List<SimNode> alive = stage.simulation().alive();
        assertThat(alive).hasSize(5 - lost).noneMatch((node) -> node.quorum().held());
        stage.c().signal(new CoordinatorInput.ResetClusterSize(alive.size()));
        stage.await("child running again", () -> alive.stream().anyMatch((node) -> node.active().containsKey(KEY)));
    }

    static Stream<Arguments> replacingAMajorityOfVotersRequiresAClusterSizeReset() {
        return Stream.of(Arguments.of(new MajorityQuorum(1, true), 2), Arguments.of(new StaticQuorum(2, false), 2),
                Arguments.of(new DynamicQuorum(60, Duration.ofSeconds(30)), 2),
                Arguments.of(new StaticQuorum(1, false), 1));
    }

    /**
     * The reset does not have to wait until the cluster removes the unresponsive members.
     */
    @Test
    void clusterSizeResetCountsOnlyResponsiveMembers() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(3, true));
        stage.run(KEY, stage.a());
        stage.dropMessages((from, way) -> from != stage.c());
        stage.await("no quorum", () -> !stage.c().quorum().held());
        assertThat(stage.c().members()).hasSize(3);
        stage.c().signal(new CoordinatorInput.ResetClusterSize(1));
        stage.advance(100);
        List.of(stage.a(), stage.b()).forEach(stage.simulation()::kill);
        stage.awaitActive(KEY, stage.c());
    }

    @ParameterizedTest
    @MethodSource("quorums")
    void votersThatRestartAtNewAddressesAreRecognizedByName(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
            stage.run(KEY, stage.a());
            List<SimNode> lost = List.of(stage.a(), stage.b());
            lost.forEach(stage.simulation()::kill);
            lost.forEach(stage.simulation()::restartAtNewAddress);
            stage.await("child running again",
                    () -> stage.simulation().alive().stream().anyMatch((node) -> node.active().containsKey(KEY)));
        });
    }

    /**
     * One member restarts at its own address or at the address of the other lost voter.
     */
    @ParameterizedTest
    @MethodSource("quorums")
    void memberRestartedAtAVotersAddressIsNotMistakenForThatVoter(PartitionToleranceStrategy tolerance) {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, tolerance);
            stage.run(KEY, stage.a());
            List.of(stage.a(), stage.b()).forEach(stage.simulation()::kill);
            boolean moved = seed % 2 == 0;
            stage.simulation().restartAtNewAddress(moved ? stage.b() : stage.a());
            stage.simulation().restartAt(moved ? stage.a() : stage.b(), stage.b());
            stage.await("child running again",
                    () -> stage.simulation().alive().stream().anyMatch((node) -> node.active().containsKey(KEY)));
        });
    }

    static Stream<PartitionToleranceStrategy> quorums() {
        return Stream.of(new MajorityQuorum(1, true), new MajorityQuorum(3, true), new StaticQuorum(2, false));
    }

    /**
     * One voter was only paused, and resumes after the others have continued without it.
     */
    @Test
    void pausedVoterStaysInactiveAfterAnotherMemberTakesItsName() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
            stage.run(KEY, stage.a());
            stage.a().pause(Duration.ofSeconds(30));
            stage.simulation().sides().split(List.of(stage.a()), 5, 10);
            stage.simulation().kill(stage.b());
            // A name that two listed members share would identify neither.
            stage.await("the removal of both voters", () -> stage.c().members().size() == 1);
            List<SimNode> successors = Stream.of(stage.a(), stage.b())
                .map(stage.simulation()::restartAtNewAddress)
                .toList();
            stage.advance(29_000);
            assertThat(Stream.concat(successors.stream(), Stream.of(stage.c())))
                .anyMatch((node) -> node.active().containsKey(KEY));
            stage.advance(5000);
            assertThat(stage.a().active()).isEmpty();
            stage.simulation().sides().merge();
            stage.awaitQuorum(stage.a(), stage.c());
        });
    }

    /** The original voters are alive but partitioned. */
    @Test
    void voterIsNotConsideredDeadIfItsNameWasUsedByTwoLiveMembers() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new StaticQuorum(2, false));
        stage.run(KEY, stage.a());
        List<SimNode> others = List.of(stage.a(), stage.b());
        List<SimNode> doubles = others.stream().map(stage.simulation()::restartAtNewAddress).toList();
        stage.advance(300);
        stage.simulation().sides().split(others, 5, 10);
        stage.advance(60_000);
        assertThat(stage.a().active()).containsKey(KEY);
        assertThat(stage.c().quorum().held()).isFalse();
        assertThat(doubles).noneMatch((node) -> node.quorum().held());
    }

    /** The two groups cannot reach each other, although the cluster has not split yet. */
    @Test
    void voterSetIsNotResetWhileOtherVotersStillFormAQuorum() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(1, true));
        SimNode d = stage.join();
        SimNode e = stage.join();
        ChildKey key = stage.runChild(stage.a(), stage.b());
        List<SimNode> enough = List.of(stage.a(), stage.b(), stage.c());
        stage.dropMessages((from, way) -> enough.contains(from) != enough.stream().anyMatch(way::to));
        stage.simulation().kill(e);
        stage.simulation().restartAtNewAddress(e);
        stage.simulation().join();
        stage.simulation().join();
        stage.advance(60_000);
        assertThat(stage.a().active()).containsKey(key);
        assertThat(d.quorum().held()).isFalse();
    }

}
