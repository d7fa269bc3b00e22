package io.processhub.examples.tenants;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.processhub.ChildSource;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.data.jdbc.repository.config.AbstractJdbcConfiguration;
import org.springframework.data.jdbc.repository.config.EnableJdbcRepositories;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a child source that runs one child per row of a large tenant table. */
@Tag("sources")
@Tag("extended")
class TenantsTest {

    private static final int TENANTS = LongRun.size(1000, 10_000);

    private static final int CHANGED = TENANTS / 20;

    private static final Queue<ProcessHubEvent.SourceDoubted> DOUBTS = new ConcurrentLinkedQueue<>();

    @Tag("long")
    @Test
    void childrenFollowTableDuringMembershipChangesAndSurviveFailedPolls() {
        try (TestDatabase postgres = TestDatabase.postgres()) {
            JdbcClient table = JdbcClient.create(postgres.database());
            table.sql("create table tenant (id varchar(40) primary key, plan varchar(20) not null)").update();
            table.sql("insert into tenant select 'tenant-' || n, 'small' from generate_series(1, ?) n")
                .param(TENANTS)
                .update();
            try (ClusterTestKit cluster = TestApplications.kit(Application.class)
                .properties("test.database=" + postgres.url(), "processhub.sources.interval=2s",
                        "processhub.sources.keep-removed=0s")
                .start(2)) {
                awaitTable(table);
                changeTableAndMembers(cluster, table);
                injectFailedEmptyAndSlowPolls(cluster.hub(), postgres, table);
            }
            assertThat(TenantFeed.TWICE).isEmpty();
        }
    }

    private static void changeTableAndMembers(ClusterTestKit cluster, JdbcClient table) {
        cluster.join();
        table.sql("delete from tenant where id in (select id from tenant limit ?)").param(CHANGED).update();
        cluster.leave(cluster.members().getFirst());
        table.sql("update tenant set plan = 'large' where id in (select id from tenant limit ?)")
            .param(CHANGED)
            .update();
        cluster.kill(cluster.members().getLast());
        table.sql("insert into tenant select 'new-' || n, 'small' from generate_series(1, ?) n")
            .param(CHANGED)
            .update();
        awaitTable(table);
        assertThat(TenantFeed.RUNNING).hasSize(TENANTS).containsValue("large");
        assertThat(cluster.hub().withMetadata(ChildSource.METADATA, "tenants")).hasSize(TENANTS);
    }

    private static void injectFailedEmptyAndSlowPolls(ProcessHubTemplate hub, TestDatabase postgres, JdbcClient table) {
        Map<String, String> before = Map.copyOf(TenantFeed.RUNNING);
        table.sql("alter table tenant rename to hidden").update();
        awaitDoubt((doubt) -> doubt.reason().startsWith("the poll failed"));
        table.sql("create table tenant (like hidden)").update();
        awaitDoubt((doubt) -> doubt.missing() == TENANTS && doubt.reason().startsWith("the source returned 0 of"));
        table.sql("drop table tenant").update();
        table.sql("alter table hidden rename to tenant").update();
        SingleConnectionDataSource own = new SingleConnectionDataSource(postgres.url(), true);
        own.setAutoCommit(false);
        JdbcClient transaction = JdbcClient.create(own);
        transaction.sql("delete from tenant where plan = 'large'").update();
        transaction.sql("lock table tenant in access exclusive mode").update();
        // Wait until a poll has been blocked by the lock for longer than the poll
        // interval.
        await().until(() -> table
            .sql("select count(*) from pg_stat_activity"
                    + " where wait_event_type = 'Lock' and now() - query_start > interval '2.2 seconds'")
            .query(Integer.class)
            .single() > 0);
        assertThat(TenantFeed.RUNNING).isEqualTo(before);
        transaction.sql("commit").update();
        own.destroy();
        awaitDoubt((doubt) -> doubt.missing() == CHANGED && doubt.reason().startsWith("the poll took"));
        awaitTable(table);
        hub.refresh();
        assertThat(TenantFeed.RUNNING).hasSize(TENANTS - CHANGED);
    }

    @Test
    void springDataReadsTheTableAsWell() {
        try (ClusterTestKit cluster = TestApplications.kit(StoredApplication.class).start(1)) {
            await().until(() -> "large".equals(TenantFeed.RUNNING.get("acme")));
            cluster.hub().stop("acme").join().orThrow();
            cluster.hub().refresh();
            // The child restarts because its row is still in the table.
            await().until(() -> TenantFeed.RUNNING.containsKey("acme"));
        }
    }

    private static void awaitDoubt(Predicate<ProcessHubEvent.SourceDoubted> condition) {
        await().until(() -> DOUBTS.stream().anyMatch(condition));
    }

    private static void awaitTable(JdbcClient table) {
        Map<String, String> expected = table.sql("select id, plan from tenant")
            .query(JdbcTenants.Tenant.class)
            .stream()
            .collect(Collectors.toMap(JdbcTenants.Tenant::id, JdbcTenants.Tenant::plan));
        await().until(() -> TenantFeed.RUNNING.equals(expected));
    }

    @PlainApplication
    @Import({ TenantFeed.class, JdbcTenants.class, TestApplications.Database.class })
    static class Application {

        @Bean
        JdbcClient jdbcClient(DataSource database) {
            return JdbcClient.create(database);
        }

        @EventListener
        void doubted(ProcessHubEvent.SourceDoubted doubt) {
            DOUBTS.add(doubt);
        }

    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableJdbcRepositories(basePackageClasses = StoredTenants.class, considerNestedRepositories = true)
    @Import({ TenantFeed.class, StoredTenants.class })
    static class StoredApplication extends AbstractJdbcConfiguration {

        @Bean
        EmbeddedDatabase database() {
            EmbeddedDatabase database = new EmbeddedDatabaseBuilder().generateUniqueName(true)
                .setType(EmbeddedDatabaseType.H2)
                .build();
            JdbcClient table = JdbcClient.create(database);
            table.sql("create table \"tenant\" (\"ID\" varchar primary key, \"PLAN\" varchar)").update();
            table.sql("insert into \"tenant\" values ('acme', 'large')").update();
            return database;
        }

    }

}
