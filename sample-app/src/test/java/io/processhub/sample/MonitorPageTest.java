package io.processhub.sample;

import java.io.IOException;
import java.net.URI;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ProcessHubTemplate;
import io.processhub.browser.BrowserPage;
import io.processhub.browser.Chromium;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;

import static org.assertj.core.api.Assertions.assertThat;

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

    private void importWithExistingIds(BrowserPage page) throws IOException {
        upload(page, IntStream.range(10, 12));
        page.awaitText("#added", "Added 2 monitors: m10, m11");
        upload(page, IntStream.range(10, 30));
        page.awaitText("#added", "Added 18 monitors: m12, m13");
        assertThat(page.text("#added")).startsWith("2 of 20 monitors were not started")
            .containsSubsequence("Monitor 'm10' already exists", "Monitor 'm11' already exists", "Added", "m29")
            .doesNotContain("child");
        page.awaitCount("#monitors li", 20);
        page.screenshots("imported");
        page.evaluate("document.querySelector('#file').focus()");
        page.activate("dismiss");
        page.awaitCount("#added:empty", 1);
        assertThat(page.evaluate("document.querySelector('#dismiss').checkVisibility()").asBoolean()).isFalse();

        upload(page, IntStream.of(30, 31, 31));
        page.awaitText("#added[data-kind=bad]", "line 4");
        assertThat(page.text("#added")).startsWith("No monitors were added.");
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
        page.evaluate(
                """
                        (transfer => {
                          transfer.items.add(new File(['id,url,interval\\n%s'], 'monitors.csv'));
                          Object.assign(document.querySelector('#file'), { files: transfer.files }).dispatchEvent(new Event('change'));
                        })(new DataTransfer())"""
                    .formatted(rows));
    }

}
