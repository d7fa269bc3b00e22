package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildCallException;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.HubScheduled;
import io.processhub.MessagePostponedException;
import io.processhub.StateLostEvent;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Account;
import io.processhub.internal.execution.transaction.Accounts.Entries;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.MariaDbServer;
import io.processhub.support.PgBouncer;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestDatabase;
import io.processhub.test.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** The database is the truth, also when it goes back or its host vanishes. */
@Tag("database")
@Tag("transactions")
@Tag("messages")
@Tag("watches")
@Tag("schedules")
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class DatabaseFailoverClusterTest {

    /** Has the same effect as the role's timeout that the manual recommends. */
    private static final String IDLE_TIMEOUT = "&options=-c%20idle_in_transaction_session_timeout=30s";

    private static final String TIME_LIMIT = "processhub.durability.time-limit=3s";

    private static final String POOL = "spring.datasource.hikari.maximum-pool-size=8";

    private static final String VALIDATION = "spring.datasource.hikari.validation-timeout=500";

    /** The statement of the manual. */
    private static final String REPAIR = "select setval(pg_get_serial_sequence('PROCESSHUB_MESSAGE', 'seq'), max(seq)) from PROCESSHUB_MESSAGE;";

    private static final String CLOSING = "Closing its connection";

    @Tag("long")
    @Test
    void failoverToALaggingReplicaLosesWholeCommits() throws Throwable {
        try (PostgresServer primary = PostgresServer.startOrSkip();
                PostgresServer replica = primary.startReplica(false);
                DatabaseEndpoint endpoint = new DatabaseEndpoint(primary.url());
                AccountCluster cluster = new AccountCluster(endpoint.url(),
                        "processhub.partition-tolerance.strategy=database")) {
            assertWholeCommitsAreLost(cluster, () -> replica.stopReplicating(primary), () -> {
                primary.kill();
                replica.promote();
                endpoint.switchTo(replica.url());
            });
        }
    }

    @Test
    void restoreOfPostgresLosesWholeCommits() throws Throwable {
        try (PostgresServer server = PostgresServer.startOrSkip();
                AccountCluster cluster = new AccountCluster(server.url())) {
            assertWholeCommitsAreLost(cluster, server::backUp, server::restore);
            // A loss is also reported if no child is left to notice it.
            server.backUp();
            Handle passivated = cluster.create("durable");
            book(passivated, 1);
            cluster.hub().stop(passivated.id()).join();
            Queue<StateLostEvent> losses = cluster.recordLosses();
            server.restore();
            await().until(() -> !losses.isEmpty());

            // A backup can undo a stop, even if nothing else was written.
            Handle stopped = cluster.create("ordinary");
            book(stopped, 1);
            server.backUp();
            cluster.hub().stop(stopped.id()).join().orThrow();
            server.restore();
            await().ignoreExceptions().untilAsserted(() -> assertThat(stopped.call().amounts()).containsExactly(1L));
        }
    }

    @Test
    void lostDeletionIsReportedAndReadOnlyConnectionsAreReplaced() throws Throwable {
        try (PostgresServer server = PostgresServer.startOrSkip();
                AccountCluster cluster = new AccountCluster(server.url(),
                        "spring.datasource.hikari.maximum-pool-size=1")) {
            Queue<StateLostEvent> losses = cluster.recordLosses();
            Handle account = cluster.create("durable");
            book(account, 1);
            server.backUp();
            account.delete();
            await().until(() -> cluster.jdbc().queryForList("select epoch from PROCESSHUB_ENTITY").isEmpty());
            assertThat(losses).isEmpty();
            server.restore();
            await().until(() -> !losses.isEmpty());

            account.call().plain(script((a) -> a.jdbc().execute("set default_transaction_read_only = on")));
            book(account, 2);
            account.assertBooked(1L, 2L);
        }
    }

    @Tag("long")
    @Test
    void mariaDbIsRestoredAndLosesConnections() throws Throwable {
        try (MariaDbServer server = MariaDbServer.startOrSkip();
                DatabaseEndpoint endpoint = new DatabaseEndpoint(server.url());
                AccountCluster cluster = new AccountCluster(endpoint.url(), TIME_LIMIT, VALIDATION)) {
            assertWholeCommitsAreLost(cluster, server::backUp, server::restore);
            assertDeadConnectionsEnd(cluster, "sleep", endpoint, () -> endpoint.switchTo(server.url()));
        }
    }

    @Tag("long")
    @Test
    void transactionsEndWhenTheirHostVanishesButNotWhileTheyWaitForAPartner(CapturedOutput output) throws Throwable {
        try (PostgresServer primary = PostgresServer.startOrSkip();
                PostgresServer replica = primary.startReplica(true);
                DatabaseEndpoint endpoint = new DatabaseEndpoint(primary.url());
                AccountCluster cluster = new AccountCluster(endpoint.url() + IDLE_TIMEOUT,
                        List.of(Accounts.class, Job.class), TIME_LIMIT, POOL, VALIDATION)) {
            assertSlowPartnersAreAwaited(cluster);
            assertThat(output).doesNotContain(CLOSING);

            assertDeadConnectionsEnd(cluster, "pg_sleep", endpoint, () -> {
                replica.promote();
                endpoint.switchTo(replica.url());
            });
            assertThat(output).contains("after a failover or restart. " + CLOSING);
        }
    }

    @Test
    @Tag("long")
    void slowPartnersAreAwaitedWithoutAnIdleTimeoutAndOnOtherDatabases() throws Exception {
        try (TestDatabase postgres = TestDatabase.postgres();
                TestDatabase mariaDb = TestDatabase.mariaDb();
                TestDatabase mySql = TestDatabase.mySql()) {
            for (String url : List.of(postgres.url(), mariaDb.url(), mySql.url())) {
                try (AccountCluster cluster = new AccountCluster(url, List.of(Accounts.class, Job.class), TIME_LIMIT,
                        POOL)) {
                    assertSlowPartnersAreAwaited(cluster);
                }
            }
        }
    }

    /**
     * PgBouncer gives the driver a random session ID, which the hub does not find on the
     * server.
     */
    @Test
    @Tag("long")
    void slowPartnersAreAwaitedIfOnlyTheApplicationUsesPgBouncer() throws Exception {
        try (PostgresServer server = PostgresServer.startOrSkip();
                PgBouncer proxy = PgBouncer.startOrSkip(server, 20);
                AccountCluster cluster = new AccountCluster(proxy.url("app"),
                        List.of(Accounts.class, Job.class, ManagedDatabaseClusterTest.HubPool.class), TIME_LIMIT, POOL,
                        "test.hub-database=" + server.url())) {
            assertSlowPartnersAreAwaited(cluster);
        }
    }

    /** The server is healthy, and has a session that is not in a transaction. */
    @Tag("long")
    @Test
    void transactionEndsIfOnlyItsConnectionIsLost(CapturedOutput output) throws Exception {
        try (TestDatabase server = TestDatabase.postgres();
                DatabaseEndpoint network = new DatabaseEndpoint(server.url());
                AccountCluster cluster = new AccountCluster(server.url(), TIME_LIMIT);
                SingleConnectionDataSource own = new SingleConnectionDataSource(network.url() + IDLE_TIMEOUT, true)) {
            TransactionTemplate transaction = new TransactionTemplate(new JdbcTransactionManager(own));
            Handle account = cluster.create("durable");
            account.call().plain(script((a) -> transaction.executeWithoutResult((_) -> a.add(1))));

            assertThatThrownBy(() -> account.call().plain(script((a) -> transaction.executeWithoutResult((_) -> {
                a.add(2);
                network.vanish();
                new JdbcTemplate(own).execute("select 1");
            })))).isInstanceOfSatisfying(ChildCallException.class,
                    (ex) -> assertThat(ex.reason()).isNotEqualTo(ChildCallException.Reason.TIMED_OUT));
            assertThat(output).contains(CLOSING).doesNotContain("after a failover");
        }
    }

    private static void assertSlowPartnersAreAwaited(AccountCluster cluster) {
        // The hub learns the idle timeout of each connection from its first transaction.
        callPartner(cluster, Duration.ofSeconds(1), 1);
        // This is longer than the hub needs to abort a dead connection.
        callPartner(cluster, Duration.ofSeconds(7), 2);
    }

    /**
     * Wait in each phase of a call's transaction, in a message and in a scheduled run.
     */
    private static void callPartner(AccountCluster cluster, Duration latency, long amount) {
        AtomicInteger requests = new AtomicInteger();
        Runnable partner = () -> {
            requests.incrementAndGet();
            await().during(latency).until(() -> true);
        };
        String waitFirst = script((a) -> {
            partner.run();
            a.book(amount);
        });
        String waitLater = script((a) -> {
            a.jdbc().execute("select 1");
            partner.run();
            a.book(amount);
        });
        String waitLast = script((a) -> {
            a.book(amount);
            partner.run();
        });
        String lazily = script((a) -> {
            DataSource lazy = new LazyConnectionDataSourceProxy(Objects.requireNonNull(a.jdbc().getDataSource()));
            new TransactionTemplate(new JdbcTransactionManager(lazy)).executeWithoutResult((_) -> {
                a.add(amount);
                new JdbcTemplate(lazy).update("insert into ledger values (?, ?)", (insert) -> {
                    partner.run();
                    insert.setString(1, a.child().key().value());
                    insert.setLong(2, amount);
                });
            });
        });
        Job.work.set((jdbc) -> {
            partner.run();
            jdbc.update("insert into ledger values ('schedule', ?)", amount);
        });
        cluster.advanceUntil(() -> requests.get() == 1);
        cluster.hub()
            .send(HubMessage.toChild(Account.class, cluster.create("durable").id(), (a) -> a.transactional(waitFirst)));
        Stream
            .<Callable<Long>>of(() -> cluster.create("durable").call().transactional(waitFirst),
                    () -> cluster.create("durable").call().transactional(waitLater),
                    () -> cluster.create("durable").call().transactional(waitLast),
                    () -> cluster.create("durable").call().plain(lazily))
            .forEach((call) -> Thread.startVirtualThread(new FutureTask<>(call)));

        await().untilAsserted(() -> assertThat(
                cluster.jdbc().queryForList("select child from ledger where amount = ?", String.class, amount))
            .hasSize(6));
        assertThat(requests).hasValue(6);
    }

    /**
     * The members keep running, with everything that they remember about the database. An
     * upgrade leads from the system's version to the one under test.
     */
    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = { "restore", "switchover", "pg_upgrade", "dump and restore", "logical replication" })
    void maintenanceLosesAndDelaysNothing(String method, CapturedOutput output) throws Exception {
        try (PostgresServer source = PostgresServer.startSystemVersionOrSkip();
                PostgresServer target = switch (method) {
                    case "restore" -> source;
                    case "switchover" -> source.startReplica(false);
                    default -> PostgresServer.startOrSkip();
                };
                DatabaseEndpoint endpoint = new DatabaseEndpoint(source.url());
                AccountCluster cluster = new AccountCluster(endpoint.url() + IDLE_TIMEOUT,
                        "processhub.partition-tolerance.strategy=database")) {
            Queue<StateLostEvent> losses = cluster.recordLosses();
            cluster.jdbc().execute("alter table PROCESSHUB_MESSAGE alter seq restart with 1000000");
            Handle account = cluster.create("durable");
            Handle receiver = cluster.create("durable");
            String repeated = script((a) -> a.book(1));
            account.keyed("repeated").transactional(repeated);
            book(account, 2);
            cluster.hub().send(receiver.message((a) -> a.add(-1)).after(Duration.ofHours(1)));
            behindSnapshot(cluster, source, () -> deliverSingly(cluster, receiver));
            // The members begin to start the remaining ranges.
            List<Handle> empty = Stream.generate(() -> cluster.create("durable")).limit(160).toList();
            empty.forEach((other) -> other.call().amounts());

            endpoint.switchTo("jdbc:postgresql://127.0.0.1:" + FreePorts.first(1));
            new JdbcTemplate(source.database()).execute("select pg_terminate_backend(pid) from pg_stat_activity"
                    + " where backend_type = 'client backend' and pid <> pg_backend_pid()");
            switch (method) {
                case "restore" -> {
                    source.backUp();
                    source.restore();
                }
                case "switchover" -> {
                    source.shutDown();
                    target.promote();
                }
                case "pg_upgrade" -> target.upgradeFrom(source);
                case "dump and restore" -> target.restoreDumpOf(source);
                default -> target.subscribeTo(source);
            }
            endpoint.switchTo(target.url());

            book(account, 3);
            assertThat(account.keyed("repeated").transactional(repeated)).isOne();
            empty.subList(150, 160).forEach((other) -> book(other, 1));
            behindSnapshot(cluster, target, () -> {
                cluster.clock().advance(Duration.ofHours(1));
                await().until(() -> receiver.call().amounts().contains(-1L));
                deliverSingly(cluster, receiver);
            });
            // Logical replication copies no sequences.
            assertThat(output.getAll().contains(REPAIR)).isEqualTo(method.equals("logical replication"));
            cluster.jdbc().execute(REPAIR);
            account.assertBooked(1L, 2L, 3L);
            await().until(() -> EntityRanges.allOf("durable")
                .stream()
                .allMatch((range) -> cluster.bean(LocalHub.class).ownership().registry().find(range).isPresent()));
            assertThat(losses).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void messageThatIsPostponedAfterACommitKeepsItsPlaceBehindASnapshot() {
        try (PostgresServer server = PostgresServer.startOrSkip();
                AccountCluster cluster = new AccountCluster(server.url())) {
            behindSnapshot(cluster, server, () -> {
                Handle to = cluster.create("durable");
                AtomicInteger runs = new AtomicInteger();
                cluster.hub().send(to.message((a) -> {
                    a.transaction(Propagation.REQUIRED, (_) -> a.insert(runs.incrementAndGet()));
                    if (runs.get() == 1) {
                        // Each count can raise the floor beyond this message.
                        await().during(Duration.ofSeconds(10))
                            .untilAsserted(() -> cluster.kit()
                                .members()
                                .forEach((member) -> member.bean(LocalHub.class)
                                    .messages()
                                    .requireDatabase()
                                    .messages()
                                    .countDue(a.child().key(), cluster.clock().millis(), 1)));
                        throw new MessagePostponedException(Duration.ofSeconds(1));
                    }
                }));
                cluster.hub().send(to.message((a) -> a.insert(10L * runs.get())));
                cluster.advanceUntil(() -> to.inbox().isEmpty());
                assertThat(to.rows()).containsExactly(1L, 2L, 20L);
            });
        }
    }

    private static void behindSnapshot(AccountCluster cluster, PostgresServer server, Runnable action) {
        try (SingleConnectionDataSource backup = new SingleConnectionDataSource(server.url(), true)) {
            new JdbcTemplate(backup).execute("begin isolation level repeatable read; select 1");
            for (TestMember member : cluster.kit().members()) {
                MessageStore messages = member.bean(LocalHub.class).messages().requireDatabase().messages();
                await().atMost(Duration.ofMinutes(2)).until(() -> messages.longSnapshot() != null);
            }
            action.run();
        }
    }

    /** Deliver messages while the floors rise, each sooner than a floor expires. */
    private static void deliverSingly(AccountCluster cluster, Handle receiver) {
        await().during(Duration.ofSeconds(4)).untilAsserted(() -> {
            CompletableFuture<Boolean> delivered = new CompletableFuture<>();
            cluster.hub().send(receiver.message((_) -> {
                // The next read then finds an empty inbox, and is due to raise its floor.
                await().during(Duration.ofMillis(600)).until(() -> true);
                delivered.complete(true);
            }));
            delivered.get(20, TimeUnit.SECONDS);
        });
    }

    private static void book(Handle account, long amount) {
        String booking = script((a) -> a.book(amount));
        await().ignoreExceptions().until(() -> account.keyed("b" + amount).transactional(booking) > 0);
    }

    private static void assertWholeCommitsAreLost(AccountCluster cluster, Executable mark, Executable goBack)
            throws Throwable {
        Queue<StateLostEvent> losses = cluster.recordLosses();
        List<Handle> written = List.of(cluster.create("durable"), cluster.create("ordinary"));
        Handle read = cluster.create("durable");
        Handle receiver = cluster.create("durable");
        Handle stopped = cluster.create("ordinary");
        Handle restarted = cluster.create("ordinary");
        List<Handle> all = Stream.concat(written.stream(), Stream.of(read, receiver, stopped, restarted)).toList();
        all.forEach((account) -> book(account, 1));
        cluster.hub().send(receiver.message((a) -> a.add(7)).after(Duration.ofSeconds(1)));
        AtomicReference<List<Long>> watched = new AtomicReference<>();
        cluster.hub().watch(read.id(), Entries.class, (state) -> watched.set(state.orElse(Entries.NONE).amounts()));
        mark.execute();
        all.forEach((account) -> book(account, 2));
        cluster.clock().advance(Duration.ofSeconds(1));
        receiver.awaitState(1L, 2L, 7L);
        Handle started = cluster.create("ordinary");
        book(started, 2);
        cluster.hub().stop(stopped.id()).join().orThrow();
        cluster.hub().stop(restarted.id()).join().orThrow();
        cluster.hub().start(ChildSpec.of(restarted.id(), "ordinary", null)).join().orThrow();
        book(restarted, 4);
        await().untilAsserted(() -> assertThat(watched.get()).containsExactly(1L, 2L));
        long epoch = epochOf(read);
        assertThat(losses).isEmpty();
        goBack.execute();
        for (Handle account : written) {
            book(account, 3);
            assertThat(account.call().amounts()).containsExactly(1L, 3L);
            // The key was lost with its commit.
            book(account, 2);
            // The application's pool can still hold a connection to the former primary.
            List<Long> rows = await().ignoreExceptions().until(account::rows, Objects::nonNull);
            assertThat(account.call().amounts()).containsExactly(1L, 3L, 2L).hasSameElementsAs(rows);
        }
        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(read.call().amounts()).isEqualTo(watched.get()).containsExactly(1L);
            assertThat(receiver.call().amounts()).containsExactly(1L, 7L);
            assertThat(started.call().amounts()).isEmpty();
            assertThat(cluster.jdbc()
                .queryForList("select child_key from PROCESSHUB_CHILD where removed_at = 0", String.class))
                .contains(started.id());
            for (Handle revived : List.of(stopped, restarted)) {
                assertThat(revived.call().amounts()).isEqualTo(revived.rows()).containsExactly(1L);
                assertThat(cluster.jdbc()
                    .queryForList("select epoch from PROCESSHUB_ENTITY where child_key like ?", "%/" + revived.id()))
                    .hasSize(1);
            }
        });
        assertThat(epochOf(read)).isGreaterThan(epoch);
        await().untilAsserted(() -> assertThat(losses).as("one report by each member that shows the loss in its health")
            .isNotEmpty()
            .hasSameSizeAs(cluster.kit()
                .members()
                .stream()
                .filter((member) -> HubHealthIndicator.detailsOf(member.bean(LocalHub.class))
                    .toString()
                    .contains("lost confirmed commits"))
                .toList()));
    }

    private static long epochOf(Handle account) throws Refused {
        AtomicLong epoch = new AtomicLong();
        account.call().plain(script((a) -> epoch.set(a.child().epoch())));
        return epoch.get();
    }

    private static void assertDeadConnectionsEnd(AccountCluster cluster, String sleep, DatabaseEndpoint endpoint,
            Executable takeOver) throws Throwable {
        Queue<StateLostEvent> losses = cluster.recordLosses();
        List<Handle> accounts = Stream.generate(() -> cluster.create("durable")).limit(4).toList();
        accounts.forEach((account) -> book(account, 1));
        // A statement may take longer than all of the hub's timeouts.
        accounts.getFirst().call().transactional(script((a) -> a.jdbc().execute("select " + sleep + "(7)")));
        CountDownLatch executing = new CountDownLatch(accounts.size());
        accounts.forEach((account) -> Thread
            .startVirtualThread(new FutureTask<>(() -> account.call().transactional(script((a) -> {
                a.book(2);
                executing.countDown();
                while (true) {
                    a.jdbc().execute("select " + sleep + "(1)");
                }
            })))));
        await().until(() -> executing.getCount() == 0);
        endpoint.vanish();
        takeOver.execute();
        for (Handle account : accounts) {
            book(account, 3);
            assertThat(account.call().amounts()).containsExactly(1L, 3L);
        }
        assertThat(losses).isEmpty();
    }

    static class Job {

        static final AtomicReference<@Nullable Consumer<JdbcTemplate>> work = new AtomicReference<>();

        private final JdbcTemplate jdbc;

        Job(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        @HubScheduled(name = "job", fixedDelay = "1s")
        public void run() {
            Optional.ofNullable(work.getAndSet(null)).ifPresent((next) -> next.accept(this.jdbc));
        }

    }

}
