package io.processhub.internal.protocol;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Succession;
import org.jspecify.annotations.Nullable;

/**
 * Members that are here at a time, eldest first. What is needed to look them up is made
 * when somebody does: while many of them introduce themselves, each has a roster of its
 * own.
 */
final class Roster {

    private final List<Member> members;

    private final List<Member> taking;

    private @Nullable Set<MemberId> ids;

    private @Nullable Map<String, Member> byAddress;

    Roster(List<Member> members) {
        this.members = List.copyOf(members);
        this.taking = List.copyOf(Succession.taking(this.members));
    }

    /** May be asked from any thread. */
    List<Member> members() {
        return this.members;
    }

    /** Those of them that take children. May be asked from any thread. */
    List<Member> taking() {
        return this.taking;
    }

    boolean has(MemberId id) {
        Set<MemberId> known = this.ids;
        if (known == null) {
            known = this.members.stream().map(Member::id).collect(Collectors.toSet());
            this.ids = known;
        }
        return known.contains(id);
    }

    /** The member at an address; the youngest, if another one has yet to be missed. */
    @Nullable Member at(String address) {
        Map<String, Member> known = this.byAddress;
        if (known == null) {
            known = HashMap.newHashMap(this.members.size());
            for (Member member : this.members) {
                known.put(member.id().address(), member);
            }
            this.byAddress = known;
        }
        return known.get(address);
    }

    /** Whether someone else has come to the address of a member. */
    boolean hasSuccessor(MemberId before) {
        Member now = at(before.address());
        return now != null && !now.id().equals(before);
    }

}
