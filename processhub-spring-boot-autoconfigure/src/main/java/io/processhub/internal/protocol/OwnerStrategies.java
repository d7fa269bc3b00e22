package io.processhub.internal.protocol;

import io.processhub.DistributionStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.distribution.ConsistentHashing;

/**
 * The strategies that determine where a child runs. If they differ between members,
 * children move back and forth.
 *
 * @param distribution selects the owners of a child
 * @param redundancy determines the number of replicas
 */
public record OwnerStrategies(DistributionStrategy distribution, RedundancyStrategy redundancy) {

    public OwnerStrategies {
        distribution = new ZoneAwareDistribution(new TypeFilteringDistribution(distribution));
    }

    /**
     * Return strategies that place entities in ranges. Only the default strategy allows
     * that, because any other may depend on the individual entity.
     */
    OwnerStrategies withRanges() {
        return (this.distribution instanceof ZoneAwareDistribution(TypeFilteringDistribution(ConsistentHashing ring)))
                ? new OwnerStrategies(new EntityRanges(ring), this.redundancy) : this;
    }

    /** Return whether entities are placed in {@link EntityRanges}. */
    public boolean usesRanges() {
        return this.distribution instanceof ZoneAwareDistribution(TypeFilteringDistribution(EntityRanges _));
    }

}
