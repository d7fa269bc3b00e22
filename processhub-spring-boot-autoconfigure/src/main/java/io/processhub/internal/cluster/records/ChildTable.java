package io.processhub.internal.cluster.records;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.runtime.RegistryStore;

/**
 * A registry store that admits only one start of each child. Methods block, and are
 * called concurrently.
 */
public interface ChildTable extends RegistryStore {

    /**
     * The number of buckets. This is part of the wire format and of the stored format.
     */
    int BUCKETS = 128;

    static int bucketOf(ChildKey key) {
        return RegistryView.bucket(key) * BUCKETS / RegistryView.BUCKETS;
    }

    /**
     * Save records by the rule of
     * {@link io.processhub.internal.core.protocol.StartFencing}.
     * @param before the records that the written ones replace in the writer's memory
     */
    void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten, Map<ChildKey, ChildRecord> before);

    Map<ChildKey, ChildRecord> find(List<ChildKey> keys);

    /** Load several buckets with one query. */
    List<ChildRecord> load(Set<Integer> buckets);

    /**
     * Return the modifiable, thread-safe set of buckets in which this member may disagree
     * with the table.
     */
    Set<Integer> suspectBuckets();

}
