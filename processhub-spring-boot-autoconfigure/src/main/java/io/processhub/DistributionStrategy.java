package io.processhub;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Strategy that selects the members that should run a child, called its owners. It does
 * not place entities, which always follow a hash ring.
 * <p>
 * Every member calls its own instance. An implementation must not block, and its result
 * must depend only on the arguments. Otherwise, members could disagree and move a child
 * back and forth.
 * <p>
 * An implementation must be thread-safe, as the built-in strategies are. It is called
 * concurrently by the event loops of all hubs that share it and by callers of
 * {@link ProcessHubOperations#plan}.
 * <p>
 * If the strategy throws an exception on the event loop, the hub reports it, the
 * operation that needed the result fails, and children stay on their current members.
 * During {@code plan}, the exception propagates to the caller.
 * <p>
 * Use {@link Member#place()} to identify a member for placement. It stays the same when
 * the member restarts or is replaced by one with a newer application version.
 */
@FunctionalInterface
public interface DistributionStrategy {

    /**
     * Select the owners of the given children. Children are passed in batches because
     * selecting them one at a time is more expensive.
     * @param specs the children to place
     * @param members the members that accept children, oldest first; may be empty
     * @param copies the number of owners that each child should have; at least 1
     * @return for each child, up to {@code copies} distinct members in order of
     * preference; fewer if there are not enough members
     */
    Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies);

    /**
     * Return the share of the children for which each member is the preferred owner. The
     * result is for display only.
     * @param members the members that accept children, oldest first
     * @return the shares from 0 to 1, or an empty map (the default) if they cannot be
     * determined
     */
    default Map<MemberId, Double> shares(List<Member> members) {
        return Map.of();
    }

    /**
     * Select the owners of the given children with access to the other children and their
     * holders. This is the method that the hub calls. By default, it delegates to
     * {@link #owners(Collection, List, int)}.
     * @param specs the children to place
     * @param context the local member's view of the hub
     * @return for each child, up to {@link DistributionContext#copies()} distinct members
     * in order of preference
     */
    default Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        return owners(specs, context.members(), context.copies());
    }

    /**
     * Return the children of a start request that must be rejected. This method is called
     * once for each request, on the caller's member.
     * <p>
     * The default implementation rejects children that require labels that no member has.
     * It also rejects children that are bound to members, because most strategies ignore
     * such bindings.
     * @param specs the children to be started
     * @param context the local member's view of the hub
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
     * consulting its own strategy, provided that it accepts children and has the required
     * labels. Enable this if the result depends on the caller's view, because the
     * receiving member sees only some of the children in the request.
     * @return {@code true} to accept the caller's choice; {@code false} by default
     */
    default boolean trustsCaller() {
        return false;
    }

    /**
     * Return how members measure the load that {@link DistributionContext#load} provides.
     * @return the sampling settings, or {@code null} (the default) to disable sampling
     */
    default @Nullable LoadSampling loadSampling() {
        return null;
    }

}
