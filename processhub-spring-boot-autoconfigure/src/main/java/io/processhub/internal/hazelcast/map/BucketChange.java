package io.processhub.internal.hazelcast.map;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.protocol.DurableRecords;
import org.jspecify.annotations.Nullable;

/**
 * The registry records to write to the database or delete from it when a
 * {@link RegistryBucket} is replaced with a new version.
 */
final class BucketChange {

    static final BucketChange NONE = new BucketChange();

    private final List<ChildRecord> written = new ArrayList<>(1);

    /** The previous versions of the written records. */
    private final Map<ChildKey, ChildRecord> replaced = new HashMap<>(0);

    /** The deleted records, with their last values. */
    private final List<ChildRecord> deleted = new ArrayList<>(0);

    List<ChildRecord> written() {
        return this.written;
    }

    Map<ChildKey, ChildRecord> replaced() {
        return this.replaced;
    }

    List<ChildRecord> deleted() {
        return this.deleted;
    }

    /**
     * Compute the change by comparing two versions of a bucket. Use this if
     * {@link RegistryBucket#change} does not know the change.
     */
    static BucketChange between(RegistryBucket before, RegistryBucket after) {
        Map<ChildKey, ChildRecord> old = new HashMap<>();
        before.rows().forEach((row) -> old.put(row.key(), row));
        BucketChange change = new BucketChange();
        after.rows().forEach((row) -> change.add(old.remove(row.key()), row));
        old.values().forEach((row) -> change.add(row, null));
        return change;
    }

    /** Record a change. {@code null} means that the record does not exist. */
    void add(@Nullable ChildRecord before, @Nullable ChildRecord after) {
        ChildRecord stored = (before != null && DurableRecords.isDurable(before)) ? before : null;
        if (after == null || !DurableRecords.isDurable(after)) {
            if (stored != null) {
                this.deleted.add(stored);
            }
        }
        else if (DurableRecords.mustPersist(stored, after)) {
            this.written.add(after);
            this.replaced.compute(after.key(), (_, _) -> stored);
        }
    }

    boolean isEmpty() {
        return this.written.isEmpty() && this.deleted.isEmpty();
    }

}
