package io.processhub.browser;

import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Finds children that are shown as running, but need attention. */
@Tag("actuator")
@Tag("supervision")
@Tag("long")
class DashboardFailingChildrenTest {

    @Test
    void childrenThatKeepTimingOutNeedAttentionWhileTheyRun() throws Exception {
        try (Chromium browser = Chromium.start();
                Shop shop = Shop.start(List.of(TimingOut.class), "processhub.restart.max-restarts=100",
                        "management.endpoint.processhub.show-values=always")) {
            ProcessHubTemplate hub = shop.hub();
            hub.startAll(specs("healthy", "price-feed")).join().orThrow();
            hub.startAll(specs("silent", "timing-out")).join().orThrow();
            await().atMost(TestApplications.LONG)
                .until(() -> hub.children()
                    .stream()
                    .flatMap((row) -> row.claims().stream())
                    .filter((claim) -> claim.incarnation() > 4 && claim.state() == Claim.State.RUNNING)
                    .count() == 6);

            assertSixNeedAttention(browser.page(), shop, "silent", "Read timed out");
        }
    }

    @Test
    void parkedStandbysNeedAttention() throws Exception {
        String[] cluster = new TestCluster().properties("processhub.cluster.join.mode=auto",
                "management.endpoint.processhub.show-values=always");
        try (Chromium browser = Chromium.start();
                Shop shop = Shop.start(List.of(BrokenStandby.class), cluster);
                Shop _ = Shop.start(List.of(BrokenStandby.class), cluster)) {
            ProcessHubTemplate hub = shop.hub();
            await().atMost(TestApplications.LONG).until(() -> hub.members().size() == 2);
            RestartPolicy noRestart = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 0, Duration.ofHours(1),
                    RestartPolicy.Backoff.DEFAULT);
            hub.startAll(specs("healthy", "price-feed")).join().orThrow();
            hub.startAll(specs("pair", "broken-standby").stream()
                .map((spec) -> spec.replicas(2).restart(noRestart))
                .toList()).join();
            await().atMost(TestApplications.LONG)
                .until(() -> hub.children()
                    .stream()
                    .flatMap((row) -> row.claims().stream())
                    .filter((claim) -> claim.role() == Role.PASSIVE && claim.state() == Claim.State.FAILED)
                    .count() == 6);

            assertSixNeedAttention(browser.page(), shop, "pair", "The cache cannot be loaded");

            BrowserPage page = browser.page();
            page.open(shop.url(Shop.PAGE));
            page.activate("Parked0");
            page.awaitText("#children", "No children match");
            page.tabTo("role");
            page.press("End");
            page.awaitCount("#children tbody tr", 6);
        }
    }

    private static void assertSixNeedAttention(BrowserPage page, Shop shop, String name, String error)
            throws Exception {
        page.open(shop.url(Shop.PAGE));
        page.awaitText("#totals", "12 children");
        page.awaitText("#attention", "6 children are failing repeatedly");
        assertThat(page.text("#attention")).contains(error);
        DashboardRepairTest.inspect(page, "failing-" + name + "-overview");

        page.activate("Show all failing repeatedly children");
        page.awaitCount("#children tbody tr", 6);
        assertThat(page.text("#state option:checked")).isEqualTo("Failing repeatedly");
        assertThat(page.text("#children")).contains(name + 0, name + 5).doesNotContain("healthy");
        DashboardRepairTest.inspect(page, "failing-" + name + "-list");
        assertThat(page.problems()).isEmpty();
    }

    private static List<ChildSpec> specs(String prefix, String type) {
        return IntStream.range(0, 6).mapToObj((i) -> ChildSpec.of(prefix + i, type, null)).toList();
    }

    /** Each run outlasts the 10 s after which a child without heartbeats has worked. */
    @HubProcess("timing-out")
    static class TimingOut implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            child.sleep(Duration.ofSeconds(11));
            throw new SocketTimeoutException("Read timed out");
        }

    }

    @HubProcess("broken-standby")
    static class BrokenStandby implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            Assert.state(child.role() == Role.ACTIVE, "The cache cannot be loaded");
            child.sleep(Duration.ofDays(1));
        }

    }

}
