package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.processhub.internal.cluster.transport.Cluster.Listener;
import io.processhub.internal.support.time.Time;

/**
 * Notifies a listener when Hazelcast starts and finishes moving its data partitions to
 * members that have joined.
 * <p>
 * While partitions migrate, a poll costs at most one query to the master. Afterward, it
 * compares all backups and starts the repair of those that missed a write during their
 * migration. That is necessary but expensive, so the first successful poll is the last.
 */
final class PartitionWatch {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /** A member can be listed before Hazelcast has begun to plan its migrations. */
    private static final Duration PLANNING_TIME = Duration.ofMillis(100);

    private final HazelcastInstance hazelcast;

    private final Listener listener;

    private final AtomicLong latest = new AtomicLong();

    PartitionWatch(HazelcastInstance hazelcast, Listener listener) {
        this.hazelcast = hazelcast;
        this.listener = listener;
    }

    /** Report repartitioning, and watch for its end in the background. */
    void nodesJoined() {
        long number = this.latest.incrementAndGet();
        this.listener.repartitioning(true);
        Thread.ofVirtual().name("processhub-partitions").start(() -> awaitStable(number));
    }

    private void awaitStable(long number) {
        try {
            long end = Time.after(MAX_WAIT);
            Thread.sleep(PLANNING_TIME);
            while (this.latest.get() == number && !Time.hasPassed(end)
                    && !this.hazelcast.getPartitionService().isLocalMemberSafe()) {
                Thread.sleep(POLL_INTERVAL);
            }
            if (this.latest.get() == number) {
                this.listener.repartitioning(false);
            }
        }
        catch (HazelcastInstanceNotActiveException ex) {
            // No partitions migrate after shutdown.
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

}
