package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.runtime.ChildTable;
import org.jspecify.annotations.Nullable;

/**
 * One value of the registry map, which holds the records of many children. Each child
 * belongs to one of {@value #COUNT} buckets, depending on its key.
 * <p>
 * Grouping the records allows a batch to be written with single-entry operations, for
 * which Hazelcast waits for the backups. A multi-entry operation would be acknowledged
 * before its backups exist. A bucket is never modified once it is in the map, so any
 * thread may read it.
 */
public final class RegistryBucket implements WireSerializable {

    /** The number of buckets. This is part of the wire format. */
    static final int COUNT = ChildTable.BUCKETS;

    private record Content(List<ChildRecord> rows) {
    }

    private static final ChildRecord[] NONE = {};

    /** The registry records, sorted by key. */
    private ChildRecord[] rows = NONE;

    private @Nullable BucketChange change;

    private boolean merged;

    /** Return the number of the bucket for a key. */
    static int of(ChildKey key) {
        return ChildTable.bucketOf(key);
    }

    /** Create a bucket from records that were loaded from the durable store. */
    static RegistryBucket stored(List<ChildRecord> rows) {
        RegistryBucket bucket = new RegistryBucket();
        bucket.rows = rows.stream().sorted(Comparator.comparing(ChildRecord::key)).toArray(ChildRecord[]::new);
        bucket.change = BucketChange.NONE;
        return bucket;
    }

    /**
     * Return how this bucket differs from the previous version, from which it was
     * derived. The difference must be persisted before this bucket replaces that version.
     * Returns {@code null} if the difference is unknown, for example after
     * deserialization.
     */
    @Nullable BucketChange change() {
        return this.change;
    }

    /** Return all records, sorted by key. */
    List<ChildRecord> rows() {
        return List.of(this.rows);
    }

    @Nullable ChildRecord row(ChildKey key) {
        int place = place(key, 0);
        return (place < 0) ? null : this.rows[place];
    }

    /**
     * Find the index of a key, starting at index {@code first}. The result has the same
     * meaning as that of {@link Arrays#binarySearch(Object[], Object)}.
     */
    private int place(ChildKey key, int first) {
        int low = first;
        int high = this.rows.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = this.rows[middle].key().compareTo(key);
            if (order == 0) {
                return middle;
            }
            low = (order < 0) ? middle + 1 : low;
            high = (order < 0) ? high : middle - 1;
        }
        return -low - 1;
    }

    /**
     * Return a copy with the given changes, in which {@code null} removes a record.
     * Unchanged ranges are copied in bulk, because a typical change affects few of many
     * records.
     */
    RegistryBucket with(SortedMap<ChildKey, @Nullable ChildRecord> changes) {
        BucketChange difference = new BucketChange();
        ChildRecord[] merged = new ChildRecord[this.rows.length + changes.size()];
        int size = 0;
        int next = 0;
        for (Map.Entry<ChildKey, @Nullable ChildRecord> change : changes.entrySet()) {
            int place = place(change.getKey(), next);
            difference.add((place < 0) ? null : this.rows[place], change.getValue());
            int end = (place < 0) ? -place - 1 : place;
            System.arraycopy(this.rows, next, merged, size, end - next);
            size += end - next;
            next = (place < 0) ? end : end + 1;
            if (change.getValue() != null) {
                merged[size++] = change.getValue();
            }
        }
        System.arraycopy(this.rows, next, merged, size, this.rows.length - next);
        RegistryBucket bucket = new RegistryBucket();
        bucket.rows = Arrays.copyOf(merged, size + this.rows.length - next);
        bucket.change = difference;
        return bucket;
    }

    /**
     * Return a bucket with the records of this bucket and the other one. If both have a
     * record for a child, the newer of the two records is used. Its spec is taken from
     * whichever record has the more recently changed spec.
     */
    public RegistryBucket mergedWith(RegistryBucket other) {
        SortedMap<ChildKey, @Nullable ChildRecord> newer = new TreeMap<>();
        for (ChildRecord row : other.rows) {
            ChildRecord mine = row(row.key());
            ChildRecord merged = (mine == null) ? row
                    : row.isNewerThan(mine) ? row.withLaterSpecOf(mine) : mine.withLaterSpecOf(row);
            if (merged != mine) {
                newer.put(row.key(), merged);
            }
        }
        RegistryBucket result = with(newer);
        return result.asMerged(result.change);
    }

    /**
     * Return these records as the result of a merge with a side that lacks the bucket.
     */
    public RegistryBucket asMerged() {
        return asMerged(null);
    }

    private RegistryBucket asMerged(@Nullable BucketChange difference) {
        RegistryBucket bucket = new RegistryBucket();
        bucket.rows = this.rows;
        bucket.change = difference;
        bucket.merged = true;
        return bucket;
    }

    /** Return whether a merge on this member has produced this bucket. */
    boolean isMerged() {
        return this.merged;
    }

    @Override
    public int getClassId() {
        return WireType.BUCKET.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, new Content(rows()));
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        this.rows = Wire.read(in, Content.class).rows().toArray(NONE);
    }

}
