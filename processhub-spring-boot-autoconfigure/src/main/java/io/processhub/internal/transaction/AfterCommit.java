package io.processhub.internal.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Defers work until the current transaction commits, and skips the work on rollback. Runs
 * the work immediately if Spring's transaction support is not on the classpath.
 */
public final class AfterCommit {

    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            AfterCommit.class.getClassLoader());

    private static final Logger log = EscapingLogger.of(AfterCommit.class);

    private AfterCommit() {
    }

    /**
     * Run the work after the commit, or immediately if this thread has no transaction.
     * @return the result of the work, which is cancelled on rollback
     */
    public static <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> work) {
        return HAS_TRANSACTIONS ? Transaction.answer(work, (_, _) -> false) : work.get();
    }

    /**
     * Run the work after the commit, or immediately unless this thread is in a writing
     * transaction. Deferred work logs its failure, because the caller may ignore the
     * future.
     * @param action completes the phrase "Failed to"
     */
    public static <T> CompletableFuture<T> runIfWriting(Supplier<String> action, Supplier<CompletableFuture<T>> work) {
        return defer(action, (_, _) -> false, work);
    }

    /**
     * Run a deletion like {@link #runIfWriting}. Until then, the transaction cannot use
     * the children.
     */
    public static <T> CompletableFuture<T> delete(Supplier<String> action, String hubId, Predicate<ChildKey> children,
            Supplier<CompletableFuture<T>> work) {
        return defer(action, (hub, key) -> hub.equals(hubId) && children.test(key), work);
    }

    /**
     * Reject the use of a child that this thread's transaction is about to delete,
     * because the deletion would follow and undo it.
     */
    public static void requireNotDeleted(String hubId, ChildKey key) {
        if (HAS_TRANSACTIONS && Transaction.deletes(hubId, key)) {
            throw new IllegalStateException("Cannot call or start '" + key
                    + "' in the transaction that deletes it, because the deletion"
                    + " is executed only after the commit. End the transaction, and wait for the deletion first.");
        }
    }

    private static <T> CompletableFuture<T> defer(Supplier<String> action, BiPredicate<String, ChildKey> deleted,
            Supplier<CompletableFuture<T>> work) {
        if (!UnitOfWork.isInSpringTransaction() || Transaction.isReadOnly()) {
            return work.get();
        }
        CompletableFuture<T> result = Transaction.answer(work, deleted);
        var _ = result.whenComplete((_, failure) -> {
            if (failure != null && !result.isCancelled()) {
                log.warn("Failed to {} after the commit: {}", action.get(), FailureText.withRoot(failure));
            }
        });
        return result;
    }

    /** A separate class, so that the outer class loads without {@code spring-tx}. */
    private static final class Transaction<T> implements TransactionSynchronization {

        private final Supplier<CompletableFuture<T>> work;

        /** Selects the children that the work deletes, by their hub and key. */
        private final BiPredicate<String, ChildKey> deleted;

        /** The thread that runs the transaction, until the transaction completes. */
        private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>(Thread.currentThread());

        private final AfterCommitFuture<T> answer = new AfterCommitFuture<>(this.owner);

        /**
         * The savepoints that follow the request. A rollback to any other one undoes it.
         */
        private final List<Object> savepoints = new ArrayList<>();

        private Transaction(Supplier<CompletableFuture<T>> work, BiPredicate<String, ChildKey> deleted) {
            this.work = work;
            this.deleted = deleted;
        }

        static boolean deletes(String hubId, ChildKey key) {
            return TransactionSynchronizationManager.isSynchronizationActive()
                    && TransactionSynchronizationManager.getSynchronizations()
                        .stream()
                        .anyMatch((pending) -> pending instanceof Transaction<?> deferred
                                && deferred.owner.get() != null && deferred.deleted.test(hubId, key));
        }

        static boolean isReadOnly() {
            return TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        }

        static <T> CompletableFuture<T> answer(Supplier<CompletableFuture<T>> work,
                BiPredicate<String, ChildKey> deleted) {
            if (!TransactionSynchronizationManager.isSynchronizationActive()
                    || !TransactionSynchronizationManager.isActualTransactionActive()) {
                return work.get();
            }
            Transaction<T> transaction = new Transaction<>(work, deleted);
            TransactionSynchronizationManager.registerSynchronization(transaction);
            return transaction.answer;
        }

        @Override
        public void savepoint(Object savepoint) {
            this.savepoints.add(savepoint);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            if (!this.savepoints.contains(savepoint)) {
                afterCompletion(STATUS_ROLLED_BACK);
            }
        }

        /**
         * Run the work if the transaction has committed, and cancel it otherwise.
         * {@link #afterCommit()} is not used, because Spring does not call it for
         * synchronizations that other after-commit callbacks register.
         */
        @Override
        public void afterCompletion(int status) {
            if (this.owner.getAndSet(null) != null && status == STATUS_COMMITTED) {
                begin();
            }
            else {
                this.answer.cancel(false);
            }
        }

        private void begin() {
            try {
                this.work.get().whenComplete((result, failure) -> {
                    if (failure != null) {
                        this.answer.completeExceptionally(failure);
                    }
                    else {
                        this.answer.complete(result);
                    }
                });
            }
            catch (RuntimeException ex) {
                this.answer.completeExceptionally(ex);
            }
        }

    }

    /**
     * A future that throws if the transaction's own thread waits for it before the
     * transaction ends, which would deadlock.
     */
    private static final class AfterCommitFuture<T> extends CompletableFuture<T> {

        private final AtomicReference<@Nullable Thread> owner;

        AfterCommitFuture(AtomicReference<@Nullable Thread> owner) {
            this.owner = owner;
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new AfterCommitFuture<>(this.owner);
        }

        private void requireOver() {
            if (Thread.currentThread() == this.owner.get()) {
                throw new IllegalStateException("Cannot wait for this result inside the transaction that requested it, "
                        + "because the request is executed only after the commit. Wait after the transaction ends.");
            }
        }

        @Override
        public T join() {
            requireOver();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            requireOver();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            requireOver();
            return super.get(timeout, unit);
        }

    }

}
