package io.processhub.starter;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.autoconfigure.SeveralHubsAutoConfiguration;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.runtime.RegistryStore;
import io.processhub.support.TestDatabase;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests applications that create the durability tables themselves at startup. */
@Tag("database")
@Tag("long")
class DurableTablesTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class,
                DataSourceInitializationAutoConfiguration.class, JdbcTemplateAutoConfiguration.class,
                ProcessHubAutoConfiguration.class, SeveralHubsAutoConfiguration.class))
        .withPropertyValues("spring.sql.init.schema-locations=classpath:io/processhub/schema/h2/R__processhub.sql",
                "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=never",
                "processhub.cluster.join.mode=single", "processhub.cluster.port=" + FreePorts.first(1));

    @ParameterizedTest
    @ValueSource(strings = { "processhub.hub-id=only", "processhub.hubs.one.hub-id=one" })
    void sqlInitializationRunsBeforeHubNeedsTables(String hub) {
        this.runner.withPropertyValues(hub).run((context) -> assertThat(context).hasSingleBean(RegistryStore.class));
    }

    @ParameterizedTest
    @ValueSource(strings = { "flyway", "liquibase" })
    void migrationToolCreatesTables(String migration) {
        try (ClusterTestKit cluster = ClusterTestKit.of(Application.class)
            .properties("spring." + migration + ".enabled=true", "spring.main.web-application-type=none",
                    "eureka.client.enabled=false", "processhub.durability.store=jdbc",
                    "processhub.durability.initialize-schema=never", "processhub.children[0].id=clock",
                    "processhub.children[0].type=clock")
            .start(1)) {
            JdbcTemplate database = cluster.awaitRunning("clock").context().getBean(JdbcTemplate.class);
            assertThat(database.queryForList("select child_key from PROCESSHUB_CHILD", String.class))
                .containsExactly("clock");
        }
    }

    @Test
    void bothToolsRunTheCompleteScriptOnEachDatabase() {
        migrate("h2", "jdbc:h2:mem:complete;DB_CLOSE_DELAY=-1");
        try (TestDatabase server = TestDatabase.postgres()) {
            migrate("postgresql", server.url());
        }
        try (TestDatabase server = TestDatabase.mySql()) {
            migrate("mysql", server.url());
        }
        try (TestDatabase server = TestDatabase.mariaDb()) {
            migrate("mariadb", server.url());
        }
    }

    /** Flyway then ignores the callbacks in its other locations. */
    @Test
    void callbackLocationsMustIncludeTheCallback() {
        String callback = "classpath:io/processhub/flyway/{vendor}";
        Consumer<String> start = (callbacks) -> ClusterTestKit.of(Application.class)
            .properties("spring.flyway.enabled=true", "spring.main.web-application-type=none",
                    "eureka.client.enabled=false", "spring.datasource.url=jdbc:h2:mem:callbacks;DB_CLOSE_DELAY=-1",
                    "spring.flyway.locations=classpath:db/application," + callback,
                    "spring.flyway.callback-locations=" + callbacks, "processhub.preset=database",
                    "processhub.durability.initialize-schema=never")
            .start(1)
            .close();

        assertThatThrownBy(() -> start.accept("classpath:db/application")).rootCause()
            .isInstanceOfSatisfying(HubStartException.class,
                    (ex) -> assertThat(ex.action()).contains("spring.flyway.callback-locations"));
        start.accept("classpath:db/application," + callback);
    }

    /** Liquibase finds most of the tables that Flyway has created, as in an upgrade. */
    private static void migrate(String vendor, String url) {
        for (String tool : List.of("flyway", "liquibase")) {
            try (ClusterTestKit cluster = ClusterTestKit.of(Application.class)
                .properties("spring." + tool + ".enabled=true", "spring.main.web-application-type=none",
                        "eureka.client.enabled=false", "spring.datasource.url=" + url,
                        "spring.flyway.locations=classpath:io/processhub/flyway/{vendor}",
                        "spring.liquibase.change-log=classpath:db/changelog/preset.yaml",
                        "spring.liquibase.parameters.vendor=" + vendor, "processhub.preset=database",
                        "processhub.durability.initialize-schema=never", "processhub.children[0].id=clock",
                        "processhub.children[0].type=clock")
                .start(1)) {
                cluster.awaitRunning("clock").bean(JdbcTemplate.class).execute("drop table PROCESSHUB_MEMBER");
            }
        }
    }

    @HubProcess("clock")
    static class Clock implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import(Clock.class)
    static class Application {

    }

}
