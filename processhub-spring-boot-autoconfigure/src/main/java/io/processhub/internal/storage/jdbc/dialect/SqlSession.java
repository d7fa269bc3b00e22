package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Executes statements on a borrowed connection, each in one round trip. Unless
 * {@link #begin} is called, the database commits each statement by itself, so a member
 * that freezes leaves no lock behind. A dialect extends this class to limit the time of
 * statements and transactions. Used by one thread.
 */
public class SqlSession {

    /** Stays below MariaDB's default packet limit even if every byte is escaped. */
    private static final int MAX_BYTES = 4 << 20;

    private static final Size MAX_ROWS = Size.of("SqlSession.MAX_ROWS", 1000);

    private final Connection connection;

    private final Dialect dialect;

    private final Duration timeout;

    private final CommitGuard guard;

    private Runnable onResponse = () -> {
    };

    private boolean inTransaction;

    /** Adds the hub's schema to a statement, if the transaction is the application's. */
    private @Nullable UnaryOperator<String> qualifier;

    private boolean ending;

    /** The connection's own isolation level, if a snapshot has replaced it. */
    private @Nullable Integer ownIsolation;

    /**
     * Whether the connection's own idle timeout is short enough even before the commit.
     */
    private boolean keepsOwnLimit;

    /** The idle timeout that the database has confirmed last. */
    private @Nullable IdleLimit idleLimit;

    private record IdleLimit(Duration duration, String property, long since) {
    }

    /** Reads one row of a result. */
    public interface RowReader<T> {

        T read(ResultSet row) throws SQLException;

    }

    /** A request that makes changes permanent. Returns its update count. */
    public interface Commit {

        int send() throws SQLException;

    }

    /** Sends a commit unless the caller has timed out. */
    public interface CommitGuard {

        int commit(Commit commit) throws SQLException;

    }

    SqlSession(Connection connection, Dialect dialect, Duration timeout, CommitGuard guard) {
        this.connection = connection;
        this.dialect = dialect;
        this.timeout = timeout;
        this.guard = guard;
    }

    /**
     * Return whether the transaction is the application's, so that a conflict cannot be
     * retried.
     */
    public boolean isShared() {
        return this.qualifier != null;
    }

    /**
     * Continue within a transaction that the application commits.
     * @param qualifier adds the hub's schema to a statement, because the application may
     * have selected another
     */
    public void join(UnaryOperator<String> qualifier) {
        this.inTransaction = true;
        this.qualifier = qualifier;
    }

    /** Set the task that runs whenever a statement has completed. */
    public void onResponse(Runnable task) {
        this.onResponse = task;
    }

    /** Report a round trip, so that the next one has a whole timeout. */
    final void responded() {
        this.onResponse.run();
    }

    boolean isInTransaction() {
        return this.inTransaction;
    }

    boolean isEnding() {
        return this.ending;
    }

    /**
     * Return whether each statement shortens the idle timeout, because the commit is
     * near.
     */
    boolean shortensIdleTime() {
        return this.ending && !this.keepsOwnLimit;
    }

    public Connection connection() {
        return this.connection;
    }

    public Duration timeout() {
        return this.timeout;
    }

    public Dialect dialect() {
        return this.dialect;
    }

    /**
     * Divide rows into the parts that one statement each handles.
     */
    public <T> List<List<T>> split(Collection<T> rows, ToIntFunction<T> size) {
        List<List<T>> parts = new ArrayList<>();
        long bytes = 0;
        for (T row : rows) {
            bytes += size.applyAsInt(row);
            if (parts.isEmpty() || parts.getLast().size() >= Math.min(this.dialect.maxRows(), MAX_ROWS.get())
                    || bytes > MAX_BYTES) {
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

    /** Read a key and a value from each row. */
    public <K, V> Map<K, V> queryMap(Sql sql, RowReader<K> key, RowReader<V> value) throws SQLException {
        Map<K, V> values = new HashMap<>();
        List<Map.Entry<K, V>> rows = query(sql, (row) -> Map.entry(key.read(row), value.read(row)));
        rows.forEach((row) -> values.put(row.getKey(), row.getValue()));
        return values;
    }

    /** Return whether a query has any rows. */
    public boolean exists(Sql sql) throws SQLException {
        return !query(sql, (_) -> true).isEmpty();
    }

    /**
     * Fail if another transaction has locked one of the rows. A write would wait for that
     * lock and occupy a connection.
     */
    public void requireUnlocked(String table, Sql where) throws SQLException {
        if (!isShared()) {
            exists(new Sql("select 1 from " + this.dialect.byPrimaryKey(table)).add(where).add(" for update nowait"));
        }
    }

    /**
     * Keep the rows of a query from changing, with a shared lock if the database has one.
     * Return whether there are any, or the transaction is unable to write.
     */
    public boolean lockShared(Sql query) throws SQLException {
        return exists(query.add(" for update"));
    }

    /** Return {@code false} only if the transaction has certainly not written yet. */
    public boolean mayHaveWritten() throws SQLException {
        return true;
    }

    /** Execute a statement that changes rows, and return their number. */
    public int update(Sql sql) throws SQLException {
        return this.inTransaction ? execute(sql, null) : this.guard.commit(() -> execute(sql, null));
    }

    /** Execute a statement that changes rows, and read the rows that it returns. */
    public <T> List<T> update(Sql sql, RowReader<T> reader) throws SQLException {
        List<T> rows = new ArrayList<>();
        Commit statement = () -> execute(sql, (row) -> rows.add(reader.read(row)));
        var _ = this.inTransaction ? statement.send() : this.guard.commit(statement);
        return rows;
    }

    /**
     * Execute a statement that changes rows, and then a query. If the database can, they
     * share one round trip and one commit.
     */
    public <T> List<T> updateAndQuery(Sql update, Sql query, RowReader<T> reader) throws SQLException {
        update(update);
        return query(query, reader);
    }

    private int execute(Sql sql, @Nullable RowReader<?> reader) throws SQLException {
        int count = send(qualified(sql), sql, reader);
        responded();
        if (shortensIdleTime() && this.idleLimit != null) {
            this.idleLimit = new IdleLimit(this.timeout, "processhub.durability.time-limit", Time.nanos());
        }
        return count;
    }

    /** Return the text of a statement, with the hub's schema if that is needed. */
    final String qualified(Sql sql) {
        return (this.qualifier != null) ? this.qualifier.apply(sql.text()) : sql.text();
    }

    /** Send a statement with the given text instead of its own. */
    int send(String text, Sql sql, @Nullable RowReader<?> reader) throws SQLException {
        try (PreparedStatement statement = this.connection.prepareStatement(text)) {
            sql.bind(statement, this.dialect);
            return execute(statement, sql, reader);
        }
    }

    int execute(PreparedStatement statement, Sql sql, @Nullable RowReader<?> reader) throws SQLException {
        // With execute(), a driver may first query whether the session is read-only.
        return (reader != null) ? readResults(statement, reader) : statement.executeUpdate();
    }

    /**
     * Execute a statement that may have several results, and return the number of changed
     * rows.
     */
    static int readResults(PreparedStatement statement, @Nullable RowReader<?> reader) throws SQLException {
        int count = 0;
        for (boolean hasRows = statement.execute(); hasRows
                || statement.getUpdateCount() >= 0; hasRows = statement.getMoreResults()) {
            if (hasRows && reader != null) {
                Sql.read(statement.getResultSet(), reader);
            }
            else if (!hasRows) {
                count += statement.getUpdateCount();
            }
        }
        return count;
    }

    /** Make statements queue for locked rows until their timeout, if the database can. */
    public void waitForLocks() {
    }

    /** Let the database commit without waiting for its disk or standby, if it can. */
    public void skipFlush() {
    }

    static int seconds(Duration duration) {
        return (int) duration.plusMillis(999).toSeconds();
    }

    /**
     * Begin a transaction. If it can, the database ends it and releases its locks once
     * this member is silent for too long.
     */
    public void begin() throws SQLException {
        this.inTransaction = true;
        this.connection.setAutoCommit(false);
    }

    /**
     * Begin a transaction whose queries all see the same committed rows, and lock none.
     * It lasts until {@link #reset}. A dialect whose serializable reads take locks must
     * override this method.
     */
    public void beginSnapshot() throws SQLException {
        this.ownIsolation = this.connection.getTransactionIsolation();
        this.connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        begin();
    }

    /**
     * Make the database end the current transaction if this member is silent for the
     * given time, and return whether that limit applies.
     * @param maxOwn the database's own timeout stays in force if it is at most this long
     */
    public boolean limitIdleTime(Duration limit, Duration maxOwn) throws SQLException {
        return false;
    }

    void recordIdleLimit(Duration limit) {
        this.keepsOwnLimit = false;
        this.idleLimit = new IdleLimit(limit, "processhub.durability.transaction-idle-timeout", Time.nanos());
    }

    void recordOwnIdleLimit(Duration own, String setting) {
        this.keepsOwnLimit = own.compareTo(idleTimeBeforeCommit(this.timeout)) <= 0;
        this.idleLimit = new IdleLimit(own, setting, Time.nanos());
    }

    /** Undo {@link #limitIdleTime}, if its effect outlasts the transaction. */
    public void restoreIdleTime() throws SQLException {
    }

    /**
     * Remove a limit that was left for the next transaction of a child, because other
     * work comes first.
     */
    public void passToApplication() throws SQLException {
    }

    /**
     * Return whether the session is known to be read-only, without a round trip.
     */
    public boolean isReadOnly() throws SQLException {
        return false;
    }

    /**
     * Shorten the timeouts, because the transaction is about to lock a state's row and
     * commit.
     */
    public void prepareToEnd() throws SQLException {
        this.ending = true;
    }

    /** Fail if the database has reported success for a commit that it may still lose. */
    void checkCommit() throws SQLException {
    }

    /** Explain the loss of the connection, if an idle timeout can have caused it. */
    public @Nullable String exceededIdleLimit() {
        IdleLimit limit = this.idleLimit;
        if (limit == null || Time.nanos() - limit.since() < limit.duration().toNanos() || isConnected()) {
            return null;
        }
        return "A child's transaction lost its connection. Unless the database failed, it ended the transaction for being idle for "
                + limit.duration().toMillis() + " ms (" + limit.property()
                + "). Either this member was paused, or the transaction waited for another system. Wait for other systems outside the transaction, or raise that setting.";
    }

    private boolean isConnected() {
        try {
            return this.connection.isValid(seconds(this.timeout));
        }
        catch (SQLException ex) {
            return false;
        }
    }

    /**
     * Return how long a transaction that has locked the hub's rows may be idle. By
     * default, that outlasts the silence timeout and ends before a takeover begins.
     */
    public static Duration idleTimeBeforeCommit(Duration timeout) {
        return timeout.plus(timeout.dividedBy(3));
    }

    public void commit() throws SQLException {
        this.guard.commit(() -> {
            this.connection.clearWarnings();
            this.connection.commit();
            checkCommit();
            return 0;
        });
        responded();
    }

    /** Roll back what is not committed, and restore the settings of the connection. */
    public void reset() throws SQLException {
        if (this.inTransaction) {
            endTransaction();
            restoreIdleTime();
            this.inTransaction = false;
        }
        if (this.ownIsolation != null) {
            this.connection.setTransactionIsolation(this.ownIsolation);
        }
    }

    void endTransaction() throws SQLException {
        this.connection.rollback();
        this.connection.setAutoCommit(true);
    }

}
