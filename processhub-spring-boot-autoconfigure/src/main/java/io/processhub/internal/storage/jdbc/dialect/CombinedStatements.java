package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.ConditionalEntityStore.Expected;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.TransactionalStore.KeyId;
import io.processhub.runtime.EntityStore.Entry;
import org.jspecify.annotations.Nullable;

/**
 * Single statements for work on entities that otherwise takes several round trips. Only
 * PostgreSQL has them. Those for many rows take each column as an array, so that one
 * prepared statement serves every number of rows.
 */
public final class CombinedStatements {

    static final CombinedStatements INSTANCE = new CombinedStatements();

    private static final String MEETS = "(e.epoch = ? and e.version between ? and ?)";

    private static final Set<String> NUMERIC = Set.of("sent_at", "due_at", "attempts", "ready_at", "poll_at",
            "retry_at");

    /**
     * With "is true", this stays a filter. A join could change the order in which
     * messages are inserted.
     */
    private static final String IF_WRITTEN = " where (child_key in (select child_key from written)) is true";

    /**
     * Plain SQL cannot raise an error, but a failed cast shows its text in the server's
     * log.
     */
    private static final String FAIL_UNLESS = "cast(case when %s then '1' else 'ProcessHub has fenced this transaction' end as integer)";

    private static final String FAIL_UNLESS_WRITTEN = "select " + FAIL_UNLESS.formatted("count(*) = 1")
            + " from written";

    /** Only a row that meets its condition gets the new version. */
    private static final String REPLACE_OR_FAIL = "version = case when %s then ? else 0 end, epoch = ?, content = ?, alarm_at = ?, written_at = coalesce(?, e.written_at) returning "
        .formatted(MEETS) + FAIL_UNLESS.formatted("version <> 0");

    private static final String GIVEN = "child_key, content, epoch, version, alarm_at, written_at, old_epoch, min_version, max_version";

    /** The idempotency keys of some rows, and how the ID of each is computed. */
    public record Keys(String table, Map<KeyId, Receipt> receipts, Function<KeyId, String> id) {
    }

    /**
     * The messages of some rows. The values of each begin with the key of its row.
     *
     * @param consumed the slot, ID and status of each consumed message
     * @param sent the given columns of each new message
     */
    public record Messages(String table, List<String> columns, List<List<Object>> consumed, List<List<Object>> sent) {
    }

    private CombinedStatements() {
    }

    /**
     * Insert rows or raise their epochs, and select those that were changed. The
     * comparison of the keys leaves another entity's row alone if the column ignores
     * case.
     */
    public Sql raiseEpochs(EntityTable table, List<ChildKey> keys, Map<ChildKey, Long> epochs, long version) {
        Object ids = keys.stream().map(ChildKey::value).toArray(String[]::new);
        return new Sql(PostgresDialect.CACHED_PLAN).add("insert into " + table.name()
                + " as e (hub_id, child_key, epoch, version) select ?, child_key, epoch, ?"
                + " from unnest(?::text[], ?::bigint[]) s (child_key, epoch) on conflict (hub_id, child_key)"
                + " do update set epoch = excluded.epoch, version = excluded.version where e.epoch < excluded.epoch"
                + " and e.child_key::text = excluded.child_key::text collate \"C\" returning " + EntityTable.COLUMNS,
                table.hubId(), version, ids, numbers(keys, epochs::get));
    }

    /**
     * Replace one row, and select its version if it meets the condition. If the result
     * has no row or another version, the transaction must be rolled back.
     */
    public Sql replaceOrRollBack(EntityTable table, Replace row) {
        Entry entry = row.entry();
        return onRow(table, row.key())
            .add("epoch = ?, version = ?, content = ?, alarm_at = ?, written_at = coalesce(?, e.written_at) where ",
                    entry.epoch(), entry.version(), EntityTable.content(entry), EntityTable.alarm(entry),
                    writtenAt(row))
            .add(meets(row.expected()))
            .add(" returning version");
    }

    /**
     * Replace one row, and raise {@link CombinedCommit#FENCED} unless it meets the
     * condition.
     */
    public Sql replaceOrFail(EntityTable table, Replace row) {
        Entry entry = row.entry();
        Expected expected = row.expected();
        return onRow(table, row.key()).add(REPLACE_OR_FAIL, expected.epoch(), expected.minVersion(),
                expected.maxVersion(), entry.version(), entry.epoch(), EntityTable.content(entry),
                EntityTable.alarm(entry), writtenAt(row));
    }

    private static Object writtenAt(Replace row) {
        return Sql.nullable((row.writtenAt() != 0) ? row.writtenAt() : null, Types.BIGINT);
    }

    /**
     * Lock one row, and select it unless it meets the condition. If it is selected, the
     * transaction must be rolled back.
     */
    public Sql lockOrRollBack(EntityTable table, ChildKey key, Expected expected) {
        return onRow(table, key).add("epoch = e.epoch where not ").add(meets(expected)).add(" returning version");
    }

    /**
     * Begin a statement that always finds its row through the primary key. An update
     * would keep the sequential scan that was planned for a small table. A missing row is
     * inserted empty, so the transaction must be rolled back if the condition fails.
     */
    private static Sql onRow(EntityTable table, ChildKey key) {
        return new Sql("insert into " + table.name() + " as e (hub_id, child_key, epoch, version) values (?, ?, 0, 0)"
                + " on conflict (hub_id, child_key) do update set ", table.hubId(), key.value());
    }

    private static Sql meets(Expected expected) {
        return new Sql(MEETS, expected.epoch(), expected.minVersion(), expected.maxVersion());
    }

    static int replace(SqlSession session, EntityTable table, List<Replace> rows) throws SQLException {
        if (table.addresses().areUseful()) {
            return executeAtAddresses(session, table, new Sql(PostgresDialect.CACHED_PLAN + "with ")
                .add(writtenAtAddresses(table, rows, new Sql("true"))));
        }
        return (rows.size() > 1)
                ? session.update(new Sql(PostgresDialect.CACHED_PLAN).add(upsert(table, rows, new Sql("true"))))
                : table.replace(session, rows.getFirst());
    }

    /**
     * Replace rows if all consumed messages exist, store the keys and messages of those
     * that were replaced, and return their number.
     */
    public int replaceWithAttachments(SqlSession session, EntityTable table, List<Replace> rows, Keys keys,
            Messages messages) throws SQLException {
        boolean addressed = table.addresses().areUseful();
        Sql sql = withAttachments(table, rows, keys, messages, addressed);
        return addressed ? executeAtAddresses(session, table, sql)
                : session.update(sql.add(" select count(*) from written"), (count) -> count.getInt(1)).getFirst();
    }

    /**
     * Do the same for one row, and raise {@link CombinedCommit#FENCED} unless it is
     * replaced.
     */
    public Sql replaceWithAttachmentsOrFail(EntityTable table, Replace row, Keys keys, Messages messages) {
        return withAttachments(table, List.of(row), keys, messages, false).add(" " + FAIL_UNLESS_WRITTEN);
    }

    private static Sql withAttachments(EntityTable table, List<Replace> rows, Keys keys, Messages messages,
            boolean addressed) {
        Sql sql = new Sql(PostgresDialect.CACHED_PLAN + "with ");
        Sql condition = new Sql("true");
        if (!messages.consumed().isEmpty()) {
            sql.add("held as (select child_key, slot from unnest(?::text[], ?::text[], ?::text[], ?::text[]) c (child_key, slot, id, status), lateral (select from "
                    + messages.table()
                    + " m where m.slot = c.slot and m.id = c.id and m.status = c.status for update) found), ",
                    Sql.textColumns(messages.consumed()));
            condition = new Sql("(select count(distinct slot) from held) = ?", messages.consumed().size());
        }
        sql.add(addressed ? writtenAtAddresses(table, rows, condition)
                : new Sql("written as (").add(upsert(table, rows, condition)).add(" returning e.child_key)"));
        if (!keys.receipts().isEmpty()) {
            sql.add(insertKeys(keys, table.hubId()));
        }
        if (!messages.consumed().isEmpty()) {
            sql.add(", consumed as (delete from " + messages.table() + " where slot = any(array(select slot from held"
                    + IF_WRITTEN + ")))");
        }
        if (!messages.sent().isEmpty()) {
            sql.add(insertMessages(messages));
        }
        return sql;
    }

    /**
     * Return the query {@code written}, which looks up only those rows by key that are no
     * longer at their addresses. The concatenations keep the planner from using an index.
     */
    private static Sql writtenAtAddresses(EntityTable table, List<Replace> rows, Sql condition) {
        Object addresses = rows.stream().map((row) -> table.addresses().of(row.key())).toArray(String[]::new);
        return new Sql("given as (select * from ").add(unnest(rows))
            .add(" with ordinality s (" + GIVEN + ", place)), direct as (update " + table.name()
                    + " e set epoch = s.epoch," + " version = s.version, content = s.content, alarm_at = s.alarm_at,"
                    + " written_at = coalesce(s.written_at, e.written_at) from given s"
                    + " where e.ctid = (?::text[]::tid[])[s.place::int] and e.hub_id || '' = ? and e.child_key || '' = s.child_key"
                    + " and e.epoch = s.old_epoch and e.version between s.min_version and s.max_version and ",
                    addresses, table.hubId())
            .add(condition)
            .add(" returning e.child_key, e.ctid as address), by_key as (")
            .add(upsert(table, new Sql("(select * from given where child_key not in (select child_key from direct)) s"),
                    condition))
            .add(" returning e.child_key, e.ctid as address),"
                    + " written as (select * from direct union all select * from by_key)");
    }

    private static int executeAtAddresses(SqlSession session, EntityTable table, Sql written) throws SQLException {
        return session.update(written.add(" select child_key, address::text from written"), (row) -> {
            table.addresses().put(ChildKey.of(row.getString(1)), row.getString(2));
            return true;
        }).size();
    }

    /**
     * Select the indexes of the ranges that have more than the given number of keys.
     * @param ranges the first and the last ID of each range
     */
    public Sql findLargeKeyRanges(String table, List<List<Object>> ranges, int size) {
        return new Sql(PostgresDialect.BY_INDEX + "select place - 1")
            .add(fromKeyRanges(table, ranges, " offset " + size + " limit 1"));
    }

    /** Delete the keys in some ranges, given as the first and the last ID of each. */
    public Sql deleteKeyRanges(String table, List<List<Object>> ranges) {
        return new Sql(PostgresDialect.BY_INDEX + "delete from " + table + " where id = any (array(select id")
            .add(fromKeyRanges(table, ranges, ""))
            .add("))");
    }

    /**
     * With a condition for each range, PostgreSQL would take seconds for a large batch.
     */
    private static Sql fromKeyRanges(String table, List<List<Object>> ranges, String limit) {
        return new Sql(
                " from unnest(?::text[], ?::text[]) with ordinality r (low, high, place)," + " lateral (select id from "
                        + table + " where id between low and high order by id" + limit + ") k",
                Sql.textColumns(ranges));
    }

    private static Sql insertMessages(Messages messages) {
        String columns = String.join(", ", messages.columns());
        String arrays = messages.columns()
            .stream()
            .map((column) -> NUMERIC.contains(column) ? "?::text[]::bigint[]" : "?::text[]")
            .collect(Collectors.joining(", "));
        return new Sql(
                ", sent as (insert into " + messages.table() + " (" + columns + ") select " + columns
                        + " from unnest(?::text[], " + arrays + ") n (child_key, " + columns + ")" + IF_WRITTEN + ")",
                Sql.textColumns(messages.sent()));
    }

    private static Sql insertKeys(Keys keyTable, String hubId) {
        Map<KeyId, Receipt> keys = keyTable.receipts();
        List<Receipt> receipts = List.copyOf(keys.values());
        return new Sql(
                ", keyed as (insert into " + keyTable.table()
                        + " (id, hub_id, arguments, reply, received_at) select id, ?, arguments, reply, received_at",
                hubId)
            .add(" from unnest(?::text[], ?::text[], ?::bigint[], ?::bytea[], ?::bigint[])",
                    keys.keySet().stream().map((key) -> key.row().value()).toArray(String[]::new),
                    keys.keySet().stream().map(keyTable.id()).toArray(String[]::new),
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
     * table's statistics are.
     */
    private static Sql upsert(EntityTable table, List<Replace> rows, Sql condition) {
        return upsert(table, unnest(rows).add(" s (" + GIVEN + ")"), condition);
    }

    /** Return a table with the columns {@link #GIVEN}. */
    private static Sql unnest(List<Replace> rows) {
        return new Sql("unnest(?::text[], ?::bytea[]",
                rows.stream().map((row) -> row.key().value()).toArray(String[]::new),
                rows.stream().map((row) -> row.entry().content()).toArray(byte[][]::new))
            .add(", ?::bigint[]".repeat(7) + ")", numbers(rows, (row) -> row.entry().epoch()),
                    numbers(rows, (row) -> row.entry().version()),
                    numbers(rows, (row) -> (row.entry().alarm() != null) ? row.entry().alarm().toEpochMilli() : null),
                    numbers(rows, (row) -> (row.writtenAt() != 0) ? row.writtenAt() : null),
                    numbers(rows, (row) -> row.expected().epoch()), numbers(rows, (row) -> row.expected().minVersion()),
                    numbers(rows, (row) -> row.expected().maxVersion()));
    }

    private static Sql upsert(EntityTable table, Sql given, Sql condition) {
        String columns = EntityTable.COLUMNS + ", written_at";
        return new Sql("insert into " + table.name() + " as e (" + columns + ") select " + columns + " from ")
            .add(given)
            .add(", lateral (select hub_id from " + table.name() + " t where t.hub_id = ? and t.child_key = s.child_key"
                    + " and t.epoch = s.old_epoch and t.version between s.min_version and s.max_version"
                    + " for no key update) matched where ", table.hubId())
            .add(condition)
            .add(" on conflict (hub_id, child_key) do update set epoch = excluded.epoch,"
                    + " version = excluded.version, content = excluded.content, alarm_at = excluded.alarm_at,"
                    + " written_at = coalesce(excluded.written_at, e.written_at)");
    }

    private static <T> Object numbers(List<T> rows, Function<T, @Nullable Long> column) {
        @Nullable Long[] values = new Long[rows.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = column.apply(rows.get(i));
        }
        return values;
    }

}
