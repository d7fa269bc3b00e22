package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.dialect.CombinedStatements;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.store.RollbackDetector;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.TransactionalStore.KeyId;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.text.TextDigest;

/**
 * The table of idempotency keys, with one row each. A row's ID is a hash of the child
 * followed by a hash of the key, so the keys of a child are adjacent.
 */
final class KeyTable {

    private static final List<String> COLUMNS = List.of("id", "hub_id", "arguments", "reply", "received_at");

    private static final Size PURGE_SIZE = Size.of("KeyTable.PURGE_SIZE", 1000);

    private final String table;

    private final String hubId;

    private final Duration retention;

    KeyTable(String table, String hubId, Duration retention) {
        this.table = table;
        this.hubId = hubId;
        this.retention = retention;
    }

    String table() {
        return this.table;
    }

    String hubId() {
        return this.hubId;
    }

    Duration retention() {
        return this.retention;
    }

    String id(KeyId key) {
        return TextDigest.hex(this.hubId, key.row().value()) + TextDigest.hex(key.key());
    }

    Map<KeyId, Receipt> find(SqlSession session, Collection<KeyId> keys, long now) throws SQLException {
        Map<String, KeyId> byId = new HashMap<>();
        keys.forEach((key) -> byId.put(id(key), key));
        Sql query = session.dialect()
            .whereIdIn("select id, received_at, reply, arguments from " + this.table, List.copyOf(byId.keySet()));
        Map<KeyId, Receipt> found = session.queryMap(query, (row) -> Objects.requireNonNull(byId.get(row.getString(1))),
                (row) -> new Receipt(0, row.getLong(2), row.getBytes(3), null, row.getLong(4)));
        found.values().removeIf((receipt) -> receipt.receivedAt() < now - this.retention.toMillis());
        return found;
    }

    void put(SqlSession session, Map<KeyId, Receipt> keys) throws SQLException {
        for (List<Map.Entry<KeyId, Receipt>> part : session.split(keys.entrySet(), (key) -> key.getValue().size())) {
            session.update(upsert(session.dialect(), part));
        }
    }

    Sql upsert(Dialect dialect, Collection<Map.Entry<KeyId, Receipt>> keys) {
        return dialect.upsert(this.table, COLUMNS,
                keys.stream()
                    .map((key) -> List.of(id(key.getKey()), this.hubId, key.getValue().arguments(),
                            Sql.nullable(key.getValue().reply(), Types.VARBINARY), key.getValue().receivedAt()))
                    .toList());
    }

    private Sql whereChild(ChildKey row) {
        return whereRanges(List.of(rangeOf(row)));
    }

    private static Sql whereRanges(List<List<Object>> ranges) {
        return new Sql(" where ").each(ranges, "id between ? and ?", " or ", (range) -> range);
    }

    private List<Object> rangeOf(ChildKey row) {
        return List.of(id(new KeyId(row, new UUID(0, 0))), id(new KeyId(row, new UUID(-1, -1))));
    }

    /** Return the children that need {@link #shrink}. */
    Set<ChildKey> findLarge(SqlSession session, List<ChildKey> rows) throws SQLException {
        return findWithMore(session, rows, 10 * PURGE_SIZE.get(), this::rangeOf);
    }

    /** Return the children that have a key other than the record of their removal. */
    Set<ChildKey> findWithKeys(SqlSession session, List<ChildKey> rows) throws SQLException {
        return findWithMore(session, rows, 0, this::rangeAfterRemoval);
    }

    private List<Object> rangeAfterRemoval(ChildKey row) {
        return List.of(id(new KeyId(row, new UUID(0, 1))), rangeOf(row).getLast());
    }

    private Set<ChildKey> findWithMore(SqlSession session, List<ChildKey> rows, int size,
            Function<ChildKey, List<Object>> range) throws SQLException {
        Set<ChildKey> large = new HashSet<>();
        for (List<ChildKey> part : session.split(rows, (_) -> 0)) {
            large.addAll(session.query(selectLarge(session, part.stream().map(range).toList(), size),
                    (found) -> part.get(found.getInt(1))));
        }
        return large;
    }

    private Sql selectLarge(SqlSession session, List<List<Object>> ranges, int size) {
        CombinedStatements combined = session.dialect().combinedStatements();
        if (combined != null) {
            return combined.findLargeKeyRanges(this.table, ranges, size);
        }
        Sql sql = new Sql("");
        for (int i = 0; i < ranges.size(); i++) {
            sql.add(((i > 0) ? " union all " : "") + "(select " + i + " from " + this.table)
                .add(" where id between ? and ?", ranges.get(i).toArray())
                .add(" order by id" + session.dialect().rowAfter(size) + ")");
        }
        return sql;
    }

    /**
     * Delete some keys of a child if it has too many for one transaction, and return
     * whether it had.
     */
    boolean shrink(SqlSession session, ChildKey row) throws SQLException {
        List<String> last = session.query(
                new Sql("select id from " + this.table).add(whereChild(row))
                    .add(" order by id" + session.dialect().rowAfter(10 * PURGE_SIZE.get())),
                (found) -> found.getString(1));
        return !last.isEmpty() && session.update(
                session.dialect().deleteFrom(this.table).add(whereChild(row)).add(" and id < ?", last.getFirst())) > 0;
    }

    void deleteAll(SqlSession session, List<ChildKey> rows) throws SQLException {
        deleteRanges(session, rows.stream().map(this::rangeOf).toList());
    }

    void deleteExceptRemovals(SqlSession session, List<ChildKey> rows) throws SQLException {
        deleteRanges(session, rows.stream().map(this::rangeAfterRemoval).toList());
    }

    private void deleteRanges(SqlSession session, List<List<Object>> ranges) throws SQLException {
        // The combined statement would change settings of the application's transaction.
        CombinedStatements combined = session.isShared() ? null : session.dialect().combinedStatements();
        for (List<List<Object>> part : session.split(ranges, (_) -> 0)) {
            session.update((combined != null) ? combined.deleteKeyRanges(this.table, part)
                    : session.dialect().deleteFrom(this.table).add(whereRanges(part)));
        }
    }

    /**
     * Delete some keys of a child, except for the record of its removal, and return
     * whether more may remain.
     */
    boolean deleteSome(SqlSession session, ChildKey row) throws SQLException {
        List<String> ids = session.query(new Sql("select id from " + this.table).add(whereChild(row))
            .add(" and id <> ?", id(new KeyId(row, RollbackDetector.REMOVAL)))
            .add(" order by id" + session.dialect().limit(PURGE_SIZE.get())), (found) -> found.getString(1));
        if (!ids.isEmpty()) {
            session.update(session.dialect().deleteFrom(this.table).add(" where ").in("id", ids));
        }
        return ids.size() == PURGE_SIZE.get();
    }

    int deleteRemovalsOf(SqlSession session, List<ChildKey> rows) throws SQLException {
        List<String> ids = rows.stream().map((row) -> id(new KeyId(row, RollbackDetector.REMOVAL))).toList();
        return session.update(session.dialect().deleteFrom(this.table).add(" where ").in("id", ids));
    }

    /**
     * Delete the records of removals up to a time among the next rows, and return the ID
     * after which to continue. Filtering here keeps the database on the primary key.
     */
    Optional<String> deleteRemovals(SqlSession session, String after, long upTo) throws SQLException {
        int size = 10 * PURGE_SIZE.get();
        String suffix = TextDigest.hex(RollbackDetector.REMOVAL);
        List<String> ids = session
            .query(new Sql("select id from " + this.table + " where id > ? order by id" + session.dialect().limit(size),
                    after), (row) -> row.getString(1));
        for (List<String> part : session.split(ids.stream().filter((id) -> id.endsWith(suffix)).toList(), (_) -> 0)) {
            session.update(session.dialect()
                .deleteFrom(this.table)
                .add(" where concat(hub_id, '') = ? and received_at + 0 <= ? and ", this.hubId, upTo)
                .in("id", part));
        }
        return (ids.size() == size) ? Optional.of(ids.getLast()) : Optional.empty();
    }

    /**
     * Delete some expired keys, and return whether more may remain.
     * @param floor the time from which to look, which is raised past the deleted keys
     */
    boolean purge(SqlSession session, AtomicLong floor, long now) throws SQLException {
        long before = now - this.retention.toMillis();
        List<Map.Entry<String, Long>> expired = session.query(
                new Sql("select id, received_at from " + this.table
                        + " where hub_id = ? and received_at >= ? and received_at < ? order by hub_id, received_at"
                        + session.dialect().limit(PURGE_SIZE.get()), this.hubId, floor.get(), before),
                (row) -> Map.entry(row.getString(1), row.getLong(2)));
        List<String> ids = expired.stream().map(Map.Entry::getKey).toList();
        if (!ids.isEmpty()) {
            // The addition keeps the database from choosing the index on the time.
            session.update(session.dialect()
                .deleteFrom(this.table)
                .add(" where received_at + 0 < ? and ", before)
                .in("id", ids));
        }
        boolean more = ids.size() == PURGE_SIZE.get();
        floor.set(more ? expired.getLast().getValue() : before);
        return more;
    }

}
