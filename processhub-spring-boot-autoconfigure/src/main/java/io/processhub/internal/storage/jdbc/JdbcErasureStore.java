package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

import io.processhub.ChildKey;
import io.processhub.ErasureSelector;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.EntityTable;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.ErasureStore;
import io.processhub.internal.storage.store.KeyOwners;
import io.processhub.internal.storage.store.RollbackDetector;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * Erases rows of the entity, key and message tables. Each query reads one page of an
 * index, and no transaction waits for the lock of an entity or a message.
 */
final class JdbcErasureStore implements ErasureStore {

    private static final Size PURGE_SIZE = Size.of("JdbcErasureStore.PURGE_SIZE", 500);

    private static final int PURGES_PER_RETENTION = 10;

    private final SqlExecutor executor;

    private final EntityTable entities;

    private final KeyTable keys;

    private final String messages;

    private final MessageCleanup cleanup;

    private final InstantSource clock;

    private final Duration timeout;

    private final MessageSearch search;

    private volatile @Nullable EntityRow purgedUpTo;

    private volatile long nextPurge = Long.MIN_VALUE;

    JdbcErasureStore(SqlExecutor executor, EntityTable entities, KeyTable keys, String messages, MessageCleanup cleanup,
            InstantSource clock, Duration timeout) {
        this.executor = executor;
        this.entities = entities;
        this.keys = keys;
        this.messages = messages;
        this.cleanup = cleanup;
        this.clock = clock;
        this.timeout = timeout;
        this.search = new MessageSearch(executor, messages, entities);
    }

    @Override
    public @Nullable List<MessageRow> findInSnapshot(ErasureSelector selector, Predicate<MessageRow> selected) {
        return this.search.findInSnapshot(selector, selected);
    }

    @Override
    public Duration commitTimeout() {
        // A database may round its idle timeout up to seconds.
        return SqlSession.idleTimeBeforeCommit(this.timeout).plusSeconds(1);
    }

    @Override
    public boolean enforcesCommitTimeout() {
        return this.executor.execute((session) -> session.dialect().endsIdleTransactions());
    }

    @Override
    public void deleteHashes(Set<ChildKey> entities, boolean others, long upTo) {
        this.executor.execute((session) -> {
            this.keys.put(session,
                    Map.of(RollbackDetector.ERASURE, new StateEnvelope.Receipt(0, this.clock.millis(), null, null, 0)));
            return true;
        });
        for (List<ChildKey> page : entities.stream().gather(Gatherers.windowFixed(PURGE_SIZE.get())).toList()) {
            this.executor.execute((session) -> this.keys.deleteRemovalsOf(session, page));
        }
        Optional<String> next = others ? Optional.of("") : Optional.empty();
        while (next.isPresent()) {
            String after = next.get();
            next = this.executor.execute((session) -> this.keys.deleteRemovals(session, after, upTo));
        }
        boolean more = true;
        while (more) {
            more = this.executor.execute((session) -> this.cleanup.purgeHashes(session, upTo));
        }
    }

    @Override
    public void searchMessages(ErasureSelector selector, Consumer<List<MessageRow>> action) {
        this.search.search(selector, action);
    }

    @Override
    public List<MessageRow> withdraw(List<MessageRow> rows) {
        return change(rows,
                (dialect) -> new Sql(
                        "update " + dialect.byPrimaryKey(this.messages) + " set " + RowKindCodec.DISCARDED_STATUS
                                + ", queue = ?, ready_at = ?, inbox = null, retry_inbox = null, poll_queue = null,"
                                + " args = '', compensation = null, last_error = null",
                        this.search.queue(RowKind.DISCARDED), this.clock.millis()));
    }

    @Override
    public List<MessageRow> deleteMessages(List<MessageRow> rows) {
        return change(rows, (dialect) -> dialect.deleteFrom(this.messages));
    }

    @Override
    public List<MessageRow> removeCompensations(List<MessageRow> rows) {
        return change(rows,
                (dialect) -> new Sql("update " + dialect.byPrimaryKey(this.messages) + " set compensation = null"));
    }

    private List<MessageRow> change(List<MessageRow> rows, Function<Dialect, Sql> statement) {
        if (rows.isEmpty()) {
            return List.of();
        }
        return this.executor.inTransaction((session) -> {
            List<MessageRow> changed = new ArrayList<>();
            for (List<MessageRow> part : session.split(rows, (_) -> 0)) {
                List<MessageRow> locked = lockMessages(session, part);
                if (!locked.isEmpty()) {
                    session.update(statement.apply(session.dialect())
                        .add(" where ")
                        .in("slot", locked.stream().map(MessageRow::slot).toList()));
                    changed.addAll(locked);
                }
            }
            return changed;
        });
    }

    /** Another tenant's message may have replaced a named one in its slot. */
    private List<MessageRow> lockMessages(SqlSession session, List<MessageRow> rows) throws SQLException {
        Set<List<String>> locked = Set.copyOf(session.query(
                new Sql("select slot, id, queue from " + session.dialect().byPrimaryKey(this.messages) + " where ")
                    .in("slot", rows.stream().map(MessageRow::slot).toList())
                    .add(" for update skip locked"),
                (row) -> List.of(row.getString(1), row.getString(2), row.getString(3))));
        return rows.stream()
            .filter((row) -> locked.contains(List.of(row.slot(), row.id(), this.search.queue(row.kind()))))
            .toList();
    }

    @Override
    public Set<String> findTypes(String root) {
        return new JdbcEntityCatalog(this.executor, this.entities.name(), this.entities.hubId(), this.clock)
            .findAllTypes(root);
    }

    @Override
    public List<EntityRow> readEntities(String prefix, @Nullable EntityRow after, int limit) {
        return this.executor.execute((session) -> select(session, session.dialect().inIndexOrder(),
                this.entities.wherePrefix(session.dialect(), prefix, (after != null) ? after.key() : null, limit)));
    }

    @Override
    public List<EntityRow> findEntity(ChildKey key) {
        return this.executor
            .execute((session) -> select(session, "", this.entities.where(List.of(key, KeyOwners.rowOf(key)))));
    }

    private List<EntityRow> select(SqlSession session, String settings, Sql where) throws SQLException {
        String table = session.dialect().byPrimaryKey(this.entities.name());
        return session.query(
                new Sql(settings + "select child_key, epoch, content is null and alarm_at is null from " + table)
                    .add(where),
                (row) -> new EntityRow(ChildKey.of(row.getString(1)), row.getLong(2), row.getBoolean(3)));
    }

    @Override
    public List<ChildKey> deleteEntities(List<EntityRow> rows) {
        if (!rows.isEmpty()) {
            this.executor.execute((session) -> this.keys.findLarge(session, entitiesOf(rows)))
                .forEach(this::deleteKeys);
        }
        return deleteUnchanged(rows, true);
    }

    /**
     * Delete some {@link KeyOwners} whose keys have expired, and return whether more may
     * remain.
     */
    boolean purgeKeyOwners() {
        if (this.clock.millis() < this.nextPurge) {
            return false;
        }
        List<EntityRow> page = readEntities(KeyOwners.PREFIX, this.purgedUpTo, PURGE_SIZE.get());
        if (!page.isEmpty()) {
            Set<ChildKey> owners = this.executor.poll((session) -> this.keys.findWithKeys(session, entitiesOf(page)));
            deleteUnchanged(page.stream()
                .filter((row) -> row.key().value().startsWith(KeyOwners.PREFIX)
                        && !owners.contains(KeyOwners.entityOf(row.key())))
                .toList(), false);
        }
        boolean more = page.size() == PURGE_SIZE.get();
        this.purgedUpTo = more ? page.getLast() : null;
        if (!more) {
            this.nextPurge = this.clock.millis() + this.keys.retention().toMillis() / PURGES_PER_RETENTION;
        }
        return more;
    }

    private List<ChildKey> deleteUnchanged(List<EntityRow> rows, boolean withKeys) {
        if (rows.isEmpty()) {
            return List.of();
        }
        return this.executor.inTransaction((session) -> {
            List<ChildKey> deleted = new ArrayList<>();
            for (List<EntityRow> part : session.split(rows, (_) -> 0)) {
                List<EntityRow> unchanged = select(session, "",
                        this.entities.where(keysOf(part)).add(" for update skip locked"))
                    .stream()
                    .filter(part::contains)
                    .toList();
                if (!unchanged.isEmpty()) {
                    session.update(session.dialect()
                        .deleteFrom(this.entities.name())
                        .add(this.entities.where(keysOf(unchanged))));
                    if (withKeys) {
                        replaceKeys(session, unchanged);
                    }
                    deleted.addAll(keysOf(unchanged));
                }
            }
            return deleted;
        });
    }

    private void replaceKeys(SqlSession session, List<EntityRow> rows) throws SQLException {
        this.keys.deleteExceptRemovals(session, entitiesOf(rows));
        // Without these, the last writers would report that the database has lost rows.
        Map<TransactionalStore.KeyId, StateEnvelope.Receipt> removals = new HashMap<>();
        for (EntityRow row : rows) {
            if (EntityKeys.isEntity(row.key())) {
                removals.put(new TransactionalStore.KeyId(row.key(), RollbackDetector.REMOVAL),
                        new StateEnvelope.Receipt(0, this.clock.millis(), null, null, row.epoch()));
            }
        }
        this.keys.put(session, removals);
    }

    private static List<ChildKey> entitiesOf(List<EntityRow> rows) {
        return rows.stream().map((row) -> KeyOwners.entityOf(row.key())).distinct().toList();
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
