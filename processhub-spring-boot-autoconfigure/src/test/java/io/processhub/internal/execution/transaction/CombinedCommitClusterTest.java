package io.processhub.internal.execution.transaction;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildCallException;
import io.processhub.ChildStateException;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Bean;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.support.AuroraCluster;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.jdbc.util.CoreServicesContainer;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.ThrowingSupplier;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Checks each way in which a write that is sent together with its commit can fail. */
@Tag("transactions")
@Tag("database")
@Tag("extended")
class CombinedCommitClusterTest {

    /** Only a combined commit contains this text. */
    private static final String COMBINED = "has fenced this transaction";

    private static PostgresServer server;

    private static JdbcTemplate admin;

    private static DatabaseEndpoint endpoint;

    private static AccountCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        server = PostgresServer.startOrSkip();
        server.configure("synchronous_commit = local");
        server.configure("synchronous_standby_names = 'absent'");
        admin = new JdbcTemplate(server.database());
        admin.execute("""
                create table deferred (id bigint unique deferrable initially deferred);
                create table at_commit (statement text);
                create function run_statement() returns trigger language plpgsql
                    as 'begin execute new.statement; return null; end';
                create constraint trigger at_commit after insert on at_commit initially deferred
                    for each row execute function run_statement()
                """);
        endpoint = new DatabaseEndpoint(server.url());
        cluster = new AccountCluster(endpoint.url() + "&prepareThreshold=0", "processhub.durability.time-limit=4s");
    }

    @AfterAll
    static void stop() throws IOException {
        try (PostgresServer _ = server; DatabaseEndpoint _ = endpoint; AccountCluster _ = cluster) {
            cluster = null;
        }
    }

    private static Handle accountWithABooking() throws Refused {
        return accountWithABooking(cluster);
    }

    private static Handle accountWithABooking(AccountCluster members) throws Refused {
        Handle account = members.create("serial");
        account.call().transactional(script((a) -> a.book(1)));
        return account;
    }

    private static void atCommit(Bean account, String statement) {
        account.jdbc().update("insert into at_commit values (?)", statement);
    }

    /** Return what the transaction of a booking throws within the method. */
    private static @Nullable Throwable failureOfBooking(Handle account, Consumer<Bean> more) {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        var _ = catchThrowable(() -> account.call()
            .plain(script((a) -> failure.complete(catchThrowable(() -> a.transaction(Propagation.REQUIRED, (_) -> {
                a.book(2);
                more.accept(a);
            }))))));
        return TestApplications.get(failure);
    }

    private static long epochOf(Handle account) {
        return admin.queryForObject("select epoch from PROCESSHUB_ENTITY where child_key = ?", Long.class,
                account.id());
    }

    private static void assertContinuesWithoutTheBooking(Handle account, long epoch) throws Refused {
        account.call().transactional(script((a) -> a.book(3)));
        assertThat(epochOf(account)).as("the epoch, which a restart raises").isEqualTo(epoch);
        account.assertBooked(1L, 3L);
    }

    @Test
    void deferredConstraintFailsTheCommit() throws Refused {
        Handle account = accountWithABooking();
        long epoch = epochOf(account);
        assertThat(failureOfBooking(account, (a) -> a.jdbc().update("insert into deferred values (1), (1)")))
            .isInstanceOf(DuplicateKeyException.class)
            .hasMessageContaining("JDBC commit");
        assertContinuesWithoutTheBooking(account, epoch);
    }

    @Test
    void errorAtTheCommitIsNotMistakenForTheFence() throws Refused {
        Handle account = accountWithABooking();
        long epoch = epochOf(account);
        assertThat(failureOfBooking(account, (a) -> atCommit(a, "select cast('text' || 1 as integer)")))
            .isInstanceOf(DataAccessException.class)
            .hasMessageContaining("JDBC commit");
        assertThat(failureOfBooking(account, (a) -> atCommit(a, "do $$ begin raise serialization_failure; end $$")))
            .isInstanceOf(ConcurrencyFailureException.class);
        assertContinuesWithoutTheBooking(account, epoch);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void deferredTriggerHasTheSettingsOfTheApplication(boolean sends) throws Refused {
        Handle account = accountWithABooking();
        assertThat(failureOfBooking(account, (a) -> {
            a.jdbc().execute("set local lock_timeout = '77s'");
            atCommit(a,
                    "do $$ begin assert current_setting('lock_timeout') = '77s' and current_setting('enable_seqscan') = 'on'; end $$");
            sendIf(sends, a, account);
        })).isNull();
        account.assertBooked(1L, 2L);
    }

    private static void sendIf(boolean sends, Bean sender, Handle receiver) {
        if (sends) {
            sender.hub().send(receiver.message((a) -> a.add(9)).after(Duration.ofDays(1)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void replacedInstanceCommitsNothing(boolean sends) throws Refused {
        Handle account = accountWithABooking();
        Handle other = cluster.create("ordinary");
        AtomicReference<CompletableFuture<?>> stop = new AtomicReference<>();
        assertThat(failureOfBooking(account, (a) -> {
            sendIf(sends, a, account);
            stop.set(a.hub().stop(other.id()));
            admin.update("update PROCESSHUB_ENTITY set epoch = epoch + 1 where child_key = ?", account.id());
        })).isInstanceOf(ChildStateException.class).hasMessageContaining("has been replaced");
        assertThat(stop.get()).isCancelled();
        assertThat(account.inbox()).isEmpty();
        assertThat(account.rows()).containsExactly(1L);
    }

    @Test
    void replacedInstanceCommitsNothingIfTheDriverKeepsItsTransactionOpen() throws Refused {
        Handle account = accountWithABooking();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(server.url() + "&autosave=always");
            TransactionTemplate transactions = observed(account, new JdbcTransactionManager(pool));
            assertThat(
                    catchThrowable(() -> account.call().plain(script((a) -> transactions.executeWithoutResult((_) -> {
                        a.add(2);
                        new JdbcTemplate(pool).update("insert into ledger values (?, 2)", account.id());
                        admin.update("update PROCESSHUB_ENTITY set epoch = epoch + 1 where child_key = ?",
                                account.id());
                    })))))
                .isInstanceOf(ChildCallException.class);
        }
        assertThat(account.rows()).containsExactly(1L);
    }

    private static TransactionTemplate observed(Handle child, PlatformTransactionManager manager) {
        cluster.kit().awaitRunning(child.id()).context().getBeanFactory().initializeBean(manager, "another");
        return new TransactionTemplate(manager);
    }

    @Test
    void lockedRowFailsOnlyTheWrite() throws Refused, SQLException {
        Handle account = accountWithABooking();
        long epoch = epochOf(account);
        try (Connection other = server.database().getConnection()) {
            other.createStatement()
                .execute("begin; select from PROCESSHUB_ENTITY where child_key = '" + account.id() + "' for update");
            assertThat(failureOfBooking(account, (_) -> {
            })).isInstanceOf(TransientDataAccessResourceException.class).hasMessageContaining("ProcessHub tables");
        }
        assertContinuesWithoutTheBooking(account, epoch);
    }

    private static <T> CompletableFuture<T> inBackground(ThrowingSupplier<T> work) {
        return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
    }

    @Test
    void keyedCallIsRepeatedIfItsConnectionIsCutBeforeTheCommitArrives() throws Refused {
        cutBeforeTheCommit(accountWithABooking(), endpoint, COMBINED);
    }

    private static void cutBeforeTheCommit(Handle account, DatabaseEndpoint network, String commit) throws Refused {
        AtomicInteger runs = new AtomicInteger();
        AtomicInteger session = new AtomicInteger();
        CompletableFuture<Long> reply = inBackground(() -> account.keyed("cut").transactional(script((a) -> {
            session.set(a.jdbc().queryForObject("select pg_backend_pid()", Integer.class));
            a.book(2);
            if (runs.incrementAndGet() == 1) {
                network.pauseAt(commit);
            }
        })));
        await().until(network::isPaused);
        admin.queryForList("select pg_terminate_backend(?, 60000)", session.get());
        network.resume();

        assertThat(TestApplications.get(reply)).isEqualTo(3);
        assertThat(runs).hasValue(2);
        account.assertBooked(1L, 2L);
    }

    @Test
    void keyedCallIsNotRepeatedIfItsConnectionIsCutAfterTheCommitHasArrived() throws Refused, SQLException {
        cutAfterTheCommit(accountWithABooking());
    }

    private static void cutAfterTheCommit(Handle account) throws Refused, SQLException {
        AtomicInteger runs = new AtomicInteger();
        AtomicReference<Connection> connection = new AtomicReference<>();
        CompletableFuture<Long> reply;
        try (Connection other = server.database().getConnection()) {
            other.createStatement().execute("select pg_advisory_lock(1)");
            reply = inBackground(() -> account.keyed("cut").transactional(script((a) -> {
                runs.incrementAndGet();
                connection.set(a.jdbc().execute(Dialects::physical));
                a.book(2);
                atCommit(a, "select pg_advisory_xact_lock(1)");
            })));
            awaitWait("advisory");
            connection.get().abort(Runnable::run);
        }

        assertThat(TestApplications.get(reply)).isEqualTo(3);
        assertThat(runs).hasValue(1);
        account.assertBooked(1L, 2L);
    }

    private static void awaitWait(String event) {
        await()
            .until(() -> !admin.queryForList("select 1 from pg_stat_activity where wait_event = ?", event).isEmpty());
    }

    @Test
    void locksAreReleasedIfTheMemberFreezesBeforeTheCommit() throws Refused {
        freezeBeforeTheCommit(accountWithABooking(), endpoint, COMBINED);
    }

    private static void freezeBeforeTheCommit(Handle account, DatabaseEndpoint network, String commit) throws Refused {
        CompletableFuture<Throwable> failure = inBackground(() -> failureOfBooking(account, (a) -> {
            a.jdbc().execute("set local idle_in_transaction_session_timeout = 1000");
            network.pauseAt(commit);
        }));
        await().until(network::isPaused);
        // This statement waits for the lock on the uncommitted row.
        admin.update("insert into ledger values (?, 2)", account.id());
        network.resume();

        assertThat(TestApplications.get(failure)).isNotNull();
        account.assertState(1L);
    }

    /**
     * Behind a vendor's wrapper, the commit follows the write as a request of its own.
     */
    @Test
    @Tag("long")
    void cutsAndAFreezeHaveTheSameOutcomesBehindTheAwsWrapper() throws Exception {
        try (DatabaseEndpoint network = new DatabaseEndpoint(server.url());
                AuroraCluster aurora = new AuroraCluster(network, network.url(), null);
                AccountCluster wrapped = new AccountCluster(aurora.wrap(network.url()) + "&prepareThreshold=0",
                        "processhub.hub-id=wrapped", "processhub.durability.time-limit=4s")) {
            cutBeforeTheCommit(accountWithABooking(wrapped), network, "COMMIT");
            cutAfterTheCommit(accountWithABooking(wrapped));
            freezeBeforeTheCommit(accountWithABooking(wrapped), network, "COMMIT");
        }
        finally {
            CoreServicesContainer.getInstance().getMonitorService().stopAndRemoveAll();
        }
    }

    @Test
    void commitThatNoStandbyHasConfirmedIsNotAcknowledged() throws Refused {
        Handle account = accountWithABooking();
        CompletableFuture<Long> reply = inBackground(() -> account.call().transactional(script((a) -> {
            a.jdbc().execute("set local synchronous_commit = on");
            a.book(2);
        })));
        awaitWait("SyncRep");
        admin.execute("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'");

        assertThat(catchThrowable(() -> TestApplications.get(reply))).hasStackTraceContaining("may or may not");
        await().ignoreExceptions().untilAsserted(() -> assertThat(account.call().amounts()).containsExactly(1L, 2L));
        assertThat(account.rows()).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(strings = { "manager", "listener", "wrapper" })
    void codeThatRunsDirectlyBeforeTheCommitCanStillPreventIt(String kind) throws Refused {
        Handle account = accountWithABooking();
        DataSource pool = cluster.kit().awaitRunning(account.id()).bean(DataSource.class);
        JdbcTransactionManager manager = switch (kind) {
            case "manager" -> new JdbcTransactionManager(pool) {
                @Override
                protected void doCommit(DefaultTransactionStatus status) {
                    throw new IllegalStateException("vetoed");
                }
            };
            case "wrapper" -> new JdbcTransactionManager(vetoingCommits(pool));
            default -> new JdbcTransactionManager(pool);
        };
        TransactionTemplate transactions = observed(account, manager);
        if (kind.equals("listener")) {
            manager.addListener(new TransactionExecutionListener() {
                @Override
                public void beforeCommit(TransactionExecution transaction) {
                    throw new IllegalStateException("vetoed");
                }
            });
        }
        assertThatExceptionOfType(ChildCallException.class)
            .isThrownBy(() -> account.call().plain(script((a) -> transactions.executeWithoutResult((_) -> a.add(2)))))
            .withMessageContaining("vetoed");
        account.assertState(1L);
    }

    private static DataSource vetoingCommits(DataSource pool) {
        return new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                return ProxyFactory.getProxy(Connection.class, veto(super.getConnection()));
            }
        };
    }

    private static MethodInterceptor veto(Connection target) {
        return (call) -> {
            if (call.getMethod().getName().equals("commit")) {
                throw new IllegalStateException("vetoed");
            }
            return AopUtils.invokeJoinpointUsingReflection(target, call.getMethod(), call.getArguments());
        };
    }

}
