package io.processhub.distribution;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.internal.distribution.ReplicaNumbers;

/**
 * {@link DistributionStrategy} that uses consistent hashing with bounded loads. A child
 * belongs to the next members clockwise on the ring that have spare capacity. No member
 * owns more than {@code (1 + epsilon)} times its share of all children, rounded to a
 * whole number.
 * <p>
 * A child stays on its current member while that member is within the bound. When a
 * member joins, only the children that exceed the new bound move, and they move to that
 * member. When a member leaves, only its own children move. The same bound applies to the
 * active replicas of children with standbys, as far as their owners allow.
 * <p>
 * Each member computes the bound from its own copy of the registry. Until all members
 * know about a new child, they may therefore exceed the bound or move children
 * unnecessarily. This is corrected after {@code sync-interval} at the latest. A member
 * also exceeds the bound if labels or the number of replicas leave too few eligible
 * members with capacity.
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
     * Return the members on which the given children should run, assuming that they are
     * all new and that no other children exist.
     */
    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        return assign(specs, specs, members, (_) -> copies, (key) -> List.of(), true);
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        Map<ChildKey, ChildSpec> all = LinkedHashMap.newLinkedHashMap(context.children().size() + specs.size());
        context.children().forEach((spec) -> all.put(spec.key(), spec));
        specs.forEach((spec) -> all.put(spec.key(), spec));
        return assign(specs, all.values(), context.members(), ReplicaNumbers.in(context),
                Assignment.Holdings.in(context), ReplicaNumbers.spreadsRoles(context));
    }

    private Map<ChildKey, List<Member>> assign(Collection<ChildSpec> specs, Collection<ChildSpec> all,
            List<Member> members, ToIntFunction<ChildSpec> copies, Assignment.Holdings holdings, boolean spreadsRoles) {
        long replicas = all.stream().mapToLong((spec) -> Math.min(copies.applyAsInt(spec), members.size())).sum();
        Assignment assignment = new Assignment(this.rings.of(members),
                new MemberCapacity(members, replicas, this.epsilon), copies);
        Map<ChildKey, List<Member>> assigned = assignment.of(all, holdings,
                new MemberCapacity(members, spreadsRoles ? all.size() : Integer.MAX_VALUE, this.epsilon));
        Map<ChildKey, List<Member>> owners = LinkedHashMap.newLinkedHashMap(specs.size());
        specs.forEach((spec) -> owners.put(spec.key(), assigned.getOrDefault(spec.key(), List.of())));
        return owners;
    }

}
