package io.processhub.internal.spring.autoconfigure;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildKey;
import io.processhub.durability.ProcessHubDataSource;
import io.processhub.internal.spring.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcStates;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.StoredState;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests which connections the stores use for each kind of {@code DataSource}. */
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class HubDataSourcesTest {

    private static final String WARNING = "The hub shares the connection pool";

    private static final Map<ChildKey, StoredState> STATE = Map.of(ChildKey.of("a"),
            new StoredState(1, 1, 1, new byte[1]));

    @AutoClose
    private final HikariDataSource pool = pool();

    @AutoClose
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    private static HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";INIT=create schema if not exists SHOP");
        pool.setPoolName("shop-pool");
        pool.setSchema("SHOP");
        pool.setAutoCommit(false);
        pool.setMaximumPoolSize(1);
        return pool;
    }

    private JdbcStates store(DataSource application, int connections, Duration limit) {
        DurabilityProperties properties = Binder
            .get(new MockEnvironment().withProperty("durability.connections", String.valueOf(connections))
                .withProperty("durability.time-limit", "3s"))
            .bindOrCreate("durability", DurabilityProperties.class);
        this.context.registerBean("application", DataSource.class, () -> application);
        this.context.registerBean(DurableDatabase.class, () -> DurableDatabase.prepare(properties, "hub",
                this.context.getBeanProvider(DataSource.class), this.context));
        this.context.refresh();
        DurableDatabase database = this.context.getBean(DurableDatabase.class);
        return new JdbcStates(database.connections(), database.tables(), "hub", limit);
    }

    private static List<?> rows(DataSource database) {
        return new JdbcTemplate(database).queryForList("select child_key from PROCESSHUB_STATE");
    }

    @ParameterizedTest
    @ValueSource(strings = { "plain", "lazy", "transaction-aware", "routing" })
    void ownConnectionsReachTheSameSchemaWhileThePoolIsExhausted(String wrapper, CapturedOutput output)
            throws SQLException {
        JdbcStates store = store(switch (wrapper) {
            case "lazy" -> new LazyConnectionDataSourceProxy(this.pool);
            case "transaction-aware" -> new TransactionAwareDataSourceProxy(this.pool);
            case "routing" -> routing(new AtomicInteger(), this.pool);
            default -> this.pool;
        }, 2, TestApplications.LONG);

        try (Connection _ = this.pool.getConnection()) {
            IntStream.range(0, 20)
                .mapToObj((_) -> CompletableFuture.runAsync(() -> store.save(STATE), Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
        }

        assertThat(rows(this.pool)).hasSize(1);
        assertThat(output).doesNotContain(WARNING);
        String sessions = "select 1 from information_schema.sessions";
        assertThat(new JdbcTemplate(this.pool).queryForList(sessions)).hasSizeBetween(2, 3);
        this.context.getBean(DurableDatabase.class).destroy();
        assertThat(new JdbcTemplate(this.pool).queryForList(sessions)).hasSize(1);
    }

    private DataSource routing(AtomicInteger route, DataSource second) {
        AbstractRoutingDataSource routing = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return route.get();
            }
        };
        routing.setTargetDataSources(Map.of(0, this.pool, 1, second));
        return routing;
    }

    @Test
    void ownConnectionsFollowAChangedRoute() {
        try (HikariDataSource second = pool()) {
            new DurableTables(DurableTables.PREFIX).create(second);
            AtomicInteger route = new AtomicInteger();
            JdbcStates store = store(routing(route, second), 2, TestApplications.LONG);
            store.save(STATE);

            route.set(1);
            store.save(STATE);

            assertThat(rows(second)).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void otherPoolsAndWrappersThatChangeTheSchemaAreShared(boolean otherPool, CapturedOutput output) {
        new DurableTables(DurableTables.PREFIX).create(this.pool);
        DataSource application = otherPool ? H2Databases.inMemory() : new DelegatingDataSource(this.pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                connection.setSchema("PUBLIC");
                return connection;
            }
        };

        store(application, 2, TestApplications.LONG).save(STATE);

        assertThat(rows(application)).hasSize(1);
        assertThat(output).containsOnlyOnce(WARNING);
    }

    @Test
    void errorNamesTheExhaustedPool(CapturedOutput output) throws SQLException {
        JdbcStates store = store(this.pool, 0, Duration.ofMillis(100));

        try (Connection _ = this.pool.getConnection()) {
            assertThatExceptionOfType(NotStoredException.class).isThrownBy(() -> store.save(STATE))
                .withMessageContaining(
                        "no connection within 100 ms from the connection pool shop-pool, which the hub shares");
        }
        assertThat(output).contains(WARNING + " shop-pool");
    }

    @Test
    void qualifierSelectsAnotherDataSource(CapturedOutput output) {
        this.context.register(Qualified.class);

        store(this.pool, 2, TestApplications.LONG).save(STATE);

        assertThat(rows(this.context.getBean("hubDataSource", DataSource.class))).hasSize(1);
        assertThat(new DurableTables(DurableTables.PREFIX).findMissing(this.pool)).contains("PROCESSHUB_CHILD",
                "PROCESSHUB_STATE");
        assertThat(output).doesNotContain(WARNING);
    }

    static class Qualified {

        @Bean(defaultCandidate = false)
        @ProcessHubDataSource
        DataSource hubDataSource() {
            return H2Databases.inMemory();
        }

    }

}
