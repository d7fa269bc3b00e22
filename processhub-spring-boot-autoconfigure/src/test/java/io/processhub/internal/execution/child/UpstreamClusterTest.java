package io.processhub.internal.execution.child;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.support.Children;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests children that connect to an upstream which is slow or admits few connections. */
@Tag("supervision")
@Tag("actuator")
class UpstreamClusterTest {

    /** The times of all connection attempts, in milliseconds. */
    private static final List<Long> attempts = new CopyOnWriteArrayList<>();

    @BeforeEach
    void clear() {
        attempts.clear();
    }

    @Tag("extended")
    @Test
    void childThatFailsSlowlyBacksOffAndIsListedInHealth() {
        backsOff(1500, "processhub.restart.within=1s");
    }

    @Test
    @Tag("long")
    void childThatFailsAfterFiveSecondsBacksOffWithTheDefaultWindow() {
        backsOff(5000);
    }

    /** The third connection succeeds. */
    private static void backsOff(long timeout, String... properties) {
        try (ClusterTestKit cluster = TestApplications.kit(WithHealth.class, SlowFeed.class)
            .properties("processhub.restart.backoff.multiplier=5", "processhub.restart.backoff.jitter=0",
                    "management.endpoint.processhub.show-values=always")
            .properties(properties)
            .start(1)) {
            cluster.hub().start(ChildSpec.of("feed", SlowFeed.class, timeout)).join().orThrow();
            await().pollInterval(Duration.ofMillis(10))
                .until(() -> attempts.size() == 3
                        && cluster.hub().activeReplica("feed").orElseThrow().state() == Claim.State.RUNNING);
            Health health = TestApplications.health(cluster.members().getFirst().context());
            assertThat(health.getDetails().get("restarting")).asString().contains("[feed]", "504");
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(attempts.get(2) - attempts.get(1)).isGreaterThanOrEqualTo(timeout + 500);
        }
    }

    @Test
    void takeoverKeepsToTheLimit() {
        takeOver(2, 80);
    }

    @Test
    @Tag("long")
    void takeoverOf490ChildrenKeepsToTheLimit() {
        takeOver(3, 490);
    }

    private static void takeOver(int members, int children) {
        try (ClusterTestKit cluster = TestApplications.kit(TestApplications.Plain.class, Feed.class)
            .properties("feed.starts=50")
            .start(1)) {
            TestMember first = cluster.members().getFirst();
            first.hub().pauseMoves();
            Children.start(first.hub(), feeds(children));
            IntStream.range(1, members).forEach((_) -> cluster.join());
            await().until(() -> attempts.size() == children);
            cluster.kill(first);
            await().until(() -> attempts.size() >= 2 * children);
            assertWithinLimit(attempts.subList(0, children));
            assertWithinLimit(attempts.subList(children, 2 * children));
        }
    }

    @Test
    @Tag("long")
    void recoveryAfterAFullRestartKeepsToTheLimit() {
        String database = H2Databases.url();
        List<Class<?>> sources = List.of(TestApplications.Plain.class, TestApplications.Database.class, Feed.class);
        try (TestApplications before = TestApplications.withPreset(database, "feed.starts=")) {
            Children.start(before.start(sources).getBean(ProcessHubTemplate.class), feeds(150));
            await().until(() -> attempts.size() == 150);
        }
        attempts.clear();
        try (TestApplications after = TestApplications.withPreset(database, "feed.starts=50")) {
            after.start(sources);
            await().until(() -> attempts.size() == 150);
            assertWithinLimit(attempts);
        }
    }

    private static List<ChildSpec> feeds(int count) {
        return IntStream.range(0, count).mapToObj((i) -> ChildSpec.of("feed-" + i, Feed.class)).toList();
    }

    /**
     * A busy machine can delay some attempts until they coincide with later ones, so this
     * checks the total time. The simulation checks each second.
     */
    private static void assertWithinLimit(List<Long> times) {
        assertThat(times.getLast() - times.getFirst()).as("milliseconds for %d attempts", times.size())
            .isGreaterThan(times.size() * 20L - 1000);
    }

    @ParameterizedTest
    @CsvSource({ "0, is out of range", "many, invalid maxStartsPerSecond" })
    void invalidLimitFailsTheStartup(String limit, String message) {
        TestApplications.runner("feed.starts=" + limit)
            .withUserConfiguration(Feed.class)
            .run((context) -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void entityTypeWithALimitFailsTheStartup() {
        TestApplications.runner()
            .withUserConfiguration(LimitedEntity.class)
            .run((context) -> assertThat(context).getFailure()
                .hasStackTraceContaining("is an entity type and cannot have maxStartsPerSecond"));
    }

    private static void connect() {
        attempts.add(System.nanoTime() / 1_000_000);
    }

    @PlainApplication
    @ImportAutoConfiguration(HubHealthAutoConfiguration.class)
    static class WithHealth {

    }

    @HubProcess(value = "feed", maxStartsPerSecond = "${feed.starts}")
    static class Feed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            connect();
            child.sleep(Duration.ofDays(1));
        }

    }

    @HubProcess("slow-feed")
    static class SlowFeed implements ChildProcess<Long> {

        @Override
        public void run(ChildContext<Long> child) throws InterruptedException, IOException {
            connect();
            child.sleep((attempts.size() < 3) ? Duration.ofMillis(child.args()) : Duration.ofDays(1));
            throw new IOException("504 Gateway Timeout");
        }

    }

    @HubProcess(value = "limited", idleTimeout = "1m", maxStartsPerSecond = "5")
    static class LimitedEntity implements MessageReceiver<String> {

        @Override
        public Object receive(String message) {
            return message;
        }

    }

}
