package io.processhub.platforms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import io.processhub.sample.Net;
import io.processhub.sample.Shell;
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

    private String url;

    @BeforeAll
    void startApiServer(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.hosts = new Hosts("kubernetes");
        this.url = "https://" + this.hosts.server() + ":6443";
        String token = UUID.randomUUID().toString();
        Files.writeString(directory.resolve("tokens"), token + ",admin,admin,system:masters\n");
        Files.writeString(directory.resolve("kubeconfig"), """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: apiserver.crt}}]
                users: [{name: test, user: {token: "%s"}}]
                """.formatted(this.url, token));
        run("openssl genrsa -out accounts.key 2048");
        String security = Files.readString(Hosts.DEPLOY.resolve("../production/security.md"));
        run(security.substring(security.indexOf("mkdir tls")).split("```")[0]);
        this.hosts.serve("etcd --data-dir=" + directory.resolve("etcd"));
        this.hosts.serve("""
                kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=%2$s --advertise-address=%2$s
                --cert-dir=%1$s --token-auth-file=%1$s/tokens --authorization-mode=RBAC
                --service-cluster-ip-range=10.96.0.0/24 --service-account-issuer=%3$s
                --service-account-key-file=%1$s/accounts.key --service-account-signing-key-file=%1$s/accounts.key
                """.formatted(directory, this.hosts.server(), this.url));
        await().ignoreExceptions().untilAsserted(() -> kubectl("default", "get --raw /readyz"));
    }

    @AfterAll
    void stop() {
        if (this.hosts != null) {
            this.hosts.close();
        }
    }

    @Test
    void manifestWithDatabasePassesStrictValidation() throws IOException {
        apply("database", Hosts.DEPLOY.resolve("kubernetes.yaml"));
    }

    @Test
    void podsFormOneClusterWithTheShippedRoleAndAreScraped() throws IOException {
        apply("live", MANIFEST);
        for (int host = 1; host <= 3; host++) {
            startPod("live", "feeds-" + (host - 1), host);
        }
        // An evicted pod still lists an address that a running pod has received since.
        createPod("live", "evicted", 2, "Failed");
        Prometheus prometheus = Prometheus.start(this.hosts, this.directory, "pods",
                (job) -> ((ObjectNode) job.at("/kubernetes_sd_configs/0")).put("kubeconfig_file",
                        this.directory.resolve("kubeconfig").toString()));
        this.hosts.awaitCluster("/readyz", 1, 2, 3);
        this.hosts.killFirstVoter();
        kubectl("live", "delete pod/feeds-0 endpointslice/feeds-0");
        startPod("live", "feeds-0", 4);
        this.hosts.awaitCluster("/readyz", 2, 3, 4);
        assertThat(this.hosts.member(4).log()).contains("mutual TLS").doesNotContain("RestClientException");
        await().untilAsserted(
                () -> assertThat(prometheus.labels("processhub_members == 3", "namespace", "job", "instance"))
                    .containsExactlyInAnyOrder("live feeds feeds-0", "live feeds feeds-1", "live feeds feeds-2"));
    }

    @Test
    void startupFailsWithoutTheRole() throws IOException {
        apply("no-role", MANIFEST);
        kubectl("no-role", "delete role feeds");
        TestJvm pod = startPod("no-role", "feeds-0", 5);
        assertThat(pod.exitCode()).isNotZero();
        assertThat(pod.log()).contains("may not list endpointslices", "RoleBinding")
            .doesNotContain("RestClientException");
    }

    @Test
    void discoveryByPodLabelNeedsAnotherPermission() throws IOException {
        apply("labels", MANIFEST);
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
        apply("older", MANIFEST);
        kubectl("older", "patch role feeds --type=json -p '[{\"op\": \"remove\", \"path\": \"/rules/0\"}]'");
        create("older", "apiVersion: v1\nkind: Endpoints\nmetadata: {name: feeds-members}");
        try (TestJvm pod = startPod("older", "feeds-0", 7)) {
            this.hosts.awaitReady(7, "/livez");
            assertThat(pod.log()).doesNotContain("RestClientException");
        }
    }

    private void apply(String namespace, Path manifest) throws IOException {
        kubectl(namespace, "create namespace " + namespace);
        kubectl(namespace, "apply --validate=strict --warnings-as-errors -f " + manifest);
    }

    /**
     * Create a pod of the StatefulSet, and start it with additional discovery properties.
     */
    private TestJvm startPod(String namespace, String name, int host, String... discovery) throws IOException {
        JsonNode pod = createPod(namespace, name, host, "Running");
        create(namespace, """
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: {name: %1$s, labels: {kubernetes.io/service-name: %2$s}}
                addressType: IPv4
                ports: [{name: members, port: 5701}]
                endpoints: [{addresses: [%3$s], conditions: {ready: true}, targetRef: {kind: Pod, name: %1$s}}]
                """.formatted(name, statefulSet(namespace).path("serviceName").asString(), Net.address(host)));

        // The mount is private to the pod, which finds its files at their usual paths.
        List<String> launcher = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c",
                "mount -n --bind $0 /var/run && exec env \"$@\"", volumes(namespace, pod).toString()));
        pod.at("/spec/containers/0/env")
            .valueStream()
            .filter((variable) -> variable.has("valueFrom"))
            .forEach((variable) -> {
                String field = "/" + variable.at("/valueFrom/fieldRef/fieldPath").asString().replace('.', '/');
                launcher.add(variable.path("name").asString() + "=" + pod.at(field).asString());
            });
        launcher.add("SPRING_CONFIG_ADDITIONAL_LOCATION=file:/var/run/");
        return this.hosts.start(host, launcher,
                Stream.concat(Stream.of("kubernetes-master=" + this.url), Stream.of(discovery))
                    .map("processhub.cluster.join.kubernetes."::concat)
                    .toList());
    }

    private JsonNode createPod(String namespace, String name, int host, String phase) throws IOException {
        ObjectNode pod = (ObjectNode) statefulSet(namespace).path("template");
        pod.put("apiVersion", "v1").put("kind", "Pod").withObject("metadata").put("name", name);
        pod.putObject("status").put("podIP", Net.address(host)).put("phase", phase);
        create(namespace, pod.toString());
        kubectl(namespace,
                "patch pod %s --subresource=status -p '{\"status\": %s}'".formatted(name, pod.path("status")));
        return pod;
    }

    private JsonNode statefulSet(String namespace) throws IOException {
        return JsonMapper.shared().readTree(kubectl(namespace, "get statefulset feeds -o json")).path("spec");
    }

    private Path volumes(String namespace, JsonNode pod) throws IOException {
        Path volumes = Files.createTempDirectory(this.directory, "pod");
        Path account = Files.createDirectories(volumes.resolve("secrets/kubernetes.io/serviceaccount"));
        Files.writeString(account.resolve("namespace"), namespace);
        Files.writeString(account.resolve("token"),
                kubectl(namespace, "create token " + pod.at("/spec/serviceAccountName").asString()).strip());
        Files.copy(this.directory.resolve("apiserver.crt"), account.resolve("ca.crt"));
        Files.writeString(volumes.resolve("application.yml"),
                kubectl(namespace, "get configmap feeds -o jsonpath='{.data.*}'"));
        run("cp -r tls " + volumes);
        return volumes;
    }

    private void create(String namespace, String object) throws IOException {
        kubectl(namespace, "create -f " + Files.writeString(this.directory.resolve("object.yaml"), object));
    }

    private String kubectl(String namespace, String command) throws IOException {
        return run("kubectl --kubeconfig=kubeconfig --cache-dir=cache --server=" + this.url + " -n " + namespace + " "
                + command);
    }

    private String run(String script) throws IOException {
        return Shell.run(List.of("cd " + this.directory, script));
    }

}
