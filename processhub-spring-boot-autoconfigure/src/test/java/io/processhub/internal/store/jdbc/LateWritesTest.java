package io.processhub.internal.store.jdbc;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.ErasureSelector;
import io.processhub.durability.DurableTables;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.transaction.CallTransaction;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** A member that was frozen during an erasure continues with what it has read before. */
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

    private void verify(DataSource database) {
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.createForEntities(database);
        tables.createForTransactions(database);
        this.jdbc = new JdbcTemplate(database);
        this.store = new JdbcTransactionalStore(database, tables, "hub", new JdbcTransactionalStore.Settings(
                TestApplications.LONG, TestApplications.LONG, Duration.ofDays(1), InstantSource.system()));
        assertThat(this.store.checkInstalled()).isTrue();
        for (String prefix : List.of("", "name-")) {
            erasedMessageStaysErased(send(prefix + "a", "a"));
            erasedCompensationStaysErased(send(prefix + "b", "b"));
            this.jdbc.update("delete from PROCESSHUB_MESSAGE");
        }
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
        CallTransaction call = new CallTransaction(running.receiver());
        call.triggeredBy(new CallTransaction.Trigger.Delivery(running));
        assertThat(this.store.commitMessages(call.suspend().messages())).isTrue();
        return call;
    }

    private static StoredMessage message(String slot, String id) {
        return new StoredMessage(slot, id, "sender", new StoredMessage.Invocation("receiver", "work()", "[]"),
                "{\"receiver\":\"@entity/chat/erased\"}", "{}", 1, 0, StoredMessage.Status.PENDING, 0, null);
    }

}
