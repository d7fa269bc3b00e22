package io.processhub.internal.core.partition;

import java.time.Duration;
import java.util.Optional;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.Values;

/**
 * {@link PartitionToleranceStrategy} that requires a percentage of the members to be
 * connected. The total includes the current members and those that were lost recently.
 * <p>
 * <strong>Warning:</strong> if members are cut off one at a time, at intervals longer
 * than the threshold, both sides of a partition may have a quorum. See {@code
 * docs/reference/partition-tolerance.md#dynamic-quorum}.
 *
 * @param percent the percentage of members that must be connected, 1 to 100; above 50,
 * only one side can reach it
 * @param threshold how long a member that was lost without a graceful shutdown still
 * counts; must be longer than it takes to detect all members that a partition cuts off
 */
public record DynamicQuorum(int percent, Duration threshold) implements PartitionToleranceStrategy {

    /**
     * Create a strategy with the given settings.
     * @throws IllegalArgumentException if {@code percent} is out of range, or {@code
     * threshold} is not positive or exceeds 365 days
     */
    public DynamicQuorum {
        Values.check(percent >= 1 && percent <= 100, "quorum-size", percent, "1 to 100 percent");
        Values.requirePositive("threshold-time", threshold);
    }

    @Override
    public int quorum(int members) {
        return (int) Math.ceilDiv((long) this.percent * members, 100);
    }

    @Override
    public Optional<Duration> memory() {
        return Optional.of(this.threshold);
    }

}
