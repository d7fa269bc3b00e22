package io.processhub.sample;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.processhub.test.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests starting a member as a user would: from the jar with default settings, and with
 * invalid configurations.
 */
class StartIT {

    @Test
    void jarStartedTwiceJoinsMonitorsItselfAndSurvivesAKill(@TempDir Path data) throws Exception {
        int port = FreePorts.first(10);
        List<String> apart = List.of("--spring.application.name=jar-" + port, "--processhub.cluster.port=" + port,
                "--sample.directory=" + data);
        try (SampleJvm first = SampleJvm.startJar("jar-0", apart);
                SampleJvm second = SampleJvm.startJar("jar-1", apart)) {
            List<Api> members = List.of(first.api(), second.api());
            assertThat(members).doesNotHaveDuplicates()
                .allSatisfy((api) -> assertThat(api.base()).matches("http:.*:8[01]\\d\\d"));
            await().untilAsserted(() -> assertThat(members)
                .allSatisfy((api) -> assertThat(api.get("/cluster").list("members")).hasSize(2)));
            await().untilAsserted(() -> assertThat(members)
                .allSatisfy((api) -> assertThat(api.get("/monitors/demo-ok").body().at("/results/0/status").asInt())
                    .isEqualTo(200)));
            assertThat(first.log()).contains("Hub 'uptime-monitor' runs on")
                .doesNotContain(" WARN ", " ERROR ", " c.h.", "com.hazelcast.system");

            JsonNode before = await().until(() -> first.api().get("/monitors/demo-ok").body().path("monitor"),
                    (monitor) -> monitor.path("member").isString());
            boolean onFirst = before.path("member").equals(first.api().get("/internal/member").body().path("member"));
            Api survivor = (onFirst ? second : first).api();
            JsonNode survivorId = survivor.get("/internal/member").body().path("member");
            (onFirst ? first : second).kill();
            await().untilAsserted(() -> assertThat(survivor.monitors()).hasSize(4).allSatisfy((monitor) -> {
                assertThat(monitor.path("member")).isEqualTo(survivorId);
                assertThat(monitor.path("state").asString()).isEqualTo("RUNNING");
            }));
            assertThat(survivor.get("/monitors/demo-ok").body().at("/monitor/epoch").asLong())
                .isGreaterThan(before.path("epoch").asLong());
            await().untilAsserted(() -> assertThat(survivor.get("/monitors/demo-down/incident").text()).contains("OPEN")
                .containsOnlyOnce("opened"));
        }
    }

    /** The service names resolve to loopback, so each member has its own port. */
    @Tag("long")
    @Test
    void composeFileSettingsFormAQuorumOfThreeMembers() throws IOException {
        int port = FreePorts.first(3);
        String file = Files.readString(Path.of("..", "docs", "deploy", "compose.yaml"))
            .replace("file:/tls", "file:" + DocumentedCertificates.create())
            .replace("one:5701", "one:" + port)
            .replace("two:5701", "two:" + (port + 1))
            .replace("three:5701", "three:" + (port + 2));
        Path hosts = Files.writeString(Path.of("target", "compose.hosts"), "127.0.0.1 localhost one two three\n");
        List<SampleJvm> members = new ArrayList<>();
        try {
            for (JsonNode service : JsonMapper.shared().valueToTree(new Yaml().load(file)).path("services")) {
                List<String> launcher = new ArrayList<>(
                        List.of("env", "JAVA_TOOL_OPTIONS=-Djdk.net.hosts.file=" + hosts));
                service.path("environment").forEachEntry((name, value) -> launcher.add(name + "=" + value.asString()));
                members
                    .add(SampleJvm.startBy(launcher, "compose-" + members.size(), List.of("--server.address=127.0.0.1",
                            "--server.port=0", "--processhub.cluster.port=" + (port + members.size()))));
            }
            List<Api> apis = members.stream().map(SampleJvm::api).toList();
            await().untilAsserted(() -> assertThat(apis).hasSize(3)
                .allSatisfy((api) -> assertThat(api.get("/cluster").text()).contains("\"partitioned\":false",
                        "\"visible\":3", "\"required\":2")));
        }
        finally {
            members.forEach(SampleJvm::close);
        }
    }

    @Tag("long")
    @Test
    void occupiedClusterPortFailsStartupWithAReport() throws Exception {
        try (ServerSocket occupied = new ServerSocket(FreePorts.first(1), 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(occupied.getLocalPort());
            String report = failing("occupied", "--processhub.cluster.join.mode=tcp",
                    "--processhub.cluster.join.members=127.0.0.1:" + port, "--processhub.cluster.port=" + port);
            assertThat(report).contains("Description:", port, "Action:");
        }
    }

    @Tag("long")
    @Test
    void unknownStrategyFailsStartupWithOriginAndSuggestion() throws Exception {
        Path file = Files.writeString(Path.of("target", "misspelt.yml").toAbsolutePath(), """
                processhub:
                  distribution:
                    strategy: consistant-hashing
                """);
        String report = failing("misspelt", "--spring.config.additional-location=file:" + file);
        assertThat(report).contains("processhub.distribution.strategy", "consistant-hashing", "misspelt.yml", "3:")
            .containsIgnoringCase("did you mean")
            .contains("consistent-hashing");
    }

    private static String failing(String name, String... arguments) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(
                List.of("--spring.application.name=" + name, "--server.port=0", "--processhub.durability.store=none"));
        all.addAll(List.of(arguments));
        try (SampleJvm member = SampleJvm.start(name, all)) {
            assertThat(member.exitCode()).isNotZero();
            String log = member.log();
            assertThat(log).contains("APPLICATION FAILED TO START");
            return log.substring(log.indexOf("APPLICATION FAILED TO START"));
        }
    }

}
