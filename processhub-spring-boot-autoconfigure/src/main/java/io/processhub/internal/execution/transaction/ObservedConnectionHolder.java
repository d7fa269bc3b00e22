package io.processhub.internal.execution.transaction;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Date;
import java.util.List;
import java.util.Objects;

import io.processhub.internal.support.context.CodeTimeout;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Reports the SQL of a transaction to the thread's {@link CodeTimeout}. The connection
 * itself cannot be wrapped, because an application may cast it to a final class of its
 * pool. {@link #getConnection()} reports nothing, because Spring also calls it after a
 * statement and after the transaction.
 * <p>
 * All state remains in the original holder, which a transaction manager may have
 * retained.
 */
final class ObservedConnectionHolder extends ConnectionHolder implements ThreadTransactions.ResourceView {

    private static final Method SET_CONNECTION = protectedMethod("setConnection", Connection.class);

    private static final Method IS_ACTIVE = protectedMethod("isTransactionActive");

    private static final Method SET_ACTIVE = protectedMethod("setTransactionActive", boolean.class);

    private final ConnectionHolder original;

    private @Nullable Runnable beforeFirstRequest;

    private @Nullable Runnable beforeStatement;

    private ObservedConnectionHolder(ConnectionHolder original) {
        super(Objects.requireNonNull(original.getConnectionHandle()));
        this.original = original;
    }

    private static Method protectedMethod(String name, Class<?>... parameters) {
        Method method = Objects.requireNonNull(ReflectionUtils.findMethod(ConnectionHolder.class, name, parameters));
        ReflectionUtils.makeAccessible(method);
        return method;
    }

    /**
     * Replace the holder of a transaction that has just begun, unless it has a custom
     * class or is older than the transaction.
     * @param resources the resources that this transaction has bound to the thread
     */
    static void install(@Nullable TransactionExecution execution, List<?> resources) {
        if (!(execution instanceof DefaultTransactionStatus status
                && status.getTransaction() instanceof JdbcTransactionObjectSupport transaction
                && transaction.hasConnectionHolder())) {
            return;
        }
        ConnectionHolder original = transaction.getConnectionHolder();
        if (original.getClass() == ConnectionHolder.class && resources.contains(original)) {
            transaction.setConnectionHolder(bind(original));
        }
    }

    /**
     * Register callbacks for the use of a bound holder, unless it has a custom class.
     * @param beforeFirstRequest runs before code first obtains the connection
     * @param beforeStatement runs before a savepoint, and before a statement that applies
     * the transaction's timeout
     */
    static void listen(ConnectionHolder original, Runnable beforeFirstRequest, Runnable beforeStatement) {
        if (original.getClass() == ConnectionHolder.class) {
            ObservedConnectionHolder observed = bind(original);
            observed.beforeFirstRequest = beforeFirstRequest;
            observed.beforeStatement = beforeStatement;
        }
    }

    /** Bind a view in place of a holder, or return the view that is already bound. */
    private static ObservedConnectionHolder bind(ConnectionHolder original) {
        ObservedConnectionHolder observed = new ObservedConnectionHolder(original);
        for (Object key : TransactionSynchronizationManager.getResourceMap().keySet().toArray()) {
            Object resource = TransactionSynchronizationManager.getResource(key);
            if (resource instanceof ObservedConnectionHolder known && known.original == original) {
                return known;
            }
            if (resource == original) {
                TransactionSynchronizationManager.unbindResource(key);
                TransactionSynchronizationManager.bindResource(key, observed);
            }
        }
        return observed;
    }

    static void replaceConnection(ConnectionHolder holder, @Nullable Connection connection) {
        ReflectionUtils.invokeMethod(SET_CONNECTION, holder, connection);
    }

    @Override
    public Object original() {
        return this.original;
    }

    /** Called whenever code obtains the transaction's connection from Spring. */
    @Override
    public void requested() {
        CodeTimeout.beforeSql();
        if (this.beforeFirstRequest != null) {
            this.beforeFirstRequest.run();
            this.beforeFirstRequest = null;
        }
        this.original.requested();
    }

    /** Called for each statement, even by libraries that retain the connection. */
    @Override
    public boolean hasTimeout() {
        reportStatement();
        return this.original.hasTimeout();
    }

    /** A rollback to the savepoint would undo an idle timeout that is set after it. */
    @Override
    public Savepoint createSavepoint() throws SQLException {
        reportStatement();
        return this.original.createSavepoint();
    }

    private void reportStatement() {
        CodeTimeout.beforeSql();
        if (this.beforeStatement != null) {
            this.beforeStatement.run();
        }
    }

    @Override
    public @Nullable ConnectionHandle getConnectionHandle() {
        return this.original.getConnectionHandle();
    }

    @Override
    public Connection getConnection() {
        return this.original.getConnection();
    }

    @Override
    public boolean supportsSavepoints() throws SQLException {
        return this.original.supportsSavepoints();
    }

    @Override
    public void setSynchronizedWithTransaction(boolean synchronizedWithTransaction) {
        this.original.setSynchronizedWithTransaction(synchronizedWithTransaction);
    }

    @Override
    public boolean isSynchronizedWithTransaction() {
        return this.original.isSynchronizedWithTransaction();
    }

    @Override
    public void setRollbackOnly() {
        this.original.setRollbackOnly();
    }

    @Override
    public void resetRollbackOnly() {
        this.original.resetRollbackOnly();
    }

    @Override
    public boolean isRollbackOnly() {
        return this.original.isRollbackOnly();
    }

    @Override
    public void setTimeoutInSeconds(int seconds) {
        this.original.setTimeoutInSeconds(seconds);
    }

    @Override
    public void setTimeoutInMillis(long millis) {
        this.original.setTimeoutInMillis(millis);
    }

    @Override
    public @Nullable Date getDeadline() {
        return this.original.getDeadline();
    }

    @Override
    public int getTimeToLiveInSeconds() {
        return this.original.getTimeToLiveInSeconds();
    }

    @Override
    public long getTimeToLiveInMillis() {
        return this.original.getTimeToLiveInMillis();
    }

    @Override
    public void released() {
        this.original.released();
    }

    @Override
    public boolean isOpen() {
        return this.original.isOpen();
    }

    @Override
    public void clear() {
        this.original.clear();
    }

    @Override
    public void reset() {
        this.original.reset();
    }

    @Override
    public void unbound() {
        this.original.unbound();
    }

    @Override
    public boolean isVoid() {
        return this.original.isVoid();
    }

    @Override
    protected boolean hasConnection() {
        return getConnectionHandle() != null;
    }

    @Override
    protected void setConnection(@Nullable Connection connection) {
        replaceConnection(this.original, connection);
    }

    @Override
    protected boolean isTransactionActive() {
        return Boolean.TRUE.equals(ReflectionUtils.invokeMethod(IS_ACTIVE, this.original));
    }

    @Override
    protected void setTransactionActive(boolean transactionActive) {
        ReflectionUtils.invokeMethod(SET_ACTIVE, this.original, transactionActive);
    }

    /** Finds the entries that a manager has stored under the original. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other == this || other == this.original;
    }

    @Override
    public int hashCode() {
        return this.original.hashCode();
    }

}
