package io.processhub.durability;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.durability.ChildColumns;
import io.processhub.internal.durability.Dialect;
import io.processhub.internal.durability.TimedTransactions;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * {@link RegistryStore} that persists a hub's registry in a database table, with one row
 * per child. Each save is one transaction. Several hubs may share the table.
 */
public final class JdbcRegistryStore implements RegistryStore {

    /** The default transaction timeout. */
    public static final Duration TIME_LIMIT = Duration.ofSeconds(3);

    private static final int KEYS_PER_QUERY = 1000;

    private final DataSource database;

    private final JdbcTemplate jdbc;

    private final TimedTransactions transactions;

    private final String table;

    private final ChildColumns columns;

    private final Set<ChildKey> retainedKeys;

    private volatile @Nullable Dialect dialect;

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
        this.database = database;
        this.jdbc = new JdbcTemplate(database);
        this.transactions = new TimedTransactions(database, limit);
        this.table = tables.children();
        this.columns = new ChildColumns(hubId);
        this.retainedKeys = Set.copyOf(retainedKeys);
    }

    @Override
    public List<ChildRecord> load(int bucket) {
        return this.transactions
            .read(() -> this.jdbc.query("select * from " + this.table + " where hub_id = ? and bucket = ?",
                    (row, number) -> ChildColumns.read(row), this.columns.hubId(), bucket));
    }

    @Override
    public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
        List<ChildRecord> gone = forgotten.stream().filter((row) -> !this.retainedKeys.contains(row.key())).toList();
        this.transactions.write(() -> {
            replace(bucket, written);
            batch(ChildColumns.deleteStatement(this.table), gone,
                    (statement, row) -> this.columns.setDeleteParameters(statement, bucket, row));
        });
    }

    private void replace(int bucket, List<ChildRecord> written) {
        if (written.isEmpty()) {
            return;
        }
        // Concurrent transactions that lock rows in the same order cannot deadlock.
        List<ChildRecord> rows = written.stream().sorted(Comparator.comparing((row) -> row.key().value())).toList();
        int[] counts = batch(dialect().replace(ChildColumns.of(this.table)), rows,
                (statement, row) -> this.columns.set(statement, bucket, row));
        int rejected = dialect().countsRejectedRows() ? Arrays.stream(counts).boxed().toList().indexOf(0)
                : firstRejected(bucket, rows);
        if (rejected >= 0) {
            throw new NotStoredException("the database of processhub.durability has a newer row of child '"
                    + rows.get(rejected).key() + "', written by another side of a network partition");
        }
    }

    /**
     * Read the rows back, while this transaction still locks them.
     * @return the index of the first row that was not written, or -1
     */
    private int firstRejected(int bucket, List<ChildRecord> rows) {
        Set<RowVersion> stored = new HashSet<>();
        for (int from = 0; from < rows.size(); from += KEYS_PER_QUERY) {
            List<ChildRecord> part = rows.subList(from, Math.min(rows.size(), from + KEYS_PER_QUERY));
            List<Object> parameters = new ArrayList<>(List.of(this.columns.hubId(), bucket));
            part.forEach((row) -> parameters.add(row.key().value()));
            stored.addAll(this.jdbc.query(
                    "select child_key, epoch, version from " + this.table + " where hub_id = ? and bucket = ?"
                            + " and child_key in (?" + ", ?".repeat(part.size() - 1) + ")",
                    (row, number) -> new RowVersion(row.getString(1), row.getLong(2), row.getLong(3)),
                    parameters.toArray()));
        }
        return rows.stream()
            .map((row) -> stored.contains(new RowVersion(row.key().value(), row.epoch(), row.version())))
            .toList()
            .indexOf(false);
    }

    private record RowVersion(String key, long epoch, long version) {
    }

    private Dialect dialect() {
        Dialect known = this.dialect;
        if (known == null) {
            known = Dialect.of(this.database);
            this.dialect = known;
        }
        return known;
    }

    private interface Setter {

        void set(PreparedStatement statement, ChildRecord row) throws SQLException;

    }

    @SuppressWarnings("deprecation") // The replacement requires Spring Boot 4.2.
    private int[] batch(String statement, List<ChildRecord> rows, Setter setter) {
        if (rows.isEmpty()) {
            return new int[0];
        }
        return Arrays.stream(this.jdbc.batchUpdate(statement, rows, rows.size(), setter::set))
            .flatMapToInt(Arrays::stream)
            .toArray();
    }

    @Override
    public Set<ChildKey> stopped(Collection<ChildKey> keys) {
        List<String> stopped = this.transactions.read(() -> this.jdbc.queryForList(
                "select child_key from " + this.table + " where hub_id = ? and removed_at <> 0", String.class,
                this.columns.hubId()));
        Set<ChildKey> found = stopped.stream().map(ChildKey::of).collect(Collectors.toCollection(HashSet::new));
        found.retainAll(keys);
        return found;
    }

}
