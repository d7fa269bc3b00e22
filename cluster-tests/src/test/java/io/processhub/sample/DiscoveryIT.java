package io.processhub.sample;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.processhub.sample.SampleCluster.Node;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.sample.ProblemAssertions.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Starts three JVMs at once with the same configured monitors. The members find each
 * other only through Spring Cloud's simple {@code DiscoveryClient}.
 */
@Tag("cloud")
@Tag("cluster")
@Tag("long")
class DiscoveryIT {

    private static final int MEMBERS = 3;

    private static final int MONITORS = 30;

    /**
     * The ports are in separate ranges, so that trying adjacent ports finds no member.
     */
    private final List<Integer> ports = IntStream.range(0, 2 * MEMBERS)
        .mapToObj((i) -> FixedPlacement.ports())
        .toList();

    private final String name = "discovery-" + this.ports.getFirst();

    private final List<TestJvm> jvms = new ArrayList<>();

    @AfterEach
    void endAll() {
        TestJvm.kill(this.jvms);
    }

    @Test
    void threeStartedAtOnceFormOneClusterAndRequestsReachTheMemberThatRunsTheirMonitor() throws Exception {
        try (Target target = new Target()) {
            List<Node> nodes = startAll(target);
            await().untilAsserted(() -> assertThat(nodes).allSatisfy((node) -> {
                assertThat(node.api().get("/cluster").list("members")).hasSize(MEMBERS);
                assertThat(SampleCluster.owners(node)).hasSize(MONITORS).isEqualTo(target.calls().callers());
            }));
            Map<String, String> owners = SampleCluster.owners(nodes.getFirst());
            assertThat(Set.copyOf(owners.values())).hasSize(MEMBERS);
            for (Node node : nodes) {
                owners.forEach((id,
                        owner) -> assertThat(
                                node.api().get("/monitors/" + id + "/owner").body().path("member").asString(""))
                            .isEqualTo(owner));
            }
            Verdict.assertNeverTwoAtOnce(target, owners.keySet());
            assertReportsAreAvailableUntilOwnerStopsResponding(nodes.getFirst().api(), nodes.getLast(), target);
        }
    }

    private static void assertReportsAreAvailableUntilOwnerStopsResponding(Api api, Node owner, Target target)
            throws IOException {
        assertThat(target.calls().children())
            .allSatisfy((id) -> assertThat(api.get("/monitors/" + id).list("results")).isNotEmpty());
        String id = target.calls().calledBy(owner.id()).iterator().next();
        owner.jvm().pause();
        problem(api.get("/monitors/" + id), 503, "Monitor '" + id + "' runs on " + owner.id());
    }

    private List<Node> startAll(Target target) throws IOException {
        List<String> common = new ArrayList<>(
                List.of("spring.profiles.active=discovery", "spring.application.name=" + this.name, "sample.demo=false",
                        "processhub.cluster.join.min-members=" + MEMBERS, "processhub.cluster.join.max-wait=2m"));
        for (int i = 0; i < MEMBERS; i++) {
            String instance = "spring.cloud.discovery.client.simple.instances." + this.name + "[" + i + "].";
            common.add(instance + "uri=http://127.0.0.1:" + this.ports.get(i));
            common.add(instance + "metadata.processhub.hazelcast.port=" + this.ports.get(MEMBERS + i));
        }
        for (int i = 0; i < MONITORS; i++) {
            String child = "processhub.children[" + i + "].";
            common.addAll(List.of(child + "id=m" + i, child + "type=uptime-monitor", child + "args.interval=200ms",
                    child + "args.url=" + target.url("/")));
        }
        for (int i = 0; i < MEMBERS; i++) {
            this.jvms.add(SampleCluster.jvm()
                .start(TestCluster.merge(common, "server.port=" + this.ports.get(i),
                        "processhub.cluster.port=" + this.ports.get(MEMBERS + i))));
        }
        return this.jvms.stream().map(SampleCluster::node).toList();
    }

}
