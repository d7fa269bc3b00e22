package io.processhub.sample;

import java.io.IOException;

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
            page.awaitCount("#no-monitors:not([hidden])", 1);
            assertThat(page.problems()).isEmpty();
        }
    }

}
