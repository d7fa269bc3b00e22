package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class H2ArbiterTest extends ArbiterContract {

    @Override
    DataSource database() {
        return H2Databases.inMemory();
    }

    /** A data source that blocks connection attempts until the outage ends. */
    private static final class UnavailableDataSource extends DelegatingDataSource {

        private final CompletableFuture<Void> back = new CompletableFuture<>();

        private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();

        private final AtomicInteger attempts = new AtomicInteger();

        UnavailableDataSource(DataSource database) {
            super(database);
        }

        @Override
        public Connection getConnection() throws SQLException {
            this.attempts.incrementAndGet();
            this.back.join();
            Connection connection = super.getConnection();
            this.connections.add(connection);
            return connection;
        }

        long open() {
            return this.connections.stream()
                .filter((connection) -> !ThrowingSupplier.of(connection::isClosed).get())
                .count();
        }

    }

    @Test
    void requestsDuringOutageDoNotLeakConnections() {
        DataSource database = database();
        TABLES.create(database);
        UnavailableDataSource away = new UnavailableDataSource(database);
        JdbcArbiter arbiter = new JdbcArbiter(away, PrimaryServer.of(away), TABLES, "hub", Duration.ofMillis(20),
                false);
        // A request can time out before it begins to connect.
        await().until(() -> {
            assertThat(arbiter.ask(READ)).failsWithin(TestApplications.LONG);
            return away.attempts.get() >= 5;
        });
        away.back.complete(null);
        await().until(() -> away.connections.size() == away.attempts.get() && away.open() <= 1);
        arbiter.release();
    }

    @Test
    void firstRequestAfterADatabaseRestartSucceeds() {
        DataSource database = database();
        TABLES.create(database);
        JdbcArbiter arbiter = new JdbcArbiter(database, PrimaryServer.of(database), TABLES, "hub",
                TestApplications.LONG, false);
        assertThat(arbiter.ask(READ)).succeedsWithin(TestApplications.LONG);
        assertThat(new JdbcTemplate(database).queryForList(
                "select abort_session(session_id) from information_schema.sessions where session_id <> session_id()",
                Boolean.class))
            .contains(true);
        assertThat(arbiter.ask(READ)).succeedsWithin(TestApplications.LONG);
        arbiter.release();
    }

}
