package io.processhub.distribution;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.LoadSampling;
import io.processhub.Member;
import io.processhub.internal.core.distribution.Assignment;
import io.processhub.internal.core.distribution.TextHash;

/**
 * {@link DistributionStrategy} that assigns more new children to members with a lower
 * load. A running child stays on its member, so a join moves no children unless {@code
 * rebalanceOnJoin} is set. {@code docs/reference/distribution.md#load-balancer} explains
 * how loads are measured and used.
 */
public final class LoadBalancer implements DistributionStrategy {

    /**
     * The default sampling: one sample every 10 s, a history of 30, and a decay factor of
     * 0.9.
     */
    public static final LoadSampling DEFAULT_SAMPLING = new LoadSampling(Duration.ofSeconds(10), 30, 0.9);

    /** The minimum share, so that even a fully loaded member receives some children. */
    private static final double MIN_SHARE = 0.1;

    private final LoadSampling sampling;

    private final boolean rebalanceOnJoin;

    /**
     * Create a strategy that uses {@link #DEFAULT_SAMPLING}. Running children are not
     * moved when a member joins.
     */
    public LoadBalancer() {
        this(DEFAULT_SAMPLING, false);
    }

    /**
     * Create a strategy with the given settings.
     * @param sampling how members measure their load
     * @param rebalanceOnJoin whether running children may move when members join or leave
     */
    public LoadBalancer(LoadSampling sampling, boolean rebalanceOnJoin) {
        this.sampling = sampling;
        this.rebalanceOnJoin = rebalanceOnJoin;
    }

    @Override
    public LoadSampling loadSampling() {
        return this.sampling;
    }

    @Override
    public boolean trustsCaller() {
        return true;
    }

    /**
     * Return the members on which the given children should run, assuming that the
     * children are all new and that all members are idle.
     */
    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        return draw(specs, members, copies, Member::weight, (key) -> List.of());
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        ToDoubleFunction<Member> share = (member) -> member.weight() * share(context.load(member.id()));
        Assignment.Holdings holders = this.rebalanceOnJoin ? (key) -> List.of() : Assignment.Holdings.in(context);
        return draw(specs, context.members(), context.copies(), share, holders);
    }

    private static double share(double load) {
        return Math.max(MIN_SHARE, 1 - Math.round(load * 10) / 10.0);
    }

    private record ScoredMember(Member member, double value) {
    }

    private static Map<ChildKey, List<Member>> draw(Collection<ChildSpec> specs, List<Member> members, int copies,
            ToDoubleFunction<Member> share, Assignment.Holdings holdings) {
        Map<ChildKey, List<Member>> owners = LinkedHashMap.newLinkedHashMap(specs.size());
        for (ChildSpec spec : specs) {
            List<Member> named = new ArrayList<>(holdings.of(spec.key()).stream().limit(copies).toList());
            if (named.size() < copies) {
                members.stream()
                    .filter((member) -> spec.placement().admits(member) && !named.contains(member))
                    .map((member) -> new ScoredMember(member, lot(spec.key(), member, share)))
                    .sorted(Comparator.comparingDouble(ScoredMember::value).thenComparing((lot) -> lot.member().id()))
                    .limit(copies - named.size())
                    .forEach((lot) -> named.add(lot.member()));
            }
            owners.put(spec.key(), named);
        }
        return owners;
    }

    /**
     * Return a member's rendezvous hashing score for a child. The member with the lowest
     * score gets the child, and each member's chance of that is proportional to its
     * share.
     */
    private static double lot(ChildKey key, Member member, ToDoubleFunction<Member> share) {
        double uniform = ((TextHash.of(member.place() + '#' + key.value()) >>> 11) + 0.5) * 0x1.0p-53;
        return -StrictMath.log(uniform) / share.applyAsDouble(member);
    }

}
