package io.processhub.internal.transaction;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;

import io.processhub.ChildStateException;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.state.CallTransaction;
import io.processhub.internal.state.StateJournal;
import io.processhub.internal.store.ConditionalEntityStore;
import io.processhub.internal.store.StateRow;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.store.TransactionalStore.Commit;
import io.processhub.internal.store.TransactionalStore.SharedTransaction;
import io.processhub.internal.type.ChildMethods;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Makes a {@link UnitOfWork} take part in one Spring transaction. Used by that
 * transaction's thread.
 */
public final class TransactionParticipant implements TransactionSynchronization {

    /**
     * Why a transaction that has no connection to the hub's database cannot include the
     * hub's data.
     */
    public static final String OTHER_DATABASE = "it is not a JDBC or JPA transaction on the hub's database. Use a transaction manager whose DataSource has the same URL as the hub's, or make the change outside the transaction";

    private static final MethodInterceptor ADVICE = TransactionParticipant::invoke;

    private static final ThreadLocal<@Nullable TransactionParticipant> INNERMOST = new ThreadLocal<>();

    private final @Nullable TransactionParticipant outer = INNERMOST.get();

    private final UnitOfWork unit;

    private final ChildState child;

    /**
     * The transaction, or {@code null} if its manager is not a bean and therefore is not
     * observed.
     */
    private final @Nullable TransactionExecution execution;

    private final List<Object> resources = List.copyOf(TransactionSynchronizationManager.getResourceMap().values());

    private boolean connected;

    private @Nullable SharedTransaction shared;

    /** Why the transaction must not commit. */
    private @Nullable RuntimeException veto;

    private CallTransaction.@Nullable Changes changes;

    private @Nullable Written written;

    private boolean ended;

    private record Written(ConfirmedWrites writes, ConditionalEntityStore.Replace row, byte[] bytes) {
    }

    private TransactionParticipant(UnitOfWork unit, @Nullable TransactionExecution execution) {
        this.unit = unit;
        this.child = unit.child();
        this.execution = execution;
    }

    public static boolean isTransactionActive() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }

    /**
     * Join the current transaction, unless there is none or it has been joined. Never
     * throws, because the transaction would stay open.
     */
    static void enlist(UnitOfWork unit, @Nullable TransactionExecution execution) {
        if (!isTransactionActive() || TransactionSynchronizationManager.getSynchronizations()
            .stream()
            .anyMatch(TransactionParticipant.class::isInstance)) {
            return;
        }
        TransactionParticipant participant = new TransactionParticipant(unit, execution);
        String obstacle = null;
        try {
            UnitOfWork.requireCommitted();
            // Leave the transaction of a child without a state alone unless it sends a
            // message.
            obstacle = unit.isFenced() ? participant.connect() : null;
            if (execution != null) {
                unit.flush();
            }
        }
        catch (RuntimeException ex) {
            participant.veto = ex;
        }
        unit.transaction().begin(obstacle);
        TransactionSynchronizationManager.registerSynchronization(participant);
        INNERMOST.set(participant);
    }

    /**
     * Find the transaction's connection, and return why it cannot include the child's
     * changes, if it cannot.
     */
    private @Nullable String connect() {
        this.connected = true;
        TransactionalStore database = this.child.database();
        String obstacle = TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                ? "that transaction is read-only" : this.child.transactionObstacle();
        if (obstacle != null || database == null) {
            return obstacle;
        }
        for (Object bound : this.resources) {
            if (!(bound instanceof ConnectionHolder holder) || belongsToOuter(bound)) {
                continue;
            }
            SharedTransaction joined = database.join(holder.getConnection());
            if (joined != null) {

                this.shared = joined;
                joined.limitIdleTime(Duration.ofMillis(holder.hasTimeout() ? holder.getTimeToLiveInMillis() : 0));
                return null;
            }
        }
        return OTHER_DATABASE;
    }

    /** Prepare the current transaction, if there is one, for a message. */
    static void connectCurrent() {
        TransactionParticipant participant = INNERMOST.get();
        if (participant != null) {
            participant.connectIfNeeded();
        }
    }

    private void connectIfNeeded() {
        String obstacle = this.connected ? null : connect();
        if (obstacle != null) {
            this.unit.transaction().restrict(obstacle);
        }
    }

    private boolean belongsToOuter(Object bound) {
        return this.outer != null && (this.outer.resources.contains(bound) || this.outer.belongsToOuter(bound));
    }

    /**
     * Add an interceptor after all others, where it runs within the method's transaction.
     */
    static void advise(Object bean) {
        if (AopProxyUtils.getSingletonTarget(bean) instanceof Advised inner) {
            advise(inner);
        }
        else if (bean instanceof Advised proxy && !proxy.isFrozen()) {
            proxy.addAdvice(ADVICE);
        }
    }

    static boolean failedToBegin(Object bean, Throwable thrown) {
        return thrown instanceof CannotCreateTransactionException && bean instanceof Advised proxy
                && proxy.indexOf(ADVICE) >= 0;
    }

    private static @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        UnitOfWork unit = UnitOfWork.current();
        if (unit == null || !unit.isCall() || !unit.enter()) {
            return invocation.proceed();
        }
        TransactionParticipant own = INNERMOST.get();
        try {
            Object result = invocation.proceed();
            if (own != null) {
                own.returned(invocation.getMethod(), result);
            }
            return result;
        }
        catch (Throwable ex) {
            if (own != null) {
                own.rollBackOnly();
            }
            throw ex;
        }
        finally {
            unit.leave();
        }
    }

    private void returned(Method method, @Nullable Object result) {
        if (!(result instanceof Future<?> future) || !future.isDone()) {
            this.unit.returned(result, !ChildMethods.isAsync(method));
        }
        else if (future.state() == Future.State.SUCCESS) {
            this.unit.returned(future.resultNow(), true);
        }
        else {
            rollBackOnly();
        }
    }

    /**
     * A call that throws changes nothing, even where Spring's rollback rules would
     * commit.
     */
    private void rollBackOnly() {
        if (this.execution != null && this.connected) {
            this.execution.setRollbackOnly();
        }
    }

    @Override
    public void suspend() {
        if (!this.ended) {
            this.unit.flush();
            this.unit.transaction().setSuspended(true);
        }
    }

    @Override
    public void resume() {
        if (!this.ended) {
            this.unit.transaction().setSuspended(false);
        }
    }

    @Override
    public void savepoint(Object savepoint) {
        this.unit.flush();
        this.unit.transaction().savepoint(savepoint);
    }

    @Override
    public void savepointRollback(Object savepoint) {
        this.unit.transaction().rollBackTo(savepoint);
        this.unit.rolledBack();
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        if (this.execution == null) {
            write();
        }
    }

    /**
     * Write the changes of an observed transaction, after all of its synchronizations
     * have run.
     */
    static void committing(TransactionExecution execution) {
        TransactionParticipant participant = INNERMOST.get();
        if (participant != null && participant.execution == execution) {
            if (participant.shared != null && execution instanceof TransactionStatus status) {
                // Let JPA run its callbacks and meet its constraints before the state's
                // row is locked.
                status.flush();
            }
            participant.write();
        }
    }

    private void write() {
        if (this.veto != null) {
            throw new ChildStateException(this.child.key(),
                    "could not join the transaction: " + FailureText.of(this.veto), this.veto);
        }
        this.unit.flush();
        if (this.unit.transaction().messageCount() > 0) {
            connectIfNeeded();
        }
        CallTransaction.Changes prepared = this.unit.transaction().prepare(this.unit.continuesAfterCommit());
        if (this.shared != null && !tryToWrite(this.shared, prepared)) {
            String problem = "this instance has been replaced, or its message has been canceled";
            if (this.child.isOwned()) {
                this.child.abandon(problem);
            }
            throw new ChildStateException(this.child.key(), "the transaction was rolled back, because " + problem,
                    null);
        }
        this.changes = prepared;
    }

    private boolean tryToWrite(SharedTransaction transaction, CallTransaction.Changes prepared) {
        try {
            return write(transaction, prepared);
        }
        catch (TransientDataAccessException ex) {
            this.unit.writeFailed(ex);
            throw ex;
        }
    }

    private boolean write(SharedTransaction transaction, CallTransaction.Changes prepared) {
        StateRow row = this.child.row();
        if (row == null || !this.unit.hasState()) {
            return prepared.isEmpty() || transaction.write(Commit.of(prepared.messages()));
        }
        if (!prepared.isEmpty()) {
            this.unit.lock();
        }
        ConfirmedWrites writes = this.child.awaitWritable();
        if (prepared.isEmpty()) {
            return transaction.lock(row.key(), row.ownedUnder(this.child.epoch()));
        }
        StateJournal.Write content = writes.read((journal) -> journal.preview(prepared));
        ConditionalEntityStore.Replace write = row.write(this.child.epoch(), writes.lane().reserveVersion(),
                content.bytes());
        boolean applied = transaction.write(new Commit(this.child.key(), write, content.attachments()));
        this.written = applied ? new Written(writes, write, content.bytes()) : null;
        return applied;
    }

    @Override
    public void afterCommit() {
        end(true);
    }

    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_UNKNOWN && this.shared != null && this.changes == null) {
            this.unit.lostConnection();
        }
        try {
            end(status == STATUS_COMMITTED);
        }
        finally {
            if (this.shared != null) {
                this.shared.release();
            }
        }
    }

    @Override
    public int getOrder() {
        // The application's callbacks must see the outcome, but an unobserved transaction
        // is written after them.
        return (this.execution != null) ? HIGHEST_PRECEDENCE : LOWEST_PRECEDENCE;
    }

    private void end(boolean committed) {
        if (this.ended) {
            return;
        }
        this.ended = true;
        INNERMOST.set(this.outer);
        try {
            if (committed) {
                committed();
            }
            else {
                rolledBack();
            }
        }
        finally {
            if (!this.unit.isCall() && this.outer == null) {
                this.unit.end();
            }
        }
    }

    private void committed() {
        this.unit.transaction().committed();
        CallTransaction.Changes stored = this.changes;
        if (stored != null) {
            if (this.written != null) {
                this.written.writes().committed(stored, this.written.row().entry().version(), this.written.bytes());
            }
            this.unit.committed(stored);
        }
        else if (!this.unit.isCall() && this.outer == null) {
            // The state was first used while the transaction was already completing.
            this.unit.finish(null);
        }
    }

    private void rolledBack() {
        this.unit.transaction().rolledBack();
        this.unit.rolledBack();
        try {
            if (this.written != null && !Objects.requireNonNull(this.child.database()).revoke(this.written.row())) {
                this.child.abandon("its transaction failed during the commit, and may have been committed");
            }
        }
        catch (RuntimeException ex) {
            this.child.abandon("the outcome of its transaction is unknown: " + FailureText.withRoot(ex));
        }
    }

}
