package io.processhub.internal.execution.transaction;

import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import javax.sql.DataSource;

import io.processhub.ChildCallException;
import io.processhub.HubMessage;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.support.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@Tag("database")
@Tag("extended")
class PostgresTransactionsClusterTest extends DatabaseContracts {

    @Override
    String database() {
        // The write-ahead log is shared by all databases of a server.
        return closedAtEnd(PostgresServer.startOrSkip()).url();
    }

    @Test
    @Tag("transactions")
    void constraintThatFailsAtTheCommitRollsTheStateBackWithoutARestart() throws Refused {
        this.cluster.jdbc().execute("create table deferred (id int unique deferrable initially deferred)");
        AccountCluster.Handle account = this.cluster.create("durable");
        String deposit = script((a) -> {
            a.add(100);
            a.jdbc().update("insert into deferred values (1)");
        });
        account.keyed("a").transactional(deposit);
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> account.keyed("b").transactional(deposit))
            .matches((ex) -> ex.reason() == ChildCallException.Reason.CHILD_THREW);
        account.call().plain(script((a) -> a.add(1)));
        account.assertState(100L, 1L);
    }

    @Tag("long")
    @Test
    @Tag("transactions")
    void keyedWriteCostsUnderOneKilobyteOfLog() throws Exception {
        assertKeyOutlasts(1500);
    }

    @Test
    @Tag("long")
    @Tag("transactions")
    void keyIsHonoredAfterAHundredThousandCalls() throws Exception {
        assertKeyOutlasts(100_000);
    }

    private void assertKeyOutlasts(int calls) throws Refused {
        AccountCluster.Handle account = this.cluster.create("durable");
        String increment = script((a) -> a.state()
            .update(new Accounts.Entries(List.of(0L)),
                    (old) -> new Accounts.Entries(List.of(old.amounts().getFirst() + 1))));
        // Autovacuum would otherwise add the cleanup after earlier tests to the log.
        this.cluster.jdbc().execute("vacuum");
        String position = "select pg_current_wal_insert_lsn() - '0/0'";
        long before = this.cluster.jdbc().queryForObject(position, Long.class);
        for (int i = 0; i <= calls; i++) {
            account.keyed("k" + i).plain(increment);
        }
        long bytes = (this.cluster.jdbc().queryForObject(position, Long.class) - before) / calls;
        System.out.println("Write-ahead log per keyed write: " + bytes + " bytes");
        assertThat(bytes).isLessThan(1000);
        assertThat(account.keyed("k0").plain(increment)).isEqualTo(1);
        account.assertState(calls + 1L);
        account.delete();
    }

    @Test
    @Tag("transactions")
    void transactionMaySelectAnotherSchema() throws Refused {
        AccountCluster.Handle account = this.cluster.create("durable");
        account.keyed("k").transactional(script((a) -> {
            a.jdbc().execute("set local search_path = tenant");
            a.add(1);
            a.hub().send(account.message((same) -> same.add(2)));
        }));
        account.awaitState(1L, 2L);
    }

    @Tag("long")
    @Test
    @Tag("transactions")
    void keyedCallIsRetriedWhileItsRowIsLocked() throws Exception {
        AccountCluster.Handle account = this.cluster.create("durable");
        account.call().amounts();
        AtomicInteger attempts = new AtomicInteger();
        try (Connection blocker = this.cluster.bean(DataSource.class).getConnection();
                Statement sql = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            sql.execute("select 1 from PROCESSHUB_ENTITY where child_key = '" + account.id() + "' for update");
            account.keyed("k").transactional(script((a) -> {
                a.book(1);
                if (attempts.incrementAndGet() == 2) {
                    JdbcUtils.closeConnection(blocker);
                }
            }));
        }
        account.assertBooked(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    @Tag("transactions")
    void keyedTransactionIsRetriedIfItsConnectionBreaks(boolean noticedByMethod) throws Exception {
        AccountCluster.Handle account = this.cluster.create("durable");
        AtomicInteger attempts = new AtomicInteger();
        account.keyed("broken").transactional(Accounts.script((a) -> {
            a.add(1);
            if (attempts.incrementAndGet() == 1) {
                int session = a.jdbc().queryForObject("select pg_backend_pid()", Integer.class);
                CompletableFuture
                    .runAsync(() -> this.cluster.jdbc().execute("select pg_terminate_backend(" + session + ", 60000)"))
                    .join();
                if (noticedByMethod) {
                    a.book(2);
                }
            }
        }));
        assertThat(attempts).hasValueGreaterThan(1);
        account.assertState(1L);
        assertThat(account.rows()).isEmpty();
    }

    @Test
    @Tag("messages")
    void backlogSharesCommitsAndKeepsTheOrderOfEachReceiver() {
        List<AccountCluster.Handle> receivers = IntStream.range(0, 200)
            .mapToObj((i) -> new AccountCluster.Handle(this.cluster, "@entity/durable/backlog-" + i))
            .toList();
        this.cluster.bean(TransactionTemplate.class)
            .executeWithoutResult((_) -> LongStream.range(0, 3)
                .forEach((amount) -> receivers.forEach((to) -> this.cluster.hub()
                    .send(to.message((a) -> a.add(amount)).after(Duration.ofSeconds(1))))));
        this.cluster.clock().advance(Duration.ofSeconds(1));
        await().until(() -> this.cluster.jdbc()
            .queryForList("select 1 from PROCESSHUB_MESSAGE where receiver like '%backlog-%'")
            .isEmpty());
        assertThat(this.cluster.jdbc()
            .queryForObject(
                    "select count(distinct xmin::text) from PROCESSHUB_ENTITY where child_key like '%backlog-%'",
                    Integer.class))
            .isLessThan(200);
        assertThat(receivers).allSatisfy((to) -> assertThat(to.call().amounts()).containsExactly(0L, 1L, 2L));
    }

    @Test
    @Tag("messages")
    void backlogOfSlowTransactionsLeavesConnectionsToCalls() throws Refused {
        AtomicInteger done = new AtomicInteger();
        AtomicBoolean called = new AtomicBoolean();
        String slow = script((a) -> {
            a.jdbc().execute(called.get() ? "select 1" : "select pg_sleep(0.1)");
            done.incrementAndGet();
        });
        for (int i = 0; i < 300; i++) {
            AccountCluster.Handle to = this.cluster.create("durable");
            to.call().amounts();
            this.cluster.hub()
                .send(HubMessage.toChild(Accounts.Account.class, to.id(), (account) -> account.transactional(slow))
                    .after(Duration.ofSeconds(1)));
        }
        AccountCluster.Handle unrelated = this.cluster.create("durable");
        unrelated.call().transactional(script((a) -> a.book(1)));
        this.cluster.clock().advance(Duration.ofSeconds(1));
        await().until(() -> done.get() >= 20);
        unrelated.call().transactional(script((a) -> a.book(2)));
        assertThat(done).as("messages that preceded the call").hasValueLessThan(200);
        called.set(true);
        await().until(() -> done.get() >= 300);
    }

}
