package io.processhub.internal.feature.message;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.processhub.ChildStateException;
import io.processhub.ProcessHubException;
import io.processhub.internal.execution.transaction.AsyncResult;
import io.processhub.internal.execution.transaction.HubSynchronization;
import io.processhub.internal.execution.transaction.ThreadTransactions;
import io.processhub.internal.execution.transaction.TransactionParticipant;
import io.processhub.internal.execution.transaction.TransactionScope;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.size.Size;

/**
 * Writes messages in a Spring transaction that is not part of a child's call. Used by
 * that transaction's thread.
 */
final class CallerTransaction implements HubSynchronization, TransactionParticipant.EarlierMessages {

    /**
     * The number of receivers and lanes to announce after the commit. Polling finds any
     * others.
     */
    private static final Size MAX_NOTIFIED = Size.of("CallerTransaction.MAX_NOTIFIED", 1000);

    private static final long MAX_RETAINED_BYTES = 4 << 20;

    /** The changes so far, unless they are too large, for {@link #sendAs}. */
    private final List<MessageChange> retained = new ArrayList<>();

    private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>(0);

    private long bytes;

    /** When the first message for each addressee became ready. */
    private final Map<MessageCommits.Addressee, Long> notices = new LinkedHashMap<>();

    private final Withdrawals withdrawals = new Withdrawals();

    private final MessageCommits commits;

    private final TransactionalStore.SharedTransaction shared;

    /** Whether a change may have followed the commit of an untracked transaction. */
    private boolean late;

    private boolean committed;

    private CallerTransaction(MessageCommits commits, TransactionalStore.SharedTransaction shared) {
        this.commits = commits;
        this.shared = shared;
    }

    /** Apply a change in the current transaction, or commit it if there is none. */
    static void add(MessageChange change, MessageCommits commits) {
        List<ConnectionHolder> connections = connections();
        if (connections == null) {
            commits.commit(List.of(change));
            AsyncResult.committedOnThisThread();
            return;
        }
        CallerTransaction transaction = TransactionSynchronizationManager.isSynchronizationActive()
                ? TransactionScope.current()
                    .attribute(commits, CallerTransaction.class, () -> join(commits, connections))
                : join(commits, connections);
        transaction.shared.add(change);
        transaction.bytes += MessageChange.sizeOf(List.of(change));
        if (transaction.bytes <= MAX_RETAINED_BYTES) {
            transaction.retained.add(change);
        }
        transaction.late = !ThreadTransactions.isTracked();
        transaction.withdrawals.addFor(change);
        if (change instanceof MessageChange.Send(StoredMessage message) && message.dueAt() <= message.sentAt()
                && transaction.notices.size() < MAX_NOTIFIED.get()) {
            transaction.notices.putIfAbsent(commits.addresseeOf(message), message.readyAt());
        }
    }

    /**
     * Return the connections of the innermost transaction, or {@code null} if none is
     * open.
     */
    private static @Nullable List<ConnectionHolder> connections() {
        List<Object> resources = ThreadTransactions.resources();
        if (resources == null) {
            return null;
        }
        List<ConnectionHolder> connections = resources.stream()
            .filter(ConnectionHolder.class::isInstance)
            .map(ConnectionHolder.class::cast)
            .toList();
        // JPA restores auto-commit before the callbacks that follow its commit.
        boolean ended = !ThreadTransactions.isTracked() && connections.size() == 1
                && !connections.getFirst().isSynchronizedWithTransaction() && isAutoCommit(connections.getFirst());
        return ended ? null : connections;
    }

    private static boolean isAutoCommit(ConnectionHolder holder) {
        try {
            return holder.getConnection().getAutoCommit();
        }
        catch (SQLException ex) {
            throw new DataAccessResourceFailureException("The connection of the current transaction is closed", ex);
        }
    }

    private static CallerTransaction join(MessageCommits commits, List<ConnectionHolder> connections) {
        boolean readOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        // Of several connections, the one that an untracked transaction commits is
        // unknown.
        TransactionalStore.SharedTransaction shared = (!readOnly && connections.size() == 1)
                ? commits.requireDatabase().join(connections.getFirst().getConnection()) : null;
        if (shared != null) {
            CallerTransaction joined = new CallerTransaction(commits, shared);
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(joined);
            }
            return joined;
        }
        throw new ProcessHubException("The message cannot be part of the current Spring transaction, because "
                + (readOnly ? "that transaction is read-only" : TransactionParticipant.OTHER_DATABASE) + ".");
    }

    @Override
    public void savepoint(Object savepoint) {
        this.savepoints.put(savepoint, this.retained.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        this.retained.subList(this.savepoints.getOrDefault(savepoint, 0), this.retained.size()).clear();
    }

    /** New rows follow whatever the child has sent before this transaction locked it. */
    @Override
    public void sendAs(UnitOfWork unit) {
        if (this.bytes > MAX_RETAINED_BYTES) {
            throw new ChildStateException(unit.child().key(),
                    "was first used after the transaction had sent over 4 MB of messages. Use it before sending.",
                    null);
        }
        unit.lock();
        String sender = MessageSender.senderKey(unit.child()).value();
        for (MessageChange change : this.retained) {
            if (change instanceof MessageChange.Send(StoredMessage message)) {
                this.shared.add(new MessageChange.Cancel(message.slot()));
                this.shared.add(new MessageChange.Send(message.from(sender)));
            }
            else {
                this.shared.add(change);
            }
        }
    }

    @Override
    public void beforeCompletion() {
        this.late = false;
    }

    @Override
    public void afterCommit() {
        this.committed = true;
    }

    @Override
    public void afterCompletion(int status) {
        // Spring commits nothing for a method that joined a transaction which had already
        // ended.
        boolean joinedEnded = this.committed && status == STATUS_UNKNOWN;
        if (status == STATUS_COMMITTED || joinedEnded) {
            if (this.late || joinedEnded) {
                this.shared.commitLateChanges();
            }
            this.withdrawals.take().forEach(this.commits.cancellations()::announce);
            this.notices.forEach(this.commits::announce);
        }
        else {
            // Closes a connection to a former primary.
            var _ = this.shared.release(false);
        }
    }

}
