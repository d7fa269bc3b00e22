package io.processhub.internal.storage.jdbc;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Status;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Finds failed messages and their notes in a table that the script has upgraded. */
@Tag("messages")
@Tag("database")
@Tag("upgrades")
class FailedMessagesTest {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    private static final ChildKey CHAT = ChildKey.of("@entity/chat/1");

    @Test
    void h2() {
        verify(H2Databases.inMemory(), "h2");
    }

    @Test
    @Tag("extended")
    void postgres() {
        try (TestDatabase server = TestDatabase.postgres()) {
            verify(server.database(), "postgresql");
        }
    }

    @Test
    @Tag("extended")
    void mySql() {
        try (TestDatabase server = TestDatabase.mySql()) {
            verify(server.database(), "mysql");
        }
    }

    @Test
    @Tag("long")
    void mariaDb() {
        try (TestDatabase server = TestDatabase.mariaDb()) {
            verify(server.database(), "mariadb");
        }
    }

    private static void verify(DataSource database, String vendor) {
        TABLES.create(database);
        JdbcTransactionalStore store = new JdbcTransactionalStore(database, TABLES, "hub",
                new JdbcTransactionalStore.Settings(TestApplications.LONG, TestApplications.LONG, Duration.ofDays(1),
                        InstantSource.system()));
        send(store, IntStream.range(0, 1001).mapToObj((i) -> message("later-" + i, "other", "other", Status.DEAD, 50)));
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("alter table PROCESSHUB_MESSAGE drop column last_attempt");
        jdbc.execute(List.of("mysql", "mariadb").contains(vendor) ? "drop index failed on PROCESSHUB_MESSAGE"
                : "drop index PROCESSHUB_MESSAGE_FAILED");
        assertThatThrownBy(store::requireSchema)
            .hasMessageContaining("io/processhub/schema/" + vendor + "/R__processhub.sql");

        List<Long> tables = innoDbTables(database, vendor);
        TABLES.create(database);
        assertThat(innoDbTables(database, vendor)).as("a copied table has a new ID").isEqualTo(tables);
        store.requireSchema();
        exercise(database, store);

        // A run that was interrupted after the index is completed.
        jdbc.execute("alter table PROCESSHUB_MESSAGE drop column last_attempt");
        TABLES.create(database);
        assertThat(jdbc.queryForList("select last_attempt from PROCESSHUB_MESSAGE")).hasSize(1002);
    }

    private static List<Long> innoDbTables(DataSource database, String vendor) {
        String view = Map.of("mysql", "innodb_tables", "mariadb", "innodb_sys_tables").get(vendor);
        return (view == null) ? List.of()
                : new JdbcTemplate(database).queryForList("select table_id from information_schema." + view
                        + " where name like concat(database(), '/%') order by name", Long.class);
    }

    private static void exercise(DataSource database, JdbcTransactionalStore store) {
        JdbcMessageStore messages = (JdbcMessageStore) store.messages();
        String self = CHAT.value();
        List<StoredMessage> pending = IntStream.range(0, 4)
            .mapToObj((i) -> message("p" + i, self, self, Status.PENDING, i + 1))
            .toList();
        send(store, pending.stream());
        send(store,
                Stream
                    .of(message("own", self, self, Status.DEAD, 1), message("foreign", "other", self, Status.DEAD, 2),
                            message("compensated", self, self, Status.COMPENSATED, 1))
                    .map((failed) -> failed.withNote("note")));
        messages.retryAt(pending.getFirst().withNote("note"), 200, 1, "error");
        assertThat(messages.listTo(CHAT, Status.DEAD, 5)).extracting(StoredMessage::note)
            .containsExactly("note", "note");
        assertThat(messages.listTo(CHAT, Status.PENDING, 1).getFirst().note()).isEqualTo("note");

        List<MessageStore.Outline> first = messages.outlineDue(100, null, 1);
        assertThat(first.getFirst().message().note()).isEqualTo("note");
        assertThat(messages.outlineDue(100, first.getFirst(), 5)).hasSize(3);
        assertThat(messages.outlineLatest(100, 1).getFirst().message().id()).isEqualTo("p3");
        assertThat(messages.frontsOf(List.of(CHAT), 100, 2)).extracting(StoredMessage::id).containsExactly("p0", "p1");
        assertThat(messages.frontsOfSenders(List.of(pending.getLast()), 100)).extracting(StoredMessage::id)
            .containsExactly("p0", "p3");
        assertThat(messages.refresh(pending)).hasSize(4);

        deleteOwn(database, messages);
        assertThat(Stream.of(Status.values()).flatMap((status) -> messages.listTo(CHAT, status, 5).stream()))
            .extracting(StoredMessage::id)
            .containsExactly("foreign");
    }

    private static void deleteOwn(DataSource database, JdbcMessageStore messages) {
        new SqlExecutor(database, TestApplications.LONG).inTransaction((session) -> {
            messages.cleanup().deleteOwn(session, List.of(Map.entry(CHAT, CHAT)));
            return true;
        });
    }

    private static void send(JdbcTransactionalStore store, Stream<StoredMessage> messages) {
        store.commitMessages(messages.<MessageChange>map(MessageChange.Send::new).toList());
    }

    private static StoredMessage message(String id, String sender, String receiver, Status status, long sentAt) {
        return new StoredMessage(id, id, sender, new StoredMessage.Invocation(receiver, "work()", "[]"), null, "{}",
                sentAt, 0, status, 0, null);
    }

}
