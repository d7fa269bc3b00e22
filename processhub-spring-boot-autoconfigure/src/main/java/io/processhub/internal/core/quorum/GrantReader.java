package io.processhub.internal.core.quorum;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.protocol.VotingMessage.Knowledge;

/**
 * Reads the grants of the other voters into this member's {@link GrantTable}. All voters
 * are read again whenever their earlier responses may no longer be sufficient.
 */
final class GrantReader {

    private final LocalMember member;

    private final Supplier<Term> term;

    private final GrantTable table;

    private long number;

    /**
     * The parts that have arrived. Those that a voter sent under another status do not
     * complete each other.
     */
    private final Map<List<Object>, Set<Integer>> partsRead = new HashMap<>();

    /** How much each voter reported to know about past grants, by the voter's address. */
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
                this.member.send(voter.node(), new VotingMessage.TableRequest(self, this.member.node(), this.number));
            }
        }
    }

    /**
     * Merge a voter's grants into the table. If the voter still uses an older voter set
     * than this member, it may grant more children under that set. It therefore does not
     * count as read yet.
     * @return {@code false} if the response belongs to a request from before the last
     * {@link #restart()}
     */
    boolean receive(VotingMessage.TableResponse answer) {
        if (answer.number() != this.number) {
            return false;
        }
        this.table.merge(answer.grants(), this.member.now());
        this.table.mergeReservations(answer.reservedMillis(), this.member.now());
        this.table.raiseFloor(answer.floor());
        Set<Integer> parts = this.partsRead.computeIfAbsent(
                List.of(answer.voter(), answer.status().term(), answer.status().knowledge(), answer.parts()),
                (_) -> new HashSet<>());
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
     * Return the number of voters in the given set that have responded and reported at
     * least the given {@link Knowledge} level.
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
     * Return whether so many voters have responded that at least one of them took part in
     * each past decision. Only voters with at least the given {@link Knowledge} level
     * count. If this member was newly added, they must form a majority together with it.
     * If this member has restarted, they must overlap with every quorum in which it voted
     * before the restart.
     */
    boolean hasRead(VoterSet voterSet, VotingMessage.Knowledge least) {
        int needed = voterSet.hasAdmitted(this.member.self()) ? voterSet.majority() - 1 : voterSet.blocking();
        return count(voterSet, least) >= Math.max(1, needed);
    }

    /**
     * Return whether the voters that have not responded cannot have chosen a newer voter
     * set on their own. That is the case if all voters have responded. It is also the
     * case if so many of those that responded remember what they accepted that the rest,
     * including restarted voters, are not a majority.
     */
    boolean isRestHarmless(VoterSet voterSet) {
        int answered = count(voterSet, VotingMessage.Knowledge.NONE) + (voterSet.hasVoter(this.member.self()) ? 1 : 0);
        return answered == voterSet.voters().size()
                || count(voterSet, VotingMessage.Knowledge.OWN) >= voterSet.blocking();
    }

}
