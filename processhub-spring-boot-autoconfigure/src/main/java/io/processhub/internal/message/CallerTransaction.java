package io.processhub.internal.message;

import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

import io.processhub.ChildKey;
import io.processhub.ProcessHubException;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.transaction.TransactionParticipant;

import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Writes messages in a Spring transaction that is not part of a child's call. Used by
 * that transaction's thread.
 */
final class CallerTransaction implements TransactionSynchronization {

    /** The number of receivers to notify after the commit. Polling finds any others. */
    private static final int MAX_NOTIFIED = 1000;

    private final String sender = newSender();

    private final Set<ChildKey> receivers = new LinkedHashSet<>();

    private final MessageDelivery delivery;

    private final TransactionalStore.SharedTransaction shared;

    /**
     * Whether a change may have followed the commit, as it does in an {@code afterCommit}
     * callback.
     */
    private boolean late;

    private CallerTransaction(MessageDelivery delivery, TransactionalStore.SharedTransaction shared) {
        this.delivery = delivery;
        this.shared = shared;
    }

    private static String newSender() {
        return "@caller/" + UUID.randomUUID();
    }

    /**
     * Return the sender of the current transaction's messages, which keep their order.
     */
    static String sender(MessageDelivery delivery) {
        return isOpen() ? current(delivery).sender : newSender();
    }

    /** Apply a change in the current transaction, or commit it if there is none. */
    static void add(MessageChange change, MessageDelivery delivery) {
        if (!isOpen()) {
            delivery.commit(List.of(change));
            return;
        }
        CallerTransaction transaction = current(delivery);
        transaction.shared.add(change);
        transaction.late = true;
        if (change instanceof MessageChange.Send(StoredMessage message) && message.dueAt() <= message.sentAt()
                && transaction.receivers.size() < MAX_NOTIFIED) {
            transaction.receivers.add(message.receiver());
        }
    }

    /**
     * Spring reports a transaction during its {@code afterCommit} callbacks, when JPA has
     * already restored auto-commit.
     */
    private static boolean isOpen() {
        return TransactionParticipant.isTransactionActive() && TransactionSynchronizationManager.getResourceMap()
            .values()
            .stream()
            .noneMatch((bound) -> bound instanceof ConnectionHolder holder && !holder.isSynchronizedWithTransaction()
                    && isAutoCommit(holder));
    }

    private static boolean isAutoCommit(ConnectionHolder holder) {
        try {
            return holder.getConnection().getAutoCommit();
        }
        catch (SQLException ex) {
            throw new DataAccessResourceFailureException("The connection of the current transaction is closed", ex);
        }
    }

    private static CallerTransaction current(MessageDelivery delivery) {
        for (TransactionSynchronization known : TransactionSynchronizationManager.getSynchronizations()) {
            if (known instanceof CallerTransaction joined && joined.delivery == delivery) {
                return joined;
            }
        }
        boolean readOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        for (Object bound : TransactionSynchronizationManager.getResourceMap().values()) {
            TransactionalStore.SharedTransaction shared = (!readOnly && bound instanceof ConnectionHolder holder)
                    ? delivery.requireDatabase().join(holder.getConnection()) : null;
            if (shared != null) {
                CallerTransaction joined = new CallerTransaction(delivery, shared);
                TransactionSynchronizationManager.registerSynchronization(joined);
                return joined;
            }
        }
        throw new ProcessHubException("The message cannot be part of the current Spring transaction, because "
                + (readOnly ? "that transaction is read-only" : TransactionParticipant.OTHER_DATABASE) + ".");
    }

    @Override
    public void beforeCompletion() {
        this.late = false;
    }

    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_COMMITTED) {
            if (this.late) {
                this.shared.commitLateChanges();
            }
            this.receivers.forEach(this.delivery::notifyReceiver);
        }
    }

}
