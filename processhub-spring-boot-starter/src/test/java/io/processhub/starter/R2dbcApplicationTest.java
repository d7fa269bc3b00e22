package io.processhub.starter;

import java.util.Objects;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ProcessHubTemplate;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestDatabase;
import io.r2dbc.h2.H2ConnectionFactory;
import io.r2dbc.spi.ConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** Spring Boot creates no {@code DataSource} for an application that uses R2DBC. */
@Tag("configuration")
@Tag("database")
@Tag("long")
class R2dbcApplicationTest {

    @Test
    void theAdviceLeadsToAWorkingApplication() {
        try (TestDatabase database = TestDatabase.postgres()) {
            ApplicationContextRunner application = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(DataSourceAutoConfiguration.class, ProcessHubAutoConfiguration.class))
                .withBean(ConnectionFactory.class, () -> H2ConnectionFactory.inMemory("reactive"))
                .withPropertyValues("spring.datasource.url=" + database.url(),
                        "processhub.cluster.bind-address=127.0.0.1",
                        "processhub.cluster.port=" + FixedPlacement.ports());
            application.run((context) -> assertThat(
                    Stream.iterate(context.getStartupFailure(), Objects::nonNull, Throwable::getCause)
                        .filter(HubStartException.class::isInstance)
                        .map((cause) -> ((HubStartException) cause).action()))
                .singleElement()
                .asString()
                .contains("declare a DataSource bean with DataSourceBuilder", "initialize-schema=always")
                .doesNotContain("spring.datasource.url"));

            application.withBean(DataSource.class, () -> DataSourceBuilder.create().url(database.url()).build())
                .withPropertyValues("processhub.preset=database", "processhub.durability.initialize-schema=always")
                .run((context) -> assertThat(context.getBean(ProcessHubTemplate.class).quorum().held()).isTrue());
        }
    }

}
