package io.processhub.internal.core.distribution;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.Member;
import io.processhub.Placement;
import io.processhub.internal.Values;

/**
 * Caches one {@link Ring} for each set of labels that children require. Each ring
 * contains only the members that have those labels. The cache is valid until the members
 * change.
 * <p>
 * Several hubs may use a strategy concurrently, so the cache is replaced as a whole and
 * each lookup works on its own copy.
 */
public final class Rings {

    /** The default number of ring points for a member of weight 1. */
    static final int DEFAULT_VIRTUAL_NODES = 256;

    private final int virtualNodes;

    private volatile CachedRings cache = new CachedRings(List.of(), Map.of());

    public Rings(int virtualNodes) {
        Values.check(virtualNodes >= 1 && virtualNodes <= 10_000, "virtual-nodes", virtualNodes, "1 to 10,000");
        this.virtualNodes = virtualNodes;
    }

    private record CachedRings(List<Member> members, Map<Map<String, String>, Ring> rings) {
    }

    /** Return the rings of the given members, for use in a single lookup. */
    public RingLookup of(List<Member> members) {
        CachedRings last = this.cache;
        return members.equals(last.members()) ? new RingLookup(last.members(), last.rings())
                : new RingLookup(List.copyOf(members), Map.of());
    }

    /** The rings of one list of members, built on demand. */
    final class RingLookup {

        private final List<Member> members;

        private final Map<Map<String, String>, Ring> rings;

        private RingLookup(List<Member> members, Map<Map<String, String>, Ring> rings) {
            this.members = members;
            this.rings = new HashMap<>(rings);
        }

        Ring ring(Placement placement) {
            Ring known = this.rings.get(placement.labels());
            return (known != null) ? known : add(placement);
        }

        private Ring add(Placement placement) {
            Ring ring = new Ring(this.members.stream().filter(placement::admits).toList(), Rings.this.virtualNodes);
            this.rings.put(placement.labels(), ring);
            Rings.this.cache = new CachedRings(this.members, Map.copyOf(this.rings));
            return ring;
        }

    }

}
