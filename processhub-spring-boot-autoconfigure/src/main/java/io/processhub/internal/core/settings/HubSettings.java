package io.processhub.internal.core.settings;

import java.time.Duration;

import io.processhub.DistributionStrategy;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.RestartPolicy;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.Values;

/**
 * The settings that a hub runs with. They must be the same on every member. Inject this
 * bean to read the configured strategies.
 *
 * @param hubId the ID of the hub
 * @param distribution the strategy that selects the owners of a child
 * @param redundancy the strategy that determines the number and roles of a child's
 * replicas
 * @param migration the strategy that moves children between members
 * @param synchronization the strategy that propagates registry changes
 * @param partitionTolerance the strategy that determines how many members must be
 * connected to run children
 * @param lease the lease settings, which apply under a quorum strategy
 * @param restart the restart policy for children whose spec does not specify one
 * @param helloInterval the interval at which this member announces itself to the others
 * @param retryDelay the delay before a failed operation is retried
 * @param tombstoneRetention how long the records of stopped children are retained. They
 * are retained 144 times as long while a member is missing, because that member could
 * otherwise return and restart those children
 * @param recovery the settings for restoring children from the durable store
 * @param shared the settings that members exchange and compare
 * @param crashWindow how soon after taking over a child a member must be lost for that
 * child to be suspected of crashing it; zero disables the quarantine of such children
 */
public record HubSettings(String hubId, DistributionStrategy distribution, RedundancyStrategy redundancy,
        MigrationStrategy migration, SynchronizationStrategy synchronization,
        PartitionToleranceStrategy partitionTolerance, LeaseSettings lease, RestartPolicy restart,
        Duration helloInterval, Duration retryDelay, Duration tombstoneRetention, RecoverySettings recovery,
        SharedSettings shared, Duration crashWindow) {

    /** The default {@link #helloInterval()}. */
    public static final Duration HELLO_INTERVAL = Duration.ofSeconds(10);

    /** The default {@link #retryDelay()}. */
    public static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** The default {@link #tombstoneRetention()}. */
    public static final Duration TOMBSTONE_RETENTION = Duration.ofMinutes(10);

    /** The default {@link #crashWindow()}. */
    public static final Duration CRASH_WINDOW = Duration.ofMinutes(1);

    /**
     * Create settings with all components.
     * @throws IllegalArgumentException if an interval, the retry delay or a non-zero
     * crash window is not positive or exceeds 365 days
     */
    public HubSettings {
        if (!crashWindow.isZero()) {
            Values.requirePositive("crash-window", crashWindow);
        }
        Values.requirePositive("sync-interval", synchronization.syncInterval());
        Values.requirePositive("interval", synchronization.interval());
        Values.requirePositive("hello-interval", helloInterval);
        Values.requirePositive("retry-delay", retryDelay);
    }

    /**
     * Create settings with the default timing and recovery settings.
     * @param hubId the ID of the hub
     * @param distribution the distribution strategy
     * @param redundancy the redundancy strategy
     * @param migration the migration strategy
     * @param synchronization the synchronization strategy
     * @param partitionTolerance the partition tolerance strategy
     * @param lease the lease settings
     * @param restart the default restart policy
     */
    public HubSettings(String hubId, DistributionStrategy distribution, RedundancyStrategy redundancy,
            MigrationStrategy migration, SynchronizationStrategy synchronization,
            PartitionToleranceStrategy partitionTolerance, LeaseSettings lease, RestartPolicy restart) {
        this(hubId, distribution, redundancy, migration, synchronization, partitionTolerance, lease, restart,
                HELLO_INTERVAL, RETRY_DELAY, TOMBSTONE_RETENTION, RecoverySettings.DEFAULT, SharedSettings.NONE,
                CRASH_WINDOW);
    }

    /**
     * Return a copy with different recovery settings.
     * @param recovery the settings for restoring durable children
     * @return the new settings
     */
    public HubSettings with(RecoverySettings recovery) {
        return new HubSettings(this.hubId, this.distribution, this.redundancy, this.migration, this.synchronization,
                this.partitionTolerance, this.lease, this.restart, this.helloInterval, this.retryDelay,
                this.tombstoneRetention, recovery, this.shared, this.crashWindow);
    }

    /**
     * Return a copy with different shared settings.
     * @param shared the settings that members exchange and compare
     * @return the new settings
     */
    public HubSettings with(SharedSettings shared) {
        return new HubSettings(this.hubId, this.distribution, this.redundancy, this.migration, this.synchronization,
                this.partitionTolerance, this.lease, this.restart, this.helloInterval, this.retryDelay,
                this.tombstoneRetention, this.recovery, shared, this.crashWindow);
    }

    /**
     * Return a copy with a different {@link #crashWindow()}.
     * @param crashWindow the crash window, or zero to disable the quarantine
     * @return the new settings
     */
    public HubSettings withCrashWindow(Duration crashWindow) {
        return new HubSettings(this.hubId, this.distribution, this.redundancy, this.migration, this.synchronization,
                this.partitionTolerance, this.lease, this.restart, this.helloInterval, this.retryDelay,
                this.tombstoneRetention, this.recovery, this.shared, crashWindow);
    }

}
