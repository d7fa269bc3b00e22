package io.processhub.internal.feature.erasure;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.MessageIncidentEvent;
import io.processhub.MessageIncidentEvent.Kind;
import io.processhub.MessagePostponedException;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateLostEvent;
import io.processhub.internal.execution.transaction.AccountCluster;
import io.processhub.internal.feature.erasure.Chats.Chat;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.storage.jdbc.JdbcTransactionalStore;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.RollbackDetector;
import io.processhub.internal.storage.store.StateRows;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.internal.support.text.TextDigest;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.StoredState;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.feature.erasure.Chats.chat;
import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Checks what an erasure gives up, keeps, rejects and records. */
@Tag("erasure")
@Tag("messages")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ErasureOutcomeClusterTest {

    private static final Duration LATER = Duration.ofDays(1);

    private static final Map<String, Consumer<ProcessHubTemplate>> scripts = new ConcurrentHashMap<>();

    private static final Queue<MessageIncidentEvent> incidents = new ConcurrentLinkedQueue<>();

    private TestDatabase database;

    private AccountCluster cluster;

    private ProcessHubTemplate hub;

    @BeforeAll
    void start() {
        this.database = TestDatabase.postgres();
        this.cluster = new AccountCluster(this.database.url(),
                List.of(Chats.class, RunnerEntity.class, Incidents.class, WebMember.AuditRecorder.class),
                "logging.level.io.processhub.internal.member=info",
                "logging.level.io.processhub.internal.feature.erasure=info");
        this.hub = this.cluster.hub();
    }

    @AfterAll
    void stop() {
        this.cluster.close();
        this.database.close();
    }

    @ParameterizedTest
    @ValueSource(strings = { "entity", "prefix", "group" })
    void messagesOfSendersThatStayAreGivenUp(String kind) {
        String leaves = "leaves-" + kind;
        String stays = "stays-" + kind;
        HubMessage deposit = write(leaves).inGroup(leaves).after(LATER);
        call(stays, (own) -> {
            own.send(deposit.onFailure(write(stays)));
            own.send(deposit.named("named").onFailure(write(stays)));
        });
        this.hub.send(deposit.onFailure(write(stays)));
        this.hub.send(deposit);

        assertThat(erase(selector(kind, "chat", leaves)).messages()).isEqualTo(4);

        assertWrites(stays, 3);
        assertThat(rows()).doesNotContain(leaves);
        await()
            .untilAsserted(() -> assertThat(incidents).filteredOn((event) -> event.receiver().value().endsWith(leaves))
                .extracting(MessageIncidentEvent::kind)
                .containsExactlyInAnyOrder(Kind.COMPENSATED, Kind.COMPENSATED, Kind.COMPENSATED, Kind.DISCARDED));
    }

    @Test
    void compensationsShareTransactions() {
        String transactions = "select count(distinct xmin::text) from PROCESSHUB_MESSAGE where sender = '@erased'";
        HubMessage deposit = write("bulk").inGroup("bulk").after(LATER).onFailure(write("refunded"));
        call("payer", (own) -> Collections.nCopies(60, deposit).forEach(own::send));
        MessageSelector chats = new MessageSelector("chat", null, null);
        this.hub.pauseMessages(chats);
        try {
            await().until(() -> this.cluster.kit().members().getLast().hub().messagePauses().size() == 1);
            assertThat(erase(ErasureSelector.ofEntity("chat", "bulk")).messages()).isEqualTo(60);
            assertThat(this.cluster.jdbc().queryForObject(transactions, Integer.class)).isEqualTo(2);
            assertThat(erase(ErasureSelector.ofGroup("bulk")).messages()).isZero();
            assertThat(this.cluster.jdbc().queryForObject(transactions, Integer.class)).isEqualTo(2);
        }
        finally {
            this.hub.resumeMessages(chats);
        }
        assertWrites("refunded", 60);
    }

    @ParameterizedTest
    @ValueSource(strings = { "entity", "prefix" })
    @ExtendWith(OutputCaptureExtension.class)
    void dueMessagesReachTheReceiversThatStay(String kind, CapturedOutput log) {
        String leaves = "pays-" + kind;
        String stays = "paid-" + kind;
        Semaphore busy = new Semaphore(0);
        AtomicInteger received = new AtomicInteger();
        call(leaves, (own) -> {
            own.send(run(stays, (_) -> busy.acquireUninterruptibly()));
            IntStream.range(0, 9)
                .forEach((i) -> own.send(run(stays, (_) -> received.incrementAndGet()).named("n" + i)));
            own.send(run(stays, (_) -> received.addAndGet(100)).after(LATER));
        });
        await().until(busy::hasQueuedThreads);
        try (FinalSearch _ = FinalSearch.withoutWait();
                Traffic _ = new Traffic((i) -> call("other", (own) -> own.send(write("other-" + i % 3))))) {
            CompletableFuture<ErasureResult> erasure = this.hub.erase(selector(kind, "runner", leaves));
            await().until(() -> log.getOut().contains("to children that stay (messages: 10)") || this.cluster.jdbc()
                .queryForList("select id from PROCESSHUB_MESSAGE where receiver like ?", "%" + stays)
                .size() < 10);
            busy.release();

            assertThat(get(erasure).messages()).as("the delayed message").isOne();
        }
        assertThat(received).hasValue(9);
        assertThat(rows()).doesNotContain(leaves);
    }

    @Test
    void entityThatErasesItselfStillSendsTheMessagesOfThatCall() {
        AtomicReference<CompletableFuture<ErasureResult>> erasure = new AtomicReference<>();
        try (FinalSearch _ = FinalSearch.withoutWait()) {
            call("closes", (own) -> {
                own.send(write("heir"));
                erasure.set(own.erase(ErasureSelector.ofEntity("runner", "closes")));
                // An erasure that had begun would have searched the messages by now.
                get(own.erase(ErasureSelector.ofGroup("unused")));
            });
            assertThat(get(erasure.get()).messages()).isZero();
        }
        assertWrites("heir", 1);
    }

    @Test
    void erasureFailsIfTheCallThatItFollowsDoesNotEnd() {
        Semaphore work = new Semaphore(0);
        AtomicReference<CompletableFuture<ErasureResult>> erasure = new AtomicReference<>();
        CompletableFuture.runAsync(() -> call("lingers", (own) -> {
            erasure.set(own.erase(ErasureSelector.ofEntity("runner", "lingers")));
            work.acquireUninterruptibly();
        }), Thread::startVirtualThread);
        try {
            await().until(work::hasQueuedThreads);
            Time.advance(Duration.ofMinutes(3));
            assertThatThrownBy(() -> get(erasure.get()))
                .hasStackTraceContaining("the call that requested it has not ended");
        }
        finally {
            work.release();
        }
    }

    @Test
    void pausedMessageFailsTheErasureUntilItsGroupIsErased() {
        this.hub.pauseMessages(MessageSelector.ofGroup("debtor"));
        await().until(() -> this.cluster.kit().members().getLast().hub().messagePauses().size() == 1);
        chat(this.hub, "debtor/chat").write("text");
        AtomicReference<String> id = new AtomicReference<>();
        call("debtor/1", (own) -> id.set(own.send(write("creditor").inGroup("debtor"))));

        assertThatThrownBy(() -> erase(ErasureSelector.ofPrefix("debtor/")))
            .hasStackTraceContaining(id.get() + " from '@entity/runner/debtor/1'")
            .hasStackTraceContaining("PAUSE");
        assertThat(chat(this.hub, "debtor/chat").read().writes()).isOne();

        erase(ErasureSelector.ofGroup("debtor"));
        erase(ErasureSelector.ofPrefix("debtor/"));
        assertThat(rows()).doesNotContain("debtor");
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    @ExtendWith(OutputCaptureExtension.class)
    void failingMessageFailsTheErasure(boolean permanently, CapturedOutput log) {
        String leaves = "bounces-" + permanently;
        AtomicReference<String> id = new AtomicReference<>();
        call(leaves, (own) -> id.set(own.send(run("rejects", (_) -> {
            throw new IllegalStateException("expected");
        }))));
        await().until(() -> this.cluster.jdbc()
            .queryForObject("select attempts from PROCESSHUB_MESSAGE where id = ?", Integer.class, id.get()) == 1);
        CompletableFuture<ErasureResult> erasure = this.hub.erase(ErasureSelector.ofPrefix(leaves));
        await().until(() -> log.getOut().contains(leaves + "' waits for the delivery") || erasure.isDone());
        if (permanently) {
            this.cluster.advanceUntil(erasure::isDone);
        }
        else {
            Time.advance(Duration.ofMinutes(3));
        }

        assertThatThrownBy(() -> get(erasure))
            .hasStackTraceContaining("has erased nothing, because the message " + id.get())
            .hasStackTraceContaining(permanently ? "failed permanently" : "RETRY");
        this.cluster.advanceUntil(() -> rows().contains("DEAD"));
        erase(ErasureSelector.ofPrefix(leaves));
    }

    @Test
    void failedCompensationIsErasedWithTheEntityThatHasWrittenIt() {
        Consumer<ProcessHubTemplate> failure = (_) -> {
            throw new IllegalStateException("expected");
        };
        call("author", (own) -> own.send(run("declines", failure).onFailure(run("undoes", failure))));
        this.cluster.advanceUntil(() -> !this.cluster.jdbc()
            .queryForList("select id from PROCESSHUB_MESSAGE where status = 'DEAD' and receiver like '%/undoes'")
            .isEmpty());

        assertThat(erase(ErasureSelector.ofEntity("runner", "author")).messages()).isEqualTo(2);

        assertThat(rows()).doesNotContain("runner/author", "receiver=@entity/runner/undoes");
    }

    @Test
    void selectedSenderSendsNoCompensation() {
        call("both/1", (own) -> own.send(write("both/2").after(LATER).onFailure(write("third"))));
        erase(ErasureSelector.ofPrefix("both/"));
        assertWrites("third", 0);
    }

    @ParameterizedTest
    @ValueSource(strings = { "entity", "group" })
    void compensationThatWasAlreadySentIsStillDelivered(String kind) {
        String leaves = "failed-" + kind;
        MessageSelector chats = new MessageSelector("chat", null, null);
        this.hub.pauseMessages(chats);
        try {
            await().until(() -> this.cluster.kit().members().getLast().hub().messagePauses().size() == 1);
            this.hub.send(run(leaves, (_) -> {
                throw new IllegalStateException(leaves);
            }).inGroup(kind.equals("group") ? leaves : "kept").onFailure(write("refund-" + kind)));
            this.cluster.advanceUntil(() -> rows().contains("sender=@entity/runner/" + leaves));

            erase(selector(kind, "runner", leaves));
            assertThat(rows()).doesNotContain(leaves);
        }
        finally {
            this.hub.resumeMessages(chats);
        }
        assertWrites("refund-" + kind, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void runningMessageIsCompensatedOnlyIfItFails(boolean fails) {
        String leaves = "running-" + fails;
        Semaphore work = new Semaphore(0);
        this.hub.send(run(leaves, (_) -> {
            work.acquireUninterruptibly();
            if (fails) {
                throw new IllegalStateException("expected");
            }
        }).named("named").onFailure(write("refund-" + fails)));
        String delayed = this.hub.send(run(leaves, (_) -> work.release()).after(LATER));
        await().until(work::hasQueuedThreads);

        try (FinalSearch _ = FinalSearch.withoutWait()) {
            CompletableFuture<?> erasure = this.hub.erase(ErasureSelector.ofPrefix(leaves));
            await().until(() -> !rows().contains(delayed));
            work.release();
            get(erasure);
        }
        assertWrites("refund-" + fails, fails ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = { "sender", "receiver", "group", "compensation" })
    void erasureFromASelectedMessageFailsAtOnce(String part) {
        ErasureSelector selector = selector(part.equals("group") ? "group" : "prefix", "", part + "-" + part);
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        HubMessage message = run(part + "-receiver", (own) -> outcome
            .completeAsync(() -> CompletableFuture.allOf(own.erase(selector)).join(), Runnable::run));
        call(part + "-sender",
                (own) -> own.send(message.inGroup(part + "-group").onFailure(write(part + "-compensation"))));

        await().until(outcome::isDone);
        assertThat(outcome.exceptionNow()).hasMessageContaining("from a message that this erasure selects");
    }

    @ParameterizedTest
    @ValueSource(strings = { "entity", "prefix", "deleted" })
    void tablesKeepNoHashOfTheId(String kind) {
        String id = kind + "@example.org";
        String hash = TextDigest.hex("default", "@entity/chat/" + id);
        String interrupt = TextDigest.hex(TextDigest.hex(hash, "reminder"), "INTERRUPT");
        Queue<StateLostEvent> losses = this.cluster.recordLosses();
        chat(this.hub, id).write("text");
        if (kind.equals("deleted")) {
            get(this.hub.deleteEntity(Chat.class, id));
            await().until(() -> !rows().contains(id));
        }
        this.hub.cancelMessage(Chat.class, id, "reminder", true);
        assertThat(rows()).contains(hash, interrupt);

        erase(selector(kind, "chat", id));

        assertThat(rows()).doesNotContain(id, hash, interrupt);
        assertThat(chat(this.hub, id).write("new").writes()).isOne();
        assertThat(losses).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = { "entity", "prefix", "draft" })
    void readBeforeEachFinalSearchLeavesNothing(String kind) {
        String id = "read-" + kind;
        chat(this.hub, id).write("text");
        this.hub.entity(Chats.Draft.class, id).write("text");
        Queue<StateLostEvent> losses = this.cluster.recordLosses();
        Queue<Chats.Text> reads = new ConcurrentLinkedQueue<>();
        try (FinalSearch _ = new FinalSearch((wait) -> {
            reads.add(kind.equals("draft") ? this.hub.entity(Chats.Draft.class, id).read()
                    : this.hub.entity(Chat.class, id).read());
            Time.advance(wait);
        })) {
            assertThat(get(this.hub.erase(selector(kind, "chat", id))).entities())
                .isEqualTo(kind.equals("entity") ? 1 : 2);
        }
        assertThat(reads).containsExactly(Chats.Text.NONE);
        assertThat(rows()).doesNotContain("chat/" + id, TextDigest.hex("default", "@entity/chat/" + id));
        assertThat(losses).isEmpty();
    }

    @Test
    void continuousReadsDoNotFailAnErasure() {
        chat(this.hub, "watched/0").write("watched-text");
        // The skipped wait of the erasure counts toward the timeout.
        CallOptions options = CallOptions.defaults().withTimeout(TestApplications.LONG);
        try (Traffic _ = new Traffic((i) -> this.hub.entity(Chat.class, "watched/" + i % 5, options).read())) {
            erase(ErasureSelector.ofPrefix("watched/"));
        }
        assertThat(this.hub.entity(Chat.class, "watched/0").read()).isEqualTo(Chats.Text.NONE);
    }

    /** A transaction for each entity would take minutes with a slow database. */
    @Test
    void hashesOfEntitiesThatWereReadAreDeletedTogether() {
        JdbcTemplate jdbc = this.database.jdbc();
        jdbc.execute("""
                create table deletions (tx bigint);
                create function record_deletion() returns trigger language plpgsql
                    as 'begin insert into deletions values (txid_current()); return null; end';
                create trigger deletions after delete on PROCESSHUB_KEY for each row execute function record_deletion()
                """);
        try (FinalSearch _ = new FinalSearch((wait) -> {
            IntStream.range(0, 40).forEach((i) -> this.hub.entity(Chat.class, "browsed/" + i).read());
            this.cluster.clock().advance(wait);
            Time.advance(wait);
        })) {
            get(this.hub.erase(ErasureSelector.ofPrefix("browsed/")));
        }
        finally {
            jdbc.execute("drop function record_deletion cascade");
        }
        assertThat(jdbc.queryForObject("select count(distinct tx) from deletions", Integer.class)).isBetween(1, 10);
    }

    @Test
    void writeBeforeTheFinalSearchRequiresAnother() {
        Queue<Duration> waits = new ConcurrentLinkedQueue<>();
        try (FinalSearch _ = new FinalSearch((wait) -> {
            if (waits.isEmpty()) {
                chat(this.hub, "rewritten").write("text");
            }
            waits.add(wait);
            Time.advance(wait);
        })) {
            get(this.hub.erase(ErasureSelector.ofPrefix("rewritten")));
        }
        assertThat(waits).hasSize(2);
        assertThat(rows()).doesNotContain("rewritten", TextDigest.hex("default", "@entity/chat/rewritten"));
    }

    @Test
    void memberThatHasMissedAnErasureReportsOnlyLaterLosses() {
        JdbcTransactionalStore store = (JdbcTransactionalStore) this.cluster.bean(LocalHub.class)
            .messages()
            .requireDatabase();
        RollbackDetector frozen = new StateRows(store.states(), store, new WriteMonitor(System::nanoTime),
                this.cluster.clock())
            .rollbacks();
        Runnable sample = () -> ReflectionTestUtils.invokeMethod(frozen, "confirmed",
                ChildKey.of("@entity/chat/sampled"), new StoredState(0, 1, 1, new byte[] { '1' }), true);
        chat(this.hub, "sampled").write("text");
        sample.run();
        erase(ErasureSelector.ofEntity("chat", "sampled"));
        assertThat(frozen.poll()).isEqualTo(RollbackDetector.Finding.OUTDATED);

        this.cluster.clock().advance(Duration.ofSeconds(1));
        sample.run();
        assertThat(frozen.poll()).isEqualTo(RollbackDetector.Finding.LOST);
    }

    @Test
    void markerOfARestoredMessageIsErased() {
        String marker = "+" + TextDigest.hex("default", "@entity/runner/restored").substring(1);
        this.hub.send(run("restored", (_) -> {
            TestMember holder = this.cluster.kit().running("@entity/runner/restored").getFirst();
            holder.bean(TransactionTemplate.class)
                .executeWithoutResult(
                        (_) -> holder.bean(JdbcTemplate.class).update("insert into ledger values ('restored', 1)"));
            throw new MessagePostponedException(LATER);
        }));
        await().until(() -> rows().contains(marker));
        erase(ErasureSelector.ofEntity("runner", "restored"));
        assertThat(rows()).doesNotContain(marker);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void completionIsLoggedAndAudited(CapturedOutput output) {
        chat(this.hub, "audited").write("text");
        erase(ErasureSelector.ofEntity("chat", "audited"));

        assertThat(output).contains("Erased entity 'audited' of type 'chat' (entities: 1, messages: 0, pauses: 0)");
        assertThat(this.cluster.bean(WebMember.AuditRecorder.class).of("PROCESSHUB_ERASE", "audited")).singleElement()
            .satisfies((event) -> assertThat(event.getData()).containsEntry("entities", 1L)
                .containsEntry("dryRun", false));
    }

    @Test
    void commitThatNoWorkerReportsIsErased() {
        Queue<Duration> waits = new ConcurrentLinkedQueue<>();
        CompletableFuture<?> erasure;
        try (FinalSearch _ = new FinalSearch(waits::add)) {
            erasure = this.hub.erase(ErasureSelector.ofPrefix("lost/"));
            await().until(() -> erasure.isDone() || !waits.isEmpty());
        }
        try (FinalSearch _ = FinalSearch.withoutWait()) {
            storeDeadLetter("late", "@entity/runner/lost/1", "{}");
            waits.forEach(Time::advance);
            get(erasure);
        }
        assertThat(rows()).doesNotContain("lost/1");
    }

    @Test
    void compensationWithoutItsOriginFailsTheErasure() {
        storeDeadLetter("from-snapshot", "other", "{\"message-failure\":\"failed\"}");
        try {
            assertThatThrownBy(() -> erase(ErasureSelector.ofPrefix("any/")))
                .hasStackTraceContaining("from-snapshot without its original sender");
        }
        finally {
            this.database.jdbc().update("delete from PROCESSHUB_MESSAGE where id = 'from-snapshot'");
        }
    }

    private void storeDeadLetter(String id, String sender, String context) {
        this.cluster.bean(LocalHub.class)
            .messages()
            .commit(List.of(new MessageChange.Send(
                    new StoredMessage(id, id, sender, new StoredMessage.Invocation("receiver", "", "[]"), null, context,
                            1, 0, StoredMessage.Status.DEAD, 1, "failed"))));
    }

    private void assertWrites(String id, int writes) {
        this.cluster.advanceUntil(() -> !rows().contains("receiver=@entity/chat/" + id));
        assertThat(chat(this.hub, id).write("check").writes() - 1).isEqualTo(writes);
    }

    private ErasureResult erase(ErasureSelector selector) {
        return FinalSearch.erase(this.hub, selector);
    }

    private String rows() {
        return Stream.of("ENTITY", "KEY", "MESSAGE", "CHILD", "STATE")
            .map((table) -> this.cluster.jdbc().queryForList("select * from PROCESSHUB_" + table))
            .toList()
            .toString();
    }

    private static ErasureSelector selector(String kind, String type, String value) {
        return switch (kind) {
            case "entity" -> ErasureSelector.ofEntity(type, value);
            case "group" -> ErasureSelector.ofGroup(value);
            default -> ErasureSelector.ofPrefix(value);
        };
    }

    private static HubMessage write(String id) {
        return HubMessage.toEntity(Chat.class, id, (chat) -> chat.write("text"));
    }

    private void call(String id, Consumer<ProcessHubTemplate> script) {
        this.hub.entity(Runner.class, id, CallOptions.defaults().withTimeout(TestApplications.LONG))
            .run(register(script));
    }

    private static HubMessage run(String id, Consumer<ProcessHubTemplate> script) {
        return HubMessage.toEntity(Runner.class, id, (runner) -> runner.run(register(script)));
    }

    private static String register(Consumer<ProcessHubTemplate> script) {
        String name = UUID.randomUUID().toString();
        scripts.put(name, script);
        return name;
    }

    public interface Runner {

        void run(String script);

    }

    @HubEntity("runner")
    static class RunnerEntity implements Runner {

        private final ProcessHubTemplate hub;

        RunnerEntity(ProcessHubTemplate hub) {
            this.hub = hub;
        }

        @Override
        public void run(String script) {
            scripts.get(script).accept(this.hub);
        }

    }

    static class Incidents {

        @EventListener
        void on(MessageIncidentEvent event) {
            incidents.add(event);
        }

    }

}
