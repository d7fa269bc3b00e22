package io.processhub.browser;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Operates the dashboard by keyboard, on three members with 10,000 children. The third
 * member has its own JVM, so that it can be killed. Screenshots are saved to
 * {@code target/screenshots}.
 */
@Tag("actuator")
@Tag("supervision")
@Tag("schedules")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("extended")
class DashboardJvmTest {

    private static final int CHILDREN = 10_000;

    private static final String HTML = "<img src=x onerror=\"window.injected=1\"> a/b#c%20&d=e+f";

    private static final String LONG = "x".repeat(512);

    private final List<Shop> members = new ArrayList<>();

    private final int thirdPort = FreePorts.first(1);

    private TestJvm third;

    private Chromium browser;

    private BrowserPage page;

    @BeforeAll
    void start() throws Exception {
        this.browser = Chromium.start();
        FixedPlacement.useSeed(1);
        List<String> cluster = List
            .of(new TestCluster().properties("processhub.cluster.join.mode=auto", "processhub.hub-id=shop",
                    "shop.reports=true", Shop.WRITABLE, "management.endpoint.processhub.show-values=always"));
        this.members.add(Shop.start(TestCluster.merge(cluster, "processhub.cluster.labels.imports=yes")));
        this.third = TestJvm.of(ShopApplication.class)
            .options("-Xmx512m")
            .start(List.of(Shop.arguments(TestCluster.merge(cluster, "server.port=" + this.thirdPort))));
        this.members.add(Shop.start(TestCluster.merge(cluster)));
        await().atMost(BrowserPage.TIMEOUT).until(() -> hub().members().size() == 3);
        List<ChildSpec> specs = new ArrayList<>(List.of(Shop.cart("cart-ada").tag("eu"), Shop.cart(HTML).tag(HTML),
                Shop.cart(LONG), ChildSpec.of("supplier-import", "importer", null).requireLabel("imports", "yes")));
        // The schedule is a child too.
        IntStream.range(0, CHILDREN - specs.size() - 1)
            .mapToObj((i) -> ChildSpec.of("feed-%04d".formatted(i), "price-feed", null)
                .tag((i % 1000 == 7) ? "fx" : "stocks"))
            .forEach(specs::add);
        hub().startAll(specs, StartOptions.defaults().timeout(BrowserPage.TIMEOUT)).join().orThrow();
        this.page = this.browser.page();
    }

    @AfterEach
    void pageStayedClean() {
        assertThat(this.page.evaluate("'injected' in window").asBoolean()).isFalse();
        // The endpoint describes a child that has ended in a response with status 404.
        assertThat(this.page.problems()).filteredOn((problem) -> !problem.matches(".*404.*/child\\?id=.*")).isEmpty();
        assertThat(this.page.requests()).extracting(URI::toString)
            .allMatch((url) -> url.startsWith("data:") || url.startsWith(url("").replace("dashboard", "")));
    }

    @AfterAll
    void stop() {
        if (this.third != null) {
            this.third.kill();
        }
        if (this.browser != null) {
            this.browser.close();
        }
        this.members.parallelStream().forEach(Shop::close);
    }

    private ProcessHubTemplate hub() {
        return this.members.getFirst().hub();
    }

    private String url(String fragment) {
        return this.members.getFirst().url(Shop.PAGE + fragment);
    }

    private void openChild(String id) {
        this.page.open(url("#/child?id=" + URLEncoder.encode(id, StandardCharsets.UTF_8)));
        this.page.awaitText("h1", id);
        this.page.awaitCount("#why", 1);
    }

    private void confirm() {
        this.page.awaitCount("dialog[open]", 1);
        this.page.activate("confirm");
    }

    private void screenshots(String name) throws IOException {
        this.page.screenshots(name);
        this.page.resize(400, 1400);
        assertThat(this.page.fitsItsWidth()).as("%s fits into 400 px", name).isTrue();
        this.page.screenshots(name + "-400");
        this.page.resize(1320, 980);
    }

    @Test
    @Order(1)
    void overviewLeadsToTheErrorOfAParkedChild() throws IOException {
        this.page.open(url(""));
        this.page.awaitText("#totals", "10,000 children on 3 members");
        this.page.awaitText("[data-state=RUNNING]", "9,999");
        this.page.awaitText("#attention", "1 child is parked");
        assertThat(this.page.text("#attention")).contains(ShopApplication.ERROR);
        assertThat(this.page.evaluate("document.images[0].naturalWidth").asInt()).as("the logo").isPositive();
        // Adding no items leaves the cart as the other tests expect it.
        IntStream.range(0, 500).forEach((_) -> hub().ask("cart-ada", 0, Integer.class).join());
        this.page.awaitText("#busiest tbody", "cart-ada");
        screenshots("overview");
        this.page.activate("Preview a join");
        this.page.awaitText("dialog[open]", "of 10,000 children would move");
        this.page.press("Escape");
        this.page.activate("supplier-import");
        this.page.awaitText("#error", ShopApplication.ERROR);
        assertThat(this.page.text("#why")).contains("parked because it failed too often");
        assertThat(this.page.text("[data-label=Restarts]")).isEqualTo("1");
        screenshots("parked");
        this.page.activate("Restart supplier-import");
        confirm();
        this.page.awaitText("#toast", "Requested a restart");
    }

    @Test
    @Order(2)
    void pollingDoesNotTransferAllChildren() throws Exception {
        assertThat(this.members.getFirst().get("/actuator/processhub/shop/summary").body())
            .contains("\"children\":10000")
            .hasSizeLessThan(5_000);
    }

    @Test
    @Order(2)
    void childrenAreSearchedAndPagedWithoutLosingTheFocus() throws IOException {
        this.page.open(url("#/children"));
        this.page.awaitCount("#children tbody tr", 25);
        screenshots("children");
        this.page.tabTo("search");
        this.page.type("D-12");
        this.page.awaitText("#children tbody tr", "feed-1200");
        hub().pause("feed-1200").join().orThrow();
        this.page.awaitText("#children tbody tr", "Paused");
        this.page.type("3");
        this.page.awaitCount("#children tbody tr", 10);
        assertThat(this.page.evaluate("document.activeElement.value").asString()).isEqualTo("D-123");
        hub().resume("feed-1200").join().orThrow();
        this.page.type("4 ");
        this.page.awaitCount("#children tbody tr", 1);
        assertThat(this.page.evaluate("document.activeElement.value").asString()).isEqualTo("D-1234 ");
        this.page.activate("feed-1234");
        this.page.activate("← Children");
        this.page.awaitCount("#children tbody tr", 1);

        this.page.open(url("#/children?type=price-feed"));
        this.page.awaitText("#children tbody tr", "feed-0000");
        this.page.activate("Next");
        this.page.awaitText("#children tbody tr", "feed-0025");
        this.page.activate("Previous");
        this.page.awaitText("#children tbody tr", "feed-0000");
        this.page.tabTo("member");
        this.page.press("ArrowDown");
        this.page.awaitCount("#children tbody .badge.m0", 25);

        this.page.open(url("#/children"));
        this.page.tabTo("state");
        this.page.press("End");
        this.page.press("ArrowUp");
        this.page.press("ArrowUp");
        assertThat(this.page.evaluate("document.activeElement.value").asString()).isEqualTo("FAILED");
        this.page.awaitText("#children tbody tr", "supplier-import");
    }

    @Test
    @Order(2)
    void allChildrenWithATagArePausedAndResumed() {
        this.page.open(url("#/children"));
        this.page.tabTo("tag");
        this.page.type("fx");
        this.page.awaitCount("#children tbody tr", 10);
        this.page.activate("Resume all with the tag fx");
        this.page.awaitText("dialog[open]", "No child with the tag fx can be resumed");
        assertThat(this.page.count("#confirm")).isZero();
        this.page.open(url("#/children?tag=fx&state=RUNNING"));
        this.page.awaitCount("dialog[open]", 0);
        this.page.awaitCount("#children tbody tr", 10);
        this.page.doubleClick("#children tbody button", () -> {
            this.page.awaitText("#toast", "Paused feed-0007.");
            this.page.awaitCount("#children tbody tr", 9);
        });
        assertThat(this.page.text("#toast")).doesNotContain("Waiting", "feed-1007");
        this.page.activate("Pause all with the tag fx");
        this.page.awaitText("dialog[open]", "This pauses 9 children");
        assertThat(hub().withTag("fx")).filteredOn(ChildRecord::isPaused).hasSize(1);
        confirm();
        this.page.awaitText("#toast", "Paused 9 children.");
        this.page.activate("Overview");
        this.page.awaitText("[data-state=PAUSED]", "10");
        this.page.open(url("#/children?tag=fx"));
        hub().resume("feed-0007").join().orThrow();
        this.page.activate("Resume all with the tag fx");
        this.page.awaitText("dialog[open]", "This resumes 9 children");
        confirm();
        this.page.awaitText("#toast", "Resumed 9 children.");
        this.page.awaitCount("#children tbody .pill.good", 10);
    }

    @Test
    @Order(2)
    void pausedChildKeepsItsState() throws IOException {
        assertThat(hub().ask("cart-ada", 3, Integer.class).join()).isEqualTo(3);
        openChild("cart-ada");
        assertThat(this.page.text("#arguments")).contains("\"Ada\"", "9223372036854775807").doesNotContain("s3cret");
        this.page.activate("Pause cart-ada");
        this.page.awaitText(".title .pill", "Paused");
        this.page.awaitText("#stored-state", "\"items\" : 3");
        assertThat(this.page.text("#stored-state")).doesNotContain("s3cret");
        screenshots("paused");
        assertThat(this.page.focused()).isEqualTo("Resume cart-ada");
        this.page.press("Enter");
        this.page.awaitText(".title .pill", "Running");
        assertThat(hub().ask("cart-ada", 1, Integer.class).join()).isEqualTo(4);
    }

    @Test
    @Order(2)
    void idsAndTagsStayText() throws IOException {
        this.page.open(url("#/children?type=cart"));
        this.page.awaitCount("#children tbody tr", 3);
        assertThat(this.page.text("#children td .tag")).isEqualTo(HTML);
        assertThat(this.page.count("main img")).isZero();
        screenshots("odd-ids");
        this.page.activate(HTML);
        this.page.awaitCount("#why", 1);
        assertThat(this.page.text("h1")).isEqualTo(HTML);
        this.page.activate("Move " + HTML);
        confirm();
        this.page.awaitText("#toast", "Moved " + HTML);
        this.page.awaitText("#moves", "Moved · epoch");
        assertThat(this.page.count("main img, dialog img, #toast img")).isZero();
        openChild(LONG);
        screenshots("long-id");
    }

    @Test
    @Order(2)
    void scheduleIsTriggered() throws IOException {
        this.page.open(url("#/schedules"));
        this.page.awaitText("#schedules", "Never");
        assertThat(this.page.text("#schedules")).contains("yearly-report", "1 Jan");
        this.page.activate("Trigger yearly-report");
        confirm();
        this.page.awaitText("#schedules", "Succeeded");
        screenshots("schedules");
        this.page.activate("Recent runs of yearly-report");
        this.page.awaitText("#runs tbody", "Succeeded");
        hub().pause("@schedule/yearly-report").join().orThrow();
        this.page.awaitText("#schedules", "Paused");
        assertThat(this.page.text("#schedules [aria-disabled]")).isEqualTo("Trigger");
        this.page.activate("Resume @schedule/yearly-report");
        this.page.awaitText("#schedules", "Succeeded");
        openChild("@schedule/yearly-report");
        this.page.activate("Stop @schedule/yearly-report");
        this.page.awaitText("dialog[open]", "starts again within seconds");
        this.page.press("Escape");
    }

    @Test
    @Order(2)
    void drainAndPreviewCountTheChildrenThatNoOtherMemberCanRun() {
        String name = hub().localMember().name();
        this.page.open(url("#/overview"));
        for (String action : List.of("Preview " + name + " leaving", "Drain " + name)) {
            this.page.activate(action);
            this.page.awaitText("dialog[open]", "1 child will stop, because no other member can run it");
            this.page.press("Escape");
        }
    }

    @Test
    @Order(3)
    void killAppearsWithoutAReload() throws Exception {
        BrowserPage ofThird = this.browser.page();
        ofThird.open("http://127.0.0.1:" + this.thirdPort + Shop.PAGE);
        ofThird.awaitText("#live", "Live");
        this.page.open(url("#/overview"));
        this.page.awaitText("#totals", "on 3 members");
        this.third.kill();
        await().atMost(BrowserPage.TIMEOUT).until(() -> this.page.text("#totals").endsWith("on 2 members"));
        ofThird.awaitText("#banner", "Connection lost");
        assertThat(ofThird.text("#live")).isEqualTo("Not live");
        assertThat(ofThird.count("main button:not([aria-disabled])")).isZero();
        ofThird.screenshots("lost");
        this.page.awaitText("#moves", "children taken over");
        this.page.awaitCount("#members tbody tr", 2);
        this.page.awaitText("[data-state=RUNNING]", "9,999");
        screenshots("after-a-kill");
    }

    @Test
    @Order(4)
    void stopAsksFirstAndThePageShowsHowTheChildEnded() throws IOException {
        openChild("feed-0001");
        this.page.activate("Stop feed-0001");
        this.page.awaitText("dialog[open]", "stored state is deleted");
        assertThat(this.page.focused()).isEqualTo("cancel");
        this.page.screenshots("confirmation");
        this.page.press("Enter");
        assertThat(this.page.focused()).isEqualTo("Stop feed-0001");
        this.page.activate("Pause feed-0001");
        this.page.awaitText("#toast", "Paused feed-0001");
        this.page.activate("Stop feed-0001");
        confirm();
        this.page.awaitText("#ended", "Stopped by");
        assertThat(hub().find("feed-0001")).isEmpty();
        screenshots("ended");
        this.page.open(url("#/child?id=typo"));
        this.page.awaitText("#ended", "no child with this ID");
    }

}
