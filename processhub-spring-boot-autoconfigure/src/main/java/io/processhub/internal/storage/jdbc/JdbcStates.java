package io.processhub.internal.storage.jdbc;

import java.sql.Types;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.dialect.Columns;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * {@link DurableStates} implementation that persists the states of a hub's children in a
 * database table, with one row per child. Several hubs may share the table.
 */
public final class JdbcStates implements DurableStates {

    /**
     * The write timeout. It is generous because callers do not wait for a write, unless
     * states are written before they are acknowledged.
     */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

    private final SqlExecutor reads;

    private final SqlExecutor writes;

    private final String table;

    private final String hubId;

    /**
     * Create a store for one hub. The constructor does not access the database.
     * @param database the database to use
     * @param tables the table names
     * @param hubId the ID of the hub
     * @param limit the timeout for reading a state, and for obtaining a connection
     */
    public JdbcStates(DataSource database, DurableTables tables, String hubId, Duration limit) {
        this.reads = new SqlExecutor(database, limit);
        this.writes = new SqlExecutor(database, limit, WRITE_TIMEOUT);
        this.table = tables.states();
        this.hubId = hubId;
    }

    private static Columns columns(String table) {
        return Columns.of(table, List.of("hub_id", "child_key"),
                "hub_id varchar, child_key varchar, start_id bigint, epoch bigint, version bigint, content blob",
                "content is null");
    }

    @Override
    public @Nullable StoredState load(ChildKey key) {
        List<StoredState> found = this.reads.execute((session) -> session
            .query(new Sql("select child_key, start_id, epoch, version, content from " + this.table)
                .add(where(List.of(key))), (row) -> {
                    SchemaCheck.requireRequested(row.getString(1), List.of(key));
                    return new StoredState(row.getLong(2), row.getLong(3), row.getLong(4), row.getBytes(5));
                }));
        return found.isEmpty() ? null : found.getFirst();
    }

    private Sql where(List<ChildKey> keys) {
        return new Sql(" where hub_id = ?", this.hubId).andKeyIn(keys);
    }

    @Override
    public void save(Map<ChildKey, StoredState> states) {
        // Concurrent statements that lock rows in the same order cannot deadlock.
        Map<ChildKey, StoredState> sorted = new TreeMap<>(states);
        this.writes.execute((session) -> {
            for (List<Map.Entry<ChildKey, StoredState>> part : session.split(sorted.entrySet(),
                    (entry) -> size(entry.getValue()))) {
                session.requireUnlocked(this.table, where(part.stream().map(Map.Entry::getKey).toList()));
                session.update(session.dialect()
                    .replace(columns(this.table),
                            part.stream().map((entry) -> values(entry.getKey(), entry.getValue())).toList()));
            }
            return true;
        });
    }

    private static int size(StoredState state) {
        return (state.bytes() != null) ? state.bytes().length : 0;
    }

    private List<Object> values(ChildKey key, StoredState state) {
        return List.of(this.hubId, key.value(), state.startId(), state.epoch(), state.version(),
                Sql.nullable(state.bytes(), Types.VARBINARY));
    }

    @Override
    public void forget(Collection<ChildKey> keys) {
        this.writes.execute((session) -> {
            for (List<ChildKey> part : session.split(new TreeSet<>(keys), (_) -> 0)) {
                // Under a wrong collation, the condition also matches the rows of other
                // IDs.
                List<ChildKey> stored = session
                    .query(new Sql("select child_key from " + this.table).add(where(part)),
                            (row) -> ChildKey.of(row.getString(1)))
                    .stream()
                    .filter(part::contains)
                    .toList();
                if (!stored.isEmpty()) {
                    session.requireUnlocked(this.table, where(stored));
                    session.update(session.dialect().deleteFrom(this.table).add(where(stored)));
                }
            }
            return true;
        });
    }

}
