package io.processhub.internal.execution.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** The ways in which an application can wrap a lazy connection. */
enum LazyConnections {

    /** Another of Spring's connection proxies. */
    NESTED,

    /** A JDK proxy with additional interfaces. */
    ADVISED,

    /** A final class. */
    POOLED;

    void inTransaction(DataSource target, boolean readOnly, Consumer<DataSource> work) {
        with(target, (source) -> {
            TransactionTemplate transaction = observed(new DataSourceTransactionManager(source));
            transaction.setReadOnly(readOnly);
            transaction.executeWithoutResult((_) -> work.accept(source));
        });
    }

    void with(DataSource target, Consumer<DataSource> work) {
        DataSource lazy = new LazyConnectionDataSourceProxy(target);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(lazy);
            pool.setMinimumIdle(1);
            DataSource source = switch (this) {
                case NESTED -> new LazyConnectionDataSourceProxy(lazy);
                case ADVISED -> advised(lazy);
                case POOLED -> pool;
            };
            work.accept(source);
        }
    }

    private static DataSource advised(DataSource target) {
        return new DelegatingDataSource(target) {
            @Override
            public Connection getConnection() throws SQLException {
                return (Connection) new ProxyFactory(super.getConnection()).getProxy();
            }
        };
    }

    /** Let the hub observe a manager as if it were a bean. */
    static TransactionTemplate observed(DataSourceTransactionManager manager) {
        new TransactionManagerObserver(() -> null, () -> Duration.ofMinutes(1)).postProcessAfterInitialization(manager,
                "manager");
        return new TransactionTemplate(manager);
    }

}
