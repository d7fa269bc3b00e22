package io.processhub.internal.hazelcast.bridge;

import java.time.Duration;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.impl.MigrationManager;
import com.hazelcast.partition.MigrationListener;
import com.hazelcast.partition.MigrationState;
import com.hazelcast.partition.ReplicaMigrationEvent;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;

/**
 * Shortens the pause of three seconds that Hazelcast's master makes after a failed
 * migration. The partitions that were migrating at that time stay unavailable during the
 * pause, which delays a takeover. The usual cause has passed by then: a member had not
 * received the new partition table yet. Failures that persist keep the full pause.
 */
final class MigrationRetry implements MigrationListener {

    /** Ends just before the 250 ms for which Hazelcast's migration thread sleeps. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** How long the pause is shortened in a series of failures. */
    private static final Duration SHORTENED_FOR = Duration.ofSeconds(1);

    /** The time without a failure that ends a series. It exceeds Hazelcast's pause. */
    private static final Duration QUIET_TIME = Duration.ofSeconds(8);

    private final MigrationManager migrations;

    private long seriesEnd = Time.nanos();

    private long shortenedUntil;

    private MigrationRetry(MigrationManager migrations) {
        this.migrations = migrations;
    }

    static void addTo(Node node) {
        node.partitionService
            .addLocalMigrationListener(new MigrationRetry(node.partitionService.getMigrationManager()));
    }

    @Override
    public synchronized void replicaMigrationFailed(ReplicaMigrationEvent event) {
        if (Time.hasPassed(this.seriesEnd)) {
            this.shortenedUntil = Time.after(SHORTENED_FOR);
        }
        this.seriesEnd = Time.after(QUIET_TIME);
        if (!Time.hasPassed(this.shortenedUntil)) {
            Scheduler.WATCHDOG.after(PAUSE, this.migrations::resumeMigration);
        }
    }

    @Override
    public void replicaMigrationCompleted(ReplicaMigrationEvent event) {
    }

    @Override
    public void migrationStarted(MigrationState state) {
    }

    @Override
    public void migrationFinished(MigrationState state) {
    }

}
