package io.processhub.internal.execution.transaction;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.processhub.internal.storage.connection.ConnectionReserve;
import io.processhub.internal.storage.state.TransactionFence;
import io.processhub.internal.support.background.ConnectionPressure;
import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.context.CodeTimeout;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Listens to the application's transaction managers, so that a child's transactions
 * include its state, and every transaction its messages. It also ends the wait for a
 * connection if no child has obtained one for some time, because the callers that wait
 * for the children may be holding all of them.
 */
public final class TransactionManagerObserver implements BeanPostProcessor, ConnectionPressure, PriorityOrdered {

    private static final Duration MIN_STALL = Duration.ofSeconds(3);

    /**
     * A transaction that has not begun after a pool's default timeout waits on a dead
     * connection, even if others progress.
     */
    private static final Duration MAX_BEGIN = Duration.ofSeconds(30);

    /** A transaction that takes this long to begin is presumably waiting for its pool. */
    private static final long SLOW_BEGIN = Duration.ofMillis(10).toNanos();

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private final Supplier<Optional<ConnectionReserve>> reserve;

    private final Supplier<Duration> maxStall;

    /** The listeners that have recently had waiting threads. */
    private final Set<Listener> busy = ConcurrentHashMap.newKeySet();

    /**
     * Create an observer. The suppliers are first called when a child begins a
     * transaction.
     */
    public TransactionManagerObserver(Supplier<@Nullable ConnectionReserve> reserve, Supplier<Duration> timeLimit) {
        this.reserve = SingletonSupplier.of(() -> Optional.ofNullable(reserve.get()))::obtain;
        this.maxStall = SingletonSupplier.of(() -> Collections.max(List.of(MIN_STALL, timeLimit.get())))::obtain;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager && bean instanceof PlatformTransactionManager) {
            // The application may have set an immutable collection.
            List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
            Listener listener = new Listener(manager);
            listeners.addFirst(new StatementReporter(listener));
            listeners.add(listener);
            manager.setTransactionExecutionListeners(listeners);
        }
        PropagationObserver.observe(bean);
        return bean;
    }

    @Override
    public boolean areConnectionsScarce() {
        return this.busy.stream().anyMatch(Listener::isSlow);
    }

    /**
     * A wait for a connection. Waiting for the share of background work says nothing
     * about the pool.
     */
    private record Wait(long since, @Nullable BackgroundScope background, StoreWait mark) {

        long duration(long now) {
            return Math.min(now - this.since,
                    (this.background != null) ? this.background.sinceWait(now) : Long.MAX_VALUE);
        }

    }

    /**
     * Precedes the application's listeners, which could otherwise retain the connection
     * holder that it replaces, or run within a {@link StoreWait}.
     */
    private static final class StatementReporter implements TransactionExecutionListener {

        private final Listener listener;

        StatementReporter(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            if (CurrentWork.unit() != null) {
                this.listener.endStoreWait();
            }
            if (failure == null && transaction.isNewTransaction()) {
                TransactionConnection.reportStatements(transaction);
            }
        }

    }

    private final class Listener implements TransactionExecutionListener {

        private final Map<Thread, Wait> waiting = new HashMap<>();

        private final Set<Thread> interrupted = new HashSet<>();

        private long lastBegin = Time.nanos();

        private boolean checking;

        private final Object manager;

        /** The JDBC and JPA managers have this method, but no common type declares it. */
        private final @Nullable Method dataSource;

        Listener(Object manager) {
            this.manager = manager;
            this.dataSource = ClassUtils.getMethodIfAvailable(manager.getClass(), "getDataSource");
            if (this.dataSource != null) {
                ReflectionUtils.makeAccessible(this.dataSource);
            }
        }

        @Override
        public void beforeBegin(TransactionExecution transaction) {
            // JTA binds no connection when it begins, and includes every one that is used
            // later.
            if (!(this.manager instanceof JtaTransactionManager)) {
                ThreadTransactions.beforeBegin(transaction);
            }
            if (CurrentWork.child() != null && this.dataSource != null
                    && ReflectionUtils.invokeMethod(this.dataSource, this.manager) instanceof DataSource used) {
                // The pool may be newer than this thread.
                TransactionManagerObserver.this.reserve.get().ifPresent((pools) -> pools.attach(used));
            }
            if (transaction.isNewTransaction() && !transaction.isReadOnly()
                    && !(CurrentWork.child() instanceof TransactionalState)) {
                Optional.ofNullable(TransactionOwner.currentFence()).ifPresent(TransactionFence::beforeBegin);
            }
            UnitOfWork unit = CurrentWork.unit();
            if (unit != null && unit.isCall() && unit.isFenced()) {
                beginWait();
                Optional.ofNullable(ThreadContext.current().timeout()).ifPresent(CodeTimeout::pause);
            }
            CodeTimeout.beforeSql();
        }

        private synchronized void beginWait() {
            endStoreWait();
            this.waiting.put(Thread.currentThread(),
                    new Wait(Time.nanos(), BackgroundScope.current(), StoreWait.begin()));
            if (!this.checking) {
                check();
            }
        }

        private synchronized void endStoreWait() {
            Wait wait = this.waiting.get(Thread.currentThread());
            if (wait != null) {
                wait.mark().close();
            }
        }

        private synchronized boolean isSlow() {
            long now = Time.nanos();
            return this.waiting.values().stream().anyMatch((wait) -> wait.duration(now) > SLOW_BEGIN);
        }

        private synchronized void check() {
            long now = Time.nanos();
            // Spring skips this listener's afterBegin if another listener has thrown.
            Map.copyOf(this.waiting).forEach((thread, wait) -> {
                if (!thread.isAlive()) {
                    wait.mark().close();
                    this.waiting.remove(thread);
                    this.interrupted.remove(thread);
                }
            });
            this.waiting.forEach((thread, wait) -> {
                long waited = wait.duration(now);
                if (Math
                    .min(waited, Math.max(now - this.lastBegin,
                            waited - MAX_BEGIN.toNanos())) > TransactionManagerObserver.this.maxStall.get().toNanos()
                        && thread.getState() != Thread.State.RUNNABLE && this.interrupted.add(thread)) {
                    thread.interrupt();
                }
            });
            this.checking = !this.waiting.isEmpty();
            if (this.checking) {
                TransactionManagerObserver.this.busy.add(this);
                Scheduler.SHARED.after(CHECK_INTERVAL, this::check);
            }
            else {
                TransactionManagerObserver.this.busy.remove(this);
            }
        }

        /** End the current thread's wait, and return whether it was interrupted. */
        private synchronized boolean endWait(boolean begun) {
            endStoreWait();
            this.waiting.remove(Thread.currentThread());
            this.lastBegin = begun ? Time.nanos() : this.lastBegin;
            return this.interrupted.remove(Thread.currentThread());
        }

        @Override
        public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
            try {
                join(transaction, failure);
            }
            finally {
                Optional.ofNullable(ThreadContext.current().timeout()).ifPresent(CodeTimeout::resume);
            }
        }

        private void join(TransactionExecution transaction, @Nullable Throwable failure) {
            ThreadTransactions.afterBegin(transaction, failure);
            InterruptGuard.register();
            StateBinding child = CurrentWork.child();
            if (child == null) {
                if (failure == null && transaction.isNewTransaction()) {
                    TransactionConnection.protect(transaction);
                }
                return;
            }
            if (endWait(failure == null)) {
                Thread.interrupted();
                if (failure != null) {
                    throw new CannotCreateTransactionException("No child has obtained a database connection for "
                            + TransactionManagerObserver.this.maxStall.get().toSeconds()
                            + " s (processhub.durability.time-limit). The database is down, long transactions occupy the pool, or callers hold all pooled connections while they wait."
                            + " If the database is up, shorten those transactions, call children outside transactions, use hub.send, or raise processhub.durability.connections.",
                            failure);
                }
            }
            if (failure == null && TransactionParticipant.isTransactionActive()) {
                UnitOfWork unit = CurrentWork.unit();
                TransactionParticipant.enlist((unit != null) ? unit : UnitOfWork.begin(child, null), transaction,
                        unit == null);
            }
        }

        @Override
        public void beforeCommit(TransactionExecution transaction) {
            TransactionParticipant.committing(transaction,
                    this.dataSource != null && CommitInterceptor.supports(this.manager, this));
        }

        @Override
        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
            if (!transaction.isReadOnly()) {
                AsyncResult.committedOnThisThread();
            }
            ended(transaction, failure, TransactionSynchronization.STATUS_COMMITTED);
        }

        @Override
        public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
            ended(transaction, failure, TransactionSynchronization.STATUS_ROLLED_BACK);
        }

        private void ended(TransactionExecution transaction, @Nullable Throwable failure, int status) {
            ThreadTransactions.afterEnd(transaction,
                    (failure == null) ? status : TransactionSynchronization.STATUS_UNKNOWN);
            TransactionConnection.reportTimeout(transaction, failure);
        }

    }

}
