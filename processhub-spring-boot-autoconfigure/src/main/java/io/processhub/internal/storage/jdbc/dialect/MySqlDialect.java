package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.runtime.EntityStore.Entry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.DatabasePopulator;
import org.springframework.jdbc.datasource.init.ScriptException;

/** MySQL 8 or later. */
class MySqlDialect implements Dialect {

    private static final Logger log = EscapingLogger.of(MySqlDialect.class);

    /** The collations that distinguish case, accents and trailing spaces. */
    private static final Set<String> EXACT = Set.of("utf8mb4_0900_bin", "utf8mb4_nopad_bin");

    /** MariaDB's default, for which {@link SqlSession} sizes its statements. */
    private static final int MIN_PACKET = 16 << 20;

    /** Snapshot conflict, duplicate key, lock timeout, deadlock and NOWAIT. */
    private static final Set<Integer> CONFLICT_CODES = Set.of(1020, 1062, 1205, 1213, 3572);

    @Override
    public String product() {
        return "MySQL";
    }

    @Override
    public List<Driver> drivers() {
        return List.of(new Driver("com.mysql.cj.jdbc.JdbcConnection", "getId", "com.mysql.cj.jdbc.MysqlDataSource"));
    }

    @Override
    public boolean reports(SqlFailure kind, String state, int code) {
        return switch (kind) {
            case CONFLICT -> CONFLICT_CODES.contains(code);
            case READ_ONLY -> code == 1290 || code == 1792 || code == 1836;
            case UNAVAILABLE -> state.equals("70100");
            case DUPLICATE_KEY -> code == 1062;
            case LOCK_TIMEOUT -> code == 1205;
            case TOO_MANY_CONNECTIONS -> code == 1040 || code == 1203 || code == 1226;
            case FORBIDDEN -> code == 1142;
            case DISK_FULL -> code == 1021 || code == 1114;
            case KEY_COLLISION -> code == 1690;
            default -> false;
        };
    }

    @Override
    public boolean switchesCatalogs(String url) {
        return url.matches("jdbc:(mysql|mariadb):.*");
    }

    @Override
    public SqlSession open(Connection connection, Duration timeout, SqlSession.CommitGuard guard) {
        return new Session(connection, this, timeout, guard);
    }

    @Override
    public void configure(Connection connection) throws SQLException {
        Dialect.super.configure(connection);
        Sql.execute(connection, "set session innodb_lock_wait_timeout = 1, lock_wait_timeout = 1");
    }

    @Override
    public String isPrimary() {
        return "concat(@@global.read_only) in ('0', 'OFF') and concat(@@global.innodb_read_only) in ('0', 'OFF')";
    }

    /** The upper bits of {@code uuid_short()} are the server's start time. */
    @Override
    public String identityQuery() {
        return "select concat_ws(' ', @@hostname, @@port, @@server_id, uuid_short() >> 24), database(), " + isPrimary();
    }

    /**
     * Return the ID and the nodes of a server's Galera cluster, if it has one. A physical
     * copy keeps the ID, but has other nodes.
     */
    @Override
    public @Nullable String clusterOf(Connection connection) throws SQLException {
        Set<String> values = new TreeSet<>(Sql.query(connection,
                "show global status where Variable_name in ('wsrep_cluster_state_uuid', 'wsrep_incoming_addresses')",
                (row) -> Objects.toString(row.getString(2), "")));
        // MariaDB also lists an empty ID without Galera.
        values.remove("");
        return (values.size() == 2) ? String.join(" ", values) : null;
    }

    /** Recognizes Galera, and Group Replication in multi-primary mode. */
    @Override
    public @Nullable String writableNode(Connection connection) throws SQLException {
        List<String> settings = Sql.query(connection,
                "show global variables where Variable_name in ('wsrep_on', 'group_replication_single_primary_mode')",
                (row) -> row.getString(1) + "=" + row.getString(2));
        if (!settings.contains("wsrep_on=ON") && !settings.contains("group_replication_single_primary_mode=OFF")) {
            return null;
        }
        List<String> names = Sql.query(connection,
                "select concat(@@hostname, ':', @@port) from dual where " + isPrimary(), (row) -> row.getString(1));
        return names.isEmpty() ? null : names.getFirst();
    }

    /**
     * A user sees only that user's sessions. A ping of a session in use would make
     * MariaDB's driver load the rest of a streamed result, and would reset
     * {@code row_count()}.
     */
    @Override
    public SessionQueries sessionQueries() {
        return new SessionQueries(
                "select concat(@@hostname, ' ', @@port, ' ', @@server_id), current_user(), connection_id()",
                "select id, false from information_schema.processlist",
                "select 1 from information_schema.processlist where id = ? and command <> 'Sleep' and id <> connection_id()",
                "select 1 from information_schema.processlist where id = ? and (command <> 'Sleep' or time = 0)",
                false);
    }

    @Override
    public void cancelStatement(SqlSession session, long sessionId) throws SQLException {
        if (session.exists(new Sql("select 1 from information_schema.processlist where id = ? and command <> 'Sleep'",
                sessionId))) {
            Sql.execute(session.connection(), "kill query " + sessionId);
        }
    }

    /**
     * MySQL's driver closes the connection if {@code isValid} meets a streamed result.
     */
    @Override
    public void ping(Connection physical) throws SQLException {
        Sql.execute(physical, "do 0");
    }

    /** A script has no error handler that could restore the connection's settings. */
    @Override
    public DatabasePopulator protect(DatabasePopulator script, boolean addsColumns) {
        return (connection) -> {
            try {
                script.populate(connection);
            }
            catch (ScriptException ex) {
                Sql.execute(connection, "set session lock_wait_timeout = cast(coalesce(@processhub_lock_wait,"
                        + " @@session.lock_wait_timeout) as unsigned), @processhub_lock_wait = null");
                throw ex;
            }
        };
    }

    @Override
    public Sql schemaOf(String table) {
        return new Sql("select concat('`', replace(database(), '`', '``'), '`')");
    }

    @Override
    public List<?> findAlarmIndexes(JdbcTemplate jdbc, String table) {
        return jdbc.queryForList(showAlarmIndex(table));
    }

    private static String showAlarmIndex(String table) {
        return "show index from " + table + " where Column_name = 'alarm_at'";
    }

    /**
     * Log a warning if the hub's batches can exceed the server's packet limit. The server
     * then closes the connection, and the driver may report no cause.
     */
    @Override
    public void reportSettings(JdbcTemplate jdbc, String table) {
        Long limit = jdbc.queryForObject("select @@max_allowed_packet", Long.class);
        if (limit != null && limit < MIN_PACKET) {
            log.warn(
                    "The database's max_allowed_packet is {} bytes, so large writes of states or messages fail with a connection error."
                            + " Raise it with: set global max_allowed_packet = {};",
                    limit, MIN_PACKET);
        }
    }

    @Override
    public void reportCollation(JdbcTemplate jdbc, String table) {
        for (Map<String, @Nullable Object> column : jdbc
            .queryForList("show full columns from " + table + " where Field in ('hub_id', 'child_key')")) {
            if (column.get("Collation") instanceof String collation && !EXACT.contains(collation)) {
                boolean mariaDb = String.valueOf(jdbc.queryForObject("select version()", String.class))
                    .contains("MariaDB");
                log.error(
                        "The table {} has the collation {}, which treats different IDs as equal. Of two such children, only"
                                + " the first can be stored. Repair the table with: alter table {} convert to character set utf8mb4 collate {};",
                        table, collation, table, mariaDb ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin");
                return;
            }
        }
    }

    @Override
    public String millis() {
        return "timestampdiff(microsecond, '1970-01-01 00:00:00', utc_timestamp(6)) div 1000";
    }

    /** MySQL would scan a small table, and meet the locks on other rows. */
    @Override
    public String byPrimaryKey(String table) {
        return table + " force index (primary)";
    }

    @Override
    public Sql deleteFrom(String table) {
        return new Sql("delete " + table + " from " + byPrimaryKey(table));
    }

    @Override
    public Sql upsert(String table, List<String> columns, List<List<Object>> rows) {
        return Sql.insert(table, columns, rows)
            .add(" on duplicate key update ")
            .add(columns.stream().skip(1).map("%1$s = values(%1$s)"::formatted).collect(Collectors.joining(", ")));
    }

    /**
     * This must be a single statement: under READ COMMITTED, a preceding query could not
     * lock a row that does not exist yet. The parameters go directly into {@code values},
     * because server-side prepared statements in MySQL truncate the parameters of a
     * derived table to 65,535 bytes.
     * <p>
     * Rather than overwrite the row of another ID in a table with the wrong collation,
     * the statement causes a numeric overflow, which is an error in every SQL mode.
     */
    @Override
    public Sql replace(Columns columns, List<List<Object>> rows) {
        return Sql.insert(columns.table(), columns.names(), rows)
            .add("\non duplicate key update child_key = if(cast(child_key as binary) = cast(values(child_key) as binary), child_key, ~0 + length(child_key)),\n")
            .add(conditionalUpdates(columns));
    }

    /**
     * Return the assignments for MySQL's upsert, each of which applies only if the stored
     * row may be replaced. MySQL evaluates assignments from left to right, and each one
     * sees the results of those before it. The version is therefore assigned first: once
     * it equals the new version, the condition stays true for the remaining columns.
     */
    private static String conditionalUpdates(Columns columns) {
        String condition = columns.notNewer("%s", "values(%s)");
        return columns.names()
            .stream()
            .filter((column) -> !columns.keys().contains(column))
            .sorted(Comparator.comparing((column) -> !column.equals("version")))
            .map((column) -> "%1$s = if(%2$s, values(%1$s), %1$s)".formatted(column, condition))
            .collect(Collectors.joining(", "));
    }

    @Override
    public int replaceEntities(SqlSession session, EntityTable table, List<Replace> rows) throws SQLException {
        return session.isShared() ? Dialect.super.replaceEntities(session, table, rows)
                : session.update(replaceUnlocked(table, rows));
    }

    /**
     * The derived table supplies NOWAIT, which an update does not have. MySQL must read
     * it first, so it is joined. MariaDB applies NOWAIT to the whole statement, and would
     * create a temporary table on disk for a join.
     */
    private Sql replaceUnlocked(EntityTable table, List<Replace> rows) {
        String byKey = byPrimaryKey(table.name());
        Sql unlocked = new Sql("(select count(*) as n from " + byKey).add(table.whereKeysOf(rows))
            .add(" for update nowait) unlocked");
        boolean joined = joinsForNoWait();
        Sql update = joined ? new Sql("update ").add(unlocked).add(" straight_join ") : new Sql("update ");
        update.add(byKey)
            .add(" set epoch = ")
            .add(perRow(rows, Entry::epoch))
            .add(", version = ")
            .add(perRow(rows, Entry::version))
            .add(", content = ")
            .add(perRow(rows, EntityTable::content))
            .add(", alarm_at = ")
            .add(perRow(rows, EntityTable::alarm))
            .add(writtenAt(rows))
            .add(table.whereExpected(rows, Replace::expected));
        return joined ? update : update.add(" and (select n from ").add(unlocked).add(") > 0");
    }

    private static Sql perRow(List<Replace> rows, Function<Entry, Object> value) {
        return new Sql("case child_key ")
            .each(rows, "when ? then ?", " ", (row) -> List.of(row.key().value(), value.apply(row.entry())))
            .add(" end");
    }

    /**
     * Return the assignment of the write time. A table from before that column existed
     * gets none.
     */
    private static Sql writtenAt(List<Replace> rows) {
        List<Replace> changed = rows.stream().filter((row) -> row.writtenAt() != 0).toList();
        return changed.isEmpty() ? new Sql("")
                : new Sql(", written_at = case when child_key in (")
                    .each(changed, "?", ", ", (row) -> List.of(row.key().value()))
                    .add(") then ? else written_at end", changed.getFirst().writtenAt());
    }

    boolean joinsForNoWait() {
        return true;
    }

    /** The index may be missing, or an operator may have named it differently. */
    @Override
    public String byAlarmIndex(SqlSession session, String table) throws SQLException {
        List<String> names = session.query(new Sql(showAlarmIndex(table)), (row) -> row.getString("Key_name"));
        return names.isEmpty() ? table : table + " force index (`" + names.getFirst() + "`)";
    }

    /** MySQL counts a replaced row twice. */
    @Override
    public boolean upsertMessages(SqlSession session, Sql upsert, int rows) throws SQLException {
        return session.update(upsert) > rows;
    }

    @Override
    public boolean locksGaps() {
        return true;
    }

    /** MariaDB 10.6 or later. */
    static final class MariaDb extends MySqlDialect {

        @Override
        public String product() {
            return "MariaDB";
        }

        @Override
        public List<Driver> drivers() {
            return List
                .of(new Driver("org.mariadb.jdbc.Connection", "getThreadId", "org.mariadb.jdbc.MariaDbDataSource"));
        }

        @Override
        boolean joinsForNoWait() {
            return false;
        }

    }

    /** Limits the idle time with variables of the session, which must be restored. */
    private static final class Session extends SqlSession {

        private boolean idleLimited;

        /** Whether the last request was a successful commit. */
        private boolean committed;

        Session(Connection connection, Dialect dialect, Duration timeout, CommitGuard guard) {
            super(connection, dialect, timeout, guard);
        }

        @Override
        int execute(PreparedStatement statement, Sql sql, @Nullable RowReader<?> reader) throws SQLException {
            this.committed = false;
            statement.setQueryTimeout(seconds(timeout()));
            return super.execute(statement, sql, reader);
        }

        @Override
        public boolean lockShared(Sql query) throws SQLException {
            return exists(query.add(" lock in share mode"));
        }

        @Override
        public void begin() throws SQLException {
            // The default level would also lock the gaps between rows.
            beginAt("read committed");
        }

        @Override
        public void beginSnapshot() throws SQLException {
            beginAt("repeatable read");
        }

        private void beginAt(String isolation) throws SQLException {
            setIdleTime(idleTimeBeforeCommit(timeout()));
            responded();
            super.begin();
            responded();
            Sql.execute(connection(), "set transaction isolation level " + isolation);
            responded();
        }

        @Override
        public void commit() throws SQLException {
            super.commit();
            this.committed = true;
        }

        /**
         * Unlike other drivers, these send each rollback and change of the auto-commit
         * mode.
         */
        @Override
        void endTransaction() throws SQLException {
            if (!this.committed) {
                connection().rollback();
                responded();
            }
            connection().setAutoCommit(true);
            responded();
        }

        @Override
        public boolean limitIdleTime(Duration limit, Duration maxOwn) throws SQLException {
            setIdleTime(limit);
            recordIdleLimit(limit);
            return true;
        }

        private void setIdleTime(Duration limit) throws SQLException {
            Sql.execute(connection(),
                    "set @processhub_wait = @@session.wait_timeout, @processhub_read = @@session.net_read_timeout, session wait_timeout = cast(least(@@session.wait_timeout, "
                            + seconds(limit) + ") as unsigned), session net_read_timeout = " + seconds(limit));
            this.idleLimited = true;
        }

        @Override
        public void prepareToEnd() throws SQLException {
            super.prepareToEnd();
            if (this.idleLimited) {
                Sql.execute(connection(), "set session wait_timeout = " + seconds(timeout()));
            }
        }

        @Override
        public void restoreIdleTime() throws SQLException {
            if (this.idleLimited) {
                this.idleLimited = false;
                Sql.execute(connection(),
                        "set session wait_timeout = @processhub_wait, session net_read_timeout = @processhub_read, @processhub_wait = null, @processhub_read = null");
            }
        }

    }

}
