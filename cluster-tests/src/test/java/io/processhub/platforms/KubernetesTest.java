package io.processhub.platforms;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.processhub.sample.Net;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Applies the shipped manifests to a real API server. There are no controllers and no
 * kubelet, so the test creates the pods and their endpoints, and starts their JVMs.
 */
@Tag("cloud")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KubernetesTest {

    private static final Path MANIFEST = Hosts.DEPLOY.resolve("kubernetes-no-database.yaml");

    private Hosts hosts;

    private Path directory;

    private ControlPlane kubernetes;

    @BeforeAll
    void startApiServer(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.hosts = new Hosts("kubernetes");
        this.kubernetes = new ControlPlane(this.hosts, directory);
    }

    @AfterAll
    void stop() {
        if (this.hosts != null) {
            this.hosts.close();
        }
    }

    @Test
    void manifestWithDatabasePassesStrictValidation() throws IOException {
        this.kubernetes.apply("database", Hosts.DEPLOY.resolve("kubernetes.yaml"));
    }

    @Test
    void podsFormOneClusterWithTheShippedRoleAndAreScraped() throws IOException {
        this.kubernetes.apply("live", MANIFEST);
        for (int host = 1; host <= 3; host++) {
            startPod("live", "feeds-" + (host - 1), host);
        }
        // An evicted pod still lists an address that a running pod has received since.
        createPod("live", "evicted", 2, "Failed");
        Prometheus prometheus = Prometheus.start(this.hosts, this.directory, "pods",
                (job) -> ((ObjectNode) job.at("/kubernetes_sd_configs/0")).put("kubeconfig_file",
                        this.kubernetes.kubeconfig().toString()));
        this.hosts.awaitCluster("/readyz", 1, 2, 3);
        this.hosts.killFirstVoter();
        this.kubernetes.kubectl("live", "delete pod/feeds-0 endpointslice/feeds-0");
        startPod("live", "feeds-0", 4);
        this.hosts.awaitCluster("/readyz", 2, 3, 4);
        assertThat(this.hosts.member(4).log()).contains("mutual TLS").doesNotContain("RestClientException");
        await().untilAsserted(
                () -> assertThat(prometheus.labels("processhub_members == 3", "namespace", "job", "instance"))
                    .containsExactlyInAnyOrder("live feeds feeds-0", "live feeds feeds-1", "live feeds feeds-2"));
    }

    @Test
    void startupFailsWithoutTheRole() throws IOException {
        this.kubernetes.apply("no-role", MANIFEST);
        this.kubernetes.kubectl("no-role", "delete role feeds");
        TestJvm pod = startPod("no-role", "feeds-0", 5);
        assertThat(pod.exitCode()).isNotZero();
        assertThat(pod.log()).contains("may not list endpointslices", "RoleBinding")
            .doesNotContain("RestClientException");
    }

    @Test
    void discoveryByPodLabelNeedsAnotherPermission() throws IOException {
        this.kubernetes.apply("labels", MANIFEST);
        TestJvm pod = startPod("labels", "feeds-0", 6, "service-name=", "pod-label-name=app", "pod-label-value=feeds");
        assertThat(pod.exitCode()).isNotZero();
        assertThat(pod.log()).contains("may not list pods");
    }

    /**
     * Hazelcast uses this API if its first request for endpoint slices fails for any
     * reason.
     */
    @Test
    void shippedRuleForTheOlderEndpointsApiSuffices() throws IOException {
        this.kubernetes.apply("older", MANIFEST);
        this.kubernetes.kubectl("older",
                "patch role feeds --type=json -p '[{\"op\": \"remove\", \"path\": \"/rules/0\"}]'");
        this.kubernetes.create("older", "apiVersion: v1\nkind: Endpoints\nmetadata: {name: feeds-members}");
        try (TestJvm pod = startPod("older", "feeds-0", 7)) {
            this.hosts.awaitReady(7, "/livez");
            assertThat(pod.log()).doesNotContain("RestClientException");
        }
    }

    /**
     * Create a pod of the StatefulSet, and start it with additional discovery properties.
     */
    private TestJvm startPod(String namespace, String name, int host, String... discovery) throws IOException {
        JsonNode pod = createPod(namespace, name, host, "Running");
        this.kubernetes.create(namespace, """
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: %1$s, labels: {kubernetes.io/service-name: %2$s}}
                addressType: IPv4
                ports: [{name: members, port: 5701}]
                endpoints: [{addresses: [%3$s], conditions: {ready: true}, targetRef: {kind: Pod, name: %1$s}}]
                """.formatted(name, statefulSet(namespace).path("serviceName").asString(), Net.address(host)));

        return this.hosts.start(host, this.kubernetes.launcher(namespace, pod),
                Stream
                    .concat(Stream.of(this.kubernetes.addressProperty()),
                            Stream.of(discovery).map("processhub.cluster.join.kubernetes."::concat))
                    .toList());
    }

    private JsonNode createPod(String namespace, String name, int host, String phase) throws IOException {
        ObjectNode pod = (ObjectNode) statefulSet(namespace).path("template");
        pod.put("apiVersion", "v1").put("kind", "Pod").withObject("metadata").put("name", name);
        pod.putObject("status").put("podIP", Net.address(host)).put("phase", phase);
        this.kubernetes.create(namespace, pod.toString());
        this.kubernetes.kubectl(namespace,
                "patch pod %s --subresource=status -p '{\"status\": %s}'".formatted(name, pod.path("status")));
        return pod;
    }

    private JsonNode statefulSet(String namespace) throws IOException {
        return JsonMapper.shared()
            .readTree(this.kubernetes.kubectl(namespace, "get statefulset feeds -o json"))
            .path("spec");
    }

}
