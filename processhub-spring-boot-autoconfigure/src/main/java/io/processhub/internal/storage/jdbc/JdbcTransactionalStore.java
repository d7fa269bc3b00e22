package io.processhub.internal.storage.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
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
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.internal.storage.connection.ConnectionWatch;
import io.processhub.internal.storage.jdbc.dialect.CombinedCommit;
import io.processhub.internal.storage.jdbc.dialect.CombinedStatements;
import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.storage.jdbc.dialect.EntityTable;
import io.processhub.internal.storage.jdbc.dialect.RowAddresses;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlFailure;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.DatabaseMatcher;
import io.processhub.internal.storage.jdbc.session.JoinedSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.ConditionalEntityStore.Expected;
import io.processhub.internal.storage.store.ConditionalEntityStore.Replace;
import io.processhub.internal.storage.store.ConditionalEntityStore.Write;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.ErasureStore;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.SharedRequests;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.StatementLimit;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.util.ConcurrentLruCache;

/** Commits rows of the entity, key and message tables together. */
public final class JdbcTransactionalStore implements TransactionalStore {

    private final SqlExecutor executor;

    private final JdbcEntityStore states;

    private final KeyTable keys;

    /** Keeps the purge from visiting deleted keys again while a snapshot retains them. */
    private final AtomicLong keyFloor = new AtomicLong(Long.MIN_VALUE);

    private final JdbcMessageStore messages;

    private final JdbcErasureStore erasure;

    private final SharedRequests<MessageCommit, Optional<Boolean>> messageCommits = new SharedRequests<>(
            this::commitTogether);

    private final StatementLimit singleCommits = new StatementLimit();

    private final EntityTable entities;

    private final List<String> tables;

    private final String completenessQuery;

    private final DatabaseMatcher matcher;

    /** Adds the hub's schema to a statement. Set when the hub has found its tables. */
    private volatile @Nullable UnaryOperator<String> qualifier;

    private final Settings settings;

    /**
     * The settings of the store.
     *
     * @param timeout the timeout of the hub's own statements
     * @param idleTimeout how long a child's transaction may wait between two statements
     */
    public record Settings(Duration timeout, Duration idleTimeout, Duration keyRetention, InstantSource clock) {
    }

    private record MessageCommit(Commit commit, BooleanSupplier condition) {
    }

    /** Create a store. The database is not accessed yet. */
    public JdbcTransactionalStore(DataSource database, DurableTables tables, String hubId, Settings settings) {
        this.executor = new SqlExecutor(database, settings.timeout());

        this.keys = new KeyTable(tables.prefix() + "KEY", hubId, settings.keyRetention());
        this.messages = new JdbcMessageStore(SqlExecutor.forBackground(database, settings.timeout()),
                tables.prefix() + "MESSAGE", hubId, settings.clock());
        this.entities = new EntityTable(tables.entityTable(), hubId,
                new RowAddresses(() -> this.messages.longSnapshot() != null));
        this.states = new JdbcEntityStore(new SqlExecutor(database, settings.timeout()), this.entities);
        this.tables = List.of(this.entities.name(), this.keys.table(), tables.prefix() + "MESSAGE");
        this.erasure = new JdbcErasureStore(SqlExecutor.forBackground(database, settings.timeout()), this.entities,
                this.keys, tables.prefix() + "MESSAGE", this.messages.cleanup(), settings.clock(), settings.timeout());
        this.completenessQuery = tables.completenessQuery();
        this.settings = settings;
        this.matcher = new DatabaseMatcher(database, this.executor, settings.timeout());
    }

    /** Return the store for the writes that have neither keys nor messages. */
    public JdbcEntityStore states() {
        return this.states;
    }

    @Override
    public void requireSchema() {
        if (this.qualifier == null) {
            this.executor.execute(this::locate);
        }
    }

    private boolean locate(SqlSession session) throws SQLException {
        try {
            session.exists(new Sql(this.completenessQuery));
        }
        catch (SQLException ex) {
            if (SqlFailure.INACCESSIBLE.matches(ex)) {
                throw new NotStoredException(
                        "The ProcessHub tables are incomplete or not readable. Run " + session.dialect().script()
                                + " from the ProcessHub jar, and check the grants: " + ex.getMessage());
            }
            throw ex;
        }
        String schema = this.entities.name().contains(".") ? ""
                : session.query(session.dialect().schemaOf(this.entities.name()), (row) -> row.getString(1)).getFirst()
                        + ".";
        this.matcher.identifyHub(session);
        this.qualifier = new ConcurrentLruCache<String, String>(64, (sql) -> qualify(sql, schema))::get;
        return true;
    }

    private String qualify(String sql, String schema) {
        String qualified = sql;
        for (String table : this.tables) {
            qualified = qualified.replace(" " + table + " ", " " + schema + table + " ");
        }
        return qualified;
    }

    @Override
    public boolean isResponding() {
        return this.executor.isResponding();
    }

    @Override
    public Duration batchDelay() {
        return this.executor.batchDelay();
    }

    @Override
    public Duration latency() {
        return this.executor.latency();
    }

    @Override
    public Duration keyRetention() {
        return this.settings.keyRetention();
    }

    @Override
    public boolean isDiskFull(Throwable failure) {
        return SqlFailure.DISK_FULL.isCauseOf(failure);
    }

    @Override
    public EntityCatalog catalog() {
        return new JdbcEntityCatalog(this.executor, this.entities.name(), this.keys.hubId(), this.settings.clock());
    }

    @Override
    public MessageStore messages() {
        return this.messages;
    }

    @Override
    public ErasureStore erasure() {
        return this.erasure;
    }

    @Override
    public Set<ChildKey> findWithKeys(List<ChildKey> rows) {
        return rows.isEmpty() ? Set.of() : this.executor.execute((session) -> this.keys.findWithKeys(session, rows));
    }

    @Override
    public Map<KeyId, Receipt> findKeys(Collection<KeyId> wanted) {
        return this.executor.execute((session) -> this.keys.find(session, wanted, this.settings.clock().millis()));
    }

    @Override
    public boolean commit(List<Commit> commits) {
        shrinkBeforePurge(commits);
        return this.executor.execute((session) -> isOneStatement(session, commits) ? apply(session, commits)
                : commitIf(session, commits, () -> true));
    }

    private boolean commitIf(SqlSession session, List<Commit> commits, BooleanSupplier condition) throws SQLException {
        session.begin();
        boolean applied = apply(session, commits) && condition.getAsBoolean();
        if (applied) {
            session.commit();
        }
        return applied;
    }

    @Override
    public boolean commitMessages(List<MessageChange> changes, BooleanSupplier condition) {
        MessageCommit commit = new MessageCommit(Commit.of(changes), condition);
        Optional<Boolean> shared = MessageChange.areIndependent(changes)
                ? this.messageCommits.execute(commit, MessageChange.sizeOf(changes)) : Optional.empty();
        // An expired lease fails a whole batch, and would fail each part of it again.
        return shared.orElseGet(() -> condition.getAsBoolean() && commitAlone(commit));
    }

    private boolean commitAlone(MessageCommit commit) {
        return this.singleCommits.run(() -> commitAll(List.of(commit)));
    }

    private boolean commitAll(List<MessageCommit> batch) {
        return this.executor.execute((session) -> commitIf(session, batch.stream().map(MessageCommit::commit).toList(),
                () -> batch.stream().map(MessageCommit::condition).allMatch(BooleanSupplier::getAsBoolean)));
    }

    /**
     * Commit messages, or return nothing if one commit may have caused the rollback of
     * the others.
     */
    private Optional<Boolean> commitTogether(List<MessageCommit> commits) {
        try {
            return Optional.of(commitAll(commits)).filter((applied) -> applied || commits.size() == 1);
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
    private void shrinkBeforePurge(List<Commit> commits) {
        List<Replace> purged = commits.stream()
            .filter((commit) -> commit.attachments().purge())
            .map(Commit::write)
            .filter(Replace.class::isInstance)
            .map(Replace.class::cast)
            .toList();
        Set<ChildKey> large = purged.isEmpty() ? Set.of() : this.executor
            .execute((session) -> this.keys.findLarge(session, purged.stream().map(Replace::key).toList()));
        for (Replace write : purged) {
            boolean more = large.contains(write.key());
            while (more) {
                more = this.executor.inTransaction((session) -> this.states.lock(session, write.key(), write.expected())
                        && this.keys.shrink(session, write.key()));
            }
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
        CombinedStatements combined = session.dialect().combinedStatements();
        if (combined != null && isOneStatement(session, commits)) {
            List<Replace> rows = writes.stream()
                .map(Replace.class::cast)
                .sorted(Comparator.comparing(Replace::key))
                .toList();
            return combined.replaceWithAttachments(session, this.entities, rows,
                    new CombinedStatements.Keys(this.keys.table(), receipts, this.keys::id),
                    this.messages.writer().changesOf(commits)) == rows.size();
        }
        if (!writeInTurn(session, writes, receipts) || !this.messages.writer().apply(session, changes)) {
            return false;
        }
        purge(session, commits);
        return true;
    }

    /** Delete the keys and own messages of deleted children, in shared statements. */
    private void purge(SqlSession session, List<Commit> commits) throws SQLException {
        List<ChildKey> rows = new ArrayList<>();
        Map<KeyId, Receipt> retained = new LinkedHashMap<>();
        List<Map.Entry<ChildKey, ChildKey>> senders = new ArrayList<>();
        for (Commit commit : commits) {
            if (commit.attachments().purge() && commit.child() != null && commit.write() != null) {
                // The keys of a stopped child are left to expire, because its next start
                // gets another row.
                if (commit.write() instanceof Replace write) {
                    rows.add(write.key());
                    retained.putAll(keysOf(commit, write));
                }
                senders.add(Map.entry(commit.child(), commit.write().key()));
            }
        }
        this.keys.deleteAll(session, rows);
        this.keys.put(session, retained);
        this.messages.cleanup().deleteOwn(session, senders);
    }

    private boolean lockShared(SqlSession session, ChildKey row, Expected expected) throws SQLException {
        CombinedStatements combined = session.dialect().combinedStatements();
        // Only the second statement reports a row that is newer than the snapshot as a
        // conflict.
        return session
            .lockShared(new Sql("select 1 from " + this.entities.name()).add(this.entities.where(row, expected)))
                || (combined != null && !session.exists(combined.lockOrRollBack(this.entities, row, expected)));
    }

    /** Write a state and its key without planner settings. Messages need them. */
    private boolean applyShared(SqlSession session, Commit commit) throws SQLException {
        CombinedStatements combined = session.dialect().combinedStatements();
        if (combined == null || !(commit.write() instanceof Replace write) || commit.attachments().purge()
                || !hasAtMostAKey(commit) || this.entities.addresses().areUseful()) {
            return apply(session, List.of(commit));
        }
        Sql sql = withKey(session, combined.replaceOrRollBack(this.entities, write), commit, write);
        return session.update(sql, (row) -> row.getLong(1)).contains(write.entry().version());
    }

    private static boolean hasAtMostAKey(Commit commit) {
        return commit.attachments().messages().isEmpty() && commit.attachments().receipts().size() <= 1;
    }

    private Sql withKey(SqlSession session, Sql sql, Commit commit, Replace write) {
        return commit.attachments().receipts().isEmpty() ? sql
                : sql.add("; ").add(this.keys.upsert(session.dialect(), keysOf(commit, write).entrySet()));
    }

    private @Nullable LastWrite combineWithCommit(SqlSession session, Commit commit) throws SQLException {
        CombinedStatements combined = session.dialect().combinedStatements();
        if (combined == null || !(commit.write() instanceof Replace write) || commit.attachments().purge()
                || this.entities.addresses().areUseful() || !Dialects.commitsDirectly(session.connection())) {
            return null;
        }
        if (hasAtMostAKey(commit)) {
            return new CombinedCommit(session,
                    withKey(session, combined.replaceOrFail(this.entities, write), commit, write), false,
                    JdbcTransactionalStore::translate);
        }
        if (!isOneStatement(session, List.of(commit))) {
            return null;
        }
        return new CombinedCommit(session,
                combined.replaceWithAttachmentsOrFail(this.entities, write,
                        new CombinedStatements.Keys(this.keys.table(), keysOf(commit, write), this.keys::id),
                        this.messages.writer().changesOf(List.of(commit))),
                true, JdbcTransactionalStore::translate);
    }

    private static Map<KeyId, Receipt> keysOf(Commit commit, Write write) {
        Map<KeyId, Receipt> receipts = new LinkedHashMap<>();
        commit.attachments().receipts().forEach((key, receipt) -> receipts.put(new KeyId(write.key(), key), receipt));
        return receipts;
    }

    private static boolean isOneStatement(SqlSession session, List<Commit> commits) {
        return session.dialect().combinedStatements() != null
                && commits.stream().anyMatch((commit) -> !commit.attachments().isEmpty())
                && commits.stream()
                    .allMatch((commit) -> commit.write() instanceof Replace && !commit.attachments().purge())
                && MessageChange.areIndependent(
                        commits.stream().flatMap((commit) -> commit.attachments().messages().stream()).toList());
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
    public ConnectionWatch watch(Connection connection, boolean joined) {
        return (joined || this.qualifier != null) ? this.matcher.watch(connection, joined) : ConnectionWatch.NONE;
    }

    @Override
    public boolean abortDeadTransactions() {
        return this.matcher.check();
    }

    @Override
    public boolean purgeExpired() {
        requireSchema();
        long now = this.settings.clock().millis();
        if (this.messages.longSnapshot() == null) {
            this.keyFloor.set(Long.MIN_VALUE);
        }
        boolean moreKeys = this.executor.poll((session) -> this.keys.purge(session, this.keyFloor, now))
                || this.erasure.purgeKeyOwners();
        return this.executor.poll((session) -> this.messages.cleanup().purge(session, now - keyRetention().toMillis()))
                || moreKeys;
    }

    @Override
    public @Nullable SharedTransaction join(Connection connection) {
        try {
            UnaryOperator<String> known = this.qualifier;
            JoinedSession joined = (known == null || connection.getAutoCommit()) ? null
                    : this.matcher.join(connection, known);
            return (joined != null) ? new Shared(joined) : null;
        }
        catch (SQLException ex) {
            throw translate(ex);
        }
    }

    @Override
    public void removeIdleLimit(Connection connection) {
        this.matcher.removeIdleLimit(connection);
    }

    private static RuntimeException translate(SQLException failure) {
        String task = "Writing to the ProcessHub tables"
                + (SqlFailure.TIMEOUT.matches(failure) ? " within processhub.durability.time-limit" : "");
        return (SqlFailure.of(failure) == SqlFailure.REJECTED && !SqlFailure.TIMEOUT.matches(failure))
                ? new UncategorizedSQLException(task, null, failure)
                : new TransientDataAccessResourceException(task + " failed: " + failure.getMessage(), failure);
    }

    private final class Shared implements SharedTransaction {

        private final JoinedSession joined;

        Shared(JoinedSession joined) {
            this.joined = joined;
        }

        private boolean run(SqlExecutor.Work<Boolean> work) {
            try {
                return work.run(this.joined.session());
            }
            catch (SQLException ex) {
                throw translate(ex);
            }
        }

        @Override
        public void limitIdleTime(Duration atLeast) {
            Duration limit = Collections.max(List.of(atLeast, JdbcTransactionalStore.this.settings.idleTimeout()));
            run((sql) -> sql.limitIdleTime(limit, limit));
        }

        @Override
        public void keepAliveWhile(BooleanSupplier condition) {
            run((_) -> {
                this.joined.keepAliveWhile(JdbcTransactionalStore.this.settings.idleTimeout(), condition);
                return true;
            });
        }

        @Override
        public boolean mayHaveWritten() {
            return run(SqlSession::mayHaveWritten);
        }

        @Override
        public boolean lock(ChildKey row, Expected expected) {
            this.joined.requireConfirmed();
            return run((sql) -> {
                sql.prepareToEnd();
                return lockShared(sql, row, expected);
            });
        }

        @Override
        public boolean write(Commit commit) {
            this.joined.requireConfirmed();
            return run((sql) -> {
                sql.prepareToEnd();
                return applyShared(sql, commit);
            });
        }

        @Override
        public @Nullable LastWrite combineWithCommit(Commit commit) {
            this.joined.requireConfirmed();
            try {
                return JdbcTransactionalStore.this.combineWithCommit(this.joined.session(), commit);
            }
            catch (SQLException ex) {
                throw translate(ex);
            }
        }

        @Override
        public void add(MessageChange change) {
            this.joined.requireConfirmed();
            run((sql) -> JdbcTransactionalStore.this.messages.writer().apply(sql, List.of(change)));
        }

        @Override
        public void commitLateChanges() {
            run((sql) -> {
                // JPA restores auto-commit when it commits.
                if (!sql.connection().getAutoCommit()) {
                    sql.commit();
                }
                return true;
            });
        }

        @Override
        public boolean isConnectionLost() {
            return this.joined.isConnectionLost();
        }

        @Override
        public @Nullable String release(boolean staysInUse) {
            return this.joined.release(staysInUse);
        }

    }

}
