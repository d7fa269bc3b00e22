package io.processhub.distribution;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.internal.Values;
import io.processhub.internal.core.distribution.Assignment;
import io.processhub.internal.core.distribution.CachingContext;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.distribution.ReplicaNumbers;
import io.processhub.internal.core.distribution.Rings;

/**
 * {@link DistributionStrategy} that uses consistent hashing with bounded loads. A child
 * belongs to the next members clockwise on the ring that have spare capacity, and stays
 * on its member while that member is within the bound.
 * <p>
 * No member owns more than {@code (1 + epsilon)} times its share of all children, with
 * the exceptions in {@code docs/reference/distribution.md#bounded-load}.
 */
public final class BoundedLoad implements DistributionStrategy {

    /** The default fraction by which a member may exceed its share. */
    public static final double DEFAULT_EPSILON = 0.1;

    private final Rings rings;

    private final double epsilon;

    /**
     * Create a strategy with the default number of virtual nodes and the default bound.
     */
    public BoundedLoad() {
        this(ConsistentHashing.DEFAULT_VIRTUAL_NODES, DEFAULT_EPSILON);
    }

    /**
     * Create a strategy with the given ring size and bound.
     * @param virtualNodes the number of ring points for a member of weight 1, 1 to 10,000
     * @param epsilon the fraction by which a member may exceed its share; more than 0, at
     * most 10
     * @throws IllegalArgumentException if a value is out of range
     */
    public BoundedLoad(int virtualNodes, double epsilon) {
        Values.check(epsilon > 0 && epsilon <= 10, "epsilon", epsilon, "more than 0, at most 10");
        this.rings = new Rings(virtualNodes);
        this.epsilon = epsilon;
    }

    @Override
    public boolean trustsCaller() {
        return true;
    }

    /**
     * Return the members on which the given children should run, assuming that they are
     * all new and that no other children exist.
     */
    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        Assignment.Holdings none = (_) -> List.of();
        return new Assignment(this.rings.of(members), members, this.epsilon, specs, (_) -> copies, none).owners(specs,
                (_) -> copies, none);
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        ToIntFunction<ChildSpec> copies = ReplicaNumbers.in(context);
        Assignment.Holdings holdings = Assignment.Holdings.in(context);
        Assignment assignment = (Assignment) CachingContext.cachedIn(context, List.of(this, context.members()), () -> {
            Map<ChildKey, ChildSpec> all = new HashMap<>();
            context.children().forEach((spec) -> all.put(spec.key(), spec));
            specs.forEach((spec) -> all.put(spec.key(), spec));
            return new Assignment(this.rings.of(context.members()), context.members(), this.epsilon, all.values(),
                    copies, holdings);
        });
        return assignment.owners(specs, copies, holdings);
    }

}
