package io.processhub.runtime;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * Storage for the durable entities of one hub, shared by all its members. The hub
 * performs the fencing; a store only has to update each entry atomically. Methods are
 * called concurrently, on virtual threads, and should fail rather than block for more
 * than a few seconds. {@code io.processhub.test.EntityStoreContract} tests an
 * implementation.
 */
public interface EntityStore {

    /**
     * Read, change and write the entries of several entities, preferably in one
     * transaction. No other update of an entry, on any member, may take effect between
     * its read and its write. When this method returns, all changes must survive a crash.
     * @param keys the entities
     * @param change receives a key and its entry, or {@code null} if it has none. Returns
     * the entry to store, the same instance if nothing changes, or {@code null} to delete
     * it. It may be applied again after a conflict; the last result counts.
     * @throws RuntimeException if the update fails; any of the changes may have been made
     */
    void update(Set<ChildKey> keys, BiFunction<ChildKey, @Nullable Entry, @Nullable Entry> change);

    /**
     * Return one page of the entities whose alarm is due.
     * @param now the latest alarm time to include
     * @param after the last key of the previous page, or {@code null} for the first page
     * @param limit the maximum number of keys
     * @return the keys, in an order that is the same for every call
     * @throws RuntimeException if the query fails
     */
    List<ChildKey> findDue(Instant now, @Nullable ChildKey after, int limit);

    /**
     * What is stored for one entity.
     *
     * @param epoch the epoch of the entity's latest activation
     * @param version identifies the latest write; may use all 63 bits and need not grow
     * from one epoch to the next
     * @param content the serialized state, or {@code null} if none has been written
     * @param alarm the time of the alarm, in whole milliseconds, or {@code null} if none
     * is set
     */
    record Entry(long epoch, long version, byte @Nullable [] content, @Nullable Instant alarm) {
    }

}
