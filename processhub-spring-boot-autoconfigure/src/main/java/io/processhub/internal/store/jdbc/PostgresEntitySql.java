package io.processhub.internal.store.jdbc;

import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.store.ConditionalEntityStore.Expected;
import io.processhub.internal.store.ConditionalEntityStore.Replace;
import io.processhub.internal.store.StateEnvelope.Receipt;
import io.processhub.internal.store.TransactionalStore.KeyId;
import io.processhub.runtime.EntityStore.Entry;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's statements for the entity table. Those for many rows take each column as
 * an array, so that one prepared statement serves every number of rows.
 */
final class PostgresEntitySql {

    /**
     * Without this setting, a statement is planned again for the length of each array.
     */
    static final String CACHED_PLAN = "set local plan_cache_mode = force_generic_plan; ";

    /**
     * With "is true", this stays a filter. A join could change the order in which
     * messages are inserted.
     */
    static final String IF_WRITTEN = " where (child_key in (select child_key from written)) is true";

    /**
     * What messages add to the statement that writes their children's rows.
     *
     * @param before locks the consumed messages
     * @param condition holds if all of them exist
     * @param after deletes and inserts messages
     */
    record MessageParts(Sql before, Sql condition, Sql after) {
    }

    private PostgresEntitySql() {
    }

    /**
     * The comparison of the keys leaves another entity's row alone if the column ignores
     * case.
     */
    static Sql raiseEpochs(String table, String hubId, List<ChildKey> keys, Map<ChildKey, Long> epochs, long version) {
        Object ids = keys.stream().map(ChildKey::value).toArray(String[]::new);
        return new Sql(CACHED_PLAN)
            .add("insert into " + table + " as e (hub_id, child_key, epoch, version) select ?, child_key, epoch, ?"
                    + " from unnest(?::text[], ?::bigint[]) s (child_key, epoch) on conflict (hub_id, child_key)"
                    + " do update set epoch = excluded.epoch, version = excluded.version where e.epoch < excluded.epoch"
                    + " and e.child_key::text = excluded.child_key::text collate \"C\" returning "
                    + JdbcEntityStore.COLUMNS, hubId, version, ids, numbers(keys, epochs::get));
    }

    /**
     * Replace one row, and return its version if it meets the condition. The result has
     * no row or another version if it does not.
     * @see #onRow
     */
    static Sql replaceOrRollBack(String table, String hubId, Replace row) {
        Entry entry = row.entry();
        return onRow(table, hubId, row.key())
            .add("epoch = ?, version = ?, content = ?, alarm_at = ?, written_at = coalesce(?, e.written_at) where ",
                    entry.epoch(), entry.version(), JdbcEntityStore.content(entry), JdbcEntityStore.alarm(entry),
                    Sql.nullable((row.writtenAt() != 0) ? row.writtenAt() : null, Types.BIGINT))
            .add(meets(row.expected()))
            .add(" returning version");
    }

    /**
     * Lock one row, and return it unless it meets the condition.
     * @see #onRow
     */
    static Sql lockOrRollBack(String table, String hubId, ChildKey key, Expected expected) {
        return onRow(table, hubId, key).add("epoch = e.epoch where not ")
            .add(meets(expected))
            .add(" returning version");
    }

    /**
     * Begin a statement that always finds its row through the primary key. An update
     * would keep the sequential scan that was planned for a small table. A missing row is
     * inserted empty, so the transaction must be rolled back if the condition fails.
     */
    private static Sql onRow(String table, String hubId, ChildKey key) {
        return new Sql("insert into " + table + " as e (hub_id, child_key, epoch, version) values (?, ?, 0, 0)"
                + " on conflict (hub_id, child_key) do update set ", hubId, key.value());
    }

    private static Sql meets(Expected expected) {
        return new Sql("(e.epoch = ? and e.version between ? and ?)", expected.epoch(), expected.minVersion(),
                expected.maxVersion());
    }

    static Sql replace(String table, String hubId, List<Replace> rows) {
        return new Sql(CACHED_PLAN).add(upsert(table, hubId, rows, new Sql("")));
    }

    /**
     * Replace rows, store the keys and messages of those that were replaced, and select
     * their number.
     */
    static Sql replaceWithAttachments(String table, List<Replace> rows, KeyTable keyTable, Map<KeyId, Receipt> keys,
            MessageParts messages) {
        return new Sql(CACHED_PLAN + "with ").add(messages.before())
            .add("written as (")
            .add(upsert(table, keyTable.hubId(), rows, messages.condition()))
            .add(" returning e.child_key)")
            .add(keys.isEmpty() ? new Sql("") : insertKeys(keyTable, keys))
            .add(messages.after())
            .add(" select count(*) from written");
    }

    private static Sql insertKeys(KeyTable keyTable, Map<KeyId, Receipt> keys) {
        List<Receipt> receipts = List.copyOf(keys.values());
        return new Sql(
                ", keyed as (insert into " + keyTable.table()
                        + " (id, hub_id, arguments, reply, received_at) select id, ?, arguments, reply, received_at",
                keyTable.hubId())
            .add(" from unnest(?::text[], ?::text[], ?::bigint[], ?::bytea[], ?::bigint[])",
                    keys.keySet().stream().map((key) -> key.row().value()).toArray(String[]::new),
                    keys.keySet().stream().map(keyTable::id).toArray(String[]::new),
                    numbers(receipts, Receipt::arguments),
                    receipts.stream().map((receipt) -> receipt.reply()).toArray(byte[][]::new),
                    numbers(receipts, Receipt::receivedAt))
            .add(" k (child_key, id, arguments, reply, received_at)" + IF_WRITTEN
                    + " on conflict (id) do update set arguments = excluded.arguments, reply = excluded.reply,"
                    + " received_at = excluded.received_at)");
    }

    /**
     * Build an upsert that never inserts, because it selects only rows that it has
     * locked. Unlike an update with a join, it looks up each row by its key whatever the
     * table's statistics are. A table from before the column of the write time existed
     * gets none.
     */
    private static Sql upsert(String table, String hubId, List<Replace> rows, Sql condition) {
        boolean timed = rows.stream().anyMatch((row) -> row.writtenAt() != 0);
        String columns = JdbcEntityStore.COLUMNS + (timed ? ", written_at" : "");
        return new Sql("insert into " + table + " as e (" + columns + ") select " + columns)
            .add(" from unnest(?::text[], ?::bytea[]",
                    rows.stream().map((row) -> row.key().value()).toArray(String[]::new),
                    rows.stream().map((row) -> row.entry().content()).toArray(byte[][]::new))
            .add(", ?::bigint[]".repeat(7), numbers(rows, (row) -> row.entry().epoch()),
                    numbers(rows, (row) -> row.entry().version()),
                    numbers(rows, (row) -> (row.entry().alarm() != null) ? row.entry().alarm().toEpochMilli() : null),
                    numbers(rows, (row) -> (row.writtenAt() != 0) ? row.writtenAt() : null),
                    numbers(rows, (row) -> row.expected().epoch()), numbers(rows, (row) -> row.expected().minVersion()),
                    numbers(rows, (row) -> row.expected().maxVersion()))
            .add(") s (child_key, content, epoch, version, alarm_at, written_at, old_epoch, min_version, max_version),"
                    + " lateral (select hub_id from " + table + " t where t.hub_id = ? and t.child_key = s.child_key"
                    + " and t.epoch = s.old_epoch and t.version between s.min_version and s.max_version"
                    + " for no key update) matched", hubId)
            .add(condition)
            .add(" on conflict (hub_id, child_key) do update set epoch = excluded.epoch,"
                    + " version = excluded.version, content = excluded.content, alarm_at = excluded.alarm_at")
            .add(timed ? ", written_at = coalesce(excluded.written_at, e.written_at)" : "");
    }

    private static <T> Object numbers(List<T> rows, Function<T, @Nullable Long> column) {
        @Nullable Long[] values = new Long[rows.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = column.apply(rows.get(i));
        }
        return values;
    }

}
