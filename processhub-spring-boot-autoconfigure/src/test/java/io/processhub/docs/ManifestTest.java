package io.processhub.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that the files in {@code docs/deploy} are valid for Kubernetes and Compose and
 * that their references resolve.
 */
@Tag("project")
class ManifestTest {

    private final List<JsonNode> manifests = DeploymentTest.documents("kubernetes.yaml");

    private final JsonNode pod = DeploymentTest.manifest("Deployment", "feeds").at("/spec/template");

    private final JsonNode container = this.pod.at("/spec/containers/0");

    @Test
    void allFieldsMatchSchema() {
        DeploymentTypes types = new DeploymentTypes();
        assertThat(this.manifests).isNotEmpty()
            .allSatisfy(
                    (manifest) -> assertThat(types.violations(manifest.path("kind").asString(), manifest)).isEmpty());
        assertThat(types.violations("Compose", DeploymentTest.documents("compose.yaml").getFirst())).isEmpty();
    }

    @Test
    void schemaViolationsAreDetected() {
        JsonNode wrong = JsonMapper.shared()
            .readTree(
                    """
                            {"apiVersion": "v1", "kind": "Service",
                             "spec": {"publishNotReadyAdresses": true, "ports": [{"name": "http", "port": "80"}, {"name": "members"}]}}
                            """);
        assertThat(new DeploymentTypes().violations("Service", wrong)).containsExactly(
                "Service.spec.publishNotReadyAdresses: unknown",
                "Service.spec.ports[0].port: \"80\" (expected: number)", "Service.spec.ports[1].port: missing");
    }

    @Test
    void referencedPortsVolumesAndConfigMapsExist() {
        Set<String> ports = names(this.container.path("ports"));
        assertThat(Stream.of("startupProbe", "livenessProbe", "readinessProbe")
            .map((probe) -> this.container.at("/" + probe + "/httpGet/port").asString())).isSubsetOf(ports);
        assertThat(DeploymentTest.manifest("Service", "feeds").at("/spec/ports/0/targetPort").asString()).isIn(ports);
        assertThat(names(this.container.path("volumeMounts"))).isEqualTo(names(this.pod.at("/spec/volumes")));
        assertThat(this.pod.at("/spec/volumes").valueStream().filter((volume) -> !volume.has("secret")))
            .allSatisfy((volume) -> assertThat(this.manifests)
                .anyMatch((manifest) -> isNamed(manifest, "ConfigMap", volume.at("/configMap/name").asString())));
        assertThat(Snippet.read(Snippet.ROOT.resolve("docs/production/deployment.md")))
            .contains("create secret generic " + this.container.at("/envFrom/0/secretRef/name").asString() + " ");
        assertThat(this.container.path("env").toString())
            .contains("\"file:" + this.container.at("/volumeMounts/0/mountPath").asString() + "/\"");
    }

    private static Set<String> names(JsonNode list) {
        return list.valueStream().map((one) -> one.path("name").asString()).collect(Collectors.toSet());
    }

    private static boolean isNamed(JsonNode manifest, String kind, String name) {
        return manifest.path("kind").asString().equals(kind) && manifest.at("/metadata/name").asString().equals(name);
    }

    @Test
    void allSelectorsMatchMemberPods() {
        List<JsonNode> selected = new ArrayList<>();
        this.manifests.forEach((manifest) -> {
            selected.addAll(manifest.findValues("matchLabels"));
            selected.addAll(manifest.findValues("selector").stream().filter((one) -> !one.has("matchLabels")).toList());
        });
        selected.removeIf((one) -> one.has("kubernetes.io/metadata.name"));
        assertThat(selected).hasSizeGreaterThan(5)
            .allSatisfy((labels) -> assertThat(labels).isEqualTo(this.pod.at("/metadata/labels")));
    }

    /**
     * The unready pod of a broken release must not block the drain of its node. Without a
     * database, however, unready pods may have the only copy of the states.
     */
    @ParameterizedTest
    @CsvSource({ "kubernetes.yaml,AlwaysAllow", "kubernetes-no-database.yaml,IfHealthyBudget" })
    void unreadyPodCanBeEvictedOnlyWithADatabase(String file, String policy) {
        assertThat(DeploymentTest.documents(file)).filteredOn((one) -> isNamed(one, "PodDisruptionBudget", "feeds"))
            .map((budget) -> budget.at("/spec/unhealthyPodEvictionPolicy").asString("IfHealthyBudget"))
            .containsExactly(policy);
    }

    @Test
    void composeSetsOnlyKnownVariables() {
        KnownSettings.checkVariables(DeploymentTest.composeVariables());
        assertThat(KnownSettings.isVariable("PROCESSHUB_CLUSTER_BINDADRESS")).isFalse();
    }

}
