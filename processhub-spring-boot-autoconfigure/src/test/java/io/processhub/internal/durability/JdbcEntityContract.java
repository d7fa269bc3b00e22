package io.processhub.internal.durability;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.durability.DurableTables;
import io.processhub.runtime.EntityStore;
import io.processhub.runtime.EntityStore.Entry;
import io.processhub.support.LongRun;
import io.processhub.test.EntityStoreContract;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that the entity store must pass on every supported database. */
abstract class JdbcEntityContract extends EntityStoreContract {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    private static final Set<ChildKey> KEY = Set.of(ChildKey.of("@entity/wallet/a"));

    private static final Entry DUE = new Entry(1, 1, null, Instant.EPOCH);

    private DataSource database;

    abstract DataSource database();

    @BeforeEach
    void createTable() {
        this.database = database();
        TABLES.createForEntities(this.database);
        new JdbcTemplate(this.database).update("delete from PROCESSHUB_ENTITY");
    }

    @Override
    protected EntityStore store() {
        return store(TABLES, "hub");
    }

    private EntityStore store(DurableTables tables, String hubId) {
        return new JdbcEntityStore(this.database, tables, hubId, Duration.ofMinutes(2));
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

    /**
     * One transaction has locked row b and inserts row a. The other has inserted row a
     * and inserts row b, which did not exist when it looked.
     */
    @Test
    void deadlockBetweenAnInsertAndALockedRowIsRetried() {
        ChildKey a = ChildKey.of("@entity/wallet/a");
        ChildKey b = ChildKey.of("@entity/wallet/b");
        CompletableFuture<Boolean> firstHasRead = new CompletableFuture<>();
        CompletableFuture<Boolean> secondHasLocked = new CompletableFuture<>();
        Race.run(() -> store().update(Set.of(a, b), (_, entry) -> {
            firstHasRead.complete(true);
            secondHasLocked.join();
            return incremented(entry);
        }), () -> {
            firstHasRead.join();
            store().update(Set.of(b), (_, entry) -> incremented(entry));
            store().update(Set.of(a, b), (_, entry) -> {
                if (secondHasLocked.complete(true)) {
                    // Give the other transaction time to insert. Any order must succeed.
                    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                }
                return incremented(entry);
            });
        });
        assertThat(new JdbcTemplate(this.database)
            .queryForList("select version from PROCESSHUB_ENTITY order by child_key", Long.class))
            .containsExactly(2L, 3L);
    }

    private static Entry incremented(@Nullable Entry entry) {
        return new Entry(1, (entry != null) ? entry.version() + 1 : 1, null, null);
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
        assertThat(tables.isEntityTableMissingFrom(this.database)).isTrue();
        Runnable create = () -> tables.createForEntities(this.database);
        Race.run(create, create, create);
        store(tables, "hub").update(KEY, (_, _) -> DUE);
        assertThat(due(store(tables, "hub"))).hasSize(1);
        assertThat(due(store())).isEmpty();
        // Creation tolerates a failed script if the table exists, so check the index too.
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

}
