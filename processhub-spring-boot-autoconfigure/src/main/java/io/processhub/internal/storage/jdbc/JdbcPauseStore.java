package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;

import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.PauseStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;

/**
 * Stores pauses as rows of the message table, so that they need no change of the schema.
 * They have a queue of their own and are in no inbox, so no query for messages finds
 * them. A row is never updated. Its {@code retry_inbox} is a hash of its group, so that
 * the index of retries finds the pauses of one group.
 */
final class JdbcPauseStore implements PauseStore {

    private static final List<String> COLUMNS = List.of("slot", "id", "hub_id", "queue", "args", "sent_at", "ready_at",
            "status", "sender", "receiver", "method", "context", "attempts", "due_at", "retry_at", "poll_at",
            "retry_inbox");

    private static final String SELECT = "select id, args, sent_at, ready_at from ";

    private final SqlExecutor executor;

    private final String table;

    private final String hubId;

    private final String queue;

    JdbcPauseStore(SqlExecutor executor, String table, String hubId, String queue) {
        this.executor = executor;
        this.table = table;
        this.hubId = hubId;
        this.queue = queue;
    }

    @Override
    public boolean change(String group, List<Row> added, List<String> removedIds, @Nullable StoredMessage postponed) {
        return this.executor.inTransaction((session) -> {
            // An erasure leaves the row without a receiver that retains a position.
            if (postponed != null && !session.exists(new Sql(
                    "select 1 from " + session.dialect().byPrimaryKey(this.table)
                            + " where slot in (?, ?) and id = ? and receiver <> '' for update",
                    postponed.slot(), postponed.id(), postponed.id()))) {
                return false;
            }
            for (List<String> part : session.split(removedIds, (_) -> 0)) {
                session.update(session.dialect().deleteFrom(this.table).add(" where ").in("slot", part));
            }
            for (Row row : added) {
                session.update(session.dialect()
                    .upsert(this.table, COLUMNS,
                            List.of(List.of(row.id(), row.id(), this.hubId, this.queue, Sql.escapable(row.json()),
                                    row.since(), row.until(), "PAUSE", "", "", "", "", 0, 0L, row.until(), 0L,
                                    TextDigest.hex(this.queue, group)))));
            }
            return true;
        });
    }

    @Override
    public List<Row> list(long now) {
        return select(SELECT, now, JdbcPauseStore::read);
    }

    @Override
    public List<Row> find(String group, List<String> knownIds, long now) {
        Sql sql = new Sql(SELECT + this.table + " where retry_inbox = ? and retry_at > ?",
                TextDigest.hex(this.queue, group), now);
        if (!knownIds.isEmpty()) {
            sql.add(" union " + SELECT + this.table + " where ready_at > ? and ", now).in("slot", knownIds);
        }
        return this.executor
            .execute((session) -> session.query(new Sql(session.dialect().byIndex()).add(sql), JdbcPauseStore::read));
    }

    private static Row read(ResultSet row) throws SQLException {
        return new Row(row.getString(1), row.getString(2), row.getLong(3), row.getLong(4));
    }

    /**
     * The times distinguish rows whose sequence numbers a restored database has reused.
     */
    @Override
    public String fingerprint(long now) {
        return select("select count(*), sum(seq), max(sent_at) from ", now,
                (row) -> row.getString(1) + " " + row.getString(2) + " " + row.getString(3))
            .getFirst();
    }

    private <T> List<T> select(String head, long now, SqlSession.RowReader<T> reader) {
        return this.executor.execute((session) -> session
            .query(new Sql(session.dialect().byIndex() + head + this.table + " where queue = ? and ready_at > ?",
                    this.queue, now), reader));
    }

}
