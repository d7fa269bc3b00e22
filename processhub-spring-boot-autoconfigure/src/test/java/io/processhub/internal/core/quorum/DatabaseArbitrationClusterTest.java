package io.processhub.internal.core.quorum;

import java.time.Duration;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests applications that use their database as the arbiter. */
@Tag("quorum")
@Tag("database")
@Tag("variation")
class DatabaseArbitrationClusterTest {

    private final ApplicationContextRunner runner = TestApplications
        .runner("processhub.partition-tolerance.strategy=database",
                "processhub.partition-tolerance.database.outage=30s")
        .withConfiguration(AutoConfigurations.of(HazelcastAutoConfiguration.class));

    /** Create a pool with a single connection, so that a test can exhaust it. */
    private static HikariDataSource exhausted() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(H2Databases.url());
        pool.setUsername("sa");
        pool.setMaximumPoolSize(1);
        return pool;
    }

    @Test
    void memberBecomesVoterWhilePoolIsExhausted() {
        this.runner.withBean(HikariDataSource.class, DatabaseArbitrationClusterTest::exhausted).run((context) -> {
            assertThat(context.getBean(HubSettings.class).partitionTolerance())
                .isEqualTo(new DatabaseArbiter(Duration.ofSeconds(30)));
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            HikariDataSource pool = context.getBean(HikariDataSource.class);
            try (var _ = pool.getConnection()) {
                await().until(() -> hub.quorum().held());
            }
            assertThat(new JdbcTemplate(pool).queryForObject("select voters from PROCESSHUB_RULING", String.class))
                .contains(hub.localMember().id().value());
        });
    }

    @Test
    void tableInSchemaOfPoolIsFound() {
        this.runner.withBean(HikariDataSource.class, () -> {
            HikariDataSource pool = exhausted();
            pool.setMaximumPoolSize(3);
            pool.setJdbcUrl(pool.getJdbcUrl() + ";INIT=create schema if not exists hub");
            pool.setSchema("HUB");
            return pool;
        }).run((context) -> await().until(() -> context.getBean(ProcessHubTemplate.class).quorum().held()));
    }

    @Test
    @Tag("extended")
    void startupFailureNamesMissingPrerequisite() {
        this.runner.run((context) -> assertThat(context).getFailure()
            .rootCause()
            .hasMessageContaining("uses a database as arbiter, but there is no DataSource"));
        this.runner.withClassLoader(new FilteredClassLoader(JdbcTemplate.class))
            .run((context) -> assertThat(context).getFailure()
                .rootCause()
                .hasMessageContaining("Spring JDBC is not on the class path"));
        this.runner.withBean(HikariDataSource.class, DatabaseArbitrationClusterTest::exhausted)
            .withPropertyValues("processhub.durability.initialize-schema=never")
            .run((context) -> assertThat(context).getFailure()
                .rootCause()
                .hasMessageContainingAll("PROCESSHUB_RULING", "io/processhub/schema/h2/R__processhub.sql"));
    }

}
