package io.processhub.internal.execution.transaction;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildSpec;
import io.processhub.ErasureSelector;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateWatch;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Entries;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.storage.state.CheckpointCounts;
import io.processhub.support.H2Databases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

@Tag("database")
class H2TransactionsClusterTest extends DatabaseContracts {

    @Override
    String database() {
        return H2Databases.url();
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource({ "durable, true", "durable, false", "serial, true" })
    @Tag("transactions")
    void pipelinedCallsRevealNothingBeforeTheirCommit(String type, boolean commits) throws Exception {
        Handle account = this.cluster.create(type);
        Handle other = this.cluster.create("durable");
        account.call().amounts();
        AtomicInteger begun = new AtomicInteger();
        List<Future<Long>> replies = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                Connection blocker = this.cluster.bean(DataSource.class).getConnection();
                Statement sql = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            sql.execute("update PROCESSHUB_ENTITY set epoch = epoch + " + (commits ? 0 : 1) + " where child_key = '"
                    + account.id() + "'");
            LocalHub holder = this.cluster.kit().awaitRunning(account.id()).bean(LocalHub.class);
            for (Accounts.Script step : List.<Accounts.Script>of((a) -> a.add(1), (_) -> {
            }, (_) -> other.call().plain(script((o) -> o.add(1))))) {
                replies.add(threads.submit(() -> account.call().plain(script((a) -> {
                    begun.incrementAndGet();
                    step.run(a);
                }))));
                await().until(() -> begun.get() >= (type.equals("serial") ? 1 : replies.size()));
            }
            long failed = holder.inspector().checkpoints().failed();
            await().until(() -> holder.inspector().checkpoints().failed() > failed);
            assertThat(begun).hasValue(type.equals("serial") ? 1 : 3);
            assertThat(replies).noneMatch(Future::isDone);
            assertThat(other.call().amounts()).isEmpty();
            blocker.commit();
        }
        assertThat(replies).map(Future::state).containsOnly(commits ? Future.State.SUCCESS : Future.State.FAILED);
        assertThat(other.call().amounts()).isEqualTo(account.call().amounts()).hasSize(commits ? 1 : 0);
    }

    @Test
    @Tag("variation")
    @Tag("messages")
    @Tag("watches")
    void pipelinedWritesShareACommitThatMessagesAndWatchesWaitFor() throws Exception {
        Handle account = this.cluster.create("durable");
        Handle receiver = this.cluster.create("durable");
        account.call().plain(script((a) -> a.add(0)));
        LocalHub holder = this.cluster.kit().awaitRunning(account.id()).bean(LocalHub.class);
        Queue<Integer> watched = new ConcurrentLinkedQueue<>();
        AtomicInteger executed = new AtomicInteger();
        String deposit = script((a) -> {
            a.add(1);
            if (executed.incrementAndGet() == 2) {
                a.hub().send(receiver.message((r) -> r.add(2)));
            }
        });
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                Connection blocker = this.cluster.bean(DataSource.class).getConnection();
                Statement sql = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            sql.execute("update PROCESSHUB_ENTITY set epoch = epoch where child_key = '" + account.id() + "'");
            IntStream.range(0, 20).forEach((_) -> threads.submit(() -> account.call().plain(deposit)));
            await().until(() -> executed.get() == 20);
            try (StateWatch _ = this.cluster.hub()
                .watch(account.id(), Entries.class, (state) -> watched.add(state.orElseThrow().amounts().size()))) {
                CheckpointCounts before = holder.inspector().checkpoints();
                await().until(() -> holder.inspector().checkpoints().failed() > before.failed());
                assertThat(watched).isSubsetOf(1);
                assertThat(receiver.call().amounts()).isEmpty();
                blocker.commit();
                await().until(() -> watched.contains(21));
                assertThat(holder.inspector().checkpoints().written() - before.written())
                    .as("writes for 20 calls and one message")
                    .isBetween(1L, 5L);
            }
        }
        receiver.awaitState(2L);
    }

    @Test
    @Tag("variation")
    @Tag("transactions")
    void deletionAndErasureWaitForTheCallersCommit() throws Exception {
        Handle account = this.cluster.create("durable");
        account.call().plain(script((a) -> a.add(1)));
        TransactionTemplate transaction = this.cluster.bean(TransactionTemplate.class);
        Supplier<CompletableFuture<?>> delete = () -> this.cluster.hub()
            .deleteEntity(Accounts.Account.class, account.entityId(), CallOptions.defaults().withEntityType("durable"));
        List<CompletableFuture<?>> undone = transaction.execute((status) -> {
            status.setRollbackOnly();
            return List.of(delete.get(),
                    this.cluster.hub().erase(ErasureSelector.ofPrefix("durable", account.entityId())));
        });
        assertThat(undone).allMatch(CompletableFuture::isCancelled);
        assertThat(account.call().amounts()).containsExactly(1L);

        transaction.<CompletableFuture<?>>execute((_) -> delete.get()).join();
        assertThat(account.call().amounts()).isEmpty();
    }

    @Test
    @Tag("variation")
    @Tag("transactions")
    void childCannotBeUsedInTheTransactionThatDeletesIt() {
        Handle account = this.cluster.create("durable");
        Handle other = this.cluster.create("durable");
        ProcessHubTemplate hub = this.cluster.hub();
        this.cluster.bean(TransactionTemplate.class).executeWithoutResult((status) -> {
            var _ = hub.deleteEntity(Accounts.Account.class, account.entityId(),
                    CallOptions.defaults().withEntityType("durable"));
            assertThatThrownBy(() -> account.call().amounts()).hasMessageContaining("only after the commit");
            var _ = hub.stop("job");
            assertThatThrownBy(() -> hub.start(ChildSpec.of("job", "running", null)))
                .hasMessageContaining("only after the commit");
            assertThat(other.call().amounts()).isEmpty();
            status.setRollbackOnly();
        });
        assertThat(account.call().amounts()).isEmpty();
    }

    @Test
    @Tag("variation")
    @Tag("transactions")
    void stateCannotBeSetAfterItsDeletion() throws Exception {
        Handle account = this.cluster.create("durable");
        account.call().plain(script((a) -> a.add(1)));
        assertThatThrownBy(() -> account.call().plain(script((a) -> {
            a.hub()
                .deleteEntity(Accounts.Account.class, account.entityId(),
                        CallOptions.defaults().withEntityType("durable"))
                .join();
            a.state().set(new Entries(List.of(2L)));
        }))).hasMessageContaining("has deleted itself");
        assertThat(account.call().amounts()).containsExactly(1L);
    }

    @Test
    @Tag("variation")
    @Tag("state")
    void changeInPlaceFailsInRun() {
        CompletableFuture<Throwable> nextRead = new CompletableFuture<>();
        this.cluster.start("running", script((a) -> {
            a.add(1);
            nextRead.complete(catchThrowable(a::amounts));
        }));
        assertThat(nextRead.join()).hasMessageContaining("changed in place");
    }

    @Test
    @Tag("variation")
    @Tag("messages")
    void pausedGroupDoesNotHoldBackAnotherGroupOfTheSameThread() {
        Handle receiver = this.cluster.create("durable");
        MessageSelector paused = MessageSelector.ofGroup(receiver.entityId());
        this.cluster.hub().pauseMessages(paused, Duration.ofDays(1));
        this.cluster.hub().send(receiver.message((a) -> a.add(1)).inGroup(receiver.entityId()));
        this.cluster.hub().send(receiver.message((a) -> a.add(2)).inGroup("another tenant"));
        await().until(() -> receiver.call().amounts().contains(2L));
        this.cluster.hub().resumeMessages(paused);
        await().until(() -> receiver.call().amounts().contains(1L));
    }

    @Test
    @Tag("variation")
    @Tag("transactions")
    void concurrentRepeatsOfKeysTakeEffectOnceOnABusyEntity() throws Exception {
        Handle account = this.cluster.create("durable");
        String add = script((a) -> a.add(1));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads
                .invokeAll(IntStream.range(0, 600)
                    .<Callable<Long>>mapToObj((i) -> () -> account.keyed("k" + i % 200).plain(add))
                    .toList())
                .stream()
                .map(Future::resultNow)
                .distinct()).hasSize(200);
        }
        account.move();
        assertThat(account.call().amounts()).hasSize(200);
    }

    @Tag("long")
    @Test
    @Tag("transactions")
    void transactionalCallFailsEarlyWhenEvenTheReserveIsExhausted() throws Exception {
        Handle account = this.cluster.create("parallel");
        account.call().plain(script((a) -> {
            List<Connection> held = IntStream.range(0, 8)
                .mapToObj((_) -> DataSourceUtils.getConnection(a.jdbc().getDataSource()))
                .toList();
            try {
                assertThatExceptionOfType(ChildCallException.class)
                    .isThrownBy(() -> account.call().transactional(script((_) -> {
                    })))
                    .withMessageContaining("callers hold all pooled connections")
                    .matches(ChildCallException::wasNotExecuted);
            }
            finally {
                held.forEach(JdbcUtils::closeConnection);
            }
        }));
    }

    @Tag("long")
    @Test
    @Tag("watches")
    void tenThousandWatchersUseBoundedMemoryAndReleaseIt() throws Exception {
        Handle account = this.cluster.create("durable");
        AtomicLong written = new AtomicLong();
        String write = script((a) -> a.state().set(new Entries(Collections.nCopies(100, written.incrementAndGet()))));
        account.call().plain(write);
        CompletableFuture<Void> never = new CompletableFuture<>();
        long before = usedHeap();
        List<StateWatch> watches = new ArrayList<>(
                List.of(this.cluster.hub().watch(account.id(), Entries.class, (_) -> never.join())));
        AtomicInteger upToDate = new AtomicInteger();
        for (int i = 1; i < 10_000; i++) {
            watches.add(this.cluster.hub()
                .watch(account.id(), Entries.class,
                        (state) -> upToDate.addAndGet((state.orElseThrow().amounts().getFirst() == 200) ? 1 : 0)));
        }
        while (written.get() < 200) {
            account.call().plain(write);
        }
        await().until(() -> upToDate.get() == 9_999);
        assertThat(this.cluster.bean(LocalHub.class).watches().keys()).hasSize(1);
        // The listeners' threads may still be ending, and not every collection compacts
        // the whole heap.
        long during = await().until(H2TransactionsClusterTest::usedHeap, (used) -> used - before < 8 << 20);
        List<WeakReference<StateWatch>> closed = watches.stream()
            .map(WeakReference::new)
            .collect(Collectors.toCollection(ArrayList::new));
        watches.forEach(StateWatch::close);
        watches.clear();
        never.complete(null);
        await().until(() -> {
            usedHeap();
            closed.removeIf((watch) -> watch.get() == null);
            return closed.isEmpty();
        });
        System.out.println(
                "Heap with 10,000 watchers: +" + (during - before) + " bytes; afterwards: +" + (usedHeap() - before));
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryPoolMXBeans()
            .stream()
            .map(MemoryPoolMXBean::getCollectionUsage)
            .filter(Objects::nonNull)
            .mapToLong(MemoryUsage::getUsed)
            .sum();
    }

    @Test
    @Tag("messages")
    void sendRunsNoQuery() throws Exception {
        Handle account = this.cluster.create("durable");
        Handle receiver = this.cluster.create("durable");
        AtomicInteger attempts = new AtomicInteger();
        account.keyed("send").plain(script((a) -> {
            if (attempts.incrementAndGet() == 1) {
                this.cluster.jdbc().execute("alter table PROCESSHUB_MESSAGE rename to UNAVAILABLE");
            }
            try {
                a.add(1);
                a.hub().send(receiver.message((r) -> r.add(2)));
            }
            finally {
                this.cluster.jdbc().execute("alter table if exists UNAVAILABLE rename to PROCESSHUB_MESSAGE");
            }
        }));
        assertThat(attempts).hasValue(1);
        account.assertState(1L);
        receiver.awaitState(2L);
    }

}
