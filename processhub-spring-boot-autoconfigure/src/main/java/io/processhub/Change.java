package io.processhub;

import java.util.ArrayList;
import java.util.List;

import io.processhub.internal.Values;

/**
 * A hypothetical change to the members of a hub. Pass it to
 * {@link ProcessHubOperations#plan} to find out which children would move.
 */
public sealed interface Change {

    /**
     * Return the members that the hub would have after this change.
     * @param members the current members, oldest first
     * @return the resulting members, oldest first
     * @throws IllegalArgumentException if the change refers to an unknown member, or adds
     * a member whose address is already in use
     */
    List<Member> applyTo(List<Member> members);

    /**
     * Create a change in which a member with weight 1 joins.
     * @param name the address that the member will listen on, as {@code host:port}
     */
    static Change join(String name) {
        return new Join(name, 1);
    }

    /**
     * Create a change in which a member leaves, either gracefully or by crashing.
     * @param member the member that leaves
     */
    static Change leave(MemberId member) {
        return new Leave(member);
    }

    /**
     * Create a change in which a member gets a different weight.
     * @param member the member whose weight changes
     * @param weight the new weight; greater than 0 and at most 1000
     * @throws IllegalArgumentException if the weight is out of range
     */
    static Change weight(MemberId member, double weight) {
        return new Weight(member, weight);
    }

    /**
     * A change in which a member joins.
     *
     * @param name the address that the member will listen on, as {@code host:port}
     * @param weight the member's relative share of the children; greater than 0 and at
     * most 1000
     */
    record Join(String name, double weight) implements Change {

        /**
         * Create a join.
         * @throws IllegalArgumentException if the name is blank or the weight is out of
         * range
         */
        public Join {
            joining(name, weight);
        }

        private static Member joining(String name, double weight) {
            return new Member(new MemberId(name), "", name).withWeight(weight);
        }

        @Override
        public List<Member> applyTo(List<Member> members) {
            if (members.stream().anyMatch((member) -> member.name().equals(this.name))) {
                throw new IllegalArgumentException(
                        "join: " + this.name + " is already the address of a member; specify an unused address");
            }
            List<Member> after = new ArrayList<>(members);
            after.add(joining(this.name, this.weight));
            return List.copyOf(after);
        }

    }

    /**
     * A change in which a member leaves.
     *
     * @param member the member that leaves
     */
    record Leave(MemberId member) implements Change {

        @Override
        public List<Member> applyTo(List<Member> members) {
            require("leave", this.member, members);
            return members.stream().filter((other) -> !other.id().equals(this.member)).toList();
        }

    }

    /**
     * A change in which a member gets a different weight.
     *
     * @param member the member whose weight changes
     * @param weight the member's relative share of the children; greater than 0 and at
     * most 1000
     */
    record Weight(MemberId member, double weight) implements Change {

        /**
         * Create a weight change.
         * @throws IllegalArgumentException if the weight is out of range
         */
        public Weight {
            Join.joining(member.value(), weight);
        }

        @Override
        public List<Member> applyTo(List<Member> members) {
            require("member", this.member, members);
            return members.stream().map(this::changed).toList();
        }

        private Member changed(Member other) {
            return other.id().equals(this.member) ? other.withWeight(this.weight) : other;
        }

    }

    private static void require(String name, MemberId id, List<Member> members) {
        List<MemberId> known = members.stream().map(Member::id).toList();
        Values.check(known.contains(id), name, id, "one of " + known);
    }

}
