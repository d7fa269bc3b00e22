package io.processhub.browser;

import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Investigates failing connections in the dashboard, by keyboard. */
@Tag("actuator")
@Tag("supervision")
@Tag("extended")
class DashboardOutageTest {

    private static final String ERROR = "Read timed out after 15 s: <b>feed.example.com</b>";

    private static final Semaphore TIMEOUTS = new Semaphore(0);

    @Test
    void causeAndTimeOfASlowFailureAreShownWhileTheChildRunsAgain() throws Exception {
        try (Chromium browser = Chromium.start();
                Shop shop = Shop.start(List.of(SlowFeed.class, Database.class), Shop.WRITABLE,
                        "management.endpoint.processhub.show-values=always", "processhub.primary=tenants",
                        "processhub.hubs.games.enabled=true",
                        "processhub.hubs.tenants.partition-tolerance.strategy=database")) {
            ProcessHubTemplate hub = shop.hub();
            await().until(() -> hub.quorum().held());
            RestartPolicy policy = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 9, Duration.ofHours(1),
                    new RestartPolicy.Backoff(Duration.ofSeconds(1), 600, Duration.ofHours(1), 0));
            hub.startAll(List.of(ChildSpec.of("acme", SlowFeed.class).restart(policy), Shop.cart("cart"),
                    ChildSpec.of("orders", "importer", null)))
                .join()
                .orThrow();
            BrowserPage page = browser.page();
            page.open(shop.url(Shop.PAGE));
            page.awaitText("#totals", "3 children");
            page.awaitText(".title .pill", "one member and the database suffice");
            page.awaitText("#attention", "1 child is parked");
            DashboardRepairTest.inspect(page, "outage-overview");
            Instant before = Instant.now().minusMillis(1);
            TIMEOUTS.release();
            await().until(() -> hub.find("acme")
                .flatMap(ChildRecord::active)
                .filter((claim) -> claim.incarnation() == 2 && claim.error() == null)
                .isPresent());
            page.activate("Children");
            page.awaitCount("#children .failed", 2);
            DashboardRepairTest.inspect(page, "outage-children");
            page.activate("acme");
            page.awaitText("#failures", ERROR);
            assertThat(page.text(".title .pill")).isEqualTo("Running");
            assertThat(page.text("#placement small")).matches("for \\d+ \\w+");
            assertThat(Instant.parse(page.evaluate("document.querySelector('#failures time').dateTime").asString()))
                .isBetween(before, Instant.now());
            DashboardRepairTest.inspect(page, "outage-running");
            TIMEOUTS.release();
            page.awaitText("#placement", "Next start in");
            page.awaitCount("#failures tbody tr", 2);
            DashboardRepairTest.inspect(page, "outage-waiting");
            page.activate("Overview");
            page.activate("Restart parked children");
            page.awaitCount("dialog[open]", 1);
            page.activate("confirm");
            page.awaitText("#toast", "Requested a restart of 1 child.");
            page.evaluate("location.hash = '#/overview?hub=games'");
            page.awaitText("#totals", "0 children");
            assertThat(page.text("#members .badge")).isEqualTo("A");
            assertThat(page.problems()).isEmpty();
        }
    }

    @Test
    void confirmationOfAStopNamesTheSourceThatStartsTheChildAgain() throws Exception {
        try (Chromium browser = Chromium.start();
                Shop shop = Shop.start(List.of(Tenants.class), Shop.WRITABLE, "processhub.children[0].id=listed",
                        "processhub.children[0].type=price-feed")) {
            await().until(() -> shop.hub().children().size() == 2);
            BrowserPage page = browser.page();
            page.open(shop.url(Shop.PAGE + "#/child?id=acme"));
            page.awaitText(".title", "acme");
            page.activate("Stop acme");
            page.awaitText("dialog[open]", "stored state is deleted");
            assertThat(page.text("dialog[open]")).contains("source tenants will start it again");
            page.activate("cancel");

            page.evaluate("location.hash = '#/child?id=listed'");
            page.awaitText(".title", "listed");
            page.activate("Stop listed");
            page.awaitText("dialog[open]", "Stop listed");
            assertThat(page.text("dialog[open]")).contains("processhub.children").doesNotContain("source");
        }
    }

    @Test
    @Tag("long")
    void pageOfAChildShowsItsLastHeartbeat() throws Exception {
        try (Chromium browser = Chromium.start(); Shop shop = Shop.start(List.of(QuietFeed.class))) {
            Instant before = Instant.now().minusMillis(1);
            shop.hub().start(ChildSpec.of("acme", QuietFeed.class)).join().orThrow();
            BrowserPage page = browser.page();
            page.open(shop.url(Shop.PAGE + "#/child?id=acme"));
            page.awaitText("#placement .heartbeat", "Last heartbeat");
            assertThat(Instant.parse(page.evaluate("document.querySelector('.heartbeat time').dateTime").asString()))
                .isBetween(before, Instant.now());
            DashboardRepairTest.inspect(page, "heartbeat");
            assertThat(page.problems()).isEmpty();
        }
    }

    @HubProcess(value = "quiet-feed", heartbeatTimeout = "1h")
    static class QuietFeed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.heartbeat();
            child.sleep(Duration.ofDays(1));
        }

    }

    static class Tenants {

        @Bean
        ChildSource tenants() {
            return () -> Stream.of(ChildSpec.of("acme", "price-feed", null));
        }

    }

    @HubProcess("connection")
    static class SlowFeed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            TIMEOUTS.acquire();
            throw new SocketTimeoutException(ERROR);
        }

    }

    static class Database {

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:outage;DB_CLOSE_DELAY=-1");
        }

    }

}
