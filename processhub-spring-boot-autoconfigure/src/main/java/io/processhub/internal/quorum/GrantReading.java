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
 * Reads the grants of the other voters: all of them anew whenever what they knew before
 * may not be enough.
 */
final class GrantReading {

    private final LocalMember member;

    private final Supplier<Term> term;

    private final GrantTable table;

    private long number;

    private final Map<MemberId, Set<Integer>> partsRead = new HashMap<>();

    /** Addresses of those that have answered, and what they knew then. */
    private final Map<String, Knowledge> sources = new HashMap<>();

    /**
     * Reads nothing yet.
     * @param term of the electorate that this member knows
     */
    GrantReading(LocalMember member, GrantTable table, Supplier<Term> term) {
        this.member = member;
        this.term = term;
        this.table = table;
    }

    /** Forgets who was read; what they granted stays known. */
    void restart() {
        this.number = this.member.nextSequence();
        this.partsRead.clear();
        this.sources.clear();
    }

    /** Asks those voters that are here and have not answered, or did not know enough. */
    void ask(Predicate<MemberId> isVoter) {
        MemberId self = this.member.self();
        for (Member voter : this.member.directory().members()) {
            if (isVoter.test(voter.id()) && !voter.id().equals(self)
                    && this.sources.get(voter.id().address()) != Knowledge.ALL) {
                this.member.send(voter.node(),
                        new VotingMessage.TableRequest(self, this.member.directory().self().node(), this.number));
            }
        }
    }

    /**
     * Takes in what a voter has granted. Whoever still votes in an earlier electorate may
     * yet grant more there, and is read again. False if it answers an earlier question.
     */
    boolean receive(VotingMessage.TableAnswer answer) {
        if (answer.number() != this.number) {
            return false;
        }
        this.table.learn(answer.grants(), this.member.now());
        this.table.forgetUpTo(answer.floor());
        Set<Integer> parts = this.partsRead.computeIfAbsent(answer.voter(), (voter) -> new HashSet<>());
        parts.add(answer.part());
        if (parts.size() == answer.parts() && !this.term.get().isAfter(answer.stand().term())) {
            this.sources.put(answer.voter().address(), answer.stand().knowledge());
        }
        return true;
    }

    /** How many know all that they granted themselves, this member included. */
    int countMine(VoterSet electorate) {
        return count(electorate, Knowledge.OWN) + 1;
    }

    /** How many voters of an electorate have answered that knew at least so much. */
    int count(VoterSet electorate, Knowledge least) {
        return (int) electorate.voters()
            .keySet()
            .stream()
            .map(this.sources::get)
            .filter((known) -> known != null && known.compareTo(least) >= 0)
            .count();
    }

    /** Whether one has answered that knew of everything that was granted. */
    boolean hasReadAll(VoterSet electorate) {
        return count(electorate, Knowledge.ALL) > 0;
    }

    boolean hasReadEnough(VoterSet electorate) {
        return hasRead(electorate, VotingMessage.Knowledge.ALL);
    }

    /**
     * Whether so many have answered that knew at least so much, that one of them took
     * part in whatever was agreed to. For a newcomer these are most voters, itself
     * included; else whoever granted a child together with a predecessor at this address
     * has to be among them.
     */
    boolean hasRead(VoterSet electorate, VotingMessage.Knowledge least) {
        int needed = electorate.hasLetIn(this.member.self()) ? electorate.majority() - 1 : electorate.blocking();
        return count(electorate, least) >= Math.max(1, needed);
    }

    /**
     * Whether no later electorate can have been agreed to that nobody here has heard of:
     * all voters are here, or so many of them remember what they agreed to that the
     * others, those that were started again included, are not most of them.
     */
    boolean isRestHarmless(VoterSet electorate) {
        int answered = count(electorate, VotingMessage.Knowledge.NONE)
                + (electorate.hasVoter(this.member.self()) ? 1 : 0);
        return answered == electorate.voters().size()
                || count(electorate, VotingMessage.Knowledge.OWN) >= electorate.blocking();
    }

}
