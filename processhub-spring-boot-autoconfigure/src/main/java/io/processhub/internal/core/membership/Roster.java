package io.processhub.internal.core.membership;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.Succession;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the connected members, oldest first. The lookup indexes are built lazily,
 * because a new snapshot is created for each member that introduces itself.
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

    /** Return all members. May be called from any thread. */
    List<Member> members() {
        return this.members;
    }

    /** Return the members that accept children. May be called from any thread. */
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

    /**
     * Return the member at an address. If a restarted member is still listed next to its
     * replacement, return the replacement.
     */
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

    /** Return whether another member now has the given member's address. */
    boolean hasSuccessor(MemberId before) {
        Member now = at(before.address());
        return now != null && !now.id().equals(before);
    }

}
