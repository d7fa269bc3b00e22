package io.processhub.internal.storage.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.internal.storage.connection.ConnectionWatch;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

/**
 * A database that commits states, idempotency keys and messages together, in its own
 * transactions or in the application's. Methods block, and are called concurrently.
 */
public interface TransactionalStore {

    /** The advice for a hub that has no such store. */
    String SETUP = "Set spring.datasource.url and leave processhub.durability.store unset, or set processhub.preset to database";

    /**
     * Verify the schema, in case the database was unreachable at startup. After the first
     * success, this method does not query the database.
     * @throws NotStoredException if the schema is incomplete or the database is
     * unreachable
     */
    void requireSchema();

    /** Return whether the database has responded recently, without querying it. */
    boolean isResponding();

    /**
     * Return how long to collect commands for a batch, which is zero unless the database
     * is slow.
     */
    Duration batchDelay();

    /** Return how long the database has recently taken to respond, or zero if unknown. */
    Duration latency();

    Duration keyRetention();

    /** Return whether an exception reports that a database has no disk space left. */
    boolean isDiskFull(Throwable failure);

    /** Return the keys that are stored and have not expired. */
    Map<KeyId, StateEnvelope.Receipt> findKeys(Collection<KeyId> keys);

    /**
     * Apply each commit atomically, sharing one transaction.
     * @return {@code false} if the condition of a commit did not hold; the other commits
     * may have been applied
     */
    boolean commit(List<Commit> commits);

    /**
     * Apply changes atomically, and return whether the consumed messages existed.
     * Concurrent calls may share a transaction.
     */
    default boolean commitMessages(List<MessageChange> changes) {
        return commitMessages(changes, () -> true);
    }

    /**
     * Like {@link #commitMessages(List)}, but also return {@code false} and change
     * nothing unless a condition holds between the last write and the commit.
     * @param condition is checked on any thread, and delays other commits if it blocks
     */
    boolean commitMessages(List<MessageChange> changes, BooleanSupplier condition);

    /**
     * Ensure that a write whose outcome is unknown does not take effect later.
     * @return {@code true} if the write has certainly not been committed
     */
    boolean revoke(ConditionalEntityStore.Replace write);

    /**
     * Return the application's transaction on a connection, or {@code null} if that is to
     * another database. If a failover leaves that in doubt, the transaction's writes fail
     * with a transient exception.
     */
    @Nullable SharedTransaction join(Connection connection);

    /**
     * Remove the idle limit that another hub has left on the connection of a transaction
     * that this hub has not joined. Never throws.
     */
    void removeIdleLimit(Connection connection);

    /**
     * Delete some expired keys and compensated messages, and return whether more may
     * remain.
     */
    boolean purgeExpired();

    /**
     * Include a transaction's connection in {@link #abortDeadTransactions} until the
     * watch ends.
     * @param joined whether the hub has joined that transaction, which must therefore be
     * on the primary server
     */
    ConnectionWatch watch(Connection connection, boolean joined);

    /**
     * End the waits on dead connections, and return whether another server has taken over
     * since the last call.
     */
    boolean abortDeadTransactions();

    MessageStore messages();

    EntityCatalog catalog();

    ErasureStore erasure();

    /** Return those rows that have idempotency keys. */
    Set<ChildKey> findWithKeys(List<ChildKey> rows);

    /** Identifies an idempotency key of the child that a row belongs to. */
    record KeyId(ChildKey row, UUID key) {
    }

    /**
     * The changes of one child. Without a child and a write, the attachments contain only
     * messages.
     */
    record Commit(@Nullable ChildKey child, ConditionalEntityStore.@Nullable Write write, Attachments attachments) {

        public static Commit of(List<MessageChange> messages) {
            return new Commit(null, null, Attachments.of(messages));
        }

    }

    /** A write that commits the application's transaction. */
    interface LastWrite {

        /**
         * Write and commit, and return whether the write's conditions held. If they did
         * not, or if this throws an unchecked exception, nothing has been committed, and
         * the transaction must be rolled back.
         * @throws SQLException if the commit has failed, or its outcome is unknown
         */
        boolean writeAndCommit() throws SQLException;

    }

    /** A transaction that the application controls. Used by its thread. */
    interface SharedTransaction {

        /**
         * Make the database end the transaction if this member freezes, so that its locks
         * are released.
         */
        void limitIdleTime(Duration atLeast);

        /**
         * Like {@link #limitIdleTime}, but the transaction may be idle for as long as
         * this member runs and the condition holds.
         */
        void keepAliveWhile(BooleanSupplier condition);

        /**
         * Return {@code false} if the database can tell that the transaction has neither
         * written nor locked a row so far.
         */
        boolean mayHaveWritten();

        /**
         * Keep a row from changing until the transaction ends, and return whether it
         * meets the condition. If it does not, the transaction must be rolled back.
         * Several transactions can hold this lock, and one that cannot write needs none.
         */
        boolean lock(ChildKey row, ConditionalEntityStore.Expected expected);

        /**
         * Apply a commit directly before the transaction ends, and return whether its
         * conditions held. If they did not, the transaction must be rolled back.
         */
        boolean write(Commit commit);

        /**
         * Prepare to do the same as {@link #write} in one round trip with the commit, or
         * return {@code null} if the database, the connection or these changes need two.
         */
        @Nullable LastWrite combineWithCommit(Commit commit);

        /** Send or cancel a message at any point of the transaction. */
        void add(MessageChange change);

        /** Commit what was added after the application had already committed. */
        void commitLateChanges();

        /** Return whether the connection broke before the transaction had ended. */
        boolean isConnectionLost();

        /**
         * Restore the connection's settings after the transaction has ended.
         * @param staysInUse whether the application may use the connection again before
         * it returns to its pool
         * @return an explanation if the connection is broken and an idle timeout has
         * elapsed, otherwise {@code null}
         */
        @Nullable String release(boolean staysInUse);

    }

}
