package io.processhub.internal.feature.source;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubTemplate;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests child sources on real members. A set stands in for the database table. */
@Tag("sources")
@Tag("actuator")
@ExtendWith(OutputCaptureExtension.class)
class ChildSourcesClusterTest {

    private static final Set<String> TABLE = ConcurrentHashMap.newKeySet();

    private static final AtomicBoolean FAILING = new AtomicBoolean();

    private static volatile CountDownLatch databaseResponds = new CountDownLatch(0);

    @BeforeEach
    void reset() {
        TABLE.clear();
        FAILING.set(false);
    }

    @Test
    void aSmallSetLosesItsLastChildWithOnePoll() {
        insert(1);
        try (ClusterTestKit cluster = start(1, "1h")) {
            awaitChildren(cluster, 1);
            TABLE.clear();
            cluster.hub().refresh();
            awaitChildren(cluster, 0);
        }
    }

    @Test
    void aLargeRemovalIsAppliedWhenSeveralPollsConfirmIt() {
        insert(12);
        try (ClusterTestKit cluster = start(1, "200ms")) {
            awaitChildren(cluster, 12);
            IntStream.range(0, 7).forEach((i) -> TABLE.remove("row-" + i));
            awaitChildren(cluster, 5);
            await().untilAsserted(() -> assertThat(healthDetails(cluster)).doesNotContainKey("sources"));
        }
    }

    @Test
    void aTableThatIsEmptyForAMomentStopsNoChildAndShowsInHealth() {
        insert(12);
        try (ClusterTestKit cluster = start(1, "1h")) {
            awaitChildren(cluster, 12);
            TABLE.clear();
            cluster.hub().refreshAsync().join();
            await().untilAsserted(() -> assertThat(healthDetails(cluster).toString())
                .contains("auctions=12 children are not stopped yet"));

            insert(12);
            assertThat(children(cluster.hub())).hasSize(12);
            cluster.hub().refreshAsync().join();
            await().untilAsserted(() -> assertThat(healthDetails(cluster)).doesNotContainKey("sources"));
        }
    }

    @Test
    @Tag("variation")
    void aRefreshCompletesWhenTheCallingMemberKnowsTheResult() {
        // Under gossip, records reach the other members noticeably later.
        try (ClusterTestKit cluster = start(3, "1h", "processhub.synchronization.strategy=gossip")) {
            ProcessHubTemplate last = cluster.members().getLast().context().getBean(ProcessHubTemplate.class);
            for (int i = 0; i < 6; i++) {
                TABLE.clear();
                TABLE.add("row-" + i);
                last.refreshAsync().join();
                assertThat(children(last)).containsExactly("row-" + i);
            }

            FAILING.set(true);
            assertThatThrownBy(() -> last.refreshAsync().join()).cause()
                .isInstanceOf(ProcessHubException.class)
                .hasMessageContainingAll("'auctions'", "the table is locked");

            FAILING.set(false);
            TABLE.add("after-crash");
            cluster.kill(cluster.members().getFirst());
            last.refreshAsync().join();
            assertThat(children(last)).contains("after-crash");
        }
    }

    @Test
    void aRunnerCanWaitForARefresh() {
        insert(1);
        try (ClusterTestKit cluster = start(1, "1h", "test.runner=true", "processhub.startup-timeout=5m")) {
            assertThat(children(cluster.hub())).hasSize(1);
        }
    }

    @Tag("extended")
    @Test
    void aSourceThatHangsIsReportedWithItsStackAndBlocksNoOther(CapturedOutput output) {
        databaseResponds = new CountDownLatch(1);
        try (ClusterTestKit cluster = start(1, "200ms")) {
            await().untilAsserted(() -> assertThat(healthDetails(cluster).toString()).contains("slow=", "slowQuery"));
            await().untilAsserted(() -> assertThat(output).contains("Source slow has not returned", "slowQuery"));
            insert(1);
            awaitChildren(cluster, 1);

            databaseResponds.countDown();
            await().untilAsserted(() -> assertThat(healthDetails(cluster)).doesNotContainKey("sources"));
        }
        finally {
            databaseResponds.countDown();
        }
    }

    private static ClusterTestKit start(int members, String interval, String... properties) {
        return TestApplications.kit(Application.class)
            .properties("spring.main.web-application-type=none", "processhub.sources.interval=" + interval,
                    "processhub.sources.keep-removed=0s")
            .properties(properties)
            .start(members);
    }

    private static void insert(int rows) {
        IntStream.range(0, rows).forEach((i) -> TABLE.add("row-" + i));
    }

    private static List<String> children(ProcessHubTemplate hub) {
        return hub.withMetadata(ChildSource.METADATA, "auctions").stream().map((row) -> row.key().value()).toList();
    }

    private static void awaitChildren(ClusterTestKit cluster, int count) {
        await().untilAsserted(() -> assertThat(children(cluster.hub())).hasSize(count));
    }

    static Map<String, Object> healthDetails(ClusterTestKit cluster) {
        CompositeHealthContributor hubs = cluster.members()
            .getFirst()
            .context()
            .getBean("processHubHealthContributor", CompositeHealthContributor.class);
        return ((HubHealthIndicator) hubs.iterator().next().contributor()).health().getDetails();
    }

    @PlainApplication
    @ImportAutoConfiguration(HubHealthAutoConfiguration.class)
    static class Application {

        @Bean
        @HubProcess("auction")
        ChildProcess<Void> auction() {
            return (child) -> child.sleep(Duration.ofDays(1));
        }

        @Bean
        ChildSource auctions() {
            return () -> {
                if (FAILING.get()) {
                    throw new IllegalStateException("the table is locked");
                }
                return TABLE.stream().map((id) -> ChildSpec.of(id, "auction", null));
            };
        }

        @Bean
        ChildSource slow() {
            return Application::slowQuery;
        }

        private static Stream<ChildSpec> slowQuery() throws InterruptedException {
            databaseResponds.await();
            return Stream.empty();
        }

        @Bean
        @ConditionalOnProperty("test.runner")
        ApplicationRunner runner(ProcessHubTemplate hub) {
            return (_) -> hub.refreshAsync().join();
        }

    }

}
