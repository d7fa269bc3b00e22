package io.processhub.internal.durability;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.durability.DurableTables;
import io.processhub.runtime.EntityStore;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Stores entities in a database table, one row each. An update is one transaction that
 * locks the existing rows; if another member inserts a missing row first, the transaction
 * is repeated. Several hubs may share the table.
 */
public final class JdbcEntityStore implements EntityStore {

    private static final int[] WRITE_TYPES = { Types.BIGINT, Types.BIGINT, Types.VARBINARY, Types.BIGINT, Types.VARCHAR,
            Types.VARCHAR };

    private final DataSource database;

    private final JdbcTemplate jdbc;

    private final TimedTransactions transactions;

    private final String table;

    private final String hubId;

    private final Duration timeout;

    private volatile @Nullable Dialect dialect;

    /** Create a store. The database is not accessed yet. */
    public JdbcEntityStore(DataSource database, DurableTables tables, String hubId, Duration timeout) {
        this.database = database;
        this.jdbc = new JdbcTemplate(database);
        this.transactions = new TimedTransactions(database, timeout);
        this.table = tables.entityTable();
        this.hubId = hubId;
        this.timeout = timeout;
    }

    @Override
    public void update(Set<ChildKey> keys, BiFunction<ChildKey, @Nullable Entry, @Nullable Entry> change) {
        if (keys.isEmpty()) {
            return;
        }
        Set<ChildKey> sorted = new TreeSet<>(keys);
        this.transactions.write(() -> {
            limitIdleTime();
            Map<ChildKey, Entry> stored = lock(sorted);
            List<Object[]> inserts = new ArrayList<>();
            List<Object[]> updates = new ArrayList<>();
            List<Object[]> deletes = new ArrayList<>();
            for (ChildKey key : sorted) {
                Entry before = stored.get(key);
                Entry after = change.apply(key, before);
                if (after != before && after == null) {
                    deletes.add(new Object[] { this.hubId, key.value() });
                }
                else if (after != before && after != null) {
                    ((before == null) ? inserts : updates).add(parameters(key, after));
                }
            }
            String where = " where hub_id = ? and child_key = ?";
            this.jdbc.batchUpdate(
                    "insert into " + this.table
                            + " (epoch, version, content, alarm_at, hub_id, child_key) values (?, ?, ?, ?, ?, ?)",
                    inserts, WRITE_TYPES);
            this.jdbc.batchUpdate(
                    "update " + this.table + " set epoch = ?, version = ?, content = ?, alarm_at = ?" + where, updates,
                    WRITE_TYPES);
            this.jdbc.batchUpdate("delete from " + this.table + where, deletes);
        });
    }

    /**
     * Make PostgreSQL end this transaction if it stays idle for too long. Otherwise a
     * paused or disconnected member would keep its rows locked.
     */
    private void limitIdleTime() {
        Dialect known = this.dialect;
        if (known == null) {
            known = Dialect.of(this.database);
            this.dialect = known;
        }
        if (known == Dialect.POSTGRESQL) {
            this.jdbc.execute("set local idle_in_transaction_session_timeout = " + this.timeout.toMillis());
        }
    }

    private Map<ChildKey, Entry> lock(Set<ChildKey> keys) {
        List<Object> parameters = new ArrayList<>(List.of(this.hubId));
        keys.forEach((key) -> parameters.add(key.value()));
        Map<ChildKey, Entry> stored = new HashMap<>();
        this.jdbc.query("select child_key, epoch, version, content, alarm_at from " + this.table
                + " where hub_id = ? and child_key in (?" + ", ?".repeat(keys.size() - 1)
                + ") order by child_key for update", (ResultSet row) -> {
                    stored.put(ChildKey.of(row.getString("child_key")), read(row));
                }, parameters.toArray());
        return stored;
    }

    private static Entry read(ResultSet row) throws SQLException {
        Long alarm = row.getObject("alarm_at", Long.class);
        return new Entry(row.getLong("epoch"), row.getLong("version"), row.getBytes("content"),
                (alarm != null) ? Instant.ofEpochMilli(alarm) : null);
    }

    private @Nullable Object[] parameters(ChildKey key, Entry entry) {
        Instant alarm = entry.alarm();
        return new @Nullable Object[] { entry.epoch(), entry.version(), entry.content(),
                (alarm != null) ? alarm.toEpochMilli() : null, this.hubId, key.value() };
    }

    @Override
    public List<ChildKey> findDue(Instant now, @Nullable ChildKey after, int limit) {
        return this.transactions.read(() -> this.jdbc.query(
                "select child_key from " + this.table + " where hub_id = ? and alarm_at <= ? and child_key > ?"
                        + " order by child_key limit " + limit,
                (row, _) -> ChildKey.of(row.getString(1)), this.hubId, now.toEpochMilli(),
                (after != null) ? after.value() : ""));
    }

}
