package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.OperationTimeoutException;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.PartitionLostListener;
import com.hazelcast.partition.PartitionService;
import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.hazelcast.bridge.MapOperations;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.storage.store.AlarmIndex;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.ReplicatedStateStore;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateQueue;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Executes the batches of a {@link StateQueue} on the state map, and waits for the
 * backups.
 */
final class StateMap implements EntityCatalog {

    private final HazelcastInstance hazelcast;

    private final String name;

    /** The members that are comparing their partitions with the backups. */
    private final Set<Member> repairing = ConcurrentHashMap.newKeySet();

    StateMap(HazelcastInstance hazelcast, String name) {
        this.hazelcast = hazelcast;
        this.name = name;
    }

    /**
     * Execute commands, at most one per child, with one operation per partition. Never
     * blocks or throws.
     * @return each command's response, by child
     */
    CompletionStage<Map<ChildKey, StateCopy>> apply(List<StateCommand> commands, boolean strict) {
        try {
            Map<ChildKey, StateCopy> states = Collections.synchronizedMap(new HashMap<>());
            return MapOperations
                .<StateCommand, StateKey, StateEntry>submitAll(this.hazelcast.getMap(this.name), commands, strict,
                        (command) -> new StateKey(command.key()), StateEntryProcessor::new,
                        (key, entry) -> states.put(key.child(), entry.copy()))
                .thenApply((done) -> states);
        }
        catch (RuntimeException | Error ex) {
            // Return the failure instead of throwing it, because the next batch is sent
            // only when the returned stage completes.
            return CompletableFuture.failedFuture(ex);
        }
    }

    /**
     * Check whether writes whose acknowledgment is overdue have reached all backups.
     * Blocks.
     * @return each write's response, or {@code null} unless all of them have
     */
    @Nullable Map<ChildKey, StateCopy> findInBackups(List<StateCommand> writes, Duration timeout) {
        long end = Time.after(timeout);
        try {
            IMap<StateKey, StateEntry> map = this.hazelcast.getMap(this.name);
            IdentityHashMap<StateCommand, List<CompletableFuture<Optional<StateEntry>>>> reads = new IdentityHashMap<>();
            writes.forEach((write) -> reads.put(write, MapOperations.readBackups(map, new StateKey(write.key()))));
            Map<ChildKey, StateCopy> responses = new HashMap<>();
            for (StateCommand write : writes) {
                for (CompletableFuture<Optional<StateEntry>> read : Objects.requireNonNull(reads.get(write))) {
                    StateEntry entry = read.get(end - Time.nanos(), TimeUnit.NANOSECONDS).orElse(null);
                    if (entry == null || !isResultOf(write, entry.copy())) {
                        return null;
                    }
                    responses.put(write.key(), entry.copy().responseTo(write, null));
                }
            }
            return (responses.size() == writes.size()) ? responses : null;
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            return null;
        }
        catch (ExecutionException | TimeoutException | RuntimeException ex) {
            // The caller reports that the write was not acknowledged.
            return null;
        }
    }

    private static boolean isResultOf(StateCommand write, StateCopy copy) {
        return write instanceof StateCommand.Save save && copy.startId() == save.state().startId()
                && copy.epoch() == save.state().epoch() && copy.version() == save.state().version()
                && Arrays.equals(copy.bytes(), save.state().bytes());
    }

    /**
     * Make the members that store the given states update their backups, in the
     * background. After one failed write, a backup ignores all further writes until it is
     * updated, which Hazelcast would do only every 30 s.
     */
    void repairBackups(List<ChildKey> children) {
        CompletableFuture.runAsync(() -> {
            PartitionService partitions = this.hazelcast.getPartitionService();
            children.stream()
                .map((child) -> partitions.getPartition(new StateKey(child)).getOwner())
                .filter(Objects::nonNull)
                .distinct()
                .forEach(this::repairBackupsOf);
        }, Thread::startVirtualThread);
    }

    private void repairBackupsOf(Member owner) {
        if (this.repairing.add(owner)) {
            try {
                // This check also starts the update of every backup that differs.
                this.hazelcast.getPartitionService().isMemberSafe(owner);
            }
            finally {
                this.repairing.remove(owner);
            }
        }
    }

    /** Read one entry. Blocks. */
    @Nullable StoredState get(ChildKey child) {
        StateEntry entry = this.hazelcast.<StateKey, StateEntry>getMap(this.name).get(new StateKey(child));
        return (entry != null) ? entry.state() : null;
    }

    @Override
    public @Nullable Listed find(ChildKey key) {
        StoredState stored = get(key);
        return (stored != null) ? Listed.of(key, stored.bytes()) : null;
    }

    @Override
    public List<Listed> list(Range range) {
        return listForExpiry(range, Long.MAX_VALUE);
    }

    @Override
    public List<Listed> listForExpiry(Range range, long writtenBefore) {
        IMap<StateKey, StateEntry> map = this.hazelcast.getMap(this.name);
        List<StateKey> keys = map.aggregate(new EntityScan(range, writtenBefore))
            .stream()
            .map((key) -> new StateKey(ChildKey.of(key)))
            .toList();
        Map<StateKey, StateEntry> entries = map.getAll(new HashSet<>(keys));
        return keys.stream()
            .map((key) -> Listed.of(key.child(), entries.containsKey(key) ? entries.get(key).state().bytes() : null))
            .toList();
    }

    @Override
    public Set<String> findTypes(Predicate<String> filter) {
        Set<String> types = ConcurrentHashMap.newKeySet();
        this.hazelcast.<StateKey, StateEntry>getMap(this.name).localKeySet(new LocalPredicate<>((key, entry) -> {
            if (EntityKeys.isEntity(key.child()) && entry.copy().hasContent()) {
                types.add(EntityKeys.type(key.child()));
            }
            return false;
        }));
        return types.stream().filter(filter).collect(Collectors.toSet());
    }

    AlarmIndex openAlarmIndex() {
        return new MapAlarmIndex(this.hazelcast, this.name);
    }

    /** Return the nodes that hold a child's entry and its backups. Never throws. */
    Set<UUID> holdersOf(ChildKey child) {
        try {
            return MemberNode.of(this.hazelcast)
                .holdersOf(partitionOf(child), this.hazelcast.getConfig().findMapConfig(this.name).getBackupCount());
        }
        catch (RuntimeException ex) {
            // The write fails too, and reports the cause.
            return Set.of();
        }
    }

    int partitionOf(ChildKey child) {
        return this.hazelcast.getPartitionService().getPartition(new StateKey(child)).getPartitionId();
    }

    /**
     * Report each partition whose owner and backups are all lost.
     * @return ends the subscription
     */
    Runnable onPartitionLost(IntConsumer listener) {
        int backups = this.hazelcast.getConfig().findMapConfig(this.name).getTotalBackupCount();
        PartitionService partitions = this.hazelcast.getPartitionService();
        UUID id = subscribe(partitions, (event) -> {
            if (event.getLostBackupCount() >= backups) {
                listener.accept(event.getPartitionId());
            }
        });
        // The removal waits for every member, which must not delay a shutdown.
        return () -> CompletableFuture.runAsync(() -> partitions.removePartitionLostListener(id),
                Thread::startVirtualThread);
    }

    /**
     * Hazelcast does not repeat a request that a closing connection has lost. That
     * happens to a member that starts at the address of one that has just crashed.
     */
    private static UUID subscribe(PartitionService partitions, PartitionLostListener listener) {
        try {
            return partitions.addPartitionLostListener(listener);
        }
        catch (OperationTimeoutException ex) {
            return partitions.addPartitionLostListener(listener);
        }
    }

    /**
     * Hazelcast does not measure entries that are stored as objects. A member has about
     * as many backups as it has entries of its own.
     */
    long measureLocalBytes() {
        LongAdder bytes = new LongAdder();
        this.hazelcast.<StateKey, StateEntry>getMap(this.name).localKeySet(new LocalPredicate<>((key, entry) -> {
            byte[] content = entry.copy().bytes();
            bytes.add(ReplicatedStateStore.ENTRY_BYTES + ((content != null) ? content.length : 0L));
            return false;
        }));
        return bytes.sum() * Math.min(
                this.hazelcast.getCluster().getMembers().stream().filter((member) -> !member.isLiteMember()).count(),
                1L + this.hazelcast.getConfig().findMapConfig(this.name).getTotalBackupCount());
    }

    /**
     * Find the local entries of entities that were deleted, or were left empty by a move
     * or crash, up to the given time. Blocks.
     */
    List<ChildKey> findDeletions(long before) {
        return this.hazelcast.<StateKey, StateEntry>getMap(this.name).localKeySet(new LocalPredicate<>((key, entry) -> {
            StateCopy copy = entry.copy();
            return !copy.hasContent() && EntityKeys.isEntity(key.child())
                    && Math.max(copy.lineage().origin(), copy.lineage().deletedAt()) <= before;
        })).stream().map(StateKey::child).toList();
    }

}
