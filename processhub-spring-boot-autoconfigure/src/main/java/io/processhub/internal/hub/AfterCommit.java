package io.processhub.internal.hub;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * What happens when the transaction of a thread has been committed, and not at all if it
 * is rolled back. An application without Spring's transactions has none to wait for.
 */
final class AfterCommit {

    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            AfterCommit.class.getClassLoader());

    private AfterCommit() {
    }

    /**
     * Does something after the commit, or at once if this thread has no transaction.
     * @return its answer; cancelled if the transaction is rolled back
     */
    static <T> CompletableFuture<T> answer(Supplier<CompletableFuture<T>> work) {
        return HAS_TRANSACTIONS ? Transaction.answer(work) : work.get();
    }

    /** Apart from the rest, which runs without these classes. */
    private static final class Transaction<T> implements TransactionSynchronization {

        private final Supplier<CompletableFuture<T>> work;

        /** The thread that runs the transaction, until the transaction completes. */
        private final AtomicReference<@Nullable Thread> owner = new AtomicReference<>(Thread.currentThread());

        private final Answer<T> answer = new Answer<>(this.owner);

        private Transaction(Supplier<CompletableFuture<T>> work) {
            this.work = work;
        }

        static <T> CompletableFuture<T> answer(Supplier<CompletableFuture<T>> work) {
            if (!TransactionSynchronizationManager.isSynchronizationActive()
                    || !TransactionSynchronizationManager.isActualTransactionActive()) {
                return work.get();
            }
            Transaction<T> transaction = new Transaction<>(work);
            TransactionSynchronizationManager.registerSynchronization(transaction);
            return transaction.answer;
        }

        /**
         * Also called for what others begin right after the commit, which
         * {@link #afterCommit()} is not.
         */
        @Override
        public void afterCompletion(int status) {
            this.owner.set(null);
            if (status == STATUS_COMMITTED) {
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

    /** Refuses to be waited for by the transaction that it waits for itself. */
    private static final class Answer<T> extends CompletableFuture<T> {

        private final AtomicReference<@Nullable Thread> owner;

        Answer(AtomicReference<@Nullable Thread> owner) {
            this.owner = owner;
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Answer<>(this.owner);
        }

        private void requireOver() {
            if (Thread.currentThread() == this.owner.get()) {
                throw new IllegalStateException("this waits for the commit of the transaction in which it was called"
                        + " (expected: its answer is awaited after that)");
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
