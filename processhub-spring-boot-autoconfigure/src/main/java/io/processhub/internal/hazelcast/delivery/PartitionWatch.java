package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.processhub.internal.runtime.Cluster.Listener;

/** Notifies a listener while Hazelcast migrates partitions to nodes that have joined. */
final class PartitionWatch {

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(50);

    private static final Duration LONGEST = Duration.ofSeconds(30);

    /**
     * Two checks are needed, because the first may run before the master has planned the
     * migrations.
     */
    private static final int CALM_LOOKS = 2;

    private final HazelcastInstance hazelcast;

    private final Listener listener;

    private final AtomicLong latest = new AtomicLong();

    PartitionWatch(HazelcastInstance hazelcast, Listener listener) {
        this.hazelcast = hazelcast;
        this.listener = listener;
    }

    /** Report repartitioning, and watch for its end in the background. */
    void nodesCame() {
        long number = this.latest.incrementAndGet();
        this.listener.repartitioning(true);
        Thread.ofVirtual().name("processhub-partitions").start(() -> awaitCalm(number));
    }

    private void awaitCalm(long number) {
        try {
            long end = System.nanoTime() + LONGEST.toNanos();
            int calm = 0;
            while (calm < CALM_LOOKS && this.latest.get() == number && System.nanoTime() - end < 0) {
                Thread.sleep(BETWEEN_LOOKS);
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
