package io.processhub.internal.execution.transaction;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.aop.support.AopUtils;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.ConnectionProxy;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.processhub.internal.storage.connection.ConnectionWatch;
import io.processhub.internal.storage.state.TransactionFence;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.storage.store.TransactionalStore.SharedTransaction;
import io.processhub.internal.support.context.CodeTimeout;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.logging.EscapingLogger;

/**
 * The hub's use of the connection of one of a child's Spring transactions. Used by that
 * transaction's thread.
 * <p>
 * The idle timeout must be in force before the first lock is taken, but a lazy connection
 * must not be fetched before the application has chosen its route. Such a connection is
 * therefore joined directly before its first statement.
 */
final class TransactionConnection implements HubSynchronization {

    private static final Logger log = EscapingLogger.of(TransactionConnection.class);

    /** The methods of a connection that precede any statement. */
    private static final Set<String> FIRST_USE = Set.of("createStatement", "prepareStatement", "prepareCall",
            "setSavepoint", "unwrap", "getTargetConnection");

    private final TransactionalStore database;

    private final @Nullable TransactionExecution execution;

    private final List<ConnectionHolder> holders;

    private final @Nullable JpaSession jpa;

    private final List<ConnectionWatch> watches = new ArrayList<>(1);

    /** While this holds, the transaction may be idle for any time. */
    private @Nullable BooleanSupplier keepAlive;

    /**
     * Whether the connection is only watched, and never joined. A lazy connection then
     * keeps its class. Otherwise the application receives a {@link ConnectionProxy},
     * which also observes plain JDBC.
     */
    private boolean watchOnly;

    private @Nullable TransactionFence fence;

    private boolean flushed;

    /** Whether no statement may be canceled, because the commit may have been sent. */
    private boolean committing;

    private boolean interrupted;

    private boolean resolved;

    private boolean released;

    /** Whether the application's callbacks may use the connection after its commit. */
    private boolean hasCallbacks;

    private @Nullable SharedTransaction shared;

    private @Nullable String exceededTimeout;

    /**
     * Prepare to join the current transaction.
     * @param resources the resources that this transaction has bound to the thread
     * @param execution the transaction, or {@code null} if its manager is not observed
     */
    TransactionConnection(TransactionalStore database, List<Object> resources,
            @Nullable TransactionExecution execution) {
        this.database = database;
        this.execution = execution;
        this.holders = resources.stream()
            .filter(ConnectionHolder.class::isInstance)
            .map(ConnectionHolder.class::cast)
            .toList();
        this.jpa = JpaSession.among(resources);
    }

    /**
     * Protect a transaction that has just begun and in which the hub may write nothing,
     * so that its locks do not outlast its member. Never throws.
     * @param execution the transaction, or {@code null} if its manager is not observed
     * @return whether it is protected
     */
    static boolean protect(@Nullable TransactionExecution execution) {
        ThreadContext.Owner current = ThreadContext.current().owner();
        TransactionalStore database = switch (current) {
            case TransactionOwner child -> child.database();
            case TransactionWatcher watcher -> watcher.database();
            case null, default -> null;
        };
        if (database == null || execution == null || !TransactionParticipant.isTransactionActive()) {
            return false;
        }
        try {
            TransactionConnection connection = new TransactionConnection(database,
                    Objects.requireNonNullElse(ThreadTransactions.resources(), List.of()), execution);
            if (execution.isReadOnly() || !(current instanceof TransactionOwner owner)) {
                connection.watch();
                return true;
            }
            connection.keepAlive = owner.holdsClaim();
            connection.fenceCommit();
            return connection.open();
        }
        catch (RuntimeException ex) {
            log.debug("Failed to limit the idle time of a transaction.", ex);
            return false;
        }
    }

    /**
     * Return the connection of the current transaction, if {@link #protect} has opened
     * it.
     */
    static @Nullable TransactionConnection findProtected(TransactionalStore database) {
        for (TransactionSynchronization known : synchronizations()) {
            if (known instanceof TransactionConnection connection && connection.keepAlive != null
                    && connection.database == database) {
                return connection;
            }
        }
        return null;
    }

    /**
     * Join the connection now or at its first use, and return {@code false} if it is
     * known to reach another database.
     */
    boolean open() {
        TransactionSynchronizationManager.registerSynchronization(this);
        if (this.jpa != null) {
            this.jpa.listen(this::join, this::release);
        }
        if (isJpaUnconnected() || this.holders.stream().anyMatch(TransactionConnection::mayBeLazy)) {
            this.holders.forEach(this::joinAtFirstUse);
            return true;
        }
        return join() != null;
    }

    /** Fence the commit of a transaction that no state is part of. */
    void fenceCommit() {
        this.fence = TransactionOwner.currentFence();
    }

    /** Only watch the connection, for a failover and for an abandoned statement. */
    void watch() {
        this.watchOnly = true;
        open();
    }

    private static boolean mayBeLazy(ConnectionHolder holder) {
        try {
            return holder.getConnection().isWrapperFor(ConnectionProxy.class);
        }
        catch (SQLException ex) {
            return false;
        }
    }

    /**
     * Report the statements of a transaction that has just begun, on any database, to the
     * thread's timeout. Never throws.
     */
    static void reportStatements(TransactionExecution execution) {
        CodeTimeout timeout = ThreadContext.current().timeout();
        if (timeout == null || !timeout.isRenewable()) {
            return;
        }
        try {
            List<Object> resources = Objects.requireNonNullElse(ThreadTransactions.resources(), List.of());
            JpaSession jpa = JpaSession.among(resources);
            if (jpa != null) {
                jpa.beforeUse(CodeTimeout::beforeSql);
            }
            ObservedConnectionHolder.install(execution, resources);
        }
        catch (RuntimeException ex) {
            log.debug("Failed to observe the statements of a transaction.", ex);
        }
    }

    private void joinAtFirstUse(ConnectionHolder holder) {
        if (!this.watchOnly) {
            wrap(holder, ConnectionProxy.class.getClassLoader(), ConnectionProxy.class);
            if (holder.isOpen()) {
                // Code that already has the connection bypasses the proxy.
                listen(holder);
            }
        }
        else if (isJpaUnconnected() || !wrapInSameClass(holder)) {
            listen(holder);
        }
    }

    private void listen(ConnectionHolder holder) {
        // The transaction creates savepoints through its own reference to the holder.
        ObservedConnectionHolder.install(this.execution, this.holders);
        ObservedConnectionHolder.listen(holder, () -> beforeFirstRequest(holder), this::join);
    }

    private boolean isJpaUnconnected() {
        return this.jpa != null && this.jpa.isUnconnected();
    }

    /** The request makes Hibernate obtain its connection, which may itself be lazy. */
    private void beforeFirstRequest(ConnectionHolder holder) {
        if (this.resolved || this.released || !this.watchOnly) {
            return;
        }
        if (mayBeLazy(holder)) {
            wrapInSameClass(holder);
        }
        else {
            join();
        }
    }

    /**
     * Wrap the connection if it is a JDK proxy that is not in use, and return whether it
     * was wrapped. Proxies with the same class loader and interfaces have the same class.
     */
    private boolean wrapInSameClass(ConnectionHolder holder) {
        Class<?> type = holder.getConnection().getClass();
        // TransactionAwareDataSourceProxy closes a connection that is not the holder's.
        if (!Proxy.isProxyClass(type) || holder.isOpen()) {
            return false;
        }
        wrap(holder, type.getClassLoader(), type.getInterfaces());
        return true;
    }

    private void wrap(ConnectionHolder holder, @Nullable ClassLoader loader, Class<?>... interfaces) {
        ConnectionHandle handle = Objects.requireNonNull(holder.getConnectionHandle());
        Connection original = (this.watchOnly || holder.isOpen()) ? holder.getConnection() : null;
        Object observed = Proxy.newProxyInstance(loader, interfaces, (proxy, method, arguments) -> {
            if (FIRST_USE.contains(method.getName())) {
                CodeTimeout.beforeSql();
                if (!this.resolved) {
                    // Fetch the connection first, so that a failure arrives as it would
                    // without the hub.
                    try (StoreWait _ = StoreWait.begin()) {
                        ThreadTransactions.connect(this.execution, handle.getConnection());
                    }
                    join();
                }
            }
            if (!this.watchOnly && method.getName().equals("getTargetConnection")) {
                return DataSourceUtils.getTargetConnection(handle.getConnection());
            }
            return switch (method.getName()) {
                // Spring closes a released connection unless the holder's equals it.
                case "equals" -> proxy == arguments[0] || (original != null && original == arguments[0]);
                case "hashCode" -> (original != null) ? original.hashCode() : System.identityHashCode(proxy);
                default -> AopUtils.invokeJoinpointUsingReflection(handle.getConnection(), method, arguments);
            };
        });
        ObservedConnectionHolder.replaceConnection(holder, (Connection) observed);
    }

    /**
     * Return the transaction on the hub's database, or {@code null} if it is on another.
     * Fetches a lazy connection.
     */
    @Nullable SharedTransaction join() {
        if (!this.resolved && !this.released) {
            // Set first, because the hub's own statements also count as a use.
            this.resolved = true;
            try (StoreWait _ = StoreWait.begin()) {
                this.shared = find();
            }
            catch (RuntimeException ex) {
                this.resolved = false;
                throw ex;
            }
        }
        return this.shared;
    }

    private @Nullable SharedTransaction find() {
        if (this.watchOnly) {
            this.holders.forEach((holder) -> this.watches.add(this.database.watch(holder.getConnection(), false)));
            return null;
        }
        for (ConnectionHolder holder : this.holders) {
            SharedTransaction joined = this.database.join(holder.getConnection());
            if (joined != null) {
                this.watches.add(this.database.watch(holder.getConnection(), true));
                if (this.keepAlive != null) {
                    joined.keepAliveWhile(this.keepAlive);
                }
                else {
                    joined.limitIdleTime(Duration.ofSeconds(holder.hasTimeout() ? holder.getTimeToLiveInSeconds() : 0));
                }
                return joined;
            }
            this.database.removeIdleLimit(holder.getConnection());
        }
        return null;
    }

    boolean isOnOtherDatabase() {
        return this.resolved && this.shared == null;
    }

    boolean isJoined() {
        return this.shared != null;
    }

    /** Return whether the joined connection broke before its transaction had ended. */
    boolean isLost() {
        return this.shared != null && this.shared.isConnectionLost();
    }

    /**
     * Let JPA run its callbacks and meet its constraints before the state's row is
     * locked.
     */
    void flushJpa() {
        if (!this.flushed && this.jpa != null && this.jpa.flushesOnCommit()
                && this.execution instanceof TransactionStatus status && !status.isRollbackOnly()) {
            this.flushed = true;
            status.flush();
        }
    }

    /**
     * Fence the current transaction, and record that its next statement is its commit.
     * @param execution the transaction, or {@code null} if its manager is not observed
     */
    static void committing(@Nullable TransactionExecution execution) {
        boolean unreached = (execution != null) ? execution.isNewTransaction() && !execution.isReadOnly()
                : !TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        for (TransactionSynchronization known : synchronizations()) {
            if (known instanceof TransactionConnection connection && connection.execution == execution) {
                if (connection.isJoined() || connection.fence != null) {
                    // JPA's statements could be neither canceled nor fenced as a part of
                    // the commit.
                    connection.flushJpa();
                }
                // The method may have caught the failure of its statement.
                connection.cancelAbandonedStatement();
                if (connection.fence != null && connection.shared != null) {
                    try (StoreWait _ = StoreWait.begin()) {
                        connection.fence.beforeCommit(connection.shared);
                    }
                }
                unreached &= !connection.isJoined();
                connection.committing = true;
            }
        }
        TransactionFence fence = unreached ? TransactionOwner.currentFence() : null;
        if (fence != null) {
            try (StoreWait _ = StoreWait.begin()) {
                fence.requireLease();
            }
        }
    }

    private static List<TransactionSynchronization> synchronizations() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                ? TransactionSynchronizationManager.getSynchronizations() : List.of();
    }

    private void cancelAbandonedStatement() {
        recordInterrupt();
        if (this.interrupted && !this.committing && !this.released) {
            this.watches.forEach(ConnectionWatch::cancelAbandonedStatement);
        }
    }

    private void recordInterrupt() {
        CodeTimeout timeout = ThreadContext.current().timeout();
        this.interrupted |= Thread.currentThread().isInterrupted() || (timeout != null && timeout.hasInterrupted());
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        recordInterrupt();
    }

    @Override
    public void beforeCompletion() {
        recordInterrupt();
        for (TransactionSynchronization known : synchronizations()) {
            this.hasCallbacks |= !(known instanceof HubSynchronization);
        }
        if (!this.watchOnly && this.jpa != null && !this.jpa.isHibernate()) {
            // Another provider may return the connection during the commit, without
            // notice.
            join();
            release();
        }
    }

    @Override
    public void afterCommit() {
        release();
    }

    @Override
    public void afterCompletion(int status) {
        release();
        if (status != STATUS_COMMITTED && this.exceededTimeout != null) {
            log.warn("{}", this.exceededTimeout);
            TransactionBindings.change((bound) -> bound.timedOut = this);
        }
    }

    private void release() {
        cancelAbandonedStatement();
        if (this.shared != null && !this.released) {
            try (StoreWait _ = StoreWait.begin()) {
                this.exceededTimeout = this.shared.release(this.hasCallbacks);
            }
        }
        this.watches.forEach(ConnectionWatch::end);
        this.released = true;
    }

    /**
     * Replace the failure of a transaction that has exceeded an idle timeout, because
     * Spring reports only a failed rollback.
     */
    static void reportTimeout(TransactionExecution execution, @Nullable Throwable failure) {
        TransactionConnection ended = TransactionBindings.current().timedOut;
        if (ended != null && ended.execution == execution) {
            TransactionBindings.change((bound) -> bound.timedOut = null);
            RuntimeException timeout = new TransactionTimedOutException(String.valueOf(ended.exceededTimeout));
            Optional.ofNullable(failure).ifPresent(timeout::addSuppressed);
            throw timeout;
        }
    }

}
