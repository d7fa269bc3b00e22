package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.processhub.ErasureSelector;
import io.processhub.internal.execution.transaction.CallTransaction;
import io.processhub.internal.storage.jdbc.session.HubConnectionPool;
import io.processhub.internal.storage.jdbc.session.PrimaryServer;
import io.processhub.internal.storage.store.ErasureStore.MessageRow;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.support.H2Databases;
import io.processhub.support.SmallSizes;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** An attempt continues after its message has been erased, discarded or replaced. */
@Tag("messages")
@Tag("erasure")
@Tag("database")
class LateWritesTest {

    private static final ErasureSelector ERASED = ErasureSelector.ofEntity("chat", "erased");

    private JdbcTransactionalStore store;

    private JdbcTemplate jdbc;

    @Test
    void h2() {
        verify(H2Databases.inMemory());
    }

    @Test
    @Tag("extended")
    void postgres() {
        try (TestDatabase server = TestDatabase.postgres()) {
            verify(server.database());
        }
    }

    @Test
    @Tag("extended")
    void mySql() {
        try (TestDatabase server = TestDatabase.mySql()) {
            verify(server.database());
        }
    }

    @Test
    void postponementWaitsForTheErasureOfItsCompensation() throws SQLException {
        DataSource database = JdbcConnectionPool.create(H2Databases.url() + ";LOCK_TIMEOUT=60000", "sa", "");
        install(database);
        StoredMessage message = send("e", "e");
        CallTransaction call = begin(message);

        try (Connection eraser = database.getConnection(); Statement statement = eraser.createStatement()) {
            eraser.setAutoCommit(false);
            statement.executeUpdate("update PROCESSHUB_MESSAGE set compensation = null");
            CompletableFuture<Boolean> postponed = CompletableFuture
                .supplyAsync(() -> this.store.commitMessages(call.postpone().messages()), Thread::startVirtualThread);
            String blocked = "select 1 from information_schema.sessions where blocker_id is not null";
            await().until(() -> !this.jdbc.queryForList(blocked).isEmpty());
            eraser.commit();
            assertThat(TestApplications.get(postponed)).isTrue();
        }
        assertThat(this.store.messages().exists(message)).isTrue();
        assertNoTrace();
    }

    private void install(DataSource database) {
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.create(database);
        this.jdbc = new JdbcTemplate(database);
        openStore(database);
    }

    private void openStore(DataSource database) {
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        this.store = new JdbcTransactionalStore(database, tables, "hub", new JdbcTransactionalStore.Settings(
                TestApplications.LONG, TestApplications.LONG, Duration.ofDays(1), InstantSource.system()));
        this.store.requireSchema();
    }

    private void verify(DataSource database) {
        install(database);
        assertThat(this.store.commitMessages(List.of(new MessageChange.Send(message("f", "f"))), () -> false))
            .isFalse();
        assertNoTrace();
        for (String prefix : List.of("", "name-")) {
            discardedMessageLeavesNoDeadLetter(send(prefix + "c", "c"));
            discardedMessageCanCommitInParts(send(prefix + "d", "d"));
            erasedMessageStaysErased(send(prefix + "a", "a"));
            erasedCompensationStaysErased(send(prefix + "b", "b"));
            this.jdbc.update("delete from PROCESSHUB_MESSAGE");
        }
        postponementDoesNotOverwriteAReplacementThatHasStarted();
        onePurgeDeletesSeveralKindsOfRows();
        try (SmallSizes _ = SmallSizes.inJvm(Map.of("MessageSearch.PAGE", 10));
                HubConnectionPool pool = new HubConnectionPool(database, new PrimaryServer(), () -> database,
                        new HubConnectionPool.Settings(1, TestApplications.LONG, Duration.ofHours(1)))) {
            // The write during the snapshot needs the pool's only connection.
            openStore(pool);
            snapshotIncludesAMessageThatMovesBehindTheSearch();
        }
    }

    private void postponementDoesNotOverwriteAReplacementThatHasStarted() {
        CallTransaction replaced = begin(start(send("name", "replaced")));
        StoredMessage replacement = start(send("name", "replacement"));

        assertThat(this.store.commitMessages(replaced.postpone().messages())).isTrue();

        assertThat(this.store.messages().exists(replacement)).isTrue();
        this.jdbc.update("delete from PROCESSHUB_MESSAGE");
    }

    private void onePurgeDeletesSeveralKindsOfRows() {
        assertThat(this.store.messages().discard(send("discarded", "discarded"), 2)).isTrue();
        CallTransaction delivery = begin(start(send("name", "delivered")));
        assertThat(this.store.commitMessages(delivery.finish(null).messages())).isTrue();
        assertThat(this.jdbc.queryForList("select distinct queue from PROCESSHUB_MESSAGE")).hasSize(2);

        assertThat(this.store.purgeExpired()).isFalse();

        assertThat(this.jdbc.queryForList("select id from PROCESSHUB_MESSAGE", String.class))
            .as("the name, which is purged after its position")
            .containsExactly("delivered");
        assertThat(this.store.purgeExpired()).isFalse();
        assertThat(this.jdbc.queryForList("select id from PROCESSHUB_MESSAGE")).isEmpty();
    }

    private void snapshotIncludesAMessageThatMovesBehindTheSearch() {
        IntStream.range(0, 10).forEach((i) -> send("m" + i, "m" + i));
        StoredMessage moved = send("moved", "moved");

        List<MessageRow> found = this.store.erasure().findInSnapshot(ERASED, (row) -> {
            if (row.id().equals("m0")) {
                // This makes it a provisional dead letter, and those have been read.
                begin(moved);
            }
            return row.id().equals(moved.id());
        });

        assertThat(found).extracting(MessageRow::id).containsExactly(moved.id());
        assertThat(this.store.messages().exists(moved)).isFalse();

        Object search = ReflectionTestUtils.getField(this.store.erasure(), "search");
        ReflectionTestUtils.setField(search, "window", 500);
        assertThat(this.store.erasure().findInSnapshot(ERASED, (_) -> true)).as("more than a page").isNull();
        assertThat(ReflectionTestUtils.getField(search, "window")).as("window of the following scan").isEqualTo(500);
    }

    private void erasedMessageStaysErased(StoredMessage message) {
        CallTransaction call = begin(start(message));
        this.store.erasure().searchMessages(ERASED, this.store.erasure()::deleteMessages);

        this.store.commitMessages(call.postpone().messages());
        this.store.commitMessages(call.fail(null, false, "erased").messages());
        call.add(new MessageChange.Send(message("answer", "answer")));
        assertThat(this.store.commitMessages(call.finish(null).messages())).isFalse();
        assertNoTrace();
    }

    private void erasedCompensationStaysErased(StoredMessage message) {
        this.store.erasure().searchMessages(ERASED, this.store.erasure()::removeCompensations);

        StoredMessage running = start(message);
        assertNoTrace();
        CallTransaction call = begin(running);
        assertNoTrace();
        this.store.commitMessages(call.postpone().messages());
        assertNoTrace();
        this.store.commitMessages(begin(running).fail(null, false, "broken").messages());
        assertNoTrace();
        assertThat(this.store.messages().find(message.id()).error()).endsWith("broken");
    }

    private void discardedMessageLeavesNoDeadLetter(StoredMessage message) {
        MessageStore messages = this.store.messages();
        CallTransaction call = begin(start(message));
        assertThat(messages.backlog(2).dead()).isZero();
        assertThat(messages.listTo(message.receiver(), StoredMessage.Status.DEAD, 5)).isEmpty();
        assertThat(messages.listTo(message.receiver(), StoredMessage.Status.PENDING, 5)).hasSize(1);

        List<StoredMessage> pending = messages.list(StoredMessage.Status.PENDING, null, 5).messages();
        messages.requestInterrupts(pending);
        assertThat(messages.discardUnlocked(pending, 2).size()).isOne();
        assertThat(messages.findWithdrawn(List.of(message.runningCopy()))).containsEntry(message.id(), true);
        this.store.commitMessages(call.postpone().messages());
        this.store.commitMessages(call.fail(null, false, "interrupted").messages());
        assertThat(StoredMessage.Status.values())
            .allSatisfy((status) -> assertThat(messages.listTo(message.receiver(), status, 5)).isEmpty());
    }

    private void discardedMessageCanCommitInParts(StoredMessage message) {
        StoredMessage running = start(message);
        assertThat(this.store.messages().discard(running, 2)).isTrue();
        CallTransaction call = begin(running);

        assertThat(this.store.messages().findWithdrawn(List.of(running))).containsEntry(message.id(), false);
        call.add(new MessageChange.Send(message("reply", "reply")));
        assertThat(this.store.commitMessages(call.finish(null).messages())).isTrue();
    }

    private void assertNoTrace() {
        assertThat(this.jdbc.queryForList("select * from PROCESSHUB_MESSAGE").toString()).doesNotContain("erased");
    }

    private StoredMessage send(String slot, String id) {
        StoredMessage message = message(slot, id);
        this.store.commitMessages(List.of(new MessageChange.Send(message)));
        return message;
    }

    private StoredMessage start(StoredMessage message) {
        assertThat(!message.isNamed() || this.store.messages().start(message)).isTrue();
        return message.runningCopy();
    }

    private CallTransaction begin(StoredMessage running) {
        CallTransaction call = new CallTransaction(running.receiver(), null);
        call.triggeredBy(new CallTransaction.Trigger.Delivery(running));
        assertThat(this.store.commitMessages(call.suspend().messages())).isTrue();
        return call;
    }

    private static StoredMessage message(String slot, String id) {
        return new StoredMessage(slot, id, "sender", new StoredMessage.Invocation("receiver", "work()", "[]"),
                "{\"receiver\":\"@entity/chat/erased\"}", "{}", 1, 0, StoredMessage.Status.PENDING, 0, null);
    }

}
