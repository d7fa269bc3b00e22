package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.util.ConcurrentLruCache;

/**
 * Sends the settings of a transaction together with its statements. Within the
 * application's transaction, they do not reach its later statements and deferred
 * triggers.
 */
final class PostgresSession extends SqlSession {

    /**
     * The server's function that has issued a warning, as PostgreSQL's driver reports it.
     */
    private static final String ROUTINE = "serverErrorMessage.routine";

    private static final String LOCK_TIMEOUT = "lock_timeout";

    private static final List<String> PLANNER = List.of("enable_seqscan", "plan_cache_mode");

    private static final List<String> PLANNER_AND_LOCKS = List.of("enable_seqscan", "plan_cache_mode", LOCK_TIMEOUT);

    private static final ConcurrentLruCache<SharedText, String> sharedTexts = new ConcurrentLruCache<>(256,
            PostgresSession::borrowSettings);

    /** Settings to send together with the next statement. */
    private String pendingSettings = "";

    private long lockTimeoutMillis = 10;

    private boolean flushes = true;

    private boolean readOnly;

    /**
     * A statement within the application's transaction.
     *
     * @param borrowed the settings that it changes, and restores afterward
     */
    private record SharedText(String sql, List<String> borrowed, Duration timeout, boolean shortensIdleTime) {
    }

    PostgresSession(Connection connection, Dialect dialect, Duration timeout, CommitGuard guard) {
        super(connection, dialect, timeout, guard);
    }

    /** No check is needed, because the lock timeout can be short enough. */
    @Override
    public void requireUnlocked(String table, Sql where) {
    }

    /** The savepoint saves the writers a round trip to ask whether they may write. */
    @Override
    public boolean lockShared(Sql query) throws SQLException {
        try {
            return exists(new Sql("savepoint processhub; ").add(query).add(" for share"));
        }
        catch (SQLException ex) {
            if ((SqlFailure.READ_ONLY.matches(ex) || SqlFailure.FORBIDDEN.matches(ex)) && !hasWrittenBeforeLock()) {
                return true;
            }
            throw ex;
        }
    }

    private boolean hasWrittenBeforeLock() throws SQLException {
        Sql.execute(connection(), "rollback to savepoint processhub");
        return mayHaveWritten();
    }

    @Override
    public boolean mayHaveWritten() throws SQLException {
        return exists(new Sql("select 1 where txid_current_if_assigned() is not null"));
    }

    @Override
    public <T> List<T> updateAndQuery(Sql update, Sql query, RowReader<T> reader) throws SQLException {
        return update(new Sql("").add(update).add("; ").add(query), reader);
    }

    /**
     * Execute a write and commit the application's transaction. Only the write gets a
     * timeout, because canceling the commit would end its wait for a synchronous standby.
     */
    void commitWith(Sql write, boolean scans) throws SQLException {
        List<String> borrowed = scans ? PLANNER_AND_LOCKS : List.of(LOCK_TIMEOUT);
        String text = sharedTexts.get(new SharedText(qualified(write), borrowed, timeout(), false));
        try (PreparedStatement statement = connection().prepareStatement(text + "; commit")) {
            write.bind(statement, dialect());
            readResults(statement, null);
            requireReplicated(statement.getWarnings());
        }
    }

    @Override
    int send(String text, Sql sql, @Nullable RowReader<?> reader) throws SQLException {
        if (isShared()) {
            List<String> borrowed = isPlain(text) ? List.of() : isEnding() ? PLANNER_AND_LOCKS : PLANNER;
            return super.send(sharedTexts.get(new SharedText(text, borrowed, timeout(), shortensIdleTime())), sql,
                    reader);
        }
        if (isInTransaction()) {
            String settings = this.pendingSettings;
            this.pendingSettings = "";
            return super.send(settings + text, sql, reader);
        }
        try {
            // The driver sends all parts together, including the commit.
            return super.send("begin isolation level read committed; " + settings() + "; " + text + "; commit", sql,
                    reader);
        }
        catch (SQLException ex) {
            try {
                Sql.execute(connection(), "rollback");
            }
            catch (SQLException broken) {
                ex.addSuppressed(broken);
            }
            throw ex;
        }
    }

    @Override
    int execute(PreparedStatement statement, Sql sql, @Nullable RowReader<?> reader) throws SQLException {
        if (isEnding() && isPlain(sql.text())) {
            statement.setQueryTimeout(seconds(timeout()));
        }
        int count = readResults(statement, reader);
        if (!isInTransaction()) {
            requireReplicated(statement.getWarnings());
        }
        return count;
    }

    /**
     * Return the settings of one transaction. Sequential scans are disabled, because a
     * plan that was cached for a small table stays in use while the table grows.
     */
    private String settings() {
        return "set local lock_timeout = " + this.lockTimeoutMillis
                + "; set local enable_seqscan = off; set local statement_timeout = " + timeout().toMillis()
                + (this.flushes ? "" : "; set local synchronous_commit = off");
    }

    @Override
    public void waitForLocks() {
        this.lockTimeoutMillis = timeout().toMillis();
    }

    @Override
    public void skipFlush() {
        this.flushes = false;
    }

    @Override
    public void begin() throws SQLException {
        beginAt("read committed");
    }

    @Override
    public void beginSnapshot() throws SQLException {
        beginAt("repeatable read");
        // This timeout of PostgreSQL 17 would end every search of a large table.
        String unlimited = "case when current_setting('transaction_timeout', true) is not null then "
                + set("transaction_timeout", "'0'") + " end";
        this.pendingSettings += evaluate(List.of(unlimited)) + "; ";
    }

    private void beginAt(String isolation) throws SQLException {
        super.begin();
        this.pendingSettings = "set transaction isolation level " + isolation + "; " + settings() + "; "
                + PostgresIdleTimeout.setLocal(idleTimeBeforeCommit(timeout())) + "; ";
    }

    @Override
    public boolean limitIdleTime(Duration limit, Duration maxOwn) throws SQLException {
        Connection physical = Dialects.physical(connection());
        PostgresIdleTimeout.Applied applied = PostgresIdleTimeout.of(physical)
            .apply(this, limit, maxOwn, dialect().queryBeginsTransaction(physical));
        this.readOnly = applied.readOnly();
        if (applied.own() != null) {
            recordOwnIdleLimit(applied.own(), "PostgreSQL's " + PostgresIdleTimeout.SETTING);
            return false;
        }
        recordIdleLimit(limit);
        return true;
    }

    @Override
    public void passToApplication() throws SQLException {
        Connection physical = Dialects.physical(connection());
        // Leaving a transaction that is still open would commit it.
        if (physical.getAutoCommit() || dialect().queryBeginsTransaction(physical)) {
            PostgresIdleTimeout.of(physical).passToOtherWork(physical, timeout());
        }
    }

    /**
     * The server reports a change of its default by itself, so this also works for a
     * transaction that has needed no round trip for its idle timeout.
     */
    @Override
    public boolean isReadOnly() throws SQLException {
        return this.readOnly || "on".equals(
                Dialects.call(Dialects.physical(connection()), "getParameterStatus", "default_transaction_read_only"));
    }

    @Override
    void checkCommit() throws SQLException {
        requireReplicated(connection().getWarnings());
    }

    /**
     * Fail if PostgreSQL has stopped waiting for its synchronous standby. It then only
     * warns, although a failover may lose the commit.
     */
    private static void requireReplicated(@Nullable SQLWarning warnings) throws SQLException {
        for (SQLWarning warning = warnings; warning != null; warning = warning.getNextWarning()) {
            // The message depends on the server's language.
            BeanWrapper details = new BeanWrapperImpl(warning);
            if (details.isReadableProperty(ROUTINE) && "SyncRepWaitForLSN".equals(details.getPropertyValue(ROUTINE))) {
                throw new SQLException("no standby has confirmed the commit (" + warning.getMessage() + ")", "08007");
            }
        }
    }

    /**
     * Return whether a PostgreSQL statement scans no table, and so has only one plan. It
     * borrows no settings, and the driver enforces its timeout.
     */
    private static boolean isPlain(String sql) {
        return sql.startsWith("insert ") || sql.startsWith("show ") || sql.startsWith("set ");
    }

    /** Adapt a statement to the application's transaction. */
    private static String borrowSettings(SharedText text) {
        String idle = text.shortensIdleTime()
                ? PostgresIdleTimeout.setLocal(idleTimeBeforeCommit(text.timeout())) + "; " : "";
        if (text.borrowed().isEmpty()) {
            return idle + text.sql();
        }
        Map<String, String> values = Map.of("enable_seqscan", "'off'", "plan_cache_mode", "'force_generic_plan'",
                LOCK_TIMEOUT, "'" + text.timeout().toMillis() + "'");
        List<String> before = new ArrayList<>(copySettings(text.borrowed(), "", "processhub."));
        text.borrowed().forEach((name) -> before.add(set(name, Objects.requireNonNull(values.get(name)))));
        return idle + String.join("; ", evaluate(before), text.sql().replace(PostgresDialect.CACHED_PLAN, ""),
                evaluate(copySettings(text.borrowed(), "processhub.", "")));
    }

    private static List<String> copySettings(List<String> names, String fromPrefix, String toPrefix) {
        return names.stream()
            .map((name) -> set(toPrefix + name, "current_setting('" + fromPrefix + name + "')"))
            .toList();
    }

    private static String set(String name, String expression) {
        return "set_config('" + name + "', " + expression + ", true)";
    }

    /** Return one query without rows that evaluates expressions in order. */
    private static String evaluate(List<String> expressions) {
        return "select 1 where concat(" + String.join(", ", expressions) + ") is null";
    }

}
