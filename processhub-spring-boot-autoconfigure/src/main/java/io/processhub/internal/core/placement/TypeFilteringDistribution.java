package io.processhub.internal.core.placement;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.distribution.ReplicaNumbers;

/**
 * Restricts a distribution strategy to the members whose application has a child's type.
 * Unproven members are included only if no other member can run the child. Usually all
 * members are proven and have all types, and the strategy is called only once.
 *
 * @param strategy the delegate
 */
public record TypeFilteringDistribution(DistributionStrategy strategy) implements DelegatingDistribution {

    /** A set of members and the children that exactly those members can run. */
    private static final class Group {

        private final List<Member> members;

        private final List<ChildSpec> specs;

        Group(List<Member> members, List<ChildSpec> specs) {
            this.members = members;
            this.specs = specs;
        }

        List<Member> members() {
            return this.members;
        }

        List<ChildSpec> specs() {
            return this.specs;
        }

    }

    private static List<Group> groups(Collection<ChildSpec> specs, List<Member> members) {
        List<Group> groups = new ArrayList<>(1);
        Map<String, Group> byType = new HashMap<>();
        Map<String, Group> provenByType = new HashMap<>();
        List<Member> proven = proven(members);
        for (ChildSpec spec : specs) {
            boolean restricted = proven.size() < members.size()
                    && proven.stream().anyMatch((member) -> member.canRun(spec));
            Group group = restricted ? provenByType.computeIfAbsent(spec.type(), (type) -> group(type, proven, groups))
                    : byType.computeIfAbsent(spec.type(), (type) -> group(type, members, groups));
            group.specs().add(spec);
        }
        return groups;
    }

    /**
     * Return the group for a type. Types that are available on the same members share a
     * group.
     */
    private static Group group(String type, List<Member> members, List<Group> groups) {
        List<Member> able = members.stream().allMatch((member) -> member.knows(type)) ? members
                : members.stream().filter((member) -> member.knows(type)).toList();
        return groups.stream().filter((group) -> group.members().equals(able)).findFirst().orElseGet(() -> {
            Group added = new Group(able, new ArrayList<>());
            groups.add(added);
            return added;
        });
    }

    /** Restrict a context to the given members and the children that they can run. */
    private static DistributionContext restricted(List<Member> members, DistributionContext context) {
        return new AdjustedContext(context, members, context.copies(), ReplicaNumbers.in(context),
                (spec) -> members.stream().anyMatch((member) -> member.knows(spec.type())), false);
    }

    private static boolean isUnrestricted(List<Group> groups, List<Member> members) {
        return groups.isEmpty() || groups.size() == 1 && groups.getFirst().members() == members;
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
        List<Group> groups = groups(specs, members);
        return isUnrestricted(groups, members) ? this.strategy.owners(specs, members, copies) : perGroup(groups,
                (group) -> this.strategy.owners(group.specs(), group.members(), copies), (spec) -> List.of());
    }

    @Override
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, DistributionContext context) {
        List<Member> members = context.members();
        List<Group> groups = groups(specs, members);
        return isUnrestricted(groups, members) ? this.strategy.owners(specs, context)
                : perGroup(groups, (group) -> this.strategy.owners(group.specs(), restricted(group.members(), context)),
                        (spec) -> List.of());
    }

    @Override
    public Map<ChildKey, String> refusals(Collection<ChildSpec> specs, DistributionContext context) {
        List<Member> members = context.members();
        List<Group> groups = groups(specs, members);
        if (members.isEmpty() || isUnrestricted(groups, members)) {
            return this.strategy.refusals(specs, context);
        }
        return perGroup(groups, (group) -> this.strategy.refusals(group.specs(), restricted(group.members(), context)),
                (spec) -> "no member that accepts children has its type '" + spec.type() + "'");
    }

    @Override
    public Map<MemberId, Double> shares(List<Member> members) {
        List<Member> proven = proven(members);
        return this.strategy.shares(proven.isEmpty() ? members : proven);
    }

    private static List<Member> proven(List<Member> members) {
        return members.stream().filter((member) -> !member.isUnproven()).toList();
    }

    /**
     * Call the strategy once for each group. Groups without members are not passed to it,
     * because strategies may rely on having at least one member.
     */
    private static <T> Map<ChildKey, T> perGroup(List<Group> groups, Function<Group, Map<ChildKey, T>> call,
            Function<ChildSpec, T> withoutMembers) {
        Map<ChildKey, T> results = new LinkedHashMap<>();
        for (Group group : groups) {
            if (group.members().isEmpty()) {
                group.specs().forEach((spec) -> results.put(spec.key(), withoutMembers.apply(spec)));
            }
            else {
                results.putAll(call.apply(group));
            }
        }
        return results;
    }

}
