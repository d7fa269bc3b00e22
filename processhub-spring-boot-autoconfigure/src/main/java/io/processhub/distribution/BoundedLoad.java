package io.processhub.distribution;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;

/**
 * {@link DistributionStrategy} that uses consistent hashing with bounded loads. A child
 * belongs to the next members clockwise on the ring that have spare capacity. No member
 * owns more than {@code (1 + epsilon)} times its share of all children, rounded to a
 * whole number.
 * <p>
 * A child stays with its holder while that member is within the bound. A join therefore
 * moves only the children above the new bound, to the new member, and a leave moves only
 * the children of the departing member.
 * <p>
 * The bound applies to the children in the deciding member's view. While updates about
 * new children are in flight, members may exceed the bound or move children
 * unnecessarily, until the next reconciliation (after {@code sync-interval} at the
 * latest). A member also exceeds the bound if labels or the number of replicas leave too
 * few eligible members with capacity.
 * <p>
 * The cost of each assignment grows with the total number of children, so start many
 * children in one call.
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
        if (!(epsilon > 0 && epsilon <= 10)) {
            throw new IllegalArgumentException("epsilon: " + epsilon + " (expected: more than 0, at most 10)");
        }
        this.rings = new Rings(virtualNodes);
        this.epsilon = epsilon;
    }

    @Override
    public boolean trustsCaller() {
        return true;
    }

    /**
     * Return the owners as if no other children existed and none of the given children
     * had a holder.
     */
    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        return assign(specs, specs, members, copies, (key) -> List.of());
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        Map<ChildKey, ChildSpec> all = LinkedHashMap.newLinkedHashMap(context.children().size() + specs.size());
        context.children().forEach((spec) -> all.put(spec.key(), spec));
        specs.forEach((spec) -> all.put(spec.key(), spec));
        return assign(specs, all.values(), context.members(), context.copies(),
                new Holders(context, context.members()));
    }

    private Map<ChildKey, List<Member>> assign(Collection<ChildSpec> specs, Collection<ChildSpec> all,
            List<Member> members, int copies, Assignment.Holdings holdings) {
        Assignment assignment = new Assignment(this.rings.of(members),
                new MemberCapacity(members, all.size(), copies, this.epsilon), copies);
        Map<ChildKey, List<Member>> assigned = assignment.of(all, holdings);
        Map<ChildKey, List<Member>> owners = LinkedHashMap.newLinkedHashMap(specs.size());
        specs.forEach((spec) -> owners.put(spec.key(), assigned.getOrDefault(spec.key(), List.of())));
        return owners;
    }

}
