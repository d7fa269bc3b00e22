package io.processhub.internal.core.placement;

import io.processhub.DistributionStrategy;
import io.processhub.RedundancyStrategy;

/**
 * The strategies that determine where a child runs. If they differ between members,
 * children move back and forth.
 *
 * @param distribution selects the owners of a child
 * @param redundancy determines the number of replicas
 */
public record OwnerStrategies(DistributionStrategy distribution, RedundancyStrategy redundancy) {

    public OwnerStrategies {
        distribution = new ZoneAwareDistribution(new TypeFilteringDistribution(new RangeDistribution(distribution)));
    }

}
