package io.processhub.browser;

import java.net.http.HttpResponse;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when and where the dashboard is served, on a single member. */
@Tag("actuator")
@ExtendWith(OutputCaptureExtension.class)
class DashboardServingTest {

    private static final String ENDPOINT = "/actuator/processhub/";

    @Test
    void pageScriptAndDataAreServed() throws Exception {
        try (Shop shop = Shop.start()) {
            assertThat(shop.get(Shop.PAGE).body()).contains("main.js");
            for (String path : List.of("@dashboard/main.js", "@dashboard/session", "default/summary")) {
                assertThat(shop.get(ENDPOINT + path).statusCode()).as(path).isEqualTo(200);
            }
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "management.endpoints.web.exposure.include=health",
            "management.endpoint.processhub.access=none" })
    void nothingIsServedUnlessTheEndpointIsAvailable(String property, CapturedOutput output) throws Exception {
        try (Shop shop = Shop.start(property)) {
            for (String path : List.of(Shop.PAGE, ENDPOINT + "@dashboard", ENDPOINT + "@dashboard/main.js",
                    ENDPOINT + "@dashboard/session", ENDPOINT + "default/summary", "/", "/index.html",
                    "/dashboard/index.html", "/io/processhub/dashboard/index.html")) {
                assertThat(shop.get(path).statusCode()).as(path).isEqualTo(404);
            }
            assertThat(output).doesNotContain("dashboard is available");
        }
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "servlet", "reactive" })
    void readOnlyAccessOffersAndAcceptsNoAction(String stack, CapturedOutput output) throws Exception {
        try (Chromium browser = Chromium.start();
                Shop shop = Shop.start("spring.main.web-application-type=" + stack, "shop.reports=true",
                        "spring.jackson.property-naming-strategy=SNAKE_CASE",
                        "spring.jackson.default-property-inclusion=non_empty")) {
            assertThat(output).containsPattern("dashboard is available on port \\d+ at " + Shop.PAGE);
            HttpResponse<String> html = shop.get(Shop.PAGE, "text/html");
            assertThat(html.body()).contains("main.js");
            for (String accept : List.of("text/html", "text/html,*/*;q=0.8", "*/*", "application/json")) {
                for (String hub : List.of("default", "unknown")) {
                    HttpResponse<String> json = shop.get(ENDPOINT + hub, accept);
                    assertThat(json.statusCode()).as(accept).isEqualTo(hub.equals("default") ? 200 : 404);
                    assertThat(json.headers().firstValue("Content-Type").orElseThrow()).endsWith("json");
                }
            }
            assertThat(html.headers().firstValue("Content-Security-Policy").orElseThrow())
                .startsWith("default-src 'none'; script-src 'self';");
            assertThat(shop.get(ENDPOINT + "@dashboard/missing.js").statusCode()).isEqualTo(404);
            assertThat(shop.get(ENDPOINT + "@dashboard/..%2Fschema%2Fh2%2FR__processhub.sql").statusCode()).isIn(400,
                    404);

            shop.hub().start(Shop.cart("cart").tag("eu")).join().orThrow();
            BrowserPage page = browser.page();
            page.open(shop.url(Shop.PAGE));
            page.awaitText("#bar", "Read-only");
            assertThat(buttons(page)).isEqualTo("Preview a join,Preview");
            page.open(shop.url(Shop.PAGE + "#/children?tag=eu"));
            page.awaitText("#children tbody", "cart");
            assertThat(buttons(page)).isEqualTo("First,Previous,Next");
            page.activate("cart");
            page.awaitText("#arguments", "******");
            assertThat(buttons(page)).isEqualTo("Reload");
            page.activate("Entities");
            page.awaitText("#entities", "no entity types");
            page.activate("Messages");
            page.awaitText("#messages", "need a database");
            page.activate("Schedules");
            page.awaitText("#schedules", "1 Jan");
            assertThat(buttons(page)).isEmpty();
            assertThat(page.problems()).isEmpty();

            assertThat(shop.get(ENDPOINT + "default/state?id=cart").body()).contains("HIDDEN").doesNotContain("items");
            for (String action : List.of("pause", "resume", "restart", "stop", "move", "drain", "trigger",
                    "retry-message", "discard-message", "retry-dead-letters", "discard-dead-letters",
                    "discard-messages", "pause-messages", "resume-messages", "replace-state", "delete-entity",
                    "erase")) {
                assertThat(shop.post(ENDPOINT + "default/" + action, "{\"id\": \"cart\"}")).as(action).isEqualTo(405);
            }
        }
    }

    private static String buttons(BrowserPage page) {
        return page.evaluate("[...document.querySelectorAll('button')].map(b => b.textContent).join()").asString();
    }

    @Tag("extended")
    @Test
    void severalHubsAreShownAndAHubNamedDashboardKeepsItsRoutes(CapturedOutput output) throws Exception {
        try (Chromium browser = Chromium.start();
                Shop shop = Shop.start("processhub.hubs.dashboard.lease-duration=1s",
                        "processhub.hubs.games.partition-tolerance.strategy=static-quorum",
                        "processhub.hubs.games.partition-tolerance.static-quorum.quorum-size=2",
                        "processhub.primary=dashboard")) {
            assertThat(shop.get(Shop.PAGE).body()).startsWith("{\"id\":\"dashboard\"");
            assertThat(shop.get(Shop.PAGE + "/members").body()).startsWith("{\"members\":");
            assertThat(output).contains("at " + ENDPOINT + "@dashboard");
            shop.hub().start(Shop.cart("cart")).join().orThrow();
            BrowserPage page = browser.page();
            page.open(shop.url(ENDPOINT + "@dashboard"));
            page.awaitText("#totals", "1 child on 1 member");
            page.tabTo("hub");
            page.press("ArrowDown");
            page.awaitText("#attention", "It sees 1 of the 2 voters");
            page.screenshots("no-quorum");
            page.activate("Children");
            page.awaitText("#children", "No children match");
        }
    }

    @Tag("long")
    @Test
    void pageBehindAPathPrefixReportsAFrozenOrDrainedMember() throws Exception {
        try (Chromium browser = Chromium.start();
                Shop shop = Shop.start(Shop.WRITABLE);
                PrefixProxy proxy = new PrefixProxy(shop.url(""))) {
            ProcessHubTemplate hub = shop.hub();
            hub.startAll(IntStream.range(0, 40).mapToObj((i) -> ChildSpec.of("feed-" + i, "price-feed", null)).toList())
                .join()
                .orThrow();
            hub.pause("feed-1").join().orThrow();
            BrowserPage page = browser.page();
            page.open(proxy.url(Shop.PAGE));
            page.awaitCount("#ring .dot.running", 39);
            assertThat(page.count("#ring .dot.paused")).isOne();
            page.screenshots("small");
            proxy.freeze();
            page.awaitText("#banner", "did not respond within 5 s");
            assertThat(page.text("#live")).isEqualTo("Not live");
            assertThat(page.count("main.stale")).isOne();
            proxy.thaw();
            page.awaitText("#live", "Live");
            page.activate("Drain " + hub.localMember().name());
            page.awaitText("dialog[open]", "This member serves the dashboard");
            assertThat(page.text("dialog[open]")).contains("39 children will stop").doesNotContain("hands over");
            page.activate("confirm");
            page.awaitText("#banner", "The hub is not running on this member");
            assertThat(page.text("#live")).isEqualTo("Not live");
        }
    }

}
