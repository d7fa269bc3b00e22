package io.processhub.internal.core.partition;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.Values;

/**
 * {@link PartitionToleranceStrategy} that requires more than half of the cluster size to
 * be connected. The size is either fixed or the highest member count so far.
 * <p>
 * <strong>Warning:</strong> with an initial size of 1, members that start in isolation
 * each have a quorum, so specify the planned cluster size. See {@code
 * docs/reference/partition-tolerance.md#majority-quorum}.
 *
 * @param initialClusterSize the minimum cluster size, 1 or more
 * @param trackMaxSize whether the size grows with the number of members
 */
public record MajorityQuorum(int initialClusterSize, boolean trackMaxSize) implements PartitionToleranceStrategy {

    /**
     * Create a strategy with the given settings.
     * @throws IllegalArgumentException if {@code initialClusterSize} is less than 1
     */
    public MajorityQuorum {
        Values.check(initialClusterSize >= 1, "initial-cluster-size", initialClusterSize, "1 or more");
    }

    @Override
    public int quorum(int members) {
        return Math.max(this.initialClusterSize, this.trackMaxSize ? members : 0) / 2 + 1;
    }

    @Override
    public PartitionToleranceStrategy resized(int members) {
        return new MajorityQuorum(members, this.trackMaxSize);
    }

}
