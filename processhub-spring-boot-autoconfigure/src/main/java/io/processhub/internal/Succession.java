package io.processhub.internal;

import java.util.ArrayList;
import java.util.List;

import io.processhub.Member;
import org.jspecify.annotations.Nullable;

/**
 * Determines which new member replaces which old member during a rolling upgrade.
 * <p>
 * Strategies place children by each member's {@linkplain Member#place() place}, which is
 * initially its name. A joining member with a newer application version takes the place
 * of a member that has not been replaced yet, and becomes its successor. The successor
 * receives the children that would have been placed on the old member and, when that
 * member leaves, the children that were running there. Most children therefore move only
 * once, rather than once for each joining member.
 */
public final class Succession {

    private Succession() {
    }

    /**
     * Return the members that accept children, including the unproven ones. A member
     * whose successor has proved itself keeps its children but receives no new ones.
     * @param members all members, oldest first
     * @return the members that accept children, oldest first
     */
    public static List<Member> taking(List<Member> members) {
        if (members.stream().map((member) -> member.application().version()).distinct().limit(2).count() < 2) {
            return members.stream().filter((member) -> member.isUp() || member.isUnproven()).toList();
        }
        List<Member> placed = members;
        for (Member member : members) {
            if (member.isLeaving() && successor(member, placed) == null) {
                placed = withSuccessorFor(member, placed);
            }
        }
        List<Member> taking = new ArrayList<>(placed.size());
        for (Member member : placed) {
            if (member.isUnproven() || member.isUp() && successor(member, placed) == null) {
                taking.add(member);
            }
        }
        return List.copyOf(taking);
    }

    /**
     * Assign a successor to a leaving member that has none. A new member that is waiting
     * to replace a member that is not leaving yet takes the leaving member's place
     * instead.
     */
    private static List<Member> withSuccessorFor(Member leaving, List<Member> members) {
        for (Member heir : members) {
            if (heir.isUp() && leaving.application().isOutdatedBy(heir.application()) && isWaiting(heir, members)) {
                return members.stream()
                    .map((member) -> (member == heir) ? heir.withPlace(leaving.place()) : member)
                    .toList();
            }
        }
        return members;
    }

    private static boolean isWaiting(Member heir, List<Member> members) {
        return members.stream().anyMatch((member) -> !member.isLeaving() && heir.equals(successor(member, members)));
    }

    /** Return the successor of a member, or {@code null} if it has none. */
    private static @Nullable Member successor(Member member, List<Member> members) {
        for (Member other : members) {
            if (other.isUp() && other.place().equals(member.place())
                    && member.application().isOutdatedBy(other.application())) {
                return other;
            }
        }
        return null;
    }

    /**
     * Return the current place of a member. The place can change when another member
     * starts to leave, or when a network partition heals and each side had a member in
     * the same place.
     * @param self the member whose place to determine
     * @param members all members, oldest first
     * @return the place
     */
    public static String placeOf(Member self, List<Member> members) {
        List<Member> taking = taking(members);
        int own = taking.stream().map(Member::id).toList().indexOf(self.id());
        if (own < 0 || self.isUnproven()) {
            return self.place();
        }
        String place = taking.get(own).place();
        boolean taken = taking.subList(0, own).stream().anyMatch((elder) -> isAt(place, elder, self));
        return taken ? freePlaceOf(self, taking) : place;
    }

    /**
     * Return the place of a member that starts to accept children.
     * @param self the member whose place to determine
     * @param members all members, oldest first
     * @return the place of the oldest member that it is to replace, or otherwise a place
     * of its own
     */
    public static String firstPlaceOf(Member self, List<Member> members) {
        List<Member> others = members.stream()
            .filter((member) -> !member.id().equals(self.id()) && !member.isLeaving() && !member.isUnproven())
            .toList();
        for (Member other : others) {
            boolean replaced = other.application().isOutdatedBy(self.application());
            if (replaced && self.place().equals(self.name()) && successor(other, others) == null) {
                return other.place();
            }
        }
        return others.stream().noneMatch((other) -> isAt(self.place(), other, self)) ? self.place()
                : freePlaceOf(self, others);
    }

    /**
     * Return whether another member occupies a place. An earlier member with the same
     * address as {@code self} does not count.
     */
    private static boolean isAt(String place, Member other, Member self) {
        return other.place().equals(place) && !other.name().equals(self.name());
    }

    private static String freePlaceOf(Member self, List<Member> members) {
        return members.stream().noneMatch((other) -> isAt(self.name(), other, self)) ? self.name() : self.id().value();
    }

}
