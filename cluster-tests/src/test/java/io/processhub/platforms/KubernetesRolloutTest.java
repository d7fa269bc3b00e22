package io.processhub.platforms;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.processhub.platforms.Kubelet.Pod;
import io.processhub.support.PostgresServer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Rolls out a broken release of {@link Connections} with the shipped manifests and the
 * real controllers, and rolls it back.
 */
@Tag("cloud")
@Tag("upgrades")
@Tag("supervision")
@Tag("long")
class KubernetesRolloutTest {

    private static final String BROKEN_IMAGE = "registry.example.com/feeds:2.0";

    private static final int ENTITIES = 20;

    private static Hosts hosts;

    private static ControlPlane kubernetes;

    @AutoClose
    private Kubelet kubelet;

    private @Nullable PostgresServer postgres;

    private String namespace;

    private String workload;

    private int calls;

    @BeforeAll
    static void startControlPlane(@TempDir Path directory) throws Exception {
        hosts = new Hosts("rollout");
        kubernetes = new ControlPlane(hosts, directory);
        kubernetes.startControllers();
        Kubelet.prepare(hosts, kubernetes);
    }

    @AfterEach
    void stopDatabase() {
        if (this.postgres != null) {
            this.postgres.close();
        }
    }

    @AfterAll
    static void stop() {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void deploymentKeepsItsOldMembersAndLosesAtMostThreeChildrenOfEachType() throws Exception {
        List<Pod> old = deployWithDatabase("versions", true);
        Map<String, String> before = connections(old);

        Pod broken = rollOutBrokenRelease();

        assertThat(old).noneMatch(Pod::isDeleted);
        Map<String, String> after = connections(this.kubelet.pods());
        Map<String, Long> interrupted = before.keySet()
            .stream()
            .filter((id) -> !before.get(id).equals(after.get(id)))
            .collect(Collectors.groupingBy((id) -> id.substring(0, id.indexOf('.')), TreeMap::new,
                    Collectors.counting()));
        System.out.println("Connections that the broken release has interrupted: " + interrupted);
        assertThat(interrupted).containsOnlyKeys(Connections.TYPES)
            .allSatisfy((_, count) -> assertThat(count).isLessThanOrEqualTo(3));
        assertThat(undo(broken)).containsExactlyInAnyOrderElementsOf(old);
    }

    @Test
    void deploymentWithoutVersionNumbersStopsAtItsFirstMember() throws Exception {
        List<Pod> old = deployWithDatabase("no-versions", false);

        Pod broken = rollOutBrokenRelease();

        assertThat(old).noneMatch(Pod::isDeleted);
        assertThat(undo(broken)).containsExactlyInAnyOrderElementsOf(old);
    }

    @Test
    void statefulSetStopsAtItsFirstMember() throws Exception {
        kubernetes.apply("no-database", Hosts.DEPLOY.resolve("kubernetes-no-database.yaml"));
        List<Pod> old = start("no-database", "statefulset/feeds", true, DataSourceAutoConfiguration.class.getName());

        Pod broken = rollOutBrokenRelease();

        assertThat(old).filteredOn(Pod::isDeleted).map(Pod::name).containsExactly("feeds-2");
        assertThat(undo(broken)).filteredOn(old::contains).hasSize(2);
    }

    private List<Pod> deployWithDatabase(String namespace, boolean versions) throws Exception {
        this.postgres = PostgresServer.startOrSkip(hosts.net().here().getHostAddress());
        kubernetes.apply(namespace, Hosts.DEPLOY.resolve("kubernetes.yaml"));
        kubernetes.kubectl(namespace, "create secret generic feeds-database --from-literal='SPRING_DATASOURCE_URL="
                + this.postgres.url() + "'");
        return start(namespace, "deployment/feeds", versions, "");
    }

    private List<Pod> start(String namespace, String workload, boolean versions, String excluded) throws Exception {
        this.namespace = namespace;
        this.workload = workload;
        this.kubelet = new Kubelet(hosts, kubernetes, namespace, Connections.class,
                (image) -> List.of("spring.application.version=" + (versions ? image.replaceFirst(".*:", "") : ""),
                        "test.broken=" + image.equals(BROKEN_IMAGE), "spring.autoconfigure.exclude=" + excluded));
        List<Pod> pods = awaitRollout();
        hosts.awaitCluster("/readyz", pods.stream().map((pod) -> pod.host).toArray(Integer[]::new));
        hosts.get(pods.getFirst().host, "/connect");
        awaitAllConnections(pods);
        callEntities();
        return pods;
    }

    /** Return the only new pod, once each broken type has kept it from becoming ready. */
    private Pod rollOutBrokenRelease() throws Exception {
        kubernetes.kubectl(this.namespace, "set image " + this.workload + " feeds=" + BROKEN_IMAGE);
        eventually().until(() -> brokenPods().stream().anyMatch((pod) -> pod.readinessProbes.get() > 0));
        Pod broken = brokenPods().getFirst();
        callEntities();
        eventually().untilAsserted(() -> {
            String reason = reason(broken);
            assertThat(reason).doesNotContain("unaffected");
            assertThat(Connections.TYPES).filteredOn((type) -> !type.equals("unaffected"))
                .allSatisfy((type) -> assertThat(reason)
                    .containsPattern("type '" + type + "'[^;]* [1-9]\\d* of the \\d+ here are parked or keep failing"));
        });
        // A child that keeps failing would now pass its role on, or be relocated.
        int probes = broken.readinessProbes.get();
        eventually().until(() -> broken.readinessProbes.get() >= probes + 3);

        System.out.println(this.namespace + ": " + connections(this.kubelet.pods()).size() + " connections are open; "
                + reason(broken));
        assertThat(broken.wasEverReady).isFalse();
        assertThat(brokenPods()).containsExactly(broken);
        assertThat(this.kubelet.pods()).filteredOn((pod) -> !pod.equals(broken)).allMatch((pod) -> pod.ready);
        return broken;
    }

    private List<Pod> undo(Pod broken) throws Exception {
        kubernetes.kubectl(this.namespace, "rollout undo " + this.workload);
        eventually().until(() -> !this.kubelet.pods().contains(broken));
        List<Pod> pods = awaitRollout();
        awaitAllConnections(pods);
        callEntities();
        return pods;
    }

    private List<Pod> awaitRollout() throws Exception {
        eventually().untilAsserted(() -> assertThat(this.kubelet.pods()).hasSize(3).allMatch((pod) -> pod.ready));
        kubernetes.kubectl(this.namespace, "rollout status --timeout=2m " + this.workload);
        return this.kubelet.pods();
    }

    private void awaitAllConnections(List<Pod> pods) {
        eventually().untilAsserted(
                () -> assertThat(connections(pods)).hasSize(Connections.TYPES.size() * Connections.PER_TYPE));
    }

    private void callEntities() {
        Pod pod = this.kubelet.pods().stream().filter((candidate) -> candidate.ready).findFirst().orElseThrow();
        this.calls++;
        for (int i = 0; i < ENTITIES; i++) {
            assertThat(hosts.get(pod.host, "/increment?id=e" + i).asInt()).isEqualTo(this.calls);
        }
    }

    private List<Pod> brokenPods() {
        return this.kubelet.history().stream().filter((pod) -> pod.image().equals(BROKEN_IMAGE)).toList();
    }

    private ConditionFactory eventually() {
        return await().failFast(this.kubelet::assertNoProblems);
    }

    private static Map<String, String> connections(List<Pod> pods) {
        Map<String, String> all = new HashMap<>();
        pods.forEach((pod) -> hosts.get(pod.host, "/connections")
            .forEachEntry((id, token) -> all.put(id, token.asString())));
        return all;
    }

    private static String reason(Pod pod) throws Exception {
        return JsonMapper.shared()
            .readTree(pod.get("management", "/actuator/health/processHub/default", Duration.ofMinutes(1)).body())
            .at("/details/reason")
            .asString("");
    }

}
