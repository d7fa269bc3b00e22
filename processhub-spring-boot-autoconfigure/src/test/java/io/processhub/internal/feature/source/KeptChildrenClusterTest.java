package io.processhub.internal.feature.source;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildProcess;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.RestartPolicy;
import io.processhub.State;
import io.processhub.internal.support.time.Time;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests {@code processhub.sources.keep-removed}. A map stands in for the tables. */
@Tag("sources")
@Tag("state")
@Tag("extended")
class KeptChildrenClusterTest {

    /** The source that returns each child. */
    private static final Map<String, String> ROWS = new ConcurrentHashMap<>();

    /** The cursor of each running child, which counts the starts with its state. */
    private static final Map<String, Integer> CURSORS = new ConcurrentHashMap<>();

    private static final Set<String> INVALID = ConcurrentHashMap.newKeySet();

    private final TestClock clock = new TestClock();

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @BeforeEach
    void fill() {
        ROWS.clear();
        CURSORS.clear();
        INVALID.clear();
        insert(30);
    }

    @Test
    void rowsThatOnePollOmitsKeepTheirCursorsByDefault() {
        try (ClusterTestKit cluster = kit().start(1)) {
            awaitRunning(30, 1);
            IntStream.range(20, 30).forEach((i) -> ROWS.remove("row-" + i));
            poll(cluster);
            awaitRunning(20, 1);
            assertThat(cluster.hub().resume("row-29").join().isOk()).isFalse();

            insert(30);
            poll(cluster);
            await().untilAsserted(() -> assertThat(CURSORS).hasSize(30));
            assertThat(CURSORS.values()).filteredOn((cursor) -> cursor == 2).hasSize(10);
        }
    }

    @Test
    void cursorsAndTheTimeSurviveARestartOfAllMembers() {
        // A child that moved to the second member would count another start.
        ROWS.clear();
        try (ClusterTestKit cluster = start(2)) {
            insert(30);
            poll(cluster);
            awaitRunning(30, 1);
            ROWS.clear();
            confirmRemoval(cluster);
        }
        this.clock.advance(Duration.ofMinutes(1));
        try (ClusterTestKit cluster = start(2)) {
            await().until(() -> cluster.hub().children().size() == 30);
            poll(cluster);
            assertThat(cluster.hub().children()).hasSize(30).allMatch(ChildRecord::isPaused);
            insert(29);
            poll(cluster);
            awaitRunning(29, 2);

            // A child that has returned gets the whole time again.
            this.clock.advance(Duration.ofMinutes(58));
            ROWS.remove("row-0");
            poll(cluster);
            assertThat(cluster.hub().find("row-29")).isPresent();
            this.clock.advance(Duration.ofSeconds(90));
            poll(cluster);
            assertThat(cluster.hub().find("row-29")).isEmpty();

            insert(30);
            poll(cluster);
            await().untilAsserted(() -> assertThat(CURSORS).containsEntry("row-29", 1).containsEntry("row-0", 3));
        }
    }

    @Test
    void rowThatReturnsWithInvalidArgumentsGetsTheWholeTimeAgain() {
        try (ClusterTestKit cluster = start(1)) {
            awaitRunning(30, 1);
            ROWS.remove("row-0");
            poll(cluster);
            INVALID.add("row-0");
            insert(30);
            poll(cluster);

            this.clock.advance(Duration.ofHours(10));
            ROWS.remove("row-0");
            poll(cluster);
            poll(cluster);
            INVALID.clear();
            insert(30);
            poll(cluster);

            await().untilAsserted(() -> assertThat(CURSORS).containsEntry("row-0", 2));
        }
    }

    @Test
    void largeRemovalNeedsThreePollsAndIsReportedUntilTheRowsReturn() {
        try (ClusterTestKit cluster = start(1)) {
            awaitRunning(30, 1);
            ROWS.remove("row-0");
            poll(cluster);
            awaitSourceDetail(cluster, "omits 1 child,");

            ROWS.clear();
            poll(cluster);
            poll(cluster);
            assertThat(cluster.hub().children()).filteredOn(ChildRecord::isPaused).hasSize(1);
            confirmRemoval(cluster);
            poll(cluster);
            awaitSourceDetail(cluster, "30 children", "3600 s");

            insert(30);
            poll(cluster);
            await().untilAsserted(
                    () -> assertThat(ChildSourcesClusterTest.healthDetails(cluster)).doesNotContainKey("sources"));
        }
    }

    @Test
    void anotherSourceAdoptsAKeptChild() {
        try (ClusterTestKit cluster = start(1)) {
            awaitRunning(30, 1);
            ROWS.remove("row-0");
            poll(cluster);
            awaitRunning(29, 1);
            ROWS.put("row-0", "trials");
            poll(cluster);
            await().untilAsserted(() -> assertThat(CURSORS).containsEntry("row-0", 2));
            assertThat(cluster.hub().withMetadata(ChildSource.METADATA, "trials")).hasSize(1);
        }
    }

    @Test
    void childWhoseTypeWasDeletedExpiresAcrossRestarts() {
        try (ClusterTestKit _ = start(1)) {
            awaitRunning(30, 1);
        }
        ROWS.clear();
        try (ClusterTestKit cluster = kit(WithoutType.class).start(1)) {
            await().until(() -> {
                Time.advance(Duration.ofSeconds(1));
                poll(cluster);
                return cluster.hub().children().stream().filter(ChildRecord::isPaused).count() == 30;
            });
        }
        this.clock.advance(Duration.ofDays(8));
        try (ClusterTestKit cluster = kit(WithoutType.class).start(1)) {
            await().untilAsserted(() -> {
                poll(cluster);
                assertThat(cluster.hub().ended("row-0").join()).isPresent();
                assertThat(cluster.hub().children()).isEmpty();
            });
        }
    }

    @ParameterizedTest
    @ValueSource(classes = { OtherArguments.class, OtherState.class })
    void temporaryChildSurvivesAReleaseThatCannotReadIt(Class<?> release) {
        ROWS.clear();
        try (ClusterTestKit cluster = start(1)) {
            cluster.hub()
                .start(ChildSpec.of("job", "connection", new Login("ann"))
                    .restart(RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TEMPORARY)))
                .join()
                .orThrow();
            awaitRunning(1, 1);
        }
        try (ClusterTestKit cluster = kit(release).start(1)) {
            await().until(() -> cluster.hub()
                .find("job")
                .stream()
                .flatMap((row) -> row.claims().stream())
                .anyMatch((claim) -> claim.incarnation() > 2));
        }
        try (ClusterTestKit _ = start(1)) {
            awaitRunning(1, 2);
        }
    }

    private ClusterTestKit start(int members) {
        return kit().properties("processhub.sources.keep-removed=1h").start(members);
    }

    private ClusterTestKit kit() {
        return kit(Application.class);
    }

    private ClusterTestKit kit(Class<?> application) {
        return TestApplications.kit(application)
            .clock(this.clock)
            .properties("spring.datasource.url=" + this.database.url(), "processhub.preset=database",
                    "processhub.durability.initialize-schema=always", "processhub.sources.interval=1h",
                    "processhub.hub-id=default");
    }

    private static void insert(int rows) {
        IntStream.range(0, rows).forEach((i) -> ROWS.put("row-" + i, "tenants"));
    }

    private static void awaitSourceDetail(ClusterTestKit cluster, String... texts) {
        await().untilAsserted(() -> assertThat(ChildSourcesClusterTest.healthDetails(cluster).get("sources")).asString()
            .contains(texts));
    }

    private static void poll(ClusterTestKit cluster) {
        TestApplications.get(cluster.hub().refreshAsync());
    }

    private static void confirmRemoval(ClusterTestKit cluster) {
        await().until(() -> {
            Time.advance(Duration.ofSeconds(1));
            poll(cluster);
            return CURSORS.isEmpty();
        });
    }

    private static void awaitRunning(int children, int cursor) {
        await().untilAsserted(() -> assertThat(CURSORS.values()).hasSize(children).allMatch((own) -> own == cursor));
    }

    record Login(String user) {
    }

    record Renamed(String name) {
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class OtherArguments {

        @Bean
        @HubProcess("connection")
        ChildProcess<Renamed> connection(State<Integer> cursor) {
            return (_) -> cursor.set(0);
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class OtherState {

        @Bean
        @HubProcess("connection")
        ChildProcess<Login> connection(State<List<Renamed>> cursor) {
            return (_) -> cursor.set(List.of());
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class WithoutType {

        @Bean
        ChildSource tenants() {
            return Stream::empty;
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        @HubProcess("connection")
        ChildProcess<Login> connection(State<Integer> cursor) {
            return (child) -> {
                cursor.set(cursor.orElse(0) + 1);
                CURSORS.put(child.key().value(), cursor.orElse(0));
                try {
                    child.sleep(Duration.ofDays(1));
                }
                finally {
                    CURSORS.remove(child.key().value());
                }
            };
        }

        @Bean
        ChildSource tenants() {
            return () -> rowsOf("tenants");
        }

        @Bean
        ChildSource trials() {
            return () -> rowsOf("trials");
        }

        private static Stream<ChildSpec> rowsOf(String source) {
            return ROWS.keySet()
                .stream()
                .filter((id) -> source.equals(ROWS.get(id)))
                .map((id) -> ChildSpec.of(id, "connection", INVALID.contains(id) ? new int[] { 1 } : new Login(id)));
        }

    }

}
