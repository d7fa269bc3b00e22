package io.processhub.sample;

import static io.processhub.sample.ProblemAssertions.problem;
import static org.assertj.core.api.Assertions.assertThat;

/** Assertions on the responses of a member that has no quorum. */
final class NoQuorumAssertions {

    /** Makes the health endpoint include the reason. */
    static final String HEALTH_DETAILS = "--management.endpoint.health.show-details=always";

    private static final String WHY = "Too few members are reachable";

    private NoQuorumAssertions() {
    }

    /**
     * Assert that starts and stops are rejected, lookups succeed but are marked as stale,
     * and the health endpoint gives the reason.
     * @param monitor the ID of an existing monitor
     */
    static void assertAllOf(Api member, String monitor) {
        problem(member.postJson("{\"id\":\"refused\",\"url\":\"http://a.example\",\"interval\":\"1s\"}"), 503, WHY);
        problem(member.delete("/monitors/" + monitor), 503, WHY);
        Api.Response found = member.get("/monitors");
        assertThat(found.status()).isEqualTo(200);
        assertThat(found.stale()).isEqualTo("true");
        Api.Response health = member.get("/actuator/health");
        assertThat(health.status()).isEqualTo(503);
        assertThat(health.body().at("/components/processHub/components/uptime-monitor/details/reason").asString(""))
            .startsWith("no quorum");
    }

}
