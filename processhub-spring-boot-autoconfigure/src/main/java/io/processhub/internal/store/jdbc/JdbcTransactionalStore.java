package io.processhub.internal.store.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.durability.DurableTables;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.store.Attachments;
import io.processhub.internal.store.ConditionalEntityStore.Expected;
import io.processhub.internal.store.ConditionalEntityStore.Replace;
import io.processhub.internal.store.ConditionalEntityStore.Write;
import io.processhub.internal.store.EntityCatalog;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.SharedRequests;
import io.processhub.internal.store.StateEnvelope.Receipt;
import io.processhub.internal.store.StatementLimit;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.store.jdbc.DatabaseMatcher.Match;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.jdbc.UncategorizedSQLException;

/** Commits rows of the entity, key and message tables together. */
public final class JdbcTransactionalStore implements TransactionalStore {

    private static final Logger log = EscapingLogger.of(JdbcTransactionalStore.class);

    private final SqlExecutor executor;

    private final JdbcEntityStore states;

    private final KeyTable keys;

    /** Keeps the purge from visiting deleted keys again while a snapshot retains them. */
    private final AtomicLong keyFloor = new AtomicLong(Long.MIN_VALUE);

    private final SessionWatchdog watchdog;

    private final JdbcMessageStore messages;

    private final SharedRequests<Commit, Optional<Boolean>> messageCommits = new SharedRequests<>(this::commitTogether);

    private final StatementLimit singleCommits = new StatementLimit();

    private final String entityTable;

    private final List<String> tables;

    private final DatabaseMatcher matcher;

    private final OwnIdleTimeouts idleTimeouts = new OwnIdleTimeouts();

    /** Set when the hub has found its tables. */
    private volatile @Nullable SharedStatements statements;

    private final Settings settings;

    /**
     * The settings of the store.
     *
     * @param timeout the timeout of the hub's own statements
     * @param idleTimeout how long a child's transaction may wait between two statements
     */
    public record Settings(Duration timeout, Duration idleTimeout, Duration keyRetention, InstantSource clock) {
    }

    /** Create a store. The database is not accessed yet. */
    public JdbcTransactionalStore(DataSource database, DurableTables tables, String hubId, Settings settings) {
        this.executor = new SqlExecutor(database, settings.timeout());
        this.states = new JdbcEntityStore(database, tables, hubId, settings.timeout());
        this.keys = new KeyTable(tables.prefix() + "KEY", hubId, settings.keyRetention());
        this.messages = new JdbcMessageStore(this.executor, tables.prefix() + "MESSAGE", hubId);
        this.entityTable = tables.entityTable();
        this.tables = List.of(this.entityTable, this.keys.table(), tables.prefix() + "MESSAGE");
        this.settings = settings;
        this.watchdog = new SessionWatchdog(new SqlExecutor(database, settings.timeout()), settings.timeout());
        this.matcher = new DatabaseMatcher(database, this.executor, this.watchdog);
    }

    @Override
    public boolean isInstalled() {
        return this.statements != null;
    }

    @Override
    public boolean checkInstalled() {
        if (!isInstalled()) {
            this.executor.execute((session) -> hasLastColumn(session) && locate(session));
        }
        return isInstalled();
    }

    private boolean locate(SqlSession session) throws SQLException {
        String schema = this.entityTable.contains(".") ? "" : session.query(switch (session.dialect()) {
            case POSTGRESQL ->
                new Sql("select relnamespace::regnamespace::text from pg_class where oid = to_regclass(?)",
                        this.entityTable);
            case MYSQL, MARIADB -> new Sql("select concat('`', replace(database(), '`', '``'), '`')");
            case H2 -> new Sql("select quote_ident(current_schema)");
        }, (row) -> row.getString(1)).getFirst() + ".";
        this.matcher.identifyHub(session);
        this.statements = new SharedStatements(this.tables, schema, this.settings.timeout());
        return true;
    }

    /**
     * Look for the column that the script adds last, without causing an error in
     * PostgreSQL's log.
     */
    private boolean hasLastColumn(SqlSession session) throws SQLException {
        if (session.dialect() == Dialect.POSTGRESQL) {
            return !session
                .query(new Sql("select 1 from pg_attribute where attrelid = to_regclass(?) and attname = 'written_at'",
                        this.entityTable), (_) -> true)
                .isEmpty();
        }
        try {
            // In H2, a new entity table has the column before the other tables exist.
            return session
                .query(new Sql("select written_at from " + String.join(", ", this.tables) + " where 1 = 0"),
                        (_) -> true)
                .isEmpty();
        }
        catch (SQLSyntaxErrorException ex) {
            return false;
        }
    }

    @Override
    public Duration keyRetention() {
        return this.settings.keyRetention();
    }

    @Override
    public EntityCatalog catalog() {
        return new JdbcEntityCatalog(this.executor, this.entityTable, this.keys.hubId(), isInstalled(),
                this.settings.clock());
    }

    @Override
    public MessageStore messages() {
        return this.messages;
    }

    @Override
    public Map<KeyId, Receipt> findKeys(Collection<KeyId> wanted) {
        return this.executor.execute((session) -> this.keys.find(session, wanted, this.settings.clock().millis()));
    }

    @Override
    public boolean commit(List<Commit> commits) {
        commits.forEach(this::shrinkBeforePurge);
        return this.executor.execute((session) -> {
            if (isOneStatement(session, commits)) {
                return apply(session, commits);
            }
            session.begin();
            boolean applied = apply(session, commits);
            if (applied) {
                session.commit();
            }
            return applied;
        });
    }

    @Override
    public boolean commitMessages(List<MessageChange> changes) {
        Commit commit = Commit.of(changes);
        Optional<Boolean> shared = JdbcMessageStore.areIndependent(changes)
                ? this.messageCommits.execute(commit, JdbcMessageStore.sizeOf(changes)) : Optional.empty();
        return shared.orElseGet(() -> this.singleCommits.run(this.settings.timeout(), () -> commit(List.of(commit))));
    }

    /**
     * Commit messages, or return nothing if one commit may have caused the rollback of
     * the others.
     */
    private Optional<Boolean> commitTogether(List<Commit> commits) {
        try {
            return Optional.of(commit(commits)).filter((applied) -> applied || commits.size() == 1);
        }
        catch (NotStoredException ex) {
            if (commits.size() == 1) {
                throw ex;
            }
            return Optional.empty();
        }
    }

    /**
     * A child with very many keys could not be deleted within the timeout of one
     * transaction.
     */
    private void shrinkBeforePurge(Commit commit) {
        boolean more = commit.attachments().purge();
        while (more && commit.write() instanceof Replace write) {
            more = this.executor.inTransaction((session) -> this.states.lock(session, write.key(), write.expected())
                    && this.keys.shrink(session, write.key()));
        }
    }

    private boolean apply(SqlSession session, List<Commit> commits) throws SQLException {
        List<Write> writes = new ArrayList<>();
        Map<KeyId, Receipt> receipts = new LinkedHashMap<>();
        List<MessageChange> changes = new ArrayList<>();
        for (Commit commit : commits) {
            Write write = commit.write();
            if (write != null) {
                writes.add(write);
                receipts.putAll(keysOf(commit, write));
            }
            changes.addAll(commit.attachments().messages());
        }
        if (isOneStatement(session, commits)) {
            return writeTogether(session, writes, receipts, this.messages.partsFor(commits));
        }
        if (!writeInTurn(session, writes, receipts) || !this.messages.apply(session, changes)) {
            return false;
        }
        for (Commit commit : commits) {
            if (commit.attachments().purge() && commit.child() != null && commit.write() != null) {
                // The keys of a stopped child are left to expire, because its next start
                // gets another row.
                if (commit.write() instanceof Replace write) {
                    this.keys.deleteAll(session, write.key());
                    this.keys.put(session, keysOf(commit, write));
                }
                this.messages.deleteOwn(session, commit.child(), commit.write().key());
            }
        }
        return true;
    }

    private boolean lockShared(SqlSession session, ChildKey row, Expected expected) throws SQLException {
        return (session.dialect() == Dialect.POSTGRESQL) ? session
            .query(PostgresEntitySql.lockOrRollBack(this.entityTable, this.keys.hubId(), row, expected), (_) -> true)
            .isEmpty() : this.states.lock(session, row, expected);
    }

    /** Write a state and its key without planner settings. Messages need them. */
    private boolean applyShared(SqlSession session, Commit commit) throws SQLException {
        Attachments others = commit.attachments();
        if (session.dialect() != Dialect.POSTGRESQL || !(commit.write() instanceof Replace write) || others.purge()
                || !others.messages().isEmpty() || others.receipts().size() > 1) {
            return apply(session, List.of(commit));
        }
        Sql sql = PostgresEntitySql.replaceOrRollBack(this.entityTable, this.keys.hubId(), write);
        if (!others.receipts().isEmpty()) {
            sql.add("; ").add(this.keys.upsert(session.dialect(), keysOf(commit, write).entrySet()));
        }
        return session.update(sql, (row) -> row.getLong(1)).contains(write.entry().version());
    }

    private static Map<KeyId, Receipt> keysOf(Commit commit, Write write) {
        Map<KeyId, Receipt> receipts = new LinkedHashMap<>();
        commit.attachments().receipts().forEach((key, receipt) -> receipts.put(new KeyId(write.key(), key), receipt));
        return receipts;
    }

    private static boolean isOneStatement(SqlSession session, List<Commit> commits) {
        return session.dialect() == Dialect.POSTGRESQL
                && commits.stream().anyMatch((commit) -> !commit.attachments().isEmpty())
                && commits.stream()
                    .allMatch((commit) -> commit.write() instanceof Replace && !commit.attachments().purge())
                && JdbcMessageStore.areIndependent(
                        commits.stream().flatMap((commit) -> commit.attachments().messages().stream()).toList());
    }

    private boolean writeTogether(SqlSession session, List<Write> writes, Map<KeyId, Receipt> receipts,
            PostgresEntitySql.MessageParts parts) throws SQLException {
        List<Replace> rows = writes.stream()
            .map(Replace.class::cast)
            .sorted(Comparator.comparing(Replace::key))
            .toList();
        return session
            .update(PostgresEntitySql.replaceWithAttachments(this.entityTable, rows, this.keys, receipts, parts),
                    (count) -> count.getInt(1))
            .getFirst() == rows.size();
    }

    private boolean writeInTurn(SqlSession session, List<Write> writes, Map<KeyId, Receipt> receipts)
            throws SQLException {
        for (List<Write> part : JdbcEntityStore.statements(session, writes)) {
            if (!this.states.apply(session, part)) {
                return false;
            }
        }
        this.keys.put(session, receipts);
        return true;
    }

    @Override
    public boolean revoke(Replace write) {
        return this.executor.execute((session) -> this.states.skip(session, write));
    }

    @Override
    public Runnable watch(Connection connection, boolean joined) {
        try {
            if (joined || isInstalled() && this.matcher.isAffectedByFailover(connection)) {
                return this.watchdog.watch(connection, joined);
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to identify the database of a transaction.", ex);
        }
        return () -> {
        };
    }

    @Override
    public boolean abortDeadTransactions() {
        boolean newServer = this.watchdog.check();
        this.matcher.poll(newServer);
        return newServer;
    }

    @Override
    public boolean purgeExpired() {
        long now = this.settings.clock().millis();
        if (this.messages.longSnapshot() == null) {
            this.keyFloor.set(Long.MIN_VALUE);
        }
        boolean moreKeys = this.executor.execute((session) -> this.keys.purge(session, this.keyFloor, now));
        return this.executor.execute((session) -> this.messages.purge(session, now - keyRetention().toMillis()))
                || moreKeys;
    }

    @Override
    public @Nullable SharedTransaction join(Connection connection) {
        try {
            SharedStatements texts = this.statements;
            if (texts == null || connection.getAutoCommit()) {
                return null;
            }
            Match match = this.matcher.match(connection);
            return (match == Match.OTHER) ? null
                    : new Shared(SqlSession.within(connection, this.settings.timeout(), texts), match == Match.SAME);
        }
        catch (SQLException ex) {
            throw translate(ex);
        }
    }

    private static RuntimeException translate(SQLException failure) {
        String task = "Writing to the ProcessHub tables"
                + (SqlFailure.isTimeout(failure) ? " within processhub.durability.time-limit" : "");
        return (SqlFailure.of(failure) == SqlFailure.REJECTED && !SqlFailure.isTimeout(failure))
                ? new UncategorizedSQLException(task, null, failure)
                : new TransientDataAccessResourceException(task + " failed: " + failure.getMessage(), failure);
    }

    private final class Shared implements SharedTransaction {

        /**
         * A shorter idle timeout in the database is the administrator's limit for hanging
         * transactions, which a keep-alive would defeat.
         */
        private static final Duration MAX_OWN_TIMEOUT = Duration.ofMinutes(10);

        private final SqlSession session;

        private @Nullable SessionKeepAlive keepAlive;

        /** Whether the connection is known to reach the hub's server. */
        private final boolean confirmed;

        private boolean rejected;

        Shared(SqlSession session, boolean confirmed) {
            this.session = session;
            this.confirmed = confirmed;
        }

        private void requireConfirmed() {
            if (!this.confirmed) {
                this.rejected = true;
                throw new TransientDataAccessResourceException(
                        "The hub could not confirm that the transaction's connection reaches the same database server as its own."
                                + " This is expected during a failover. Retry the transaction.");
            }
        }

        private boolean run(SqlExecutor.Work<Boolean> work) {
            try {
                return work.run(this.session);
            }
            catch (SQLException ex) {
                throw translate(ex);
            }
        }

        @Override
        public void limitIdleTime(Duration atLeast) {
            Duration limit = Collections.max(List.of(atLeast, JdbcTransactionalStore.this.settings.idleTimeout()));
            run((sql) -> sql.limitIdleTime(limit, limit, JdbcTransactionalStore.this.idleTimeouts));
        }

        @Override
        public void keepAliveWhile(BooleanSupplier condition) {
            Duration limit = JdbcTransactionalStore.this.settings.idleTimeout();
            run((sql) -> {
                if (sql.limitIdleTime(limit, Collections.max(List.of(limit, MAX_OWN_TIMEOUT)),
                        JdbcTransactionalStore.this.idleTimeouts)) {
                    this.keepAlive = new SessionKeepAlive(JdbcTransactionalStore.this.executor, sql);
                    this.keepAlive.start(limit, condition);
                }
                return true;
            });
        }

        @Override
        public boolean lock(ChildKey row, Expected expected) {
            requireConfirmed();
            return run((sql) -> {
                sql.prepareToEnd();
                return lockShared(sql, row, expected);
            });
        }

        @Override
        public boolean write(Commit commit) {
            requireConfirmed();
            return run((sql) -> {
                sql.prepareToEnd();
                return applyShared(sql, commit);
            });
        }

        @Override
        public void add(MessageChange change) {
            requireConfirmed();
            run((sql) -> JdbcTransactionalStore.this.messages.apply(sql, List.of(change)));
        }

        @Override
        public void commitLateChanges() {
            run((sql) -> {
                sql.commit();
                return true;
            });
        }

        @Override
        public @Nullable String release() {
            Optional.ofNullable(this.keepAlive).ifPresent(SessionKeepAlive::end);
            String exceeded = (this.keepAlive == null) ? this.session.exceededIdleLimit() : null;
            try {
                this.session.restoreIdleTime();
                this.session.abortIfReadOnly();
                if (this.rejected) {
                    // The pool would otherwise keep a connection to the former primary.
                    this.session.connection().abort(Runnable::run);
                }
            }
            catch (SQLException ex) {
                log.debug("Failed to restore the idle timeout of a broken connection.", ex);
            }
            return exceeded;
        }

    }

}
