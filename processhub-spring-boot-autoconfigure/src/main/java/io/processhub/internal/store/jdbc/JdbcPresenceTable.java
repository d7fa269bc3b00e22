package io.processhub.internal.store.jdbc;

import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import io.processhub.internal.runtime.MemberTable;
import io.processhub.internal.store.jdbc.dialect.Dialects;
import io.processhub.internal.store.jdbc.dialect.Sql;
import io.processhub.internal.store.jdbc.dialect.SqlSession;
import io.processhub.internal.store.jdbc.session.SqlExecutor;

/**
 * Lists the members that use a hub's tables, whatever their cluster. The rows are in
 * {@code PROCESSHUB_STATE}, because applications that do not discover members through the
 * database have no member table. No hub can have their {@code hub_id}.
 *
 * @param scope the {@code hub_id} of the rows, which begins with {@code @}
 */
public record JdbcPresenceTable(SqlExecutor executor, String table, String scope) implements MemberTable {

    @Override
    public void write(Entry entry) {
        this.executor.poll((session) -> {
            session.skipFlush();
            // No other process can use an in-memory database.
            return Dialects.isInMemory(session.connection().getMetaData().getURL())
                    || session.update(update(session, entry)) > 0
                    || session.update(new Sql("insert into " + this.table
                            + " (start_id, epoch, version, content, hub_id, child_key) values (0, 0, "
                            + session.dialect().millis() + ", ?, ?, ?)", values(entry))) > 0;
        });
    }

    @Override
    public List<Row> read() {
        return this.executor.poll((session) -> session.query(select(session), JdbcPresenceTable::read));
    }

    @Override
    public List<Row> refresh(Entry entry) {
        return this.executor.poll((session) -> {
            session.skipFlush();
            return session.updateAndQuery(update(session, entry), select(session), JdbcPresenceTable::read);
        });
    }

    private Object[] values(Entry entry) {
        return new Object[] { (entry.address() + " " + entry.node()).getBytes(StandardCharsets.UTF_8), scope(),
                entry.id() };
    }

    private Sql update(SqlSession session, Entry entry) {
        return new Sql("update " + this.table + " set version = " + session.dialect().millis()
                + ", content = ? where hub_id = ? and child_key = ?", values(entry));
    }

    private Sql select(SqlSession session) {
        return new Sql("select child_key, content, version, " + session.dialect().millis() + " from " + this.table
                + " where hub_id = ?", scope());
    }

    private static Row read(ResultSet row) throws SQLException {
        List<String> parts = List.of(new String(row.getBytes(2), StandardCharsets.UTF_8).split(" ", 2));
        return new Row(new Entry(row.getString(1), parts.getFirst(), parts.getLast(), false, ""), row.getLong(3),
                Duration.ofMillis(row.getLong(4) - row.getLong(3)));
    }

    @Override
    public void delete(List<String> ids) {
        this.executor.execute((session) -> {
            session.skipFlush();
            return session
                .update(new Sql("delete from " + this.table + " where hub_id = ? and ", scope()).in("child_key", ids));
        });
    }

}
