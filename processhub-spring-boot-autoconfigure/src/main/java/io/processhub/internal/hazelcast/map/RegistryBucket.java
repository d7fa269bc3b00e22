package io.processhub.internal.hazelcast.map;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * One value of the registry map, which holds the records of many children. Each child
 * belongs to one of a fixed number of buckets, depending on its key.
 * <p>
 * Grouping the records allows a batch to be written with single-entry operations, for
 * which Hazelcast waits for the backups. A multi-entry operation would be acknowledged
 * before its backups exist. A bucket is never modified once it is in the map, so any
 * thread may read it.
 */
public final class RegistryBucket extends WireObject<RegistryBucket.Content> {

    /** The serialized form, whose records are sorted by key. */
    record Content(List<ChildRecord> rows) {
    }

    private final @Nullable BucketChange change;

    private final boolean merged;

    public RegistryBucket() {
        this(List.of(), null, false);
    }

    private RegistryBucket(List<ChildRecord> rows, @Nullable BucketChange change, boolean merged) {
        super(WireType.BUCKET, new Content(rows));
        this.change = change;
        this.merged = merged;
    }

    /** Create a bucket from records that were loaded from the durable store. */
    static RegistryBucket stored(List<ChildRecord> rows) {
        return new RegistryBucket(rows.stream().sorted(Comparator.comparing(ChildRecord::key)).toList(),
                BucketChange.NONE, false);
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
        return Collections.unmodifiableList(content().rows());
    }

    @Nullable ChildRecord row(ChildKey key) {
        int place = indexOf(key, 0);
        return (place < 0) ? null : content().rows().get(place);
    }

    /**
     * Find the index of a key, starting at index {@code first}. The result has the same
     * meaning as that of {@link Collections#binarySearch(List, Object)}.
     */
    private int indexOf(ChildKey key, int first) {
        List<ChildRecord> rows = content().rows();
        int low = first;
        int high = rows.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = rows.get(middle).key().compareTo(key);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            }
            else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /**
     * Return a copy with the given changes, in which {@code null} removes a record.
     * Unchanged ranges are copied in bulk, because a typical change affects few of many
     * records.
     */
    RegistryBucket with(SortedMap<ChildKey, @Nullable ChildRecord> changes) {
        List<ChildRecord> rows = content().rows();
        BucketChange difference = new BucketChange();
        List<ChildRecord> result = new ArrayList<>(rows.size() + changes.size());
        int next = 0;
        for (Map.Entry<ChildKey, @Nullable ChildRecord> change : changes.entrySet()) {
            int place = indexOf(change.getKey(), next);
            ChildRecord after = change.getValue();
            difference.add((place < 0) ? null : rows.get(place), after);
            int end = (place < 0) ? -place - 1 : place;
            result.addAll(rows.subList(next, end));
            next = (place < 0) ? end : end + 1;
            if (after != null) {
                result.add(after);
            }
        }
        result.addAll(rows.subList(next, rows.size()));
        return new RegistryBucket(result, difference, false);
    }

    /**
     * Return a bucket with the records of this bucket and the other one. If both have a
     * record for a child, the newer of the two records is used. Its spec is taken from
     * whichever record has the more recently changed spec.
     */
    public RegistryBucket mergedWith(RegistryBucket other) {
        SortedMap<ChildKey, @Nullable ChildRecord> newer = new TreeMap<>();
        for (ChildRecord row : other.rows()) {
            ChildRecord mine = row(row.key());
            ChildRecord merged = (mine == null) ? row
                    : row.isNewerThan(mine) ? row.withLaterSpecOf(mine) : mine.withLaterSpecOf(row);
            if (merged != mine) {
                newer.put(row.key(), merged);
            }
        }
        RegistryBucket result = with(newer);
        return new RegistryBucket(result.content().rows(), result.change, true);
    }

    /**
     * Return these records as the result of a merge with a side that lacks the bucket.
     */
    public RegistryBucket asMerged() {
        return new RegistryBucket(content().rows(), null, true);
    }

    /** Return whether a merge on this member has produced this bucket. */
    boolean isMerged() {
        return this.merged;
    }

}
