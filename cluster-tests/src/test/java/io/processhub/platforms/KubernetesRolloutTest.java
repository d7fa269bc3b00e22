package io.processhub.platforms;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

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

    private static final int ADDED = 6;

    private static Hosts hosts;

    private static ControlPlane kubernetes;

    @AutoClose
    private Kubelet kubelet;

    private @Nullable PostgresServer postgres;

    private String namespace;

    private String workload;

    private int calls;

    private int perType = Connections.PER_TYPE;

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
    void childrenKeepWorkingWhileAReleaseIsHaltedAndChildrenAreAddedAndAMemberIsKilled() throws Exception {
        List<Pod> old = deployWithDatabase("versions", true);
        Pod broken = rollOutBrokenRelease();
        Pod victim = old.stream()
            .filter((pod) -> connections(List.of(pod)).containsKey(Connections.LEADER))
            .findFirst()
            .orElse(old.getFirst());
        Pod survivor = old.stream().filter((pod) -> !pod.equals(victim)).findFirst().orElseThrow();
        Availability availability = new Availability();

        availability.sample(Connections.ids(0, Connections.PER_TYPE), Duration.ofMinutes(1));
        hosts.get(survivor.host, "/connect?from=" + Connections.PER_TYPE + "&to=" + (Connections.PER_TYPE + ADDED));
        this.perType += ADDED;
        availability.sample(Connections.ids(0, this.perType), Duration.ofMinutes(1));
        victim.kill();
        availability.sample(Connections.ids(0, this.perType), Duration.ofMinutes(3));

        Map<String, Double> worst = availability.worstShareByType();
        System.out.println("Share of the time in which the worst child of each type worked: " + worst);
        assertThat(worst).containsKeys("leader", "throwing", "throwing-pair", "unaffected")
            .allSatisfy((type, share) -> assertThat(share).as(type).isGreaterThan(0.9));
        assertThat(broken.wasEverReady).isFalse();
        assertThat(undo(broken)).contains(survivor);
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
        hosts.get(pods.getFirst().host, "/connect?from=0&to=" + this.perType);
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
            assertThat(Connections.TYPES).filteredOn((type) -> !type.equals("unaffected"))
                .allSatisfy((type) -> assertThat(reason).contains("Type '" + type + "' has failed its trial"));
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
        eventually()
            .untilAsserted(() -> assertThat(connections(pods)).containsOnlyKeys(Connections.ids(0, this.perType)));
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

    /** Samples which connections are open on any pod that responds. */
    private final class Availability {

        private final Map<String, List<Boolean>> samples = new HashMap<>();

        void sample(List<String> ids, Duration time) {
            await().pollInterval(Duration.ofMillis(500)).during(time).atMost(time.multipliedBy(2)).until(() -> {
                Set<String> open = new HashSet<>();
                KubernetesRolloutTest.this.kubelet.pods().forEach((pod) -> open.addAll(openOn(pod)));
                ids.forEach((id) -> this.samples.computeIfAbsent(id, (_) -> new ArrayList<>()).add(open.contains(id)));
                return true;
            });
        }

        private static Collection<String> openOn(Pod pod) {
            try {
                return JsonMapper.shared()
                    .readTree(pod.get("http", "/connections", Duration.ofSeconds(5)).body())
                    .propertyNames();
            }
            catch (IOException ex) {
                // The pod has been killed, or is starting.
                return List.of();
            }
            catch (InterruptedException ex) {
                throw new IllegalStateException(ex);
            }
        }

        Map<String, Double> worstShareByType() {
            Map<String, Double> worst = new TreeMap<>();
            this.samples.forEach((id, open) -> worst.merge(id.substring(0, id.indexOf('.')),
                    (double) Collections.frequency(open, true) / open.size(), Math::min));
            return worst;
        }

    }

    private static String reason(Pod pod) throws Exception {
        return JsonMapper.shared()
            .readTree(pod.get("management", "/actuator/health/processHub/default", Duration.ofMinutes(1)).body())
            .at("/details/reason")
            .asString("");
    }

}
