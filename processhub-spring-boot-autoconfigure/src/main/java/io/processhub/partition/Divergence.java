package io.processhub.partition;

import io.processhub.PartitionToleranceStrategy;

/**
 * {@link PartitionToleranceStrategy} that requires no quorum. This is the default
 * strategy of an application without a database. During a network partition, every side
 * runs every child. When the partition heals, the duplicate instances are stopped.
 */
public final class Divergence implements PartitionToleranceStrategy {

    @Override
    public int quorum(int members) {
        return 0;
    }

}
