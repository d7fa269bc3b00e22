package io.processhub.internal.protocol;

import io.processhub.DistributionStrategy;
import io.processhub.RedundancyStrategy;

/**
 * The strategies that say who has a child. If they are not the same on all members,
 * children move to and fro.
 *
 * @param distribution who owns a child
 * @param redundancy how many replicas it has
 */
public record OwnerStrategies(DistributionStrategy distribution, RedundancyStrategy redundancy) {

    public OwnerStrategies {
        distribution = new TypeFilteringDistribution(distribution);
    }

}
