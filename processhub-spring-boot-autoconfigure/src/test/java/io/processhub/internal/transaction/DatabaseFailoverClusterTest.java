package io.processhub.internal.transaction;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.processhub.ChildSpec;
import io.processhub.StateLostEvent;
import io.processhub.actuate.HubHealthIndicator;
import io.processhub.internal.hub.LocalHub;
import io.processhub.internal.transaction.AccountCluster.Handle;
import io.processhub.internal.transaction.Accounts.Entries;
import io.processhub.internal.transaction.Accounts.Refused;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.MariaDbServer;
import io.processhub.support.PostgresServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static io.processhub.internal.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The database is the truth, also when it goes back or its host vanishes. */
@Tag("extended")
class DatabaseFailoverClusterTest {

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

    @Test
    void mariaDbIsRestoredAndLosesConnections() throws Throwable {
        try (MariaDbServer server = MariaDbServer.startOrSkip();
                DatabaseEndpoint endpoint = new DatabaseEndpoint(server.url());
                AccountCluster cluster = new AccountCluster(endpoint.url())) {
            assertWholeCommitsAreLost(cluster, server::backUp, server::restore);
            assertDeadConnectionsEnd(cluster, "sleep", endpoint, () -> endpoint.switchTo(server.url()));
        }
    }

    @Test
    void transactionsEndWhenTheirHostVanishes() throws Throwable {
        try (PostgresServer primary = PostgresServer.startOrSkip();
                PostgresServer replica = primary.startReplica(true);
                DatabaseEndpoint endpoint = new DatabaseEndpoint(primary.url());
                AccountCluster cluster = new AccountCluster(endpoint.url())) {
            assertDeadConnectionsEnd(cluster, "pg_sleep", endpoint, () -> {
                replica.promote();
                endpoint.switchTo(replica.url());
            });
        }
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
            assertThat(account.call().amounts()).containsExactly(1L, 3L, 2L).hasSameElementsAs(account.rows());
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
        assertThat(losses).as("one report by each member that shows the loss in its health")
            .isNotEmpty()
            .hasSameSizeAs(cluster.kit()
                .members()
                .stream()
                .filter((member) -> HubHealthIndicator.detailsOf(member.bean(LocalHub.class))
                    .toString()
                    .contains("lost confirmed commits"))
                .toList());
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

}
