package io.processhub.internal.hazelcast.map;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.PartitionService;
import com.hazelcast.splitbrainprotection.SplitBrainProtectionException;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.hazelcast.bridge.MapOperations;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Compares the registry map with this member's view, its local copy of the registry. Only
 * the map entries that are stored on this member or on the given other members are
 * compared. A scan is used once, by one thread, and may block.
 */
final class RegistryScan {

    private static final Logger log = EscapingLogger.of(RegistryScan.class);

    /**
     * The first read of a bucket queries the database. Hazelcast has 16 threads for that,
     * and starts and stops need some of them.
     */
    private static final Size CONCURRENT_READS = Size.of("RegistryScan.CONCURRENT_READS", 12);

    private final RegistryView view;

    private final long expiredBefore;

    private final List<ChildRecord> newer = new ArrayList<>();

    private final List<ChildKey> behind = new ArrayList<>();

    private final List<ChildRecord> expired = new ArrayList<>();

    private boolean complete = true;

    RegistryScan(RegistryView view, long expiredBefore) {
        this.view = view;
        this.expiredBefore = expiredBefore;
    }

    CoordinatorInput.Scanned of(HazelcastInstance hazelcast, String mapName, Set<String> others) {
        PartitionService partitions = hazelcast.getPartitionService();
        Member self = hazelcast.getCluster().getLocalMember();
        Map<Integer, List<ChildRecord>> viewed = new HashMap<>();
        this.view.forEach((row) -> viewed.computeIfAbsent(ChildTable.bucketOf(row.key()), (bucket) -> new ArrayList<>())
            .add(row));
        IMap<Integer, RegistryBucket> map = hazelcast.getMap(mapName);
        Queue<Runnable> pending = new ArrayDeque<>();
        for (int number = 0; number < ChildTable.BUCKETS; number++) {
            Member owner = partitions.getPartition(number).getOwner();
            if (self.equals(owner) || owner != null && others.contains(owner.getUuid().toString())) {
                pending.add(request(map, number, viewed.getOrDefault(number, List.of())));
            }
            if (pending.size() == CONCURRENT_READS.get()) {
                pending.remove().run();
            }
        }
        pending.forEach(Runnable::run);
        return new CoordinatorInput.Scanned(this.newer, this.behind, this.expired, this.complete);
    }

    /**
     * Request a {@link RegistryBucket}, unless it matches the view, as it usually does.
     * @return awaits the response and compares it with the view
     */
    private Runnable request(IMap<Integer, RegistryBucket> map, int number, List<ChildRecord> viewed) {
        CompletableFuture<@Nullable RegistryBucket> response = MapOperations
            .<@Nullable RegistryBucket>submit(map, number, new ReadIfDifferent(RegistryView.digest(viewed)))
            .toCompletableFuture();
        return () -> {
            try {
                RegistryBucket different = await(response, map, number);
                if (different != null) {
                    compare(different, viewed);
                }
            }
            catch (StoreRefusal ex) {
                this.complete = false;
                log.debug("Failed to load registry bucket {}: {}", number, ex.getMessage());
            }
        };
    }

    private static @Nullable RegistryBucket await(CompletableFuture<@Nullable RegistryBucket> response,
            IMap<Integer, RegistryBucket> map, int number) {
        try {
            return response.join();
        }
        catch (CompletionException ex) {
            if (!(ex.getCause() instanceof SplitBrainProtectionException)) {
                throw (ex.getCause() instanceof StoreRefusal refusal) ? refusal : ex;
            }
            // Without quorum, Hazelcast rejects entry processors but allows plain reads,
            // so fetch the whole bucket.
            RegistryBucket bucket = map.get(number);
            return (bucket == null) ? new RegistryBucket() : bucket;
        }
    }

    private void compare(RegistryBucket bucket, List<ChildRecord> viewed) {
        bucket.rows().forEach(this::compareWithView);
        for (ChildRecord row : viewed) {
            ChildRecord mapped = bucket.row(row.key());
            if ((mapped == null) ? !row.isRemoved() : row.isNewerThan(mapped)) {
                this.behind.add(row.key());
            }
        }
    }

    /**
     * Report a record that is newer in the map than in the view, or a tombstone (the
     * record of a removed child) that has expired. If the view still has an older record
     * for the child, the tombstone is reported as newer, even if it has expired. The view
     * must learn of the removal before the tombstone is purged.
     */
    private void compareWithView(ChildRecord mapped) {
        boolean served = mapped.isSettled() && !Ending.isRetained(mapped.spec())
                && mapped.removedAt() < this.expiredBefore;
        ChildRecord known = this.view.get(mapped.key());
        if ((known == null) ? !served : mapped.isNewerThan(known)) {
            this.newer.add(mapped);
        }
        else if (served) {
            this.expired.add(mapped);
        }
    }

}
