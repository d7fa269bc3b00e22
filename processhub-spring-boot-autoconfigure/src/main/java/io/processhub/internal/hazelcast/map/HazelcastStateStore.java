package io.processhub.internal.hazelcast.map;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IndeterminateOperationStateException;
import io.processhub.ChildKey;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.storage.store.AlarmIndex;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.storage.store.ReplicatedStateStore;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateQueue;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateStore} that is backed by a Hazelcast map with one entry per child.
 * Commands for children that move at the same time are batched. Backups work as in
 * {@link HazelcastRegistryMap}.
 */
public final class HazelcastStateStore implements ReplicatedStateStore {

    /**
     * How long to wait for the response to a batch before sending the next batch anyway.
     * Hazelcast takes far too long to notice that a response was lost with its
     * connection.
     */
    private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(1);

    /** The write and the check of its backups each get half of the map's timeout. */
    private static final Duration BACKUP_TIMEOUT = HazelcastRegistryMap.DEFAULT_TIMEOUT.dividedBy(2);

    private final HazelcastInstance hazelcast;

    private final StateMap map;

    private final WriteWindow window = new WriteWindow(BATCH_TIMEOUT);

    private final Duration timeLimit;

    private final Supplier<Duration> roundTrip;

    /** Distinguishes this member from another one that holds the same epoch. */
    private final int opener = new SecureRandom().nextInt(1, Integer.MAX_VALUE);

    /**
     * The lost partitions, with the ID that this node had then. A node that merges into
     * the rest of the cluster gets a new ID, and finds the entries there.
     */
    private final Map<Integer, UUID> lostPartitions = new ConcurrentHashMap<>();

    /**
     * The queues of pending commands, by {@link RegistryBucket} number. All children of a
     * bucket are in one Hazelcast partition, unless the application has customized
     * partitioning.
     */
    private final Map<Integer, StateQueue<StateCommand, StateCopy>> queues = new ConcurrentHashMap<>();

    /**
     * Like {@link #queues}, but for writes that fail unless the backups acknowledge them.
     */
    private final Map<Integer, StateQueue<StateCommand, StateCopy>> strictQueues = new ConcurrentHashMap<>();

    /** Create an instance whose timeout grows with the network's current round trip. */
    public HazelcastStateStore(HazelcastInstance hazelcast, String hubId, Duration timeLimit,
            Supplier<Duration> roundTrip) {
        this.hazelcast = hazelcast;
        this.map = new StateMap(hazelcast, name(hubId));
        this.timeLimit = timeLimit;
        this.roundTrip = roundTrip;
    }

    /** Return the name of the map that holds the states of a hub's children. */
    public static String name(String hubId) {
        return "processhub." + hubId + ".states";
    }

    /**
     * Return the ID under which a durable hub stores the states of types that are not
     * durable. That map has no map store.
     */
    public static String nonDurableId(String hubId) {
        return hubId + ".non-durable";
    }

    @Override
    public CompletionStage<StateCopy> open(StateClaim claim) {
        return send(new StateCommand.Open(claim), false).thenApply(Objects::requireNonNull);
    }

    @Override
    public Lineage newLineage(boolean leased) {
        return new Lineage(this.hazelcast.getCluster().getClusterTime(), 0, this.opener,
                Objects.hashCode(MemberNode.of(this.hazelcast).clusterId()), leased);
    }

    @Override
    public CompletionStage<@Nullable StateCopy> check(StateClaim claim) {
        return send(StateCommand.Forget.check(claim.key()), false);
    }

    @Override
    public boolean hasLostPartitionOf(ChildKey key) {
        return !this.lostPartitions.isEmpty() && nodeId().equals(this.lostPartitions.get(this.map.partitionOf(key)));
    }

    private UUID nodeId() {
        return this.hazelcast.getCluster().getLocalMember().getUuid();
    }

    @Override
    public Runnable onPartitionLost(Runnable listener) {
        return this.map.onPartitionLost((partition) -> {
            this.lostPartitions.put(partition, nodeId());
            listener.run();
        });
    }

    @Override
    public long measureLocalBytes() {
        return this.map.measureLocalBytes();
    }

    @Override
    public void purgeDeletions(Instant before) {
        for (ChildKey key : this.map.findDeletions(before.toEpochMilli())) {
            StoredState entry = peek(key);
            if (entry != null && !StateCopy.of(entry).hasContent()) {
                send(new StateCommand.Forget(key, entry.epoch(), before.toEpochMilli()), false).join();
            }
        }
    }

    @Override
    public CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        return save(claim, version, bytes, false);
    }

    @Override
    public CompletionStage<Stamp> confirm(StateClaim claim, long version, byte[] bytes) {
        return save(claim, version, bytes, true);
    }

    @Override
    public @Nullable StoredState peek(ChildKey key) {
        return this.map.get(key);
    }

    @Override
    public EntityCatalog catalog() {
        return this.map;
    }

    @Override
    public AlarmIndex openAlarmIndex() {
        return this.map.openAlarmIndex();
    }

    private CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes, boolean strict) {
        return send(new StateCommand.Save(claim, version, bytes), strict).thenApply((after) -> {
            StateCopy there = Objects.requireNonNull(after);
            return new Stamp(there.epoch(), there.version());
        });
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return send(new StateCommand.Forget(key, epoch), false);
    }

    private CompletableFuture<@Nullable StateCopy> send(StateCommand command, boolean strict) {
        StateQueue<StateCommand, StateCopy> queue = (strict ? this.strictQueues : this.queues).computeIfAbsent(
                ChildTable.bucketOf(command.key()),
                (_) -> new StateQueue<>(BATCH_TIMEOUT, (batch) -> apply(batch, strict)));
        return queue.send(command);
    }

    /** Execute a batch, with one timeout for all its commands. */
    private CompletionStage<Map<ChildKey, StateCopy>> apply(List<StateCommand> commands, boolean strict) {
        TimedResponse<Map<ChildKey, StateCopy>> answer = new TimedResponse<>("state map", this.timeLimit,
                this.roundTrip);
        // Send from a short-lived thread instead of the child's thread. Hazelcast keeps 8
        // KB buffers for each thread that serializes, until that thread ends.
        Thread.startVirtualThread(() -> {
            this.window.enter(commands.stream().mapToInt(StateCommand::size).sum(),
                    () -> this.map.holdersOf(commands.getFirst().key()), answer);
            submit(commands, strict, answer);
        });
        return answer;
    }

    private void submit(List<StateCommand> commands, boolean strict,
            CompletableFuture<Map<ChildKey, StateCopy>> answer) {
        if (answer.isDone()) {
            return;
        }
        this.map.apply(commands, strict).whenComplete((states, failure) -> {
            if (failure == null) {
                answer.complete(states);
            }
            else if (FailureText.findCause(failure, IndeterminateOperationStateException.class) != null) {
                Thread.startVirtualThread(() -> checkBackups(commands, answer));
            }
            else if (!strict && RejectedWriteRetry.isMigrating(failure)) {
                // A strict write is repeated by its writer, under a new version.
                RejectedWriteRetry.SOON.execute(() -> submit(commands, false, answer));
            }
            else {
                answer.completeExceptionally(failure);
            }
        });
    }

    /**
     * Hazelcast waits only briefly for an acknowledgment, so on a slow network ask the
     * backups whether the writes have arrived. If not, repair them. The writer then
     * retries under a new version, because the same one would change nothing in the map
     * and so succeed without reaching the backup.
     */
    private void checkBackups(List<StateCommand> commands, CompletableFuture<Map<ChildKey, StateCopy>> answer) {
        Map<ChildKey, StateCopy> found = this.map.findInBackups(commands, BACKUP_TIMEOUT);
        if (found != null) {
            answer.complete(found);
        }
        else {
            this.map.repairBackups(commands.stream().map(StateCommand::key).toList());
            answer.completeExceptionally(new TimeoutException("the backup member did not acknowledge the write, or"
                    + " takes longer than " + BACKUP_TIMEOUT.toSeconds() + " s to respond"));
        }
    }

}
