package io.processhub.internal.quorum;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.protocol.VotingMessage;
import io.processhub.internal.protocol.VotingMessage.Knowledge;

/**
 * Reads the grants of the other voters into this member's {@link GrantTable}. All voters
 * are read again whenever their earlier responses may no longer be sufficient.
 */
final class GrantReader {

    private final LocalMember member;

    private final Supplier<Term> term;

    private final GrantTable table;

    private long number;

    private final Map<MemberId, Set<Integer>> partsRead = new HashMap<>();

    /** The knowledge that each voter reported in its response, by address. */
    private final Map<String, Knowledge> sources = new HashMap<>();

    /**
     * Create an instance that has not started reading.
     * @param term supplies the term of this member's current voter set
     */
    GrantReader(LocalMember member, GrantTable table, Supplier<Term> term) {
        this.member = member;
        this.term = term;
        this.table = table;
    }

    /** Start over with all voters. Grants that have already been read are retained. */
    void restart() {
        this.number = this.member.nextSequence();
        this.partsRead.clear();
        this.sources.clear();
    }

    /**
     * Request the grants of the connected voters that have not responded, or whose
     * knowledge was incomplete.
     */
    void requestGrants(Predicate<MemberId> isVoter) {
        MemberId self = this.member.self();
        for (Member voter : this.member.membership().members()) {
            if (isVoter.test(voter.id()) && !voter.id().equals(self)
                    && this.sources.get(voter.id().address()) != Knowledge.ALL) {
                this.member.send(voter.node(),
                        new VotingMessage.TableRequest(self, this.member.membership().self().node(), this.number));
            }
        }
    }

    /**
     * Merge a voter's grants into the table. A voter that is still in an earlier voter
     * set may grant more under that set, so it does not count as read.
     * @return {@code false} if the response belongs to an earlier request
     */
    boolean receive(VotingMessage.TableResponse answer) {
        if (answer.number() != this.number) {
            return false;
        }
        this.table.merge(answer.grants(), this.member.now());
        this.table.raiseFloor(answer.floor());
        Set<Integer> parts = this.partsRead.computeIfAbsent(answer.voter(), (voter) -> new HashSet<>());
        parts.add(answer.part());
        if (parts.size() == answer.parts() && !this.term.get().isAfter(answer.status().term())) {
            this.sources.put(answer.voter().address(), answer.status().knowledge());
        }
        return true;
    }

    /**
     * Return the number of voters, including this member, that know all of their own
     * grants.
     */
    int countIncludingSelf(VoterSet voterSet) {
        return count(voterSet, Knowledge.OWN) + 1;
    }

    /**
     * Return the number of voters in the given set that have responded with at least the
     * given knowledge.
     */
    int count(VoterSet voterSet, Knowledge least) {
        return (int) voterSet.voters()
            .keySet()
            .stream()
            .map(this.sources::get)
            .filter((known) -> known != null && known.compareTo(least) >= 0)
            .count();
    }

    /** Return whether a voter that knows every grant has responded. */
    boolean hasReadAll(VoterSet voterSet) {
        return count(voterSet, Knowledge.ALL) > 0;
    }

    boolean hasReadEnough(VoterSet voterSet) {
        return hasRead(voterSet, VotingMessage.Knowledge.ALL);
    }

    /**
     * Return whether enough voters have responded with at least the given knowledge that
     * one of them took part in every past decision. A newly added voter needs a majority,
     * counting itself. A restarted voter needs enough voters to include one of those that
     * granted a child together with its predecessor at this address.
     */
    boolean hasRead(VoterSet voterSet, VotingMessage.Knowledge least) {
        int needed = voterSet.hasAdmitted(this.member.self()) ? voterSet.majority() - 1 : voterSet.blocking();
        return count(voterSet, least) >= Math.max(1, needed);
    }

    /**
     * Return whether it is impossible that a later voter set was chosen without any
     * connected member knowing. That is the case if all voters are present, or if so many
     * of them remember what they accepted that the rest, including restarted voters, are
     * not a majority.
     */
    boolean isRestHarmless(VoterSet voterSet) {
        int answered = count(voterSet, VotingMessage.Knowledge.NONE) + (voterSet.hasVoter(this.member.self()) ? 1 : 0);
        return answered == voterSet.voters().size()
                || count(voterSet, VotingMessage.Knowledge.OWN) >= voterSet.blocking();
    }

}
