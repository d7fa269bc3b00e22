package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.ProcessHubException;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcEntityStore;
import io.processhub.internal.storage.jdbc.TestEntityStores;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Counts what transactions send to PostgreSQL, and checks that they remain protected. */
@Tag("transactions")
@Tag("database")
@Tag("extended")
class TransactionCostClusterTest {

    private static final String OBSERVED = CountingSockets.PARAMETERS;

    /** Enough for the hub to leave its idle limit on a connection. */
    private static final int CALLS = 20;

    private static PostgresServer server;

    private static JdbcTemplate admin;

    private static AccountCluster limited;

    @BeforeAll
    static void start() {
        server = PostgresServer.startOrSkip();
        admin = new JdbcTemplate(server.database());
        admin.execute(
                "create role limited login superuser; alter role limited set idle_in_transaction_session_timeout = '2s'");
        limited = new AccountCluster(server.url().replace("user=test", "user=limited") + OBSERVED,
                "processhub.durability.time-limit=3s");
    }

    @AfterAll
    static void stop() {
        try (PostgresServer _ = server; AccountCluster _ = limited) {
            limited = null;
        }
    }

    /**
     * Return the least of several counts, because the pool validates idle connections.
     */
    private static int roundTrips(Handle account) throws Refused {
        return roundTrips(account, (_) -> {
        });
    }

    private static int roundTrips(Handle account, Consumer<Accounts.Bean> more) throws Refused {
        AtomicInteger least = new AtomicInteger(Integer.MAX_VALUE);
        for (long amount : LongStream.range(0, CALLS).toArray()) {
            account.call().plain(script((a) -> {
                int before = CountingSockets.requests();
                a.transaction(Propagation.REQUIRED, (_) -> {
                    a.book(amount);
                    more.accept(a);
                });
                least.accumulateAndGet(CountingSockets.requests() - before, Math::min);
            }));
        }
        assertThat(account.rows()).hasSize(CALLS).isEqualTo(account.call().amounts());
        return least.get();
    }

    @Test
    void idleTimeoutOfTheRoleSavesARoundTripAndStillReleasesLocks() throws Refused {
        Handle account = limited.create("durable");
        assertThat(roundTrips(account)).isEqualTo(2);
        assertThatThrownBy(() -> account.call().transactional(script((a) -> {
            a.book(100);
            // This statement waits for the lock on the uncommitted row.
            CompletableFuture
                .runAsync(() -> admin.update("insert into ledger values (?, 100)", account.id()),
                        Thread::startVirtualThread)
                .join();
        }))).hasMessageContaining("2000 ms (PostgreSQL's idle_in_transaction_session_timeout)");
        await().ignoreExceptions().untilAsserted(() -> assertThat(account.call().amounts()).hasSize(CALLS));
    }

    @Test
    void messagesShareTheRoundTripOfTheCommit() throws Refused {
        Handle receiver = limited.create("durable");
        HubMessage later = receiver.message((a) -> a.add(1)).after(Duration.ofDays(1));
        assertThat(roundTrips(limited.create("durable"), (a) -> a.hub().send(later))).isEqualTo(2);
        assertThat(receiver.inbox()).hasSize(CALLS);
    }

    @Test
    void keyAndDeliveredMessageShareTheRoundTripOfTheCommit() throws Refused {
        Handle account = limited.create("durable");
        BlockingQueue<Integer> trips = new LinkedBlockingQueue<>();
        String booking = script((a) -> {
            a.book(a.amounts().size());
            int before = CountingSockets.requests();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    trips.add(CountingSockets.requests() - before);
                }
            });
        });
        account.keyed("key").transactional(booking);
        limited.hub().send(HubMessage.toChild(Accounts.Account.class, account.id(), (a) -> a.transactional(booking)));
        await().until(() -> trips.size() == 2);
        assertThat(trips).containsExactly(1, 1);
        assertThat(account.inbox()).isEmpty();
        account.keyed("key").transactional(booking);
        account.assertBooked(0L, 1L);
    }

    @Test
    void idleTimeoutInTheUrlSavesARoundTrip() throws Refused {
        admin.execute("create database options");
        try (AccountCluster cluster = new AccountCluster(server.url().replace("/postgres", "/options") + OBSERVED
                + "&options=-c%20idle_in_transaction_session_timeout=30s")) {
            assertThat(roundTrips(cluster.create("durable"))).isEqualTo(2);
        }
    }

    @Test
    void defaultsNeedTwoRoundTripsAndStillReleaseLocks() throws Refused {
        admin.execute("create database other");
        try (AccountCluster cluster = new AccountCluster(server.url().replace("/postgres", "/other") + OBSERVED,
                "processhub.durability.transaction-idle-timeout=2s")) {
            Handle account = cluster.create("durable");
            assertThat(roundTrips(account)).isEqualTo(2);
            String stalling = script((a) -> {
                a.book(100);
                // This statement waits for the lock on the uncommitted row.
                CompletableFuture
                    .runAsync(() -> cluster.jdbc().update("insert into ledger values (?, 100)", account.id()),
                            Thread::startVirtualThread)
                    .join();
            });
            assertThatThrownBy(() -> account.call().transactional(stalling))
                .hasMessageContaining("2000 ms (processhub.durability.transaction-idle-timeout)");
            await().ignoreExceptions().untilAsserted(() -> assertThat(account.call().amounts()).hasSize(CALLS));
        }
    }

    @Test
    void idleTimeoutThatIsOnlySetForASessionSavesNothing() throws Refused {
        admin.execute("create database session");
        try (AccountCluster cluster = new AccountCluster(server.url().replace("/postgres", "/session") + OBSERVED,
                "spring.datasource.hikari.connection-init-sql=set idle_in_transaction_session_timeout = 9000")) {
            assertThat(roundTrips(cluster.create("durable"))).isEqualTo(4);
        }
    }

    private static long call(Handle account, String key, boolean transactional, String script) throws Refused {
        return transactional ? account.keyed(key).transactional(script) : account.keyed(key).plain(script);
    }

    /** The hub retries such a call, which would repeat its external effects. */
    @Test
    void keyedCallIsNotExecutedWhileItsKeyCannotBeLookedUp() throws Exception {
        Handle account = limited.create("durable");
        for (int i = 0; i < 30; i++) {
            account.keyed("earlier-" + i).plain(script((a) -> a.add(0)));
        }
        AtomicInteger charges = new AtomicInteger();
        String charging = script((a) -> {
            charges.incrementAndGet();
            a.add(1);
        });
        Accounts.Account impatient = limited.hub()
            .entity(Accounts.Account.class, account.entityId(),
                    CallOptions.idempotent("charge").withEntityType("durable").withTimeout(Duration.ofSeconds(1)));

        admin.execute("alter table PROCESSHUB_KEY rename column reply to unavailable");
        try {
            assertThatThrownBy(() -> impatient.plain(charging)).isInstanceOf(ChildCallException.class);
            assertThat(charges).hasValue(0);
        }
        finally {
            admin.execute("alter table PROCESSHUB_KEY rename column unavailable to reply");
        }

        assertThat(account.keyed("charge").plain(charging)).isOne();
        assertThat(charges).hasValue(1);
    }

    /**
     * Copy an entity's data, and return an action that restores it. That is quick enough
     * for the next call to arrive before the hub notices it, unlike with a real backup.
     */
    private static Runnable backUp(Handle account) {
        StringBuilder restore = new StringBuilder();
        for (String rows : List.of("PROCESSHUB_ENTITY where child_key = '" + account.id() + "'", "PROCESSHUB_KEY")) {
            String copy = "copy_" + UUID.randomUUID().toString().replace("-", "");
            admin.execute("create table " + copy + " as select * from " + rows);
            restore.append("delete from %s; insert into %s table %s; ".formatted(rows, rows.split(" ", 2)[0], copy));
        }
        return () -> admin.execute("do $$ begin " + restore + "end $$");
    }

    @ParameterizedTest
    @CsvSource({ "earlier, plain", "earlier, transactional", "earlier, throwing", "later, plain",
            "later, transactional", "later, throwing" })
    void keyThatARestoreBringsBackGetsItsFirstReplyAndCommitsNothing(String backup, String repetition) throws Refused {
        boolean transactional = repetition.equals("transactional");
        Handle account = limited.create("durable");
        account.call().plain(script((a) -> a.add(100)));
        Runnable loseKey = backup.equals("earlier") ? account::delete : backUp(account);
        AtomicLong amount = new AtomicLong(1);
        String booking = script((a) -> {
            if (amount.get() > 1 && repetition.equals("throwing")) {
                throw new IllegalStateException("Already booked");
            }
            a.add(amount.get());
            if (transactional) {
                a.insert(amount.get());
            }
        });
        assertThat(call(account, "repeated", transactional, booking)).isEqualTo(101);
        Runnable restoreKey = backUp(account);
        loseKey.run();
        call(account, "other", transactional, script((a) -> a.add(0)));
        amount.set(2);

        restoreKey.run();

        assertThat(call(account, "repeated", transactional, booking)).isEqualTo(101);
        account.awaitState(100L, 1L);
        assertThat(account.rows()).doesNotContain(2L);
    }

    @ParameterizedTest
    @CsvSource({ "false", "true" })
    void keyedCallDeletesItsEntityOnce(boolean transactional) throws Refused {
        Handle account = limited.create("durable");
        CallOptions options = CallOptions.defaults().withEntityType("durable");
        AtomicInteger runs = new AtomicInteger();
        call(account, "k", transactional, script((a) -> {
            runs.incrementAndGet();
            a.hub().deleteEntity(Accounts.Account.class, account.entityId(), options).join();
        }));
        assertThat(runs).hasValue(1);
        account.awaitState();
    }

    @Test
    void transactionDoesNotRecreateARemovedRow() throws Refused {
        for (Accounts.Script work : List.<Accounts.Script>of((a) -> a.book(2), (a) -> a.insert(2))) {
            Handle account = limited.create("durable");
            account.call().transactional(script((a) -> a.book(1)));
            AtomicBoolean first = new AtomicBoolean(true);
            assertThatThrownBy(() -> account.call().transactional(script((a) -> {
                if (!first.getAndSet(false)) {
                    throw new IllegalStateException("Repeated by the next instance");
                }
                admin.update("delete from PROCESSHUB_ENTITY where child_key = ?", account.id());
                work.run(a);
            }))).isInstanceOf(ProcessHubException.class);
            assertThat(account.rows()).containsExactly(1L);
            assertThat(admin.queryForList(
                    "select 1 from PROCESSHUB_ENTITY where child_key = ? and (epoch = 0 or content is not null)",
                    account.id()))
                .isEmpty();
        }
    }

    @Test
    void epochOfANewRowWaitsForTheStandby() {
        try (PostgresServer own = PostgresServer.startOrSkip()) {
            DurableTables tables = new DurableTables(DurableTables.PREFIX);
            tables.create(own.database());
            JdbcEntityStore store = TestEntityStores.of(own.database(), tables, "hub", TestApplications.LONG);
            JdbcTemplate jdbc = new JdbcTemplate(own.database());
            jdbc.execute("alter system set synchronous_standby_names = 'absent'");
            jdbc.execute("alter system set synchronous_commit = on");
            jdbc.execute("select pg_reload_conf()");
            await().until(() -> jdbc.queryForObject("show synchronous_standby_names", String.class).equals("absent"));

            CompletableFuture<?> raised = CompletableFuture
                .runAsync(() -> store.raiseEpochs(Map.of(ChildKey.of("a"), 1L), 1), Thread::startVirtualThread);
            await().until(
                    () -> !jdbc.queryForList("select 1 from pg_stat_activity where wait_event = 'SyncRep'").isEmpty());
            jdbc.execute("alter system reset synchronous_standby_names");
            jdbc.execute("select pg_reload_conf()");
            raised.join();
        }
    }

}
