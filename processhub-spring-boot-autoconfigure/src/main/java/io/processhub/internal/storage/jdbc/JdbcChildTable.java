package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Json;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.cluster.records.OutdatedRecordsException;
import io.processhub.internal.core.protocol.StartFencing;
import io.processhub.internal.storage.jdbc.dialect.Columns;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.SharedRequests;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;

/**
 * The table of a hub's registry records, with one row per child. Each save is atomic.
 * Concurrent saves share their statements and their commit, so that slow responses do not
 * add up.
 */
public final class JdbcChildTable implements ChildTable {

    /** The assumed size of a row without its arguments, which limits a batch. */
    private static final int ROW_BYTES = 512;

    private final SqlExecutor executor;

    private final ChildColumns columns;

    private final Set<ChildKey> retainedKeys;

    private final String table;

    private final WriteMonitor monitor;

    private final Set<Integer> suspectBuckets = ConcurrentHashMap.newKeySet();

    private final SharedRequests<List<Change>, Boolean> saves = new SharedRequests<>(this::saveTogether);

    private final SharedRequests<Integer, Map<Integer, List<Optional<ChildRecord>>>> loads = new SharedRequests<>(
            this::loadByBucket);

    /**
     * The change of one row.
     *
     * @param rule returns what replaces a stored record, or is {@code null} for a
     * deletion
     */
    private record Change(int bucket, ChildRecord row,
            @Nullable BiFunction<ChildRecord, ChildRecord, @Nullable ChildRecord> rule) {

        ChildKey key() {
            return this.row.key();
        }

        int size() {
            return (this.row.spec().args() instanceof Json args) ? args.text().length() : 0;
        }

    }

    /**
     * Create a table. The database is not accessed yet.
     * @param retainedKeys the children whose rows are retained after they have stopped
     */
    public JdbcChildTable(SqlExecutor executor, String table, String hubId, Set<ChildKey> retainedKeys,
            WriteMonitor monitor) {
        this.executor = executor;
        this.table = table;
        this.columns = new ChildColumns(hubId);
        this.retainedKeys = Set.copyOf(retainedKeys);
        this.monitor = monitor;
    }

    @Override
    public Set<Integer> suspectBuckets() {
        return this.suspectBuckets;
    }

    @Override
    public Map<ChildKey, ChildRecord> find(List<ChildKey> keys) {
        return this.executor.execute((session) -> {
            Map<ChildKey, ChildRecord> found = new HashMap<>();
            for (List<ChildKey> part : session
                .split(keys.stream().sorted(Comparator.comparingInt(ChildTable::bucketOf)).toList(), (_) -> 0)) {
                session
                    .query(new Sql("select * from " + this.table + " where hub_id = ? and ", this.columns.hubId())
                        .in("bucket", part.stream().map(ChildTable::bucketOf).distinct().toList())
                        .andKeyIn(part), ChildColumns::read)
                    .forEach((row) -> found.put(row.key(), row));
            }
            return found;
        });
    }

    @Override
    public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
        save(bucket, written, forgotten, (stored, row) -> RegistryStore.mayReplace(stored, row) ? row : null);
    }

    @Override
    public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten,
            Map<ChildKey, ChildRecord> before) {
        this.monitor.run(() -> {
            // A stored tombstone can have a higher epoch than the one in memory.
            Map<ChildKey, ChildRecord> last = forgotten.isEmpty() ? Map.of()
                    : find(forgotten.stream().map(ChildRecord::key).toList());
            save(bucket, written, forgotten.stream().map((row) -> {
                ChildRecord stored = last.getOrDefault(row.key(), row);
                return (stored.isRemoved() && stored.startId() == row.startId()) ? stored : row;
            }).toList(), (stored, row) -> StartFencing.merge(stored, before.get(row.key()), row));
        });
    }

    private void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten,
            BiFunction<ChildRecord, ChildRecord, @Nullable ChildRecord> rule) {
        List<Change> changes = Stream
            .concat(written.stream().map((row) -> new Change(bucket, row, rule)),
                    forgotten.stream()
                        .filter((row) -> !this.retainedKeys.contains(row.key()))
                        .map((row) -> new Change(bucket, row, null)))
            .toList();
        try {
            if (!this.saves.execute(changes, changes.stream().mapToInt((change) -> change.size() + ROW_BYTES).sum())) {
                commit(changes);
            }
        }
        catch (RuntimeException ex) {
            this.suspectBuckets.add(bucket);
            throw ex;
        }
    }

    /**
     * Commit saves, or return false if one may have caused the rollback of the others.
     */
    private boolean saveTogether(List<List<Change>> batch) {
        List<Change> all = batch.stream().flatMap(List::stream).toList();
        if (batch.size() > 1 && all.stream().map(Change::key).distinct().count() < all.size()) {
            return false;
        }
        try {
            return commit(all);
        }
        catch (NotStoredException ex) {
            if (batch.size() == 1) {
                throw ex;
            }
            return false;
        }
    }

    /** Concurrent transactions that lock rows in the same order cannot deadlock. */
    private boolean commit(List<Change> changes) {
        Map<Boolean, List<Change>> byDeletion = changes.stream()
            .sorted(Comparator.comparingInt(Change::bucket).thenComparing(Change::key))
            .collect(Collectors.partitioningBy((change) -> change.rule() == null));
        return this.executor.inTimelyTransaction((session) -> {
            for (List<Change> part : session.split(byDeletion.getOrDefault(false, List.of()), Change::size)) {
                write(session, part);
            }
            for (List<Change> part : session.split(byDeletion.getOrDefault(true, List.of()), (_) -> 0)) {
                delete(session, part);
            }
            return true;
        });
    }

    private void write(SqlSession session, List<Change> changes) throws SQLException {
        Map<ChildKey, Change> missing = new LinkedHashMap<>();
        changes.forEach((change) -> missing.put(change.key(), change));
        List<ChildKey> keys = List.copyOf(missing.keySet());
        List<List<Object>> replaced = new ArrayList<>();
        List<ChildKey> outdated = new ArrayList<>();
        for (ChildRecord stored : session
            .query(new Sql("select * from " + session.dialect().byPrimaryKey(this.table)).add(where(changes))
                .add(" for update nowait"), ChildColumns::read)) {
            Change change = Objects
                .requireNonNull(missing.remove(SchemaCheck.requireRequested(stored.key().value(), keys)));
            ChildRecord next = Objects.requireNonNull(change.rule()).apply(stored, change.row());
            if (next == null) {
                outdated.add(stored.key());
            }
            else {
                replaced.add(this.columns.values(change.bucket(), next));
            }
        }
        if (!outdated.isEmpty()) {
            OutdatedRecordsException cause = new OutdatedRecordsException(outdated);
            NotStoredException rejection = new NotStoredException(String.valueOf(cause.getMessage()));
            rejection.initCause(cause);
            throw rejection;
        }
        Columns all = ChildColumns.of(this.table);
        if (!replaced.isEmpty()) {
            session.update(session.dialect().replace(all, replaced));
        }
        try {
            if (!missing.isEmpty()) {
                session.update(Sql.insert(this.table, all.names(),
                        missing.values()
                            .stream()
                            .map((change) -> this.columns.values(change.bucket(), change.row()))
                            .toList()));
            }
        }
        catch (SQLException ex) {
            // Another member was first. Report a serialization failure, so that its row
            // is read and judged.
            throw SqlFailure.DUPLICATE_KEY.matches(ex) ? new SQLException(ex.getMessage(), "40001", ex) : ex;
        }
    }

    @Override
    public List<ChildRecord> load(int bucket) {
        List<Optional<ChildRecord>> rows = this.loads.execute(bucket, 0).getOrDefault(bucket, List.of());
        return rows.stream().allMatch(Optional::isPresent) ? rows.stream().map(Optional::orElseThrow).toList()
                : this.executor.execute((session) -> session.query(select(List.of(bucket)), ChildColumns::read));
    }

    @Override
    public List<ChildRecord> load(Set<Integer> buckets) {
        return this.executor.poll((session) -> session.query(select(List.copyOf(buckets)), ChildColumns::read));
    }

    private Map<Integer, List<Optional<ChildRecord>>> loadByBucket(List<Integer> buckets) {
        return this.executor.execute(
                (session) -> session.query(select(buckets), (row) -> Map.entry(row.getInt("bucket"), readIfValid(row))))
            .stream()
            .collect(Collectors.groupingBy(Map.Entry::getKey,
                    Collectors.mapping(Map.Entry::getValue, Collectors.toUnmodifiableList())));
    }

    /** An invalid row must fail only the load of its own bucket. */
    private static Optional<ChildRecord> readIfValid(ResultSet row) {
        try {
            return Optional.of(ChildColumns.read(row));
        }
        catch (SQLException | RuntimeException ex) {
            return Optional.empty();
        }
    }

    private Sql select(List<Integer> buckets) {
        return new Sql("select * from " + this.table).add(whereBucketIn(buckets));
    }

    private Sql whereBucketIn(List<Integer> buckets) {
        return new Sql(" where hub_id = ? and ", this.columns.hubId()).in("bucket", buckets);
    }

    /** A key is only ever stored in one bucket. */
    private Sql where(List<Change> changes) {
        return whereBucketIn(changes.stream().map(Change::bucket).distinct().toList())
            .andKeyIn(changes.stream().map(Change::key).toList());
    }

    /** Delete each row unless a newer one has replaced it. */
    private void delete(SqlSession session, List<Change> changes) throws SQLException {
        session.requireUnlocked(this.table, where(changes));
        session.update(session.dialect()
            .deleteFrom(this.table)
            .add(where(changes))
            .add(" and case child_key ")
            .each(changes.stream().map(Change::row).toList(), "when ? then epoch < ? or epoch = ? and version <= ?",
                    " ", (row) -> List.of(row.key().value(), row.epoch(), row.epoch(), row.version()))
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
