package io.processhub.internal.spring.autoconfigure;

import java.util.Map;
import java.util.UUID;

import javax.sql.DataSource;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.RecoverySettings;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.runtime.RegistryStore;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestApplications.OwnConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests valid and invalid durability settings and their failure reports. */
@Tag("configuration")
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class DurabilityReportClusterTest {

    private static final String PREFIX = "processhub.durability.";

    private final ApplicationContextRunner none = TestApplications.runner();

    private final ApplicationContextRunner jdbc = this.none.withPropertyValues(PREFIX + "store=jdbc");

    private final ApplicationContextRunner runner = this.jdbc.withBean(DataSource.class, H2Databases::inMemory);

    private static FailureAnalysis report(AssertableApplicationContext context) {
        Throwable failure = context.getStartupFailure();
        FailureAnalysis analysis = (failure != null) ? new HubStartFailureAnalyzer().analyze(failure) : null;
        if (analysis == null) {
            throw new AssertionError("no report", failure);
        }
        return analysis;
    }

    @Test
    void anEmbeddedDatabaseIsUsedUnlessDurabilityIsTurnedOff() {
        this.none.withBean(DataSource.class, H2Databases::inMemory)
            .run((context) -> assertThat(context).hasSingleBean(RegistryStore.class));
        this.none.withBean(DataSource.class, H2Databases::inMemory)
            .withPropertyValues(PREFIX + "store=none")
            .run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(RegistryStore.class));
    }

    @Test
    void trailingSpaceInStorePropertyIsIgnored() {
        this.none.withBean(DataSource.class, H2Databases::inMemory)
            .withInitializer((context) -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("file", Map.of(PREFIX + "store", "jdbc "))))
            .run((context) -> assertThat(context).hasSingleBean(RegistryStore.class));
    }

    @Test
    void jdbcStoreBacksRegistryMapAndSettingsAreBound() {
        this.runner.withPropertyValues(PREFIX + "cluster-settle=7s", PREFIX + "recovery-rate=42").run((context) -> {
            assertThat(context).hasSingleBean(RegistryStore.class);
            assertThat(context.getBean(HubSettings.class).recovery())
                .isEqualTo(new RecoverySettings(java.time.Duration.ofSeconds(7), 42));
            assertThat(isStored(context.getBean(HazelcastInstance.class))).isTrue();
        });
    }

    @Test
    void anApplicationsOwnHazelcastConfigurationIsCompleted() {
        this.runner.withUserConfiguration(OwnConfig.class)
            .run((context) -> assertThat(isStored(context.getBean(HazelcastInstance.class))).isTrue());
    }

    private static boolean isStored(HazelcastInstance hazelcast) {
        return hazelcast.getConfig()
            .findMapConfig(HazelcastConfigs.registryName("default"))
            .getMapStoreConfig()
            .isEnabled();
    }

    @Test
    void applicationInstanceWithoutMapStoresIsRejected() {
        this.runner.withUserConfiguration(OwnInstance.class).run((context) -> {
            assertThat(context).getFailure()
                .rootCause()
                .isInstanceOf(HubStartException.class)
                .hasMessageContainingAll(
                        "Its maps 'processhub.default.registry' and 'processhub.default.states' are not both backed",
                        "pass its configuration through io.processhub.hazelcast.HazelcastConfigs.store");
        });
    }

    @Test
    void missingDataSourceIsReported() {
        this.jdbc.run((context) -> {
            FailureAnalysis report = report(context);
            assertThat(report.getDescription())
                .isEqualTo("processhub.durability.store is jdbc, but there is no DataSource.");
            assertThat(report.getAction()).contains("spring-boot-starter-jdbc", "spring.datasource.url",
                    "processhub.durability.store to none");
        });
    }

    @Test
    void ambiguousDataSourceIsReported() {
        this.jdbc.withBean("orders", DataSource.class, H2Databases::inMemory)
            .withBean("users", DataSource.class, H2Databases::inMemory)
            .run((context) -> {
                FailureAnalysis report = report(context);
                assertThat(report.getDescription()).contains("several DataSources", "none is @Primary: orders, users");
                assertThat(report.getAction()).contains("@Primary");
            });
    }

    @Test
    void missingSpringJdbcIsReported() {
        this.jdbc.withClassLoader(new FilteredClassLoader("org.springframework.jdbc")).run((context) -> {
            FailureAnalysis report = report(context);
            assertThat(report.getDescription()).contains("Spring JDBC is not on the class path");
            assertThat(report.getAction()).contains("spring-boot-starter-jdbc");
        });
    }

    @Test
    void missingTablesAreReported() {
        this.runner.withPropertyValues(PREFIX + "initialize-schema=never").run((context) -> {
            FailureAnalysis report = report(context);
            assertThat(report.getDescription()).contains("lacks PROCESSHUB_CHILD",
                    "io/processhub/schema/h2/R__processhub.sql");
            assertThat(report.getAction()).contains("processhub.durability.initialize-schema to always",
                    "classpath:io/processhub/flyway/h2");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = { "never", "always" })
    void missingTablePrivilegesAreReported(String initializing) {
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        DataSource owner = new DriverManagerDataSource(url + ";DB_CLOSE_DELAY=-1", "sa", "");
        new DurableTables(DurableTables.PREFIX).create(owner);
        new JdbcTemplate(owner).execute("create user stranger password 'x'");
        this.jdbc.withBean(DataSource.class, () -> new DriverManagerDataSource(url, "stranger", "x"))
            .withPropertyValues(PREFIX + "initialize-schema=" + initializing)
            .run((context) -> {
                FailureAnalysis report = report(context);
                assertThat(report.getDescription())
                    .startsWith("The DataSource's user is not allowed to read the ProcessHub tables: ");
                assertThat(report.getAction()).contains("select, insert, update and delete");
            });
    }

    @Test
    void unreachableDatabaseFailsStartup() {
        this.jdbc.withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:h2:mem:absent;IFEXISTS=TRUE"))
            .withPropertyValues(PREFIX + "initialize-schema=never")
            .run((context) -> assertThat(report(context).getDescription()).contains("cannot connect"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            table-prefix=a-b   | table-prefix   | a-b (expected: letters, digits and _
            cluster-settle=-1s | cluster-settle | PT-1S (expected: 0 to 1 hour)
            recovery-rate=0    | recovery-rate  | 0 (expected: 1 to 1000000)
            checkpoint-delay=1500ms | checkpoint-delay | PT1.5S (expected: whole seconds, at most 1 hour)
            time-limit=2m      | time-limit     | PT2M (expected: more than 0, at most 60 s)
            """)
    void invalidValueIsReportedWithItsProperty(String setting, String property, String reason) {
        this.runner.withPropertyValues(PREFIX + setting)
            .run((context) -> assertThat(context.getStartupFailure()).hasStackTraceContaining(PREFIX + property)
                .hasStackTraceContaining(reason));
    }

    static class OwnInstance {

        @Bean
        HazelcastInstance hazelcast(Environment environment) {
            return Hazelcast
                .newHazelcastInstance(HazelcastConfigs.complete(TestApplications.applicationConfig(environment)));
        }

    }

}
