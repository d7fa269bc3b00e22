package io.processhub.internal.execution.transaction;

import java.time.Duration;

import io.processhub.internal.storage.store.StatementLimit;
import io.processhub.runtime.NotStoredException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The waits of a thread that sends a message or uses a state are bounded. */
@Tag("transactions")
@Tag("messages")
class WaitTimeoutsTest {

    private static final Duration HOUR = Duration.ofHours(1);

    private final StatementLimit limit = new StatementLimit();

    @Test
    void waitForAStatementEndsWithTheTimeoutOfTheTransaction() {
        TransactionTemplate transaction = new TransactionTemplate(
                new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
        transaction
            .executeWithoutResult((_) -> assertThat(SpringTransactions.limitToTransaction(HOUR)).isEqualTo(HOUR));
        transaction.setTimeout(1);
        assertThatExceptionOfType(NotStoredException.class)
            .isThrownBy(() -> transaction.execute((_) -> runThird(SpringTransactions.limitToTransaction(HOUR), () -> {
            })))
            .withMessageContaining("busy");
    }

    @Test
    void waitForAStatementCanBeInterrupted() {
        assertThatExceptionOfType(NotStoredException.class)
            .isThrownBy(() -> runThird(HOUR, Thread.currentThread()::interrupt));
        assertThat(Thread.interrupted()).isTrue();
    }

    private boolean runThird(Duration timeout, Runnable before) {
        return this.limit.run(HOUR, () -> this.limit.run(HOUR, () -> {
            before.run();
            return this.limit.run(timeout, () -> true);
        }));
    }

}
