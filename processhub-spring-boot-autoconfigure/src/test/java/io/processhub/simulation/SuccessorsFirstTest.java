package io.processhub.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.Seeds;
import io.processhub.partition.MajorityQuorum;
import io.processhub.partition.StaticQuorum;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A quick deployment: voters are told to leave as soon as their successors are up, which
 * have other addresses, and do not vote yet.
 */
class SuccessorsFirstTest {

    private static final int SEEDS = 5;

    static Stream<PartitionToleranceStrategy> threeOfFive() {
        return Stream.of(new MajorityQuorum(5, true), new StaticQuorum(3, false));
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void thoseThatStayKeepTheirQuorum(PartitionToleranceStrategy tolerance) {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, tolerance);
            replace(stage, List.of(stage.a(), stage.join(), stage.join()));
            assertThat(stage.passUntil(12_000, () -> !stage.b().quorum().held())).as("quorum lost").isFalse();
            assertThat(stage.simulation().alive()).hasSize(5).allMatch((node) -> node.quorum().visible() == 5);
        });
    }

    @ParameterizedTest
    @MethodSource("threeOfFive")
    void oneOfFiveMayCrashAsSoonAsThreeHaveLeft(PartitionToleranceStrategy tolerance) {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, tolerance);
            crashAfter(stage, List.of(stage.a(), stage.join(), stage.join()));
        });
    }

    @Test
    void oneOfThreeMayCrashAsSoonAsOneHasLeft() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(3, true));
            crashAfter(stage, List.of(stage.a()));
        });
    }

    @Test
    void aSuccessorThatIsFrozenKeepsNobodyFromLeaving() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = new Stage(seed, new MajorityQuorum(3, true));
            replace(stage, List.of(stage.a())).getFirst().pause(Duration.ofSeconds(20));
            assertThat(stage.passUntil(6000, () -> !stage.a().isAlive())).as("left").isTrue();
            assertThat(stage.passUntil(5000, () -> !stage.b().quorum().held())).as("quorum lost").isFalse();
        });
    }

    private static void crashAfter(Stage stage, List<SimNode> leaving) {
        replace(stage, leaving);
        stage.await("left", () -> leaving.stream().noneMatch(SimNode::isAlive));
        stage.simulation().kill(stage.c());
        stage.pass(15_000);
        assertThat(stage.simulation().alive()).allMatch((node) -> node.quorum().held());
    }

    /** Answers their successors. */
    private static List<SimNode> replace(Stage stage, List<SimNode> leaving) {
        List<SimNode> successors = leaving.stream().map((node) -> stage.simulation().join()).toList();
        stage.await("up", () -> stage.b().members().size() == stage.simulation().alive().size());
        leaving.forEach(SimNode::drain);
        return successors;
    }

}
