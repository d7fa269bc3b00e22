package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.MessagePause;
import io.processhub.MessagePostponedException;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.internal.feature.message.AttemptNote;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.MessageOperations;
import io.processhub.internal.spring.actuate.OperatedHub;
import io.processhub.internal.storage.jdbc.SchemaCheck;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;

import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/** Messages commit with their sender and take effect once, on every database. */
@Tag("messages")
@Tag("transactions")
@Tag("actuator")
abstract class MessageContract {

    private final AccountCluster cluster;

    private final ProcessHubTemplate hub;

    private final Handle receiver;

    private final Handle sender;

    MessageContract(AccountCluster cluster) {
        this.cluster = cluster;
        this.hub = cluster.hub();
        this.receiver = cluster.create("durable");
        this.sender = cluster.create("durable");
    }

    private HubMessage deposit(long amount) {
        return this.receiver.message((a) -> a.add(amount));
    }

    private void drain(Handle child) {
        await().pollInterval(Duration.ofMillis(100)).until(() -> {
            this.cluster.clock().advance(Duration.ofSeconds(10));
            return !child.inbox().contains("PENDING");
        });
    }

    private void inTransaction(Consumer<TransactionStatus> work) {
        this.cluster.bean(TransactionTemplate.class).executeWithoutResult(work);
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "ordinary", "stateless" })
    void onlyCommittedCallsSendAndTheOrderIsKept(String type) throws Refused {
        Handle from = this.cluster.create(type);
        String failing = script((a) -> {
            a.hub().send(deposit(-1));
            throw new IllegalStateException("halfway");
        });
        assertThatThrownBy(() -> from.call().plain(failing)).hasMessageContaining("halfway");
        assertThatThrownBy(() -> from.call().requiresNew(failing)).hasMessageContaining("halfway");
        assertThatThrownBy(() -> from.call().transactional(failing)).hasMessageContaining("halfway");
        from.call().plain(script((a) -> LongStream.range(0, 30).forEach((i) -> a.hub().send(deposit(i)))));
        from.move();
        from.call().transactional(script((a) -> LongStream.range(30, 60).forEach((i) -> a.hub().send(deposit(i)))));
        this.receiver.move();
        await().until(() -> this.receiver.inbox().isEmpty());
        this.receiver.assertState(LongStream.range(0, 60).boxed().toArray(Long[]::new));
    }

    @ParameterizedTest
    @ValueSource(strings = { "plain", "named", "group" })
    void deletionFollowsTheMessagesOfItsThread(String style) {
        Handle to = this.cluster.create("serial");
        AtomicInteger handled = new AtomicInteger();
        for (int i = 0; i < 5; i++) {
            HubMessage message = to.message((_) -> handled.incrementAndGet());
            this.hub.send(switch (style) {
                case "named" -> message.named("work-" + i);
                case "group" -> message.inGroup("tenant-" + i);
                default -> message;
            });
        }
        to.delete();
        assertThat(handled).hasValue(5);
        assertThat(to.inbox()).doesNotContain("PENDING");
    }

    @Test
    void eachCancellationOfANameInterruptsItsMessage() {
        Handle to = this.cluster.create("durable");
        for (int i = 0; i < 2; i++) {
            AtomicBoolean waiting = new AtomicBoolean();
            this.cluster.hub().send(to.message((_) -> {
                waiting.set(true);
                while (!Thread.interrupted()) {
                    LockSupport.park();
                }
                waiting.set(false);
            }).named("work"));
            await().untilTrue(waiting);
            this.cluster.hub().cancelMessage(to.id(), "work", true);
            await().untilFalse(waiting);
        }
    }

    @Test
    void messageJoinsTheCallersTransactionHoweverLateThatCommits() {
        inTransaction((status) -> {
            this.hub.send(deposit(-1));
            status.setRollbackOnly();
        });
        inTransaction((_) -> {
            this.hub.send(deposit(2));
            CompletableFuture.runAsync(() -> this.hub.send(deposit(1))).join();
            this.receiver.awaitState(1L);
            this.cluster.clock().advance(Duration.ofSeconds(30));
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    MessageContract.this.hub.send(deposit(3));
                }
            });
        });
        this.receiver.awaitState(1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "stateless" })
    void messageIsConsumedInTheReceiversTransactionAndKeepsItsId(String type) {
        Handle to = this.cluster.create(type);
        List<String> ids = new CopyOnWriteArrayList<>();
        String id = this.hub
            .send(HubMessage.toChild(Accounts.Account.class, to.id(), (account) -> account.transactional(script((a) -> {
                ids.add(a.child().message().orElseThrow().id());
                a.insert(ids.size());
                assertThat(ids).hasSize(2);
            }))));
        drain(to);
        assertThat(ids).containsExactly(id, id);
        assertThat(to.rows()).containsExactly(2L);
    }

    @Test
    void failingMessageHoldsBackOnlyItsSenderUntilItIsADeadLetter() throws Refused {
        AtomicInteger attempts = new AtomicInteger();
        this.sender.call().plain(script((a) -> {
            a.hub().send(this.receiver.message((r) -> {
                r.add(-attempts.incrementAndGet());
                throw new IllegalStateException("broken \0 <b>");
            }));
            a.hub().send(deposit(2));
        }));
        this.hub.send(deposit(1));
        this.receiver.awaitState(1L);
        drain(this.receiver);
        this.receiver.assertState(1L, 2L);
        assertThat(attempts).hasValue(3);
        assertThat(this.receiver.inbox()).containsExactly("DEAD");
        MessageStore store = this.cluster.bean(LocalHub.class).messages().requireDatabase().messages();
        assertThat(store.backlog(this.cluster.clock().millis()).dead()).isPositive();
        assertThat(store.list(StoredMessage.Status.DEAD, "0-0", 100).messages())
            .anyMatch((message) -> message.error().contains("<b>"));
        assertThat(store.listTo(ChildKey.of(this.receiver.id()), StoredMessage.Status.DEAD, 10)).singleElement()
            .satisfies((message) -> assertThat(AttemptNote.find(message).text()).contains("IllegalStateException")
                .doesNotContain("broken"));
        assertThat(store.frontsOf(List.of(ChildKey.of(this.receiver.id())), this.cluster.clock().millis(), 10))
            .isEmpty();
    }

    @Test
    void businessExceptionIsCompensatedAtOnceEvenAfterAnIndependentTransaction() {
        this.hub.send(HubMessage
            .toChild(Accounts.Account.class, this.receiver.id(), (account) -> account.transactional(script((r) -> {
                r.transaction(Propagation.REQUIRES_NEW, (_) -> r.hub().send(this.sender.message((a) -> a.add(1))));
                r.add(5);
                throw new Refused();
            })))
            .onFailure(this.sender.message((a) -> {
                assertThat(a.child().message().orElseThrow().failure()).contains("Refused");
                a.add(5);
            })));
        this.sender.awaitState(1L, 5L);
        this.receiver.assertState();
        assertThat(this.receiver.inbox()).containsExactly("COMPENSATED");
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void postponedMessageIsRolledBackAndCountsNoAttempt(boolean transactional) {
        AtomicInteger runs = new AtomicInteger();
        String script = script((a) -> {
            a.add(runs.incrementAndGet());
            if (runs.get() <= 4) {
                throw new MessagePostponedException(Duration.ofSeconds(10));
            }
        });
        HubMessage message = HubMessage.toChild(Accounts.Account.class, this.receiver.id(), (account) -> {
            var _ = transactional ? account.transactional(script) : account.plain(script);
        });
        this.hub.send(transactional ? message.named("n") : message);
        this.hub.send(deposit(6));
        String waiting = "select 1 from PROCESSHUB_MESSAGE where receiver = ? and attempts = 0 and retry_at = ? and slot not like '%+run'";
        for (int i = 0; i < 4; i++) {
            await().until(() -> !this.cluster.jdbc()
                .queryForList(waiting, this.receiver.id(), this.cluster.clock().millis() + 10_000)
                .isEmpty());
            this.cluster.clock().advance(Duration.ofSeconds(10));
            this.cluster.kit()
                .members()
                .forEach((member) -> member.bean(LocalHub.class).messages().deliver(ChildKey.of(this.receiver.id())));
        }
        this.receiver.awaitState(5L, 6L);
    }

    @ParameterizedTest
    @CsvSource({ "durable,false", "durable,true", "stateless,false" })
    @Tag("variation")
    void messageThatIsPostponedAfterACommitKeepsItsPlace(String type, boolean named) {
        Handle to = this.cluster.create(type);
        AtomicInteger runs = new AtomicInteger();
        HubMessage message = to.message((a) -> {
            a.transaction(Propagation.REQUIRED, (_) -> a.insert(runs.incrementAndGet()));
            if (runs.get() == 1) {
                // The first purge could remove the position, and the second the name.
                database().purgeExpired();
                database().purgeExpired();
                throw new MessagePostponedException(Duration.ofSeconds(10));
            }
        });
        inTransaction((_) -> {
            this.hub.send(named ? message.named("n") : message);
            this.hub.send(to.message((a) -> a.insert(10L * runs.get())));
        });
        drain(to);
        assertThat(to.rows()).containsExactly(1L, 2L, 20L);
        assertThat(to.inbox()).doesNotContain("DEAD");
    }

    @Test
    void messageThatIsReplacedAfterACommitIsNotPostponed() {
        AtomicInteger runs = new AtomicInteger();
        this.hub.send(this.receiver.message((a) -> {
            a.transaction(Propagation.REQUIRED, (_) -> a.insert(runs.incrementAndGet()));
            CompletableFuture.runAsync(() -> this.hub.send(deposit(7).named("n")), Thread::startVirtualThread).join();
            throw new MessagePostponedException(Duration.ofSeconds(10));
        }).named("n"));
        this.receiver.awaitState(7L);
        assertThat(runs).hasValue(1);
        assertThat(this.receiver.inbox()).doesNotContain("DEAD", "PENDING");
    }

    /** An interrupt, as of a timeout, only closes the connection. */
    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "writing", "readOnly", "catching" })
    void statementOfAnInterruptedReceiverIsCanceled(String kind) {
        String product = SchemaCheck.dialectOf(this.cluster.jdbc().getDataSource()).product();
        assumeFalse(product.equals("H2"), "H2 runs the statement on the interrupted thread");
        boolean postgres = product.equals("PostgreSQL");
        String sleep = (postgres ? "select pg_sleep(600)" : "select benchmark(100000000000, sha2('a', 256))")
                + (kind.equals("writing") ? " as committed_at" : " as " + kind);
        String running = postgres ? "select 1 from pg_stat_activity where state = 'active' and query = ?"
                : "select 1 from information_schema.processlist where info = ?";
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        String hang = script((a) -> {
            if (thread.complete(Thread.currentThread())) {
                TransactionTemplate template = new TransactionTemplate(a.manager());
                template.setReadOnly(kind.equals("readOnly"));
                Runnable statement = () -> a.jdbc().execute(sleep);
                template.executeWithoutResult(
                        kind.equals("catching") ? (_) -> assertThatThrownBy(statement::run) : (_) -> statement.run());
            }
        });
        this.hub.send(HubMessage.toChild(Accounts.Account.class, this.receiver.id(), (account) -> {
            var _ = kind.equals("readOnly") ? account.plain(hang) : account.transactional(hang);
        }));
        await().until(() -> !this.cluster.jdbc().queryForList(running, sleep).isEmpty());
        thread.join().interrupt();
        await().until(() -> this.cluster.jdbc().queryForList(running, sleep).isEmpty());
        drain(this.receiver);
    }

    @Test
    @Tag("variation")
    void delayedMessageStartsANewTrace() throws Refused {
        Map<String, Map<String, String>> logged = new ConcurrentHashMap<>();
        this.sender.call().plain(script((a) -> {
            MDC.put("tenant", "acme");
            logged.put("sender", MDC.getCopyOfContextMap());
            a.hub().send(this.sender.message((_) -> logged.put("prompt", MDC.getCopyOfContextMap())));
            a.hub()
                .send(this.sender.message((_) -> logged.put("delayed", MDC.getCopyOfContextMap()))
                    .after(Duration.ofSeconds(1)));
        }));
        drain(this.sender);
        String trace = logged.get("sender").get("traceId");
        assertThat(logged.get("prompt")).containsEntry("traceId", trace);
        assertThat(logged.get("delayed")).containsEntry("tenant", "acme")
            .containsKey("traceId")
            .doesNotContainEntry("traceId", trace);
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "ordinary", "stateless" })
    void eachFurtherMessageOfAChildToItselfStartsANewTrace(String type) {
        AccountCluster.Handle poller = this.cluster.create(type);
        Map<String, String> traces = new ConcurrentHashMap<>();
        this.hub.send(poller.message((a) -> {
            traces.put("start", MDC.get("traceId"));
            a.hub().send(poller.message((b) -> {
                traces.put("first", MDC.get("traceId"));
                b.hub().send(poller.message((_) -> traces.put("second", MDC.get("traceId"))));
                b.hub().send(this.receiver.message((_) -> traces.put("other", MDC.get("traceId"))));
            }).named("poll"));
        }));
        await().until(() -> traces.size() == 4);
        String trace = traces.get("start");
        assertThat(traces).containsEntry("first", trace)
            .containsEntry("other", trace)
            .doesNotContainEntry("second", trace);
    }

    @Test
    void applicationDoesNotShortenAnOperatorsPause() {
        MessageSelector group = MessageSelector.ofGroup(this.receiver.id());
        MessagePause operators = this.cluster.bean(LocalHub.class)
            .runAsOperator("ada", () -> this.hub.pauseMessages(group));
        this.hub.pauseMessages(group, Duration.ofDays(1));
        MessagePause own = this.hub.pauseMessages(group, Duration.ofSeconds(1));
        assertThat(this.hub.messagePauses()).containsExactlyInAnyOrder(operators, own);
        assertThat(this.hub.resumeMessages(group)).isTrue();
        assertThat(this.hub.messagePauses()).isEmpty();
    }

    @Test
    void pausedGroupHoldsBackOnlyItsMessagesAndTheirSendersLaterOnes() throws Refused {
        String group = "<b>Zoë " + this.receiver.id();
        MessagePause pause = this.hub.pauseMessages(MessageSelector.ofGroup(group), Duration.ofSeconds(30));
        this.cluster.kit()
            .members()
            .forEach((member) -> assertThat(member.hub().messagePauses()).containsExactly(pause));
        LongStream.range(0, 5).forEach((i) -> this.hub.send(deposit(10 + i).inGroup(group)));

        this.sender.call().plain(script((a) -> {
            a.hub().send(deposit(1).inGroup("other"));
            a.hub().send(deposit(2));
            a.hub().send(deposit(15).inGroup(group));
            a.hub().send(deposit(16).inGroup("other"));
        }));
        this.receiver.awaitState(1L, 2L);
        MessageStore store = database().messages();
        Lane lane = store.laneOf("durable", HubMessage.Priority.NORMAL, group);
        List<MessageStore.InLane> rows = store.readLanes(List.of(new MessageStore.LaneRange(lane, -1, 10))).getFirst();
        assertThat(store.readLanes(List.of(new MessageStore.LaneRange(lane, rows.get(1).position(), 3))).getFirst())
            .isEqualTo(rows.subList(2, 5));
        assertThat(store.readLanes(List.of(new MessageStore.LaneRange(lane, rows.get(1).position(), 3),
                new MessageStore.LaneRange(lane, rows.getLast().position(), 3),
                new MessageStore.LaneRange(lane, -1, 1))))
            .isEqualTo(List.of(rows.subList(2, 5), List.of(), rows.subList(0, 1)));
        assertThat(store
            .discardUnlocked(store.list(StoredMessage.Status.PENDING, null, 2, (message) -> message.lane().equals(lane))
                .messages(), 1)
            .size()).isEqualTo(2);
        assertThat(store.readLanes(List.of(new MessageStore.LaneRange(lane, -1, 10))).getFirst()).hasSize(4);
        this.cluster.clock().advance(Duration.ofSeconds(30));
        this.receiver.awaitState(1L, 2L, 12L, 13L, 14L, 15L, 16L);
    }

    @Test
    @Tag("variation")
    void messageToAMissingChildIsCompensated() {
        Handle missing = new Handle(this.cluster, "missing");
        this.hub.send(missing.message((_) -> {
        }).onFailure(deposit(1)));
        drain(missing);
        this.receiver.awaitState(1L);
    }

    @Test
    void delayedMessagesCanBeReplacedAndCanceled() throws Refused {
        this.hub.send(deposit(-1).named("a").after(Duration.ofSeconds(1)));
        this.hub.send(deposit(-2).named("b").after(Duration.ofSeconds(1)));
        this.sender.call().transactional(script((a) -> {
            a.hub().send(deposit(3).named("a").after(Duration.ofSeconds(5)));
            a.hub().cancelMessage(this.receiver.id(), "b");
            a.hub().cancelMessage(this.receiver.id(), "unknown");
            a.hub().send(deposit(-3).named("c").after(Duration.ofSeconds(4)));
            a.hub().send(this.receiver.message((r) -> {
                r.add(2);
                r.hub().cancelMessage(this.receiver.id(), "c");
                r.hub().send(deposit(4).named("recurring").after(Duration.ofSeconds(9)));
            }).named("recurring").after(Duration.ofSeconds(3)));
            a.hub().send(deposit(1));
        }));
        this.receiver.awaitState(1L);
        this.hub.stop(this.receiver.id()).join();
        drain(this.receiver);
        this.receiver.assertState(1L, 2L, 3L, 4L);
    }

    /** Send a named message that runs until the returned future is completed. */
    private CompletableFuture<Boolean> startRunning(Handle to, boolean transactional, Accounts.Script rest) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        String script = script((a) -> {
            begun.complete(true);
            gate.join();
            rest.run(a);
        });
        this.hub.send(HubMessage.toChild(Accounts.Account.class, to.id(), (account) -> {
            var _ = transactional ? account.transactional(script) : account.plain(script);
        }).named("n").onFailure(this.sender.message((a) -> a.add(-1))));
        await().until(begun::isDone);
        return gate;
    }

    private void discard(Handle to) {
        MessageOperations operations = new MessageOperations(OperatedHub.of(this.cluster.bean(HubParts.class), null));
        this.cluster.jdbc()
            .queryForList("select id, slot from PROCESSHUB_MESSAGE where receiver = ? and status = 'PENDING'", to.id())
            .forEach((row) -> operations.discard((String) row.get("id"), (String) row.get("slot")));
    }

    private void withdraw(String how, Handle to, boolean idle) {
        switch (how) {
            case "replace" -> {
                // An idle receiver would run the first replacement if it were due.
                this.hub
                    .send(to.message((a) -> a.insert(-2)).named("n").after(idle ? Duration.ofDays(1) : Duration.ZERO));
                this.hub.send(to.message((a) -> a.insert(2)).named("n"));
            }
            case "cancel" -> this.hub.cancelMessage(to.id(), "n");
            default -> discard(to);
        }
    }

    private long epoch(Handle child) throws Refused {
        AtomicLong epoch = new AtomicLong();
        child.call().plain(script((a) -> epoch.set(a.child().epoch())));
        return epoch.get();
    }

    /** Wait for a message that follows all that this thread has sent. */
    private void awaitEarlierMessages(Handle to) {
        CompletableFuture<Boolean> delivered = new CompletableFuture<>();
        this.hub.send(to.message((_) -> delivered.complete(true)));
        await().until(delivered::isDone);
    }

    @ParameterizedTest
    @CsvSource({ "durable, false", "durable, true", "stateless, false", "stateless, true" })
    @Tag("variation")
    void runningMessageCommitsAlthoughItIsWithdrawn(String type, boolean transactional) throws Refused {
        for (String how : List.of("replace", "cancel", "discard")) {
            Handle to = this.cluster.create(type);
            long epoch = epoch(to);
            Handle witness = this.cluster.create("durable");
            CompletableFuture<Boolean> gate = startRunning(to, transactional, (a) -> {
                a.insert(1);
                a.hub().send(witness.message((w) -> w.add(1)));
            });
            withdraw(how, to, false);
            gate.complete(true);
            awaitEarlierMessages(to);
            assertThat(epoch(to)).as("epoch after %s", how).isEqualTo(epoch);
            assertThat(to.rows()).isEqualTo(how.equals("replace") ? List.of(1L, 2L) : List.of(1L));
            witness.awaitState(1L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "replace", "cancel", "discard" })
    void withdrawnMessageIsNeitherRetriedNorCompensated(String how) throws Refused {
        for (String phase : List.of("failing", "refusing", "interrupted", "between retries")) {
            Handle to = this.cluster.create("durable");
            AtomicInteger attempts = new AtomicInteger();
            CompletableFuture<Boolean> gate = startRunning(to, false, (a) -> {
                attempts.incrementAndGet();
                switch (phase) {
                    case "refusing" -> throw new Refused();
                    case "interrupted" ->
                        a.jdbc().update("update PROCESSHUB_ENTITY set epoch = epoch + 1 where child_key = ?", to.id());
                    default -> throw new IllegalStateException("broken");
                }
            });
            if (phase.equals("between retries")) {
                gate.complete(true);
                await().until(() -> !this.cluster.jdbc()
                    .queryForList("select 1 from PROCESSHUB_MESSAGE where receiver = ? and attempts = 1", to.id())
                    .isEmpty());
            }
            withdraw(how, to, phase.equals("between retries"));
            gate.complete(true);
            // The clock stands still, so a retry that is left would hold back this
            // thread.
            awaitEarlierMessages(to);
            assertThat(attempts).as(phase).hasValue(1);
            assertThat(to.rows()).as(phase).isEqualTo(how.equals("replace") ? List.of(2L) : List.of());
            assertThat(to.inbox()).as(phase).doesNotContain("DEAD", "COMPENSATED");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    @Tag("variation")
    void openTransactionOfASenderDoesNotHoldUpARunningMessage(boolean fails) throws Refused {
        long epoch = epoch(this.receiver);
        AtomicInteger attempts = new AtomicInteger();
        CompletableFuture<Boolean> gate = startRunning(this.receiver, false, (a) -> {
            assertThat(attempts.incrementAndGet() == 1 && fails).isFalse();
            a.add(1);
        });
        inTransaction((status) -> {
            status.setRollbackOnly();
            this.hub.send(deposit(-1).named("n"));
            gate.complete(true);
            this.cluster.advanceUntil(() -> this.receiver.call().amounts().contains(1L));
        });
        awaitEarlierMessages(this.receiver);
        assertThat(epoch(this.receiver)).isEqualTo(epoch);
        this.receiver.assertState(1L);
    }

    private void callReceiver(Accounts.Script script) {
        Thread.startVirtualThread(new FutureTask<>(() -> this.receiver.call().plain(script(script))));
    }

    private void enqueue(Runnable work) {
        ExecutionMonitor monitor = this.cluster.kit().awaitRunning(this.receiver.id()).bean(LocalHub.class).monitor();
        long before = monitor.queuedBytes().get();
        work.run();
        await().until(() -> monitor.queuedBytes().get() > before);
    }

    @ParameterizedTest
    @CsvSource({ "replace, true", "cancel, true", "discard, true", "discard, false" })
    void queuedMessageIsWithdrawnAndAReplacementKeepsItsPlace(String how, boolean named) throws Refused {
        long epoch = epoch(this.receiver);
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        callReceiver((_) -> {
            begun.complete(true);
            first.join();
        });
        await().until(begun::isDone);
        HubMessage message = this.receiver.message((a) -> a.insert(-1));
        // Another member would queue a notification instead of the message.
        ProcessHubTemplate holder = this.cluster.kit().awaitRunning(this.receiver.id()).hub();
        enqueue(() -> holder.send(named ? message.named("n") : message));
        CompletableFuture<List<Long>> behind = new CompletableFuture<>();
        enqueue(() -> callReceiver((_) -> behind.complete(this.receiver.rows())));
        withdraw(how, this.receiver, false);
        this.cluster.clock().advance(Duration.ofSeconds(1));
        first.complete(true);
        assertThat(await().until(() -> behind.getNow(null), Objects::nonNull))
            .isEqualTo(how.equals("replace") ? List.of(2L) : List.of());
        awaitEarlierMessages(this.receiver);
        assertThat(epoch(this.receiver)).isEqualTo(epoch);
    }

    @Test
    @Tag("variation")
    void messageThatIsReplacedAfterAPartialCommitCompletes() {
        CompletableFuture<Boolean> gate = startRunning(this.receiver, false, (a) -> {
            this.sender.call().plain(script((s) -> s.hub().send(deposit(-1).named("n"))));
            a.transaction(Propagation.REQUIRED, (_) -> a.add(1));
            this.sender.call().plain(script((s) -> s.hub().send(deposit(-2).named("n"))));
            a.add(2);
            a.hub().send(deposit(3).named("n"));
        });
        gate.complete(true);
        this.receiver.awaitState(1L, 2L, 3L);
        await().until(() -> {
            database().purgeExpired();
            return this.receiver.inbox().isEmpty();
        });
    }

    @Test
    void messageWithTheNameOfADeliveredOneDoesNotOvertakeOthers() {
        Handle to = this.cluster.create("durable");
        this.hub.send(to.message((a) -> a.add(1)).named("reused"));
        to.awaitState(1L);
        inTransaction((_) -> {
            this.hub.send(to.message((a) -> a.add(2)).named("other"));
            this.hub.send(to.message((a) -> a.add(3)).named("reused"));
        });
        to.awaitState(1L, 2L, 3L);
    }

    /** The clock stands still, so all of them are sent in the same millisecond. */
    @Test
    @Tag("variation")
    void namedAndPlainMessagesKeepTheOrderOfSending() {
        inTransaction((_) -> LongStream.range(0, 5)
            .forEach((i) -> this.hub.send((i % 2 == 0) ? deposit(i) : deposit(i).named("n" + i))));
        await().until(() -> this.receiver.inbox().isEmpty());
        this.receiver.assertState(0L, 1L, 2L, 3L, 4L);
    }

    /** A sender with a later time commits first. */
    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    @Tag("variation")
    void namedOrDelayedMessageStaysBehindItsSendersPlainOne(boolean delayed) {
        Handle paused = this.cluster.create("ordinary");
        this.hub.pause(paused.id()).join();
        long now = this.cluster.clock().millis();
        database()
            .commitMessages(List.of(new MessageChange.Send(unannounced(paused, now + 5, script((a) -> a.add(1))))));
        this.hub.send(paused.message((a) -> a.add(2)));
        HubMessage last = paused.message((a) -> a.add(3));
        this.hub.send(delayed ? last.after(Duration.ofMillis(1)) : last.named("n"));
        this.cluster.clock().advance(Duration.ofMillis(5));
        this.hub.resume(paused.id()).join();
        drain(paused);
        paused.assertState(1L, 2L, 3L);
    }

    /** An overdue message gets a late row from a slow commit or an operator's retry. */
    @Test
    @Tag("variation")
    void dueMessageStaysAheadOfItsSendersLaterPlainOne() {
        deliverBeforeLateRows(2).assertState(1L, 2L);
    }

    @Test
    @Tag("variation")
    void dueMessageStaysAheadOfAFullPageOfItsSendersPlainOnes() {
        deliverBeforeLateRows(2, 3).assertState(1L, 2L, 3L);
    }

    private Handle deliverBeforeLateRows(int... plain) {
        Handle paused = this.cluster.create("ordinary");
        this.hub.pause(paused.id()).join();
        long now = this.cluster.clock().millis();
        this.hub.send(paused.message((a) -> a.add(1)).after(Duration.ofSeconds(1)));
        this.cluster.clock().advance(Duration.ofSeconds(2));
        for (int amount : plain) {
            this.hub.send(paused.message((a) -> a.add(amount)));
        }
        for (int i = 0; i < 40; i++) {
            StoredMessage other = unannounced(paused, now, script((a) -> a.amounts()));
            database().commitMessages(List.of(new MessageChange.Send(new StoredMessage(other.id(), other.id(), "other",
                    other.call(), null, "{}", now, now + 1, other.status(), 0, null))));
        }
        this.hub.resume(paused.id()).join();
        drain(paused);
        return paused;
    }

    @Test
    @Tag("variation")
    void deletionRemovesAnEntitysOwnTimers() throws Refused {
        this.receiver.call().plain(script((a) -> a.hub().send(deposit(-1).after(Duration.ofSeconds(5)))));
        this.hub.send(deposit(1).after(Duration.ofSeconds(5)));
        this.receiver.delete();
        drain(this.receiver);
        this.receiver.assertState(1L);
    }

    @Test
    @Tag("variation")
    void pausedReceiverFillsOnlyItsOwnBacklog() {
        Handle paused = this.cluster.create("ordinary");
        this.hub.pause(paused.id()).join();
        AtomicInteger delivered = new AtomicInteger();
        HubMessage counted = paused.message((_) -> delivered.incrementAndGet());
        inTransaction((_) -> IntStream.range(0, 700).forEach((_) -> this.hub.send(counted)));
        await().until(() -> catchThrowable(() -> inTransaction((status) -> {
            status.setRollbackOnly();
            this.hub.send(counted);
        })) != null);
        // The sender may run on the other member, which learns of the backlog with its
        // next poll.
        await().untilAsserted(() -> assertThatThrownBy(() -> this.sender.call().plain(script((a) -> {
            a.hub().send(counted);
            throw new Refused();
        }))).hasMessageContaining("max-backlog"));
        assertThatThrownBy(() -> this.sender.call().plain(script((a) -> {
            a.add(1);
            a.hub().send(counted);
        }))).hasMessageContaining("max-backlog");
        this.sender.assertState();
        this.hub.send(deposit(1).after(Duration.ofSeconds(1)));
        this.cluster.clock().advance(Duration.ofSeconds(1));
        this.receiver.awaitState(1L);
        this.hub.resume(paused.id()).join();
        drain(paused);
        assertThat(delivered).hasValue(700);
    }

    private TransactionalStore database() {
        return this.cluster.bean(LocalHub.class).messages().requireDatabase();
    }

    /** Return a message that can be stored without notifying its receiver. */
    private static StoredMessage unannounced(Handle to, long sentAt, String script) {
        String id = UUID.randomUUID().toString();
        return new StoredMessage(id, id, "test",
                new StoredMessage.Invocation(to.id(), "Account#plain(java.lang.String)", "[\"" + script + "\"]"), null,
                "{}", sentAt, 0, StoredMessage.Status.PENDING, 0, null);
    }

    @Tag("extended")
    @Test
    void pollingFindsMessagesBeforeAndBehindAStuckBacklog() {
        Handle paused = this.cluster.create("ordinary");
        this.hub.pause(paused.id()).join();
        long now = this.cluster.clock().millis();
        for (int i = 0; i < 26; i++) {
            database().commitMessages(
                    Stream.<MessageChange>generate(() -> new MessageChange.Send(unannounced(paused, now, "")))
                        .limit(200)
                        .toList());
        }
        database()
            .commitMessages(List.of(new MessageChange.Send(unannounced(this.receiver, now, script((a) -> a.add(1))))));
        this.receiver.awaitState(1L);
        database().commitMessages(
                List.of(new MessageChange.Send(unannounced(this.receiver, now - 1, script((a) -> a.add(2))))));
        this.receiver.awaitState(1L, 2L);
        this.cluster.jdbc().update("delete from PROCESSHUB_MESSAGE where receiver = ?", paused.id());
    }

    @Test
    void ofConcurrentCommitsThatConsumeOneMessageExactlyOneSucceeds() {
        List<StoredMessage> messages = Stream.generate(() -> unannounced(this.receiver, Long.MAX_VALUE, ""))
            .limit(20)
            .toList();
        messages.forEach((message) -> database().commitMessages(List.of(new MessageChange.Send(message))));
        assertThat(messages.stream()
            .flatMap((message) -> Stream.of(message, message))
            .gather(Gatherers.mapConcurrent(40,
                    (message) -> Optional.of(message)
                        .filter((_) -> database().commitMessages(List.of(new MessageChange.Consume(message))))))
            .flatMap(Optional::stream)).isEqualTo(messages);
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void failedConditionCommitsNeitherTheStateNorAnyMessage(boolean replaced) {
        AtomicInteger attempts = new AtomicInteger();
        this.hub.send(this.sender.message((a) -> {
            long attempt = attempts.incrementAndGet();
            a.add(attempt);
            a.hub().send(deposit(attempt));
            if (attempt == 1) {
                a.jdbc()
                    .update(replaced ? "update PROCESSHUB_ENTITY set epoch = epoch + 1 where child_key = ?"
                            : "update PROCESSHUB_MESSAGE set id = 'another', slot = 'another' where receiver = ?",
                            this.sender.id());
            }
        }));
        this.receiver.awaitState(2L);
        this.sender.assertState(2L);
    }

    @Tag("extended")
    @Test
    void unknownMethodWaitsAndAMovedInterfaceIsFound() {
        String id = this.hub.send(deposit(1).after(Duration.ofSeconds(1)));
        String rename = "update PROCESSHUB_MESSAGE set method = ? where slot = ?";
        this.cluster.jdbc().update(rename, "com.example.Account#newer(java.lang.String)", id);
        this.cluster.clock().advance(Duration.ofSeconds(1));
        await().until(() -> this.cluster.jdbc()
            .queryForList(
                    "select 1 from PROCESSHUB_MESSAGE where slot = ? and attempts = 0 and last_error like '%has no method%'",
                    id)
            .size() == 1);
        this.cluster.jdbc().update(rename, "com.example.Account#plain(java.lang.String)", id);
        drain(this.receiver);
        this.receiver.assertState(1L);
    }

    @Test
    void undeliverableMessagesFailTheSend() {
        String to = this.receiver.id();
        Map.of("max-size",
                HubMessage.toChild(Accounts.Account.class, to, (account) -> account.plain("x".repeat(70_000))),
                "exactly one", HubMessage.toChild(Accounts.Account.class, to, (_) -> {
                }), "a future", HubMessage.toChild(Accounts.Account.class, to, (account) -> account.later("", "")),
                "No entity type", HubMessage.toEntity(Runnable.class, "1", Runnable::run), "no member has the type",
                this.cluster.create("unknown").message((_) -> {
                }), "durable", this.cluster.create("memory").message((_) -> {
                }))
            .forEach((cause, message) -> assertThatIllegalArgumentException().isThrownBy(() -> this.hub.send(message))
                .withMessageContaining(cause));
        assertThatThrownBy(() -> this.cluster.create("memory").call().plain(script((a) -> a.hub().send(deposit(1)))))
            .hasMessageContaining("processhub.durability.store");
        assertThat(this.receiver.inbox()).isEmpty();
    }

    @Test
    void methodThatFailsAfterItsOwnCommitIsNeitherRepeatedNorCompensated() {
        Handle to = this.cluster.create("stateless");
        for (long amount : List.of(1L, 2L)) {
            this.hub.send(to.message((r) -> {
                r.transaction(Propagation.REQUIRED, (_) -> r.insert(amount));
                assertThat(amount).isEqualTo(2);
            }).onFailure(deposit(-1)));
        }
        await().until(() -> to.inbox().equals(List.of("DEAD")));
        assertThat(to.rows()).containsExactly(1L, 2L);
        drain(this.receiver);
        this.receiver.assertState();
    }

}
