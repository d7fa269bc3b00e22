package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.ChildWork;
import io.processhub.Hook;
import io.processhub.HookRegistry;
import io.processhub.HubMessage;
import io.processhub.MessagePostponedException;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Bean;
import io.processhub.support.Outlasting;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Code that outlasts its timeout still commits if it returns. H2 would not show a
 * failure, because it has no socket that an interrupt could close.
 */
@Tag("transactions")
@Tag("messages")
@Tag("events")
@Tag("sources")
@Tag("watches")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterruptedCodeClusterTest {

    private final TestDatabase database = TestDatabase.postgres();

    private final AccountCluster cluster = new AccountCluster(this.database.url(),
            List.of(Accounts.class, Source.class), "spring.datasource.hikari.maximum-pool-size=30",
            "spring.datasource.hikari.minimum-idle=0", "processhub.calls.blocked-after=3s",
            "processhub.calls.on-blocked=interrupt", "processhub.messages.receivers.durable.timeout=4s",
            "processhub.messages.receivers.stateless.timeout=4s", "processhub.messages.receivers.serial.timeout=10m");

    @AfterAll
    void stop() {
        this.cluster.close();
        this.database.close();
    }

    /** The cases run together, because each of them waits for a timeout. */
    @Test
    void codeThatReturnsAfterItsInterruptCommitsOnce() throws Exception {
        List<Case> cases = new ArrayList<>();
        for (Outlasting way : Outlasting.values()) {
            cases.add(begin("message", "durable", way, this::send));
        }
        cases.add(begin("stateless message", "stateless", Outlasting.JOIN, this::send));
        cases.add(begin("own transaction", "durable", Outlasting.JOIN,
                (to, work) -> this.cluster.hub().send(to.message(inOwnTransaction(work)))));
        cases.add(begin("alarm", "ordinary", Outlasting.JOIN, (to, work) -> this.cluster.hub()
            .send(to.message((a) -> a.wakeAt(Instant.EPOCH, inOwnTransaction(work))))));
        cases.add(begin("call", "ordinary", Outlasting.JOIN, (to, work) -> Thread
            .startVirtualThread(new FutureTask<>(() -> to.call().transactional(script(work::accept))))));
        Consumer<Bean> sql = (a) -> {
            a.jdbc().execute("select pg_sleep(0.05)");
            a.insert(1);
        };
        BiConsumer<Handle, Consumer<Bean>> plain = (to, work) -> this.cluster.hub().send(to.message(work::accept));
        cases.add(beginWithJoin("SQL in the same transaction", "durable", this::send, sql));
        cases.add(beginWithJoin("SQL without a state", "stateless", this::send, sql));
        cases.add(beginWithJoin("SQL in a new transaction", "durable", plain,
                (a) -> a.transaction(Propagation.REQUIRED, (_) -> sql.accept(a))));
        cases.add(beginWithJoin("SQL without a transaction", "durable", plain, sql));
        for (Case each : cases) {
            // On a busy machine, an attempt can time out before it reaches its wait.
            this.cluster.advanceUntil(() -> each.returns().get() > 0);
            await(each.name()).untilAsserted(() -> assertThat(each.child().rows()).containsExactly(1L));
            await(each.name()).until(() -> each.child().inbox().isEmpty());
            assertThat(each.returns()).as(each.name()).hasValue(1);
        }
    }

    @Test
    void connectionOfAReceiverWithATimeoutHasItsDriversInterfaces() {
        var source = this.database.database();
        DataSourceTransactionManager manager = new DataSourceTransactionManager(source);
        new TransactionManagerObserver(() -> null, () -> Duration.ofMinutes(1)).postProcessAfterInitialization(manager,
                "unpooled");
        TransactionTemplate transaction = new TransactionTemplate(manager);
        CompletableFuture<Object> connection = new CompletableFuture<>();
        Accounts.Script work = (_) -> transaction
            .executeWithoutResult((_) -> connection.complete(DataSourceUtils.getConnection(source)));

        this.cluster.hub().send(this.cluster.create("stateless").message(work));

        this.cluster.advanceUntil(connection::isDone);
        assertThat(connection.join()).isInstanceOf(PGConnection.class);
    }

    private Case begin(String kind, String type, Outlasting way, BiConsumer<Handle, Consumer<Bean>> trigger) {
        Case begun = new Case(kind + " " + way, this.cluster.create(type), new AtomicInteger());
        trigger.accept(begun.child(), (a) -> {
            a.insert(1);
            way.awaitInterrupt();
            if (!type.equals("stateless")) {
                a.add(1);
            }
            a.hub().send(begun.child().message(Bean::amounts));
            beforeCommit(() -> a.jdbc().execute("select pg_sleep(0.05)"));
            begun.returns().incrementAndGet();
        });
        return begun;
    }

    private Case beginWithJoin(String name, String type, BiConsumer<Handle, Consumer<Bean>> trigger,
            Consumer<Bean> rest) {
        Case begun = new Case(name, this.cluster.create(type), new AtomicInteger());
        trigger.accept(begun.child(), (a) -> {
            Outlasting.JOIN.awaitInterrupt();
            rest.accept(a);
            begun.returns().incrementAndGet();
        });
        return begun;
    }

    private static void beforeCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                callback.run();
            }
        });
    }

    private void send(Handle to, Consumer<Bean> work) {
        String name = script(work::accept);
        this.cluster.hub().send(HubMessage.toChild(Accounts.Account.class, to.id(), (a) -> a.transactional(name)));
    }

    private static Accounts.Script inOwnTransaction(Consumer<Bean> work) {
        return (a) -> a.transaction(Propagation.REQUIRED, (_) -> work.accept(a));
    }

    @Test
    void runMethodAndHookCommitAndStillSeeTheirInterrupt() {
        List<Boolean> interrupted = new CopyOnWriteArrayList<>();
        Runnable work = () -> {
            this.cluster.bean(TransactionTemplate.class).executeWithoutResult((_) -> {
                beforeCommit(() -> this.cluster.jdbc().execute("select pg_sleep(0.05)"));
                Thread.currentThread().interrupt();
            });
            interrupted.add(Thread.interrupted());
        };
        AtomicBoolean first = new AtomicBoolean(true);
        this.cluster.kit()
            .members()
            .forEach((member) -> member.bean(HookRegistry.class)
                .register(Hook.of("interrupted", ProcessHubEvent.class, (_) -> {
                    if (first.getAndSet(false)) {
                        work.run();
                    }
                })));
        this.cluster.start("running", script((_) -> work.run()));
        await().untilAsserted(() -> assertThat(interrupted).containsExactly(true, true));
    }

    @Tag("long")
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void failureThatFollowsALongJoinNamesTheTimeout(CapturedOutput log) {
        Handle other = this.cluster.create("serial");
        CompletableFuture<Boolean> response = new CompletableFuture<>();
        send(other, (_) -> response.join());
        Consumer<Bean> sql = (a) -> a.jdbc().execute("select pg_sleep(600)");
        List<Handle> receivers = Stream.generate(() -> this.cluster.create("durable")).limit(3).toList();
        send(receivers.get(0), onceAfterJoin(sql));
        Map.of(receivers.get(1), onceAfterJoin((a) -> a.transaction(Propagation.REQUIRED, (_) -> sql.accept(a))),
                receivers.get(2), onceAfterJoin((_) -> other.call().amounts()))
            .forEach((to, work) -> this.cluster.hub().send(to.message(work::accept)));
        String cause = "interrupted after its timeout of 4000 ms (processhub.messages.receivers.<name>.timeout)";
        // The call fails first, because the statements get another timeout.
        for (Handle to : receivers.reversed()) {
            await().untilAsserted(() -> assertThat(this.cluster.jdbc()
                .queryForObject("select last_error from PROCESSHUB_MESSAGE where receiver = ?", String.class, to.id()))
                .contains(cause));
        }
        response.complete(true);
        // A repeated failure is only summarized.
        await().untilAsserted(() -> assertThat(log).contains("MessageTimeoutException"));
    }

    private static Consumer<Bean> onceAfterJoin(Consumer<Bean> work) {
        AtomicBoolean first = new AtomicBoolean(true);
        return (a) -> {
            if (first.getAndSet(false)) {
                Outlasting.JOIN.awaitInterrupt();
                work.accept(a);
            }
        };
    }

    @Test
    void statementOfAnInterruptedHookIsCanceled() {
        assertCanceled("select pg_sleep(600) as hook", (work) -> {
            this.cluster.kit()
                .members()
                .forEach((member) -> member.bean(HookRegistry.class)
                    .register(Hook.of("hanging", ProcessHubEvent.class, (_) -> work.run())));
            this.cluster.create("ordinary");
        });
    }

    @Test
    void statementOfAnInterruptedSourceIsCanceled() {
        assertCanceled("select pg_sleep(600) as source", (work) -> {
            this.cluster.kit().members().forEach((member) -> member.bean(Source.class).work.set(work));
            Thread.startVirtualThread(new FutureTask<>(this.cluster.hub()::refresh, true));
        });
    }

    @Test
    void statementOnALazyConnectionIsCanceled() {
        for (LazyConnections kind : LazyConnections.values()) {
            String sql = "select pg_sleep(600) as lazy_" + kind;
            assertCanceled(sql,
                    (work) -> this.cluster.hub().send(this.cluster.create("serial").message((_) -> work.run())),
                    () -> kind.inTransaction(new DriverManagerDataSource(this.database.url()), true,
                            (source) -> new JdbcTemplate(source).execute(sql)));
        }
    }

    private void assertCanceled(String sql, Consumer<Runnable> trigger) {
        assertCanceled(sql, trigger, () -> this.cluster.bean(TransactionTemplate.class)
            .executeWithoutResult((_) -> this.cluster.jdbc().execute(sql)));
    }

    private void assertCanceled(String sql, Consumer<Runnable> trigger, Runnable transaction) {
        String running = "select 1 from pg_stat_activity where state = 'active' and query = ?";
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        trigger.accept(() -> {
            if (thread.complete(Thread.currentThread())) {
                transaction.run();
            }
        });
        // On a busy machine, the hub's own interrupt can be the first.
        await().until(() -> !this.cluster.jdbc().queryForList(running, sql).isEmpty()
                || (thread.isDone() && !thread.join().isAlive()));
        thread.join().interrupt();
        await().until(() -> this.cluster.jdbc().queryForList(running, sql).isEmpty());
    }

    @Test
    void requestedInterruptWaitsWhileATransactionBeginsOrEnds() {
        try (ExecutionMonitor.Deadline deadline = new ExecutionMonitor(ExecutionSettings.DEFAULT).interruptAfter(null,
                () -> false)) {
            deadline.pause();
            deadline.interruptNow();
            assertThat(Thread.interrupted()).isFalse();
            deadline.resume();
            assertThat(Thread.interrupted()).isTrue();

            Runnable end = deadline.extend();
            deadline.interruptNow();
            assertThat(Thread.interrupted()).isFalse();
            end.run();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void canceledMessageThatIgnoresItsInterruptCommits() {
        for (Outlasting way : Outlasting.values()) {
            AtomicBoolean waiting = new AtomicBoolean();
            Handle to = sendNamed((a) -> {
                a.insert(1);
                waiting.set(true);
                way.awaitInterrupt();
                a.add(1);
                beforeCommit(() -> a.jdbc().execute("select pg_sleep(0.05)"));
            });
            await().untilTrue(waiting);
            this.cluster.hub().cancelMessage(to.id(), "work", true);
            await(way.name()).untilAsserted(() -> assertThat(to.rows()).containsExactly(1L));
        }
    }

    @Test
    void canceledMessageCanRunSqlAfterAJoin() {
        AtomicBoolean waiting = new AtomicBoolean();
        Handle to = sendNamed((a) -> {
            waiting.set(true);
            Outlasting.JOIN.awaitInterrupt();
            a.jdbc().execute("select pg_sleep(0.05)");
            a.insert(1);
        });
        await().untilTrue(waiting);
        this.cluster.hub().cancelMessage(to.id(), "work", true);
        await().untilAsserted(() -> assertThat(to.rows()).containsExactly(1L));
    }

    @Test
    void statementOfACanceledMessageIsCanceled() {
        String sql = "select pg_sleep(600) as message";
        String running = "select 1 from pg_stat_activity where state = 'active' and query = ?";
        Handle to = sendNamed((a) -> {
            a.insert(1);
            a.jdbc().execute(sql);
        });
        await().until(() -> !this.cluster.jdbc().queryForList(running, sql).isEmpty());
        this.cluster.hub().cancelMessage(to.id(), "work", true);
        await().until(() -> this.cluster.jdbc().queryForList(running, sql).isEmpty());
        await().untilAsserted(() -> assertThat(to.inbox()).isEmpty());
        assertThat(to.rows()).isEmpty();
    }

    private Handle sendNamed(Consumer<Bean> work) {
        Handle to = this.cluster.create("serial");
        String name = script(work::accept);
        this.cluster.hub()
            .send(HubMessage.toChild(Accounts.Account.class, to.id(), (a) -> a.transactional(name)).named("work"));
        return to;
    }

    @Test
    void workIsNotBlockedWhileItPublishesProgressButStillTimesOut() {
        CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
        CompletableFuture<ChildWork> streaming = new CompletableFuture<>();
        AtomicBoolean blocked = new AtomicBoolean();
        send(this.cluster.create("ordinary"), (a) -> {
            streaming.complete(a.child().currentWork());
            Outlasting.CLEAR_FLAG.awaitInterrupt();
            blocked.set(true);
        });
        await().until(streaming::isDone);
        List<ChildWork> running = new CopyOnWriteArrayList<>(List.of(streaming.join()));
        // This timeout is longer than blocked-after, and begins later.
        Thread.startVirtualThread(() -> send(this.cluster.create("durable"), (a) -> {
            running.add(a.child().currentWork());
            Outlasting.CLEAR_FLAG.awaitInterrupt();
            timedOut.complete(true);
        }));
        await().until(() -> {
            running.forEach((work) -> work.publishProgress("more"));
            return timedOut.isDone();
        });
        assertThat(blocked).isFalse();
        this.cluster.advanceUntil(blocked::get);
    }

    @Test
    void interruptedReceiverCanPostpone() {
        Handle to = this.cluster.create("serial");
        AtomicInteger runs = new AtomicInteger();
        send(to, (a) -> {
            a.book(runs.incrementAndGet());
            if (runs.get() < 5) {
                Thread.currentThread().interrupt();
                throw new MessagePostponedException(Duration.ZERO);
            }
        });
        this.cluster.advanceUntil(() -> !to.inbox().contains("PENDING"));
        assertThat(to.rows()).containsExactly(5L);
    }

    @Test
    void receiverIsNotBlockedWithinItsTimeoutButAHangingCommitIsInterrupted() {
        Handle slow = this.cluster.create("serial");
        CompletableFuture<Boolean> response = new CompletableFuture<>();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        send(slow, (_) -> interrupted.complete(response.join() && Thread.interrupted()));
        await().until(() -> response.getNumberOfDependents() > 0);
        // The first of these has no timeout, so it is interrupted as blocked.
        List<Handle> hanging = List.of(this.cluster.create("ordinary"), this.cluster.create("durable"));
        hanging.forEach((to) -> send(to, (_) -> beforeCommit(Outlasting.CLEAR_FLAG::awaitInterrupt)));
        this.cluster.advanceUntil(() -> hanging.stream().allMatch((to) -> to.inbox().isEmpty()));
        await().during(Duration.ofMillis(600)).until(() -> !interrupted.isDone());
        response.complete(true);
        assertThat(interrupted.join()).isFalse();
    }

    static class Source implements ChildSource {

        final AtomicReference<Runnable> work = new AtomicReference<>();

        @Override
        public Stream<ChildSpec> children() {
            Optional.ofNullable(this.work.get()).ifPresent(Runnable::run);
            return Stream.empty();
        }

    }

    private record Case(String name, Handle child, AtomicInteger returns) {
    }

}
