package io.processhub.sample;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("project")
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = { "spring.application.name=demo-test", "processhub.cluster.join.mode=single" })
@Tag("extended")
class DemoTest {

    @Test
    void demoMonitorsRunByDefault(@Autowired Environment environment) {
        Api api = new Api("http://127.0.0.1:" + environment.getProperty("local.server.port"));
        await().untilAsserted(() -> assertThat(api.get("/monitors?tag=demo").list("monitors"))
            .extracting((monitor) -> monitor.path("id").asString())
            .containsExactly("demo-down", "demo-flaky", "demo-ok", "demo-slow"));
        await().untilAsserted(() -> assertThat(statusOf(api, "demo-ok")).isEqualTo(200));
        await().untilAsserted(() -> assertThat(statusOf(api, "demo-slow")).isEqualTo(200));
        await().untilAsserted(() -> assertThat(statusOf(api, "demo-flaky")).isIn(200, 503));
        await().untilAsserted(() -> assertThat(statusOf(api, "demo-down")).isEqualTo(404));
    }

    private static int statusOf(Api api, String id) {
        JsonNode newest = api.get("/monitors/" + id).body().at("/results/0");
        return newest.path("status").asInt(-1);
    }

}
