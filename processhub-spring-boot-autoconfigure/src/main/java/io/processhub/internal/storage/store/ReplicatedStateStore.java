package io.processhub.internal.storage.store;

import java.time.Instant;

import io.processhub.ChildKey;

/** A store in the memory of several members, which can lose a part of its entries. */
public interface ReplicatedStateStore extends StateStore, StateQueries {

    /** The approximate size of an entry without its content. */
    int ENTRY_BYTES = 400;

    /**
     * Estimate the bytes that this member holds, including backups. This method blocks.
     */
    long measureLocalBytes();

    /**
     * Return whether this member has lost all in-memory copies of the part of the store
     * that holds a child.
     */
    boolean hasLostPartitionOf(ChildKey key);

    /**
     * Notify a listener whenever a part of the store that is not durable is lost.
     * @return ends the subscription
     */
    Runnable onPartitionLost(Runnable listener);

    /**
     * Remove this member's records of entities that were deleted, or have been empty,
     * since before a time. This method blocks.
     */
    void purgeDeletions(Instant before);

}
