package io.processhub.internal.storage.state;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;

import io.processhub.ChildStateException;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateRow;
import io.processhub.internal.storage.store.TransactionalStore.SharedTransaction;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replaced instance of a durable child from committing a transaction that
 * includes no {@link io.processhub.State}. It uses the row that a state would have, and
 * opens it only for the instance's first writing transaction. Thread-safe.
 */
public final class TransactionFence {

    private final StateClaim claim;

    private final StateRow row;

    private final Checkpoints checkpoints;

    private final StateOwner owner;

    private final LongConsumer restart;

    private @Nullable CompletableFuture<StateCopy> opening;

    /**
     * Create a fence. The database is not accessed yet.
     * @param restart restarts the child under a greater epoch than the given one
     */
    public TransactionFence(StateClaim claim, Checkpoints checkpoints, StateOwner owner, LongConsumer restart) {
        this.claim = claim;
        this.row = Objects.requireNonNull(checkpoints.store().durable()).rowOf(claim);
        this.checkpoints = checkpoints;
        this.owner = owner;
        this.restart = restart;
    }

    /**
     * Raise the row's epoch before a transaction begins, so that no predecessor commits
     * after its first read. Never throws, because the transaction may be on another
     * database.
     */
    public void beforeBegin() {
        try {
            awaitEpoch();
        }
        catch (ChildStateException _) {
            // The commit tries again, and reports the failure.
        }
    }

    /**
     * Lock the row directly before a transaction commits. The lease is checked too,
     * because a successor raises the epoch only when it first writes.
     * @throws ChildStateException if the transaction must not commit
     */
    public void beforeCommit(SharedTransaction transaction) {
        long stored = awaitEpoch();
        requireLease();
        if (stored != this.claim.epoch() || !transaction.lock(this.row.key(), this.row.ownedUnder(stored, 0))) {
            this.checkpoints.fence(this.owner, this.claim, stored, this.restart);
            throw rejection();
        }
    }

    /** This is the only check of a transaction that cannot lock the row. */
    public void requireLease() {
        if (!this.owner.holdsClaim()) {
            throw rejection();
        }
    }

    private ChildStateException rejection() {
        return new ChildStateException(this.claim.key(),
                "the transaction was rolled back, because this instance has been replaced or has lost its lease", null);
    }

    /**
     * A stop must not fail the child's last writes, so an earlier interrupt is deferred.
     */
    private long awaitEpoch() {
        boolean interrupted = Thread.interrupted();
        try (StoreWait _ = StoreWait.begin()) {
            return open().get(this.checkpoints.entities().saveTimeout().toNanos(), TimeUnit.NANOSECONDS).epoch();
        }
        catch (InterruptedException | ExecutionException | TimeoutException ex) {
            interrupted |= ex instanceof InterruptedException;
            throw new ChildStateException(this.claim.key(),
                    "the transaction was rolled back, because the hub could not store the child's epoch: "
                            + FailureText.withRoot(ex),
                    ex);
        }
        finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private synchronized CompletableFuture<StateCopy> open() {
        if (this.opening == null || this.opening.isCompletedExceptionally()) {
            this.opening = this.checkpoints.afterRemoval(this.claim.key())
                .thenCompose((_) -> this.row.open(this.claim))
                .toCompletableFuture();
        }
        return this.opening;
    }

    /**
     * Remove the row if this fence has opened it and it holds nothing. A later
     * transaction opens it again. Never blocks.
     */
    public synchronized void release() {
        if (this.opening != null) {
            this.checkpoints.removing(this.claim.key(),
                    this.opening.thenCompose((_) -> this.row.delete(this.claim.key(), this.claim.epoch())));
            this.opening = null;
        }
    }

}
