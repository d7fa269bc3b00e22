package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.Attachments;
import io.processhub.internal.storage.store.ConditionalEntityStore;
import io.processhub.internal.storage.store.ConditionalEntityStore.Delete;
import io.processhub.internal.storage.store.ConditionalEntityStore.Expected;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.storage.store.ConditionalEntityStore.Write;
import io.processhub.internal.storage.store.DueAlarm;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.TransactionalStore.Commit;
import io.processhub.internal.storage.store.TransactionalStore.KeyId;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.EntityStore.Entry;
import io.processhub.support.LongRun;
import io.processhub.test.EntityStoreContract;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the entity store must pass on every supported database. */
@Tag("entities")
@Tag("database")
@Tag("transactions")
@Tag("scaled")
abstract class JdbcEntityContract extends EntityStoreContract {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    private static final Set<ChildKey> KEY = Set.of(ChildKey.of("@entity/wallet/a"));

    private static final Entry DUE = new Entry(1, 1, null, Instant.EPOCH);

    private DataSource database;

    abstract DataSource database();

    @BeforeEach
    void createTable() {
        this.database = database();
        TABLES.create(this.database);
        new JdbcTemplate(this.database).update("delete from PROCESSHUB_ENTITY");
    }

    @Override
    protected EntityStore store() {
        return store(TABLES, "hub");
    }

    private EntityStore store(DurableTables tables, String hubId) {
        return TestEntityStores.of(this.database, tables, hubId, Duration.ofMinutes(2));
    }

    @Override
    protected int rounds() {
        return LongRun.size(4, 200);
    }

    private static List<ChildKey> due(EntityStore store) {
        return store.findDue(Instant.EPOCH, null, 10);
    }

    @Test
    void updateIsRepeatedIfAnotherMemberInsertsTheRowAfterItWasRead() {
        List<Long> seen = new CopyOnWriteArrayList<>();
        store().update(KEY, (_, entry) -> {
            seen.add((entry != null) ? entry.version() : 0);
            if (entry == null) {
                store().update(KEY, (_, _) -> new Entry(1, 7, null, null));
            }
            return DUE;
        });
        assertThat(seen).containsExactly(0L, 7L);
        assertThat(due(store())).hasSize(1);
    }

    @Test
    void batchAppliesExactlyTheWritesWhoseConditionsHold() {
        ConditionalEntityStore store = (ConditionalEntityStore) store();
        List<ChildKey> keys = IntStream.range(0, 7).mapToObj((i) -> ChildKey.of("@entity/wallet/ä" + i)).toList();
        long version = (1L << 62) + 1;
        Entry old = new Entry(5, version, null, null);
        byte[] content = new byte[100_000];
        new Random(1).nextBytes(content);
        Entry next = new Entry(6, version + 2, content, Instant.EPOCH);
        Expected holds = new Expected(5, version, version);
        assertThat(store.write(keys.subList(0, 6).stream().map((key) -> Write.between(key, null, old)).toList()))
            .hasSize(6);

        Set<ChildKey> applied = store.write(List.of(new Replace(keys.get(0), holds, next),
                new Replace(keys.get(1), new Expected(4, version, version), next),
                new Replace(keys.get(2), new Expected(5, 0, version - 1), next),
                new Replace(keys.get(3), new Expected(5, version + 1, version + 1), next),
                new Delete(keys.get(4), new Expected(5, 0, 1)), new Delete(keys.get(5), holds),
                new Replace(keys.get(6), holds, next)));

        assertThat(applied).isSubsetOf(keys.get(0), keys.get(5));
        Map<ChildKey, Entry> stored = store.read(keys);
        assertThat(stored).containsOnlyKeys(keys.subList(0, 5));
        assertThat(keys.subList(1, 5)).map(stored::get).containsOnly(old);
        assertThat(store.write(List.of(new Replace(keys.get(1), holds, DUE), new Replace(keys.get(2), holds, next))))
            .hasSize(2);
        assertThat(store.read(List.of(keys.get(0), keys.get(2))).values()).hasSize(2).allSatisfy((entry) -> {
            assertThat(entry.version()).isEqualTo(next.version());
            assertThat(entry.content()).isEqualTo(content);
        });
    }

    @Test
    void dueAlarmsArePagedOldestFirst() {
        ConditionalEntityStore store = (ConditionalEntityStore) store();
        List<DueAlarm> alarms = IntStream.range(0, 9)
            .mapToObj((i) -> new DueAlarm(Instant.ofEpochMilli(i % 3), ChildKey.of("k" + i)))
            .sorted()
            .toList();
        store.write(alarms.stream()
            .map((alarm) -> Write.between(alarm.key(), null, new Entry(1, 1, null, alarm.time())))
            .toList());

        assertThat(store.findOldestDue(Instant.ofEpochMilli(1), null, 2)).isEqualTo(alarms.subList(0, 2));
        assertThat(store.findOldestDue(Instant.ofEpochMilli(1), alarms.get(1), 9)).isEqualTo(alarms.subList(2, 6));
    }

    @Test
    void hubsSharingTableAreIsolated() {
        store().update(KEY, (_, _) -> DUE);
        EntityStore other = store(TABLES, "other");
        assertThat(due(other)).isEmpty();
        other.update(KEY, (_, entry) -> (entry == null) ? DUE : null);
        assertThat(due(other)).hasSize(1);
        TABLES.deleteEntities(this.database, "other");
        assertThat(due(other)).isEmpty();
        assertThat(due(store())).hasSize(1);
    }

    @Test
    void membersThatStartTogetherMayAllCreateTheTableInAnotherSchema() {
        JdbcTemplate jdbc = new JdbcTemplate(this.database);
        jdbc.execute("create schema if not exists hubs");
        DurableTables tables = new DurableTables("hubs.PH_PROCESSHUB_");
        assertThat(tables.isComplete(this.database)).isFalse();
        Runnable create = () -> tables.create(this.database);
        Race.run(create, create, create);
        store(tables, "hub").update(KEY, (_, _) -> DUE);
        assertThat(due(store(tables, "hub"))).hasSize(1);
        assertThat(due(store())).isEmpty();
        // Creation tolerates a failed script if the tables exist, so check the index too.
        assertThat(jdbc.execute(JdbcEntityContract::indexedColumns)).contains("alarm_at");
        jdbc.execute("drop table hubs.PH_PROCESSHUB_ENTITY");
    }

    private static List<String> indexedColumns(Connection connection) throws SQLException {
        DatabaseMetaData about = connection.getMetaData();
        UnaryOperator<String> stored = about.storesUpperCaseIdentifiers() ? (name) -> name.toUpperCase(Locale.ROOT)
                : about.storesLowerCaseIdentifiers() ? (name) -> name.toLowerCase(Locale.ROOT) : (name) -> name;
        String schema = stored.apply("hubs");
        List<String> columns = new ArrayList<>();
        try (ResultSet index = about.getIndexInfo(about.supportsSchemasInTableDefinitions() ? null : schema, schema,
                stored.apply("PH_PROCESSHUB_ENTITY"), false, true)) {
            while (index.next()) {
                columns.add(index.getString("COLUMN_NAME").toLowerCase(Locale.ROOT));
            }
        }
        return columns;
    }

    @Test
    void raisingEpochsReturnsExactlyTheChangedEntriesAndKeepsTheirContent() throws SQLException {
        ConditionalEntityStore store = (ConditionalEntityStore) store();
        List<ChildKey> keys = Stream.of("NULL", "{\"a\\,'}", "ä 東", "new").map(ChildKey::of).toList();
        byte[] content = { 0, -1 };
        store.write(keys.subList(0, 3)
            .stream()
            .map((key) -> Write.between(key, null, new Entry(5, 1, content, Instant.EPOCH)))
            .toList());
        Map<ChildKey, Entry> raised = store
            .raiseEpochs(Map.of(keys.get(0), 5L, keys.get(1), 6L, keys.get(2), 4L, keys.get(3), 7L), 9);
        Map<ChildKey, Entry> changed = new HashMap<>(store.read(keys));
        changed.values().removeIf((entry) -> entry.epoch() == 5 && entry.version() == 1);
        assertThat(raised).usingRecursiveComparison()
            .isEqualTo(changed)
            .isEqualTo(!SchemaCheck.dialectOf(this.database).product().equals("PostgreSQL") ? Map.of() : Map
                .of(keys.get(1), new Entry(6, 9, content, Instant.EPOCH), keys.get(3), new Entry(7, 9, null, null)));
    }

    @Test
    void typesAreFoundIfTheyHaveContentInThisHub() {
        Duration timeout = Duration.ofMinutes(2);
        JdbcTransactionalStore transactions = new JdbcTransactionalStore(this.database, TABLES, "hub",
                new JdbcTransactionalStore.Settings(timeout, timeout, timeout, InstantSource.fixed(Instant.EPOCH)));
        transactions.requireSchema();
        Entry stored = new Entry(1, 1, new byte[1], null);
        put("hub", stored, Stream.of("@child/1/a", "@entity/a/1", "@entity/a-b/1", "@entity/a0/1", "@entity/A/1",
                "@entity/ä/x/1", "@entity/defined/1", "@entity/shared/z", "@schedule/a"));
        put("hub", DUE, Stream.of("@entity/alarm/1"));
        put("hub", new Entry(1, 1, null, null), Stream.of("@entity/a/0", "@entity/empty/1"));
        put("other", stored, Stream.of("@entity/foreign/1", "@entity/empty/2"));
        put("other", stored, IntStream.range(0, 600).mapToObj((id) -> "@entity/shared/" + id));
        assertThat(transactions.catalog().findTypes((type) -> !type.equals("defined"))).containsExactlyInAnyOrder("a",
                "a-b", "a0", "A", "ä", "alarm", "shared");
    }

    private void put(String hubId, Entry entry, Stream<String> keys) {
        store(TABLES, hubId).update(Set.copyOf(keys.map(ChildKey::of).toList()), (_, _) -> entry);
    }

    @Test
    void idempotencyKeyIsStoredExactlyIfItsRowIsWritten() {
        Duration timeout = Duration.ofMinutes(2);
        JdbcTransactionalStore transactions = new JdbcTransactionalStore(this.database, TABLES, "hub",
                new JdbcTransactionalStore.Settings(timeout, timeout, timeout, InstantSource.fixed(Instant.EPOCH)));
        ConditionalEntityStore store = (ConditionalEntityStore) store();
        List<KeyId> keys = Stream.of("a", "b", "fenced")
            .map((id) -> new KeyId(ChildKey.of(id), UUID.randomUUID()))
            .toList();
        store.write(keys.stream()
            .map((key) -> Write.between(key.row(), null, new Entry(key.equals(keys.getLast()) ? 2 : 1, 0, null, null)))
            .toList());
        List<Commit> commits = keys.stream()
            .map((key) -> new Commit(key.row(), new Replace(key.row(), new Expected(1, 0, 0), DUE, 5),
                    new Attachments(Map.of(key.key(), new Receipt(0, 0, null)), List.of(), false)))
            .toList();
        assertThat(transactions.commit(commits.subList(0, 1))).isTrue();
        assertThat(transactions.commit(commits.subList(1, 3))).isFalse();
        assertThat(transactions.findKeys(keys).keySet()).contains(keys.getFirst())
            .doesNotContain(keys.getLast())
            .map(KeyId::row)
            .containsExactlyInAnyOrderElementsOf(due(store));
    }

}
