package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;

import static io.processhub.internal.spring.actuate.ActuatorCluster.HUB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The application's Jackson settings must not change the endpoint's responses. */
@Tag("actuator")
@Tag("configuration")
@Tag("variation")
class ApplicationMapperClusterTest {

    @Test
    void everyResponseIgnoresTheSettingsOfTheApplication() {
        try (TestApplications cluster = new TestApplications()) {
            WebMember member = WebMember.startWith(Beans.class, cluster, "spring.datasource.url=" + H2Databases.url(),
                    "processhub.durability.store=jdbc", "management.endpoint.processhub.access=unrestricted",
                    "spring.jackson.property-naming-strategy=UPPER_SNAKE_CASE",
                    "spring.jackson.default-property-inclusion=non_default",
                    "spring.jackson.serialization.indent-output=true");
            member.hub().startAll(WebMember.Idle.specs("child", 2)).join().orThrow();
            member.hub().start(ChildSpec.of("optional", "optional", new Args(null))).join().orThrow();
            await().until(() -> member.get(HUB + "/schedules").list("schedules").count() == 1);
            Map<String, WebMember.Response> responses = new TreeMap<>();
            responses.put("all", member.get("/processhub"));
            responses.put("stop", member.post(HUB + "/stop", "{\"id\":\"child1\"}"));
            Stream
                .of("", "/members", "/children", "/child?id=child0", "/child?id=child1", "/ended?id=child1", "/moves",
                        "/ring", "/plan?join=other:5701", "/schedules", "/state?id=child0", "/progress?id=child0",
                        "/summary", "/messages", "/message-groups", "/message-pauses", "/child?id=optional", "/unknown")
                .forEach((path) -> responses.put(path, member.get(HUB + path)));
            responses.put("pause-messages", member.post(HUB + "/pause-messages", "{\"group\":\"a\"}"));

            assertThat(responses.keySet()).filteredOn((name) -> responses.get(name).status() != 200)
                .containsExactly("/child?id=child1", "/unknown");
            // The application's mapper would indent any response.
            assertThat(responses.keySet()).filteredOn((name) -> responses.get(name).text().contains("\n")).isEmpty();
            assertThat(responses.get("").body().path("localMember").asString()).isEqualTo(member.id());
            assertThat(responses.get("/unknown").detail()).contains("unknown");
            // Actuator's mapper omits null values by default, but scripts read these.
            assertThat(responses.get("/children").text()).contains("\"next\":null", "\"recentFailure\":null",
                    "\"error\":null");
            assertThat(responses.get("/child?id=child0").text()).contains("\"restart\":null");
            assertThat(responses.get("/child?id=optional").text()).contains("\"args\":{\"note\":null}");
            assertThat(responses.get("/child?id=child1").text()).contains("\"error\":null");
            assertThat(responses.get("/members").text()).contains("\"load\":null");
            assertThat(responses.get("/moves").text()).contains("\"rangeMove\":null");
            assertThat(responses.get("/plan?join=other:5701").text()).contains("\"next\":null");
            assertThat(responses.get("/schedules").text()).contains("\"lastRun\":null");
        }
    }

    record Args(@Nullable String note) {
    }

    static class Beans {

        @Bean
        @HubProcess("optional")
        ChildProcess<Args> optional() {
            return (child) -> child.sleep(Duration.ofDays(1));
        }

        @HubScheduled(name = "leap-day", cron = "0 0 3 29 2 *")
        void leapDay() {
        }

    }

}
