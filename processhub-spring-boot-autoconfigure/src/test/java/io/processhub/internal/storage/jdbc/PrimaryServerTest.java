package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.processhub.internal.core.loop.Effect.CallArbiter;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.session.HubConnectionPool;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.support.time.Time;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.FrozenTime;
import io.processhub.support.MariaDbServer;
import io.processhub.support.MySqlServer;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestDatabase;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

/** The hub's connections use only the primary server, even if they only read. */
@Tag("database")
@Tag("extended")
class PrimaryServerTest {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PrimaryServer primary = new PrimaryServer();

    @Tag("long")
    @Test
    void connectionsFollowTheNameAwayFromAPrimaryThatDoesNotKnowOfItsSuccessor() throws IOException {
        try (PostgresServer former = PostgresServer.startOrSkip();
                PostgresServer standby = former.startReplica(false);
                DatabaseEndpoint name = new DatabaseEndpoint(former.url())) {
            standby.promote();
            createRecord(former.database(), 1);
            createRecord(standby.database(), 2);
            try (Readers readers = readers(new DriverManagerDataSource(name.url()))) {
                readers.awaitRecord(1);
                name.switchTo(standby.url());
                readers.awaitRecord(2);
            }
        }
    }

    /** An exhausted pool or server might not provide another connection. */
    @Test
    void theArbiterKeepsItsConnectionThroughAPauseOfTheNetwork() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                DatabaseEndpoint name = new DatabaseEndpoint(server.url())) {
            createRecord(server.database(), 1);
            JdbcArbiter arbiter = new JdbcArbiter(new DriverManagerDataSource(name.url() + "&ApplicationName=arbiter"),
                    PrimaryServer.of(new DriverManagerDataSource(name.url() + "&ApplicationName=arbiter")), TABLES,
                    "hub", TIMEOUT, false);
            Supplier<List<Long>> sessions = () -> {
                assertThat(arbiter.ask(CallArbiter.touch(1))).succeedsWithin(TIMEOUT);
                return new JdbcTemplate(server.database())
                    .queryForList("select pid from pg_stat_activity where application_name = 'arbiter'", Long.class);
            };
            List<Long> before = sessions.get();
            name.pauseAt("pg_is_in_recovery");
            CompletableFuture<?> paused = CompletableFuture.runAsync(() -> await().until(name::isPaused))
                .thenRunAsync(name::resume, CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS));
            await().until(() -> !sessions.get().isEmpty() && paused.isDone());
            assertThat(sessions.get()).isEqualTo(before);
            arbiter.release();
        }
    }

    @Test
    void healthySessionsAreClosedAndNotAborted() {
        try (TestDatabase server = TestDatabase.postgres()) {
            createRecord(server.database(), 1);
            Supplier<List<Long>> sessions = () -> server.jdbc()
                .queryForList("select pid from pg_stat_activity where application_name = 'healthy'", Long.class);
            Set<Long> seen = new HashSet<>();
            try (Readers readers = readers(new DriverManagerDataSource(server.url() + "&ApplicationName=healthy"))) {
                await().until(() -> {
                    Time.advance(Duration.ofSeconds(2));
                    readers.readByStore();
                    seen.addAll(sessions.get());
                    return seen.size() >= 5;
                });
            }
            await().until(() -> sessions.get().isEmpty());
            assertThat(server.jdbc()
                .queryForObject("select sessions_abandoned from pg_stat_database where datname = current_database()",
                        Long.class))
                .isZero();
        }
    }

    @Test
    void aBusyConnectionSpendsNoRoundTripOnTheCheck() throws IOException {
        try (TestDatabase server = TestDatabase.postgres(); FreezingRelay relay = new FreezingRelay(server.url())) {
            DataSource driver = new DriverManagerDataSource() {
                @Override
                public Connection getConnection() throws SQLException {
                    // The relay counts only the round trips of the pool's connection.
                    return DriverManager.getConnection(isOnWatcherThread() ? server.url() : relay.url());
                }
            };
            try (HubConnectionPool pool = new HubConnectionPool(driver, this.primary, () -> driver,
                    new HubConnectionPool.Settings(1, TIMEOUT, Duration.ofHours(1)))) {
                SqlExecutor executor = new SqlExecutor(pool, TIMEOUT);
                Runnable query = () -> executor.execute((session) -> {
                    Time.advance(Duration.ofMillis(600));
                    return session.exists(new Sql("select 1"));
                });
                query.run();
                query.run();
                awaitWatcher();
                // No time passes between the queries, so the connection is never idle.
                try (FrozenTime _ = new FrozenTime()) {
                    query.run();
                    int before = relay.trips();
                    query.run();
                    query.run();
                    assertThat(relay.trips() - before).isEqualTo(2);
                }
            }
        }
    }

    @Test
    void theArbitersReadsReplaceOtherChecksWhileItsConnectionLasts() {
        try (TestDatabase server = TestDatabase.postgres()) {
            createRecord(server.database(), 1);
            AtomicInteger poolChecks = new AtomicInteger();
            AtomicInteger watcherChecks = new AtomicInteger();
            DataSource driver = new DriverManagerDataSource(server.url() + "&ApplicationName=witnessed") {
                @Override
                public Connection getConnection() throws SQLException {
                    return countingChecks(super.getConnection(), isOnWatcherThread() ? watcherChecks : poolChecks);
                }
            };
            try (Readers readers = readers(driver, TIMEOUT, 1); FrozenTime _ = new FrozenTime()) {
                readers.awaitRecord(1);
                awaitWatcher();
                // The pool's last use must follow the arbiter's login.
                Time.advance(Duration.ofMillis(1));
                readers.readByStore();
                LongFunction<Integer> checksAfterIdling = (millis) -> {
                    Time.advance(Duration.ofMillis(millis));
                    readers.readByArbiter();
                    poolChecks.set(0);
                    assertThat(readers.readByStore()).isOne();
                    return poolChecks.get();
                };

                assertThat(checksAfterIdling.apply(1000)).isZero();
                await().during(Duration.ofMillis(1200)).until(() -> watcherChecks.getAndSet(0) == 0);
                assertThat(checksAfterIdling.apply(3000)).isOne();
                server.jdbc()
                    .execute("select pg_terminate_backend(pid, 60000) from pg_stat_activity"
                            + " where application_name = 'witnessed'");
                assertThat(checksAfterIdling.apply(1000)).isPositive();
            }
        }
    }

    private void awaitWatcher() {
        Object watcher = ReflectionTestUtils.getField(this.primary, "watcher");
        await().until(() -> ReflectionTestUtils.getField(watcher, "current") != null);
    }

    private static boolean isOnWatcherThread() {
        return Thread.currentThread().getName().startsWith("processhub-primary-check");
    }

    private static Connection countingChecks(Connection connection, AtomicInteger checks) {
        ProxyFactory proxy = new ProxyFactory(connection);
        proxy.setInterfaces(Connection.class);
        proxy.addAdvice((MethodInterceptor) (call) -> {
            // All other statements on an open connection are prepared.
            if (call.getMethod().getName().equals("createStatement")) {
                checks.incrementAndGet();
            }
            return call.proceed();
        });
        return (Connection) proxy.getProxy();
    }

    @Test
    void theArbitersReadsShowThatASilentConnectionIsDead() throws IOException {
        try (TestDatabase server = TestDatabase.postgres();
                DatabaseEndpoint name = new DatabaseEndpoint(server.url())) {
            createRecord(server.database(), 1);
            DataSource direct = new DriverManagerDataSource(server.url());
            DataSource driver = new DriverManagerDataSource(name.url()) {
                @Override
                public Connection getConnection() throws SQLException {
                    return isOnWatcherThread() ? direct.getConnection() : super.getConnection();
                }
            };
            try (Readers readers = new Readers(new JdbcArbiter(direct, this.primary, TABLES, "hub", TIMEOUT, true),
                    new HubConnectionPool(driver, this.primary, () -> driver,
                            new HubConnectionPool.Settings(1, Duration.ofHours(1), Duration.ofHours(1))))) {
                readers.awaitRecord(1);
                name.vanish();
                name.switchTo(server.url());
                Time.advance(Duration.ofSeconds(3));
                readers.readByArbiter();

                CompletableFuture<Long> read = CompletableFuture.supplyAsync(readers::readByStore,
                        Thread::startVirtualThread);
                await().until(() -> readers.readByArbiter() == 1 && read.isDone());
                assertThat(read).isCompletedWithValue(1L);
            }
        }
    }

    @Test
    void loginsAndOperationsMayTakeLongerThanTheTimeoutOfOneResponse() throws IOException {
        Duration timeout = Duration.ofMillis(500);
        try (TestDatabase server = TestDatabase.postgres();
                DatabaseEndpoint name = new DatabaseEndpoint(server.url())) {
            createRecord(server.database(), 1);
            name.delayResponses(Duration.ofMillis(300));
            try (Readers readers = readers(new DriverManagerDataSource(name.url()), timeout)) {
                SqlExecutor executor = new SqlExecutor(readers.pool(), timeout);
                await().ignoreExceptions().until(() -> readers.readByArbiter() == 1);
                await().ignoreExceptions()
                    .until(() -> executor.execute((session) -> session.exists(new Sql("select 1"))
                            && session.exists(new Sql("select 2")) && session.exists(new Sql("select 3"))));
            }
        }
    }

    /** Only the responses to a new connection show that the old ones are dead. */
    @Test
    void silentConnectionsAreReplacedLongBeforeTheTimeout() throws IOException {
        try (TestDatabase server = TestDatabase.postgres();
                DatabaseEndpoint name = new DatabaseEndpoint(server.url())) {
            createRecord(server.database(), 1);
            try (Readers readers = readers(new DriverManagerDataSource(name.url()), Duration.ofHours(1))) {
                readers.awaitRecord(1);
                name.vanish();
                name.switchTo(server.url());
                Time.advance(Duration.ofSeconds(1));
                readers.awaitRecord(1);
            }
        }
    }

    @Test
    void aLoginThatStoppedRespondingWithTheOtherConnectionsIsReplacedToo() throws IOException {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        try (TestDatabase server = TestDatabase.postgres();
                DatabaseEndpoint name = new DatabaseEndpoint(server.url())) {
            createRecord(server.database(), 1);
            AtomicInteger logins = new AtomicInteger();
            DataSource driver = new DriverManagerDataSource(name.url()) {

                @Override
                public Connection getConnection() throws SQLException {
                    // The watcher logs in only after the next borrower has arrived.
                    if (logins.incrementAndGet() == 2) {
                        ended.join();
                    }
                    return super.getConnection();
                }

            };
            try (Readers readers = readers(driver, Duration.ofHours(1))) {
                readers.pool().awaitFirstConnection();
                await().until(() -> logins.get() >= 2);
                name.vanish();
                name.switchTo(server.url());
                Time.advance(Duration.ofSeconds(1));
                await().ignoreExceptions().until(() -> readers.readByStore() == 1);
            }
        }
        finally {
            ended.complete(true);
        }
    }

    @Test
    void aPostgresStandbyIsRejectedUntilItIsPromoted() {
        try (PostgresServer server = PostgresServer.startOrSkip()) {
            createRecord(server.database(), 1);
            try (PostgresServer standby = server.startReplica(false); Readers readers = readers(standby.database())) {
                assertRejectedUntil(readers, standby::promote);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "mariadb", "mysql" })
    void openConnectionsLeaveAMariaDbServerThatBecomesReadOnly(String driver) {
        try (MariaDbServer server = MariaDbServer.startOrSkip()) {
            assertRejectedWhileReadOnly(new DriverManagerDataSource(server.url().replace("mariadb", driver)));
        }
    }

    @Test
    void openConnectionsLeaveAMySqlServerThatBecomesReadOnly() {
        try (MySqlServer server = MySqlServer.startOrSkip()) {
            assertRejectedWhileReadOnly(server.database());
        }
    }

    private void assertRejectedWhileReadOnly(DataSource database) {
        createRecord(database, 1);
        try (Readers readers = readers(database)) {
            readers.awaitRecord(1);
            new JdbcTemplate(database).execute("set global read_only = on");
            assertRejectedUntil(readers, () -> new JdbcTemplate(database).execute("set global read_only = off"));
        }
    }

    private void assertRejectedUntil(Readers readers, Runnable promotion) {
        await().untilAsserted(() -> {
            assertThatRuntimeException().isThrownBy(readers::readByArbiter).withMessageContaining("not the primary");
            assertThatRuntimeException().isThrownBy(readers::readByStore).withMessageContaining("not the primary");
        });
        assertThat(this.primary.problem()).contains("not the primary");
        promotion.run();
        readers.awaitRecord(1);
        assertThat(this.primary.problem()).isNull();
    }

    private static void createRecord(DataSource database, long number) {
        TABLES.create(database);
        JdbcArbiter arbiter = new JdbcArbiter(database, PrimaryServer.of(database), TABLES, "hub", TIMEOUT, false);
        VoterSet empty = VoterSet.arbitrated(number, new LinkedHashMap<>(), 0);
        assertThat(arbiter.ask(new CallArbiter(0, empty, Duration.ZERO))).succeedsWithin(TIMEOUT).isNotNull();
        arbiter.release();
    }

    private Readers readers(DataSource database) {
        return readers(database, TIMEOUT);
    }

    private Readers readers(DataSource database, Duration timeout) {
        return readers(database, timeout, 2);
    }

    private Readers readers(DataSource database, Duration timeout, int poolSize) {
        return new Readers(new JdbcArbiter(database, this.primary, TABLES, "hub", timeout, true),
                new HubConnectionPool(database, this.primary, () -> database,
                        new HubConnectionPool.Settings(poolSize, timeout, Duration.ofHours(1))));
    }

    private record Readers(JdbcArbiter arbiter, HubConnectionPool pool) implements AutoCloseable {

        long readByArbiter() {
            return this.arbiter.read().toCompletableFuture().join().number();
        }

        long readByStore() {
            return new SqlExecutor(this.pool, TIMEOUT)
                .execute((session) -> session.query(new Sql("select ruling from " + TABLES.arbiterTable()),
                        (row) -> row.getLong(1)))
                .getFirst();
        }

        void awaitRecord(long number) {
            await().ignoreExceptions().until(() -> readByArbiter() == number && readByStore() == number);
        }

        @Override
        public void close() {
            this.arbiter.release();
            this.pool.close();
        }

    }

}
