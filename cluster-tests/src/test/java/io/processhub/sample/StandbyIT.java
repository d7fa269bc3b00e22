package io.processhub.sample;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.sample.SampleCluster.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests monitors with a warm standby on three member JVMs. */
@Tag("replicas")
@Tag("long")
class StandbyIT {

    private static final int MONITORS = 300;

    @Test
    void onlyActiveReplicaCallsAndStandbyTakesOverAfterAKill() throws Exception {
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("standby", "--spring.profiles.active=active-passive")) {
            List<Node> nodes = cluster.start(3);
            Set<String> monitors = cluster.startMonitors("/monitors?mode=active-passive", target, MONITORS,
                    Duration.ofMillis(200));
            awaitStandby(cluster, target);
            Map<String, JsonNode> before = rows(nodes.getFirst());

            Node killed = nodes.get(1);
            Set<String> its = target.calls().calledBy(killed.id());
            assertThat(its).isNotEmpty();
            killed.jvm().kill();
            awaitStandby(cluster, target);
            assertThat(rows(nodes.getFirst())).allSatisfy((id, row) -> {
                JsonNode old = Objects.requireNonNull(before.get(id));
                assertThat(row.path("member").asString()).isEqualTo(
                        its.contains(id) ? old.path("standby").path(0).asString() : old.path("member").asString());
            });
            Verdict.assertNeverTwoAtOnce(target, monitors);
        }
    }

    /**
     * Wait until all members agree, and every monitor has an active replica that makes
     * calls and a standby on another member.
     */
    private static void awaitStandby(SampleCluster cluster, Target target) {
        cluster.awaitMembers(cluster.nodes().size());
        await().untilAsserted(() -> {
            Map<String, String> callers = target.calls().callers();
            assertThat(callers).hasSize(MONITORS);
            assertThat(callers.values()).isSubsetOf(cluster.nodes().stream().map(Node::id).toList());
            assertThat(cluster.agreesWith(callers)).isTrue();
            assertThat(rows(cluster.nodes().getFirst())).allSatisfy((id, row) -> {
                assertThat(row.path("standby")).hasSize(1);
                assertThat(row.path("standby").path(0)).isNotEqualTo(row.path("member"));
            });
        });
    }

    private static Map<String, JsonNode> rows(Node node) {
        return node.api().monitors().collect(Collectors.toMap((row) -> row.path("id").asString(), (row) -> row));
    }

}
