package io.processhub.examples.tenants;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.example.tenants.EventClient;
import com.example.tenants.TenantsApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the application of the tutorial "one connection per tenant" on three members and
 * PostgreSQL.
 */
@Tag("sources")
@Tag("replicas")
@Tag("supervision")
@Tag("extended")
@Tag("scaled")
class TutorialClusterTest {

    private static final int TENANTS = LongRun.size(24, 300);

    private static final int PREMIUM = TENANTS / 6;

    private static final Duration OUTAGE = Duration.ofSeconds(LongRun.size(2, 180));

    /**
     * A member stays ready once a child has worked on it for 10 s. Only the long form
     * waits for that.
     */
    private static final Duration PROBATION = Duration.ofSeconds(LongRun.size(0, 11));

    private final List<ConfigurableApplicationContext> members = new ArrayList<>();

    @Test
    void connectionsSurviveTierChangesARefusedMemberAndAnOutage() throws IOException {
        try (TestDatabase postgres = TestDatabase.postgres();
                RecordingUpstream upstream = new RecordingUpstream(Duration.ofMillis(10L * TENANTS));
                TestApplications applications = TestApplications.withPreset(postgres.url(),
                        "spring.main.web-application-type=none", "processhub.durability.initialize-schema=always",
                        "processhub.sources.interval=500ms",
                        "processhub.restart.backoff.max=" + LongRun.size(1, 30) + "s")) {
            JdbcTemplate jdbc = startMembers(applications);

            jdbc.update(
                    "insert into tenant select 't' || n, ? || 't' || n, case n when 1 then 'wrong' else 'secret' end, n = 2 from generate_series(1, ?) n",
                    upstream.url(), TENANTS);
            await().until(() -> upstream.sent.size() == TENANTS - 2 && upstream.refused.get() > 0);
            assertThat(upstream.sent).doesNotContainKeys("t1", "t2");
            jdbc.update("update tenant set password = 'secret', paused = false");
            awaitTraffic(upstream);

            changeTiersAndRefuseAMember(jdbc, upstream);

            upstream.refuse((_) -> true);
            await().during(OUTAGE)
                .atMost(OUTAGE.plus(TestApplications.LONG))
                .pollInterval(Duration.ofMillis(500))
                .until(() -> assertReady() && upstream.connected().isEmpty());
            upstream.refuse((_) -> false);
            awaitTraffic(upstream);

            assertEachEventIsStoredOnce(jdbc, upstream);
        }
    }

    @Test
    @Tag("long")
    void silentConnectionsDeliverAgainAndNoOtherChildRestarts() throws IOException {
        try (TestDatabase postgres = TestDatabase.postgres();
                RecordingUpstream upstream = new RecordingUpstream(Duration.ofMillis(10L * TENANTS));
                TestApplications applications = TestApplications.withPreset(postgres.url(),
                        "spring.main.web-application-type=none", "processhub.durability.initialize-schema=always",
                        "processhub.sources.interval=500ms")) {
            JdbcTemplate jdbc = startMembers(applications);
            jdbc.update(
                    "insert into tenant select 't' || n, ? || 't' || n, 'secret', false from generate_series(1, ?) n",
                    upstream.url(), TENANTS);
            awaitTraffic(upstream);
            List<String> silent = IntStream.rangeClosed(1, TENANTS / 10).mapToObj((i) -> "t" + i).toList();
            int connections = upstream.accepted.get();

            upstream.silence(silent);

            awaitTraffic(upstream);
            awaitTraffic(upstream);
            assertThat(upstream.accepted).as("connections").hasValue(connections + silent.size());
            assertThat(hubs().findFirst().orElseThrow().children())
                .filteredOn((row) -> row.active().orElseThrow().incarnation() > 1)
                .map((row) -> row.key().value())
                .containsExactlyInAnyOrderElementsOf(silent);
            assertEachEventIsStoredOnce(jdbc, upstream);
        }
    }

    private JdbcTemplate startMembers(TestApplications applications) throws IOException {
        JdbcTemplate jdbc = applications.jdbc();
        createTables(jdbc);
        for (String name : List.of("a", "b", "c")) {
            this.members.add(applications.start(
                    List.of(TenantsApplication.class, TestApplications.Database.class, NamedClient.class),
                    "test.member=" + name));
        }
        await().until(() -> hubs().allMatch((hub) -> hub.members().size() == 3 && hub.quorum().held()));
        return jdbc;
    }

    private static void assertEachEventIsStoredOnce(JdbcTemplate jdbc, RecordingUpstream upstream) {
        upstream.refuse((_) -> true);
        assertThat(upstream.violations).isEmpty();
        long sent = upstream.sent.values().stream().mapToLong(Long::longValue).sum();
        await().untilAsserted(() -> assertThat(
                jdbc.queryForMap("select count(*) as stored, count(distinct (tenant, number)) as different from event")
                    .values())
            .containsExactly(sent, sent));
        System.out.println(sent + " events, " + upstream.accepted + " connections, " + upstream.refused + " refusals");
    }

    private static void createTables(JdbcTemplate jdbc) throws IOException {
        String tutorial = Files.readString(Path.of("../docs/getting-started/tenant-connections.md"));
        Pattern.compile("create table [^\"]+")
            .matcher(tutorial)
            .results()
            .map(MatchResult::group)
            .forEach(jdbc::execute);
    }

    private void changeTiersAndRefuseAMember(JdbcTemplate jdbc, RecordingUpstream upstream) {
        Map<String, String> connected = upstream.connected();
        List<String> premium = connected.keySet()
            .stream()
            .sorted(Comparator.comparing(connected::get))
            .limit(PREMIUM)
            .toList();
        String refused = connected.get(premium.getFirst());
        setReplicas(jdbc, upstream, premium, 2);
        await().during(PROBATION).pollInterval(Duration.ofMillis(500)).until(this::assertReady);
        upstream.refuse(refused::equals);
        await().until(() -> assertReady() && upstream.connected().keySet().containsAll(premium));
        setReplicas(jdbc, upstream, premium.subList(0, PREMIUM / 2), 1);
    }

    private void setReplicas(JdbcTemplate jdbc, RecordingUpstream upstream, List<String> tenants, int replicas) {
        int connections = upstream.accepted.get();
        tenants.forEach((id) -> jdbc.update("update tenant set replicas = ? where id = ?", replicas, id));
        await().until(() -> hubs().allMatch(
                (hub) -> tenants.stream().allMatch((id) -> hub.find(id).orElseThrow().claims().size() == replicas)));
        assertThat(upstream.connected().keySet()).containsAll(tenants);
        assertThat(upstream.accepted).as("connections").hasValue(connections);
    }

    private static void awaitTraffic(RecordingUpstream upstream) {
        Map<String, Long> before = Map.copyOf(upstream.sent);
        await().untilAsserted(() -> assertThat(upstream.sent).hasSize(TENANTS)
            .allSatisfy((tenant, event) -> assertThat(event).isGreaterThan(before.getOrDefault(tenant, 0L))));
    }

    private boolean assertReady() {
        if (PROBATION.isPositive()) {
            assertThat(this.members).map(TestApplications::health)
                .allMatch((health) -> health.getStatus().equals(Status.UP));
        }
        return true;
    }

    private Stream<ProcessHubTemplate> hubs() {
        return this.members.stream().map((member) -> member.getBean(ProcessHubTemplate.class));
    }

    /**
     * Identifies the member to the upstream, because all members have the same address.
     */
    @Primary
    static class NamedClient extends EventClient {

        @Value("${test.member}")
        private String member;

        @Override
        public AutoCloseable connect(Account account, long after, Listener listener) {
            return super.connect(new Account(URI.create(account.url() + "/" + this.member), account.password()), after,
                    listener);
        }

    }

}
