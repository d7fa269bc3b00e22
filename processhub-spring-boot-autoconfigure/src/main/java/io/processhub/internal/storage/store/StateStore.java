package io.processhub.internal.storage.store;

import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * Stores the state of children, with one entry per child. The store is shared by all
 * nodes and has backups. Once an entry has been {@link #open opened} for a claim, the
 * store rejects all claims with lower epochs.
 * <p>
 * Implementations are thread-safe and never block. Each operation fails after a timeout,
 * but may still be applied later. The returned stages may be completed on threads that
 * must not be blocked.
 */
public interface StateStore {

    /**
     * Read the latest state, and reject subsequent writes with lower epochs.
     * @return the current state; if its epoch is higher, the claim has been rejected
     */
    CompletionStage<StateCopy> open(StateClaim claim);

    /** Return the lineage of a history that begins now on this member. */
    default Lineage newLineage(boolean leased) {
        return Lineage.UNKNOWN;
    }

    /**
     * Read the entry of a running instance, possibly without its bytes.
     * @return the entry, or {@code null} if the store has lost it
     */
    default CompletionStage<@Nullable StateCopy> check(StateClaim claim) {
        return open(claim).thenApply((entry) -> entry);
    }

    /**
     * Write a state, unless the stored state is at least as new.
     * @param version a version higher than any written under this claim
     * @return the current epoch and version, which match the request if the state was
     * written by this or an earlier attempt
     */
    CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes);

    /**
     * Write a state as {@link #save} does, but fail unless the backups have acknowledged
     * it and, for a durable child, the database has committed it.
     */
    default CompletionStage<Stamp> confirm(StateClaim claim, long version, byte[] bytes) {
        return save(claim, version, bytes);
    }

    /**
     * Delete the state of a stopped child, unless a claim with a higher epoch has opened
     * it.
     */
    CompletionStage<?> delete(ChildKey key, long epoch);

    /** The epoch and version of an entry. */
    record Stamp(long epoch, long version) {
    }

}
