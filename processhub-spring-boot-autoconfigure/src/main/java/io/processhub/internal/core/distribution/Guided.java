package io.processhub.internal.core.distribution;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import org.jspecify.annotations.Nullable;

/**
 * {@link DistributionStrategy} that assigns a child to the members named in its spec (see
 * {@link ChildSpec#boundTo(List)}) and does not rebalance it.
 * <p>
 * While none of those members is available, the child is
 * {@linkplain io.processhub.ChildRecord#isPending() pending}. With the fallback enabled,
 * it is instead placed by consistent hashing until one of them returns.
 */
public final class Guided implements DistributionStrategy {

    private final boolean fallback;

    private final ConsistentHashing hashing = new ConsistentHashing();

    /**
     * Create a strategy with or without the fallback.
     * @param fallback whether a child runs on other members while its own are unavailable
     */
    public Guided(boolean fallback) {
        this.fallback = fallback;
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        Map<ChildKey, List<Member>> owners = LinkedHashMap.newLinkedHashMap(specs.size());
        for (ChildSpec spec : specs) {
            List<Member> bound = members.stream()
                .filter((member) -> spec.placement().members().contains(member.name())
                        && spec.placement().admits(member))
                .limit(copies)
                .toList();
            owners.put(spec.key(), (bound.isEmpty() && this.fallback)
                    ? this.hashing.owners(List.of(spec), members, copies).getOrDefault(spec.key(), List.of()) : bound);
        }
        return owners;
    }

    @Override
    public Map<ChildKey, String> refusals(Collection<ChildSpec> specs, DistributionContext context) {
        Map<ChildKey, String> refusals = new LinkedHashMap<>();
        boolean mapped = specs.stream().anyMatch((spec) -> !spec.placement().members().isEmpty());
        for (ChildSpec spec : specs) {
            String refusal = mapped ? refusal(spec, context)
                    : "the child is not mapped to any member; set member names with StartOptions.mapping or "
                            + "ChildSpec.boundTo";
            if (refusal != null) {
                refusals.put(spec.key(), refusal);
            }
        }
        return refusals;
    }

    private static @Nullable String refusal(ChildSpec spec, DistributionContext context) {
        List<String> named = spec.placement().members();
        List<String> here = context.members().stream().map(Member::name).toList();
        if (named.isEmpty()) {
            return "the child is missing from the mapping, which covers only other children of this request";
        }
        if (named.size() != context.copies()) {
            return "the child is mapped to " + named + "; specify exactly one member per replica, " + context.copies()
                    + " in total";
        }
        if (!here.containsAll(named)) {
            return "the child is mapped to " + named + ", which includes an unavailable member; choose from " + here;
        }
        boolean admitted = context.members()
            .stream()
            .allMatch((member) -> !named.contains(member.name()) || spec.placement().admits(member));
        return admitted ? null : "the child is mapped to " + named
                + ", which includes a member without the required labels " + spec.placement().labels();
    }

}
