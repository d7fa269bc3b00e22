package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.List;

import io.processhub.DistributionStrategy;
import io.processhub.LoadSampling;
import io.processhub.distribution.BoundedLoad;
import io.processhub.distribution.LoadBalancer;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.distribution.Guided;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties that determine which member owns a child.
 *
 * @param strategy Distribution strategy, which selects the member that owns a child.
 * Either a built-in strategy or the name of a DistributionStrategy bean.
 * @param consistentHashing Options of the consistent-hashing strategy.
 * @param boundedLoad Options of the bounded-load strategy.
 * @param guided Options of the guided strategy.
 * @param loadBalancer Options of the load-balancer strategy.
 */
public record DistributionProperties(@DefaultValue(DistributionProperties.CONSISTENT_HASHING) String strategy,
        @DefaultValue ConsistentHashingOptions consistentHashing, @DefaultValue BoundedLoadOptions boundedLoad,
        @DefaultValue GuidedOptions guided, @DefaultValue LoadBalancerOptions loadBalancer) {

    static final String CONSISTENT_HASHING = "consistent-hashing";

    static final String BOUNDED_LOAD = "bounded-load";

    static final String GUIDED = "guided";

    static final String LOAD_BALANCER = "load-balancer";

    public static final List<String> BUILT_IN = List.of(CONSISTENT_HASHING, BOUNDED_LOAD, GUIDED, LOAD_BALANCER);

    /**
     * Options of the {@code consistent-hashing} strategy.
     *
     * @param virtualNodes Number of points on the hash ring for a member of weight 1.
     * Higher values spread children more evenly.
     */
    public record ConsistentHashingOptions(@DefaultValue("256") int virtualNodes) {
    }

    /**
     * Options of the {@code bounded-load} strategy.
     *
     * @param virtualNodes Number of points on the hash ring for a member of weight 1.
     * @param epsilon Fraction by which a member may exceed its fair share of the
     * children.
     */
    public record BoundedLoadOptions(@DefaultValue("256") int virtualNodes, @DefaultValue("0.1") double epsilon) {
    }

    /**
     * Options of the {@code guided} strategy.
     *
     * @param fallback Whether to run a child on another member while the members that it
     * is bound to are absent.
     */
    public record GuidedOptions(@DefaultValue("false") boolean fallback) {
    }

    /**
     * Options of the {@code load-balancer} strategy.
     *
     * @param pushInterval Interval between samples of a member's load.
     * @param maxHistorySize Maximum number of samples from which the load is calculated.
     * @param weightDecayFactor Weight of a sample relative to the next newer sample.
     * @param rebalanceOnJoin Whether to rebalance children when members join or leave.
     */
    public record LoadBalancerOptions(@DefaultValue("10s") Duration pushInterval,
            @DefaultValue("30") int maxHistorySize, @DefaultValue("0.9") double weightDecayFactor,
            @DefaultValue("false") boolean rebalanceOnJoin) {

        LoadSampling toSampling() {
            return new LoadSampling(this.pushInterval, this.maxHistorySize, this.weightDecayFactor);
        }

    }

    /**
     * Create the selected strategy, or return {@code null} if it is not built in.
     * @throws IllegalArgumentException if its options are invalid
     */
    public @Nullable DistributionStrategy builtIn() {
        return switch (this.strategy) {
            case CONSISTENT_HASHING -> new ConsistentHashing(this.consistentHashing.virtualNodes);
            case BOUNDED_LOAD -> new BoundedLoad(this.boundedLoad.virtualNodes, this.boundedLoad.epsilon);
            case GUIDED -> new Guided(this.guided.fallback);
            case LOAD_BALANCER -> new LoadBalancer(this.loadBalancer.toSampling(), this.loadBalancer.rebalanceOnJoin);
            default -> null;
        };
    }

}
