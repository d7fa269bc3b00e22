package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;

/**
 * The rows of one cluster in {@code PROCESSHUB_MEMBER}. Each is rewritten every second,
 * so no write needs to be durable.
 */
public final class JdbcMemberTable implements MemberTable {

    private final SqlExecutor executor;

    private final String table;

    private final String cluster;

    private final boolean advisory;

    /**
     * Create an instance.
     * @param advisory whether the rows only reveal a faulty setup. Their statements then
     * leave the connections to the calls. An in-memory database gets no such rows,
     * because no other process can use it.
     */
    public JdbcMemberTable(SqlExecutor executor, String table, String cluster, boolean advisory) {
        this.executor = executor;
        this.table = table;
        this.cluster = cluster;
        this.advisory = advisory;
    }

    @Override
    public void write(Entry entry) {
        execute((session) -> {
            session.skipFlush();
            return this.advisory && isInMemory(session) || session.update(update(session, entry)) > 0
                    || session.update(new Sql("insert into " + this.table
                            + " (seen_at, address, node_id, call_only, certificates, cluster_name, member_id) values ("
                            + session.dialect().millis() + ", ?, ?, ?, ?, ?, ?)", values(entry))) > 0;
        });
    }

    @Override
    public List<Row> read() {
        return execute((session) -> session.query(select(session), JdbcMemberTable::read));
    }

    @Override
    public List<Row> refresh(Entry entry) {
        return execute((session) -> {
            session.skipFlush();
            return session.updateAndQuery(update(session, entry), select(session), JdbcMemberTable::read);
        });
    }

    private <T> T execute(SqlExecutor.Work<T> work) {
        return this.advisory ? this.executor.poll(work) : this.executor.execute(work);
    }

    private Object[] values(Entry entry) {
        return new Object[] { entry.address(), entry.node(), entry.callOnly(), entry.certificates(), this.cluster,
                entry.id() };
    }

    private Sql update(SqlSession session, Entry entry) {
        return new Sql("update " + this.table + " set seen_at = " + session.dialect().millis()
                + ", address = ?, node_id = ?, call_only = ?, certificates = ? where cluster_name = ? and member_id = ?",
                values(entry));
    }

    private Sql select(SqlSession session) {
        return new Sql("select member_id, address, node_id, call_only, certificates, seen_at, "
                + session.dialect().millis() + " from " + this.table + " where cluster_name = ?", this.cluster);
    }

    private static Row read(ResultSet row) throws SQLException {
        return new Row(
                new Entry(row.getString(1), row.getString(2), row.getString(3), row.getBoolean(4), row.getString(5)),
                row.getLong(6), Duration.ofMillis(row.getLong(7) - row.getLong(6)));
    }

    @Override
    public void delete(List<String> ids) {
        this.executor.execute((session) -> {
            session.skipFlush();
            return session.update(new Sql("delete from " + this.table + " where cluster_name = ? and ", this.cluster)
                .in("member_id", ids));
        });
    }

    @Override
    public Duration unrestoredFor() {
        return this.executor.execute(new RestoreWitness(this.table)::ageOrRenew);
    }

    @Override
    public boolean isInMemory() {
        return this.executor.execute((session) -> isInMemory(session));
    }

    private static boolean isInMemory(SqlSession session) throws SQLException {
        return Dialects.isInMemory(session.connection().getMetaData().getURL());
    }

}
