package io.processhub.sample;

import java.io.IOException;
import java.io.Serial;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildProgress;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateWatch;
import io.processhub.browser.BrowserPage;
import io.processhub.browser.Chromium;
import io.processhub.sample.incident.IncidentApi;
import io.processhub.sample.incident.Incidents;
import io.processhub.sample.incident.RetestApi;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.TestPropertySource;
import org.springframework.web.util.UriUtils;

import static io.processhub.sample.ProblemAssertions.problem;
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
                "sample.escalate-after=1h", "sample.timeout=10s", "management.endpoint.processhub.show-values=always",
                "spring.application.name=monitor-incident-test", "sample.summary-cron=@yearly" })
@Import(MonitorIncidentTest.Gateway.class)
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
        hub.start(monitor("snoozed", "/").paused(true)).join().orThrow();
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

        // As the dashboard's Stop does.
        hub.stop("snoozed").join().orThrow();
        assertThat(this.api.post("/monitors/snoozed/incident/snooze", "application/json", "").status()).isEqualTo(404);
        this.api.postJson(json("snoozed", "1h"));
        assertThat(hub.messagePauses()).isEmpty();
    }

    @Test
    void monitorThatIsStillDownReopensADeletedOrEditedIncident(@Autowired ProcessHubTemplate hub) {
        hub.start(monitor("down", "/503")).join().orThrow();
        awaitHistory("down", "opened");
        hub.deleteEntity(IncidentApi.class, "down").join();
        awaitHistory("down", "opened", "opened");
        assertThat(replaceState("down", "{}").status()).isEqualTo(400);
        String resolved = this.api.get("/monitors/down/incident")
            .body()
            .path("incident")
            .toString()
            .replace("OPEN", "RESOLVED");
        await().until(() -> replaceState("down", resolved).status() == 200);
        awaitHistory("down", "opened", "opened", "opened");
    }

    private Api.Response replaceState(String id, String json) {
        String hub = "/actuator/processhub/uptime-monitor/";
        String revision = this.api.get(hub + "entity?type=incident&id=" + id).body().path("revision").asString();
        return this.api.post(hub + "replace-state", "application/json", new JsonMapper()
            .writeValueAsString(Map.of("type", "incident", "id", id, "revision", revision, "json", json)));
    }

    @Test
    void removalResolvesAnIncidentThatIsAboutToOpenAndCreatesNoOther(@Autowired ProcessHubTemplate hub) {
        MessageSelector reports = MessageSelector.ofType("incident");
        hub.pauseMessages(reports);
        try {
            hub.startAll(List.of(monitor("healthy", "/"), monitor("failed", "/503"))).join().orThrow();
            await().until(() -> pendingMessages().contains("incident/failed"));
            List.of("healthy", "failed").forEach((id) -> this.api.delete("/monitors/" + id));
            assertThat(pendingMessages()).doesNotContain("incident/healthy");
        }
        finally {
            hub.resumeMessages(reports);
        }
        await().untilAsserted(() -> assertThat(this.api.get("/monitors/failed/incident").text()).contains("RESOLVED"));
    }

    @Test
    void pageShowsASnoozeAndARetestUntilTheirMonitorIsRemoved(@Autowired ProcessHubTemplate hub) throws Exception {
        try (Chromium browser = Chromium.start()) {
            hub.start(monitor("shop", "/503")).join().orThrow();
            BrowserPage page = browser.page();
            page.open(this.api.base() + "/");
            page.awaitText(".incident", "Incident open");
            this.api.post("/monitors/shop/incident/snooze", "application/json", "");
            page.awaitText(".incident", "Snoozed until");
            hub.pauseMessages(new MessageSelector("incident", null, "shop"));
            page.awaitText(".incident", "Snoozed without an end");
            page.activate("Retest shop");
            page.awaitText(".incident output", "Retest running");
            page.screenshots("snoozed");
            hub.update(monitor("shop", "/")).join().orThrow();
            page.awaitText(".incident", "Incident resolved");
            assertThat(page.count(".incident:not([hidden])")).isOne();

            List<ChildProgress<RetestApi.Tally>> progress = new CopyOnWriteArrayList<>();
            try (StateWatch _ = hub.watchProgress(RetestApi.class, "shop", RetestApi.Tally.class,
                    (update) -> update.ifPresent(progress::add))) {
                await().until(() -> !progress.isEmpty());
                this.api.delete("/monitors/shop");
                await().until(() -> progress.getLast().status() != ChildProgress.Status.RUNNING);
            }
            assertThat(progress.getLast().status()).isEqualTo(ChildProgress.Status.CANCELED);
            assertThat(hub.messagePauses()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void retestThatEndsWhileTheTabIsHiddenShowsItsResult(@Autowired ProcessHubTemplate hub) throws Exception {
        List<ChildProgress.Status> statuses = new CopyOnWriteArrayList<>();
        try (Chromium browser = Chromium.start();
                StateWatch _ = hub.watchProgress(RetestApi.class, "hidden", RetestApi.Tally.class,
                        (update) -> update.map(ChildProgress::status).ifPresent(statuses::add))) {
            hub.start(monitor("hidden", "/503")).join().orThrow();
            BrowserPage page = browser.page();
            page.open(this.api.base() + "/");
            page.activate("Retest hidden");
            page.awaitText(".incident output", "Retest running");
            setHidden(page, true);
            await().until(() -> statuses.contains(ChildProgress.Status.COMPLETED));
            setHidden(page, false);
            page.awaitText(".incident output", "Retest completed: 20 of 20 checks failed");

            // A new page shows the result too, but prefers a later retest.
            page.open(this.api.base() + "/?again");
            page.awaitText(".incident output", "Retest completed: 20 of 20 checks failed");
            page.screenshots("retested");
            page.activate("Retest hidden");
            page.awaitText(".incident output", "Retest running");
            page.open(this.api.base() + "/");
            page.activate("Cancel the retest of hidden");
            page.awaitText(".incident output", "Retest canceled");
            assertThat(page.problems()).isEmpty();

            this.api.delete("/monitors/hidden");
            await().until(() -> hub.entities(RetestApi.class, RetestApi.Tally.class).find("hidden").isEmpty());
        }
    }

    private static void setHidden(BrowserPage page, boolean hidden) {
        page.evaluate("Object.defineProperty(document, 'hidden', { value: " + hidden + ", configurable: true })"
                + ".dispatchEvent(new Event('visibilitychange'))");
    }

    @Test
    void idsOfSchedulesAndEntitiesAreNotMonitors(@Autowired ProcessHubTemplate hub) {
        hub.entity(IncidentApi.class, "active").report(Instant.now(), null);
        String schedule = "@schedule/summary";
        await().until(() -> hub.find(schedule).isPresent());
        for (String id : List.of(schedule, "@entity/incident/active", "@entity/incident/passivated")) {
            String path = "/monitors/" + UriUtils.encode(id, StandardCharsets.UTF_8);
            Stream
                .of(Stream.of("", "/retest").map((route) -> this.api.delete(path + route)),
                        Stream.of("", "/owner", "/incident").map((route) -> this.api.get(path + route)),
                        Stream.of("/pause", "/resume", "/retest", "/incident/acknowledge", "/incident/snooze")
                            .map((route) -> this.api.post(path + route, "application/json", "")))
                .flatMap((responses) -> responses)
                .forEach((response) -> problem(response, 404, "Monitor '" + id + "' does not exist"));
        }
        assertThat(hub.find(schedule)).isPresent();
    }

    @Test
    @Tag("long")
    void incidentsContinueAfterAnHttpErrorOnTheirStream(@Autowired ProcessHubTemplate hub, @Autowired Gateway gateway)
            throws Exception {
        try (Chromium browser = Chromium.start()) {
            hub.start(monitor("proxied", "/503")).join().orThrow();
            BrowserPage page = browser.page();
            page.open(this.api.base() + "/");
            page.awaitText(".incident", "Incident open");

            gateway.breakStream(1);
            await().until(() -> gateway.errors.get() == 0);
            hub.entity(IncidentApi.class, "proxied").escalate();
            page.awaitText(".incident", "escalations: 1");
            page.awaitCount("#status:empty", 1);

            gateway.breakStream(Integer.MAX_VALUE);
            page.awaitText("#status", "The incidents below may be out of date");
            hub.update(monitor("proxied", "/")).join().orThrow();
            page.awaitText("#monitors .state", "up");
            assertThat(page.text("#status")).contains("The incidents below may be out of date");
            gateway.errors.set(0);
            page.awaitCount(".incident[hidden]", 1);
            page.awaitCount("#status:empty", 1);
        }
        finally {
            gateway.errors.set(0);
        }
    }

    @Test
    void pausesWithoutAnEndAreListedAndEndWithTheirMonitor(@Autowired ProcessHubTemplate hub) {
        for (MessageSelector pause : List.of(MessageSelector.ofGroup("muted"),
                new MessageSelector("incident", null, "muted"), new MessageSelector(null, "incident", "muted"))) {
            this.api.postJson(json("muted", "1h"));
            hub.pauseMessages(pause);
            assertThat(this.api.get("/incidents/snoozes").text()).isEqualTo("{\"muted\":null}");
            this.api.delete("/monitors/muted");
            assertThat(hub.messagePauses()).isEmpty();

            hub.pauseMessages(pause);
            this.api.postJson(json("muted", "1h"));
            assertThat(hub.messagePauses()).isEmpty();
        }

        MessageSelector all = MessageSelector.ofType("incident");
        hub.pauseMessages(all);
        assertThat(this.api.get("/incidents/snoozes").text()).isEqualTo("{\"muted\":null}");
        this.api.delete("/monitors/muted");
        assertThat(hub.resumeMessages(all)).isTrue();
    }

    @Test
    void retestThatIsCutShortWithoutAnInterruptIsCanceled(@Autowired ProcessHubTemplate hub,
            @Autowired Incidents incidents) {
        List<ChildProgress.Status> statuses = new CopyOnWriteArrayList<>();
        try (StateWatch _ = incidents.watchRetest("short",
                (update) -> update.map(ChildProgress::status).ifPresent(statuses::add))) {
            incidents.retest("short", this.target.url("/"));
            await().until(() -> !statuses.isEmpty());
            hub.cancelMessage(RetestApi.class, "short", "retest");
            await().until(() -> statuses.getLast() != ChildProgress.Status.RUNNING);
        }
        assertThat(statuses.getLast()).isEqualTo(ChildProgress.Status.CANCELED);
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

    /** Treats the event stream as a proxy does while the application is deployed. */
    static class Gateway extends HttpFilter {

        @Serial
        private static final long serialVersionUID = 1L;

        private final AtomicInteger errors = new AtomicInteger();

        private transient volatile Runnable endStream = () -> {
        };

        /** End the current stream, and reject some requests for the next one. */
        void breakStream(int requests) {
            this.errors.set(requests);
            this.endStream.run();
        }

        @Override
        protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            boolean stream = request.getRequestURI().equals("/incidents/events");
            if (stream && this.errors.getAndUpdate((left) -> Math.max(0, left - 1)) > 0) {
                response.setStatus(HttpServletResponse.SC_BAD_GATEWAY);
                return;
            }
            chain.doFilter(request, response);
            if (stream && request.isAsyncStarted()) {
                this.endStream = request.getAsyncContext()::complete;
            }
        }

    }

}
