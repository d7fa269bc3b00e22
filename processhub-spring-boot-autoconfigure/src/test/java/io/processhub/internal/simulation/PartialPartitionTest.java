package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.Seeds;
import io.processhub.partition.MajorityQuorum;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Five members, of which some do not hear each other, though the eldest hears all. */
class PartialPartitionTest {

    private static final int SEEDS = 2;

    private static Stage five(long seed) {
        Stage stage = new Stage(seed, new MajorityQuorum(1, true));
        stage.join();
        stage.join();
        return stage;
    }

    /**
     * Alone with the eldest it has no quorum; the cluster counts it in all the same, so
     * that nobody would take its child over.
     */
    @Test
    void whatAMemberRanThatOnlyTheEldestHearsRunsElsewhereUntilTheNetworkIsWhole() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = five(seed);
            SimNode secluded = stage.simulation().alive().getLast();
            ChildKey key = stage.child(secluded, stage.b());
            stage.run(key, secluded);
            stage.simulation().network().seclude(secluded, stage.simulation().alive(), Duration.ofSeconds(60));
            assertThat(stage.passUntil(7000, () -> stage.b().active().containsKey(key))).as("taken over, seed %d", seed)
                .isTrue();
            stage.pass(60_000);
            stage.awaitActive(key, secluded);
            assertThat(stage.b().members()).as("members, seed %d", seed).hasSize(5);
        });
    }

    @Test
    void betweenTwoHalvesThatTheEldestJoinsNothingChanges() {
        Seeds.play(SEEDS, (seed) -> {
            Stage stage = five(seed);
            List<SimNode> nodes = stage.simulation().alive();
            nodes.forEach((node) -> stage.run(stage.child(node, (node == stage.a()) ? stage.b() : stage.a()), node));
            long changes = nodes.stream().mapToLong(SimNode::changes).sum();
            for (SimNode one : nodes.subList(1, 3)) {
                for (SimNode other : nodes.subList(3, 5)) {
                    stage.simulation().network().cut(one, other, Duration.ofSeconds(30));
                    stage.simulation().network().cut(other, one, Duration.ofSeconds(30));
                }
            }
            stage.pass(40_000);
            assertThat(nodes.stream().mapToLong(SimNode::changes).sum()).as("starts and ends, seed %d", seed)
                .isEqualTo(changes);
            assertThat(nodes).as("active, seed %d", seed).allSatisfy((node) -> assertThat(node.active()).isNotEmpty());
        });
    }

}
