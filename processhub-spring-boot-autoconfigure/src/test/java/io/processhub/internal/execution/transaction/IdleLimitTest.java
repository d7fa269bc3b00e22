package io.processhub.internal.execution.transaction;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.metrics.IMetricsTracker;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcTransactionalStore;
import io.processhub.internal.storage.jdbc.reserve.HikariReserves;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.PgBouncer;
import io.processhub.support.PostgresServer;
import io.processhub.support.Seeds;
import io.processhub.support.TestApplications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Lets children and other work share a pool in random order, and checks the idle timeout
 * that each borrower gets. It also detects a version of HikariCP whose private members
 * have changed.
 */
@Tag("transactions")
@Tag("database")
@Tag("extended")
class IdleLimitTest {

    private static final String SETTING = "idle_in_transaction_session_timeout";

    private static final String LIMIT = "30s";

    private static final int RUN = 10;

    private static PostgresServer server;

    /** An application's way to connect. */
    enum Setup {

        DEFAULTS, NO_AUTO_COMMIT, TIMEOUT_IN_THE_URL, TIMEOUT_IN_INIT_SQL, LAZY, LATE_METRICS, LEAK_DETECTION,

        /** A wrapper discards the session's settings when it returns a connection. */
        RESET_ON_RETURN,

        VENDOR_WRAPPER, POOLER;

        String ownTimeout() {
            return (this == TIMEOUT_IN_THE_URL || this == TIMEOUT_IN_INIT_SQL) ? "20min" : "0";
        }

        boolean savesTheRoundTrip() {
            return this != RESET_ON_RETURN && this != VENDOR_WRAPPER && this != POOLER;
        }

    }

    /** A use of a connection. */
    enum Borrower {

        CHILD, CHILD_THAT_ROLLS_BACK, CALLBACK_OF_A_CHILD, CHILD_THAT_ONLY_READS, CHILD_WITHOUT_SPRING, APPLICATION,
        APPLICATION_WITHOUT_SPRING

    }

    @BeforeAll
    static void start() {
        server = PostgresServer.startOrSkip();
        new DurableTables(DurableTables.PREFIX).create(server.database());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource(names = "POOLER", mode = EnumSource.Mode.EXCLUDE)
    void onlyTheTransactionsOfChildrenAreLimited(Setup setup) throws Exception {
        shareInRandomOrder(setup, server.url());
    }

    @Test
    @Tag("long")
    void noLimitIsLeftBehindAPooler() throws Exception {
        try (PgBouncer pooler = PgBouncer.startOrSkip(server, 2)) {
            shareInRandomOrder(Setup.POOLER, pooler.url());
        }
    }

    private static void shareInRandomOrder(Setup setup, String url) throws Exception {
        Random random = new Random(Seeds.one());
        try (Application application = new Application(setup, url, 1)) {
            assertThat(application.fewestRoundTrips()).isEqualTo(setup.savesTheRoundTrip() ? 2 : 3);
            if (setup == Setup.LATE_METRICS) {
                application.pool.setMetricsTrackerFactory((_, _) -> new IMetricsTracker() {
                });
                assertThat(application.use(Borrower.APPLICATION_WITHOUT_SPRING)).isEqualTo("0");
                assertThat(application.fewestRoundTrips()).isEqualTo(2);
            }
            for (int i = 0; i < 60; i++) {
                Borrower borrower = Borrower.values()[random.nextInt(Borrower.values().length)];
                boolean limited = borrower == Borrower.CHILD || borrower == Borrower.CHILD_THAT_ROLLS_BACK;
                for (int times = 1 + random.nextInt(limited ? RUN : 2); times > 0; times--) {
                    assertThat(application.use(borrower)).as("%s in step %d", borrower, i)
                        .isEqualTo(limited ? LIMIT : setup.ownTimeout());
                }
            }
        }
    }

    @Test
    void borrowerThatWaitsWhileMetricsAreBoundIsNotLimited() throws Exception {
        try (Application application = new Application(Setup.DEFAULTS, server.url(), 1)) {
            assertThat(application.fewestRoundTrips()).isEqualTo(2);
            MeterRegistry meters = new SimpleMeterRegistry();
            FutureTask<String> waiting = new FutureTask<>(application::showWithoutSpring);
            application.asChild(() -> application.transactions.execute((_) -> {
                Thread.ofPlatform().start(waiting);
                await().until(() -> application.pool.getHikariPoolMXBean().getThreadsAwaitingConnection() == 1);
                application.pool.setMetricRegistry(meters);
                return application.show();
            }));
            assertThat(waiting.get()).isEqualTo("0");
            assertThat(meters.get("hikaricp.connections.acquire").timer().count()).isOne();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void poolStillDetectsLeaks(CapturedOutput output) throws Exception {
        try (Application application = new Application(Setup.LEAK_DETECTION, server.url(), 1)) {
            assertThat(application.fewestRoundTrips()).isEqualTo(2);
            try (Connection _ = application.pool.getConnection()) {
                await().untilAsserted(
                        () -> assertThat(output).contains("Apparent connection leak", "poolStillDetectsLeaks"));
            }
        }
    }

    @Test
    void occasionalRequestsLeaveTheConnectionOfChildrenAlone() throws Exception {
        try (Application application = new Application(Setup.DEFAULTS, server.url(), 3)) {
            await().until(() -> application.pool.getHikariPoolMXBean().getTotalConnections() == 3);
            assertThat(application.fewestRoundTrips(() -> application.use(Borrower.APPLICATION))).isEqualTo(2);
        }
    }

    @Test
    void connectionThatHasBecomeReadOnlyLeavesThePool() throws Exception {
        server.jdbc().execute("create database demoted");
        String url = server.url().replace("/postgres", "/demoted");
        new DurableTables(DurableTables.PREFIX).create(new DriverManagerDataSource(url));
        try (Application application = new Application(Setup.DEFAULTS, url, 1)) {
            assertThat(application.fewestRoundTrips()).isEqualTo(2);
            Connection demoted = application.asChild(() -> application.transactions.execute((_) -> {
                application.jdbc.execute("set default_transaction_read_only = on");
                return application.jdbc
                    .execute((Connection connection) -> (Connection) connection.unwrap(PGConnection.class));
            }));
            assertThat(demoted.isClosed()).isTrue();
        }
    }

    @Test
    void borrowerIsNotHeldUpByAConnectionThatHasDied() throws Exception {
        try (Application application = new Application(Setup.DEFAULTS, server.url() + "&ApplicationName=dying", 1)) {
            assertThat(application.fewestRoundTrips()).isEqualTo(2);
            server.jdbc()
                .execute(
                        "select pg_terminate_backend(pid, 10000) from pg_stat_activity where application_name = 'dying'");
            await().ignoreExceptions()
                .untilAsserted(() -> assertThat(application.use(Borrower.APPLICATION)).isEqualTo("0"));
            assertThat(application.use(Borrower.CHILD)).isEqualTo(LIMIT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "0", "5s", "20min" })
    void timeoutThatTheApplicationSetsForOneTransactionAffectsNoOther(String local) throws Exception {
        try (Application application = new Application(Setup.DEFAULTS, server.url(), 1)) {
            for (int plain : List.of(0, RUN)) {
                for (int i = 0; i < plain; i++) {
                    assertThat(application.use(Borrower.CHILD)).isEqualTo(LIMIT);
                }
                application.firstStatement = "set local " + SETTING + " = '" + local + "'";
                for (int i = 0; i < RUN; i++) {
                    assertThat(application.use(Borrower.CHILD)).isEqualTo(local.equals("5s") ? local : LIMIT);
                }
                application.firstStatement = null;
                assertThat(application.use(Borrower.CHILD)).isEqualTo(LIMIT);
                assertThat(application.use(Borrower.APPLICATION)).isEqualTo("0");
            }
        }
    }

    @Test
    void childOfAHubOnAnotherDatabaseIsNotLimited() throws Exception {
        server.jdbc().execute("create database second");
        String url = server.url().replace("/postgres", "/second");
        new DurableTables(DurableTables.PREFIX).create(new DriverManagerDataSource(url));
        try (Application application = new Application(Setup.DEFAULTS, server.url(), 1)) {
            assertThat(application.fewestRoundTrips()).isEqualTo(2);
            application.joinHubOn(url);
            assertThat(application.use(Borrower.CHILD)).isEqualTo("0");
        }
    }

    /** The hub could not keep such a transaction alive. */
    @Test
    void transactionWithoutSynchronizationIsNotLimited() throws Exception {
        try (Application application = new Application(Setup.DEFAULTS, server.url(), 1)) {
            assertThat(application.fewestRoundTrips()).isEqualTo(2);
            application.manager.setTransactionSynchronization(JdbcTransactionManager.SYNCHRONIZATION_NEVER);
            assertThat(application.use(Borrower.CHILD)).isEqualTo("0");
        }
    }

    @Test
    void slowResponseDoesNotCostABorrowerItsConnection() throws Exception {
        try (DatabaseEndpoint endpoint = new DatabaseEndpoint(server.url());
                Application application = new Application(Setup.DEFAULTS, endpoint.url(), 1)) {
            assertThat(application.fewestRoundTrips()).isEqualTo(2);
            application.pool.setConnectionTimeout(250);
            endpoint.delayResponses(Duration.ofMillis(400));
            assertThat(application.show()).isEqualTo("0");
        }
    }

    /** A pool and a transaction manager that the hub observes, with a child's thread. */
    private static final class Application implements AutoCloseable {

        private final HikariDataSource pool = new HikariDataSource();

        private final HikariReserves reserves = new HikariReserves();

        private final ExecutorService child = Executors.newSingleThreadExecutor();

        private final DataSource database;

        private final JdbcTemplate jdbc;

        private final JdbcTransactionManager manager;

        private final TransactionTemplate transactions;

        private final TransactionTemplate queries;

        /** What a listener executes at the beginning of each transaction, if anything. */
        private volatile @Nullable String firstStatement;

        Application(Setup setup, String url, int connections) {
            String observed = url + CountingSockets.PARAMETERS;
            this.pool.setJdbcUrl(switch (setup) {
                case TIMEOUT_IN_THE_URL -> observed + "&options=-c%20" + SETTING + "=20min";
                case VENDOR_WRAPPER -> observed.replace("jdbc:", "jdbc:aws-wrapper:") + "&wrapperPlugins=";
                default -> observed;
            });
            this.pool.setMaximumPoolSize(connections);
            this.pool.setAutoCommit(setup != Setup.NO_AUTO_COMMIT);
            this.pool.setLeakDetectionThreshold((setup == Setup.LEAK_DETECTION) ? 2000 : 0);
            if (setup == Setup.TIMEOUT_IN_INIT_SQL) {
                this.pool.setConnectionInitSql("set " + SETTING + " = '20min'");
            }
            new JdbcTemplate(this.pool).execute("select 1");
            this.database = switch (setup) {
                case LAZY -> new LazyConnectionDataSourceProxy(this.pool);
                case RESET_ON_RETURN -> new Resetting(this.pool);
                default -> this.pool;
            };
            this.jdbc = new JdbcTemplate(this.database);
            this.manager = new JdbcTransactionManager(this.database);
            this.manager.addListener(new TransactionExecutionListener() {
                @Override
                public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                    Optional.ofNullable(Application.this.firstStatement).ifPresent(Application.this.jdbc::execute);
                }
            });
            new TransactionManagerObserver(() -> this.reserves, () -> TestApplications.LONG)
                .postProcessAfterInitialization(this.manager, "manager");
            this.transactions = new TransactionTemplate(this.manager);
            this.queries = new TransactionTemplate(this.manager);
            this.queries.setReadOnly(true);
            this.reserves.enable(1);
            this.reserves.postProcessAfterInitialization(this.database, "database");
            joinHubOn(url);
        }

        /** Make the child's thread belong to a hub that uses the given database. */
        void joinHubOn(String url) {
            JdbcTransactionalStore store = new JdbcTransactionalStore(new DriverManagerDataSource(url),
                    new DurableTables(DurableTables.PREFIX), "hub",
                    new JdbcTransactionalStore.Settings(TestApplications.LONG, Duration.ofSeconds(30),
                            TestApplications.LONG, InstantSource.system()));
            store.requireSchema();
            this.child.execute(() -> ThreadContext.current()
                .withOwner(new TransactionOwner(store, () -> true, () -> null))
                .bind());
        }

        <T> T asChild(Callable<T> work) throws Exception {
            return this.child.submit(() -> {
                this.reserves.attach(this.database);
                return work.call();
            }).get();
        }

        /** Return the idle timeout that a borrower has within a transaction. */
        String use(Borrower borrower) throws Exception {
            return switch (borrower) {
                case CHILD -> asChild(() -> this.transactions.execute((_) -> show()));
                case CHILD_THAT_ROLLS_BACK -> asChild(() -> this.transactions.execute((status) -> {
                    status.setRollbackOnly();
                    return show();
                }));
                case CALLBACK_OF_A_CHILD -> asChild(this::showAfterCommit);
                case CHILD_THAT_ONLY_READS -> asChild(() -> this.queries.execute((_) -> show()));
                case CHILD_WITHOUT_SPRING -> asChild(this::showWithoutSpring);
                case APPLICATION -> this.transactions.execute((_) -> show());
                case APPLICATION_WITHOUT_SPRING -> showWithoutSpring();
            };
        }

        private String show() {
            return this.jdbc.queryForObject("show " + SETTING, String.class);
        }

        private String showAfterCommit() {
            AtomicReference<String> shown = new AtomicReference<>();
            this.transactions.executeWithoutResult((_) -> {
                assertThat(show()).isEqualTo(LIMIT);
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        shown.set(show());
                    }
                });
            });
            return shown.get();
        }

        /** The rollback would undo a removal of the limit that had not been committed. */
        private String showWithoutSpring() throws SQLException {
            try (Connection connection = this.database.getConnection();
                    Statement statement = connection.createStatement()) {
                connection.setAutoCommit(false);
                connection.rollback();
                try (ResultSet shown = statement.executeQuery("show " + SETTING)) {
                    shown.next();
                    return shown.getString(1);
                }
                finally {
                    connection.rollback();
                    connection.setAutoCommit(this.pool.isAutoCommit());
                }
            }
        }

        int fewestRoundTrips() throws Exception {
            return fewestRoundTrips(() -> null);
        }

        /** Count from the beginning of a transaction with one statement to its commit. */
        int fewestRoundTrips(Callable<?> between) throws Exception {
            int fewest = Integer.MAX_VALUE;
            for (int i = 0; i < RUN; i++) {
                between.call();
                fewest = Math.min(fewest, asChild(() -> {
                    int before = CountingSockets.requests();
                    int untilCommit = this.transactions.execute((_) -> {
                        assertThat(show()).isEqualTo(LIMIT);
                        return CountingSockets.requests() - before;
                    });
                    return untilCommit + 1;
                }));
            }
            return fewest;
        }

        @Override
        public void close() {
            this.child.close();
            this.reserves.destroy();
            this.pool.close();
        }

    }

    private static final class Resetting extends DelegatingDataSource {

        Resetting(DataSource target) {
            super(target);
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection target = super.getConnection();
            return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Connection.class },
                    (_, method, arguments) -> {
                        if (method.getName().equals("close")) {
                            try (Statement statement = target.createStatement()) {
                                statement.execute("reset all");
                            }
                        }
                        return AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
                    });
        }

    }

}
