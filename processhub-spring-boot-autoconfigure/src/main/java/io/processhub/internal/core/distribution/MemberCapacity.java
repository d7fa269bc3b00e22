package io.processhub.internal.core.distribution;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

import io.processhub.Member;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/** Tracks how many more children each member may own. */
final class MemberCapacity {

    private final List<Member> members;

    private final double weights;

    private final double epsilon;

    private final Map<MemberId, Integer> owned = new HashMap<>();

    private long total;

    /** Give each member a capacity that is proportional to its weight. */
    MemberCapacity(List<Member> members, double epsilon) {
        this.members = members;
        this.weights = members.stream().mapToDouble(Member::weight).sum();
        this.epsilon = epsilon;
    }

    /** Change the number of children of which each member has its share. */
    void addToTotal(int children) {
        this.total += children;
    }

    private int limit(Member member) {
        double share = this.total * member.weight() / this.weights;
        return (int) Math.max(Math.floor((1 + this.epsilon) * share), Math.ceil(share));
    }

    private double spareFraction(Member member) {
        int limit = limit(member);
        return (double) (limit - this.owned.getOrDefault(member.id(), 0)) / limit;
    }

    boolean hasCapacity(Member member) {
        return spareFraction(member) > 0;
    }

    /**
     * Return the matching member with the largest fraction of spare capacity, or {@code
     * null} if none has capacity left.
     */
    @Nullable Member leastLoaded(Predicate<Member> some) {
        return this.members.stream()
            .filter((member) -> hasCapacity(member) && some.test(member))
            .max(Comparator.comparingDouble(this::spareFraction).thenComparing(Member::id))
            .orElse(null);
    }

    void take(Member member) {
        this.owned.merge(member.id(), 1, Integer::sum);
    }

    void release(Member member) {
        this.owned.merge(member.id(), -1, Integer::sum);
    }

    /**
     * Pass one child on from a member that exceeds its capacity.
     * @return the matching member that receives it, or the given member if it stays
     */
    Member relieve(Member member, Predicate<Member> some) {
        Member next = (spareFraction(member) < 0) ? Objects.requireNonNullElse(leastLoaded(some), member) : member;
        release(member);
        take(next);
        return next;
    }

}
