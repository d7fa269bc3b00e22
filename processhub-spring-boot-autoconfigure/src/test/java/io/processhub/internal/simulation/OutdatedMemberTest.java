package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.Json;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests members that have missed stops and takeovers under {@code divergence}. */
@Tag("quorum")
class OutdatedMemberTest {

    private static void stop(ScenarioCluster stage, ChildKey key) {
        int before = stage.simulation().client().completedCalls();
        stage.simulation().client().stop(stage.a(), List.of(key));
        stage.await("the stop", () -> stage.simulation().client().completedCalls() > before);
        assertThat(stage.simulation().client().lastStop().errors()).isEmpty();
    }

    @ParameterizedTest(name = "started again: {0}, stopped again: {1}")
    @CsvSource({ "false, false", "true, false", "true, true" })
    void takeoverOnTheOtherSideDoesNotUndoAStop(boolean startedAgain, boolean stoppedAgain) {
        Seeds.run(6, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new Divergence());
            Simulation simulation = stage.simulation();
            simulation.setup().calmChildren();
            ChildKey key = stage.runChild(stage.a(), stage.c());
            // The pause delays the takeover, which then has the highest epoch.
            stage.c().pause(Duration.ofSeconds(10));
            simulation.sides().split(List.of(stage.c()), 5, 10);
            stage.advance(2000);
            stop(stage, key);
            if (startedAgain) {
                simulation.client().start(stage.a(), List.of(Simulation.spec(key).args(new Json("7"))));
                stage.awaitActive(key, stage.a());
            }
            if (stoppedAgain) {
                stop(stage, key);
            }
            stage.advance(30_000);
            stage.awaitActive(key, stage.c());
            simulation.sides().merge();
            stage.advance(20_000);
            assertThat(simulation.alive().stream().flatMap((node) -> node.children().args().values().stream()))
                .isEqualTo((startedAgain && !stoppedAgain) ? List.of("7") : List.of());
        });
    }

    @Test
    void memberThatWasRemovedDuringAPauseTakesNothingOverBeforeItRejoins() {
        Seeds.run(4, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new Divergence());
            ChildKey other = stage.child(stage.a(), stage.c());
            ChildKey own = stage.child(stage.c(), stage.a());
            stage.run(other, stage.a());
            stage.run(own, stage.c());
            stage.simulation().sides().freeze(stage.c());
            for (int step = 0; step < 300; step++) {
                stage.advance(100);
                assertThat(stage.c().running()).doesNotContainKey(other);
            }
            stage.awaitActive(own, stage.c());
            assertThat(stage.a().running()).containsOnlyKeys(other);
        });
    }

    @Test
    void minorityThatWasPausedTogetherWaitsAfterEachPause() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new Divergence());
        List<SimNode> paused = List.of(stage.join(), stage.join());
        ChildKey key = stage.runChild(stage.a(), stage.b());
        stage.simulation().sides().split(paused, 5, 10);
        for (int pause = 0; pause < 2; pause++) {
            paused.forEach((node) -> node.pause(Duration.ofSeconds(20)));
            stage.advance(40_000);
            assertThat(paused).allMatch((node) -> node.running().isEmpty());
        }
        stage.await("the takeover", () -> paused.stream().anyMatch((node) -> node.running().containsKey(key)));
    }

    @Test
    void pauseWithoutRemovalDoesNotDelayATakeover() {
        Seeds.run(2, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new Divergence());
            ChildKey key = stage.runChild(stage.a(), stage.c());
            stage.c().pause(Duration.ofSeconds(5));
            stage.simulation().kill(stage.a());
            stage.advance(8000);
            assertThat(stage.c().running()).containsKey(key);
        });
    }

}
