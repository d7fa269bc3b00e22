package io.processhub.internal.spring.autoconfigure;

import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.support.Children;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the documentation's example strategies, one of each kind, in an application. */
@Tag("distribution")
@Tag("handover")
@Tag("replicas")
@Tag("quorum")
@Tag("cluster")
@Tag("extended")
class StrategyExamplesClusterTest {

    private static final int CHILDREN = 60;

    private static volatile Instant now = Instant.EPOCH;

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @BeforeEach
    void setClockToQuietHours() {
        now = Instant.parse("2026-01-01T03:00:00Z");
    }

    private static void start(ProcessHubTemplate hub) throws Exception {
        Children.start(hub,
                IntStream.range(0, CHILDREN)
                    .mapToObj((i) -> ChildSpec.of("c" + i, SleepingChild.class).metadata("tenant", "t" + i % 12))
                    .toList());
    }

    @Tag("long")
    @Test
    void allFiveStrategiesWorkTogether() throws Exception {
        List<ProcessHubTemplate> hubs = this.applications.startAll(3, Application.class,
                "processhub.distribution.strategy=tenants-together", "processhub.redundancy.strategy=standbys-by-size",
                "processhub.migration.strategy=quiet-hours", "processhub.synchronization.strategy=spread-by-size",
                "processhub.partition-tolerance.strategy=two-thirds");
        start(hubs.getFirst());
        assertThat(hubs).allSatisfy((hub) -> await().untilAsserted(() -> {
            assertThat(hub.quorum().required()).isEqualTo(3);
            assertTenantsAreTogetherWithOneStandbyEach(hub);
        }));
    }

    private static void assertTenantsAreTogetherWithOneStandbyEach(ProcessHubTemplate hub) {
        Map<String, Set<Set<MemberId>>> holders = hub.children()
            .stream()
            .collect(Collectors.groupingBy((row) -> row.spec().metadata().getOrDefault("tenant", ""),
                    Collectors.mapping((row) -> row.claims().stream().map(Claim::member).collect(Collectors.toSet()),
                            Collectors.toSet())));
        assertThat(holders).hasSize(12)
            .allSatisfy((tenant, pairs) -> assertThat(pairs).singleElement()
                .satisfies((pair) -> assertThat(pair).hasSize(2)));
        assertThat(hub.children()).hasSize(CHILDREN)
            .allSatisfy((row) -> assertThat(row.claims()).extracting(Claim::role)
                .containsExactlyInAnyOrder(Role.ACTIVE, Role.PASSIVE));
    }

    @Test
    void childrenMoveToNewMemberOnlyDuringQuietHours() throws Exception {
        now = Instant.parse("2026-01-01T12:00:00Z");
        String quietHours = "processhub.migration.strategy=quiet-hours";
        ProcessHubTemplate first = this.applications.startAll(1, Application.class, quietHours).getFirst();
        start(first);
        ProcessHubTemplate newcomer = this.applications.startHub(Application.class, quietHours);
        await().until(first::isLocked);
        newcomer.start(ChildSpec.of("new", SleepingChild.class)).get(30, TimeUnit.SECONDS).orThrow();
        assertThat(holders(first)).hasSize(CHILDREN).containsOnly(first.localMember().id());
        now = Instant.parse("2026-01-02T02:00:00Z");
        await().until(() -> holders(first).contains(newcomer.localMember().id()));
    }

    private static List<MemberId> holders(ProcessHubTemplate hub) {
        return hub.children()
            .stream()
            .filter((row) -> !row.key().value().equals("new"))
            .flatMap((row) -> row.active().stream())
            .map(Claim::member)
            .toList();
    }

    @PlainApplication
    @Import({ TenantsTogether.class, StandbysBySize.class, QuietHours.class, SpreadBySize.class, TwoThirds.class,
            SleepingChild.class })
    static class Application {

        @Bean
        Clock clock() {
            InstantSource source = () -> now;
            return source.withZone(ZoneOffset.UTC);
        }

    }

}
