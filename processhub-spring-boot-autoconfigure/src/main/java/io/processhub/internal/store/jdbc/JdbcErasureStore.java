package io.processhub.internal.store.jdbc;

import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.TextDigest;
import io.processhub.internal.store.ErasureStore;
import io.processhub.internal.store.RollbackDetector;
import io.processhub.internal.store.StateEnvelope;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.store.jdbc.dialect.Dialect;
import io.processhub.internal.store.jdbc.dialect.EntityTable;
import io.processhub.internal.store.jdbc.dialect.Sql;
import io.processhub.internal.store.jdbc.dialect.SqlSession;
import io.processhub.internal.store.jdbc.session.SqlExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Erases rows of the entity, key and message tables. Each query reads one page of an
 * index, and no transaction waits for the lock of an entity or a message.
 */
record JdbcErasureStore(SqlExecutor executor, EntityTable entities, KeyTable keys, String messages,
        InstantSource clock) implements ErasureStore {

    private String queue(Section section) {
        return TextDigest.hex(this.entities.hubId(), section.name());
    }

    @Override
    public List<MessageRow> readMessages(Section section, @Nullable MessageRow after, int limit) {
        return this.executor.execute((session) -> {
            Dialect dialect = session.dialect();
            Sql sql = new Sql(dialect.byIndex() + "select ready_at, seq, slot, id, sender, receiver, compensation, "
                    + ((section == Section.PAUSE) ? "args" : "context") + " from " + this.messages + " where queue = ?",
                    queue(section));
            if (section == Section.STARTED) {
                // A row without a sender has no data, and shares its position with
                // another.
                sql.add(" and sender <> ''");
            }
            sql.add(dialect.inboxQueries(this.messages)
                .andAfter((after != null) ? after.readyAt() : Long.MIN_VALUE, (after != null) ? after.sequence() : 0));
            return session.query(sql.add(" order by queue, ready_at, seq" + dialect.limit(limit)),
                    (row) -> new MessageRow(section, row.getLong(1), row.getLong(2), row.getString(3), row.getString(4),
                            row.getString(5), row.getString(6), row.getString(7), row.getString(8)));
        });
    }

    @Override
    public void withdraw(List<MessageRow> rows) {
        change(rows,
                (dialect) -> new Sql(
                        "update " + dialect.byPrimaryKey(this.messages)
                                + " set queue = ?, ready_at = ?, inbox = null, retry_inbox = null, poll_queue = null,"
                                + " args = '', compensation = null, last_error = null",
                        queue(Section.DISCARDED), this.clock.millis()));
    }

    @Override
    public int deleteMessages(List<MessageRow> rows) {
        return change(rows, (dialect) -> dialect.deleteFrom(this.messages));
    }

    @Override
    public int removeCompensations(List<MessageRow> rows) {
        return change(rows,
                (dialect) -> new Sql("update " + dialect.byPrimaryKey(this.messages) + " set compensation = null"));
    }

    private int change(List<MessageRow> rows, Function<Dialect, Sql> statement) {
        if (rows.isEmpty()) {
            return 0;
        }
        return this.executor.inTransaction((session) -> {
            int count = 0;
            for (List<MessageRow> part : session.split(rows, (_) -> 0)) {
                List<String> slots = lockMessages(session, part);
                if (!slots.isEmpty()) {
                    count += session.update(statement.apply(session.dialect()).add(" where ").in("slot", slots));
                }
            }
            return count;
        });
    }

    /** Another tenant's message may have replaced a named one in its slot. */
    private List<String> lockMessages(SqlSession session, List<MessageRow> rows) throws SQLException {
        Set<List<String>> locked = Set.copyOf(session.query(
                new Sql("select slot, id, queue from " + session.dialect().byPrimaryKey(this.messages) + " where ")
                    .in("slot", rows.stream().map(MessageRow::slot).toList())
                    .add(" for update skip locked"),
                (row) -> List.of(row.getString(1), row.getString(2), row.getString(3))));
        return rows.stream()
            .filter((row) -> locked.contains(List.of(row.slot(), row.id(), queue(row.section()))))
            .map(MessageRow::slot)
            .toList();
    }

    @Override
    public Set<String> findTypes() {
        return new JdbcEntityCatalog(this.executor, this.entities.name(), this.entities.hubId(), true, this.clock)
            .findAllTypes();
    }

    @Override
    public List<EntityRow> readEntities(String prefix, @Nullable EntityRow after, int limit) {
        return this.executor.execute((session) -> {
            Dialect dialect = session.dialect();
            String listIndex = dialect.listIndex();
            String key = Objects.requireNonNullElse(listIndex, "child_key");
            return select(session, dialect.inIndexOrder(),
                    new Sql(" where hub_id = ?", this.entities.hubId())
                        .add((after != null) ? new Sql(" and " + key + " > ?", after.key().value())
                                : new Sql(" and " + key + " >= ?", prefix))
                        .add(" and " + key + " < ?", dialect.afterPrefix(prefix))
                        .add(" order by " + ((listIndex != null) ? "" : "hub_id, ") + key + dialect.limit(limit)));
        });
    }

    @Override
    public @Nullable EntityRow findEntity(ChildKey key) {
        List<EntityRow> rows = this.executor
            .execute((session) -> select(session, "", this.entities.where(List.of(key))));
        return rows.isEmpty() ? null : rows.getFirst();
    }

    private List<EntityRow> select(SqlSession session, String settings, Sql where) throws SQLException {
        String table = session.dialect().byPrimaryKey(this.entities.name());
        return session.query(new Sql(settings + "select child_key, epoch from " + table).add(where),
                (row) -> new EntityRow(ChildKey.of(row.getString(1)), row.getLong(2)));
    }

    @Override
    public List<ChildKey> deleteEntities(List<EntityRow> rows) {
        if (rows.isEmpty()) {
            return List.of();
        }
        this.executor.execute((session) -> this.keys.findLarge(session, keysOf(rows))).forEach(this::deleteKeys);
        return this.executor.inTransaction((session) -> {
            List<ChildKey> deleted = new ArrayList<>();
            for (List<EntityRow> part : session.split(rows, (_) -> 0)) {
                List<EntityRow> unchanged = select(session, "",
                        this.entities.where(keysOf(part)).add(" for update skip locked"))
                    .stream()
                    .filter(part::contains)
                    .toList();
                if (!unchanged.isEmpty()) {
                    delete(session, unchanged);
                    deleted.addAll(keysOf(unchanged));
                }
            }
            return deleted;
        });
    }

    private void delete(SqlSession session, List<EntityRow> rows) throws SQLException {
        session.update(session.dialect().deleteFrom(this.entities.name()).add(this.entities.where(keysOf(rows))));
        this.keys.deleteAll(session, keysOf(rows));
        // Without these, the last writers would report that the database has lost rows.
        Map<TransactionalStore.KeyId, StateEnvelope.Receipt> removals = new HashMap<>();
        for (EntityRow row : rows) {
            removals.put(new TransactionalStore.KeyId(row.key(), RollbackDetector.REMOVAL),
                    new StateEnvelope.Receipt(0, this.clock.millis(), null, null, row.epoch()));
        }
        this.keys.put(session, removals);
    }

    private static List<ChildKey> keysOf(List<EntityRow> rows) {
        return rows.stream().map(EntityRow::key).toList();
    }

    @Override
    public void deleteKeys(ChildKey entity) {
        boolean more = true;
        while (more) {
            more = this.executor.execute((session) -> this.keys.deleteSome(session, entity));
        }
    }

}
