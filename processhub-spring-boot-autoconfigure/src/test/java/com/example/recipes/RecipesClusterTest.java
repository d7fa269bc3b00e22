package com.example.recipes;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.example.recipes.TenantReport.Times;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.ChildSpecCustomizer;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import io.processhub.test.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the manual's recipes for reports and passwords with the database preset. */
@Tag("project")
@Tag("supervision")
@Tag("sources")
@Tag("extended")
class RecipesClusterTest {

    private final String database = H2Databases.url();

    private final TestClock clock = new TestClock(Instant.parse("2030-01-01T00:30:00Z"));

    private ClusterTestKit kit(Class<?>... sources) {
        return TestApplications.kit(sources)
            .properties("processhub.preset=database", "processhub.durability.initialize-schema=always",
                    "test.database=" + this.database);
    }

    private void advanceTo(String time) {
        this.clock.advance(Duration.between(this.clock.instant(), Instant.parse(time)));
    }

    @Test
    void reportsFollowTheTableThroughAKillAndCatchUpOnce() {
        JdbcTemplate jdbc = createTenants(
                "('acme', '0 0 9 * * *', 'Europe/Berlin'), ('umi', '0 0 12 * * *', 'Asia/Tokyo')");
        Reporting.reset();
        try (ClusterTestKit cluster = kit(Reporting.class, ReportSource.class).clock(this.clock).start(2)) {
            awaitAlarm("report/acme", "2030-01-01T08:00:00Z");
            awaitAlarm("report/umi", "2030-01-01T03:00:00Z");
            advanceTo("2030-01-01T03:00:00Z");
            awaitAlarm("report/umi", "2030-01-02T03:00:00Z");

            // Today's new time has passed, which does not count as a missed run.
            jdbc.update("update tenant set cron = '0 0 2 * * *' where id = 'acme'");
            jdbc.update("delete from tenant where id = 'umi'");
            cluster.hub().refreshAsync().join();
            awaitAlarm("report/acme", "2030-01-02T01:00:00Z");

            cluster.kill(cluster.awaitRunning("report/acme"));
            advanceTo("2030-01-04T12:00:00Z");
            awaitAlarm("report/acme", "2030-01-05T01:00:00Z");
            assertThat(Reporting.sent).containsExactly("report/umi 2030-01-01T03:00:00Z",
                    "report/acme 2030-01-02T01:00:00Z");
        }
    }

    @Test
    void reportThatIsChangedByACallSurvivesAKillAndIsRetried() {
        Reporting.reset();
        try (ClusterTestKit cluster = kit(Reporting.class).clock(this.clock).start(2)) {
            change(cluster.hub(), "0 0 9 * * *");
            awaitAlarm("report/acme", "2030-01-01T08:00:00Z");
            change(cluster.members().getLast().hub(), "0 0 18 * * *");
            awaitAlarm("report/acme", "2030-01-01T17:00:00Z");

            TestMember first = cluster.awaitRunning("report/acme");
            cluster.kill(first);
            cluster.awaitRunningElsewhere("report/acme", first);
            Reporting.failsOnce.set(true);
            advanceTo("2030-01-01T17:00:00Z");
            await().until(() -> !Reporting.failsOnce.get());
            await().until(() -> {
                this.clock.advance(Duration.ofSeconds(1));
                return !Reporting.sent.isEmpty();
            });
            awaitAlarm("report/acme", "2030-01-02T17:00:00Z");
            assertThat(Reporting.sent).containsExactly("report/acme 2030-01-01T17:00:00Z");
        }
    }

    @Test
    void invalidTenantsFailAlone() {
        JdbcTemplate jdbc = createTenants("('zone', '0 0 9 * * *', 'Europe/Atlantis'), ('cron', 'daily', 'UTC'),"
                + " ('never', '0 0 0 30 2 *', 'UTC'), ('empty', null, null), ('acme', '0 0 9 * * *', 'UTC')");
        Reporting.reset();
        try (ClusterTestKit cluster = kit(Reporting.class, ReportSource.class).clock(this.clock).start(1)) {
            awaitAlarm("report/acme", "2030-01-01T09:00:00Z");
            await().untilAsserted(() -> assertThat(cluster.hub().children())
                .filteredOn((child) -> child.claims().stream().anyMatch((claim) -> claim.error() != null))
                .map((child) -> child.key().value())
                .containsExactlyInAnyOrder("report/zone", "report/cron", "report/never", "report/empty"));

            jdbc.update("update tenant set zone = 'UTC' where id = 'zone'");
            cluster.hub().refreshAsync().join();
            awaitAlarm("report/zone", "2030-01-01T09:00:00Z");
        }
    }

    private JdbcTemplate createTenants(String rows) {
        JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(this.database));
        jdbc.execute("create table tenant (id varchar(20), cron varchar(50), zone varchar(50))");
        jdbc.update("insert into tenant values " + rows);
        return jdbc;
    }

    private static void change(ProcessHubTemplate hub, String cron) {
        ChildSpec spec = ChildSpec.of("report/acme", "report", new Times(cron, "Europe/Berlin"));
        if (!hub.startIfAbsent(spec).join()) {
            hub.update(spec).join().orThrow();
        }
    }

    private static void awaitAlarm(String id, String time) {
        // The context is captured early, and rejects alarm() until its bean exists.
        await().ignoreException(IllegalStateException.class)
            .untilAsserted(() -> assertThat(Reporting.contexts).hasEntrySatisfying(id,
                    (child) -> assertThat(child.alarm()).contains(Instant.parse(time))));
    }

    @Test
    void everyChildUsesTheNewPasswordAfterARotationAndAKill() {
        List<String> ids = IntStream.range(0, 10).mapToObj((i) -> "feed-" + i).toList();
        try (ClusterTestKit cluster = kit(Connecting.class).start(2)) {
            cluster.hub()
                .startAll(ids.stream().map((id) -> ChildSpec.of(id, Feed.class, new Login(id, null))).toList())
                .join()
                .orThrow();
            awaitLogins(ids, "first");
            cluster.hub().pause("feed-0").join().orThrow();
            await().until(() -> cluster.hub().find("feed-0").orElseThrow().isPaused());

            Connecting.password.set("second");
            new Passwords(cluster.hub()).rotate();
            awaitLogins(ids.subList(1, 10), "second");
            cluster.hub().resume("feed-0").join().orThrow();
            awaitLogins(ids, "second");

            Connecting.password.set("third");
            new Passwords(cluster.hub()).rotate();
            cluster.kill(cluster.members().getLast());
            awaitLogins(ids, "third");
        }
    }

    private static void awaitLogins(List<String> ids, String password) {
        await().untilAsserted(
                () -> assertThat(ids).allSatisfy((id) -> assertThat(Connecting.logins).containsEntry(id, password)));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ TenantReport.class, TestApplications.Database.class })
    static class Reporting {

        static final Queue<String> sent = new ConcurrentLinkedQueue<>();

        /** The context of each child's latest instance. */
        static final Map<String, ChildContext<?>> contexts = new ConcurrentHashMap<>();

        static final AtomicBoolean failsOnce = new AtomicBoolean();

        static void reset() {
            sent.clear();
            contexts.clear();
        }

        @Bean
        static BeanPostProcessor contextRecorder() {
            return new BeanPostProcessor() {

                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    if (bean instanceof TenantReport report) {
                        contexts.put(report.child().key().value(), report.child());
                    }
                    return bean;
                }

            };
        }

        @Bean
        JdbcClient jdbcClient(DataSource database) {
            return JdbcClient.create(database);
        }

        @Bean
        Reports reports() {
            return (id, time) -> {
                if (failsOnce.getAndSet(false)) {
                    throw new IllegalStateException("The mail server is down");
                }
                sent.add(id + " " + time);
            };
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ Feed.class, TestApplications.Database.class })
    static class Connecting {

        static final AtomicReference<String> password = new AtomicReference<>("first");

        static final Map<String, @Nullable String> logins = new ConcurrentHashMap<>();

        @Bean
        ChildSpecCustomizer passwords() {
            return ChildSpecCustomizer.forArgs(Login.class, (_, login) -> new Login(login.user(), password.get()));
        }

    }

    record Login(String user, @Nullable String password) {
    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Login> {

        @Override
        public void run(ChildContext<Login> child) throws InterruptedException {
            Connecting.logins.put(child.args().user(), child.args().password());
            child.sleep(Duration.ofDays(1));
        }

    }

}
