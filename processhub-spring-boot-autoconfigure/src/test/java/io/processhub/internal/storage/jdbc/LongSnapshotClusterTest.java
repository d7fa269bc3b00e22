package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.internal.storage.store.Attachments;
import io.processhub.internal.storage.store.ConditionalEntityStore.Expected;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.text.TextDigest;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.EntityStore;
import io.processhub.support.Counters;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Delivers messages while another session holds a snapshot, as a backup does. */
@Tag("database")
@Tag("messages")
@Tag("transactions")
@Tag("actuator")
@Tag("extended")
class LongSnapshotClusterTest {

    private static final int DEAD_ROWS = LongRun.size(60_000, 360_000);

    private static final Queue<Integer> received = new ConcurrentLinkedQueue<>();

    private static final AtomicInteger sent = new AtomicInteger();

    @Tag("long")
    @Test
    void deliveredRowsCostNothingAndLateCommitsKeepTheirOrder() throws SQLException {
        try (TestDatabase server = TestDatabase.postgres();
                TestApplications cluster = TestApplications.withPreset(server.url(),
                        "processhub.durability.initialize-schema=always");
                Connection backup = DriverManager.getConnection(server.url())) {
            ProcessHubTemplate hub = cluster.startHub(Application.class);
            JdbcTemplate jdbc = cluster.jdbc();
            deliver(hub, LongRun.size(100, 10_000));
            double rate = deliver(hub, LongRun.size(100, 5000));
            backup.setAutoCommit(false);
            backup.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            String pid = new JdbcTemplate(new SingleConnectionDataSource(backup, true))
                .queryForObject("select pg_backend_pid()", String.class);
            addDeadRows(jdbc);

            await().untilAsserted(() -> assertThat(pagesPerMessage(hub, jdbc)).isLessThan(DEAD_ROWS / 400));
            System.out.printf("%.0f messages a second, and %.0f behind the snapshot%n", rate,
                    deliver(hub, LongRun.size(100, 5000)));

            commitLate(hub, cluster, jdbc);
            LocalHub local = cluster.context(hub).getBean(LocalHub.class);
            assertThat(String.valueOf(local.messages().requireDatabase().messages().longSnapshot()))
                .contains("PID " + pid + ",");
            if (LongRun.size(0, 1) > 0) {
                await().atMost(Duration.ofMinutes(2))
                    .until(() -> HubHealthIndicator.detailsOf(local).containsKey("snapshot"));
            }
            backup.rollback();
            await().until(() -> local.messages().requireDatabase().messages().longSnapshot() == null);
        }
    }

    /**
     * Send messages one at a time, a tenth of them with a name, and return their rate.
     */
    private static double deliver(ProcessHubTemplate hub, int count) {
        received.clear();
        long begin = System.nanoTime();
        for (int i = 0; i < count; i++) {
            HubMessage message = message(i);
            hub.send((sent.getAndIncrement() % 10 == 0) ? message.named(UUID.randomUUID().toString()) : message);
        }
        await().pollInterval(Duration.ofMillis(5)).until(() -> received.size() == count);
        return count * 1e9 / (System.nanoTime() - begin);
    }

    private static HubMessage message(int number) {
        return HubMessage.toEntity(InboxApi.class, "busy", (inbox) -> inbox.accept(number));
    }

    /** Every tenth row had a delay. The rows are deleted before any member sees them. */
    private static void addDeadRows(JdbcTemplate jdbc) {
        String inbox = TextDigest.hex("default", "@entity/inbox/busy");
        long hourAgo = System.currentTimeMillis() - 3_600_000;
        jdbc.update(
                """
                        insert into PROCESSHUB_MESSAGE (slot, id, hub_id, sender, receiver, method, args, context, status, attempts,
                            sent_at, queue, ready_at, inbox, due_at, retry_at, poll_at)
                        select concat('m', n), concat('m', n), 'default', 's', 'r', '', repeat('x', 200), '', 'PENDING', 0,
                            0, ?, ? + n, ?, case when mod(n, 10) = 0 then ? + n else 0 end, 0, 0 from generate_series(1, ?) n;
                        delete from PROCESSHUB_MESSAGE where sender = 's'""",
                TextDigest.hex("default", "PENDING"), hourAgo, inbox, hourAgo, DEAD_ROWS);
        // Rows without an inbox sort last, and make PostgreSQL fill the pages before them
        // only by half.
        jdbc.execute("reindex index PROCESSHUB_MESSAGE_INBOX");
    }

    /** The server publishes its statistics about once a second. */
    private static long pagesPerMessage(ProcessHubTemplate hub, JdbcTemplate jdbc) {
        String pages = "select heap_blks_read + heap_blks_hit + idx_blks_read + idx_blks_hit from pg_statio_user_tables"
                + " where relname = 'processhub_message'";
        long before = jdbc.queryForObject(pages, Long.class);
        int count = 0;
        for (long end = System.nanoTime() + 3_000_000_000L; System.nanoTime() - end < 0; count += 2) {
            deliver(hub, 2);
            // A floor trails by some seconds, so the cost would grow with the machine's
            // speed.
            LockSupport.parkNanos(Duration.ofMillis(15).toNanos());
        }
        return (jdbc.queryForObject(pages, Long.class) - before) / count;
    }

    /** The open transaction has the smallest numbers, and replaces a named message. */
    private static void commitLate(ProcessHubTemplate hub, TestApplications cluster, JdbcTemplate jdbc) {
        hub.send(message(0).named("replaced").after(Duration.ofHours(1)));
        pagesPerMessage(hub, jdbc);
        new TransactionTemplate(new DataSourceTransactionManager(cluster.context(hub).getBean(DataSource.class)))
            .executeWithoutResult((_) -> {
                hub.send(message(1));
                hub.send(message(2).named("replaced"));
                CompletableFuture.runAsync(() -> pagesPerMessage(hub, jdbc), Thread.ofVirtual()::start).join();
                received.clear();
            });
        hub.send(message(3));

        // Sooner than a floor expires.
        await().atMost(Duration.ofSeconds(30)).until(() -> received.size() == 3);
        assertThat(received).containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @CsvSource({ "first, 0", "first, 2000", "name, 0", "name, 2000" })
    void anotherMemberFindsAMessageThatBecomesPendingAgain(String slot, long dueAt) throws SQLException {
        try (TestDatabase server = TestDatabase.postgres();
                Connection backup = DriverManager.getConnection(server.url())) {
            DurableTables tables = new DurableTables(DurableTables.PREFIX);
            tables.create(server.database());
            JdbcTransactionalStore.Settings settings = new JdbcTransactionalStore.Settings(TestApplications.LONG,
                    TestApplications.LONG, Duration.ofDays(1), InstantSource.system());
            JdbcTransactionalStore holder = new JdbcTransactionalStore(server.database(), tables, "hub", settings);
            MessageStore other = new JdbcTransactionalStore(server.database(), tables, "hub", settings).messages();
            new JdbcTemplate(new SingleConnectionDataSource(backup, true))
                .execute("begin isolation level repeatable read; select 1");
            StoredMessage first = stored(slot, "first", 1000, dueAt);
            StoredMessage running = first.runningCopy();
            StoredMessage dead = first.as(StoredMessage.Status.DEAD, 1, "begun");
            holder.commitMessages(List.of(new MessageChange.Send(first),
                    new MessageChange.Send(stored("second", "second", 3000, 0))));

            for (int postponement = 0; postponement < 2; postponement++) {
                begin(holder, first, dead);
                assertPendingWhileFloorsRise(other, "second");

                holder.commitMessages(List.of(new MessageChange.Restore(running)));
                holder.purgeExpired();

                assertInbox(other, "first", "second");
                holder.messages().retryAt(running, 4000, 0, "postponed");
                assertPendingWhileFloorsRise(other, "first", "second");
            }

            // A dead letter that an operator retries is sent again.
            begin(holder, first, dead);
            assertPendingWhileFloorsRise(other, "second");
            StoredMessage retried = dead.as(StoredMessage.Status.PENDING, 0, null);
            holder.commitMessages(List.of(new MessageChange.Consume(dead), new MessageChange.Send(retried)));
            assertPendingWhileFloorsRise(other, "second", "first");

            holder.commitMessages(List.of(new MessageChange.Consume(retried)));
            await().untilAsserted(() -> {
                holder.purgeExpired();
                assertThat(server.jdbc().queryForList("select id from PROCESSHUB_MESSAGE", String.class))
                    .containsExactly("second");
            });
        }
    }

    private static StoredMessage stored(String slot, String id, long sentAt, long dueAt) {
        return new StoredMessage(slot, id, "sender", new StoredMessage.Invocation("receiver", "pay", "[]"), null, "{}",
                sentAt, dueAt, StoredMessage.Status.PENDING, 0, null);
    }

    private static void begin(JdbcTransactionalStore store, StoredMessage message, StoredMessage deadLetter) {
        if (message.isNamed()) {
            assertThat(store.messages().start(message)).isTrue();
        }
        assertThat(store.commitMessages(List.of(new MessageChange.Begin(message.runningCopy(), deadLetter)))).isTrue();
    }

    private static void assertPendingWhileFloorsRise(MessageStore store, String... ids) {
        for (int raise = 0; raise < 2; raise++) {
            await().pollDelay(Duration.ZERO).until(() -> {
                Time.advance(Duration.ofSeconds(1));
                store.checkSnapshots();
                return store.longSnapshot() != null;
            });
            assertInbox(store, ids);
            assertThat(store.findDue(10_000, MessageStore.Due.START, 10)).hasSize(ids.length);
        }
    }

    private static void assertInbox(MessageStore store, String... ids) {
        assertThat(store.next(ChildKey.of("receiver"), 10_000, 10)).extracting(StoredMessage::id).containsExactly(ids);
    }

    @Test
    void purgeVisitsDeletedKeysOnce() throws SQLException {
        try (TestDatabase server = TestDatabase.postgres();
                SingleConnectionDataSource database = new SingleConnectionDataSource(server.url(), true);
                Connection backup = DriverManager.getConnection(server.url())) {
            DurableTables tables = new DurableTables(DurableTables.PREFIX);
            tables.create(database);
            JdbcTransactionalStore store = new JdbcTransactionalStore(database, tables, "hub",
                    new JdbcTransactionalStore.Settings(TestApplications.LONG, TestApplications.LONG,
                            Duration.ofDays(1), InstantSource.system()));
            JdbcTemplate jdbc = new JdbcTemplate(database);
            jdbc.execute("alter table PROCESSHUB_KEY set (autovacuum_enabled = off)");
            new JdbcTemplate(new SingleConnectionDataSource(backup, true))
                .execute("begin isolation level repeatable read; select 1");
            jdbc.execute("insert into PROCESSHUB_KEY select n, 'hub', 1, null, n from generate_series(1, 20000) n");
            LongSupplier pages = () -> {
                jdbc.execute("select pg_stat_force_next_flush()");
                return jdbc.queryForObject(
                        "select heap_blks_read + heap_blks_hit from pg_statio_user_tables where relname = 'processhub_key'",
                        Long.class);
            };
            await().untilAsserted(() -> {
                store.messages().checkSnapshots();
                long before = pages.getAsLong();
                assertThat(store.purgeExpired()).isFalse();
                assertThat(pages.getAsLong() - before).isLessThan(10);
            });
            assertThat(jdbc.queryForList("select 1 from PROCESSHUB_KEY")).isEmpty();
        }
    }

    /** Overlapping reports look like one snapshot that never ends. */
    @Test
    void namesArePurgedEvenIfASnapshotIsAlwaysHeld() throws SQLException {
        try (TestDatabase server = TestDatabase.postgres();
                Connection report = DriverManager.getConnection(server.url())) {
            DurableTables tables = new DurableTables(DurableTables.PREFIX);
            tables.create(server.database());
            JdbcTransactionalStore store = new JdbcTransactionalStore(server.database(), tables, "hub",
                    new JdbcTransactionalStore.Settings(TestApplications.LONG, TestApplications.LONG,
                            Duration.ofDays(1), InstantSource.system()));
            new JdbcTemplate(new SingleConnectionDataSource(report, true))
                .execute("begin isolation level repeatable read; select 1");
            server.jdbc()
                .update("""
                        insert into PROCESSHUB_MESSAGE (slot, id, hub_id, sender, receiver, method, args, context,
                            status, attempts, sent_at, queue, ready_at, due_at, retry_at, poll_at)
                        values ('name', 'm', 'hub', 's', 'r', '', '', '', 'STARTED', 0, 0, ?, 0, 0, 0, 0)""",
                        TextDigest.hex("hub", "STARTED"));
            store.messages().checkSnapshots();
            Time.advance(Duration.ofMinutes(5));
            await().until(() -> {
                store.messages().checkSnapshots();
                return store.messages().longSnapshot() != null;
            });

            assertThat(store.purgeExpired()).isFalse();

            assertThat(server.jdbc().queryForList("select slot from PROCESSHUB_MESSAGE")).isEmpty();
        }
    }

    @Test
    void writesOfBusyEntitiesSkipTheirEarlierVersions() throws SQLException {
        try (TestDatabase server = TestDatabase.postgres();
                SingleConnectionDataSource database = new SingleConnectionDataSource(server.url(), true);
                Connection backup = DriverManager.getConnection(server.url())) {
            DurableTables tables = new DurableTables(DurableTables.PREFIX);
            tables.create(database);
            JdbcTransactionalStore store = new JdbcTransactionalStore(database, tables, "hub",
                    new JdbcTransactionalStore.Settings(TestApplications.LONG, TestApplications.LONG,
                            Duration.ofDays(1), InstantSource.system()));
            JdbcTemplate jdbc = new JdbcTemplate(database);
            new JdbcTemplate(new SingleConnectionDataSource(backup, true))
                .execute("begin isolation level repeatable read; select 1");
            jdbc.execute("""
                    insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version)
                        select 'hub', n, 1, 0 from generate_series(0, 7) n;
                    do $$ begin for i in 1..1500 loop update PROCESSHUB_ENTITY set version = 0; end loop; end $$""");
            await().until(() -> {
                store.messages().checkSnapshots();
                return store.messages().longSnapshot() != null;
            });
            LongSupplier pages = () -> {
                jdbc.execute("select pg_stat_force_next_flush()");
                return jdbc.queryForObject("select heap_blks_read + heap_blks_hit from pg_statio_user_tables"
                        + " where relname = 'processhub_entity'", Long.class);
            };
            long tablePages = jdbc.queryForObject("select pg_relation_size('PROCESSHUB_ENTITY') / 8192", Long.class);
            long before = pages.getAsLong();

            for (int i = 0; i < 400; i++) {
                store.messages().checkSnapshots();
                assertThat(store.commit(List.of(write(i % 8, 1, i / 8, i % 3 == 0)))).isTrue();
            }

            assertThat((pages.getAsLong() - before) / 400).isLessThan(tablePages / 4);
            jdbc.execute("update PROCESSHUB_ENTITY set epoch = 2 where child_key <> '2'");
            assertThat(store.commit(List.of(write(0, 1, 50, true)))).as("fenced write").isFalse();
            assertThat(store.commit(List.of(write(1, 2, 50, true)))).as("write of a row that has moved").isTrue();
            assertThat(store.commit(List.of(write(2, 1, 49, false)))).as("write on an older version").isFalse();
        }
    }

    private static TransactionalStore.Commit write(int entity, long epoch, long version, boolean withKey) {
        ChildKey key = ChildKey.of(Integer.toString(entity));
        return new TransactionalStore.Commit(key,
                new Replace(key, new Expected(epoch, version, version),
                        new EntityStore.Entry(epoch, version + 1, null, null)),
                new Attachments(withKey ? Map.of(UUID.randomUUID(), new Receipt(0, 0, null, null, 0)) : Map.of(),
                        List.of(), false));
    }

    @Test
    void theOpenWriteIsNamedInsteadOfLaterSnapshots() throws SQLException {
        try (TestDatabase server = TestDatabase.postgres();
                Connection earlier = DriverManager.getConnection(server.url());
                Connection writer = DriverManager.getConnection(server.url());
                Connection later = DriverManager.getConnection(server.url())) {
            DurableTables tables = new DurableTables(DurableTables.PREFIX);
            tables.create(server.database());
            MessageStore store = new JdbcTransactionalStore(server.database(), tables, "hub",
                    new JdbcTransactionalStore.Settings(TestApplications.LONG, TestApplications.LONG,
                            Duration.ofDays(1), InstantSource.system()))
                .messages();
            writer.setAutoCommit(false);
            String pid = new JdbcTemplate(new SingleConnectionDataSource(writer, true))
                .queryForObject("select pg_backend_pid() where txid_current() > 0", String.class);
            server.jdbc().execute("select txid_current()");
            for (Connection reader : List.of(earlier, later)) {
                new JdbcTemplate(new SingleConnectionDataSource(reader, true))
                    .execute("begin isolation level repeatable read; select 1");
            }

            await().until(() -> {
                store.checkSnapshots();
                return store.longSnapshot() != null;
            });

            assertThat(String.valueOf(store.longSnapshot())).contains("PID " + pid + ",");
        }
    }

    @Test
    void healthNamesTheHolderAfterAMinute() {
        assertThat(new MessageStore.LongSnapshot("the session with the PID 7", Duration.ofSeconds(59)).problem())
            .isNull();
        assertThat(new MessageStore.LongSnapshot("the session with the PID 7", Duration.ofSeconds(90)).problem())
            .contains("1 min", "PID 7");
    }

    interface InboxApi {

        void accept(int number);

    }

    @HubProcess(value = "inbox", idleTimeout = "10m")
    static class Inbox implements InboxApi {

        @Override
        public void accept(int number) {
            received.add(number);
        }

    }

    @Import(Inbox.class)
    static class Application extends Counters.Worker {

    }

}
