package io.processhub.internal.durability;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.Threads;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.NonTransientDataAccessResourceException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.dao.RecoverableDataAccessException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/**
 * Runs transactions with a hard timeout. Obtaining a connection from a database that is
 * down can block for half a minute, and a hung database can block indefinitely, but
 * callers must not wait that long.
 * <p>
 * A transaction that has timed out is rolled back when its work eventually finishes,
 * because it has already been reported as rejected. After an outage is detected, calls
 * fail fast for a short time so that they do not queue up. This class is thread-safe.
 */
public final class TimedTransactions {

    private static final Logger log = EscapingLogger.of(TimedTransactions.class);

    private static final String FAILURE_PREFIX = "The processhub.durability database operation failed: ";

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private static final int MAX_ATTEMPTS = 3;

    private final JdbcTransactionManager transactions;

    private final DataSource database;

    private final Duration limit;

    private volatile @Nullable DefaultTransactionDefinition definition;

    private volatile Outage outage = new Outage("", System.nanoTime());

    public TimedTransactions(DataSource database, Duration limit) {
        this.transactions = new JdbcTransactionManager(database);
        this.database = database;
        this.limit = limit;
    }

    private DefaultTransactionDefinition definition() {
        DefaultTransactionDefinition known = this.definition;
        if (known == null) {
            known = new DefaultTransactionDefinition();
            known.setTimeout((int) this.limit.plusMillis(999).toSeconds());
            known.setIsolationLevel(Dialect.of(this.database).isolation());
            this.definition = known;
        }
        return known;
    }

    private enum Stage {

        OPEN, COMMITTING, GIVEN_UP

    }

    private record Outage(String reason, long end) {
    }

    /**
     * Run a read transaction.
     * @throws NotStoredException if it fails
     */
    public <T> T read(Supplier<T> work) {
        try {
            return call(work);
        }
        catch (IllegalStateException ex) {
            throw new NotStoredException(String.valueOf(ex.getMessage()));
        }
    }

    /**
     * Run a write transaction.
     * @throws NotStoredException if it failed and definitely changed nothing
     * @throws IllegalStateException if the outcome of the commit is unknown
     */
    public void write(Runnable work) {
        call(() -> {
            work.run();
            return true;
        });
    }

    private <T> T call(Supplier<T> work) {
        Outage last = this.outage;
        if (last.end() - System.nanoTime() > 0) {
            throw new NotStoredException(last.reason());
        }
        AtomicReference<Stage> stage = new AtomicReference<>(Stage.OPEN);
        CompletableFuture<T> answer = new CompletableFuture<>();
        Threads.virtual("processhub-durability").start(() -> {
            try {
                answer.complete(performWithRetry(work, stage));
            }
            catch (RuntimeException | Error ex) {
                answer.completeExceptionally(ex);
            }
        });
        return await(answer, stage);
    }

    /**
     * Run the transaction, and retry it after a duplicate key error. When two
     * transactions insert the same key, H2's {@code merge} fails in the second one. The
     * retry finds the inserted row and compares the epochs. MySQL and MariaDB may report
     * such a conflict as a deadlock, which is retried too.
     */
    private <T> T performWithRetry(Supplier<T> work, AtomicReference<Stage> stage) {
        for (int attempt = 1;; attempt++) {
            try {
                return perform(work, stage);
            }
            catch (DuplicateKeyException | PessimisticLockingFailureException ex) {
                if (attempt == MAX_ATTEMPTS || stage.get() != Stage.OPEN) {
                    throw ex;
                }
            }
        }
    }

    private <T> T perform(Supplier<T> work, AtomicReference<Stage> stage) {
        TransactionStatus transaction = this.transactions.getTransaction(definition());
        T done;
        try {
            done = work.get();
        }
        catch (RuntimeException | Error ex) {
            rollBack(transaction);
            throw ex;
        }
        if (stage.compareAndSet(Stage.OPEN, Stage.COMMITTING)) {
            this.transactions.commit(transaction);
        }
        else {
            rollBack(transaction);
        }
        return done;
    }

    /**
     * Roll back the transaction. A failure is only logged, because the database rolls
     * back by itself if the connection is broken.
     */
    private void rollBack(TransactionStatus transaction) {
        try {
            this.transactions.rollback(transaction);
        }
        catch (TransactionException ex) {
            log.debug("Failed to roll back the transaction", ex);
        }
    }

    private <T> T await(CompletableFuture<T> answer, AtomicReference<Stage> stage) {
        try {
            return answer.get(this.limit.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (TimeoutException ex) {
            if (stage.compareAndSet(Stage.OPEN, Stage.GIVEN_UP)) {
                throw outage("no response within " + this.limit.toMillis() + " ms");
            }
            return awaitCommit(answer);
        }
        catch (ExecutionException ex) {
            throw failure((ex.getCause() != null) ? ex.getCause() : ex, stage.get());
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw stage.compareAndSet(Stage.OPEN, Stage.GIVEN_UP) ? new NotStoredException("interrupted")
                    : unknown("interrupted");
        }
    }

    private <T> T awaitCommit(CompletableFuture<T> answer) {
        try {
            return answer.get(this.limit.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (TimeoutException ex) {
            throw unknown("the commit did not complete within " + this.limit.toMillis() + " ms");
        }
        catch (ExecutionException ex) {
            throw unknown(String.valueOf(ex.getMessage()));
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw unknown("interrupted");
        }
    }

    private RuntimeException failure(Throwable cause, Stage stage) {
        if (cause instanceof NotStoredException refusal) {
            return refusal;
        }
        String reason = String.valueOf(NestedExceptionUtils.getMostSpecificCause(cause).getMessage());
        if (stage == Stage.COMMITTING) {
            return unknown(reason);
        }
        return isOutage(cause) ? outage(reason) : new NotStoredException(FAILURE_PREFIX + reason);
    }

    /** Return whether the next call would probably fail too. */
    private static boolean isOutage(Throwable failure) {
        return failure instanceof TransactionException || failure instanceof NonTransientDataAccessResourceException
                || failure instanceof TransientDataAccessException || failure instanceof RecoverableDataAccessException;
    }

    private NotStoredException outage(String reason) {
        String text = FAILURE_PREFIX + reason;
        this.outage = new Outage(text, System.nanoTime() + PAUSE.toNanos());
        return new NotStoredException(text);
    }

    private static IllegalStateException unknown(String reason) {
        return new IllegalStateException(
                "The outcome of a write to the processhub.durability database is unknown: " + reason);
    }

}
