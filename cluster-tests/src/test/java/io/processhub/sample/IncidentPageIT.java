package io.processhub.sample;

import java.nio.file.Path;
import java.util.List;

import io.processhub.browser.BrowserPage;
import io.processhub.browser.Chromium;
import io.processhub.sample.SampleCluster.Node;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Watches an incident in a browser while the member that holds it, and serves the
 * database, is killed.
 */
@Tag("watches")
@Tag("entities")
@Tag("messages")
@Tag("project")
@Tag("long")
class IncidentPageIT {

    private static final String TEXT = ".incident span";

    @Test
    void watchedIncidentKeepsUpdatingThroughAKillAndEndsAtTheStoredValue(@TempDir Path data) throws Exception {
        try (Chromium browser = Chromium.start();
                Target target = new Target();
                SampleCluster cluster = new SampleCluster("watched", "--sample.directory=" + data,
                        "--sample.escalate-after=100ms")) {
            Node victim = cluster.start(1).getFirst();
            victim.api().post("/actuator/processhub/uptime-monitor/pause-moves", "application/json", "{}");
            victim.api().postJson("{\"id\":\"shop\",\"interval\":\"1s\",\"url\":\"" + target.url("/503") + "\"}");
            await().until(() -> victim.api().get("/monitors/shop/incident").status() == 200);
            Node survivor = cluster.start(1).getFirst();
            BrowserPage page = browser.page();
            page.open(survivor.api().base() + "/");
            page.awaitText(TEXT, "Incident open");
            page.evaluate(
                    """
                            window.seen = [];
                            const text = document.querySelector('.incident span');
                            new MutationObserver(() => seen.push(Number(text.textContent.split(' ').pop()))).observe(text, { childList: true })""");
            await().until(() -> !seen(page).isEmpty());
            page.screenshots("incident-open");

            assertThat(survivor.api()
                .get("/actuator/processhub/uptime-monitor/child?id=@entity/incident/shop")
                .body()
                .at("/replicas/0/member")
                .asString()).isEqualTo(victim.id());
            victim.jvm().close();
            int before = seen(page).getLast();
            await().until(() -> seen(page).getLast() >= before + 3);
            assertThat(survivor.jvm().log()).contains("now serves the database");
            page.activate("Acknowledge the incident of shop");
            page.awaitText(TEXT, "Incident acknowledged");
            page.resize(400, 800);
            assertThat(page.fitsItsWidth()).isTrue();
            page.screenshots("incident-acknowledged");
            assertThat(page.requests()).as("one uninterrupted stream")
                .filteredOn((url) -> url.toString().contains("/incidents/events"))
                .hasSize(1);
            assertThat(page.problems()).isEmpty();
            List<Integer> seen = seen(page);
            assertThat(seen).isSorted();

            // A member that starts afterwards knows only what was stored.
            survivor.jvm().stop();
            Api restarted = cluster.start(1).getFirst().api();
            Api.Response stored = restarted.get("/monitors/shop/incident");
            assertThat(stored.text()).contains("ACKNOWLEDGED").containsOnlyOnce("opened");
            assertThat(stored.body().at("/incident/escalations").asInt()).isEqualTo(seen.getLast());
            assertThat(stored.list("history")).filteredOn((entry) -> entry.path("event").asString().equals("escalated"))
                .hasSize(seen.getLast());
            await().untilAsserted(() -> assertThat(restarted.monitors()).hasSize(1));
        }
    }

    @Test
    void retestShowsItsProgressAndCanBeCanceled(@TempDir Path data) throws Exception {
        try (Chromium browser = Chromium.start();
                Target target = new Target();
                SampleCluster cluster = new SampleCluster("retest", "--sample.directory=" + data)) {
            Api api = cluster.start(1).getFirst().api();
            api.postJson("{\"id\":\"shop\",\"interval\":\"1s\",\"url\":\"" + target.url("/503") + "\"}");
            BrowserPage page = browser.page();
            page.open(api.base() + "/");
            page.awaitText(TEXT, "Incident open");
            page.activate("Retest shop");
            await().until(() -> page.evaluate("document.querySelector('.incident progress').value").asInt() >= 2);

            page.open(api.base() + "/actuator/processhub/dashboard#/entity?type=retest&id=shop");
            page.awaitText("#progress", "The value is hidden");

            page.open(api.base() + "/");
            page.awaitText(".incident output", "Retest running");
            page.activate("Cancel the retest of shop");
            page.awaitText(".incident output", "Retest canceled");
            page.resize(400, 800);
            assertThat(page.fitsItsWidth()).isTrue();
            assertThat(page.problems()).isEmpty();
        }
    }

    private static List<Integer> seen(BrowserPage page) {
        return page.evaluate("seen").valueStream().map(JsonNode::asInt).toList();
    }

}
