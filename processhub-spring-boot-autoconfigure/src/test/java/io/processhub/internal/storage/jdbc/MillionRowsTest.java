package io.processhub.internal.storage.jdbc;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ErasureSelector;
import io.processhub.internal.storage.jdbc.dialect.EntityTable;
import io.processhub.internal.storage.jdbc.dialect.RowAddresses;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.Attachments;
import io.processhub.internal.storage.store.ConditionalEntityStore;
import io.processhub.internal.storage.store.ConditionalEntityStore.Write;
import io.processhub.internal.storage.store.DueAlarm;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.text.TextDigest;
import io.processhub.runtime.EntityStore.Entry;
import io.processhub.runtime.StoredState;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that no recurring statement scans a table with a million rows. The test counts
 * the rows or pages that the database reads, and only prints the times. One connection
 * executes all statements, first while the tables are empty, so that outdated cached
 * plans take effect.
 */
@Tag("database")
@Tag("messages")
@Tag("erasure")
@Tag("entities")
@Tag("long")
class MillionRowsTest {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    private static final int EXECUTIONS = 120;

    private static final Entry ENTRY = new Entry(1, 1, new byte[20], null);

    private long epoch = 1;

    @Test
    void postgres() {
        try (TestDatabase server = TestDatabase.postgres()) {
            check(server.url(), "analyze ", (jdbc) -> {
                jdbc.execute("select pg_stat_force_next_flush()");
                return jdbc.queryForObject(
                        "select sum(heap_blks_read + heap_blks_hit + idx_blks_read + idx_blks_hit) from pg_statio_user_tables",
                        Long.class);
            });
        }
    }

    @Test
    void mySql() {
        try (TestDatabase server = TestDatabase.mySql()) {
            check(server.url() + "&useServerPrepStmts=true&cachePrepStmts=true", "analyze table ",
                    (jdbc) -> jdbc.query("show session status like 'Handler_read%'", (row, _) -> row.getLong(2))
                        .stream()
                        .mapToLong(Long::longValue)
                        .sum());
        }
    }

    private void check(String url, String analyze, ToLongFunction<JdbcTemplate> reads) {
        try (SingleConnectionDataSource database = new SingleConnectionDataSource(url, true)) {
            JdbcTemplate jdbc = new JdbcTemplate(database);
            TABLES.create(database);
            if (SchemaCheck.dialectOf(database).product().equals("PostgreSQL")) {
                // The reads of autovacuum would be counted too.
                Stream.of("ENTITY", "STATE", "CHILD", "KEY", "MESSAGE")
                    .forEach((table) -> jdbc
                        .execute("alter table PROCESSHUB_" + table + " set (autovacuum_enabled = off)"));
            }
            Map<String, Runnable> operations = operations(database);
            operations.values().forEach((operation) -> IntStream.range(0, 20).forEach((_) -> operation.run()));
            fill(jdbc);
            for (String statistics : List.of("outdated", "current")) {
                checkErasure(database, () -> reads.applyAsLong(jdbc));
                operations.forEach((name, operation) -> {
                    long nanos = 0;
                    long most = 0;
                    for (int i = 0; i < EXECUTIONS; i++) {
                        long before = reads.applyAsLong(jdbc);
                        long begin = System.nanoTime();
                        operation.run();
                        nanos += (i >= 100) ? System.nanoTime() - begin : 0;
                        most = Math.max(most, reads.applyAsLong(jdbc) - before);
                        // A bucket holds 1/271 of the rows.
                        assertThat(most).as("%s, %s statistics, execution %d", name, statistics, i)
                            .isBetween(1L, name.equals("load a bucket") ? 6000L : 3000L);
                    }
                    System.out.printf("%s, %s statistics, %s: %.1f ms, at most %d reads%n",
                            SchemaCheck.dialectOf(database).product(), statistics, name,
                            nanos / 1e6 / (EXECUTIONS - 100), most);
                });
                jdbc.execute(analyze
                        + "PROCESSHUB_ENTITY, PROCESSHUB_STATE, PROCESSHUB_CHILD, PROCESSHUB_KEY, PROCESSHUB_MESSAGE");
            }
        }
    }

    /** A search reads each message about twice. */
    private static void checkErasure(DataSource database, LongSupplier reads) {
        MessageSearch search = new MessageSearch(new SqlExecutor(database, TestApplications.LONG), "PROCESSHUB_MESSAGE",
                new EntityTable("PROCESSHUB_ENTITY", "hub", new RowAddresses(() -> false)));
        long before = reads.getAsLong();
        long begin = System.nanoTime();
        search.search(ErasureSelector.ofPrefix("absent/"), (page) -> assertThat(page).isEmpty());
        System.out.printf("search for an erasure: %.1f s%n", (System.nanoTime() - begin) / 1e9);
        assertThat(reads.getAsLong() - before).isBetween(1L, 2_500_000L);
        before = reads.getAsLong();
        assertThat(search.findInSnapshot(ErasureSelector.ofPrefix("absent/"), (_) -> true)).isEmpty();
        assertThat(reads.getAsLong() - before).isBetween(1L, 2_500_000L);
    }

    /** Spread the alarms over 24 hours, in an order unrelated to the keys. */
    private static void fill(JdbcTemplate jdbc) {
        jdbc.execute("create table thousand (i bigint)");
        jdbc.execute("insert into thousand values "
                + IntStream.range(0, 1000).mapToObj((i) -> "(" + i + ")").collect(Collectors.joining(",")));
        String million = " from (select 1000000 + a.i * 1000 + b.i as n from thousand a, thousand b) numbers order by numbers.n";
        jdbc.execute(
                "insert into PROCESSHUB_ENTITY select 'hub', concat('k', n), 1, 1, 'state', mod(n * 7919, 1000000) * 86, null, 1"
                        + million);
        // Types of this hub, of another hub, and without content.
        jdbc.execute("insert into PROCESSHUB_ENTITY select case when mod(n, 3) = 1 then 'other' else 'hub' end,"
                + " concat('@entity/t', mod(n, 3), '/', n), 1, 1, null, case when mod(n, 3) < 2 then 9000000000000 end, null, 1"
                + million);
        jdbc.execute("insert into PROCESSHUB_KEY select concat('a', n), 'hub', 1, null, 9000000000000" + million);
        // Half of the messages are due, and half of those are for one receiver.
        jdbc.update(
                "insert into PROCESSHUB_MESSAGE (slot, id, hub_id, sender, receiver, method, args, context, status, attempts, sent_at, queue, ready_at, inbox, due_at, retry_at, poll_queue, poll_at)"
                        + " select concat('m', n), concat('m', n), 'hub', 's', 'r', '', '', '', 'PENDING', 0, 1, ?, n, case when mod(n, 2) = 0 then ? else concat('r', n) end, case when n < 1500000 then 0 else n end, 0, ?, n"
                        + million,
                TextDigest.hex("hub", "PENDING"), TextDigest.hex("hub", "r"), TextDigest.hex("hub", "PENDING"));
        jdbc.execute("insert into PROCESSHUB_STATE select 'hub', concat('k', n), 1, 1, 1, 'state'" + million);
        jdbc.update(
                "insert into PROCESSHUB_CHILD select 'hub', floor(n / 3690) - 271, concat('k', n), 'worker', null, ?, 1, 1, 1, 0"
                        + million,
                ReflectionTestUtils.getField(
                        new ChildColumns("hub").values(7, JdbcRegistryContract.row("a", 1, 1, 1, 0)).get(5), "text"));
    }

    private Map<String, Runnable> operations(DataSource database) {
        JdbcEntityStore entities = TestEntityStores.of(database, TABLES, "hub", TestApplications.LONG);
        JdbcStates states = new JdbcStates(database, TABLES, "hub", TestApplications.LONG);
        JdbcRegistryStore registry = new JdbcRegistryStore(database, TABLES, "hub", Set.of(), TestApplications.LONG);
        Map<String, Runnable> operations = new LinkedHashMap<>();
        operations.put("poll 700 due alarms", () -> entities.findOldestDue(Instant.ofEpochSecond(60), null, 5000));
        operations.put("page through a backlog", () -> entities.findOldestDue(Instant.ofEpochSecond(86_400),
                new DueAlarm(Instant.ofEpochSecond(40_000), ChildKey.of("k")), 500));
        TransactionalStore store = new JdbcTransactionalStore(database, TABLES, "hub",
                new JdbcTransactionalStore.Settings(TestApplications.LONG, TestApplications.LONG, Duration.ofDays(1),
                        InstantSource.system()));
        store.requireSchema();
        operations.put("list the first page", () -> store.catalog().list(new EntityCatalog.Range("k", "", 100)));
        operations.put("list the last page", () -> store.catalog().list(new EntityCatalog.Range("k", "k1999899", 100)));
        operations.put("find the types", () -> store.catalog().findTypes((_) -> true));
        operations.put("read an inbox", () -> store.messages().next(ChildKey.of("r"), 1_500_000, 20));
        operations.put("explain an inbox", () -> {
            store.messages().frontsOf(List.of(ChildKey.of("r")), 1_500_000, 20);
            store.messages().listTo(ChildKey.of("r"), StoredMessage.Status.PENDING, 20);
        });
        operations.put("poll due messages", () -> store.messages()
            .findDue(1_500_000, new MessageStore.Due(ChildKey.of("r"), 1_200_000, 0, 0, Lane.NONE), 500));
        operations.put("read a lane and the pauses", () -> {
            Lane lane = new Lane(TextDigest.hex("hub", "PENDING"));
            store.messages().readLanes(List.of(new MessageStore.LaneRange(lane, 1_200_000, 65)));
            store.messages().pauses().fingerprint(1);
            store.messages().pauses().find("", List.of("known"), 1);
        });
        operations.put("look up and purge keys", () -> {
            store.findKeys(List.of(new TransactionalStore.KeyId(ChildKey.of("k"), new UUID(1, 1))));
            store.purgeExpired();
        });
        StoredMessage message = new StoredMessage("new", "new", "s", new StoredMessage.Invocation("other", "", ""),
                null, "", 1, 0, StoredMessage.Status.PENDING, 0, null);
        operations.put("send and consume a message", () -> {
            store.messages().countDue(message.receiver(), 1, 1000);
            store.commit(List.of(TransactionalStore.Commit.of(List.of(new MessageChange.Send(message)))));
            assertThat(store.commit(List.of(TransactionalStore.Commit.of(List.of(new MessageChange.Consume(message))))))
                .isTrue();
        });
        operations.put("send and consume a message with a state", () -> {
            ChildKey key = ChildKey.of("k-receiver");
            entities.write(List.of(Write.between(key, null, ENTRY)));
            for (MessageChange change : List.of(new MessageChange.Send(message), new MessageChange.Consume(message))) {
                assertThat(store.commit(List.of(new TransactionalStore.Commit(key, Write.between(key, ENTRY, ENTRY),
                        Attachments.of(List.of(change))))))
                    .isTrue();
            }
        });
        operations.put("lock and write a state in the application's transaction", () -> {
            ChildKey key = ChildKey.of("k-shared");
            entities.write(List.of(Write.between(key, null, ENTRY)));
            new TransactionTemplate(new JdbcTransactionManager(database)).executeWithoutResult((_) -> {
                TransactionalStore.SharedTransaction shared = store.join(DataSourceUtils.getConnection(database));
                assertThat(shared.lock(key, new ConditionalEntityStore.Expected(1, 1, 1))).isTrue();
                assertThat(shared
                    .write(new TransactionalStore.Commit(key, Write.between(key, ENTRY, ENTRY), Attachments.NONE)))
                    .isTrue();
            });
        });
        operations.put("load a bucket", () -> registry.load(7));
        for (int count : List.of(1, 20)) {
            List<ChildKey> keys = IntStream.range(0, count).mapToObj((i) -> ChildKey.of("k1" + i + "-new")).toList();
            operations.put("insert, read, save and delete " + count + " entities", () -> {
                Entry saved = new Entry(1, 2, new byte[20], null);
                entities.write(keys.stream().map((key) -> Write.between(key, null, ENTRY)).toList());
                assertThat(entities.read(keys)).hasSize(count);
                entities.write(keys.stream().map((key) -> Write.between(key, ENTRY, saved)).toList());
                assertThat(entities.write(keys.stream().map((key) -> Write.between(key, saved, null)).toList()))
                    .hasSize(count);
            });
            if (SchemaCheck.dialectOf(database).product().equals("PostgreSQL")) {
                operations.put("activate and save " + count + " entities with keys",
                        () -> activateAndSave(entities, store, keys));
            }
            operations.put("save, load and delete " + count + " states", () -> {
                states.save(keys.stream()
                    .collect(Collectors.toMap((key) -> key, (_) -> new StoredState(1, ++this.epoch, 1, new byte[20]))));
                assertThat(states.load(keys.getFirst())).isNotNull();
                states.forget(keys);
            });
            operations.put("save and delete " + count + " records", () -> {
                List<ChildRecord> rows = keys.stream()
                    .map((key) -> JdbcRegistryContract.row(key.value(), ++this.epoch, 1, 1, 0))
                    .toList();
                registry.save(7, rows, List.of());
                registry.save(7, List.of(), rows);
            });
        }
        return operations;
    }

    private static void activateAndSave(JdbcEntityStore entities, TransactionalStore store, List<ChildKey> keys) {
        Entry saved = new Entry(1, 2, new byte[20], null);
        assertThat(entities.raiseEpochs(keys.stream().collect(Collectors.toMap((key) -> key, (_) -> 1L)), 1))
            .hasSameSizeAs(keys);
        Attachments receipt = new Attachments(
                Map.of(UUID.randomUUID(),
                        new StateEnvelope.Receipt(0, System.currentTimeMillis(), new byte[1], null, 1)),
                List.of(), false);
        assertThat(store.commit(keys.stream()
            .map((key) -> new TransactionalStore.Commit(key, Write.between(key, ENTRY, saved), receipt))
            .toList())).isTrue();
        entities.write(keys.stream().map((key) -> Write.between(key, saved, null)).toList());
    }

}
