package io.processhub.sample;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ProcessHubTemplate;
import io.processhub.browser.BrowserPage;
import io.processhub.browser.Chromium;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Operates the sample's page in a browser, by keyboard. */
@Tag("project")
@Tag("actuator")
@Tag("extended")
class MonitorPageTest extends OneMemberTest {

    MonitorPageTest() throws IOException {
    }

    @Test
    void monitorIsAddedPausedAndFoundInTheDashboard(@Autowired ProcessHubTemplate hub) throws Exception {
        try (Chromium browser = Chromium.start()) {
            BrowserPage page = browser.page();
            page.open(this.api.base() + "/");
            page.awaitCount("#no-monitors:not([hidden])", 1);
            page.tabTo("url");
            page.type(this.target.url("/503"));
            page.tabTo("name");
            page.type("a new one");
            page.press("Enter");
            page.awaitText("#monitors li .what", "503 from " + this.target.url("/503"));
            page.screenshots("monitors");
            page.activate("Pause a new one");
            page.awaitText("#monitors li .state", "paused");
            assertThat(page.text("#status")).as("a member without incidents").isEmpty();
            page.activate("Resume a new one");
            page.awaitText("#monitors li .state", "down");

            hub.pause("a new one").join().orThrow();
            page.awaitText("#monitors li .state", "paused");
            page.activate("Resume a new one");
            page.awaitText("#monitors li .state", "down");
            page.resize(400, 800);
            assertThat(page.fitsItsWidth()).isTrue();
            page.activate("ProcessHub dashboard");
            page.activate("Children");
            page.awaitText("#children tbody", "a new one");
            page.open(this.api.base() + "/");
            page.activate("Remove a new one");
            page.activate("confirm");
            page.awaitCount("#no-monitors:not([hidden])", 1);
            assertThat(page.problems()).isEmpty();

            importWithExistingIds(page);
            removeByDoubleClick(page);
            errorIsVisibleUntilASuccess(page);
        }
    }

    @Test
    void secondEnterIsIgnoredWhileTheFirstRequestIsInFlight() throws Exception {
        try (Chromium browser = Chromium.start()) {
            BrowserPage page = browser.page();
            page.open(this.api.base() + "/");
            page.tabTo("url");
            page.type(this.target.url("/"));
            page.tabTo("name");
            page.type("once");
            assertThat(requestsAfterTwoEnters(page)).as("additions").isOne();
            page.awaitText("#added", "Added 1 monitor: once");

            page.tabTo("Pause once");
            assertThat(requestsAfterTwoEnters(page)).as("pauses").isOne();
            page.awaitText("#monitors li .state", "paused");

            page.activate("Remove once");
            page.tabTo("confirm");
            assertThat(requestsAfterTwoEnters(page)).as("removals").isOne();
            page.awaitCount("#no-monitors:not([hidden])", 1);
            assertThat(page.count("dialog[open]")).isZero();
            assertThat(page.problems()).isEmpty();
        }
    }

    /** Hold back the page's changes until the second key press, and count them. */
    private static int requestsAfterTwoEnters(BrowserPage page) {
        page.evaluate("""
                window.held = [];
                window.realFetch = fetch;
                window.fetch = (url, options) => !options.method ? realFetch(url, options)
                  : new Promise((resolve) => held.push(() => resolve(realFetch(url, options))));""");
        page.press("Enter");
        await().until(() -> page.evaluate("held.length").asInt() > 0);
        page.press("Enter");
        return page.evaluate("window.fetch = realFetch, held.map((send) => send()).length").asInt();
    }

    @Test
    void previousPageIsShownWhenTheLastMonitorOfAPageIsRemoved() throws Exception {
        this.api.postJson(IntStream.range(10, 51)
            .mapToObj((i) -> json("m" + i, "1h"))
            .collect(Collectors.joining(",", "[", "]")));
        try (Chromium browser = Chromium.start()) {
            BrowserPage page = browser.page();
            page.open(this.api.base() + "/");
            for (String first : List.of("m10", "m30")) {
                page.awaitText("#monitors li b", first);
                page.evaluate("document.querySelector('#next').click()");
            }
            page.activate("Remove m50");
            page.activate("confirm");
            page.awaitText("#monitors li b", "m30");

            ids().forEach((id) -> this.api.delete("/monitors/" + id));
            page.awaitCount("#no-monitors:not([hidden])", 1);
            page.awaitCount("#pages[hidden]", 1);
        }
    }

    @Test
    void importAcceptsTheIntervalsThatThePageOffersAndNamesItsSizeLimit() throws Exception {
        try (Chromium browser = Chromium.start()) {
            BrowserPage page = browser.page();
            page.open(this.api.base() + "/");
            page.awaitCount("#no-monitors:not([hidden])", 1);
            // The server would close the connection instead of reading so much.
            choose(page, "new Uint8Array(64 << 20)");
            page.awaitText("#added[data-kind=bad]", "The file is larger than 16 MB");

            choose(page, "'id,url,interval\\n', ...[...document.querySelectorAll('#interval option')]"
                    + ".map(({ value, text }) => `${value}," + this.target.url("/") + ",${text}\\n`)");
            page.awaitText("#added", "Added 4 monitors");
        }
    }

    private void importWithExistingIds(BrowserPage page) throws IOException {
        upload(page, IntStream.range(10, 12));
        page.awaitText("#added", "Added 2 monitors: m10, m11");
        upload(page, IntStream.range(10, 30));
        page.awaitText("#added", "m12, m13");
        assertThat(page.text("#added")).startsWith("Added 18 monitors.\n2 of 20 monitors were not started")
            .containsSubsequence("Monitor 'm10' already exists", "Monitor 'm11' already exists", "Added: m12", "m29")
            .doesNotContain("child");
        page.awaitCount("#monitors li", 20);
        page.screenshots("imported");
        page.evaluate("document.querySelector('#file').focus()");
        page.activate("dismiss");
        page.awaitCount("#added:empty", 1);
        assertThat(page.evaluate("document.querySelector('#dismiss').checkVisibility()").asBoolean()).isFalse();

        upload(page, IntStream.of(30, 31, 31));
        page.awaitText("#added[data-kind=bad]", "line 4");
        assertThat(page.text("#added")).startsWith("No monitors were added.\n1 of 3 monitors is invalid:\nline 4");
        assertThat(ids()).hasSize(20);
    }

    private void removeByDoubleClick(BrowserPage page) {
        page.resize(1320, 500);
        page.doubleClick("[aria-label=\"Remove m10\"]", () -> page.awaitText("dialog[open]", "m10"));
        assertThat(page.count("dialog[open]")).isOne();
        assertThat(ids()).hasSize(20);
        page.doubleClick("#confirm", () -> page.awaitCount("#monitors li", 19));
        assertThat(page.count("dialog[open]")).isZero();
        page.activate("Remove m11");
        page.press("Escape");
        page.doubleClick("[aria-label=\"Pause m11\"]", () -> page.awaitText("#monitors li .state", "paused"));
        page.activate("Pause m12");
        page.awaitCount("#monitors .state[data-kind=paused]", 2);
        assertThat(page.requests()).extracting(URI::getPath).doesNotContain("/monitors/m11/resume");
        assertThat(ids()).hasSize(19);
    }

    private void errorIsVisibleUntilASuccess(BrowserPage page) throws IOException {
        page.activate("Remove m29");
        this.api.delete("/monitors/m29");
        page.activate("confirm");
        page.awaitText("#added[data-kind=bad]", "Monitor 'm29' does not exist");
        assertThat(page.evaluate("scrollY").asInt()).isGreaterThan(500);
        assertThat(page.evaluate("document.querySelector('#added').getBoundingClientRect().top").asInt()).isBetween(0,
                400);
        page.screenshots("error");
        page.activate("Pause m28");
        page.awaitCount("#added:empty", 1);
    }

    private void upload(BrowserPage page, IntStream numbers) {
        String rows = numbers.mapToObj((i) -> "m" + i + "," + this.target.url("/") + ",1h\\n")
            .collect(Collectors.joining());
        choose(page, "'id,url,interval\\n" + rows + "'");
    }

    /** Choose a file whose parts are the given JavaScript expressions. */
    private static void choose(BrowserPage page, String parts) {
        page.evaluate(
                """
                        (transfer => {
                          transfer.items.add(new File([%s], 'monitors.csv'));
                          Object.assign(document.querySelector('#file'), { files: transfer.files }).dispatchEvent(new Event('change'));
                        })(new DataTransfer())"""
                    .formatted(parts));
    }

}
