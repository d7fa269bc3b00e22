package io.processhub.docs;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Checks that the files in {@code docs/deploy} are consistent and that the hub accepts
 * their settings.
 */
@Tag("project")
@Tag("configuration")
class DeploymentTest {

    /**
     * The shutdown time needed after the handover of children, for calls, the web server
     * and Hazelcast.
     */
    private static final Duration AFTER_THE_HUB = Duration.ofSeconds(6 + 15 + 30);

    static final TypeReference<Map<String, Object>> VARIABLES = new TypeReference<>() {
    };

    static List<JsonNode> documents(String file) {
        Iterable<Object> documents = new Yaml().loadAll(Snippet.read(Snippet.ROOT.resolve("docs/deploy/" + file)));
        return StreamSupport.stream(documents.spliterator(), false)
            .<JsonNode>map((document) -> JsonMapper.shared().valueToTree(document))
            .toList();
    }

    static JsonNode manifest(String kind, String name) {
        return documents("kubernetes.yaml").stream()
            .filter((document) -> document.path("kind").asString().equals(kind)
                    && document.at("/metadata/name").asString().equals(name))
            .findFirst()
            .orElseThrow();
    }

    private final JsonNode set = manifest("Deployment", "feeds");

    private final JsonNode pod = this.set.at("/spec/template/spec");

    private final Map<String, Object> settings = SettingsTest
        .settings(manifest("ConfigMap", "feeds").at("/data/application.yml").asString());

    DeploymentTest() throws IOException {
    }

    @Test
    void theSettingsInKubernetesAreKnown() {
        KnownSettings.check(this.settings);
        assertThat(this.settings).containsEntry("processhub.preset", "database");
    }

    static Map<String, Object> composeVariables() {
        return JsonMapper.shared()
            .convertValue(documents("compose.yaml").getFirst().at("/services/app/environment"), VARIABLES);
    }

    @Test
    void composeUsesThePreset() {
        assertThat(hub(composeVariables()).preset()).isEqualTo(ProcessHubProperties.Preset.DATABASE);
    }

    @Tag("extended")
    @Test
    void applicationStartsWithKubernetesSettings() throws Exception {
        List<String> here = List.of("server.address=127.0.0.1", "server.port=0", "management.server.port=0",
                "processhub.cluster.bind-address=127.0.0.1", "test.database=" + H2Databases.url());
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Feeds.class,
                TestApplications.Database.class)
            .properties(this.settings)
            .run(Stream.concat(here.stream(), Stream.of(new TestCluster().properties()))
                .map((line) -> "--" + line)
                .toArray(String[]::new))) {
            String requests = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
            String management = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.management.port");
            assertThat(status(requests + this.pod.at("/containers/0/livenessProbe/httpGet/path").asString(), null))
                .isEqualTo(200);
            String ready = requests + this.pod.at("/containers/0/readinessProbe/httpGet/path").asString();
            await().until(() -> status(ready, null) == 200);
            assertThat(documentedCommands()).isNotEmpty()
                .allSatisfy((path) -> assertThat(status(management + path, null)).as(path).isEqualTo(200));
            assertThat(status(management + "/actuator/processhub/default/reset-cluster-size", "{\"members\": 1}"))
                .isEqualTo(202);

            assertThat(status(requests + "/actuator/processhub", null)).isEqualTo(404);
        }
    }

    /**
     * Return the paths that the manual tells operators to request through a forwarded
     * port.
     */
    private static List<String> documentedCommands() {
        return Pattern.compile("^curl localhost:8081(\\S+)", Pattern.MULTILINE)
            .matcher(Snippet.read(Snippet.ROOT.resolve("docs/production/deployment.md")))
            .results()
            .map((command) -> command.group(1))
            .toList();
    }

    private static int status(String uri, @Nullable String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(uri));
        if (body != null) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body));
        }
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }

    @Test
    void onlyMembersCanReachClusterPort() {
        JsonNode rule = manifest("NetworkPolicy", "feeds").at("/spec/ingress/1");
        assertThat(List.of(rule.at("/ports/0/port"), this.pod.at("/containers/0/ports/1/containerPort")))
            .allSatisfy((port) -> assertThat(port.asInt()).isEqualTo(hub(Map.of()).cluster().port()));
        assertThat(rule.at("/from/0/podSelector/matchLabels")).isEqualTo(this.set.at("/spec/selector/matchLabels"));
    }

    @Test
    void childrenHaveTimeToMove() {
        Duration grace = Duration.ofSeconds(this.pod.path("terminationGracePeriodSeconds").asInt());
        Duration preStop = Duration.ofSeconds(this.pod.at("/containers/0/lifecycle/preStop/sleep/seconds").asInt());
        assertThat(preStop).isPositive();
        assertThat(grace.minus(preStop)).isGreaterThanOrEqualTo(hub(Map.of()).shutdownTimeout().plus(AFTER_THE_HUB));
        assertThat(this.settings).containsEntry("spring.lifecycle.timeout-per-shutdown-phase", "15s");
        assertThat(documents("compose.yaml").getFirst().at("/services/app/stop_grace_period").asString())
            .isEqualTo(grace.minus(preStop).toSeconds() + "s");
    }

    @Test
    void memberExitsOnOutOfMemoryError() {
        assertThat(List.of(this.pod.at("/containers/0/env").toString(),
                documents("compose.yaml").getFirst().at("/services/app/command").asString()))
            .allSatisfy((options) -> assertThat(options).contains("-XX:+ExitOnOutOfMemoryError"));
    }

    /** Bind the hub's properties from environment variables. */
    private static ProcessHubProperties hub(Map<String, Object> variables) {
        return new Binder(ConfigurationPropertySources.from(new SystemEnvironmentPropertySource(
                StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables)))
            .bindOrCreate("processhub", ProcessHubProperties.class);
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Feeds {

    }

}
