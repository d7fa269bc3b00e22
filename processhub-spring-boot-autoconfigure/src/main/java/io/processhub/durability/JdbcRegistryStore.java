package io.processhub.durability;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Json;
import io.processhub.internal.store.jdbc.ChildColumns;
import io.processhub.internal.store.jdbc.Sql;
import io.processhub.internal.store.jdbc.SqlExecutor;
import io.processhub.internal.store.jdbc.SqlSession;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;

/**
 * {@link RegistryStore} that persists a hub's registry in a database table, with one row
 * per child. Each save is one transaction. Several hubs may share the table.
 */
public final class JdbcRegistryStore implements RegistryStore {

    /** The default transaction timeout. */
    public static final Duration TIME_LIMIT = Duration.ofSeconds(3);

    private final SqlExecutor executor;

    private final String table;

    private final ChildColumns columns;

    private final Set<ChildKey> retainedKeys;

    /**
     * Create a store for one hub. The constructor does not access the database.
     * @param database the database to use
     * @param tables the table names
     * @param hubId the ID of the hub
     * @param retainedKeys the children whose rows are retained after they have stopped;
     * these are the configured children, which would otherwise be started again
     * @param limit the transaction timeout
     */
    public JdbcRegistryStore(DataSource database, DurableTables tables, String hubId, Set<ChildKey> retainedKeys,
            Duration limit) {
        this.executor = new SqlExecutor(database, limit);
        this.table = tables.children();
        this.columns = new ChildColumns(hubId);
        this.retainedKeys = Set.copyOf(retainedKeys);
    }

    @Override
    public List<ChildRecord> load(int bucket) {
        return this.executor.execute((session) -> session
            .query(new Sql("select * from " + this.table).add(where(bucket)), ChildColumns::read));
    }

    private Sql where(int bucket) {
        return new Sql(" where hub_id = ? and bucket = ?", this.columns.hubId(), bucket);
    }

    private Sql where(int bucket, List<ChildRecord> rows) {
        return where(bucket).andKeyIn(rows.stream().map(ChildRecord::key).toList());
    }

    @Override
    public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
        List<ChildRecord> deleted = forgotten.stream().filter((row) -> !this.retainedKeys.contains(row.key())).toList();
        // Concurrent transactions that lock rows in the same order cannot deadlock.
        List<ChildRecord> sorted = written.stream().sorted(Comparator.comparing(ChildRecord::key)).toList();
        this.executor.inTransaction((session) -> {
            for (List<ChildRecord> part : session.split(sorted,
                    (row) -> (row.spec().args() instanceof Json args) ? args.text().length() : 0)) {
                replace(session, bucket, part);
            }
            for (List<ChildRecord> part : session.split(deleted, (_) -> 0)) {
                delete(session, bucket, part);
            }
            return true;
        });
    }

    private void replace(SqlSession session, int bucket, List<ChildRecord> rows) throws SQLException {
        session.requireUnlocked(this.table, where(bucket, rows));
        int count = session.update(session.dialect()
            .replace(ChildColumns.of(this.table),
                    rows.stream().map((row) -> this.columns.values(bucket, row)).toList()));
        if (session.dialect().countsRejectedRows() && count == rows.size()) {
            return;
        }
        // Read the rows back, while this transaction still locks them.
        List<RowVersion> stored = session.query(
                new Sql("select child_key, epoch, version from " + this.table).add(where(bucket, rows)),
                (row) -> new RowVersion(row.getString(1), row.getLong(2), row.getLong(3)));
        for (ChildRecord row : rows) {
            if (!stored.contains(new RowVersion(row.key().value(), row.epoch(), row.version()))) {
                throw new NotStoredException("the database of processhub.durability has a newer row of child '"
                        + row.key() + "', written by another side of a network partition");
            }
        }
    }

    private record RowVersion(String key, long epoch, long version) {
    }

    /** Delete each row unless a newer one has replaced it. */
    private void delete(SqlSession session, int bucket, List<ChildRecord> rows) throws SQLException {
        session.requireUnlocked(this.table, where(bucket, rows));
        session.update(session.dialect()
            .deleteFrom(this.table)
            .add(where(bucket, rows))
            .add(" and case child_key ")
            .each(rows, "when ? then epoch < ? or epoch = ? and version <= ?", " ",
                    (row) -> List.of(row.key().value(), row.epoch(), row.epoch(), row.version()))
            .add(" end"));
    }

    @Override
    public Set<ChildKey> stopped(Collection<ChildKey> keys) {
        List<String> stopped = this.executor.execute((session) -> session
            .query(new Sql("select child_key from " + this.table + " where hub_id = ? and removed_at <> 0",
                    this.columns.hubId()), (row) -> row.getString(1)));
        Set<ChildKey> found = stopped.stream().map(ChildKey::of).collect(Collectors.toCollection(HashSet::new));
        found.retainAll(keys);
        return found;
    }

}
