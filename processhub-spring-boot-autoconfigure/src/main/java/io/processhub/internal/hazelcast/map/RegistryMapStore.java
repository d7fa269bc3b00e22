package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.hazelcast.map.MapStore;
import io.processhub.ChildRecord;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.cluster.records.OutdatedRecordsException;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A write-through map store for the registry. A change is persisted before it is applied,
 * so an acknowledged change is durable and a rejected change has no effect. Only changes
 * that matter after a restart of all members are written, so a takeover does not depend
 * on the database.
 * <p>
 * There is no bulk load at startup. Each member that holds a {@link RegistryBucket} or
 * its backup loads it once, on first access. The methods run on Hazelcast's threads and
 * block them while waiting for the database.
 */
public final class RegistryMapStore implements MapStore<Integer, RegistryBucket> {

    /**
     * Longer than a scan takes to request all buckets, and short enough to be current.
     */
    private static final Duration READ_AHEAD_VALIDITY = Duration.ofSeconds(2);

    private static final Logger log = EscapingLogger.of(RegistryMapStore.class);

    private final RegistryStore store;

    /** The buckets that the first load has read too. Each serves one load. */
    private final Map<Integer, List<ChildRecord>> readAhead = new ConcurrentHashMap<>();

    private boolean hasReadAhead;

    private volatile long readAheadUntil;

    private final MergeWrites mergeWrites = new MergeWrites();

    public RegistryMapStore(RegistryStore store) {
        this.store = store;
    }

    @Override
    public RegistryBucket load(Integer bucket) {
        try {
            return RegistryBucket.stored(read(bucket).stream()
                .map((row) -> DurableRecords.recovered(row.spec(), row.epoch(), row.version(), row.startId(),
                        row.removedAt(), row.revision()))
                .toList());
        }
        catch (NotStoredException ex) {
            throw new StoreRefusal(String.valueOf(ex.getMessage()));
        }
    }

    private List<ChildRecord> read(int bucket) {
        readAheadOnce();
        List<ChildRecord> known = this.readAhead.remove(bucket);
        return (known != null && !Time.hasPassed(this.readAheadUntil)) ? known : this.store.load(bucket);
    }

    /**
     * A new cluster needs all buckets. On a slow database, its first starts would time
     * out behind their queries.
     */
    private synchronized void readAheadOnce() {
        if (!this.hasReadAhead && this.store instanceof ChildTable table) {
            this.hasReadAhead = true;
            Set<Integer> all = IntStream.range(0, ChildTable.BUCKETS).boxed().collect(Collectors.toSet());
            try {
                Map<Integer, List<ChildRecord>> rows = table.load(all)
                    .stream()
                    .collect(Collectors.groupingBy((row) -> ChildTable.bucketOf(row.key())));
                this.readAheadUntil = Time.after(READ_AHEAD_VALIDITY);
                all.forEach((bucket) -> this.readAhead.put(bucket, rows.getOrDefault(bucket, List.of())));
                Scheduler.SHARED.after(READ_AHEAD_VALIDITY, this.readAhead::clear);
            }
            catch (RuntimeException ex) {
                log.debug("Failed to load all registry buckets at once; loading them separately.", ex);
            }
        }
    }

    @Override
    public Map<Integer, RegistryBucket> loadAll(Collection<Integer> buckets) {
        Map<Integer, RegistryBucket> loaded = new HashMap<>();
        buckets.forEach((bucket) -> loaded.put(bucket, load(bucket)));
        return loaded;
    }

    /** Return {@code null}, because buckets are loaded on demand. */
    @Override
    public @Nullable Iterable<Integer> loadAllKeys() {
        return null;
    }

    @Override
    public void store(Integer number, RegistryBucket bucket) {
        if (!bucket.isMerged()) {
            write(number, changeOf(number, bucket));
        }
        else if (this.store instanceof ChildTable table) {
            // The table has the changes of both sides, and would reject an outdated
            // record.
            table.suspectBuckets().add(number);
        }
        else {
            this.mergeWrites.attempt(() -> write(number, changeOf(number, bucket)));
        }
    }

    private BucketChange changeOf(int number, RegistryBucket bucket) {
        BucketChange change = bucket.change();
        return (change != null) ? change : BucketChange.between(load(number), bucket);
    }

    private void write(int bucket, BucketChange change) {
        if (change.isEmpty()) {
            return;
        }
        this.readAhead.remove(bucket);
        try {
            if (this.store instanceof ChildTable table) {
                table.save(bucket, change.written(), change.deleted(), change.replaced());
            }
            else {
                this.store.save(bucket, change.written(), change.deleted());
            }
        }
        catch (NotStoredException ex) {
            throw new StoreRefusal(String.valueOf(ex.getMessage()),
                    (ex.getCause() instanceof OutdatedRecordsException outdated) ? outdated.keys() : List.of());
        }
    }

    @Override
    public void storeAll(Map<Integer, RegistryBucket> buckets) {
        buckets.forEach(this::store);
    }

    @Override
    public void delete(Integer bucket) {
        write(bucket, BucketChange.between(load(bucket), RegistryBucket.stored(List.of())));
    }

    @Override
    public void deleteAll(Collection<Integer> buckets) {
        buckets.forEach(this::delete);
    }

}
