package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.sample.incident.IncidentApi;
import io.processhub.sample.incident.Incidents;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests the life cycle of incidents on one member. */
@Tag("project")
@Tag("entities")
@Tag("messages")
@Tag("transactions")
@TestPropertySource(
        properties = { "sample.database=jdbc:h2:mem:incidents;DB_CLOSE_DELAY=-1", "processhub.durability.store=jdbc",
                "sample.escalate-after=1h", "sample.timeout=10s", "spring.application.name=monitor-incident-test" })
@Tag("extended")
class MonitorIncidentTest extends OneMemberTest {

    MonitorIncidentTest() throws IOException {
    }

    private ChildSpec monitor(String id, String path) {
        return ChildSpec.of(id, UptimeMonitor.class,
                new UptimeMonitor.Args(this.target.url(path), Duration.ofMillis(200)));
    }

    private void awaitHistory(String id, String... events) {
        await().untilAsserted(() -> assertThat(this.api.get("/monitors/" + id + "/incident").list("history"))
            .map((entry) -> entry.path("event").asString())
            .containsExactly(events));
    }

    private String pendingMessages() {
        return this.api.get("/actuator/processhub/uptime-monitor/messages?state=pending").text();
    }

    @Test
    void recoveryAndRemovalResolveIncidents(@Autowired ProcessHubTemplate hub) {
        List<String> ids = List.of("a", "b", "x".repeat(512));
        hub.startAll(ids.stream().map((id) -> monitor(id, "/503")).toList()).join().orThrow();
        ids.forEach((id) -> awaitHistory(id, "opened"));
        assertThat(this.api.get("/monitors?limit=1").body().path("next").asString()).isEqualTo("a");
        hub.update(monitor("a", "/")).join().orThrow();
        awaitHistory("a", "resolved", "opened");
        this.api.delete("/monitors/b");
        awaitHistory("b", "resolved", "opened");
        hub.entity(IncidentApi.class, "b").report(Instant.now().minusSeconds(3600), "an outdated report");
        assertThat(this.api.post("/monitors/b/incident/acknowledge", "application/json", "").status()).isEqualTo(404);
        assertThat(pendingMessages()).doesNotContain("incident/a\"", "incident/b\"");
    }

    @Test
    void snoozePausesOneMonitorsEscalationButNotItsReports(@Autowired ProcessHubTemplate hub,
            @Autowired Incidents incidents) {
        List.of("snoozed", "awake")
            .forEach((id) -> hub.entity(IncidentApi.class, id).report(Instant.now(), "Status 503"));
        assertThat(this.api.post("/monitors/snoozed/incident/snooze?minutes=0", "application/json", "").status())
            .isEqualTo(400);
        assertThat(this.api.post("/monitors/snoozed/incident/snooze", "application/json", "").status()).isEqualTo(200);
        assertThat(this.api.get("/actuator/processhub/uptime-monitor/messages?state=pending&group=snoozed")
            .list("messages")).hasSize(1);
        List.of("snoozed", "awake")
            .forEach((id) -> hub.send(HubMessage.toEntity(IncidentApi.class, id, IncidentApi::escalate).inGroup(id)));
        awaitHistory("awake", "escalated", "opened");
        CompletableFuture.runAsync(() -> incidents.report("snoozed", Instant.now(), null)).join();
        awaitHistory("snoozed", "resolved", "opened");
    }

    @Test
    void failedHistoryRowLeavesTheIncidentAndItsEscalation(@Autowired ProcessHubTemplate hub,
            @Autowired DataSource database) {
        IncidentApi incident = hub.entity(IncidentApi.class, "site");
        incident.report(Instant.now(), "Status 503");
        JdbcClient jdbc = JdbcClient.create(database);
        jdbc.sql("alter table incident_history add constraint broken check (event <> 'acknowledged')").update();
        assertThatThrownBy(incident::acknowledge).hasMessageContaining("BROKEN");
        assertThat(this.api.get("/monitors/site/incident").text()).contains("OPEN");
        assertThat(pendingMessages()).contains("incident/site");
        jdbc.sql("alter table incident_history drop constraint broken").update();
        assertThat(incident.acknowledge()).isTrue();
        awaitHistory("site", "acknowledged", "opened");
        assertThat(pendingMessages()).doesNotContain("incident/site");
    }

}
