package io.processhub.sample;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.sample.SampleCluster.Node;
import io.processhub.test.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests the dashboard in a browser, against members in separate JVMs. Screenshots are
 * saved to {@code target/screenshots}.
 */
class MapIT {

    private static final String NO_BROWSER = "The dashboard is not tested because chromium is not on the PATH."
            + " On Debian: apt-get install chromium (.ci/run does this).";

    private static final String ENDPOINT = "/actuator/processhub/uptime-monitor/";

    private static final int MONITORS = 90;

    private static final int MANY = 1000;

    private final Target target;

    private Chromium browser;

    private BrowserPage page;

    MapIT() throws IOException {
        this.target = new Target();
    }

    @BeforeEach
    void openBrowser() throws Exception {
        Path program = Chromium.program().orElse(null);
        assumeTrue(program != null, NO_BROWSER);
        this.browser = Chromium.start(program);
        this.page = this.browser.page();
    }

    @AfterEach
    void close() {
        if (this.browser != null) {
            this.browser.close();
        }
        this.target.close();
    }

    @Test
    void showsThreeMembersAMoveAKillAndAMinority() throws Exception {
        try (SampleCluster cluster = new SampleCluster("map", "--processhub.partition-tolerance.strategy=static-quorum",
                "--processhub.partition-tolerance.static-quorum.quorum-size=2")) {
            List<Node> nodes = cluster.start(3);
            Node asked = nodes.getFirst();
            await().until(() -> !asked.api().get("/cluster").body().path("partitioned").asBoolean(true));
            importMonitors(asked, MONITORS);
            openMap(asked);
            awaitStatus("3 members connected, 90 monitors. Quorum: 2 required, 3 visible.");
            await().until(() -> this.page.count("#ring .place") == MONITORS);
            this.page.screenshots("three-members");
            keyboardReachesAllControls();
            aMoveIsSeenAsItHappens(nodes);
            nodes.get(2).jvm().kill();
            awaitStatus("2 members connected, 90 monitors. Quorum: 2 required, 2 visible.");
            awaitText("#moves", "taken over, running after");
            awaitAnimations();
            this.page.screenshots("after-a-kill");
            nodes.get(1).jvm().kill();
            awaitStatus("No quorum: this member sees 1 of the 2 required voting members.");
            awaitText("#members", "unreachable");
            awaitAnimations();
            this.page.screenshots("minority");
            assertNothingWentWrong(asked);
            endpointErrorIsShown();
        }
    }

    @Tag("long")
    @Test
    void memberIsDrainedAfterConfirmation() throws Exception {
        try (SampleCluster cluster = new SampleCluster("drained-map")) {
            Node asked = cluster.start(2).getFirst();
            importMonitors(asked, MONITORS);
            openMap(asked);
            awaitStatus("2 members connected, 90 monitors. No quorum is required.");
            aMonitorIsAddedSeenAndPausedByTheKeyboard();
            pageFitsOnAPhone();
            press("drain");
            await().until(() -> this.page.count("dialog[open]") == 1);
            press("go");
            outcome("This member is handing over ");
            awaitStatus("This member has left the hub");
            awaitText("#moves", "drained by hot-swap");
            assertThat(this.page.evaluate("document.getElementById('drain').disabled").asBoolean()).isTrue();
            awaitAnimations();
            this.page.screenshots("drained");
            assertNothingWentWrong(asked);
        }
    }

    private void importMonitors(Node node, int count) {
        String file = IntStream.range(0, count)
            .mapToObj((i) -> String.format("site-%04d,%s,1h%n", i, this.target.url("/")))
            .collect(Collectors.joining("", "id,url,interval\n", ""));
        assertThat(node.api().postCsv(file).status()).isEqualTo(201);
    }

    private void openMap(Node node) {
        this.page.open(node.api().base() + "/");
        awaitText("#status", "monitor");
        this.page.evaluate("window.notReloaded = true");
    }

    private void awaitText(String selector, String text) {
        await().untilAsserted(() -> assertThat(this.page.text(selector)).contains(text));
    }

    private void awaitStatus(String text) {
        awaitText("#status", text);
    }

    /** Wait until all animations have finished. */
    private void awaitAnimations() {
        await().until(() -> this.page.evaluate("document.getAnimations().length").asInt() == 0
                && this.page.count("#ring .moved") == 0);
    }

    /**
     * Tab through the whole page, checking that the focus is always visible and that the
     * drain dialog can be cancelled.
     */
    private void keyboardReachesAllControls() {
        Set<String> reached = new LinkedHashSet<>();
        for (this.page.press("Tab"); !focused().isEmpty() && reached.add(focused()); this.page.press("Tab")) {
            assertThat(this.page.evaluate("getComputedStyle(document.activeElement).outlineStyle").asString())
                .isNotEqualTo("none");
        }
        assertThat(reached).contains("plan-join", "drain").filteredOn((name) -> name.startsWith("Preview ")).hasSize(3);
        press("plan-join");
        assertThat(outcome("If another member joined"))
            .containsPattern("joined, [1-9]\\d* monitors of 90 would move to it");
        press("drain");
        await().until(() -> this.page.count("dialog[open]") == 1);
        assertThat(focused()).isEqualTo("cancel");
        this.page.press("Escape");
        await().until(() -> this.page.count("dialog[open]") == 0);
        assertThat(focused()).isEqualTo("drain");
    }

    private String focused() {
        return this.page
            .evaluate("(e => e === document.body ? '' : e.id || e.ariaLabel || e.textContent)(document.activeElement)")
            .asString();
    }

    /** Tab to an element, which may come after the buttons of twenty monitors. */
    private void goTo(String id) {
        for (int i = 0; i < 100 && !focused().equals(id); i++) {
            this.page.press("Tab");
        }
        assertThat(focused()).isEqualTo(id);
    }

    private void press(String id) {
        goTo(id);
        this.page.press("Enter");
    }

    private void aMonitorIsAddedSeenAndPausedByTheKeyboard() throws IOException {
        goTo("url");
        this.page.type(this.target.url("/503"));
        goTo("name");
        this.page.type("a new one");
        this.page.press("Enter");
        awaitText("#added", "Now monitoring a new one.");
        awaitText("#monitors li .what", "503 from " + this.target.url("/503"));
        this.page.screenshots("monitors");
        press("Pause a new one");
        awaitText("#monitors li .state", "paused");
        await().until(() -> focused().equals("Resume a new one"));
        press("Resume a new one");
        awaitText("#monitors li .state", "down");
        press("Remove a new one");
        await().until(() -> !this.page.text("#monitors").contains("a new one"));
    }

    private void pageFitsOnAPhone() throws IOException {
        this.page.resize(390, 844);
        assertThat(this.page.evaluate("document.documentElement.scrollWidth <= innerWidth").asBoolean()).isTrue();
        this.page.screenshots("telephone");
        this.page.resize(1320, 980);
    }

    private String outcome(String begin) {
        awaitText("#outcome", begin);
        return this.page.text("#outcome");
    }

    /**
     * Force a click on the disabled button of an unreachable member, which simulates a
     * member that fails just before the click.
     */
    private void endpointErrorIsShown() {
        this.page
            .evaluate("(b => { b.disabled = false; b.click(); })(document.querySelector('#members button:disabled'))");
        assertThat(outcome("Bad Request (400): leave: ")).contains("expected: the address or boot ID");
    }

    private void aMoveIsSeenAsItHappens(List<Node> nodes) {
        Map<String, String> owners = SampleCluster.owners(nodes.getFirst());
        String moving = owners.keySet()
            .stream()
            .filter((id) -> nodes.get(1).id().equals(owners.get(id)))
            .findFirst()
            .orElseThrow();
        String body = "{\"id\": \"" + moving + "\", \"member\": \"" + nodes.getFirst().id() + "\"}";
        assertThat(nodes.getFirst().api().post(ENDPOINT + "move", "application/json", body).status()).isEqualTo(200);
        awaitText("#moves", moving + "moved by hot-swap, running after");
    }

    private void assertNothingWentWrong(Node node) {
        assertThat(this.page.evaluate("window.notReloaded").asBoolean()).isTrue();
        assertThat(this.page.problems()).isEmpty();
        String host = URI.create(node.api().base()).getAuthority();
        assertThat(this.page.requests()).hasSizeGreaterThan(10)
            .allSatisfy((request) -> assertThat(request.getAuthority()).isEqualTo(host));
    }

    @Tag("long")
    @Test
    void showsCountsForManyMonitorsReportsErrorsAndReconnects() throws Exception {
        int port = FreePorts.first(1);
        try (SampleCluster cluster = new SampleCluster("lone-map",
                "--management.endpoint.processhub.access=read-only")) {
            Node node = cluster.startAt(port);
            importMonitors(node, MANY);
            openMap(node);
            awaitText("#ring", "1,000");
            assertThat(this.page.count("#ring .place")).isZero();
            this.page.screenshots("a-thousand");
            press("drain");
            press("go");
            assertThat(outcome("Rejected (405)")).contains("access=unrestricted");
            this.page.screenshots("refused");
            node.jvm().kill();
            awaitStatus("Connection lost. Reconnecting.");
            this.page.screenshots("lost");
            cluster.startAt(port);
            awaitStatus("1 member, 0 monitors. No quorum is required.");
            assertThat(this.page.evaluate("window.notReloaded").asBoolean()).isTrue();
        }
    }

}
