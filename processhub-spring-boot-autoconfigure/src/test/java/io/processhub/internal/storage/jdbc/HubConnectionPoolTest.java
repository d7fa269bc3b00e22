package io.processhub.internal.storage.jdbc;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.session.HubConnectionPool;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.support.time.Time;
import io.processhub.support.FrozenTime;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("database")
class HubConnectionPoolTest {

    @Test
    void aFewCallsPassTheBackgroundWorkThatWaitsForAConnection() throws SQLException {
        DataSource driver = new DriverManagerDataSource(H2Databases.url());
        List<String> served = new CopyOnWriteArrayList<>();
        try (HubConnectionPool pool = new HubConnectionPool(driver, new PrimaryServer(), () -> driver,
                new HubConnectionPool.Settings(1, TestApplications.LONG, Duration.ofHours(1)))) {
            List<?> waiting = (List<?>) ReflectionTestUtils.getField(pool, "waiting");
            try (Connection _ = pool.getConnection()) {
                Stream.of("message", "a", "b", "c", "d", "e").forEach((name) -> {
                    SqlExecutor executor = name.equals("message")
                            ? SqlExecutor.forBackground(pool, TestApplications.LONG)
                            : new SqlExecutor(pool, TestApplications.LONG);
                    int before = waiting.size();
                    Thread.startVirtualThread(() -> executor.execute((_) -> served.add(name)));
                    await().until(() -> waiting.size() > before);
                });
            }

            await().untilAsserted(() -> assertThat(served).containsExactly("a", "b", "c", "d", "message", "e"));
        }
    }

    @Test
    void onASlowDatabaseTheMessagePollDoesNotTakeTheConnectionBetweenTwoBatches() throws Exception {
        DataSource driver = new DriverManagerDataSource(H2Databases.url());
        PrimaryServer primary = slowServer();
        try (HubConnectionPool pool = new HubConnectionPool(driver, primary, () -> driver,
                new HubConnectionPool.Settings(1, TestApplications.LONG, Duration.ofHours(1)))) {
            List<?> waiting = (List<?>) ReflectionTestUtils.getField(pool, "waiting");
            SqlExecutor executor = new SqlExecutor(pool, TestApplications.LONG);
            assertThat(executor.batchDelay()).isEqualTo(Duration.ofMillis(125));

            List<String> served = new CopyOnWriteArrayList<>();
            Thread poll;
            // The reservation lasts until the time continues.
            try (FrozenTime _ = new FrozenTime()) {
                try (Connection _ = pool.getConnection()) {
                    poll = Thread.startVirtualThread(() -> SqlExecutor.forBackground(pool, TestApplications.LONG)
                        .execute((_) -> served.add("poll")));
                    await().until(() -> !waiting.isEmpty());
                }
                executor.execute((_) -> served.add("batch"));
            }
            poll.join();
            assertThat(served).containsExactly("batch", "poll");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aLongWaitOnASlowDatabaseIsLoggedWithItsRemedy(CapturedOutput output) throws SQLException {
        DataSource driver = new DriverManagerDataSource(H2Databases.url());
        try (HubConnectionPool pool = new HubConnectionPool(driver, slowServer(), () -> driver,
                new HubConnectionPool.Settings(1, TestApplications.LONG, Duration.ofHours(1)))) {
            List<?> waiting = (List<?>) ReflectionTestUtils.getField(pool, "waiting");
            try (Connection _ = pool.getConnection()) {
                Thread.startVirtualThread(pool::awaitFirstConnection);
                await().until(() -> !waiting.isEmpty());
                Time.advance(Duration.ofSeconds(10));
            }
            await().untilAsserted(() -> assertThat(output).contains("The database takes 20000 ms to respond",
                    "processhub.durability.connections=1"));
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aLongWaitIsAlsoLoggedIfItIsInterrupted(CapturedOutput output) throws Exception {
        DataSource driver = new DriverManagerDataSource(H2Databases.url());
        try (HubConnectionPool pool = new HubConnectionPool(driver, slowServer(), () -> driver,
                new HubConnectionPool.Settings(1, TestApplications.LONG, Duration.ofHours(1)))) {
            try (Connection _ = pool.getConnection()) {
                Thread borrower = Thread.startVirtualThread(pool::awaitFirstConnection);
                await().until(() -> count(pool, "waiting") == 1);
                Time.advance(Duration.ofSeconds(10));
                int before = output.length();
                borrower.interrupt();
                borrower.join();

                assertThat(output.getAll().substring(before)).contains("The database takes 20000 ms to respond");
            }
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aPoolOfFixedSizeDoesNotAskForMoreConnections(CapturedOutput output) throws Exception {
        DataSource driver = new DriverManagerDataSource(H2Databases.url());
        try (HubConnectionPool pool = new HubConnectionPool(driver, slowServer(), () -> driver,
                new HubConnectionPool.Settings(1, TestApplications.LONG, Duration.ofHours(1), false))) {
            Thread borrower;
            try (Connection _ = pool.getConnection()) {
                borrower = Thread.startVirtualThread(pool::awaitFirstConnection);
                await().until(() -> count(pool, "waiting") == 1);
                Time.advance(Duration.ofSeconds(10));
            }
            borrower.join();

            assertThat(output).doesNotContain("Raise that property");
        }
    }

    private static PrimaryServer slowServer() {
        PrimaryServer primary = new PrimaryServer();
        ReflectionTestUtils.setField(ReflectionTestUtils.getField(primary, "watcher"), "latency",
                Duration.ofSeconds(20));
        return primary;
    }

    @Test
    void aLateConnectionIsNotClosedInFavorOfAnUnfinishedLogin() throws SQLException {
        try (HangingLogins driver = new HangingLogins(true);
                HubConnectionPool pool = driver.pool(1, Duration.ofSeconds(1))) {
            pool.awaitFirstConnection();

            assertThat(driver.first.join().isClosed()).isFalse();
        }
    }

    @Test
    void anIdleConnectionIsCheckedWithoutWaitingForAnUnfinishedLogin() {
        try (HangingLogins driver = new HangingLogins(false);
                HubConnectionPool pool = driver.pool(2, Duration.ofHours(1))) {
            pool.awaitFirstConnection();
            await().until(driver.secondBegan::isDone);
            Time.advance(Duration.ofSeconds(10));

            CompletableFuture<String> result = CompletableFuture.supplyAsync(
                    () -> new SqlExecutor(pool, TestApplications.LONG).execute((_) -> "served"),
                    Thread::startVirtualThread);

            await().untilAsserted(() -> assertThat(result).isCompletedWithValue("served"));
        }
    }

    @Test
    void anExpiredConnectionIsUsedWhileThePoolLacksAnother() throws SQLException {
        try (HangingLogins driver = new HangingLogins(false);
                HubConnectionPool pool = poolOfTwoThatExpireAtOnce(driver)) {
            pool.awaitFirstConnection();
            driver.closed.complete(true);
            await().until(() -> count(pool, "preparing") == 0);

            pool.awaitFirstConnection();

            assertThat(driver.first.join().isClosed()).isFalse();
        }
    }

    @Test
    void aConnectionThatIsBeingClosedDoesNotDisplaceItsReplacement() {
        CompletableFuture<Boolean> closeBegan = new CompletableFuture<>();
        CompletableFuture<Boolean> mayClose = new CompletableFuture<>();
        DataSource driver = new DriverManagerDataSource(H2Databases.url()) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(),
                        new Class<?>[] { Connection.class }, (_, method, arguments) -> {
                            if (method.getName().equals("close") && closeBegan.complete(true)) {
                                mayClose.join();
                            }
                            return AopUtils.invokeJoinpointUsingReflection(connection, method, arguments);
                        });
            }
        };
        try (HubConnectionPool pool = poolOfTwoThatExpireAtOnce(driver)) {
            try {
                pool.awaitFirstConnection();
                await().until(() -> count(pool, "idle") == 2);

                Thread.startVirtualThread(pool::awaitFirstConnection);
                await().until(() -> closeBegan.isDone() && count(pool, "preparing") == 0);

                assertThat(count(pool, "idle")).isOne();
            }
            finally {
                mayClose.complete(true);
            }
        }
    }

    private static HubConnectionPool poolOfTwoThatExpireAtOnce(DataSource driver) {
        return new HubConnectionPool(driver, new PrimaryServer(), () -> driver,
                new HubConnectionPool.Settings(2, Duration.ofHours(1), Duration.ZERO));
    }

    private static int count(HubConnectionPool pool, String field) {
        synchronized (pool) {
            Object value = ReflectionTestUtils.getField(pool, field);
            return (value instanceof Collection<?> elements) ? elements.size() : (int) value;
        }
    }

    /** Completes only the first login until it is closed. */
    private static final class HangingLogins extends DriverManagerDataSource implements AutoCloseable {

        private final AtomicInteger logins = new AtomicInteger();

        private final CompletableFuture<Connection> first = new CompletableFuture<>();

        private final CompletableFuture<Boolean> secondBegan = new CompletableFuture<>();

        private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

        private final boolean firstIsLate;

        HangingLogins(boolean firstIsLate) {
            super(H2Databases.url());
            this.firstIsLate = firstIsLate;
        }

        HubConnectionPool pool(int size, Duration timeout) {
            return new HubConnectionPool(this, new PrimaryServer(), () -> this,
                    new HubConnectionPool.Settings(size, timeout, Duration.ofHours(1)));
        }

        @Override
        public Connection getConnection() throws SQLException {
            if (this.logins.incrementAndGet() > 1) {
                this.secondBegan.complete(true);
                this.closed.join();
                throw new SQLException("The test has ended");
            }
            this.first.complete(super.getConnection());
            if (this.firstIsLate) {
                this.secondBegan.join();
            }
            return this.first.join();
        }

        @Override
        public void close() {
            this.closed.complete(true);
        }

    }

}
