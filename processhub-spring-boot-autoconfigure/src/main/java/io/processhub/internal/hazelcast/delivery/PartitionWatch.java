package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import com.hazelcast.core.HazelcastException;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.partition.MigrationListener;
import com.hazelcast.partition.MigrationState;
import com.hazelcast.partition.PartitionService;
import com.hazelcast.partition.ReplicaMigrationEvent;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.runtime.Cluster.Listener;
import io.processhub.internal.time.Backoff;
import io.processhub.internal.time.Time;
import org.slf4j.Logger;

/**
 * Notifies a listener when Hazelcast starts and finishes moving its data partitions to
 * members that have joined. It subscribes to Hazelcast's events only during that time,
 * because it would otherwise receive one for each partition during a takeover.
 */
final class PartitionWatch {

    private static final Logger log = EscapingLogger.of(PartitionWatch.class);

    /** A member can be listed before Hazelcast has begun to plan its migrations. */
    private static final Duration PLANNING_TIME = Duration.ofMillis(100);

    /**
     * When to check again without an event. Hazelcast sends none for an empty plan, and
     * sends the last one shortly before its migration queue is empty.
     */
    private static final Backoff RECHECK = Backoff.doubling(Duration.ofMillis(50), Duration.ofSeconds(2));

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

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
        Thread.ofVirtual().name("processhub-partitions").start(() -> watch(number));
    }

    private void watch(long number) {
        try {
            Thread.sleep(PLANNING_TIME);
            if (mustWait(number)) {
                listen(number);
            }
            else {
                reportEnd(number);
            }
        }
        catch (HazelcastInstanceNotActiveException ex) {
            // No partitions migrate after shutdown.
        }
        catch (HazelcastException ex) {
            log.debug("Failed to watch Hazelcast's migrations. Moves will begin after a timeout.", ex);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private void listen(long number) throws InterruptedException {
        long end = Time.after(MAX_WAIT);
        Semaphore finished = new Semaphore(0);
        PartitionService partitions = this.hazelcast.getPartitionService();
        UUID registration = partitions.addMigrationListener(new FinishListener(finished));
        try {
            int checks = 1;
            // An event needs confirmation: aborted plans and promotions also send it.
            while (mustWait(number) && !Time.hasPassed(end)) {
                boolean notified = finished.tryAcquire(RECHECK.delay(checks).toNanos(), TimeUnit.NANOSECONDS);
                checks = notified ? 1 : checks + 1;
            }
            reportEnd(number);
        }
        finally {
            partitions.removeMigrationListener(registration);
        }
    }

    private boolean mustWait(long number) {
        return this.latest.get() == number && MemberNode.of(this.hazelcast).isRepartitioning();
    }

    private void reportEnd(long number) {
        if (this.latest.get() == number) {
            this.listener.repartitioning(false);
        }
    }

    private record FinishListener(Semaphore finished) implements MigrationListener {

        @Override
        public void migrationFinished(MigrationState state) {
            this.finished.release();
        }

        @Override
        public void migrationStarted(MigrationState state) {
        }

        @Override
        public void replicaMigrationCompleted(ReplicaMigrationEvent event) {
        }

        @Override
        public void replicaMigrationFailed(ReplicaMigrationEvent event) {
        }

    }

}
