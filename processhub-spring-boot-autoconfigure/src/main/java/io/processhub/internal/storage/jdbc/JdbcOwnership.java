package io.processhub.internal.storage.jdbc;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;

import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.DatabaseIdentity;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;

/**
 * The rows in {@code PROCESSHUB_STATE} that identify the tables and the application of
 * each hub. The first member writes them, and they never change.
 */
public final class JdbcOwnership {

    private final SqlExecutor executor;

    private final String table;

    public JdbcOwnership(SqlExecutor executor, String table) {
        this.executor = executor;
        this.table = table;
    }

    /** Return the name of a hub's application, which is the given one if it had none. */
    public String claim(String hubId, String application) {
        return this.executor.execute((session) -> putIfAbsent(session, "@application/" + hubId, application));
    }

    /**
     * Return an ID of the tables that survives a failover. It includes the name of the
     * database, which distinguishes a copy on the same server.
     */
    public String databaseId() {
        return this.executor.execute((session) -> {
            String name = DatabaseIdentity.of(session.connection()).name();
            return "%08x"
                .formatted((putIfAbsent(session, "@database", UUID.randomUUID().toString()) + name).hashCode());
        });
    }

    private String putIfAbsent(SqlSession session, String scope, String value) throws SQLException {
        List<String> stored = session.query(new Sql("select content from " + this.table + " where hub_id = ?", scope),
                (row) -> new String(row.getBytes(1), StandardCharsets.UTF_8));
        if (!stored.isEmpty()) {
            return stored.getFirst();
        }
        try {
            session.update(new Sql(
                    "insert into " + this.table
                            + " (hub_id, child_key, start_id, epoch, version, content) values (?, '@', 0, 0, 0, ?)",
                    scope, value.getBytes(StandardCharsets.UTF_8)));
            return value;
        }
        catch (SQLException ex) {
            if (!SqlFailure.DUPLICATE_KEY.matches(ex)) {
                throw ex;
            }
            return putIfAbsent(session, scope, value);
        }
    }

}
