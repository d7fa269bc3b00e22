package io.processhub.internal.core.distribution;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;

/**
 * An immutable consistent hash ring. A member's points are derived from its
 * {@link Member#place()}, usually its name, which survives a restart. A restarted member
 * therefore gets the same points again.
 */
final class Ring {

    /**
     * The step between the hash inputs of a member's points: 2^64 divided by the golden
     * ratio. This number is odd, and its multiples are evenly spread.
     */
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final List<Member> members;

    /**
     * The points on the ring, in ascending order. The lowest bits of each point hold the
     * index of its member in {@link #members}.
     */
    private final long[] points;

    private final long placeBits;

    private final List<List<Member>> single;

    Ring(List<Member> members, int virtualNodes) {
        // Sort the members so that the ring does not depend on the input order.
        this.members = members.stream().sorted(Comparator.comparing(Member::id)).toList();
        this.single = this.members.stream().map(List::of).toList();
        this.placeBits = (Long.highestOneBit(Math.max(1, members.size())) << 1) - 1;
        this.points = IntStream.range(0, members.size())
            .asLongStream()
            .flatMap((place) -> hashes(this.members.get((int) place), virtualNodes)
                .map((hash) -> (hash & ~this.placeBits) | place))
            .sorted()
            .toArray();
    }

    private static LongStream hashes(Member member, int virtualNodes) {
        long name = TextHash.of(member.place());
        return LongStream.range(0, Math.max(1, Math.round(virtualNodes * member.weight())))
            .map((number) -> TextHash.spread(name + number * GOLDEN_RATIO));
    }

    /** Return up to {@code copies} distinct members, clockwise from the key. */
    List<Member> owners(ChildKey key, int copies) {
        if (this.points.length == 0) {
            return List.of();
        }
        return (copies == 1) ? this.single.get(place(pointAfter(key)))
                : List.copyOf(owners(key, Math.min(copies, this.members.size()), (_) -> true));
    }

    /** Return the fraction of the ring that belongs to each member. */
    Map<MemberId, Double> shares() {
        Map<MemberId, Double> shares = new LinkedHashMap<>();
        this.members.forEach((member) -> shares.put(member.id(), 0.0));
        for (int i = 0; i < this.points.length; i++) {
            long before = this.points[(i == 0) ? this.points.length - 1 : i - 1];
            shares.merge(this.members.get(place(i)).id(), part(before, this.points[i]), Double::sum);
        }
        return shares;
    }

    /**
     * Convert an arc to a fraction of the ring. Only the 53 highest bits of its ends
     * count, so that the fractions add up without rounding. A single point covers the
     * whole ring.
     */
    private double part(long from, long to) {
        return (this.points.length == 1) ? 1 : Math.floorMod((to >> 11) - (from >> 11), 1L << 53) * 0x1p-53;
    }

    /**
     * Return up to {@code copies} distinct members that have spare capacity, clockwise
     * from the key.
     */
    List<Member> owners(ChildKey key, int copies, Predicate<Member> room) {
        List<Member> owners = new ArrayList<>(copies);
        Set<Member> full = new HashSet<>();
        int first = pointAfter(key);
        for (int i = 0; i < this.points.length && owners.size() < copies
                && owners.size() + full.size() < this.members.size(); i++) {
            Member member = this.members.get(place((first + i) % this.points.length));
            if (!owners.contains(member) && !full.contains(member)) {
                (room.test(member) ? owners : full).add(member);
            }
        }
        return owners;
    }

    private int place(int point) {
        return (int) (this.points[point] & this.placeBits);
    }

    private int pointAfter(ChildKey key) {
        int found = Arrays.binarySearch(this.points, TextHash.of(key.value()));
        int point = (found >= 0) ? found : -found - 1;
        return (point == this.points.length) ? 0 : point;
    }

}
