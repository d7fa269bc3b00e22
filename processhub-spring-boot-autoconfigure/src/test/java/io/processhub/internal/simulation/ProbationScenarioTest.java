package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.quorum.LoneVoterArbiter;
import io.processhub.restart.ExitReason;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
        startRelease(3, children, replicas);
        this.simulation.upstream().takeConnections();

        List<SimNode> successors = join("2", count);
        run(40);

        assertThat(successors).allMatch(SimNode::isProven);
        assertThat(this.simulation.upstream().takeConnections()).hasSizeBetween(1, 3 * count);
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 5 })
    void permanentChildThatReturnsHasWorkedUnlessItReturnsAtOnce(int seconds) {
        startRelease(3, 30, 1);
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
        startRelease(3, 30, 2);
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

    @ParameterizedTest
    @CsvSource({ "true, 60, true", "true, 60, false", "false, 300, true", "false, 300, false" })
    void childrenThatReconnectRegularlyDecideWhetherASuccessorIsReady(boolean heartbeats, int seconds, boolean broken) {
        List<SimNode> old = startReconnecting(heartbeats, seconds, 1);
        this.simulation.upstream().refuse(old, (node) -> broken && !old.contains(node));

        SimNode successor = join("2", 1).getFirst();
        run(25);

        assertThat(successor.isProven()).isEqualTo(!broken);
    }

    @Test
    void outageOfChildrenThatReconnectRegularlyDoesNotHaltTheRollout() {
        List<SimNode> old = startReconnecting(true, 60, 1);
        this.simulation.upstream().refuse(old, (_) -> true);
        run(30);

        SimNode successor = join("2", 1).getFirst();
        run(5);

        assertThat(successor.isProven()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({ "true, 60", "false, 300" })
    void newMemberReceivesTheRolesOfChildrenThatReconnectRegularly(boolean heartbeats, int seconds) {
        startReconnecting(heartbeats, seconds, 2);

        SimNode next = this.simulation.join();
        run(seconds - 10);

        assertThat(next.active()).hasSizeGreaterThanOrEqualTo(10);
    }

    /** Start children whose error never clears, because each connection is closed. */
    private List<SimNode> startReconnecting(boolean heartbeats, int seconds, int replicas) {
        if (heartbeats) {
            this.simulation.setup().useHeartbeats();
        }
        startRelease(1, 30, replicas);
        for (int i = 0; i < 4; i++) {
            run(seconds);
            disconnect();
        }
        run(5);
        return List.copyOf(this.simulation.alive());
    }

    private void disconnect() {
        this.simulation.alive().forEach((node) -> List.copyOf(node.active().keySet()).forEach(node.children()::fail));
    }

    private void startRelease(int members, int children, int replicas) {
        this.simulation.setup().deploy("1");
        this.simulation.formCluster(members);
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
