package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a hub that runs on only some nodes of a cluster. */
@Tag("cluster")
@Tag("quorum")
class NodesWithoutHubTest {

    private static final List<ChildKey> KEYS = IntStream.range(0, 30).mapToObj((i) -> ChildKey.of("k" + i)).toList();

    /**
     * Shorter than the time for which members wait for a silent node to identify itself.
     */
    private static final Duration SOON = Duration.ofSeconds(4);

    private static Simulation simulation(long seed, PartitionToleranceStrategy tolerance) {
        Simulation simulation = new Simulation(seed, null, tolerance);
        simulation.setup().setClocks(Duration.ofMillis(1));
        simulation.network().calm();
        return simulation;
    }

    private static boolean mayAct(SimNode node) {
        return node.leaseLeft().isPositive();
    }

    @Test
    void quorumDoesNotWaitForNodesWithoutAHub() {
        Seeds.run(5, (seed) -> {
            Simulation simulation = simulation(seed, new MajorityQuorum(1, true));
            simulation.joinWithoutHub();
            SimNode first = simulation.join();
            simulation.joinWithoutHub();
            SimNode second = simulation.join();
            simulation.run(SOON);
            assertThat(List.of(first, second)).allMatch(NodesWithoutHubTest::mayAct)
                .allMatch((node) -> node.members().size() == 2);
        });
    }

    @Test
    void shortLivedNodeWithoutAHubIsNotCountedAsALostMember() {
        Seeds.run(5, (seed) -> {
            Simulation simulation = simulation(seed, new MajorityQuorum(1, true));
            SimNode other = simulation.joinWithoutHub();
            SimNode only = simulation.join();
            simulation.run(Duration.ofMillis(400));
            simulation.kill(other);
            simulation.run(Duration.ofSeconds(20));
            assertThat(only).matches(NodesWithoutHubTest::mayAct);
        });
    }

    @Test
    void restartedHubRecoversRecordsStoredOnNodesWithoutAHub() {
        Seeds.run(5, (seed) -> {
            Simulation simulation = simulation(seed, new Divergence());
            SimNode first = simulation.join();
            simulation.joinWithoutHub();
            simulation.joinWithoutHub();
            simulation.run(SOON);
            simulation.client().start(first, KEYS.stream().map(Simulation::spec).toList());
            simulation.run(SOON);
            assertThat(first.running()).hasSize(KEYS.size());
            first.drain();
            simulation.run(Duration.ofSeconds(20));
            assertThat(first.isAlive()).isFalse();
            SimNode next = simulation.join();
            simulation.run(Duration.ofSeconds(30));
            assertThat(next.running()).hasSize(KEYS.size());
        });
    }

    @Test
    void memberIsRemovedAlthoughItsGoodbyeWasLostAndItsNodeStays() {
        Seeds.run(5, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new Divergence());
            stage.simulation().keepNodes();
            stage.dropMessages((_, way) -> way.message() instanceof Message.Goodbye);
            stage.b().drain();
            stage.c().drain();
            stage.advance(25_000);
            assertThat(stage.a().members()).hasSize(1);
        });
    }

}
