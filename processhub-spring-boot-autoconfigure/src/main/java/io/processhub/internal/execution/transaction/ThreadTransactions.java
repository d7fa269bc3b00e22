package io.processhub.internal.execution.transaction;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.processhub.internal.support.time.Time;

/**
 * Tracks the transactions of each thread. Spring exposes neither which connection belongs
 * to the innermost transaction, nor whether that transaction has already ended.
 */
public final class ThreadTransactions {

    private ThreadTransactions() {
    }

    static void beforeBegin(TransactionExecution transaction) {
        Frame frame = innermost();
        if (transaction.isNewTransaction()) {
            TransactionBindings.change((bound) -> bound.frame = new Frame(transaction, frame));
        }
        else if (frame != null) {
            frame.scope.savepoint(transaction);
        }
    }

    static void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
        Frame frame = TransactionBindings.current().frame;
        if (failure != null) {
            afterEnd(transaction, TransactionSynchronization.STATUS_ROLLED_BACK);
        }
        else if (frame != null && frame.transaction == transaction) {
            frame.own = frame.own();
            frame.connecting = false;
            if (transaction instanceof DefaultTransactionStatus status && status.isNewSynchronization()) {
                TransactionSynchronizationManager.registerSynchronization(frame);
                frame.scope.register();
            }
        }
    }

    /** Fetch the lazy connection of a transaction. */
    static void connect(@Nullable TransactionExecution transaction, Connection lazy) throws SQLException {
        Frame frame = TransactionBindings.current().frame;
        if (frame == null || frame.transaction != transaction) {
            lazy.getMetaData();
            return;
        }
        frame.connecting = true;
        try {
            lazy.getMetaData();
        }
        finally {
            frame.connecting = false;
        }
    }

    static void committing(TransactionExecution transaction) {
        Frame frame = innermost();
        if (frame != null && frame.transaction == transaction) {
            frame.scope.committing();
        }
    }

    static void afterEnd(TransactionExecution transaction, int status) {
        Frame frame = innermost();
        if (frame != null && frame.transaction == transaction) {
            TransactionBindings.change((bound) -> bound.frame = frame.outer);
            frame.scope.afterCompletion(status);
        }
        else if (frame != null && !transaction.isNewTransaction()
                && status != TransactionSynchronization.STATUS_COMMITTED) {
            frame.scope.savepointRollback(transaction);
        }
    }

    /**
     * Ends completed transactions, because Spring does not report every failed commit.
     */
    private static @Nullable Frame innermost() {
        Frame frame = TransactionBindings.current().frame;
        if (frame != null && frame.transaction.isCompleted()) {
            TransactionBindings.change((bound) -> bound.frame = frame.outer);
            frame.scope.afterCompletion(TransactionSynchronization.STATUS_UNKNOWN);
            return innermost();
        }
        return frame;
    }

    private static List<Object> bound() {
        List<Object> resources = new ArrayList<>(TransactionSynchronizationManager.getResourceMap().values());
        resources.replaceAll((resource) -> (resource instanceof ResourceView view) ? view.original() : resource);
        return resources;
    }

    /**
     * Return whether the innermost transaction is open and has a manager that is tracked.
     */
    public static boolean isTracked() {
        Frame frame = innermost();
        return frame != null && frame.isCurrent() && !frame.ended;
    }

    /** Return whether this thread runs a transaction or one of its callbacks. */
    static boolean isPresent() {
        return innermost() != null || TransactionSynchronizationManager.isActualTransactionActive();
    }

    /**
     * Return the open transactions that the current code is part of. That includes an
     * enclosing one of another manager, whose resources stay bound.
     */
    static List<TransactionScope> open(boolean includeReadOnly) {
        List<TransactionScope> scopes = new ArrayList<>();
        Frame frame = innermost();
        if ((frame == null || !frame.isCurrent()) && TransactionParticipant.isTransactionActive()
                && (includeReadOnly || !TransactionSynchronizationManager.isCurrentTransactionReadOnly())) {
            scopes.add(TransactionScope.current());
        }
        for (; frame != null; frame = frame.outer) {
            if (!frame.ended && (includeReadOnly || !frame.transaction.isReadOnly())
                    && (frame.own().isEmpty() ? frame.isCurrent() : bound().containsAll(frame.own()))) {
                scopes.add(frame.scope);
            }
        }
        scopes.removeIf((scope) -> !scope.isOpen());
        return scopes;
    }

    /**
     * Return the resources of the innermost transaction, or {@code null} if none is open.
     */
    public static @Nullable List<Object> resources() {
        Frame frame = innermost();
        if (frame != null && frame.isCurrent()) {
            return frame.ended ? null : frame.own();
        }
        // Any transaction now belongs to a manager that is not a bean.
        List<Object> resources = bound();
        if (frame != null) {
            resources.removeAll(frame.foreign);
            resources.removeAll(frame.own());
        }
        return TransactionParticipant.isTransactionActive() ? resources : null;
    }

    /**
     * Return the shorter of a timeout and the time that the innermost transaction has
     * left.
     */
    @SuppressWarnings("JavaUtilDate")
    static Duration limit(Duration timeout) {
        for (Object resource : Objects.requireNonNullElse(resources(), List.of())) {
            if (resource instanceof ResourceHolderSupport holder && holder.getDeadline() != null) {
                return Duration
                    .ofMillis(Math.clamp(holder.getDeadline().getTime() - Time.WALL.millis(), 0, timeout.toMillis()));
            }
        }
        return timeout;
    }

    /** Return whether the callbacks that follow a commit or rollback are running. */
    static boolean hasEnded() {
        Frame frame = innermost();
        return frame != null && frame.isCurrent() && frame.ended;
    }

    /** Is bound in place of a resource, and is tracked as that resource. */
    interface ResourceView {

        Object original();

    }

    static final class Frame implements HubSynchronization {

        private final TransactionExecution transaction;

        private final @Nullable Frame outer;

        private final List<Object> foreign = bound();

        private final TransactionScope scope = new TransactionScope();

        private @Nullable List<Object> own;

        /** Whether the transaction is beginning, or is fetching its lazy connection. */
        private boolean connecting = true;

        private boolean suspended;

        private boolean ended;

        Frame(TransactionExecution transaction, @Nullable Frame outer) {
            this.transaction = transaction;
            this.outer = outer;
        }

        /**
         * The application's listeners can need the resources before they have been
         * recorded.
         */
        List<Object> own() {
            if (this.own != null) {
                return this.own;
            }
            List<Object> added = bound();
            added.removeAll(this.foreign);
            return Collections.unmodifiableList(added);
        }

        /**
         * Return whether this transaction may receive a connection that already has the
         * idle limit. The hub limits no transaction without synchronization, and a JPA
         * session that outlasts the transaction keeps its connection for other work.
         */
        boolean isConnectingWithIdleLimit() {
            return this.connecting && !this.transaction.isReadOnly() && synchronizes()
                    && (this.foreign.isEmpty() || JpaSession.among(this.foreign) == null);
        }

        private boolean synchronizes() {
            return this.transaction instanceof DefaultTransactionStatus status && status.isNewSynchronization();
        }

        /**
         * Return whether no untracked transaction or suspension has taken this
         * transaction's place.
         */
        boolean isCurrent() {
            return !this.suspended && bound().containsAll(own())
                    && (synchronizes() || !TransactionParticipant.isTransactionActive());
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
