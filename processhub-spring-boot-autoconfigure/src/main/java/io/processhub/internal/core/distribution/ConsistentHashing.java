package io.processhub.internal.core.distribution;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Placement;

/**
 * {@link DistributionStrategy} that assigns a child to the next members clockwise on a
 * hash ring. This is the default strategy.
 * <p>
 * When a member joins, children move only to that member. When a member leaves, only its
 * children move. Each member's share is proportional to its weight, with a relative
 * deviation of about {@code 1 / sqrt(virtual nodes)}.
 */
public final class ConsistentHashing implements DistributionStrategy {

    /** The default number of ring points for a member of weight 1. */
    public static final int DEFAULT_VIRTUAL_NODES = Rings.DEFAULT_VIRTUAL_NODES;

    private final Rings rings;

    /** Create a strategy with the default number of virtual nodes. */
    public ConsistentHashing() {
        this(DEFAULT_VIRTUAL_NODES);
    }

    /**
     * Create a strategy with the given ring size, which must be the same on every member.
     * @param virtualNodes the number of ring points for a member of weight 1, 1 to 10,000
     * @throws IllegalArgumentException if the number is out of range
     */
    public ConsistentHashing(int virtualNodes) {
        this.rings = new Rings(virtualNodes);
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        Rings.RingLookup here = this.rings.of(members);
        Map<ChildKey, List<Member>> owners = LinkedHashMap.newLinkedHashMap(specs.size());
        for (ChildSpec spec : specs) {
            owners.put(spec.key(), here.ring(spec.placement()).owners(spec.key(), copies));
        }
        return owners;
    }

    @Override
    public Map<MemberId, Double> shares(List<Member> members) {
        return this.rings.of(members).ring(Placement.ANYWHERE).shares();
    }

}
