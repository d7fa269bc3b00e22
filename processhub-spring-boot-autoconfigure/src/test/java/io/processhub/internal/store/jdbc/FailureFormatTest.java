package io.processhub.internal.store.jdbc;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.durability.DurableTables;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.StoredMessage.Status;
import io.processhub.internal.store.jdbc.session.SqlExecutor;
import io.processhub.internal.time.Time;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;

/** The store works before {@code failure-*.sql} has run, and notices when it has. */
class FailureFormatTest {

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
            verify(server.database(), "mysql");
        }
    }

    private static void verify(DataSource database, String vendor) {
        TABLES.createForEntities(database);
        new ResourceDatabasePopulator(new ClassPathResource("io/processhub/durability/transaction-" + vendor + ".sql"))
            .execute(database);
        JdbcTransactionalStore store = new JdbcTransactionalStore(database, TABLES, "hub",
                new JdbcTransactionalStore.Settings(TestApplications.LONG, TestApplications.LONG, Duration.ofDays(1),
                        InstantSource.system()));
        assertThat(store.checkInstalled()).isTrue();
        exercise(database, store, null);

        // Only the index finds the rows behind these.
        send(store, IntStream.range(0, 1001).mapToObj((i) -> message("later-" + i, "other", "other", Status.DEAD, 50)));
        TABLES.createForTransactions(database);
        Time.advance(Duration.ofSeconds(30));
        assertThat(store.messages().listTo(CHAT, Status.DEAD, 5)).extracting(StoredMessage::id)
            .containsExactly("foreign");
        exercise(database, store, "note");
    }

    private static void exercise(DataSource database, JdbcTransactionalStore store, @Nullable String note) {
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
        assertThat(messages.listTo(CHAT, Status.DEAD, 5)).extracting(StoredMessage::note).containsExactly(note, note);
        assertThat(messages.listTo(CHAT, Status.PENDING, 1).getFirst().note()).isEqualTo(note);

        List<MessageStore.Outline> first = messages.outlineDue(100, null, 1);
        assertThat(first.getFirst().message().note()).isEqualTo(note);
        assertThat(messages.outlineDue(100, first.getFirst(), 5)).hasSize(3);
        assertThat(messages.outlineLatest(100, 1).getFirst().message().id()).isEqualTo("p3");
        assertThat(messages.frontsOf(List.of(CHAT), 100, 2)).extracting(StoredMessage::id).containsExactly("p0", "p1");
        assertThat(messages.frontsOfSenders(List.of(pending.getLast()), 100)).extracting(StoredMessage::id)
            .containsExactly("p0", "p3");
        assertThat(messages.refresh(pending)).hasSize(4);

        new SqlExecutor(database, TestApplications.LONG).inTransaction((session) -> {
            messages.deleteOwn(session, List.of(Map.entry(CHAT, CHAT)));
            return true;
        });
        assertThat(Stream.of(Status.values()).flatMap((status) -> messages.listTo(CHAT, status, 5).stream()))
            .extracting(StoredMessage::id)
            .containsExactly("foreign");
    }

    private static void send(JdbcTransactionalStore store, Stream<StoredMessage> messages) {
        store.commitMessages(messages.<MessageChange>map(MessageChange.Send::new).toList());
    }

    private static StoredMessage message(String id, String sender, String receiver, Status status, long sentAt) {
        return new StoredMessage(id, id, sender, new StoredMessage.Invocation(receiver, "work()", "[]"), null, "{}",
                sentAt, 0, status, 0, null);
    }

}
