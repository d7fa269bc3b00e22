package io.processhub.internal.transaction;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

import javax.net.SocketFactory;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.ProcessHubException;
import io.processhub.durability.DurableTables;
import io.processhub.internal.store.jdbc.JdbcEntityStore;
import io.processhub.internal.transaction.AccountCluster.Handle;
import io.processhub.internal.transaction.Accounts.Refused;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;

import static io.processhub.internal.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Counts what transactions send to PostgreSQL, and checks that they remain protected. */
@Tag("extended")
class TransactionCostClusterTest {

    private static final String OBSERVED = "&prepareThreshold=0&socketFactory=" + Sockets.class.getName();

    private static final ThreadLocal<Integer> requests = ThreadLocal.withInitial(() -> 0);

    private static final AtomicInteger keyRequests = new AtomicInteger();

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
                List.of(Accounts.class, Tally.class), "processhub.durability.time-limit=3s");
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
        AtomicInteger least = new AtomicInteger(Integer.MAX_VALUE);
        for (long amount : LongStream.range(0, 20).toArray()) {
            account.call().plain(script((a) -> {
                int before = requests.get();
                a.transaction(Propagation.REQUIRED, (_) -> a.book(amount));
                least.accumulateAndGet(requests.get() - before, Math::min);
            }));
        }
        assertThat(account.rows()).hasSize(20).isEqualTo(account.call().amounts());
        return least.get();
    }

    @Test
    void idleTimeoutOfTheRoleSavesARoundTripAndStillReleasesLocks() throws Refused {
        Handle account = limited.create("durable");
        assertThat(roundTrips(account)).isEqualTo(3);
        assertThatThrownBy(() -> account.call().transactional(script((a) -> {
            a.book(100);
            // This statement waits for the lock on the uncommitted row.
            CompletableFuture
                .runAsync(() -> admin.update("insert into ledger values (?, 100)", account.id()),
                        Thread::startVirtualThread)
                .join();
        }))).hasMessageContaining("2000 ms (PostgreSQL's idle_in_transaction_session_timeout)");
        await().ignoreExceptions().untilAsserted(() -> assertThat(account.call().amounts()).hasSize(20));
    }

    @Test
    void idleTimeoutThatIsTooLongOrOnlySetForASessionSavesNothing() throws Refused {
        admin.execute("create database other");
        String url = server.url().replace("/postgres", "/other") + OBSERVED;
        try (AccountCluster cluster = new AccountCluster(
                url + "&options=-c%20idle_in_transaction_session_timeout=24h")) {
            assertThat(roundTrips(cluster.create("durable"))).isEqualTo(4);
        }
        try (AccountCluster cluster = new AccountCluster(url,
                "spring.datasource.hikari.connection-init-sql=set idle_in_transaction_session_timeout = 9000")) {
            assertThat(roundTrips(cluster.create("durable"))).isGreaterThan(3);
        }
    }

    private static long call(Handle account, String key, boolean transactional, String script) throws Refused {
        return transactional ? account.keyed(key).transactional(script) : account.keyed(key).plain(script);
    }

    /** Return how many round trips read or write keys during a call with a new one. */
    private static int keyRoundTrips(Handle account, boolean transactional) throws Refused {
        int before = keyRequests.get();
        call(account, UUID.randomUUID().toString(), transactional, script((a) -> a.add(0)));
        return keyRequests.get() - before;
    }

    private static void awaitCallWithoutLookup(Handle account, boolean transactional) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> keyRoundTrips(account, transactional) == 1);
    }

    @ParameterizedTest
    @CsvSource({ "durable, false", "durable, true", "ordinary, true" })
    void newKeyAddsNoRoundTripAndStoredKeyIsStillFound(String type, boolean transactional) throws Refused {
        Handle account = limited.create(type);
        assertThat(keyRoundTrips(account, transactional)).isGreaterThan(1);
        String adding = script((a) -> a.add(1));
        for (int round = 1; round <= 2; round++) {
            awaitCallWithoutLookup(account, transactional);
            // The second instance receives the first one's keys again, and new ones.
            for (long key = 1; key <= 5L * round; key++) {
                assertThat(call(account, "k" + key, transactional, adding)).isEqualTo(key);
            }
            assertThat(call(account, "k1", transactional, adding)).isOne();
            account.move();
        }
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
        awaitCallWithoutLookup(account, transactional);
        amount.set(2);

        restoreKey.run();

        assertThat(call(account, "repeated", transactional, booking)).isEqualTo(101);
        account.awaitState(100L, 1L);
        assertThat(account.rows()).doesNotContain(2L);
    }

    @Test
    void failureWithoutALookupReachesTheCallerAndLeavesTheKeyUnused() throws Refused {
        Handle account = limited.create("durable");
        awaitCallWithoutLookup(account, false);
        AtomicBoolean first = new AtomicBoolean(true);
        String failingOnce = script((a) -> {
            if (first.getAndSet(false)) {
                throw new IllegalStateException("Not yet");
            }
            a.add(1);
        });
        assertThatThrownBy(() -> account.keyed("k").plain(failingOnce)).hasMessageContaining("Not yet");
        assertThat(account.keyed("k").plain(failingOnce)).isOne();
        awaitCallWithoutLookup(account, false);
    }

    @Test
    void childKeepsRunningIfItsNewKeyCannotBeChecked() throws Exception {
        Handle account = limited.create("durable");
        awaitCallWithoutLookup(account, false);
        List<Accounts.Bean> attempts = new CopyOnWriteArrayList<>();
        String writingNothing = script((a) -> {
            if (attempts.isEmpty()) {
                admin.execute("alter table PROCESSHUB_ENTITY rename column version to unreadable");
            }
            attempts.add(a);
            throw new IllegalStateException("Not yet");
        });
        FutureTask<Long> reply = new FutureTask<>(() -> account.keyed("k").plain(writingNothing));
        Thread.startVirtualThread(reply);
        try {
            await().until(() -> attempts.size() > 1 || attempts.stream().anyMatch((a) -> !a.child().isActive()));
        }
        finally {
            admin.execute("alter table PROCESSHUB_ENTITY rename column unreadable to version");
        }
        assertThatThrownBy(reply::get).hasMessageContaining("Not yet");
        assertThat(attempts).containsOnly(instanceOf(account));
    }

    private static Accounts.Bean instanceOf(Handle account) throws Refused {
        CompletableFuture<Accounts.Bean> instance = new CompletableFuture<>();
        account.call().plain(script(instance::complete));
        return instance.join();
    }

    @Test
    void instanceThatRestartsUnderTheSameEpochLooksUpEveryKey() throws Refused {
        Handle account = limited.create("durable");
        awaitCallWithoutLookup(account, false);
        String adding = script((a) -> a.add(1));
        assertThat(call(account, "k", false, adding)).isOne();
        Accounts.Bean first = instanceOf(account);
        long epoch = first.child().epoch();

        limited.hub().restart(account.id());

        await().ignoreExceptions().until(() -> !instanceOf(account).equals(first));
        assertThat(instanceOf(account).child().epoch()).isEqualTo(epoch);
        for (int i = 0; i < 10; i++) {
            assertThat(keyRoundTrips(account, false)).isGreaterThan(1);
        }
        assertThat(call(account, "k", false, adding)).isOne();
    }

    @ParameterizedTest
    @CsvSource({ "false", "true" })
    void callWithoutALookupDeletesItsEntityOnce(boolean transactional) throws Refused {
        Handle account = limited.create("durable");
        awaitCallWithoutLookup(account, transactional);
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
    void handoverFindsKeysThatItHasAdmittedWithoutALookup() {
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            int before = keyRequests.get();
            tally(UUID.randomUUID().toString()).add(0, true);
            return keyRequests.get() - before == 1;
        });
        for (int round = 0; round < 3; round++) {
            assertThat(tally("saved").add(1, true)).isOne();
            assertThat(tally("unsaved").add(1, false)).isEqualTo(2);
            if (round == 1) {
                limited.hub().stop("@entity/tally/a").join().orThrow();
            }
        }
    }

    private static TallyApi tally(String key) {
        CallOptions options = CallOptions.idempotent(key).withTimeout(TestApplications.LONG);
        return limited.hub().entity(TallyApi.class, "a", options);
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
            tables.createForTransactions(own.database());
            JdbcEntityStore store = new JdbcEntityStore(own.database(), tables, "hub", TestApplications.LONG);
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

    /** Observes the driver's requests. The driver uses only the first method. */
    public static final class Sockets extends SocketFactory {

        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public OutputStream getOutputStream() throws IOException {
                    return new FilterOutputStream(super.getOutputStream()) {
                        @Override
                        public void write(byte[] bytes, int offset, int length) throws IOException {
                            requests.set(requests.get() + 1);
                            String request = new String(bytes, offset, length, StandardCharsets.ISO_8859_1);
                            if (request.contains("PROCESSHUB_KEY")) {
                                keyRequests.incrementAndGet();
                            }
                            this.out.write(bytes, offset, length);
                        }
                    };
                }
            };
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) {
            throw new UnsupportedOperationException();
        }

    }

    interface TallyApi {

        long add(long amount, boolean save);

    }

    @HubProcess(value = "tally", idleTimeout = "1000h")
    static class Tally implements TallyApi, Handover<Long> {

        private final ChildContext<Void> child;

        private long sum;

        Tally(ChildContext<Void> child) {
            this.child = child;
        }

        @Override
        public long add(long amount, boolean save) {
            this.sum += amount;
            if (save) {
                this.child.save(this.sum);
            }
            return this.sum;
        }

        @Override
        public Long exportState() {
            return this.sum;
        }

        @Override
        public void importState(Long state) {
            this.sum = state;
        }

    }

}
