package io.processhub.distribution;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.distribution.TextHash;

/**
 * Assigns children to members with spare capacity, in three steps:
 * <ol>
 * <li>A child stays on its current member if that member has capacity for it.</li>
 * <li>A child that no longer fits on its current member goes to the member with the most
 * spare capacity. Such children therefore move to a member that has just joined, and not
 * between the other members.</li>
 * <li>Any other child goes to the next member clockwise on the ring that has
 * capacity.</li>
 * </ol>
 * Children are processed in a fixed order, regardless of the input order, so adding or
 * removing one child affects few others.
 */
record Assignment(Rings.RingLookup rings, MemberCapacity capacity, ToIntFunction<ChildSpec> copies) {

    /** Looks up the members that a child is currently on. */
    @FunctionalInterface
    interface Holdings {

        /** Return the members that have claimed the child and still accept children. */
        List<Member> of(ChildKey key);

        /** Look up the members that have claimed a child and still accept children. */
        static Holdings in(DistributionContext context) {
            Map<MemberId, Member> here = new HashMap<>();
            context.members().forEach((member) -> here.put(member.id(), member));
            return (key) -> {
                List<Member> holders = new ArrayList<>(1);
                for (MemberId id : context.holders(key)) {
                    Member member = here.get(id);
                    if (member != null) {
                        holders.add(member);
                    }
                }
                return holders;
            };
        }

    }

    private record Ranked(long rank, ChildSpec spec, int copies) {
    }

    /**
     * Return the owners of each child.
     * @param firstChoices for how many children each member may be the first owner
     */
    Map<ChildKey, List<Member>> of(Collection<ChildSpec> children, Holdings holdings, MemberCapacity firstChoices) {
        List<Ranked> ranked = new ArrayList<>(children.size());
        children.forEach((spec) -> ranked
            .add(new Ranked(TextHash.of(spec.key().value() + "#rank"), spec, this.copies.applyAsInt(spec))));
        ranked.sort(Comparator.comparingLong(Ranked::rank).thenComparing((child) -> child.spec().key()));
        Map<ChildKey, List<Member>> owners = HashMap.newHashMap(ranked.size());
        ranked
            .forEach((child) -> owners.put(child.spec().key(), retainHolders(child.spec(), child.copies(), holdings)));
        ranked.forEach((child) -> {
            List<Member> owning = owners.getOrDefault(child.spec().key(), List.of());
            if (owning.size() < child.copies() && owning.size() < holdings.of(child.spec().key()).size()) {
                reassignOverflow(child.spec(), child.copies(), owning);
            }
            complete(child.spec(), child.copies(), owning);
        });
        spreadFirstOwners(ranked.stream()
            .map((child) -> owners.getOrDefault(child.spec().key(), List.of()))
            .filter((owning) -> !owning.isEmpty())
            .toList(), firstChoices);
        return owners;
    }

    /** Give children another first owner for as long as theirs exceeds its capacity. */
    private static void spreadFirstOwners(List<List<Member>> owners, MemberCapacity firstChoices) {
        owners.forEach((owning) -> firstChoices.take(owning.getFirst()));
        for (List<Member> owning : owners) {
            if (owning.size() > 1) {
                Collections.swap(owning, 0, owning.indexOf(firstChoices.relieve(owning.getFirst(), owning::contains)));
            }
        }
    }

    private List<Member> retainHolders(ChildSpec spec, int copies, Holdings holdings) {
        List<Member> owners = new ArrayList<>(copies);
        for (Member holder : holdings.of(spec.key())) {
            if (owners.size() < copies && spec.placement().admits(holder) && this.capacity.hasCapacity(holder)) {
                take(owners, holder);
            }
        }
        return owners;
    }

    private void reassignOverflow(ChildSpec spec, int copies, List<Member> owners) {
        for (int missing = copies - owners.size(); missing > 0; missing--) {
            Member next = this.capacity
                .leastLoaded((member) -> spec.placement().admits(member) && !owners.contains(member));
            if (next != null) {
                take(owners, next);
            }
        }
    }

    private void complete(ChildSpec spec, int copies, List<Member> owners) {
        int missing = copies - owners.size();
        if (missing > 0) {
            Ring ring = this.rings.ring(spec.placement());
            ring.owners(spec.key(), missing, (member) -> this.capacity.hasCapacity(member) && !owners.contains(member))
                .forEach((member) -> take(owners, member));
            int crowded = copies - owners.size();
            if (crowded > 0) {
                ring.owners(spec.key(), crowded, (member) -> !owners.contains(member))
                    .forEach((member) -> take(owners, member));
            }
        }
    }

    private void take(List<Member> owners, Member member) {
        owners.add(member);
        this.capacity.take(member);
    }

}
