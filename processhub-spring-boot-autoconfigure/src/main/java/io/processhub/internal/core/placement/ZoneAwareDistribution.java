package io.processhub.internal.core.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;

/**
 * Spreads the replicas of each child evenly over the zones. If a strategy selects several
 * owners in one zone, it is called again to rank all members. Replacements come only from
 * that ranking, so the strategy's restrictions still apply.
 * <p>
 * Zones are ignored unless all members have one, because a member without a zone may be
 * in any of them.
 *
 * @param strategy the delegate
 */
public record ZoneAwareDistribution(DistributionStrategy strategy) implements DelegatingDistribution {

    /**
     * The label that holds {@code processhub.cluster.zone}. The label {@code zone} is not
     * used, because applications may set it without wanting placement to change.
     */
    public static final String LABEL = "placement-zone";

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        Map<ChildKey, List<Member>> owners = this.strategy.owners(specs, members, copies);
        return applies(members, copies)
                ? spread(specs, owners, (crowded) -> this.strategy.owners(crowded, members, members.size())) : owners;
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        Map<ChildKey, List<Member>> owners = this.strategy.owners(specs, context);
        int all = context.members().size();
        DistributionContext ranking = new AdjustedContext(context, context.members(), all, (_) -> all, (_) -> true,
                true);
        return applies(context.members(), context.copies())
                ? spread(specs, owners, (crowded) -> this.strategy.owners(crowded, ranking)) : owners;
    }

    private static boolean applies(List<Member> members, int copies) {
        return copies > 1 && copies < members.size() && members.stream().noneMatch((member) -> zone(member).isEmpty())
                && countZones(members) > 1;
    }

    private static Map<ChildKey, List<Member>> spread(Collection<ChildSpec> specs, Map<ChildKey, List<Member>> owners,
            Function<List<ChildSpec>, Map<ChildKey, List<Member>>> rank) {
        List<ChildSpec> crowded = specs.stream()
            .filter((spec) -> needsSpreading(spec, owners.getOrDefault(spec.key(), List.of())))
            .toList();
        if (crowded.isEmpty()) {
            return owners;
        }
        Map<ChildKey, List<Member>> rankings = rank.apply(crowded);
        Map<ChildKey, List<Member>> result = new LinkedHashMap<>(owners);
        crowded.forEach((spec) -> result.computeIfPresent(spec.key(),
                (key, preferred) -> select(preferred, rankings.getOrDefault(key, List.of()))));
        return result;
    }

    private static boolean needsSpreading(ChildSpec spec, List<Member> owners) {
        return countZones(owners) < owners.size()
                && owners.stream().noneMatch((owner) -> spec.placement().members().contains(owner.name()));
    }

    /** Select the best member of each zone, then the second best of each, and so on. */
    private static List<Member> select(List<Member> preferred, List<Member> ranking) {
        record Candidate(Member member, int rankInZone) {
        }
        Map<String, Integer> counts = new HashMap<>();
        List<Candidate> candidates = new ArrayList<>();
        for (Member member : Stream.concat(preferred.stream(), ranking.stream()).distinct().toList()) {
            candidates.add(new Candidate(member, counts.merge(zone(member), 1, Integer::sum)));
        }
        return candidates.stream()
            .sorted(Comparator.comparingInt(Candidate::rankInZone))
            .limit(preferred.size())
            .map(Candidate::member)
            .toList();
    }

    private static long countZones(List<Member> members) {
        return members.stream().map(ZoneAwareDistribution::zone).distinct().count();
    }

    private static String zone(Member member) {
        return member.labels().getOrDefault(LABEL, "");
    }

}
