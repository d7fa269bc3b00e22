package io.processhub.runtime;

import java.util.Collection;
import java.util.List;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;

/**
 * Storage that preserves the registry when all members are down: the children that should
 * run and the epochs that may have been granted.
 * <p>
 * All members share the store and may use it concurrently. They write different records,
 * except during a network partition, in which an older record must never replace a newer
 * one. All methods block the calling thread, for a few seconds at most.
 * <p>
 * An implementation stores one record per child, and need not store its claims.
 * {@code io.processhub.durability.ChildRecordCodec} converts a record to text, and
 * {@code io.processhub.test.RegistryStoreContract} tests an implementation.
 */
public interface RegistryStore {

    /**
     * Load the records of one bucket of the registry.
     * @param bucket the number of the bucket
     * @return the records as they were saved; the hub ignores their claims, and the
     * versions of those that are not tombstones
     * @throws NotStoredException if the records cannot be read
     */
    List<ChildRecord> load(int bucket);

    /**
     * Atomically write and delete records of one bucket of the registry. If a stored
     * record {@linkplain #mayReplace may not be replaced}, change nothing and throw a
     * {@link NotStoredException}. Skip a record that {@linkplain #mayDelete may not be
     * deleted}.
     * <p>
     * If this method rejects an outdated record, the other starts, stops and updates in
     * that write also fail and must be repeated, because the hub cannot tell which record
     * was the cause.
     * @param bucket the number of the bucket
     * @param written the new versions of the records to write
     * @param forgotten the last versions of the records to delete
     * @throws NotStoredException if it is certain that nothing was changed; after any
     * other exception, the outcome is unknown
     */
    void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten);

    /**
     * Return the given children that were stopped or have completed, and have not been
     * started since.
     * @param keys the keys of the children to check
     * @return the keys of the stopped children
     * @throws NotStoredException if the records cannot be read
     */
    Set<ChildKey> stopped(Collection<ChildKey> keys);

    /**
     * Return whether a written record may replace the stored one. Within an epoch, only
     * the version of a tombstone counts, because the versions of a recovered record start
     * again from the beginning.
     * @param stored the stored record
     * @param written a record of the same child
     * @return {@code false} if the stored record is newer
     */
    static boolean mayReplace(ChildRecord stored, ChildRecord written) {
        return mayDelete(stored, written) || stored.epoch() == written.epoch() && !stored.isRemoved();
    }

    /**
     * Return whether a request to delete a record applies to the stored one.
     * @param stored the stored record
     * @param forgotten the last version of the record to delete
     * @return {@code false} if the stored record is newer
     */
    static boolean mayDelete(ChildRecord stored, ChildRecord forgotten) {
        return stored.epoch() < forgotten.epoch()
                || stored.epoch() == forgotten.epoch() && stored.version() <= forgotten.version();
    }

}
