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
 */
public interface RegistryStore {

    /**
     * Load the records of one bucket of the registry.
     * @param bucket the number of the bucket
     * @return the recovered records, which have no claims
     * @throws NotStoredException if the records cannot be read
     */
    List<ChildRecord> load(int bucket);

    /**
     * Atomically write and delete records of one bucket of the registry.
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

}
