package io.processhub.sample;

import java.io.IOException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("project")
@TestPropertySource(properties = { "spring.application.name=monitor-timeout-test", "sample.timeout=300ms" })
@Tag("variation")
class MonitorTimeoutTest extends OneMemberTest {

    MonitorTimeoutTest() throws IOException {
    }

    @ParameterizedTest
    @ValueSource(strings = { "/hangs", "/trickles" })
    void incompleteResponseIsReportedAsAnError(String path) {
        this.api.postJson(json("a", "100ms").replace(this.target.url("/"), this.target.url(path)));
        await().until(() -> this.api.get("/monitors/a").list("results").count() > 1);
        JsonNode report = this.api.get("/monitors/a").body();
        assertThat(report.path("uptime").asDouble()).isZero();
        assertThat(report.path("results")).allSatisfy((result) -> {
            assertThat(result.path("status").asInt()).isZero();
            assertThat(result.path("error").asString()).isEqualTo("No complete response within 300 ms");
        });
    }

}
