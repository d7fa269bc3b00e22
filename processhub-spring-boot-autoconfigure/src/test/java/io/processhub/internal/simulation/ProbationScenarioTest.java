package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.quorum.LoneVoterArbiter;
import io.processhub.restart.ExitReason;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks which releases become ready. */
@Tag("supervision")
@Tag("upgrades")
@Tag("extended")
class ProbationScenarioTest {

    private final Simulation simulation = new Simulation(Seeds.one(), null,
            new LoneVoterArbiter(Duration.ofSeconds(30), Duration.ofSeconds(10)));

    ProbationScenarioTest() {
        this.simulation.useChildTable();
        this.simulation.setup().setClocks(Duration.ofMillis(1));
        this.simulation.setup().calmChildren();
        this.simulation.setup().allowReplicas(2);
        this.simulation.network().calm();
    }

    @ParameterizedTest
    @CsvSource({ "2, 30, 1", "2, 30, 2", "2, 1, 1", "3, 3, 1", "3, 1, 2" })
    void successorsThatJoinTogetherAllBecomeReady(int count, int children, int replicas) {
        startRelease(children, replicas);
        this.simulation.upstream().takeConnections();

        List<SimNode> successors = join("2", count);
        run(40);

        assertThat(successors).allMatch(SimNode::isProven);
        assertThat(this.simulation.upstream().takeConnections()).hasSizeBetween(1, 3 * count);
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 5 })
    void permanentChildThatReturnsHasWorkedUnlessItReturnsAtOnce(int seconds) {
        startRelease(30, 1);
        SimNode successor = join("2", 1).getFirst();

        for (int i = 0; i < 40 / seconds; i++) {
            run(seconds);
            List.copyOf(successor.active().keySet())
                .forEach(
                        (key) -> successor.children().exit(successor.children().find(key), new ExitReason.Completed()));
        }

        assertThat(successor.isProven()).isEqualTo(seconds > 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void childThatEndsDirectlyAfterAHeartbeatHasWorkedUnlessItFails(boolean fails) {
        this.simulation.setup().useHeartbeats();
        startRelease(30, 2);
        SimNode successor = join("2", 1).getFirst();

        for (int i = 0; i < 50; i++) {
            // Each child sends a heartbeat at least every 400 ms.
            this.simulation.run(Duration.ofMillis(800));
            List.copyOf(successor.active().keySet())
                .forEach((key) -> successor.children()
                    .exit(successor.children().find(key),
                            fails ? new ExitReason.Failed("second item") : new ExitReason.Completed()));
        }

        assertThat(successor.isProven()).isEqualTo(!fails);
    }

    private void startRelease(int children, int replicas) {
        this.simulation.setup().deploy("1");
        this.simulation.formCluster(3);
        this.simulation.client()
            .start(this.simulation.alive().getFirst(),
                    IntStream.range(0, children)
                        .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)).replicas(replicas))
                        .toList());
        run(25);
    }

    private List<SimNode> join(String version, int count) {
        this.simulation.setup().deploy(version);
        this.simulation.setup().awaitApplications();
        this.simulation.setup().useProbation();
        List<SimNode> joined = IntStream.range(0, count).mapToObj((_) -> this.simulation.join()).toList();
        run(2);
        for (SimNode node : joined) {
            node.cordon(false);
            // Long enough for the next one to choose another predecessor.
            this.simulation.run(Duration.ofMillis(50));
        }
        return joined;
    }

    private void run(int seconds) {
        this.simulation.run(Duration.ofSeconds(seconds));
    }

}
