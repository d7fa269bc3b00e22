package io.processhub.internal.transaction;

import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Objects;

import io.processhub.internal.runtime.CodeTimeout;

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
 */
final class ObservedConnectionHolder extends ConnectionHolder {

    private ObservedConnectionHolder(ConnectionHolder original) {
        super(Objects.requireNonNull(original.getConnectionHandle()));
    }

    /**
     * Replace the holder of a transaction that has just begun, unless it has a custom
     * class or is older than the transaction.
     * @param resources the resources that this transaction has bound to the thread
     */
    static void install(TransactionExecution execution, List<Object> resources) {
        if (!(execution instanceof DefaultTransactionStatus status
                && status.getTransaction() instanceof JdbcTransactionObjectSupport transaction
                && transaction.hasConnectionHolder())) {
            return;
        }
        ConnectionHolder original = transaction.getConnectionHolder();
        if (original.getClass() != ConnectionHolder.class || !resources.contains(original)) {
            return;
        }
        ConnectionHolder observed = new ObservedConnectionHolder(original);
        ReflectionUtils.shallowCopyFieldState(original, observed);
        transaction.setConnectionHolder(observed);
        for (Object key : TransactionSynchronizationManager.getResourceMap().keySet().toArray()) {
            if (original.equals(TransactionSynchronizationManager.getResource(key))) {
                TransactionSynchronizationManager.unbindResource(key);
                TransactionSynchronizationManager.bindResource(key, observed);
            }
        }
    }

    /** Called whenever code obtains the transaction's connection from Spring. */
    @Override
    public void requested() {
        CodeTimeout.beforeSql();
        super.requested();
    }

    /** Called for each statement, even by libraries that retain the connection. */
    @Override
    public boolean hasTimeout() {
        CodeTimeout.beforeSql();
        return super.hasTimeout();
    }

    @Override
    public Savepoint createSavepoint() throws SQLException {
        CodeTimeout.beforeSql();
        return super.createSavepoint();
    }

}
