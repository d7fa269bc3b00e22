package io.processhub.internal.execution.transaction;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.processhub.ChildStateException;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.storage.store.TransactionalStore.LastWrite;
import io.processhub.internal.storage.store.TransactionalStore.SharedTransaction;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.FailureText;

/**
 * Reports the progress of one Spring transaction to a {@link UnitOfWork}. Used by that
 * transaction's thread.
 */
public final class TransactionParticipant implements HubSynchronization {

    /**
     * Why a transaction that has no connection to the hub's database cannot include the
     * hub's data.
     */
    public static final String OTHER_DATABASE = "it is not a JDBC or JPA transaction on the hub's database. Use a transaction manager whose DataSource reaches the same server and database as the hub's (not a replica or a copy), or make the change outside the transaction";

    private static final String READ_ONLY = "that transaction is read-only";

    private final @Nullable TransactionParticipant outer = TransactionBindings.current().participant;

    private final UnitOfWork unit;

    private final StateBinding child;

    /** Whether the unit has begun with this transaction, and ends with it. */
    private final boolean ownsUnit;

    /** Whether the transaction is declared as read-only, or has ended without a write. */
    private boolean readOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();

    /**
     * The transaction, or {@code null} if its manager is not a bean and therefore is not
     * observed.
     */
    private final @Nullable TransactionExecution execution;

    private final List<Object> resources = Objects.requireNonNullElse(ThreadTransactions.resources(), List.of());

    private boolean connected;

    private @Nullable TransactionConnection connection;

    /** Why the transaction must not commit. */
    private @Nullable RuntimeException veto;

    /** Receives the outcome, once the unit has written its changes. */
    private @Nullable Consumer<Boolean> written;

    /** The write of the state, if it waits for the commit. */
    private @Nullable LastWrite lastWrite;

    /** Whether the commit includes a write of the state, which shows its outcome. */
    private boolean writesState;

    private boolean suspended;

    private boolean ended;

    private TransactionParticipant(UnitOfWork unit, @Nullable TransactionExecution execution, boolean ownsUnit) {
        this.unit = unit;
        this.child = unit.child();
        this.execution = execution;
        this.ownsUnit = ownsUnit;
    }

    public static boolean isTransactionActive() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }

    /**
     * Join the current transaction, unless there is none or it has been joined. Never
     * throws, because the transaction would stay open.
     */
    static void enlist(UnitOfWork unit, @Nullable TransactionExecution execution, boolean ownsUnit) {
        TransactionParticipant joined = TransactionBindings.current().participant;
        // The search finds a participant that has ended, while the callbacks run.
        if (!isTransactionActive() || (joined != null && !joined.suspended)
                || TransactionSynchronizationManager.getSynchronizations()
                    .stream()
                    .anyMatch(TransactionParticipant.class::isInstance)) {
            return;
        }
        TransactionParticipant participant = new TransactionParticipant(unit, execution, ownsUnit);
        participant.vetoOnFailure(CurrentWork::requireCommitted);
        if (execution != null) {
            participant.vetoOnFailure(unit::flush);
        }
        unit.transaction().begin();
        // The transaction of a child without a state is written only if it sends a
        // message.
        if (unit.isFenced() || participant.readOnly) {
            participant.vetoOnFailure(participant::connect);
        }
        TransactionalStore database = unit.child().database();
        if (participant.connection == null && database != null && !TransactionConnection.protect(execution)) {
            participant
                .vetoOnFailure(() -> new TransactionConnection(database, participant.resources, execution).watch());
        }
        InterruptGuard.register();
        TransactionSynchronizationManager.registerSynchronization(participant);
        TransactionBindings.change((bound) -> bound.participant = participant);
    }

    private void vetoOnFailure(Runnable step) {
        try {
            step.run();
        }
        catch (RuntimeException ex) {
            this.veto = Objects.requireNonNullElse(this.veto, ex);
        }
    }

    /** Return the participant of the current unit's scope. */
    static TransactionParticipant innermost() {
        return Objects.requireNonNull(TransactionBindings.current().participant);
    }

    /**
     * Find the transaction's connection, and return why it cannot include the child's
     * changes, if it cannot.
     */
    private @Nullable String findConnection() {
        this.connected = true;
        TransactionalStore database = this.child.database();
        String obstacle = this.readOnly ? READ_ONLY : this.child.transactionObstacle();
        if (obstacle != null || database == null) {
            return obstacle;
        }
        this.connection = TransactionConnection.findProtected(database);
        if (this.connection != null) {
            return this.connection.isOnOtherDatabase() ? OTHER_DATABASE : null;
        }
        this.connection = new TransactionConnection(database,
                this.resources.stream().filter((bound) -> !belongsToOuter(bound)).toList(), this.execution);
        if (!this.unit.hasState()) {
            this.connection.fenceCommit();
        }
        return this.connection.open() ? null : OTHER_DATABASE;
    }

    /** Prepare the transaction for the hub's writes. */
    void connect() {
        String obstacle = this.connected ? null : findConnection();
        if (obstacle != null) {
            this.unit.transaction().restrict(obstacle);
        }
    }

    /** Separates nested transactions whose managers are not beans. */
    private boolean belongsToOuter(Object bound) {
        return this.outer != null && (this.outer.resources.contains(bound) || this.outer.belongsToOuter(bound));
    }

    static boolean failedToBegin(Throwable thrown) {
        return thrown instanceof CannotCreateTransactionException;
    }

    /**
     * A call that throws changes nothing, even where Spring's rollback rules would
     * commit.
     */
    void rollBackOnly() {
        if (this.execution != null && this.connected) {
            this.execution.setRollbackOnly();
            this.unit.transaction().restrict("the method has thrown an exception within it");
        }
    }

    boolean isRollbackOnly() {
        return this.execution != null && this.connected && this.execution.isRollbackOnly();
    }

    @Override
    public void suspend() {
        if (!this.ended) {
            this.unit.flush();
            this.unit.transaction().setSuspended(true);
            this.suspended = true;
        }
    }

    @Override
    public void resume() {
        if (!this.ended) {
            this.unit.transaction().setSuspended(false);
            this.suspended = false;
        }
    }

    @Override
    public void savepoint(Object savepoint) {
        this.unit.savepoint(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        this.unit.rollBackTo(savepoint);
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        if (this.execution == null) {
            write(false);
            TransactionConnection.committing(null);
        }
    }

    /**
     * Prepare the commit of an observed transaction, after all of its synchronizations
     * have run.
     * @param mayCombine whether {@link CommitInterceptor} supports the transaction
     */
    static void committing(TransactionExecution execution, boolean mayCombine) {
        TransactionParticipant innermost = TransactionBindings.current().participant;
        TransactionParticipant participant = (innermost != null && innermost.execution == execution) ? innermost : null;
        if (participant != null) {
            if (participant.connection != null) {
                participant.connection.flushJpa();
            }
            participant.write(mayCombine && execution.isNewTransaction() && participant.hasOnlyOneConnection());
        }
        TransactionConnection.committing(execution);
        LastWrite last = (participant != null) ? participant.lastWrite : null;
        if (participant != null && last != null) {
            CommitInterceptor.install(execution, () -> participant.writeAndCommit(last, execution));
        }
        else {
            ThreadTransactions.committing(execution);
        }
    }

    /** The hub has then joined the very connection that the manager commits. */
    private boolean hasOnlyOneConnection() {
        int connections = 0;
        for (Object resource : this.resources) {
            connections += (resource instanceof ConnectionHolder) ? 1 : 0;
        }
        return connections == 1;
    }

    private void write(boolean mayCombine) {
        if (this.veto != null) {
            throw new ChildStateException(this.child.key(),
                    "could not join the transaction: " + FailureText.of(this.veto), this.veto);
        }
        this.unit.flush();
        if (this.unit.transaction().messageCount() > 0) {
            connect();
        }
        try (StoreWait _ = StoreWait.begin()) {
            SharedTransaction shared = (this.connection != null) ? this.connection.join() : null;
            if (this.connection != null && shared == null) {
                this.unit.transaction().restrict(OTHER_DATABASE);
            }
            if (this.ownsUnit && this.unit.hasState()) {
                TransactionSynchronizationManager.getSynchronizations().forEach((other) -> {
                    if (other instanceof EarlierMessages messages) {
                        messages.sendAs(this.unit);
                    }
                });
            }
            if (shared != null && hasOnlyRead(shared)) {
                this.readOnly = true;
                this.unit.transaction().restrict(READ_ONLY);
            }
            this.written = this.unit.writeIn(shared,
                    (commit) -> writeState(Objects.requireNonNull(shared), commit, mayCombine));
        }
        catch (TransientDataAccessException ex) {
            this.unit.failures().writeFailed(ex);
            throw ex;
        }
    }

    private boolean writeState(SharedTransaction shared, TransactionalStore.Commit commit, boolean mayCombine) {
        this.writesState = true;
        this.lastWrite = mayCombine ? shared.combineWithCommit(commit) : null;
        return this.lastWrite != null || shared.write(commit);
    }

    /**
     * Runs within the connection's {@code commit()}, and fails as a separate write would.
     */
    private void writeAndCommit(LastWrite last, TransactionExecution transaction) throws SQLException {
        Consumer<Boolean> adoption = this.written;
        // After a failed write, there is no commit to revoke.
        this.written = null;
        try (StoreWait _ = StoreWait.begin()) {
            if (!last.writeAndCommit()) {
                throw this.unit.fenced();
            }
            this.written = adoption;
            ThreadTransactions.committing(transaction);
        }
        catch (TransientDataAccessException ex) {
            this.unit.failures().writeFailed(ex);
            throw ex;
        }
        catch (SQLException ex) {
            this.written = adoption;
            ThreadTransactions.committing(transaction);
            throw ex;
        }
    }

    /** JPA may still have to flush a transaction that is not observed. */
    private boolean hasOnlyRead(SharedTransaction shared) {
        return this.execution != null && this.unit.transaction().dependsOnSql() && !shared.mayHaveWritten();
    }

    @Override
    public void afterCommit() {
        end(true);
    }

    @Override
    public void afterCompletion(int status) {
        if (status != STATUS_COMMITTED && isRepeatableAfterLostConnection(status)) {
            this.unit.failures().lostConnection();
        }
        end(status == STATUS_COMMITTED);
    }

    private boolean isRepeatableAfterLostConnection(int status) {
        if (this.connection == null || !this.connection.isJoined()) {
            return false;
        }
        if (this.written == null) {
            // No commit was sent, and the rollback has failed.
            return status == STATUS_UNKNOWN;
        }
        // Unless the write can be revoked, the child restarts from its stored state.
        return this.writesState && this.connection.isLost();
    }

    @Override
    public int getOrder() {
        // The application's callbacks must see the outcome, but an unobserved transaction
        // is written after them.
        return (this.execution != null) ? HIGHEST_PRECEDENCE : LOWEST_PRECEDENCE;
    }

    /** The messages that a transaction has sent before it used a child's state. */
    public interface EarlierMessages {

        /** Make the unit's child their sender, directly before the commit. */
        void sendAs(UnitOfWork unit);

    }

    private void end(boolean committed) {
        if (this.ended) {
            return;
        }
        this.ended = true;
        TransactionBindings.change((bound) -> bound.participant = this.outer);
        try {
            if (committed) {
                this.unit.transaction().scopeCommitted(this.readOnly);
            }
            else {
                this.unit.transaction().scopeRolledBack();
                this.unit.rolledBack();
                if (this.connection != null && this.connection.isOnOtherDatabase()) {
                    this.unit.failures().failedOnOtherDatabase();
                }
            }
            if (this.written != null) {
                this.written.accept(committed);
            }
            else if (committed && this.ownsUnit) {
                // The state was first used while the transaction was already completing.
                this.unit.finish(null);
            }
        }
        finally {
            if (this.ownsUnit) {
                this.unit.end();
            }
        }
    }

}
