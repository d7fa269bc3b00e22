package io.processhub.starter;

import javax.sql.DataSource;

import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.postgresql.PostgreSQLContainer;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.boot.testcontainers.service.connection.ServiceConnectionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs a test with Spring Boot's support for Testcontainers, but without Docker. */
@Tag("test-kits")
@Tag("database")
@Tag("extended")
class ServiceConnectionTest {

    private static volatile String url = "";

    @ParameterizedTest
    @ValueSource(classes = { ApplicationTestClass.class, RoutedTestClass.class })
    void theHubUsesTheContainerWithoutAnyProperty(Class<?> testClass) {
        try (TestDatabase database = TestDatabase.postgres()) {
            url = database.url();
            TestContext test = new TestContextManager(testClass).getTestContext();
            try {
                ProcessHubTemplate hub = test.getApplicationContext().getBean(ProcessHubTemplate.class);

                hub.send(HubMessage.toEntity(Counter.class, "1", (counter) -> counter.add(2)));

                await().until(() -> hub.entity(Counter.class, "1").add(0) == 2);
                assertThat(database.jdbc().queryForList("select 1 from PROCESSHUB_ENTITY")).isNotEmpty();
            }
            finally {
                test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
            }
        }
    }

    /** The configuration that the manual shows. */
    @TestConfiguration(proxyBeanMethods = false)
    static class WithDocker {

        @Bean
        @ServiceConnection
        PostgreSQLContainer database() {
            return new PostgreSQLContainer("postgres:18");
        }

    }

    @TestConfiguration(proxyBeanMethods = false)
    static class WithoutDocker {

        @Bean
        @ServiceConnection
        PostgreSQLContainer database() {
            return new PostgreSQLContainer("postgres:18") {

                @Override
                public void start() {
                }

                @Override
                public void stop() {
                }

                @Override
                public String getJdbcUrl() {
                    return url;
                }

                @Override
                public String getUsername() {
                    return "postgres";
                }

            };
        }

    }

    @SpringBootTest(classes = { Application.class, WithoutDocker.class }, webEnvironment = WebEnvironment.NONE)
    static class ApplicationTestClass {

    }

    @SpringBootTest(classes = { Application.class, WriterAndReplica.class, WithoutDocker.class },
            webEnvironment = WebEnvironment.NONE)
    static class RoutedTestClass {

    }

    static class WriterAndReplica {

        @Bean
        DataSource writer(JdbcConnectionDetails details) {
            return new DriverManagerDataSource(details.getJdbcUrl());
        }

        @Bean
        DataSource replica(JdbcConnectionDetails details) {
            return new DriverManagerDataSource(details.getJdbcUrl());
        }

        @Bean
        @Primary
        DataSource routing(@Qualifier("writer") DataSource writer, @Qualifier("replica") DataSource replica) {
            LazyConnectionDataSourceProxy routing = new LazyConnectionDataSourceProxy(writer);
            routing.setReadOnlyDataSource(replica);
            return routing;
        }

    }

    @ImportAutoConfiguration({ ServiceConnectionAutoConfiguration.class, DataSourceAutoConfiguration.class,
            ProcessHubAutoConfiguration.class })
    @Import(StoredCounter.class)
    static class Application {

    }

    public interface Counter {

        int add(int amount);

    }

    @HubEntity("counter")
    record StoredCounter(State<Integer> count) implements Counter {

        @Override
        public int add(int amount) {
            return this.count.update(0, (before) -> before + amount);
        }

    }

}
