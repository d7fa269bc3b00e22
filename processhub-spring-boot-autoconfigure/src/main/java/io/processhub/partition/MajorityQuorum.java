package io.processhub.partition;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.Values;

/**
 * {@link PartitionToleranceStrategy} that requires more than half of the cluster size to
 * be connected. The size is either fixed or the highest member count so far.
 * <p>
 * <strong>Warning:</strong>
 * <ul>
 * <li>With an initial size of 1, members that start in isolation each have quorum.
 * Specify the planned cluster size.</li>
 * <li>Without {@code trackMaxSize}, the size must not be less than the number of members.
 * Otherwise both sides of a partition could reach the quorum, so the hub limits the
 * number of voters to {@code 2 * quorum - 1}.</li>
 * <li>With {@code trackMaxSize}, members that have crashed permanently count until others
 * replace them. Call {@code resetClusterSize} to shrink the cluster, but only if the
 * missing members are known to be down. If it is called on one side of a partition, both
 * sides may run children.</li>
 * </ul>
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
