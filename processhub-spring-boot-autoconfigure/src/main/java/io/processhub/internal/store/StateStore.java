package io.processhub.internal.store;

import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.runtime.StoredState;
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
     * Return whether this member has lost all in-memory copies of the part of the store
     * that holds a child.
     */
    default boolean hasLostPartitionOf(ChildKey key) {
        return false;
    }

    /**
     * Notify a listener whenever a part of the store that is not durable is lost.
     * @return ends the subscription
     */
    default Runnable onPartitionLost(Runnable listener) {
        return () -> {
        };
    }

    /**
     * Remove this member's records of entities that were deleted before a time. This
     * method blocks.
     */
    default void purgeDeletions(Instant before) {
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
     * Confirm a state together with other rows. Only a store with a {@link #row()}
     * retains those.
     */
    default CompletionStage<Stamp> confirm(StateClaim claim, long version, byte[] bytes, Attachments attachments) {
        return confirm(claim, version, bytes);
    }

    /**
     * Return the store for one instance of a child. Call this on the result of
     * {@link #forType}.
     * @param owned whether the child has a {@link io.processhub.State}
     */
    default StateStore forChild(ChildKey key, boolean owned) {
        return this;
    }

    /**
     * Return the row that the result of {@link #forChild} has opened, if it supports
     * transactions.
     */
    default @Nullable StateRow row() {
        return null;
    }

    /**
     * Return the database of this store, or {@code null} if it cannot support
     * transactions.
     */
    default @Nullable TransactionalStore database() {
        return null;
    }

    /** Record the lowest protocol version of the current members. */
    default void protocolChanged(int protocol) {
    }

    /** Delete everything that is stored for a stopped child. */
    default CompletionStage<?> deleteStopped(StateClaim last) {
        return delete(last.key(), last.epoch());
    }

    /**
     * Read a state for display, without opening it for a claim. This method blocks.
     * @return the state, or {@code null} if there is none
     */
    default @Nullable StoredState peek(ChildKey key) {
        return null;
    }

    /** Read several states as {@link #peek} does. */
    default Map<ChildKey, StoredState> peekAll(Collection<ChildKey> keys) {
        Map<ChildKey, StoredState> found = new HashMap<>();
        keys.forEach((key) -> found.compute(key, (_, _) -> peek(key)));
        return found;
    }

    /**
     * Return the catalog of this store's entities, or {@code null} if it cannot list
     * them.
     */
    default @Nullable EntityCatalog catalog() {
        return null;
    }

    /** Return the store for the types that are not durable. */
    default StateStore nonDurable() {
        return this;
    }

    /** Return the store for the children of a type. */
    default StateStore forType(String type) {
        return this;
    }

    /** Create an index of the entities' alarms, which the caller must close. */
    default AlarmIndex openAlarmIndex() {
        return (_) -> Collections.emptyIterator();
    }

    /** Return how this member's writes to durable storage are performing. */
    default WriteMonitor.Status durableWrites() {
        return WriteMonitor.Status.NONE;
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
