package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.dialect.CombinedStatements;
import io.processhub.internal.storage.jdbc.dialect.EntityTable;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.ConditionalEntityStore;
import io.processhub.internal.storage.store.DueAlarm;
import io.processhub.internal.storage.store.StateEnvelope;
import org.jspecify.annotations.Nullable;

/**
 * Stores entities in a database table, one row each. Every write is a single statement
 * that checks the epoch and the version, so no lock outlasts a round trip. Several hubs
 * may share the table.
 */
public final class JdbcEntityStore implements ConditionalEntityStore {

    private final SqlExecutor executor;

    private final EntityTable entities;

    public JdbcEntityStore(SqlExecutor executor, EntityTable entities) {
        this.executor = executor;
        this.entities = entities;
    }

    /**
     * Update the entries one by one, because the update count of a statement for several
     * rows does not show which of them were changed.
     */
    @Override
    public void update(Set<ChildKey> keys, BiFunction<ChildKey, @Nullable Entry, @Nullable Entry> change) {
        TreeSet<ChildKey> remaining = new TreeSet<>(keys);
        this.executor.execute((session) -> {
            while (!remaining.isEmpty()) {
                Map<ChildKey, Entry> stored = read(session, remaining);
                for (ChildKey key : List.copyOf(remaining)) {
                    Entry before = stored.get(key);
                    Entry after = change.apply(key, before);
                    if (isSame(before, after) || apply(session, List.of(Write.between(key, before, after)))) {
                        remaining.remove(key);
                    }
                }
            }
            return true;
        });
    }

    /** A driver may not count a row that keeps its values. */
    private static boolean isSame(@Nullable Entry one, @Nullable Entry other) {
        return (one == null || other == null) ? one == null && other == null
                : one.epoch() == other.epoch() && one.version() == other.version()
                        && Arrays.equals(one.content(), other.content()) && Objects.equals(one.alarm(), other.alarm());
    }

    @Override
    public Map<ChildKey, Entry> read(Collection<ChildKey> keys) {
        return keys.isEmpty() ? Map.of() : this.executor.execute((session) -> read(session, keys));
    }

    @Override
    public Map<ChildKey, Entry> readVersions(Collection<ChildKey> keys) {
        return keys.isEmpty() ? Map.of() : this.executor
            .execute((session) -> read(session, keys, "child_key, epoch, version, null as content, alarm_at"));
    }

    @Override
    public List<Map.Entry<ChildKey, Long>> scanEmpty(String after, int limit) {
        return this.executor.poll((session) -> session.query(new Sql(session.dialect().inIndexOrder()
                + "select child_key, case when alarm_at is null and (content is null or content = ?) then epoch else 0 end from "
                + session.dialect().byPrimaryKey(this.entities.name())
                + " where hub_id = ? and child_key > ? order by hub_id, child_key" + session.dialect().limit(limit),
                StateEnvelope.of(null, null).encode(), this.entities.hubId(), after),
                (row) -> Map.entry(ChildKey.of(row.getString(1)), row.getLong(2))));
    }

    private Map<ChildKey, Entry> read(SqlSession session, Collection<ChildKey> keys) throws SQLException {
        return read(session, keys, EntityTable.COLUMNS);
    }

    private Map<ChildKey, Entry> read(SqlSession session, Collection<ChildKey> keys, String columns)
            throws SQLException {
        Map<ChildKey, Entry> stored = new HashMap<>();
        for (List<ChildKey> part : session.split(keys, (_) -> 0)) {
            stored.putAll(session.queryMap(session.dialect().selectEntities(this.entities, columns, part),
                    (row) -> SchemaCheck.requireRequested(row.getString("child_key"), part), JdbcEntityStore::entry));
        }
        return stored;
    }

    private static Entry entry(ResultSet row) throws SQLException {
        Long alarm = row.getObject("alarm_at", Long.class);
        return new Entry(row.getLong("epoch"), row.getLong("version"), row.getBytes("content"),
                (alarm != null) ? Instant.ofEpochMilli(alarm) : null);
    }

    @Override
    public Set<ChildKey> write(List<Write> writes) {
        Set<ChildKey> applied = new HashSet<>();
        return writes.isEmpty() ? applied : this.executor.execute((session) -> {
            for (List<Write> part : statements(session,
                    writes.stream().filter((write) -> !applied.contains(write.key())).toList())) {
                if (apply(session, part)) {
                    part.forEach((write) -> applied.add(write.key()));
                }
            }
            return applied;
        });
    }

    @Override
    public Map<ChildKey, Entry> raiseEpochs(Map<ChildKey, Long> epochs, long version) {
        Map<ChildKey, Entry> raised = new HashMap<>();
        return epochs.isEmpty() ? raised : this.executor.execute((session) -> {
            CombinedStatements combined = session.dialect().combinedStatements();
            if (combined != null) {
                for (List<ChildKey> part : session.split(new TreeSet<>(epochs.keySet()), (_) -> 0)) {
                    session
                        .update(combined.raiseEpochs(this.entities, part, epochs, version),
                                (row) -> Map.entry(ChildKey.of(row.getString("child_key")), entry(row)))
                        .forEach((row) -> raised.put(row.getKey(), row.getValue()));
                }
            }
            return raised;
        });
    }

    /**
     * Group writes into statements. Concurrent statements that lock rows in the same
     * order cannot deadlock.
     */
    static List<List<Write>> statements(SqlSession session, List<Write> writes) {
        if (writes.size() == 1) {
            return List.of(writes);
        }
        return writes.stream()
            .sorted(Comparator.comparing(Write::key))
            .collect(Collectors.groupingBy(Write::getClass))
            .values()
            .stream()
            .flatMap((sameKind) -> session.split(sameKind, JdbcEntityStore::size).stream())
            .toList();
    }

    /** Lock a row, and return whether it meets a condition. */
    boolean lock(SqlSession session, ChildKey key, Expected expected) throws SQLException {
        return session.exists(new Sql("select 1 from " + this.entities.name()).add(this.entities.where(key, expected))
            .add(" for update"));
    }

    /**
     * Use up the version of a write without changing the content, and return whether it
     * was unused.
     */
    boolean skip(SqlSession session, Replace write) throws SQLException {
        return session.update(new Sql("update " + this.entities.name() + " set version = ?", write.entry().version())
            .add(this.entities.where(write.key(), write.expected()))) == 1;
    }

    private static int size(Write write) {
        byte[] content = switch (write) {
            case Insert insert -> insert.entry().content();
            case Replace replace -> replace.entry().content();
            case Delete _ -> null;
        };
        return (content != null) ? content.length : 0;
    }

    /** Apply writes of one kind, and return whether all their conditions held. */
    boolean apply(SqlSession session, List<Write> writes) throws SQLException {
        int count = switch (writes.getFirst()) {
            case Insert _ -> insert(session, writes.stream().map(Insert.class::cast).toList());
            case Replace _ -> session.dialect()
                .replaceEntities(session, this.entities, writes.stream().map(Replace.class::cast).toList());
            case Delete _ -> delete(session, writes.stream().map(Delete.class::cast).toList());
        };
        return count == writes.size();
    }

    private int insert(SqlSession session, List<Insert> rows) throws SQLException {
        Sql sql = new Sql("insert into " + this.entities.name() + " (" + EntityTable.COLUMNS + ") values ").each(rows,
                "(?, ?, ?, ?, ?, ?)", ", ", (row) -> values(row.key(), row.entry()));
        try {
            return session.update(sql.add(session.dialect().skipDuplicates()));
        }
        catch (SQLException ex) {
            if (!SqlFailure.DUPLICATE_KEY.matches(ex)) {
                throw ex;
            }
            // Another member was first. Otherwise, reading the rows singly reports the
            // IDs that collide.
            for (Insert row : rows) {
                read(session, List.of(row.key()));
            }
            return 0;
        }
    }

    private int delete(SqlSession session, List<Delete> rows) throws SQLException {
        session.requireUnlocked(this.entities.name(), this.entities.whereKeysOf(rows));
        return session.update(session.dialect()
            .deleteFrom(this.entities.name())
            .add(this.entities.whereExpected(rows, Delete::expected)));
    }

    private List<Object> values(ChildKey key, Entry entry) {
        return List.of(this.entities.hubId(), key.value(), entry.epoch(), entry.version(), EntityTable.content(entry),
                EntityTable.alarm(entry));
    }

    @Override
    public List<DueAlarm> findOldestDue(Instant now, @Nullable DueAlarm after, int limit) {
        long from = (after != null) ? after.time().toEpochMilli() : Long.MIN_VALUE;
        return this.executor.poll((session) -> {
            // With outdated statistics, the database would read and sort a whole backlog
            // for each page.
            String select = session.dialect().inIndexOrder() + "select alarm_at, child_key from "
                    + session.dialect().byAlarmIndex(session, this.entities.name())
                    + " where hub_id = ? and alarm_at between ? and ?";
            long until = now.toEpochMilli();
            if (!session.dialect().sortsIncrementally()) {
                // The index does not order the keys. Find the time at which the page
                // ends, so that only the page is sorted.
                until = session
                    .query(new Sql(select + " order by hub_id, alarm_at" + session.dialect().rowAfter(limit - 1),
                            this.entities.hubId(), from + 1, until), (row) -> row.getLong(1))
                    .stream()
                    .findFirst()
                    .orElse(until);
            }
            Sql page = new Sql(select, this.entities.hubId(), from, until);
            if (after != null) {
                page.add(" and (alarm_at > ? or child_key > ?)", from, after.key().value());
            }
            return session.query(page.add(" order by alarm_at, child_key" + session.dialect().limit(limit)),
                    (row) -> new DueAlarm(Instant.ofEpochMilli(row.getLong(1)), ChildKey.of(row.getString(2))));
        });
    }

    /** The hub calls {@link #findOldestDue} instead, whose order matches the index. */
    @Override
    public List<ChildKey> findDue(Instant now, @Nullable ChildKey after, int limit) {
        return findOldestDue(now, null, Integer.MAX_VALUE).stream()
            .map(DueAlarm::key)
            .filter((key) -> after == null || key.compareTo(after) > 0)
            .sorted()
            .limit(limit)
            .toList();
    }

}
