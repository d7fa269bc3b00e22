package io.processhub.distribution;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

import io.processhub.Member;
import org.jspecify.annotations.Nullable;

/** Tracks how many more children each member may own. */
final class MemberCapacity {

    private final Map<Member, Integer> limits = new HashMap<>();

    private final Map<Member, Integer> remaining = new HashMap<>();

    /** Give each member a capacity that is proportional to its weight. */
    MemberCapacity(List<Member> members, long replicas, double epsilon) {
        double weights = members.stream().mapToDouble(Member::weight).sum();
        for (Member member : members) {
            double share = replicas * member.weight() / weights;
            this.limits.put(member, (int) Math.max(Math.floor((1 + epsilon) * share), Math.ceil(share)));
        }
        this.remaining.putAll(this.limits);
    }

    boolean hasCapacity(Member member) {
        return this.remaining.getOrDefault(member, 0) > 0;
    }

    /**
     * Return the matching member with the largest fraction of spare capacity, or {@code
     * null} if none has capacity left.
     */
    @Nullable Member leastLoaded(Predicate<Member> some) {
        return this.remaining.keySet()
            .stream()
            .filter((member) -> hasCapacity(member) && some.test(member))
            .max(Comparator.comparingDouble(this::part).thenComparing(Member::id))
            .orElse(null);
    }

    private double part(Member member) {
        return (double) this.remaining.getOrDefault(member, 0) / this.limits.getOrDefault(member, 1);
    }

    void take(Member member) {
        this.remaining.merge(member, -1, Integer::sum);
    }

    /**
     * Pass one child on from a member that exceeds its capacity.
     * @return the matching member that receives it, or the given member if it stays
     */
    Member relieve(Member member, Predicate<Member> some) {
        Member next = (part(member) < 0) ? Objects.requireNonNullElse(leastLoaded(some), member) : member;
        this.remaining.merge(member, 1, Integer::sum);
        take(next);
        return next;
    }

}
