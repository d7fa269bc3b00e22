package io.processhub.sample;

import java.nio.file.Path;
import java.util.List;

import io.processhub.support.FixedPlacement;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests starting a member as a user would: from the jar with default settings. */
@Tag("cluster")
@Tag("quorum")
@Tag("project")
class StartIT {

    @Test
    void jarStartedTwiceJoinsMonitorsItselfAndSurvivesAKill(@TempDir Path data) throws Exception {
        int port = FixedPlacement.ports();
        List<String> apart = List.of("--spring.application.name=jar-" + port, "--processhub.cluster.port=" + port,
                "--sample.directory=" + data);
        TestJvm.Builder jar = TestJvm.ofJar(System.getProperty("sample.jar"))
            .options("-Dhazelcast.partition.count=271");
        try (TestJvm first = jar.name("jar-0").start(apart); TestJvm second = jar.name("jar-1").start(apart)) {
            List<Api> members = List.of(Api.of(first), Api.of(second));
            assertThat(members).doesNotHaveDuplicates()
                .allSatisfy((api) -> assertThat(api.base()).matches("http:.*:8[01]\\d\\d"));
            await().untilAsserted(() -> assertThat(members)
                .allSatisfy((api) -> assertThat(api.get("/cluster").list("members")).hasSize(2)));
            await().untilAsserted(() -> assertThat(members)
                .allSatisfy((api) -> assertThat(api.get("/monitors/demo-ok").body().at("/results/0/status").asInt())
                    .isEqualTo(200)));
            assertThat(first.log()).contains("Hub 'uptime-monitor' runs on")
                .doesNotContain(" c.h.", "com.hazelcast.system");
            // The JVM itself warns that Hazelcast uses sun.misc.Unsafe.
            assertThat(TestJvm.warnings(first.log())).allMatch((line) -> line.startsWith("WARNING: "));

            JsonNode before = await().until(() -> members.getFirst().get("/monitors/demo-ok").body().path("monitor"),
                    (monitor) -> monitor.path("member").isString());
            boolean onFirst = before.path("member")
                .equals(members.getFirst().get("/internal/member").body().path("member"));
            Api survivor = members.get(onFirst ? 1 : 0);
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

}
