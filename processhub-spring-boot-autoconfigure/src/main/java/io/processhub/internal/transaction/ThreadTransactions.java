package io.processhub.internal.transaction;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tracks the transactions of each thread. Spring exposes neither which connection belongs
 * to the innermost transaction, nor whether that transaction has already ended.
 */
public final class ThreadTransactions implements BeanPostProcessor, TransactionExecutionListener, PriorityOrdered {

    private static final ThreadLocal<@Nullable Frame> INNERMOST = new ThreadLocal<>();

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        // JTA binds no connection when it begins, and includes every one that is used
        // later.
        if (bean instanceof ConfigurableTransactionManager manager && bean instanceof PlatformTransactionManager
                && !(bean instanceof JtaTransactionManager)) {
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            // Spring Boot has already added this bean to the managers that it configures.
            listeners.removeIf(ThreadTransactions.class::isInstance);
            listeners.addFirst(this);
            manager.setTransactionExecutionListeners(listeners);
        }
        return bean;
    }

    @Override
    public void beforeBegin(TransactionExecution transaction) {
        if (transaction.isNewTransaction()) {
            INNERMOST.set(new Frame(transaction, innermost()));
        }
    }

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        Frame frame = INNERMOST.get();
        if (failure != null) {
            afterCommit(transaction, failure);
        }
        else if (frame != null && frame.transaction == transaction) {
            frame.own.addAll(bound());
            frame.own.removeAll(frame.foreign);
            if (transaction instanceof DefaultTransactionStatus status && status.isNewSynchronization()) {
                TransactionSynchronizationManager.registerSynchronization(frame);
            }
        }
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
        Frame frame = innermost();
        INNERMOST.set((frame != null && frame.transaction == transaction) ? frame.outer : frame);
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
        afterCommit(transaction, failure);
    }

    /**
     * Skips completed transactions, because Spring does not report every failed commit.
     */
    private static @Nullable Frame innermost() {
        Frame frame = INNERMOST.get();
        while (frame != null && frame.transaction.isCompleted()) {
            frame = frame.outer;
        }
        return frame;
    }

    private static List<Object> bound() {
        return new ArrayList<>(TransactionSynchronizationManager.getResourceMap().values());
    }

    /**
     * Return whether the innermost transaction is open and has a manager that is tracked.
     */
    public static boolean isTracked() {
        Frame frame = innermost();
        return frame != null && frame.isCurrent() && !frame.ended;
    }

    /**
     * Return the resources of the innermost transaction, or {@code null} if none is open.
     */
    public static @Nullable List<Object> resources() {
        Frame frame = innermost();
        if (frame != null && frame.isCurrent()) {
            return frame.ended ? null : frame.own;
        }
        // Any transaction now belongs to a manager that is not a bean.
        List<Object> resources = bound();
        if (frame != null) {
            resources.removeAll(frame.foreign);
            resources.removeAll(frame.own);
        }
        return TransactionParticipant.isTransactionActive() ? resources : null;
    }

    private static final class Frame implements TransactionSynchronization {

        private final TransactionExecution transaction;

        private final @Nullable Frame outer;

        private final List<Object> foreign = bound();

        private final List<Object> own = new ArrayList<>();

        private boolean suspended;

        private boolean ended;

        Frame(TransactionExecution transaction, @Nullable Frame outer) {
            this.transaction = transaction;
            this.outer = outer;
        }

        /**
         * Return whether no untracked transaction or suspension has taken this
         * transaction's place.
         */
        boolean isCurrent() {
            boolean synchronizes = this.transaction instanceof DefaultTransactionStatus status
                    && status.isNewSynchronization();
            return !this.suspended && bound().containsAll(this.own)
                    && (synchronizes || !TransactionParticipant.isTransactionActive());
        }

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend() {
            this.suspended = true;
        }

        @Override
        public void resume() {
            this.suspended = false;
        }

        @Override
        public void afterCommit() {
            this.ended = true;
        }

        @Override
        public void afterCompletion(int status) {
            this.ended = true;
        }

    }

}
