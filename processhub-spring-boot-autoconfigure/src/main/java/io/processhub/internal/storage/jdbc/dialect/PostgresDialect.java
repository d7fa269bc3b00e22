package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.core.JdbcTemplate;

/** PostgreSQL 12 or later, and databases that report that product name. */
final class PostgresDialect implements Dialect {

    /**
     * Without this setting, a statement is planned again for the length of each array.
     */
    static final String CACHED_PLAN = "set local plan_cache_mode = force_generic_plan; ";

    /**
     * With outdated statistics, PostgreSQL would read and sort a whole backlog for each
     * page, or compile a cheap query.
     */
    static final String BY_INDEX = "set local enable_sort = off; set local enable_bitmapscan = off; set local jit = off; ";

    private static final Logger log = EscapingLogger.of(PostgresDialect.class);

    private static final String SERVER = "cast(extract(epoch from pg_postmaster_start_time()) * 1000000 as bigint)";

    @Override
    public String product() {
        return "PostgreSQL";
    }

    @Override
    public List<Driver> drivers() {
        return List.of(new Driver("org.postgresql.core.BaseConnection", "getBackendPID",
                "org.postgresql.ds.PGSimpleDataSource"));
    }

    @Override
    public boolean reports(SqlFailure kind, String state, int code) {
        return switch (kind) {
            // Deadlock and lock timeout.
            case CONFLICT -> state.equals("40P01") || state.equals("55P03");
            case UNAVAILABLE -> state.startsWith("57P");
            case TIMEOUT -> state.equals("57014") || state.equals("55P03");
            case LOCK_TIMEOUT -> state.equals("55P03");
            case FORBIDDEN -> state.equals("42501");
            case DISK_FULL -> state.equals("53100");
            case TOO_MANY_CONNECTIONS -> state.equals("53300");
            case STARTING -> state.equals("57P03");
            case OTHER_PRODUCT -> state.equals("42883");
            default -> false;
        };
    }

    @Override
    public boolean storesUnicode(Connection connection) throws SQLException {
        return !(Dialects.call(Dialects.physical(connection), "getParameterStatus",
                "server_encoding") instanceof String encoding) || encoding.equals("UTF8")
                || encoding.equals("SQL_ASCII");
    }

    /**
     * PostgreSQL takes the snapshot at the first query, and then rejects a change of the
     * isolation level.
     */
    @Override
    public boolean queryBeginsTransaction(Connection physical) throws SQLException {
        return !physical.getAutoCommit()
                && "IDLE".equals(String.valueOf(Dialects.call(physical, "getTransactionState")));
    }

    @Override
    public SqlSession open(Connection connection, Duration timeout, SqlSession.CommitGuard guard) {
        return new PostgresSession(connection, this, timeout, guard);
    }

    /** PgBouncer would pass session settings on to the application. */
    @Override
    public void configure(Connection connection) {
    }

    @Override
    public String isPrimary() {
        return "not pg_is_in_recovery()";
    }

    /**
     * A logical restore changes {@code xmin}, a physical one or a failover the server,
     * and a copy from a template the database's OID.
     */
    @Override
    public Stamps stamps() {
        String database = SERVER
                + " || ':' || (select oid from pg_database where datname = current_database()) || ':' || ";
        return new Stamps(database + "(txid_current() % 4294967296)", database + "cast(xmin as text)");
    }

    @Override
    public String identityQuery() {
        return "select " + SERVER + ", current_database(), " + isPrimary();
    }

    @Override
    public SessionQueries sessionQueries() {
        return new SessionQueries("select " + SERVER + ", '', pg_backend_pid()",
                "select pid, state = 'idle' from pg_stat_activity",
                "select 1 from pg_stat_activity where pid = ? and state = 'active' and wait_event_type is distinct from 'Client' and pid <> pg_backend_pid()",
                null, true);
    }

    @Override
    public void cancelStatement(SqlSession session, long sessionId) throws SQLException {
        session.exists(new Sql("select pg_cancel_backend(pid) from pg_stat_activity where pid = ? and state = 'active'"
                + " and wait_event is distinct from 'SyncRep'", sessionId));
    }

    /** A proxy accepts the connection, and then queues its statements. */
    @Override
    public String timeoutHint() {
        return "; if you use PgBouncer, check whether its server pool is exhausted";
    }

    @Override
    public Sql schemaOf(String table) {
        return new Sql("select relnamespace::regnamespace::text from pg_class where oid = to_regclass(?)", table);
    }

    @Override
    public List<?> findAlarmIndexes(JdbcTemplate jdbc, String table) {
        return jdbc
            .queryForList("select 1 from pg_index join pg_attribute on attrelid = indrelid and attnum = any(indkey)"
                    + " where indrelid = to_regclass(?) and attname = 'alarm_at'", table);
    }

    @Override
    public String createIndex() {
        return "create index concurrently";
    }

    @Override
    public @Nullable UnsafeSetting findUnsafeSetting(DataSource database) {
        // The driver can inline binary parameters with a backslash that the server
        // interprets.
        byte[] sent = { 'a', 'b' };
        if (!Arrays.equals(sent,
                new JdbcTemplate(database).queryForObject("select cast(? as bytea)", byte[].class, (Object) sent))) {
            return new UnsafeSetting("the PostgreSQL driver alters binary values, which would corrupt stored states",
                    "Remove preferQueryMode=simple from the JDBC URL, or turn standard_conforming_strings on.");
        }
        return PoolerCheck.sharesStatements(database) ? new UnsafeSetting(
                "a pooler passes prepared statements between connections, which can lose confirmed commits",
                "Add prepareThreshold=0 to the JDBC URL, or set max_prepared_statements in PgBouncer 1.21 or later.")
                : null;
    }

    @Override
    public boolean hasPooler(DataSource database) {
        return PoolerCheck.hasPooler(database);
    }

    /** Log an error if the search path has several tables of the same name. */
    @Override
    public void reportSettings(JdbcTemplate jdbc, String table) {
        List<?> schemas = jdbc.queryForList(
                "select name::text from unnest(current_schemas(false)) with ordinality s (name, place) where exists (select from pg_tables"
                        + " where schemaname = name and tablename = lower(?)) order by place",
                String.class, table);
        if (schemas.size() > 1) {
            log.error("The schemas {} each have a table {}, and the hub uses only the first. If its data is in another,"
                    + " name that schema in processhub.durability.table-prefix, or drop the tables that hide it.",
                    schemas, table);
        }
    }

    @Override
    public String millis() {
        return "cast(extract(epoch from clock_timestamp()) * 1000 as bigint)";
    }

    /** A whole batch of the hub fits, within the driver's limit of parameters. */
    @Override
    public int maxRows() {
        return 1000;
    }

    @Override
    public String inIndexOrder() {
        return "set local enable_sort = off; ";
    }

    @Override
    public String byIndex() {
        return BY_INDEX;
    }

    @Override
    public Sql whereIdIn(String select, List<String> ids) {
        return new Sql(CACHED_PLAN + select + " where id = any(?::text[])", (Object) ids.toArray(String[]::new));
    }

    /**
     * Until it has statistics, PostgreSQL would compare all rows of the hub with a list
     * of keys.
     */
    @Override
    public Sql selectEntities(EntityTable table, String columns, List<ChildKey> keys) {
        if (keys.size() == 1) {
            return table.select(columns, keys);
        }
        return new Sql(
                "select " + columns + " from unnest(?::text[]) k (id), lateral (select * from " + table.name()
                        + " where hub_id = ? and child_key = k.id limit 1) e",
                keys.stream().map(ChildKey::value).toArray(String[]::new), table.hubId());
    }

    @Override
    public String skipDuplicates() {
        return " on conflict do nothing";
    }

    @Override
    public Sql upsert(String table, List<String> columns, List<List<Object>> rows) {
        return Sql.insert(table, columns, rows)
            .add(" on conflict (" + columns.getFirst() + ") do update set ")
            .add(columns.stream().skip(1).map("%1$s = excluded.%1$s"::formatted).collect(Collectors.joining(", ")));
    }

    @Override
    public Sql replace(Columns columns, List<List<Object>> rows) {
        return Sql.insert(columns.table() + " as t", columns.names(), rows)
            .add("\non conflict (" + String.join(", ", columns.keys()) + ") do update set "
                    + columns.others("%1$s = excluded.%1$s"))
            .add(" where " + columns.notNewer("t.%s", "excluded.%s"));
    }

    @Override
    public int replaceEntities(SqlSession session, EntityTable table, List<Replace> rows) throws SQLException {
        return CombinedStatements.replace(session, table, rows);
    }

    @Override
    public CombinedStatements combinedStatements() {
        return CombinedStatements.INSTANCE;
    }

    @Override
    public String listIndex() {
        return "child_key collate \"C\"";
    }

    /** The database's encoding may lack any character outside ASCII. */
    @Override
    public String afterPrefix(String prefix) {
        return Sql.endOf(prefix);
    }

    @Override
    public boolean sortsIncrementally() {
        return true;
    }

    @Override
    public InboxQueries inboxQueries(String table) {
        return new PostgresInboxQueries(table);
    }

    @Override
    public boolean upsertMessages(SqlSession session, Sql upsert, int rows) throws SQLException {
        session.update(upsert.add(", seq = excluded.seq"));
        return false;
    }

}
