package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests five members of which some cannot reach each other, although the oldest reaches
 * all.
 */
@Tag("quorum")
class PartialPartitionTest {

    private static final int SEEDS = 2;

    private static ScenarioCluster five(long seed) {
        ScenarioCluster stage = new ScenarioCluster(seed, new MajorityQuorum(1, true));
        stage.join();
        stage.join();
        return stage;
    }

    /**
     * A member that reaches only the oldest has no quorum. It remains a cluster member,
     * however, so its child would not normally be taken over.
     */
    @Test
    void childOfAMemberThatReachesOnlyTheOldestRunsElsewhereUntilTheNetworkHeals() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = five(seed);
            SimNode secluded = stage.simulation().alive().getLast();
            ChildKey key = stage.runChild(secluded, stage.b());
            stage.simulation().network().isolate(secluded, stage.simulation().alive(), Duration.ofSeconds(60));
            assertThat(stage.advanceUntil(17_000, () -> stage.b().active().containsKey(key)))
                .as("taken over, seed %d", seed)
                .isTrue();
            stage.advance(60_000);
            stage.awaitActive(key, secluded);
            assertThat(stage.b().members()).as("members, seed %d", seed).hasSize(5);
        });
    }

    @Test
    void childrenAreUnaffectedWhenOnlyTheOldestConnectsTwoHalves() {
        Seeds.run(SEEDS, (seed) -> {
            ScenarioCluster stage = five(seed);
            List<SimNode> nodes = stage.simulation().alive();
            nodes.forEach((node) -> stage.run(stage.child(node, (node == stage.a()) ? stage.b() : stage.a()), node));
            long changes = nodes.stream().mapToLong(SimNode::changes).sum();
            for (SimNode one : nodes.subList(1, 3)) {
                for (SimNode other : nodes.subList(3, 5)) {
                    stage.simulation().network().cut(one, other, Duration.ofSeconds(30));
                    stage.simulation().network().cut(other, one, Duration.ofSeconds(30));
                }
            }
            stage.advance(40_000);
            assertThat(nodes.stream().mapToLong(SimNode::changes).sum())
                .as("child starts and claim changes, seed %d", seed)
                .isEqualTo(changes);
            assertThat(nodes).as("active, seed %d", seed).allSatisfy((node) -> assertThat(node.active()).isNotEmpty());
        });
    }

}
