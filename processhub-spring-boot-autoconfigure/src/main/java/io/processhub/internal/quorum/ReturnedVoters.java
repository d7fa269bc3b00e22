package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.MembershipView;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Voters that have come back at other addresses, under the names that they had. Where
 * most voters did, those that are left are too few to agree to anything. But then nobody
 * can go on elsewhere either, so the electorate begins anew with those who are here.
 */
final class ReturnedVoters {

    /** Longer than any pause after which a member is still taken for the same. */
    private static final Duration PATIENCE = MembershipView.SILENCE;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final Lease lease;

    private final VoterSetManager chair;

    /** Names of members that were here, by their addresses. */
    private final Map<String, String> names = new HashMap<>();

    /** Names that two members had at the same time: they say nothing of either. */
    private final Set<String> shared = new HashSet<>();

    private @Nullable Instant since;

    ReturnedVoters(LocalMember member, LeaseTimes times, Voting voting, Lease lease, VoterSetManager chair) {
        this.member = member;
        this.times = times;
        this.voting = voting;
        this.lease = lease;
        this.chair = chair;
    }

    /** To be called again and again. */
    void look() {
        VoterSet present = this.voting.electorate();
        if (present == null || present.isRuled()) {
            return;
        }
        List<Member> here = this.member.directory().members();
        note(present, here);
        Instant first = this.since;
        if (!this.voting.mayVote() || !isOver(present, here)) {
            this.since = null;
        }
        else if (first == null) {
            this.since = this.member.now();
        }
        else if (!this.member.now().isBefore(first.plus(PATIENCE).plus(turn(here)))) {
            this.since = null;
            this.member.warn("most voters have come back at other addresses, by their names: those who are here vote"
                    + " from now on");
            this.chair.resize(present.resizedTo());
        }
    }

    private void note(VoterSet present, List<Member> here) {
        Map<String, String> seen = new HashMap<>();
        for (Member member : here) {
            String address = member.id().address();
            String name = member.labels().get(Member.NAME_LABEL);
            if (name == null) {
                continue;
            }
            this.names.put(address, name);
            String other = seen.put(name, address);
            if (other != null && !other.equals(address) && this.shared.add(name)) {
                this.member.warn("members " + other + " and " + address + " have the same name, '" + name
                        + "' (processhub.cluster.member-name): nobody is known by it from now on");
            }
        }
        this.names.keySet().removeIf((address) -> !present.voters().containsKey(address));
    }

    /**
     * Whether nobody can act by the votes of an electorate any more: most voters are
     * gone, as others have their names or addresses, and the rest is here.
     */
    private boolean isOver(VoterSet present, List<Member> here) {
        Set<String> addresses = here.stream().map((member) -> member.id().address()).collect(Collectors.toSet());
        Set<String> returned = here.stream()
            .filter((member) -> !present.hasLetIn(member.id()))
            .map((member) -> member.labels().getOrDefault(Member.NAME_LABEL, ""))
            .filter((name) -> !this.shared.contains(name))
            .collect(Collectors.toSet());
        List<String> lost = present.voters()
            .keySet()
            .stream()
            .filter((address) -> !addresses.contains(address))
            .toList();
        long gone = lost.size() + here.stream().filter((member) -> hasForgotten(present, member.id())).count();
        return !lost.isEmpty() && gone > present.voters().size() - present.majority()
                && lost.stream().allMatch((address) -> returned.contains(this.names.getOrDefault(address, "?")));
    }

    /** Whether a member is where a voter was, and does not vote in its place yet. */
    private boolean hasForgotten(VoterSet present, MemberId member) {
        Term letIn = present.admission(member);
        return letIn != null && !present.hasLetIn(member) && !member.equals(this.member.self())
                && !this.lease.hasConfirmed(member, letIn);
    }

    /** Several may see it, and one is to act. */
    private Duration turn(List<Member> here) {
        return this.times.duration().multipliedBy(2L * here.indexOf(this.member.directory().self()));
    }

}
