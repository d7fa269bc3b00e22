package io.processhub.internal.core.placement;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;

/**
 * Calls a distribution strategy once for each number of replicas, because a strategy
 * expects all children of a call to have the same number.
 *
 * @param strategy the delegate
 * @param copies returns a child's number, given the hub's
 */
public record ReplicaCountDistribution(DistributionStrategy strategy,
        ToIntBiFunction<ChildSpec, Integer> copies) implements DelegatingDistribution {

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        return perNumber(specs, context, this.strategy::owners);
    }

    @Override
    public Map<ChildKey, String> refusals(Collection<ChildSpec> specs, DistributionContext context) {
        return perNumber(specs, context, this.strategy::refusals);
    }

    private <T> Map<ChildKey, T> perNumber(Collection<ChildSpec> specs, DistributionContext context,
            BiFunction<Collection<ChildSpec>, DistributionContext, Map<ChildKey, T>> call) {
        Function<ChildSpec, Integer> numberOf = (spec) -> this.copies.applyAsInt(spec, context.copies());
        Map<ChildKey, T> results = LinkedHashMap.newLinkedHashMap(specs.size());
        specs.stream().collect(Collectors.groupingBy(numberOf)).forEach((number, group) -> {
            var adjusted = new AdjustedContext(context, context.members(), number, numberOf::apply, (_) -> true, false);
            Map<ChildKey, T> found = call.apply(group, adjusted);
            // A strategy may also return other children, but with this group's number.
            for (ChildSpec spec : group) {
                ChildKey key = spec.key();
                if (found.containsKey(key)) {
                    results.put(key, found.get(key));
                }
            }
        });
        return results;
    }

}
