package io.processhub.internal.core.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.distribution.ReplicaNumbers;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.key.EntityRanges;

/**
 * Places {@link EntityRanges} on a hash ring, and gives each entity the owner of its
 * range. The configured strategy places all other children, and never sees a range.
 *
 * @param strategy the configured strategy
 */
record RangeDistribution(DistributionStrategy strategy, ConsistentHashing ring) implements DelegatingDistribution {

    RangeDistribution(DistributionStrategy strategy) {
        this(strategy, (strategy instanceof ConsistentHashing configured) ? configured : new ConsistentHashing());
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        return owners(specs, members, copies, (others) -> this.strategy.owners(others, members, copies));
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        return owners(specs, context.members(), context.copies(),
                (others) -> this.strategy.owners(others, withoutRanges(context)));
    }

    private Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies,
            Function<Collection<ChildSpec>, Map<ChildKey, List<Member>>> configured) {
        if (specs.stream().allMatch(RangeDistribution::isOrdinary)) {
            return configured.apply(specs);
        }
        List<ChildSpec> others = new ArrayList<>();
        Map<ChildKey, ChildSpec> ranges = new LinkedHashMap<>();
        for (ChildSpec spec : specs) {
            if (isOrdinary(spec)) {
                others.add(spec);
            }
            else {
                ranges.put(spec.key(),
                        ChildSpec.of(EntityRanges.claimedAs(spec.key()).value(), spec.type(), Json.NULL));
            }
        }
        Map<ChildKey, List<Member>> owners = new LinkedHashMap<>(
                others.isEmpty() ? Map.of() : configured.apply(others));
        Map<ChildKey, List<Member>> selected = this.ring.owners(ranges.values(), members, copies);
        ranges.forEach((key, range) -> owners.put(key, selected.getOrDefault(range.key(), List.of())));
        return owners;
    }

    @Override
    public Map<ChildKey, String> refusals(Collection<ChildSpec> specs, DistributionContext context) {
        List<ChildSpec> others = specs.stream().filter(RangeDistribution::isOrdinary).toList();
        return others.isEmpty() ? Map.of() : this.strategy.refusals(others, withoutRanges(context));
    }

    private static boolean isOrdinary(ChildSpec spec) {
        return !ChildTraits.of(spec.key()).startsOnDemand();
    }

    private static DistributionContext withoutRanges(DistributionContext context) {
        return new AdjustedContext(context, context.members(), context.copies(), ReplicaNumbers.in(context),
                RangeDistribution::isOrdinary, false);
    }

}
