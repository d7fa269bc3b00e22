package io.processhub.internal.simulation;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MigrationStrategy;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Changes the membership while moves wait for running work. No move may interrupt work,
 * no child may stay held back, and all children must reach their owners.
 */
@Tag("handover")
class SlowWorkSimulationTest {

    private static final int CHILDREN = 40;

    static Stream<MigrationStrategy> strategies() {
        return Stream.of(new ColdSwap(), new HotSwap(true), new HotSwap(false));
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void movesWaitForWorkThroughJoinsDrainsCrashesAndRestarts(MigrationStrategy migration) {
        Seeds.run(6, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new Divergence(), migration);
            Simulation simulation = stage.simulation();
            simulation.setup().calmChildren();
            simulation.setup().slowDownWork();
            List<ChildKey> keys = IntStream.range(0, CHILDREN).mapToObj((i) -> ChildKey.of("k" + i)).toList();
            simulation.client().start(stage.a(), keys.stream().map(Simulation::spec).toList());
            stage.advance(3000);
            Set<SimNode> everyone = new LinkedHashSet<>();
            // Some seeds need more disturbances before enough moves have met running
            // work.
            for (int i = 0; i < 12 || i < 24 && awaited(everyone) <= 5; i++) {
                // Several crashes in a row would quarantine a child.
                disturb(simulation, i == 6);
                everyone.addAll(simulation.alive());
                stage.advance((int) simulation.scheduler().millis(100, 6000).toMillis());
            }
            stage.advance(120_000);

            assertThat(awaited(everyone)).isGreaterThan(5);
            assertThat(everyone).flatMap((node) -> node.work().interrupted()).as("interrupted").isEmpty();
            assertThat(simulation.alive()).allMatch(SimNode::isStaying)
                .flatMap((node) -> node.work().held())
                .as("held")
                .isEmpty();
            List<Member> members = simulation.alive().getFirst().members();
            keys.forEach((key) -> assertThat(simulation.alive())
                .as(() -> key + ": " + simulation.alive().getFirst().view().get(key))
                .filteredOn((node) -> node.running().containsKey(key))
                .extracting(SimNode::id)
                .containsExactly(ScenarioCluster.owner(key, members)));
        });
    }

    private static int awaited(Set<SimNode> nodes) {
        return nodes.stream().mapToInt((node) -> node.work().awaited()).sum();
    }

    private static void disturb(Simulation simulation, boolean crash) {
        List<SimNode> nodes = simulation.alive().stream().filter(SimNode::isStaying).toList();
        SimNode node = simulation.scheduler().chance(0.5) ? nodes.getLast() : nodes.getFirst();
        switch ((nodes.size() < 3) ? 0 : crash ? 3 : simulation.scheduler().random().nextInt(3)) {
            case 0 -> simulation.join();
            case 1 -> node.drain();
            case 3 -> simulation.kill(node);
            default -> node.work().held().forEach((child) -> node.children().fail(child.key()));
        }
    }

}
