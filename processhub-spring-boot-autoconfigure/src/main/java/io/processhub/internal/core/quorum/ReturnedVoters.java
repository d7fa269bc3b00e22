package io.processhub.internal.core.quorum;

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
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Uses member names to recognize voters that have rejoined with new addresses. If a
 * majority of the voters has done so, the remaining voters are too few to accept any
 * change. In that case no other side of a partition can have a quorum either, so the
 * voter set is reset to the connected members.
 */
final class ReturnedVoters {

    /**
     * How long to wait before resetting the voter set. Longer than any pause that a
     * member can survive without being removed from the cluster.
     */
    private static final Duration RESET_DELAY = MembershipView.SILENCE;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final Lease lease;

    private final VoterSetManager voterSetManager;

    /** The member names of the voters that this member has seen, by address. */
    private final Map<String, String> names = new HashMap<>();

    /**
     * Names that two members used at the same time, and that therefore identify neither.
     */
    private final Set<String> shared = new HashSet<>();

    private @Nullable Instant since;

    ReturnedVoters(LocalMember member, LeaseTimes times, Voting voting, Lease lease, VoterSetManager voterSetManager) {
        this.member = member;
        this.times = times;
        this.voting = voting;
        this.lease = lease;
        this.voterSetManager = voterSetManager;
    }

    /**
     * Reset the voter set if a majority of the voters has rejoined with new addresses.
     * Must be called periodically.
     */
    void check() {
        VoterSet present = this.voting.voterSet();
        if (present == null || present.isArbitrated()) {
            return;
        }
        List<Member> here = this.member.membership().members();
        recordNames(present, here);
        Instant first = this.since;
        if (!this.voting.mayVote() || !isOver(present, here)) {
            this.since = null;
        }
        else if (first == null) {
            this.since = this.member.now();
        }
        else if (!this.member.now().isBefore(first.plus(RESET_DELAY).plus(staggerDelay(here)))) {
            this.since = null;
            this.member.warn("A majority of voters rejoined with new addresses (matched by"
                    + " processhub.cluster.member-name). Resetting the voter set to the current members.");
            this.voterSetManager.resize(present.resizedTo());
        }
    }

    private void recordNames(VoterSet present, List<Member> here) {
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
                this.member.warn("Members " + other + " and " + address + " have the same name '" + name
                        + "'. This name will no longer be used to recognize rejoining voters."
                        + " Give each member a unique processhub.cluster.member-name.");
            }
        }
        this.names.keySet().removeIf((address) -> !present.voters().containsKey(address));
    }

    /**
     * Return whether a voter set can no longer form a quorum anywhere. That is the case
     * if too many of its voters are known to be down, and all the remaining voters are
     * connected. A voter is known to be down if another member has its name or address.
     */
    private boolean isOver(VoterSet present, List<Member> here) {
        Set<String> addresses = here.stream().map((member) -> member.id().address()).collect(Collectors.toSet());
        Set<String> returned = here.stream()
            .filter((member) -> !present.hasAdmitted(member.id()))
            .map((member) -> member.labels().getOrDefault(Member.NAME_LABEL, ""))
            .filter((name) -> !this.shared.contains(name))
            .collect(Collectors.toSet());
        List<String> lost = present.voters()
            .keySet()
            .stream()
            .filter((address) -> !addresses.contains(address))
            .toList();
        long gone = lost.size() + here.stream().filter((member) -> isRestarted(present, member.id())).count();
        return !lost.isEmpty() && gone > present.voters().size() - present.majority()
                && lost.stream().allMatch((address) -> returned.contains(this.names.getOrDefault(address, "?")));
    }

    /**
     * Return whether a member has the address of a voter but does not vote in its place
     * yet.
     */
    private boolean isRestarted(VoterSet present, MemberId member) {
        Term letIn = present.admission(member);
        return letIn != null && !present.hasAdmitted(member) && !member.equals(this.member.self())
                && !this.lease.hasConfirmed(member, letIn);
    }

    /**
     * Return how much longer this member waits before it resets the voter set. Each
     * member has a different delay, so that only one of them performs the reset.
     */
    private Duration staggerDelay(List<Member> here) {
        return this.times.duration().multipliedBy(2L * here.indexOf(this.member.membership().self()));
    }

}
