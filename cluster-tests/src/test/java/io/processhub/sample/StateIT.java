package io.processhub.sample;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.processhub.sample.SampleCluster.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Verifies that the monitors' state survives a kill during a join.
 */
@Tag("state")
@Tag("handover")
@Tag("long")
class StateIT {

    private static final int MONITORS = 1500;

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void killDuringJoinLosesNeitherMonitorsNorCheckpoints(boolean newcomerDies) throws Exception {
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("struck", "--sample.checkpoint-interval=100ms")) {
            List<Node> nodes = cluster.start(2);
            cluster.startMonitors("/monitors", target, MONITORS, Duration.ofSeconds(2));
            // The states are saved and backed up while the next member starts.
            Map<String, Target.State> saved = await().until(() -> target.calls().states(),
                    (states) -> states.size() == MONITORS
                            && states.values().stream().allMatch((state) -> state.checks() > 0));
            Node newcomer = cluster.start(1).getFirst();
            await().pollInterval(Duration.ofMillis(20))
                .until(() -> nodes.getFirst()
                    .api()
                    .get("/cluster")
                    .list("members")
                    .anyMatch((member) -> member.path("id").asString().equals(newcomer.id())
                            && member.path("monitors").asLong() > 0));
            Node victim = newcomerDies ? newcomer : nodes.get(1);
            victim.jvm().kill();
            long killed = System.nanoTime();
            await().until(() -> target.callsAfter(killed).byChild().size() == MONITORS);
            assertThat(StateVerdict.of(saved, target.callsAfter(killed), List.of()).violations(Fault.StateLoss.NONE))
                .isEmpty();
            assertThat(SampleCluster.owners(nodes.getFirst())).hasSize(MONITORS).doesNotContainValue(victim.id());
        }
    }

}
