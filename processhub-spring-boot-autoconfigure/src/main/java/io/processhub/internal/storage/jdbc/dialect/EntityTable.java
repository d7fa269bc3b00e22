package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.ConditionalEntityStore.Expected;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.storage.store.ConditionalEntityStore.Write;
import io.processhub.runtime.EntityStore.Entry;
import org.jspecify.annotations.Nullable;

/** The parts of statements for a hub's entities that are the same in all databases. */
public final class EntityTable {

    public static final String COLUMNS = "hub_id, child_key, epoch, version, content, alarm_at";

    private static final String EXPECTED = "epoch = ? and version between ? and ?";

    private final String name;

    private final String hubId;

    private final RowAddresses addresses;

    public EntityTable(String name, String hubId, RowAddresses addresses) {
        this.name = name;
        this.hubId = hubId;
        this.addresses = addresses;
    }

    public String name() {
        return this.name;
    }

    public String hubId() {
        return this.hubId;
    }

    public RowAddresses addresses() {
        return this.addresses;
    }

    private Sql where(ChildKey key) {
        return new Sql(" where hub_id = ? and child_key = ?", this.hubId, key.value());
    }

    public Sql where(ChildKey key, Expected expected) {
        return where(key).add(" and " + EXPECTED, expected.epoch(), expected.minVersion(), expected.maxVersion());
    }

    public Sql where(List<ChildKey> keys) {
        return new Sql(" where hub_id = ?", this.hubId).andKeyIn(keys);
    }

    Sql select(String columns, List<ChildKey> keys) {
        return new Sql("select " + columns + " from " + this.name).add(where(keys));
    }

    /** Select a page of the keys with a prefix, in order. It may include other keys. */
    public Sql wherePrefix(Dialect dialect, String prefix, @Nullable ChildKey after, int limit) {
        String listIndex = dialect.listIndex();
        String key = Objects.requireNonNullElse(listIndex, "child_key");
        return new Sql(" where hub_id = ?", this.hubId)
            .add(" and " + key + ((after != null) ? " > ?" : " >= ?"), (after != null) ? after.value() : prefix)
            .add(" and " + key + " < ?", dialect.afterPrefix(prefix))
            .add(" order by " + ((listIndex != null) ? "" : "hub_id, ") + key + dialect.limit(limit));
    }

    public Sql whereKeysOf(List<? extends Write> writes) {
        return where(writes.stream().map(Write::key).toList());
    }

    public <W extends Write> Sql whereExpected(List<W> rows, Function<W, Expected> condition) {
        return whereKeysOf(rows).add(" and case child_key ").each(rows, "when ? then " + EXPECTED, " ", (row) -> {
            Expected expected = condition.apply(row);
            return List.of(row.key().value(), expected.epoch(), expected.minVersion(), expected.maxVersion());
        }).add(" end");
    }

    /**
     * Replace one row if it meets its condition, and return the number of changed rows.
     */
    int replace(SqlSession session, Replace row) throws SQLException {
        Entry entry = row.entry();
        session.requireUnlocked(this.name, where(row.key()));
        Sql sql = new Sql("update " + this.name + " set epoch = ?, version = ?, content = ?, alarm_at = ?",
                entry.epoch(), entry.version(), content(entry), alarm(entry));
        if (row.writtenAt() != 0) {
            sql.add(", written_at = ?", row.writtenAt());
        }
        return session.update(sql.add(where(row.key(), row.expected())));
    }

    public static Object content(Entry entry) {
        return Sql.nullable(entry.content(), Types.VARBINARY);
    }

    public static Object alarm(Entry entry) {
        Instant alarm = entry.alarm();
        return Sql.nullable((alarm != null) ? alarm.toEpochMilli() : null, Types.BIGINT);
    }

}
