package io.processhub.internal.hazelcast.bridge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.core.OperationTimeoutException;
import com.hazelcast.internal.util.ExceptionUtil;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.spi.exception.RetryableException;
import com.hazelcast.spi.exception.RetryableHazelcastException;
import com.hazelcast.spi.impl.NodeEngine;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import com.hazelcast.spi.impl.merge.AbstractMergeRunnable;
import com.hazelcast.spi.impl.operationservice.OperationFactory;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Backoff;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Sends a member's entries of the hubs' maps to the cluster that it has rejoined. Unlike
 * Hazelcast's loop, this one retains the entries after a failure and sends them again,
 * because they may be the only copies. Hazelcast runs one merge at a time.
 */
final class HubMapMerge implements Runnable {

    private static final Logger log = EscapingLogger.of(HubMapMerge.class);

    /**
     * Limits the retries, because a shutdown waits for the merge, and old entries must
     * not outlast the records of their deletion.
     */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Backoff BACKOFF = Backoff.doubling(Duration.ofMillis(200), Duration.ofSeconds(5));

    private final LogThrottle warnings = new LogThrottle(log);

    private final SequencedSet<MapPartition> pending = new LinkedHashSet<>();

    private final NodeEngine node;

    private final Consumer<RecordStore<?>> destroyer;

    private long deadline;

    /**
     * Whether the entries wait for another merge. Only then may the timer access them.
     */
    private boolean deferred;

    /**
     * One partition of one map.
     *
     * @param merge Hazelcast's task for the store. Only its steps are called, because
     * running it would destroy the store even after a failure.
     */
    record MapPartition(RecordStore<?> store, AbstractMergeRunnable<?, ?, ?, ?> merge) {

        private String map() {
            return this.store.getName();
        }

        private Object call(String method, Object... arguments) {
            return HazelcastInternals.invoke(AbstractMergeRunnable.class, this.merge, method, arguments);
        }

    }

    HubMapMerge(NodeEngine node, Consumer<RecordStore<?>> destroyer) {
        this.node = node;
        this.destroyer = destroyer;
    }

    /** Add the partitions of a new merge to those that the previous one has left. */
    synchronized void add(List<MapPartition> partitions) {
        this.deferred = false;
        discardIfExpired();
        this.pending.addAll(partitions);
    }

    @Override
    public void run() {
        sendPending();
        this.deadline = Time.after(TIMEOUT);
        try {
            for (int failures = 1; !this.pending.isEmpty() && this.node.isRunning(); failures++) {
                Thread.sleep(BACKOFF.delay(failures));
                if (isFrozen()) {
                    log.warn(
                            "The cluster was frozen during the merge of the maps {}. Their remaining entries are"
                                    + " lost unless another merge begins within {} s.",
                            pendingMaps(), TIMEOUT.toSeconds());
                    defer();
                    return;
                }
                sendPending();
                if (!isFrozen()) {
                    discardIfExpired();
                }
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void defer() {
        this.deferred = true;
        this.deadline = Time.after(TIMEOUT);
        Scheduler.SHARED.after(TIMEOUT, this::expireDeferred, this.node::isRunning);
    }

    private synchronized void expireDeferred() {
        if (this.deferred) {
            discardIfExpired();
        }
    }

    /**
     * Hazelcast freezes a cluster that is about to merge, which then assigns no
     * partitions. That merge cannot begin until this one has ended.
     */
    private boolean isFrozen() {
        return this.node.getClusterService().getClusterState() == ClusterState.FROZEN;
    }

    /** A failure can take a whole timeout, so each owner or map fails once per pass. */
    private void sendPending() {
        Set<Address> failedOwners = new HashSet<>();
        Set<String> failedMaps = new HashSet<>();
        for (MapPartition partition : List.copyOf(this.pending)) {
            if (failedMaps.contains(partition.map())) {
                continue;
            }
            Address owner = null;
            try {
                owner = this.node.getPartitionService().getPartitionOwnerOrWait(partition.store().getPartitionId());
                if (!failedOwners.contains(owner)) {
                    send(partition);
                    release(partition);
                }
            }
            catch (RuntimeException ex) {
                if (owner != null && !isTransient(ex) && !isFrozen()) {
                    failedMaps.add(partition.map());
                    discard(partition.map(), ex);
                    continue;
                }
                // A map that is loading throws exactly this class.
                if (owner == null || ex.getClass() == RetryableHazelcastException.class) {
                    failedMaps.add(partition.map());
                }
                else {
                    failedOwners.add(owner);
                }
                this.pending.addLast(partition);
                this.warnings.warn("", "Failed to merge map {} after a network partition; will retry: {}",
                        partition.map(), FailureText.withRoot(ex));
            }
        }
    }

    /** Hazelcast wraps checked exceptions, such as {@code MemberLeftException}. */
    private static boolean isTransient(RuntimeException failure) {
        return failure instanceof RetryableException || failure.getCause() instanceof RetryableException
                || failure instanceof OperationTimeoutException
                || failure instanceof HazelcastInstanceNotActiveException;
    }

    private void send(MapPartition partition) {
        List<Object> entries = new ArrayList<>();
        BiConsumer<Integer, Object> collector = (_, entry) -> entries.add(entry);
        partition.call("mergeStore", partition.store(), collector);
        Object policy = partition.call("getMergePolicy", partition.map());
        int batchSize = (Integer) partition.call("getBatchSize", partition.map());
        int[] ids = { partition.store().getPartitionId() };
        for (int first = 0; first < entries.size(); first += batchSize) {
            List<?>[] batch = { entries.subList(first, Math.min(first + batchSize, entries.size())) };
            OperationFactory factory = (OperationFactory) partition.call("createMergeOperationFactory", partition.map(),
                    policy, ids, batch);
            try {
                this.node.getOperationService().invokeOnPartitions(MapService.SERVICE_NAME, factory, ids);
            }
            catch (Exception ex) {
                throw ExceptionUtil.rethrow(ex);
            }
        }
    }

    private void discard(String map, RuntimeException failure) {
        log.error("Failed to merge map {} after a network partition. Discarding this member's remaining entries"
                + " of that map.", map, failure);
        this.pending.stream().filter((partition) -> partition.map().equals(map)).toList().forEach(this::release);
    }

    private void discardIfExpired() {
        if (!this.pending.isEmpty() && Time.hasPassed(this.deadline)) {
            log.error("Failed to merge the maps {} for {} s after a network partition. Discarding this member's"
                    + " remaining entries.", pendingMaps(), TIMEOUT.toSeconds());
            List.copyOf(this.pending).forEach(this::release);
        }
    }

    private List<String> pendingMaps() {
        return this.pending.stream().map(MapPartition::map).distinct().toList();
    }

    private void release(MapPartition partition) {
        this.pending.remove(partition);
        this.node.getOperationService().execute(new PartitionSpecificRunnable() {
            @Override
            public int getPartitionId() {
                return partition.store().getPartitionId();
            }

            @Override
            public void run() {
                HubMapMerge.this.destroyer.accept(partition.store());
            }
        });
        partition.merge().dispose();
    }

}
