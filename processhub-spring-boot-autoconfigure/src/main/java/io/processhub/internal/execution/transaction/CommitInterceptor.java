package io.processhub.internal.execution.transaction;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * Runs an action within the {@code commit()} that Spring's JDBC transaction manager calls
 * next, so that the manager handles the action's failure as that of the commit. Only that
 * one call reaches the proxy. Requires {@code spring-jdbc}.
 */
final class CommitInterceptor implements InvocationHandler {

    private final JdbcTransactionObjectSupport transaction;

    private final ConnectionHolder original;

    private final Action action;

    interface Action {

        void run() throws SQLException;

    }

    private CommitInterceptor(JdbcTransactionObjectSupport transaction, Action action) {
        this.transaction = transaction;
        this.original = transaction.getConnectionHolder();
        this.action = action;
    }

    /**
     * Return whether a manager does nothing between a listener and the connection's
     * commit. A subclass, a later listener or JPA could still write or fail.
     */
    static boolean supports(Object manager, TransactionExecutionListener listener) {
        if (manager.getClass() != JdbcTransactionManager.class
                && manager.getClass() != DataSourceTransactionManager.class) {
            return false;
        }
        return ((DataSourceTransactionManager) manager).getTransactionExecutionListeners()
            .stream()
            .reduce((_, later) -> later)
            .filter(listener::equals)
            .isPresent();
    }

    /** Intercept the commit of a {@linkplain #supports supported} transaction. */
    static void install(TransactionExecution execution, Action action) {
        JdbcTransactionObjectSupport transaction = (JdbcTransactionObjectSupport) ((DefaultTransactionStatus) execution)
            .getTransaction();
        Connection proxy = (Connection) Proxy.newProxyInstance(CommitInterceptor.class.getClassLoader(),
                new Class<?>[] { Connection.class }, new CommitInterceptor(transaction, action));
        transaction.setConnectionHolder(new ConnectionHolder(proxy));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        if (method.getName().equals("commit")) {
            this.transaction.setConnectionHolder(this.original);
            this.action.run();
        }
        // The pool must see the commit too. The driver sends nothing if none is needed.
        return AopUtils.invokeJoinpointUsingReflection(this.original.getConnection(), method,
                (arguments != null) ? arguments : new Object[0]);
    }

}
