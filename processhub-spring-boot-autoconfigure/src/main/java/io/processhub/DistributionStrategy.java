package io.processhub;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Strategy that selects the members that should run a child, called its owners. It does
 * not place entities.
 * <p>
 * An implementation must be thread-safe and must not block. Its result must depend only
 * on the arguments, or members could disagree and move a child back and forth. {@code
 * docs/reference/custom-strategies.md} has an example and the exact rules.
 */
@FunctionalInterface
public interface DistributionStrategy {

    /**
     * Select the owners of the given children.
     * @param specs the children to place
     * @param members the members that accept children, oldest first; may be empty
     * @param copies the number of owners that each child should have; at least 1
     * @return for each child, up to {@code copies} distinct members in order of
     * preference
     */
    Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies);

    /**
     * Return the share of the children for which each member is the preferred owner, for
     * display only.
     * @param members the members that accept children, oldest first
     * @return the shares from 0 to 1, or an empty map (the default) if they are unknown
     */
    default Map<MemberId, Double> shares(List<Member> members) {
        return Map.of();
    }

    /**
     * Select the owners with access to the local member's view of the hub. The hub calls
     * this method, which by default delegates to {@link #owners(Collection, List, int)}.
     */
    default Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        return owners(specs, context.members(), context.copies());
    }

    /**
     * Return the children of a start request that must be rejected. By default, these are
     * the children that are bound to members, or require labels that no member has.
     * @param specs the children to be started
     * @param context the calling member's view of the hub
     * @return the reason for each rejected child, as a clause that follows {@code "child
     * 'id': "} in the error message
     */
    default Map<ChildKey, String> refusals(Collection<ChildSpec> specs, DistributionContext context) {
        Map<ChildKey, String> refusals = new LinkedHashMap<>();
        for (ChildSpec spec : specs) {
            Placement placement = spec.placement();
            if (!placement.labels().isEmpty() && context.members().stream().noneMatch(placement::admits)) {
                refusals.put(spec.key(), "no member has the labels " + placement.labels());
            }
            else if (!placement.members().isEmpty()) {
                refusals.put(spec.key(), "the child is bound to " + placement.members()
                        + ", which the distribution strategy does not support; use the guided strategy");
            }
        }
        return refusals;
    }

    /**
     * Return whether a member that receives a start request accepts the child without
     * consulting its own strategy. The default is {@code false}.
     */
    default boolean trustsCaller() {
        return false;
    }

    /**
     * Return how members measure their {@linkplain DistributionContext#load load}, or
     * {@code null} (the default) to disable sampling.
     */
    default @Nullable LoadSampling loadSampling() {
        return null;
    }

}
