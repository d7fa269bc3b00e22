package io.processhub.internal.execution.transaction;

import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.support.context.ThreadContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.ThrowingConsumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The hub observes a receiver's SQL without changing its connection or transaction. */
@Tag("transactions")
@Tag("messages")
@Tag("database")
class ReceiverConnectionTest {

    private final DataSource unpooled = new DriverManagerDataSource("jdbc:h2:mem:");

    private final ThreadContext outer = ThreadContext.current();

    private ExecutionMonitor.Deadline deadline;

    @AfterEach
    void endMessage() {
        this.deadline.close();
        this.outer.bind();
    }

    @Test
    void connectionAndStatementsHaveTheClassesOfTheirDriverOrPool() throws SQLException {
        beginMessage(Duration.ofHours(1));
        assertOriginalClasses(this.unpooled);
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(this.unpooled);
            assertOriginalClasses(pool);
        }
    }

    private static void assertOriginalClasses(DataSource source) throws SQLException {
        try (Connection original = source.getConnection(); Statement expected = original.createStatement()) {
            inTransaction(source, (_) -> {
                Connection connection = DataSourceUtils.getConnection(source);
                assertThat(connection).hasSameClassAs(original);
                try (Statement statement = connection.createStatement()) {
                    assertThat(statement).hasSameClassAs(expected);
                    assertThat(statement.getConnection()).isSameAs(connection);
                }
            });
        }
    }

    @Test
    void requestForTheConnectionWithdrawsTheInterrupt() {
        beginMessage(null);
        inTransaction(this.unpooled, (_) -> {
            Connection first = DataSourceUtils.getConnection(this.unpooled);
            requestInterrupt();
            assertThat(DataSourceUtils.getConnection(this.unpooled)).isSameAs(first);
            assertThat(Thread.interrupted()).isFalse();
        });
    }

    @Test
    void statementThatAppliesTheTransactionsTimeoutWithdrawsTheInterrupt() {
        beginMessage(null);
        inTransaction(this.unpooled, (_) -> {
            try (Statement statement = DataSourceUtils.getConnection(this.unpooled).createStatement()) {
                requestInterrupt();
                DataSourceUtils.applyTransactionTimeout(statement, this.unpooled);
                assertThat(Thread.interrupted()).isFalse();
            }
        });
    }

    @Test
    void savepointWithdrawsTheInterrupt() {
        beginMessage(null);
        inTransaction(this.unpooled, (status) -> {
            requestInterrupt();
            status.releaseSavepoint(status.createSavepoint());
            assertThat(Thread.interrupted()).isFalse();
        });
    }

    @Test
    void interruptOutlastsATransactionWithoutFurtherSql() {
        beginMessage(null);
        inTransaction(this.unpooled, (_) -> {
            new JdbcTemplate(this.unpooled).execute("select 1");
            requestInterrupt();
        });
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void innerRollbackReachesTheOuterTransaction() {
        beginMessage(null);
        assertThatExceptionOfType(UnexpectedRollbackException.class).isThrownBy(() -> inTransaction(this.unpooled,
                (_) -> inTransaction(this.unpooled, TransactionStatus::setRollbackOnly)));
        assertThat(TransactionSynchronizationManager.hasResource(this.unpooled)).isFalse();
    }

    @Test
    void holderThatAListenerHasCapturedControlsTheTransaction() {
        beginMessage(null);
        DataSource source = this.unpooled;
        AtomicReference<ConnectionHolder> captured = new AtomicReference<>();
        TransactionExecutionListener listener = new TransactionExecutionListener() {
            @Override
            public void afterBegin(TransactionExecution transaction, Throwable failure) {
                captured.set((ConnectionHolder) TransactionSynchronizationManager.getResource(source));
            }
        };
        assertThatExceptionOfType(UnexpectedRollbackException.class)
            .isThrownBy(() -> inTransaction(source, (_) -> captured.get().setRollbackOnly(), listener));
    }

    @Test
    void observedHolderOverridesEveryMethodOfSpringsHolder() {
        beginMessage(null);
        inTransaction(this.unpooled, (_) -> {
            Class<?> type = TransactionSynchronizationManager.getResource(this.unpooled).getClass();
            assertThat(ReflectionUtils.getAllDeclaredMethods(ConnectionHolder.class))
                .filteredOn((method) -> method.getDeclaringClass() != Object.class
                        && (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0)
                .extracting((method) -> ReflectionUtils.findMethod(type, method.getName(), method.getParameterTypes()))
                .allMatch((method) -> method.getDeclaringClass() == ObservedConnectionHolder.class);
        });
    }

    private void beginMessage(Duration timeout) {
        this.deadline = new ExecutionMonitor(ExecutionSettings.DEFAULT).interruptAfter(timeout, () -> false);
        this.outer.withTimeout(this.deadline).bind();
    }

    private void requestInterrupt() {
        CompletableFuture.runAsync(this.deadline::interruptNow, Thread::startVirtualThread).join();
        assertThat(Thread.currentThread().isInterrupted()).isTrue();
    }

    private static void inTransaction(DataSource source, ThrowingConsumer<TransactionStatus> work,
            TransactionExecutionListener... listeners) {
        DataSourceTransactionManager manager = new DataSourceTransactionManager(source);
        manager.setTransactionExecutionListeners(List.of(listeners));
        new TransactionManagerObserver(() -> null, () -> Duration.ofMinutes(1)).postProcessAfterInitialization(manager,
                "manager");
        new TransactionTemplate(manager).executeWithoutResult(work);
    }

}
