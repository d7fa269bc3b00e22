package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.core.loop.Effect.CallArbiter;
import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the arbiter connects with the settings of the application's pool without
 * waiting for a pooled connection.
 */
@Tag("database")
@Tag("quorum")
@Tag("extended")
class ArbiterConnectionTest {

    private static final AtomicInteger USERS = new AtomicInteger();

    @AutoClose
    private static PostgresServer postgres;

    private final String user = "user" + USERS.incrementAndGet();

    private final String schema = "of_" + this.user;

    private JdbcTemplate admin;

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    private Arbiter arbiter = Arbiter.NONE;

    @BeforeAll
    static void startDatabase() throws IOException {
        postgres = PostgresServer.startOrSkip();
        postgres.requirePasswords();
    }

    /** A table of the same name in the default schema must not be used by mistake. */
    @BeforeEach
    void createUser() {
        this.admin = new JdbcTemplate(postgres.database());
        this.admin.execute("create role " + this.user + " superuser login password 'first'");
        this.admin.execute("create schema " + this.schema);
        this.admin.execute("create table if not exists PROCESSHUB_RULING (wrong int)");
        this.pool.setJdbcUrl(postgres.url().replace("user=test&", ""));
        this.pool.setUsername(this.user);
        this.pool.setPassword("first");
        this.pool.setSchema(this.schema);
        this.pool.setMaximumPoolSize(1);
        // An arbiter that waits for the exhausted pool never responds.
        this.pool.setConnectionTimeout(Duration.ofHours(1).toMillis());
    }

    @AfterEach
    void releaseArbiter() {
        this.arbiter.release();
    }

    @ParameterizedTest
    @ValueSource(strings = { "plain", "lazy", "proxy" })
    void driverPropertiesAndTheSchemaApplyWhileThePoolIsExhausted(String wrapper) throws SQLException {
        this.pool.addDataSourceProperty("ApplicationName", "orders");
        createArbiter(switch (wrapper) {
            case "lazy" -> new LazyConnectionDataSourceProxy(this.pool);
            case "proxy" -> ProxyFactory.getProxy(DataSource.class, new SingletonTargetSource(this.pool));
            default -> this.pool;
        });
        try (Connection _ = this.pool.getConnection()) {
            awaitResponse();
            assertThat(this.admin.queryForList(
                    "select application_name from pg_stat_activity where usename = ?" + " and trim(query) = 'commit'",
                    String.class, this.user))
                .containsExactly("orders");
            disconnect();
            awaitResponse();
        }
    }

    @Test
    void theConnectionInitSqlRuns() {
        this.pool.setSchema(null);
        this.pool.setConnectionInitSql("set search_path to " + this.schema);
        createArbiter(this.pool);
        awaitResponse();
    }

    @Test
    void aRotatedPasswordIsUsedToReconnect() {
        createArbiter(this.pool);
        awaitResponse();
        this.admin.execute("alter role " + this.user + " password 'second'");
        this.pool.getHikariConfigMXBean().setPassword("second");
        disconnect();
        awaitResponse();
    }

    @Test
    void theCredentialsProviderIsCalledForEachConnection() {
        AtomicReference<String> password = new AtomicReference<>("first");
        this.pool.setPassword(null);
        this.pool.setCredentialsProvider(() -> Credentials.of(this.user, password.get()));
        createArbiter(this.pool);
        awaitResponse();
        this.admin.execute("alter role " + this.user + " password 'second'");
        password.set("second");
        disconnect();
        awaitResponse();
    }

    @Test
    void aWrapperThatChangesTheSchemaIsNotBypassed() throws SQLException {
        this.pool.setSchema(null);
        this.pool.setMaximumPoolSize(2);
        createArbiter(new DelegatingDataSource(this.pool) {

            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                try (Statement statement = connection.createStatement()) {
                    statement.execute("set search_path to " + ArbiterConnectionTest.this.schema);
                }
                return connection;
            }

        });
        try (Connection _ = this.pool.getConnection()) {
            awaitResponse();
        }
    }

    @Test
    void poolSettingsApplyWhenTheDatabaseWasDownAtStartup() throws SQLException {
        new DurableTables(this.schema + "." + DurableTables.PREFIX).create(postgres.database());
        this.admin.execute("alter role " + this.user + " nologin");
        createArbiter(this.pool, "never");
        this.admin.execute("alter role " + this.user + " login");
        awaitResponse();
        try (Connection _ = this.pool.getConnection()) {
            awaitResponse();
        }
    }

    @Test
    void arbiterHoldsOneConnectionOfNonHikariPool() throws SQLException {
        JdbcConnectionPool other = JdbcConnectionPool.create("jdbc:h2:mem:arbiter-" + this.user, "sa", "secret");
        other.setMaxConnections(2);
        createArbiter(other);
        try (Connection _ = other.getConnection()) {
            awaitResponse();
            awaitResponse();
            assertThat(other.getActiveConnections()).isEqualTo(2);
        }
        this.arbiter.release();
        assertThat(other.getActiveConnections()).isZero();
        other.dispose();
    }

    private void createArbiter(DataSource database) {
        createArbiter(database, "always");
    }

    private void createArbiter(DataSource database, String initializeSchema) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("dataSource", database);
        ProcessHubProperties properties = Binder
            .get(new MockEnvironment().withProperty("processhub.durability.initialize-schema", initializeSchema))
            .bindOrCreate("processhub", ProcessHubProperties.class);
        this.arbiter = DatabaseArbitration.of(properties,
                TestSettings.of(new DatabaseArbiter(Duration.ofSeconds(30)), Duration.ofSeconds(1), false), beans);
    }

    private void disconnect() {
        this.admin.queryForList("select pg_terminate_backend(pid, 10000) from pg_stat_activity where usename = ?"
                + " and trim(query) = 'commit'", this.user);
    }

    private void awaitResponse() {
        await().untilAsserted(() -> assertThat(this.arbiter.ask(new CallArbiter(-1, null, Duration.ZERO)))
            .succeedsWithin(TestApplications.LONG));
    }

}
