package io.processhub.internal.spring.actuate;

import java.util.List;

import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import io.processhub.support.WebMember.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.web.server.servlet.context.ServletWebServerInitializedEvent;
import org.springframework.context.event.EventListener;

import static io.processhub.internal.spring.actuate.ActuatorCluster.HUB;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the endpoint of a member whose hub is not running. */
@Tag("actuator")
@Tag("extended")
class StoppedHubEndpointClusterTest {

    @Test
    void childIsNotReportedAsMissingWhileTheHubIsNotRunning() {
        try (WebMember member = WebMember.startWith(EarlyRequests.class, new TestApplications(),
                "processhub.cluster.join.mode=single", "management.endpoint.processhub.access=unrestricted")) {
            assertUnavailable(member.context().getBean(EarlyRequests.class).responses);
            assertThat(requestsForUnknownChild(member)).extracting(Response::status).containsOnly(404);
            member.hub().stopHub().join();
            assertUnavailable(requestsForUnknownChild(member));
        }
    }

    private static void assertUnavailable(List<Response> responses) {
        assertThat(responses).isNotEmpty().allSatisfy((response) -> {
            assertThat(response.status()).as(response.text()).isEqualTo(503);
            assertThat(response.detail()).contains("is not running on this member");
        });
    }

    private static List<Response> requestsForUnknownChild(WebMember member) {
        String child = "{\"id\": \"a\"}";
        return List.of(member.get(HUB + "/child?id=a"), member.get(HUB + "/state?id=a"),
                member.get(HUB + "/ended?id=a"), member.post(HUB + "/restart", child),
                member.post(HUB + "/stop", child), member.post(HUB + "/pause", child),
                member.post(HUB + "/pause", "{\"tag\": \"fx\"}"));
    }

    /** Sends requests as soon as the web server listens, before the hub starts. */
    static class EarlyRequests {

        private List<Response> responses = List.of();

        @EventListener
        void on(ServletWebServerInitializedEvent event) {
            this.responses = requestsForUnknownChild(new WebMember(event.getApplicationContext(),
                    "http://127.0.0.1:" + event.getWebServer().getPort() + "/actuator"));
        }

    }

}
