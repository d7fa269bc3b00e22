package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.session.HubConnectionPool;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An erasure's snapshot succeeds if only one response fits into the timeout. */
@Tag("erasure")
@Tag("database")
@Tag("long")
class SlowSnapshotTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Test
    void postgres() throws IOException {
        verify(TestDatabase.postgres());
    }

    @Test
    void mySql() throws IOException {
        verify(TestDatabase.mySql());
    }

    @Test
    void timeoutNamesItsProperty() {
        DataSource driver = new DriverManagerDataSource("jdbc:h2:mem:");
        Duration timeout = Duration.ofMillis(200);
        CompletableFuture<Boolean> response = new CompletableFuture<>();
        try (HubConnectionPool pool = poolOf(driver)) {
            assertThatThrownBy(() -> new SqlExecutor(pool, timeout).forLongWork().execute((_) -> response.join()))
                .hasMessageContaining("processhub.durability.time-limit");
        }
        finally {
            response.complete(true);
        }
    }

    private static HubConnectionPool poolOf(DataSource driver) {
        return new HubConnectionPool(driver, new PrimaryServer(), () -> driver,
                new HubConnectionPool.Settings(1, TIMEOUT, Duration.ofHours(1)));
    }

    private static void verify(TestDatabase server) throws IOException {
        try (server; DatabaseEndpoint endpoint = new DatabaseEndpoint(server.url())) {
            DataSource driver = new DriverManagerDataSource(endpoint.url());
            endpoint.delayResponses(Duration.ofMillis(1550));
            try (HubConnectionPool pool = poolOf(driver)) {
                boolean found = new SqlExecutor(pool, TIMEOUT).forLongWork().execute((session) -> {
                    session.beginSnapshot();
                    return session.exists(new Sql("select 1"));
                });
                assertThat(found).isTrue();
            }
        }
    }

}
