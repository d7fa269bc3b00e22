package io.processhub.internal.core.placement;

import io.processhub.DistributionStrategy;
import io.processhub.internal.core.redundancy.Singularity;

/** Gives the tests of strategies access to {@link ReplicaCountDistribution}. */
public final class ReplicaCounts {

    private ReplicaCounts() {
    }

    /** Decorate a strategy as the hub does. */
    public static DistributionStrategy applyTo(DistributionStrategy strategy) {
        return new ReplicaCountDistribution(new OwnerStrategies(strategy, new Singularity()).distribution(),
                (spec, hubCopies) -> spec.replicas().orElse(hubCopies));
    }

}
