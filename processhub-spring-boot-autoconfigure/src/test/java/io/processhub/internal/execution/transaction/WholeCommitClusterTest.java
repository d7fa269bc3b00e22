package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildStateException;
import io.processhub.Concurrent;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.State;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.Assert;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** A call commits whole or fails, and the fence stops only what it has to. */
@Tag("transactions")
@Tag("database")
@Tag("extended")
class WholeCommitClusterTest {

    /** Runs after the fence of a commit. */
    private static volatile Runnable beforeCommit = () -> {
    };

    private static TestDatabase database;

    private static AccountCluster cluster;

    @BeforeAll
    static void start() {
        database = TestDatabase.postgres();
        cluster = clusterOn(database);
    }

    private static AccountCluster clusterOn(TestDatabase database) {
        AccountCluster cluster = new AccountCluster(database.url(), List.of(Accounts.class, Application.class),
                "processhub.messages.max-attempts=2");
        cluster.kit()
            .members()
            .forEach((member) -> ((JdbcTransactionManager) member.bean(PlatformTransactionManager.class))
                .addListener(new TransactionExecutionListener() {
                    @Override
                    public void beforeCommit(TransactionExecution transaction) {
                        beforeCommit.run();
                    }
                }));
        return cluster;
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
            database.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "stateless", "durable" })
    void transactionThatCannotWriteCommits(String type) throws Refused {
        Handle child = cluster.create(type);
        child.call().transactional(script((a) -> {
            a.jdbc().execute("set transaction read only");
            a.jdbc().queryForList("select * from ledger");
        }));
        child.call().transactional(script((a) -> {
            a.jdbc().execute("set local role pg_read_all_data");
            a.jdbc().queryForList("select * from ledger");
        }));
        assertThatThrownBy(() -> child.call().transactional(script((a) -> {
            a.insert(1);
            a.jdbc().execute("set local role pg_read_all_data");
        }))).hasMessageContaining("permission denied");
        assertThat(child.rows()).isEmpty();
    }

    @Test
    void readOnlyPoolCommitsAndKeepsItsConnection() throws Refused {
        readOnAReadOnlyPool(cluster, database, "pg_backend_pid()");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void fenceBehavesAlikeOnMariaDbAndMySql(boolean mariaDb) throws Exception {
        try (TestDatabase other = mariaDb ? TestDatabase.mariaDb() : TestDatabase.mySql();
                AccountCluster own = clusterOn(other)) {
            readOnAReadOnlyPool(own, other, "connection_id()");
            passTheFenceTogether(own);
        }
    }

    private static void readOnAReadOnlyPool(AccountCluster cluster, TestDatabase database, String session)
            throws Refused {
        Handle child = cluster.start("stateless", null);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(database.url());
            pool.setReadOnly(true);
            pool.setMaximumPoolSize(1);
            TransactionTemplate reads = observed(child, new JdbcTransactionManager(pool));
            child.call().plain(script((_) -> {
                List<Integer> sessions = IntStream.range(0, 2)
                    .mapToObj((_) -> reads.<Integer>execute(
                            (_) -> new JdbcTemplate(pool).queryForObject("select " + session, Integer.class)))
                    .toList();
                assertThat(sessions).containsOnly(sessions.getFirst());
            }));
        }
    }

    /** Return a template whose manager is treated as a bean of a child's member. */
    private static TransactionTemplate observed(Handle child, PlatformTransactionManager manager) {
        child.cluster().kit().awaitRunning(child.id()).context().getBeanFactory().initializeBean(manager, "another");
        return new TransactionTemplate(manager);
    }

    @Test
    void transactionsOfOneChildPassTheFenceTogether() throws Exception {
        passTheFenceTogether(cluster);
    }

    private static void passTheFenceTogether(AccountCluster cluster) throws Exception {
        Handle child = cluster.start("crowd", null);
        CyclicBarrier allFenced = new CyclicBarrier(3);
        beforeCommit = () -> assertThat(
                catchThrowable(() -> allFenced.await(TestApplications.LONG.toSeconds(), TimeUnit.SECONDS)))
            .isNull();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Long> call : threads.invokeAll(IntStream.range(0, 3)
                .<Callable<Long>>mapToObj((i) -> () -> child.call().transactional(script((a) -> a.insert(i))))
                .toList())) {
                call.get();
            }
        }
        finally {
            beforeCommit = () -> {
            };
        }
        assertThat(child.rows()).hasSize(3);
    }

    @Tag("long")
    @Test
    void transactionOnAnotherDatabaseChecksTheLease() {
        try (AccountCluster own = new AccountCluster(H2Databases.url(),
                "processhub.partition-tolerance.strategy=majority-quorum",
                "processhub.partition-tolerance.majority-quorum.initial-cluster-size=2")) {
            Handle child = own.start("stateless", null);
            JdbcTemplate other = new JdbcTemplate(H2Databases.inMemory());
            other.execute("create table total (amount bigint)");
            TransactionTemplate elsewhere = observed(child, new JdbcTransactionManager(other.getDataSource()));
            TestMember holder = own.kit().awaitRunning(child.id());
            CompletableFuture<ChildContext<?>> written = new CompletableFuture<>();
            CompletableFuture<Boolean> resumed = new CompletableFuture<>();
            CompletableFuture<Throwable> failure = new CompletableFuture<>();
            String write = script((a) -> failure.complete(catchThrowable(() -> elsewhere.executeWithoutResult((_) -> {
                other.update("insert into total values (1)");
                written.complete(a.child());
                resumed.join();
                // A member that was frozen has not interrupted its children yet.
                Thread.interrupted();
            }))));
            Thread.startVirtualThread(() -> {
                var _ = catchThrowable(() -> child.call().plain(write));
            });
            ChildContext<?> context = written.join();
            own.kit().split(holder);
            await().until(() -> !context.isActive());
            resumed.complete(true);
            assertThat(failure.join()).isInstanceOf(ChildStateException.class).hasMessageContaining("lease");
            assertThat(other.queryForList("select * from total")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({ "true, true", "true, false", "false, true", "false, false" })
    void callWhoseReplyCannotBeSerializedCommitsNothing(boolean transactional, boolean keyed) {
        String id = "reply-" + transactional + keyed;
        cluster.hub().entity(ReplyApi.class, id).count();
        TestMember holder = cluster.kit().awaitRunning("@entity/reply/" + id);
        // An immutable reply is serialized only for another member.
        ReplyApi api = cluster.kit()
            .members()
            .get(1 - cluster.kit().members().indexOf(holder))
            .hub()
            .entity(ReplyApi.class, id, keyed ? CallOptions.idempotent("key") : CallOptions.defaults());
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(transactional ? api::withSql : api::plain)
            .matches((ex) -> ex.reason() == ChildCallException.Reason.NOT_SERIALIZABLE)
            .withMessageNotContaining("after a commit");
        assertThat(cluster.hub().entity(ReplyApi.class, id).count()).isZero();
        assertThat(cluster.jdbc().queryForList("select * from ledger where child = ?", id)).isEmpty();
    }

    @Test
    void transactionCannotCommitWithoutAnEarlierChangeOfTheState() {
        Handle account = cluster.create("durable");
        assertThatThrownBy(() -> account.call().plain(script((a) -> {
            a.add(-300);
            a.repository().required(() -> a.insert(-300));
            throw new Refused();
        }))).hasMessageContaining("@Transactional").hasMessageContaining("#plain(");
        account.assertBooked();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void stateMayChangeAfterATransactionHasCommittedWithoutIt(CapturedOutput log) throws Refused {
        Handle account = cluster.create("expiring");
        for (long amount : List.of(1L, 2L)) {
            account.call().plain(script((a) -> {
                a.repository().required(() -> a.insert(amount));
                a.add(amount);
            }));
        }
        account.call().plain(script((a) -> {
            a.repository().required(() -> a.insert(3));
            a.add(3);
            a.add(4);
            a.repository().required(() -> a.insert(4));
        }));
        assertThat(log.getOut()).containsOnlyOnce(account.id() + " changed its state");
        account.assertBooked(1L, 2L, 3L, 4L);
    }

    @Test
    void receiverThatHasOnlyReadIsRetriedAndCompensated() {
        Handle sender = cluster.create("durable");
        Handle recovers = cluster.create("durable");
        Handle fails = cluster.create("stateless");
        AtomicInteger runs = new AtomicInteger();
        cluster.hub().send(recovers.message((a) -> {
            a.add(1);
            a.repository().required(() -> a.jdbc().queryForList("select * from ledger"));
            Assert.state(runs.incrementAndGet() > 1, "503");
        }).onFailure(sender.message((a) -> a.add(-1))));
        cluster.hub().send(fails.message((a) -> {
            a.repository().required(() -> a.jdbc().queryForList("select * from ledger"));
            throw new IllegalStateException("503");
        }).onFailure(sender.message((a) -> a.add(-2))));
        cluster.advanceUntil(() -> !recovers.inbox().contains("PENDING") && !fails.inbox().contains("PENDING"));
        recovers.assertState(1L);
        assertThat(fails.inbox()).containsExactly("COMPENSATED");
        sender.awaitState(-2L);
    }

    @Test
    void keyedCallIsRepeatedOnlyIfItHasWrittenNothing() {
        Handle account = cluster.create("durable");
        AtomicInteger reads = new AtomicInteger();
        String reading = script((a) -> {
            a.repository().required(() -> a.jdbc().queryForList("select " + reads.incrementAndGet()));
            throw new IllegalStateException("503");
        });
        String writing = script((a) -> {
            a.repository().required(() -> a.insert(a.jdbc().queryForObject("select count(*) from ledger", Long.class)));
            throw new IllegalStateException("503");
        });
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> account.keyed("read").plain(reading)).hasMessageNotContaining("after a commit");
            assertThatThrownBy(() -> account.keyed("write").plain(writing)).hasMessageContaining("after a commit");
        }
        assertThat(reads).hasValue(2);
        assertThat(account.rows()).hasSize(1);
    }

    @Test
    void deliberateSplitsRemainValid() throws Refused {
        Handle account = cluster.create("durable");
        account.call().plain(script((a) -> {
            a.add(1);
            a.repository().requiresNew(() -> a.insert(1));
            a.repository().readOnly(() -> a.jdbc().queryForList("select 1"));
            a.add(2);
            a.repository().required(() -> a.book(3));
            a.repository().required(() -> a.insert(2));
            a.repository().required(() -> a.book(4));
            a.add(5);
        }));
        account.assertState(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void startupFailsIfRunWouldBeginATransaction() {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> startWith(TransactionalRun.class))
            .satisfies((failure) -> assertThat(failure.action()).contains("TransactionTemplate"));
        startWith(ExemptRun.class, CardWithoutState.class);
    }

    @Test
    void startupFailsIfAStateWouldIgnoreNoRollbackFor() {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> startWith(Card.class))
            .withMessageContaining("checkPin")
            .satisfies((failure) -> assertThat(failure.action()).contains("result value"));
    }

    private static void startWith(Class<?>... types) {
        try (TestApplications applications = new TestApplications()) {
            applications.start(Stream.concat(Stream.of(Empty.class), Stream.of(types)).toList(),
                    "spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=none");
        }
    }

    @Test
    void messageWaitsWhileTheDiskIsFull() {
        Handle account = cluster.create("durable");
        Handle sender = cluster.create("durable");
        AtomicBoolean full = new AtomicBoolean(true);
        AtomicInteger runs = new AtomicInteger();
        String booking = script((a) -> {
            runs.incrementAndGet();
            if (full.get()) {
                a.jdbc().execute("do $$ begin raise disk_full; end $$");
            }
            a.book(1);
        });
        cluster.hub()
            .send(HubMessage.toChild(Accounts.Account.class, account.id(), (a) -> a.transactional(booking))
                .onFailure(sender.message((a) -> a.add(-1))));
        cluster.advanceUntil(() -> runs.get() > 3 || !account.inbox().contains("PENDING"));
        full.set(false);
        cluster.advanceUntil(() -> !account.inbox().contains("PENDING"));
        account.assertBooked(1L);
        sender.assertState();
    }

    /** One large query can fill the space for temporary files of a healthy database. */
    @Test
    void messageThatAlwaysFillsTheDiskBacksOffAndEndsAfterADay() throws Refused {
        Handle account = cluster.create("durable");
        Handle sender = cluster.create("durable");
        AtomicInteger runs = new AtomicInteger();
        String report = script((a) -> {
            runs.incrementAndGet();
            a.jdbc().execute("do $$ begin raise disk_full; end $$");
        });
        cluster.hub().send(HubMessage.toChild(Accounts.Account.class, account.id(), (a) -> a.transactional(report)));
        await().until(() -> runs.get() > 0);

        sender.call().transactional(script((a) -> a.hub().send(account.message((other) -> other.book(1)))));
        account.awaitState(1L);
        await().untilAsserted(() -> assertThat(account.inbox()).containsExactly("PENDING"));
        assertThat(runs).as("attempts while the clock stands still").hasValue(1);

        cluster.clock().advance(Duration.ofHours(23));
        await().until(() -> runs.get() == 2);
        await().untilAsserted(() -> assertThat(cluster.jdbc()
            .queryForList("select retry_at from PROCESSHUB_MESSAGE where receiver = ? and attempts = 0", Long.class,
                    account.id()))
            .singleElement()
            .matches((time) -> time > cluster.clock().millis() + 1000));
        cluster.clock().advance(Duration.ofHours(1));
        cluster.advanceUntil(() -> account.inbox().contains("DEAD"));
    }

    @Test
    void fullDiskOfAnotherDatabaseUsesUpTheAttempts() {
        Handle child = cluster.start("stateless", null);
        try (TestDatabase other = TestDatabase.postgres()) {
            TransactionTemplate elsewhere = observed(child, new JdbcTransactionManager(other.database()));
            cluster.hub()
                .send(child.message((_) -> elsewhere
                    .executeWithoutResult((_) -> other.jdbc().execute("do $$ begin raise disk_full; end $$"))));
            cluster.advanceUntil(() -> !child.inbox().contains("PENDING"));
            assertThat(child.inbox()).containsExactly("DEAD");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void compensationAfterABusinessExceptionIsNotLogged(CapturedOutput log) {
        Handle account = cluster.create("serial");
        Handle sender = cluster.create("serial");
        cluster.hub().send(account.message((_) -> {
            throw new Refused();
        }).onFailure(sender.message((a) -> a.add(1))));
        // The receiver's next message follows the report of the first one.
        cluster.hub().send(account.message((a) -> a.add(2)));
        sender.awaitState(1L);
        account.awaitState(2L);
        assertThat(log.getOut()).doesNotContain("given up a message to child " + account.id());
    }

    @Concurrent
    @HubProcess("crowd")
    static class Crowd extends Accounts.Bean {

        Crowd(ChildContext<Void> child, Accounts.Env env) {
            super(null, child, env);
        }

    }

    record Unreadable(long value) {

        @Override
        public long value() {
            throw new IllegalStateException("not loaded");
        }

    }

    interface ReplyApi {

        Unreadable plain();

        Unreadable withSql();

        long count();

    }

    @HubProcess(value = "reply", idleTimeout = "1h")
    static class Replier implements ReplyApi {

        private final State<Long> count;

        private final JdbcTemplate jdbc;

        private final String id;

        Replier(State<Long> count, JdbcTemplate jdbc, ChildContext<Void> child) {
            this.count = count;
            this.jdbc = jdbc;
            this.id = child.entityId();
        }

        @Override
        public Unreadable plain() {
            this.count.set(1L);
            return new Unreadable(1);
        }

        @Override
        @Transactional
        public Unreadable withSql() {
            this.jdbc.update("insert into ledger values (?, 1)", this.id);
            return plain();
        }

        @Override
        public long count() {
            return this.count.orElse(0L);
        }

    }

    @Transactional
    @HubProcess("transactional-run")
    static class TransactionalRun implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    @Transactional
    @HubProcess("exempt-run")
    static class ExemptRun implements ChildProcess<Void> {

        @Override
        @Transactional(propagation = Propagation.NEVER)
        public void run(ChildContext<Void> child) {
        }

    }

    interface CardApi {

        void checkPin(String pin);

    }

    @HubEntity("card-without-state")
    static class CardWithoutState implements CardApi {

        @Override
        @Transactional(noRollbackFor = IllegalArgumentException.class)
        public void checkPin(String pin) {
        }

    }

    @HubEntity("card")
    static class Card extends CardWithoutState {

        final State<Integer> attempts;

        Card(State<Integer> attempts) {
            this.attempts = attempts;
        }

    }

    @EnableAutoConfiguration
    static class Empty {

    }

    @Import({ Crowd.class, Replier.class })
    static class Application {

    }

}
