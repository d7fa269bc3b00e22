package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.processhub.internal.runtime.Cluster.Listener;
import io.processhub.internal.time.Time;

/**
 * Notifies a listener when Hazelcast starts and finishes moving its data partitions to
 * members that have joined.
 */
final class PartitionWatch {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /**
     * How many consecutive polls must find no migration in progress. One is not enough,
     * because it may run before Hazelcast has planned the migrations.
     */
    private static final int STABLE_POLLS = 2;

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
            int calm = 0;
            while (calm < STABLE_POLLS && this.latest.get() == number && !Time.hasPassed(end)) {
                Thread.sleep(POLL_INTERVAL);
                calm = this.hazelcast.getPartitionService().isLocalMemberSafe() ? calm + 1 : 0;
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
