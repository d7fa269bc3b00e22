package io.processhub.internal.core.distribution;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.Member;
import io.processhub.MemberId;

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
 * <p>
 * An assignment serves several decisions. Meanwhile, it places new and changed children
 * without moving any others.
 */
public final class Assignment {

    private static final Comparator<Child> BY_RANK = Comparator.comparingLong(Child::rank)
        .thenComparing((child) -> child.spec().key());

    private final Rings.RingLookup rings;

    private final int members;

    private final MemberCapacity capacity;

    /** For how many children each member may be the first owner. */
    private final MemberCapacity firstChoices;

    private final Map<ChildKey, Child> children = new HashMap<>();

    /** Assign all children. */
    public Assignment(Rings.RingLookup rings, List<Member> members, double epsilon, Collection<ChildSpec> all,
            ToIntFunction<ChildSpec> copies, Holdings holdings) {
        this.rings = rings;
        this.members = members.size();
        this.capacity = new MemberCapacity(members, epsilon);
        this.firstChoices = new MemberCapacity(members, epsilon);
        assign(all.stream().map((spec) -> new Child(spec, copies, holdings)).toList(), true);
    }

    /** Looks up the members that a child is currently on. */
    @FunctionalInterface
    public interface Holdings {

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

    /** A child, the members that held it when it was assigned, and its owners. */
    private record Child(long rank, ChildSpec spec, int copies, List<Member> holders, List<Member> owners) {

        Child(ChildSpec spec, ToIntFunction<ChildSpec> copies, Holdings holdings) {
            this(TextHash.of(spec.key().value() + "#rank"), spec, copies.applyAsInt(spec), holdings.of(spec.key()),
                    new ArrayList<>(2));
        }

        /** Return whether a child has not changed, other than by moving to its owners. */
        boolean covers(Child current) {
            return this.copies == current.copies && this.spec.placement().equals(current.spec.placement())
                    && current.holders.stream()
                        .allMatch((holder) -> this.holders.contains(holder) || this.owners.contains(holder));
        }

        int missing() {
            return this.copies - this.owners.size();
        }

        boolean accepts(Member member) {
            return this.spec.placement().admits(member) && !this.owners.contains(member);
        }

    }

    /**
     * Return the owners of some children. One that another member's assignment has moved
     * stays there, because it would otherwise move back and forth.
     */
    public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, ToIntFunction<ChildSpec> copies,
            Holdings holdings) {
        Map<ChildKey, Child> changed = new HashMap<>();
        for (ChildSpec spec : specs) {
            Child current = new Child(spec, copies, holdings);
            Child known = this.children.get(spec.key());
            if (known == null || !known.covers(current)) {
                remove(spec.key());
                changed.put(spec.key(), current);
            }
        }
        assign(changed.values(), false);
        Map<ChildKey, List<Member>> owners = LinkedHashMap.newLinkedHashMap(specs.size());
        specs.forEach((spec) -> owners.put(spec.key(),
                List.copyOf(Objects.requireNonNull(this.children.get(spec.key())).owners())));
        return owners;
    }

    private void remove(ChildKey key) {
        Child child = this.children.remove(key);
        if (child != null) {
            count(child, -1);
            child.owners().forEach(this.capacity::release);
            child.owners().stream().limit(1).forEach(this.firstChoices::release);
        }
    }

    private void count(Child child, int sign) {
        this.capacity.addToTotal(sign * Math.min(child.copies(), this.members));
        this.firstChoices.addToTotal(sign);
    }

    /**
     * Add children.
     * @param moves whether they may leave their holders to restore the bounds
     */
    private void assign(Collection<Child> added, boolean moves) {
        List<Child> ranked = added.stream().sorted(BY_RANK).toList();
        for (Child child : ranked) {
            this.children.put(child.spec().key(), child);
            count(child, 1);
        }
        ranked.forEach((child) -> retainHolders(child, moves));
        for (Child child : ranked) {
            if (child.owners().size() < child.holders().size()) {
                reassignOverflow(child);
            }
            complete(child, this.capacity::hasCapacity);
            complete(child, (_) -> true);
            child.owners().stream().limit(1).forEach(this.firstChoices::take);
        }
        for (Child child : ranked) {
            List<Member> owners = child.owners();
            if (owners.size() > 1 && (moves || child.holders().isEmpty())) {
                Collections.swap(owners, 0,
                        owners.indexOf(this.firstChoices.relieve(owners.getFirst(), owners::contains)));
            }
        }
    }

    private void retainHolders(Child child, boolean moves) {
        for (Member holder : child.holders()) {
            if (child.missing() > 0 && child.accepts(holder) && (!moves || this.capacity.hasCapacity(holder))) {
                take(child, holder);
            }
        }
    }

    private void reassignOverflow(Child child) {
        for (int missing = child.missing(); missing > 0; missing--) {
            Member next = this.capacity.leastLoaded(child::accepts);
            if (next != null) {
                take(child, next);
            }
        }
    }

    /** Add the next matching members on the ring. */
    private void complete(Child child, Predicate<Member> matches) {
        if (child.missing() > 0) {
            this.rings.ring(child.spec().placement())
                .owners(child.spec().key(), child.missing(), matches.and(child::accepts))
                .forEach((member) -> take(child, member));
        }
    }

    private void take(Child child, Member member) {
        child.owners().add(member);
        this.capacity.take(member);
    }

}
