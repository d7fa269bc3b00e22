package com.example.recipes;

import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.PgBouncer;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Runs the manual's recipe for a schema per tenant, in each kind of code. */
@Tag("transactions")
@Tag("database")
@Tag("extended")
class TenantSchemasClusterTest {

    @Test
    void eachKindOfCodeWritesToItsTenantsSchema() {
        List<String> tenants = List.of("acme", "umi");
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications applications = TestApplications.withPreset(database.url(),
                        "processhub.durability.initialize-schema=always",
                        "processhub.durability.table-prefix=public.PROCESSHUB_")) {
            JdbcTemplate jdbc = database.jdbc();
            ProcessHubTemplate hub = applications.startHub(Application.class);
            for (String tenant : tenants) {
                jdbc.execute("create schema " + tenant + "; create table " + tenant + ".log (line text)");
                hub.start(ChildSpec.of(tenant, Tenant.class).metadata("schema", tenant)).join().orThrow();
            }
            hub.client(Api.class, "acme").greet("umi");
            hub.client(Api.class, "umi").greet("acme");

            for (String tenant : tenants) {
                await().untilAsserted(
                        () -> assertThat(jdbc.queryForList("select line from " + tenant + ".log", String.class))
                            .containsExactlyInAnyOrder(tenant + " run", tenant + " callback", tenant + " alarm",
                                    tenant + " call", tenant + " message"));
            }
        }
    }

    /** PgBouncer would pass the schema on to the next client of a server's connection. */
    @Test
    @Tag("long")
    void failsBehindPgBouncerWithoutChangingAnyonesSchema() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip(); PgBouncer proxy = PgBouncer.startOrSkip(server, 1)) {
            DataSource pooled = new DriverManagerDataSource(proxy.url("app"));
            JdbcTemplate other = new JdbcTemplate(pooled);
            String before = other.queryForObject("show search_path", String.class);

            assertThatExceptionOfType(SQLException.class).isThrownBy(new TenantSchemas(pooled)::getConnection)
                .withMessageContaining("direct connection");
            assertThat(other.queryForObject("show search_path", String.class)).isEqualTo(before);
        }
    }

    @Test
    @Tag("long")
    void failsOnMySqlInsteadOfUsingTheDefaultSchema() {
        try (TestDatabase database = TestDatabase.mySql()) {
            database.jdbc().execute("select 1");
            assertThatExceptionOfType(SQLException.class)
                .isThrownBy(new TenantSchemas(database.database())::getConnection);
        }
    }

    interface Api {

        void greet(String other);

        void accept(String kind);

    }

    @HubProcess("tenant")
    static class Tenant implements ChildProcess<Void>, Api, AlarmListener, Consumer<String> {

        private final State<Integer> lines;

        private final JdbcTemplate jdbc;

        private final ProcessHubTemplate hub;

        Tenant(State<Integer> lines, JdbcTemplate jdbc, ProcessHubTemplate hub) {
            this.lines = lines;
            this.jdbc = jdbc;
            this.hub = hub;
        }

        @Override
        @SuppressWarnings("unchecked")
        public void run(ChildContext<Void> child) throws InterruptedException {
            accept("run");
            child.setAlarm(Instant.EPOCH);
            Consumer<String> listener = child.self(Consumer.class);
            Thread.startVirtualThread(() -> listener.accept("callback"));
            child.awaitStop();
        }

        @Override
        @Transactional
        public void accept(String kind) {
            this.jdbc.update("insert into log values (?)", MDC.get("processhub.child") + " " + kind);
            this.lines.update(0, (count) -> count + 1);
        }

        @Override
        @Transactional
        public void greet(String other) {
            accept("call");
            this.hub.send(HubMessage.toChild(Api.class, other, (api) -> api.accept("message")));
        }

        @Override
        @Transactional
        public void onAlarm() {
            accept("alarm");
        }

    }

    @EnableAutoConfiguration
    @Import(Tenant.class)
    static class Application {

        @Bean
        HikariDataSource pool(@Value("${test.database}") String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            return pool;
        }

        @Bean
        @Primary
        DataSource tenantSchemas(HikariDataSource pool) {
            return new TenantSchemas(pool);
        }

    }

}
