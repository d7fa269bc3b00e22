package io.processhub.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

import io.processhub.Change;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Plan;
import io.processhub.RedundancyStrategy;

/**
 * Computes the owners of children from the strategies of a hub, without changing
 * anything. It may be used from any thread.
 *
 * @param distribution the strategy that selects the owners
 * @param redundancy the strategy that determines the number of replicas
 * @param registry the registry from which strategies read the current children and
 * holders; must be thread-safe
 * @param loads a function that returns a member's load, from 0 to 1; must be thread-safe
 */
public record Ownership(DistributionStrategy distribution, RedundancyStrategy redundancy, Hub.Registry registry,
        ToDoubleFunction<MemberId> loads) {

    /**
     * Return the owners that children would have if the hub had the given members.
     * @param specs the children to place
     * @param members the members, oldest first
     * @return the owners of each child, in order of preference
     */
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members) {
        int copies = Math.max(1, this.redundancy.copies(members.size()));
        return this.distribution.owners(specs,
                new PlannedContext(Succession.taking(members), copies, this.registry, this.loads));
    }

    /**
     * Return the share of the children that each member should own.
     * @param members the members, oldest first
     * @return the shares from 0 to 1, or an empty map if the strategy cannot determine
     * them
     */
    public Map<MemberId, Double> shares(List<Member> members) {
        return this.distribution.shares(Succession.taking(members));
    }

    /**
     * Determine which children would move after a membership change, by comparing the
     * current claims with the owners after the change.
     * @param change the hypothetical change
     * @param members the current members, oldest first
     * @param children the records of all children
     * @return the resulting moves
     * @throws IllegalArgumentException if the change cannot be applied to the members
     */
    public Plan plan(Change change, List<Member> members, Collection<ChildRecord> children) {
        List<ChildSpec> specs = children.stream().map(ChildRecord::spec).toList();
        List<Member> after = change.applyTo(members);
        Map<ChildKey, List<Member>> owners = owners(specs, after);
        List<Member> taking = Succession.taking(after);
        List<MemberId> keeping = after.stream()
            .filter((member) -> !member.isLeaving() && !taking.contains(member))
            .map(Member::id)
            .toList();
        List<Plan.Move> moves = new ArrayList<>();
        for (ChildRecord row : children) {
            Plan.Move move = move(row, owners.getOrDefault(row.key(), List.of()), keeping);
            if (!row.isPaused() && (!move.from().isEmpty() || !move.to().isEmpty())) {
                moves.add(move);
            }
        }
        moves.sort(Comparator.comparing(Plan.Move::key));
        return new Plan(change, children.size(), moves);
    }

    /**
     * Compute the move of one child. A replica on a member in {@code keeping} stays
     * there, which leaves one replica fewer for the owners.
     */
    private static Plan.Move move(ChildRecord row, List<Member> owners, List<MemberId> keeping) {
        List<MemberId> held = row.claims().stream().map(Claim::member).toList();
        List<MemberId> due = owners.stream().map(Member::id).toList();
        List<MemberId> from = without(without(held, due), keeping);
        List<MemberId> to = without(due, held);
        int room = Math.max(0, due.size() - (held.size() - from.size()));
        return new Plan.Move(row.key(), from, to.subList(0, Math.min(to.size(), room)));
    }

    private static List<MemberId> without(List<MemberId> members, List<MemberId> others) {
        return members.stream().filter((member) -> !others.contains(member)).toList();
    }

}
