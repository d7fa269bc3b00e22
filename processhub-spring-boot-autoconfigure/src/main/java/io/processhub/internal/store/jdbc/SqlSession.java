package io.processhub.internal.store.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToIntFunction;

import io.processhub.internal.time.Time;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.convert.DurationStyle;

/**
 * Executes statements on a borrowed connection, each in one round trip. Unless
 * {@link #begin} is called, the database commits each statement by itself, so a member
 * that freezes leaves no lock behind. Used by one thread.
 */
public final class SqlSession {

    private static final int MAX_ROWS = 100;

    /** Stays below MariaDB's default packet limit even if every byte is escaped. */
    private static final int MAX_BYTES = 4 << 20;

    private static final String IDLE_TIMEOUT = "idle_in_transaction_session_timeout";

    private final Connection connection;

    private final Dialect dialect;

    private final Duration timeout;

    private final CommitGuard guard;

    private boolean inTransaction;

    private boolean shared;

    private @Nullable SharedStatements texts;

    private boolean idleLimited;

    private boolean readOnly;

    private boolean ending;

    /**
     * Whether the connection's own idle timeout is short enough even before the commit.
     */
    private boolean keepsOwnLimit;

    /** The idle timeout that the database has confirmed last. */
    private @Nullable IdleLimit idleLimit;

    private record IdleLimit(Duration duration, String property, long since) {
    }

    /** Settings to send to PostgreSQL together with the next statement. */
    private String settings = "";

    private long lockTimeoutMillis = 10;

    private boolean flushes = true;

    /** Reads one row of a result. */
    public interface RowReader<T> {

        T read(ResultSet row) throws SQLException;

    }

    /** A request that makes changes permanent. Returns its update count. */
    interface Commit {

        int send() throws SQLException;

    }

    /** Sends a commit unless the caller has timed out. */
    interface CommitGuard {

        int commit(Commit commit) throws SQLException;

    }

    /** Create a session on a connection in auto-commit mode. */
    SqlSession(Connection connection, Dialect dialect, Duration timeout, CommitGuard guard) {
        this.connection = connection;
        this.dialect = dialect;
        this.timeout = timeout;
        this.guard = guard;
    }

    /** Create a session within a transaction that the application commits. */
    static SqlSession within(Connection connection, Duration timeout, SharedStatements texts) throws SQLException {
        SqlSession session = new SqlSession(connection, Dialect.of(connection), timeout, Commit::send);
        session.inTransaction = true;
        session.shared = true;
        session.texts = texts;
        return session;
    }

    /**
     * Return whether the transaction is the application's, so that a conflict cannot be
     * retried.
     */
    boolean isShared() {
        return this.shared;
    }

    Connection connection() {
        return this.connection;
    }

    Duration timeout() {
        return this.timeout;
    }

    public Dialect dialect() {
        return this.dialect;
    }

    /**
     * Divide rows into the parts that one statement each handles. H2 gets single rows,
     * because it cannot look up a list of values in the second column of an index.
     */
    public <T> List<List<T>> split(Collection<T> rows, ToIntFunction<T> size) {
        int maxRows = (this.dialect == Dialect.H2) ? 1 : MAX_ROWS;
        List<List<T>> parts = new ArrayList<>();
        long bytes = 0;
        for (T row : rows) {
            bytes += size.applyAsInt(row);
            if (parts.isEmpty() || parts.getLast().size() == maxRows || bytes > MAX_BYTES) {
                parts.add(new ArrayList<>());
                bytes = size.applyAsInt(row);
            }
            parts.getLast().add(row);
        }
        return parts;
    }

    public <T> List<T> query(Sql sql, RowReader<T> reader) throws SQLException {
        List<T> rows = new ArrayList<>();
        execute(sql, (row) -> rows.add(reader.read(row)));
        return rows;
    }

    /** Execute a statement that changes rows, and return their number. */
    public int update(Sql sql) throws SQLException {
        return this.inTransaction ? execute(sql, null) : this.guard.commit(() -> execute(sql, null));
    }

    /** Execute a statement that changes rows, and read the rows that it returns. */
    <T> List<T> update(Sql sql, RowReader<T> reader) throws SQLException {
        List<T> rows = new ArrayList<>();
        Commit statement = () -> execute(sql, (row) -> rows.add(reader.read(row)));
        var _ = this.inTransaction ? statement.send() : this.guard.commit(statement);
        return rows;
    }

    /**
     * Fail if another transaction has locked one of the rows. A write would wait for that
     * lock and occupy a connection. PostgreSQL needs no check, because its lock timeout
     * can be short enough.
     */
    public void requireUnlocked(String table, Sql where) throws SQLException {
        if (this.dialect != Dialect.POSTGRESQL && !this.shared) {
            query(new Sql("select 1 from " + this.dialect.byPrimaryKey(table)).add(where).add(" for update nowait"),
                    (_) -> true);
        }
    }

    private int execute(Sql sql, @Nullable RowReader<?> reader) throws SQLException {
        int count = send(sql, reader);
        if (this.ending && !this.keepsOwnLimit && this.idleLimit != null) {
            this.idleLimit = new IdleLimit(this.timeout, "processhub.durability.time-limit", Time.nanos());
        }
        return count;
    }

    private int send(Sql sql, @Nullable RowReader<?> reader) throws SQLException {
        // The PostgreSQL driver sends all parts together, including the commit.
        boolean wrapped = this.dialect == Dialect.POSTGRESQL && !this.inTransaction;
        String text = wrapped
                ? "begin isolation level read committed; " + postgresSettings() + "; " + sql.text() + "; commit"
                : this.settings.isEmpty() ? withinTransaction(sql.text()) : this.settings + sql.text();
        this.settings = "";
        try (PreparedStatement statement = this.connection.prepareStatement(text)) {
            if (this.dialect.isMySqlFamily()
                    || (this.dialect == Dialect.POSTGRESQL && this.ending && SharedStatements.isPlain(sql.text()))) {
                statement.setQueryTimeout(timeoutSeconds());
            }
            sql.bind(statement);
            if (reader == null && this.dialect != Dialect.POSTGRESQL) {
                // With execute(), the MySQL driver would first query whether the session
                // is read-only.
                return statement.executeUpdate();
            }
            int count = 0;
            for (boolean hasRows = statement.execute(); hasRows
                    || statement.getUpdateCount() >= 0; hasRows = statement.getMoreResults()) {
                if (hasRows && reader != null) {
                    try (ResultSet rows = statement.getResultSet()) {
                        while (rows.next()) {
                            reader.read(rows);
                        }
                    }
                }
                else if (!hasRows) {
                    count += statement.getUpdateCount();
                }
            }
            if (wrapped) {
                SqlFailure.requireReplicated(statement.getWarnings());
            }
            return count;
        }
        catch (SQLException ex) {
            if (wrapped) {
                try {
                    run("rollback");
                }
                catch (SQLException broken) {
                    ex.addSuppressed(broken);
                }
            }
            throw ex;
        }
    }

    private String withinTransaction(String sql) {
        return (this.texts != null)
                ? this.texts.adapt(sql, this.dialect, this.ending, this.ending && !this.keepsOwnLimit) : sql;
    }

    /**
     * Return the settings of one transaction. Sequential scans are disabled, because a
     * plan that was cached for a small table stays in use while the table grows.
     */
    private String postgresSettings() {
        return "set local lock_timeout = " + this.lockTimeoutMillis
                + "; set local enable_seqscan = off; set local statement_timeout = " + this.timeout.toMillis()
                + (this.flushes ? "" : "; set local synchronous_commit = off");
    }

    /** Make statements queue for locked rows until their timeout. */
    void waitForLocks() {
        this.lockTimeoutMillis = this.timeout.toMillis();
    }

    /** Let PostgreSQL commit without waiting for its disk or standby. */
    void skipFlush() {
        this.flushes = false;
    }

    private int timeoutSeconds() {
        return (int) this.timeout.plusMillis(999).toSeconds();
    }

    /**
     * Begin a transaction that the database ends, releasing its locks, if this member is
     * silent for too long. H2 has no such setting.
     */
    void begin() throws SQLException {
        if (this.dialect.isMySqlFamily()) {
            limitMySqlIdleTime(idleTimeBeforeCommit(this.timeout));
        }
        this.inTransaction = true;
        this.connection.setAutoCommit(false);
        if (this.dialect == Dialect.POSTGRESQL) {
            this.settings = "set transaction isolation level read committed; " + postgresSettings() + "; "
                    + postgresIdleLimit(idleTimeBeforeCommit(this.timeout)) + "; ";
        }
        else if (this.dialect.isMySqlFamily()) {
            // The default level would also lock the gaps between rows.
            run("set transaction isolation level read committed");
        }
    }

    /**
     * Make the database end the current transaction if this member is silent for the
     * given time, and return whether that limit applies.
     * @param maxOwn PostgreSQL's own timeout stays in force if it is at most this long
     */
    boolean limitIdleTime(Duration limit, Duration maxOwn, OwnIdleTimeouts known) throws SQLException {
        if (this.dialect == Dialect.H2) {
            return false;
        }
        Duration own = null;
        if (this.dialect.isMySqlFamily()) {
            limitMySqlIdleTime(limit);
        }
        else {
            own = known.find(this.connection, maxOwn);
            own = (own != null) ? own : limitPostgresIdleTime(limit, maxOwn, known);
        }
        this.keepsOwnLimit = own != null && own.compareTo(idleTimeBeforeCommit(this.timeout)) <= 0;
        this.idleLimit = (own != null) ? new IdleLimit(own, "PostgreSQL's " + IDLE_TIMEOUT, Time.nanos())
                : new IdleLimit(limit, "processhub.durability.transaction-idle-timeout", Time.nanos());
        return own == null;
    }

    private void limitMySqlIdleTime(Duration limit) throws SQLException {
        long seconds = limit.plusMillis(999).toSeconds();
        run("set @processhub_wait = @@session.wait_timeout, @processhub_read = @@session.net_read_timeout, session wait_timeout = cast(least(@@session.wait_timeout, "
                + seconds + ") as unsigned), session net_read_timeout = " + seconds);
        this.idleLimited = true;
    }

    /** Return the connection's own timeout, if that stays in force. */
    private @Nullable Duration limitPostgresIdleTime(Duration limit, Duration maxOwn, OwnIdleTimeouts known)
            throws SQLException {
        // A select would take the transaction's snapshot too early.
        List<String> shown = query(
                new Sql("show " + IDLE_TIMEOUT + "; show transaction_read_only; " + postgresIdleLimit(limit)),
                (row) -> row.getString(1));
        Duration own = DurationStyle.SIMPLE.parse(shown.getFirst().replace("min", "m"));
        this.readOnly = shown.getLast().equals("on");
        if (own.isZero() || own.compareTo(maxOwn) > 0) {
            return null;
        }
        List<String> configured = query(new Sql(
                "set local " + IDLE_TIMEOUT + " to default; show " + IDLE_TIMEOUT + "; " + postgresIdleLimit(own)),
                (row) -> row.getString(1));
        // Behind a proxy, the next transaction may lack what was only set for a session.
        if (!this.readOnly && configured.getFirst().equals(shown.getFirst())) {
            known.record(this.connection, own);
        }
        return own;
    }

    /** Explain the loss of the connection, if an idle timeout can have caused it. */
    @Nullable String exceededIdleLimit() {
        IdleLimit limit = this.idleLimit;
        if (limit == null || Time.nanos() - limit.since() < limit.duration().toNanos() || isConnected()) {
            return null;
        }
        return "A child's transaction lost its connection. Unless the database failed, it ended the transaction for being idle for "
                + limit.duration().toMillis() + " ms (" + limit.property()
                + "). In that case, wait for other systems outside the transaction, or raise that property.";
    }

    private boolean isConnected() {
        try {
            return this.connection.isValid(timeoutSeconds());
        }
        catch (SQLException ex) {
            return false;
        }
    }

    /**
     * Return how long a transaction that has locked the hub's rows may be idle. By
     * default, that outlasts the silence timeout and ends before a takeover begins.
     */
    static Duration idleTimeBeforeCommit(Duration timeout) {
        return timeout.plus(timeout.dividedBy(3));
    }

    static String postgresIdleLimit(Duration limit) {
        return "set local " + IDLE_TIMEOUT + " = " + limit.toMillis();
    }

    /**
     * A pool would otherwise keep a connection that it made to the replica during a
     * failover.
     */
    void abortIfReadOnly() throws SQLException {
        if (this.readOnly) {
            this.connection.abort(Runnable::run);
        }
    }

    void restoreIdleTime() throws SQLException {
        if (this.idleLimited) {
            this.idleLimited = false;
            run("set session wait_timeout = @processhub_wait, session net_read_timeout = @processhub_read, @processhub_wait = null, @processhub_read = null");
        }
    }

    /**
     * Shorten the timeouts, because the transaction is about to lock a state's row and
     * commit.
     */
    void prepareToEnd() throws SQLException {
        this.ending = true;
        if (this.idleLimited) {
            run("set session wait_timeout = " + timeoutSeconds());
        }
    }

    void commit() throws SQLException {
        this.guard.commit(() -> {
            this.connection.clearWarnings();
            this.connection.commit();
            if (this.dialect == Dialect.POSTGRESQL) {
                SqlFailure.requireReplicated(this.connection.getWarnings());
            }
            return 0;
        });
    }

    /** Roll back what is not committed, and restore the settings of the connection. */
    void reset() throws SQLException {
        if (this.inTransaction) {
            this.connection.rollback();
            this.connection.setAutoCommit(true);
            restoreIdleTime();
        }
    }

    private void run(String command) throws SQLException {
        try (Statement statement = this.connection.createStatement()) {
            statement.execute(command);
        }
    }

}
