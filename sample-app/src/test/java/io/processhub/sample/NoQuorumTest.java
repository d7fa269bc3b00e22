package io.processhub.sample;

import java.io.IOException;

import io.processhub.ProcessHubTemplate;
import io.processhub.support.FixedPlacement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;

import static io.processhub.sample.ProblemAssertions.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the responses of a member that has no quorum. */
@Tag("project")
@Tag("quorum")
@TestPropertySource(
        properties = { "processhub.cluster.join.mode=auto", "processhub.partition-tolerance.strategy=static-quorum",
                "processhub.partition-tolerance.static-quorum.quorum-size=2",
                "processhub.partition-tolerance.static-quorum.startup-confirm=true" })
@Tag("extended")
class NoQuorumTest extends OneMemberTest {

    private static final String PORT = "processhub.cluster.port";

    private static final String WHY = "Too few members are reachable";

    private static final String CAUSE = "hub 'uptime-monitor' has no quorum on this member: 1 of the 2 voting"
            + " members required for a quorum are visible; children cannot be called, started or stopped";

    NoQuorumTest() throws IOException {
    }

    /** Use dedicated ports, so that a second member finds this member and no other. */
    @DynamicPropertySource
    static void dedicatedPorts(DynamicPropertyRegistry registry) {
        int port = FixedPlacement.ports();
        registry.add(PORT, () -> port);
    }

    @Test
    void startsAreRejectedWithReasonAndRemedy() {
        Api.Response answer = this.api.postJson(json("a", "1s"));
        problem(answer, 503, WHY);
        assertThat(answer.body().path("cause").asString()).startsWith(CAUSE).contains("resetClusterSize");
        assertThat(answer.body().path("title").asString()).isEqualTo("No quorum");
        assertThat(answer.body().path("visible").asInt()).isEqualTo(1);
        assertThat(answer.body().path("required").asInt()).isEqualTo(2);
    }

    @Test
    void importsAndStopsAreRejected() {
        problem(this.api.postCsv("id,url,interval\na,http://a.example,1s\n"), 503, WHY);
        problem(this.api.delete("/monitors/a"), 503, WHY);
    }

    @Test
    void lookupsSucceedAndAreMarkedStale() {
        for (String path : new String[] { "/monitors", "/monitors?tag=x", "/cluster" }) {
            Api.Response answer = this.api.get(path);
            assertThat(answer.status()).isEqualTo(200);
            assertThat(answer.stale()).as(path).isEqualTo("true");
        }
        Api.Response unknown = this.api.get("/monitors/a");
        problem(unknown, 404, "Monitor 'a' does not exist");
        assertThat(unknown.stale()).isEqualTo("true");
    }

    @Test
    void clusterReportsVisibleAndRequiredMembers() {
        assertAlone(this.api.get("/cluster").body());
    }

    private static void assertAlone(JsonNode cluster) {
        assertThat(cluster.path("partitioned").asBoolean()).isTrue();
        assertThat(cluster.path("visible").asInt()).isEqualTo(1);
        assertThat(cluster.path("required").asInt()).isEqualTo(2);
    }

    @Test
    void lookupsAreNotMarkedStaleWithQuorum(@Autowired Environment environment) {
        try (ConfigurableApplicationContext second = secondMember(environment)) {
            await().untilAsserted(() -> {
                Api.Response answer = this.api.get("/cluster");
                assertThat(answer.stale()).isEmpty();
                assertThat(answer.body().path("partitioned").asBoolean(true)).isFalse();
                assertThat(answer.body().path("visible").asInt()).isEqualTo(2);
            });
            ProcessHubTemplate there = second.getBean(ProcessHubTemplate.class);
            await().untilAsserted(() -> assertThat(there.isPartitioned()).isFalse());
        }
        await().untilAsserted(() -> assertAlone(this.api.get("/cluster").body()));
    }

    private static ConfigurableApplicationContext secondMember(Environment environment) {
        return new SpringApplicationBuilder(SampleApplication.class).run("--server.port=0", "--sample.demo=false",
                "--spring.application.name=" + environment.getProperty("spring.application.name"),
                "--" + PORT + "=" + environment.getProperty(PORT),
                "--processhub.partition-tolerance.strategy=static-quorum",
                "--processhub.partition-tolerance.static-quorum.quorum-size=2");
    }

    @Test
    void otherPathsAndMethodsAreNotMarkedStale() {
        assertThat(this.api.get("/actuator/health").stale()).isEmpty();
        assertThat(this.api.postJson(json("a", "1s")).stale()).isEmpty();
    }

}
