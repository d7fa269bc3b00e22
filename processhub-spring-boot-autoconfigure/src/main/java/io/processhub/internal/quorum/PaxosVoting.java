package io.processhub.internal.quorum;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Voting where the voters agree among themselves on who votes. This member may do so only
 * after it has read what the other voters have granted, and after every lease is over
 * that a member at the same address may have confirmed before a restart.
 */
final class PaxosVoting extends Voting {

    private final LocalMember member;

    private final LeaseTimes times;

    private final GrantTable table;

    private final LongSupplier highestEpoch;

    private final Runnable raised;

    private Term promised = Term.NONE;

    /** Term in which this member was let in when it read the grants of the others. */
    private Term established = Term.NONE;

    /** Term of a predecessor here, once this member has learned what it agreed to. */
    private Term remembered = Term.NONE;

    /**
     * Electorates heard of in which a predecessor at this address voted: any of them may
     * be the last that was agreed to.
     */
    private final List<VoterSet> unread = new ArrayList<>();

    /** When this member was first here, and a predecessor was not any more. */
    private Instant cameAt = Instant.MAX;

    private Instant bornAt = Instant.MAX;

    /** Term in which this address was let in when this member began to learn. */
    private Term learningSince = Term.NONE;

    private final GrantReading reading;

    /**
     * Whether this member, a voter, knows each grant that was made before the present
     * electorate. It does not when a voter was let go: a quorum may have had just that
     * one in common with those that stay.
     */
    private boolean informed = true;

    /** The one before, if it is known: those who voted in it know what was granted. */
    private @Nullable VoterSet former;

    /**
     * What a member knows that has just come: nothing.
     * @param required whether it takes a quorum to run children
     * @param highestEpoch no epoch is known to have been granted that is greater
     * @param raised called when grants made before count no more
     */
    PaxosVoting(LocalMember member, LeaseTimes times, GrantTable table, boolean required, LongSupplier highestEpoch,
            Runnable raised) {
        super(member, required);
        this.member = member;
        this.times = times;
        this.table = table;
        this.reading = new GrantReading(member, table, this::term);
        this.highestEpoch = highestEpoch;
        this.raised = raised;
    }

    Term promised() {
        return this.promised;
    }

    /**
     * Whether this member knows of a later electorate, or has promised to accept none as
     * old as this one: whoever asks has to be told, or this member would stay outside for
     * ever.
     */
    @Override
    boolean isBeyond(Term asked) {
        return term().isAfter(asked) || this.promised.isAfter(asked.first());
    }

    @Override
    VotingMessage.Stand stand(Term asked) {
        return new VotingMessage.Stand(term(), this.promised, term().isAfter(asked) ? electorate() : null, knowledge());
    }

    private VotingMessage.Knowledge knowledge() {
        if (mayVote()) {
            return this.informed ? VotingMessage.Knowledge.ALL : VotingMessage.Knowledge.OWN;
        }
        VoterSet present = electorate();
        boolean wasVoter = present != null && !present.hasVoter(this.member.self())
                && !this.established.equals(Term.NONE) && isPredecessorOver();
        boolean isNew = present != null && present.hasLetIn(this.member.self());
        return wasVoter ? VotingMessage.Knowledge.OWN
                : isNew ? VotingMessage.Knowledge.NEW : VotingMessage.Knowledge.NONE;
    }

    /**
     * Whether another electorate must not be founded here: there is one that this member
     * does not know, wherever those are by now who do.
     */
    boolean isMissingElectorate() {
        return electorate() == null && (hasHeardOfElectorate() || this.member.directory().hasMissedElder());
    }

    /**
     * Promises to accept nothing of an older ballot; answers whether it does.
     * @param latest electorate to be followed; null if one is to be founded
     */
    boolean promise(Term ballot, @Nullable VoterSet latest) {
        if (latest == null && isMissingElectorate()) {
            return false;
        }
        boolean given = ballot.isAfter(this.promised);
        this.promised = given ? ballot : this.promised;
        return given || ballot.equals(this.promised);
    }

    /** Takes over a later electorate, unless a promise forbids it; whether it did. */
    @Override
    boolean adopt(@Nullable VoterSet later, boolean forced) {
        if (later == null || later.isRuled() || !later.term().isAfter(term()) || !forced && isForbidden(later)) {
            return false;
        }
        if (later.floor() > floor()) {
            this.raised.run();
        }
        VoterSet earlier = electorate();
        boolean founded = earlier == null && this.promised.equals(later.term());
        follow(later);
        this.promised = this.promised.isAfter(later.term().first()) ? this.promised : later.term().first();
        // whoever let this very member in knew that it cannot know what was before
        if (forced || later.hasLetIn(this.member.self())) {
            this.unread.clear();
        }
        if (later.hasVoter(this.member.self()) && !remembers()) {
            this.unread.add(later);
        }
        Term admitted = later.voters().get(this.member.self().address());
        if (admitted != null && founded && admitted.equals(later.term())) {
            this.established = admitted;
            this.bornAt = (this.bornAt == Instant.MAX) ? this.member.now() : this.bornAt;
        }
        else if (admitted != null && !admitted.equals(this.established)) {
            // a predecessor has not voted since, however often the electorate changes;
            // this member itself has, if it was let go and comes back
            boolean first = this.bornAt == Instant.MAX && this.cameAt.isBefore(this.member.now());
            this.established = Term.NONE;
            this.bornAt = admitted.equals(this.learningSince) ? this.bornAt : first ? this.cameAt : this.member.now();
            this.learningSince = admitted;
            startReading(later, null);
        }
        else if (admitted != null && earlier != null && !later.keepsAll(earlier)) {
            this.informed = false;
            startReading(later, later.follows(earlier) ? earlier : null);
        }
        note(later);
        return true;
    }

    /** Whether nothing but a promise keeps this member from accepting it. */
    boolean isForbidden(VoterSet later) {
        return later.term().isAfter(term()) && this.promised.isAfter(later.term().first());
    }

    /** Whether the votes of this member count. */
    @Override
    boolean mayVote() {
        VoterSet present = electorate();
        return present != null && isEstablished(present);
    }

    /**
     * Whether this member, a voter, remembers what it agreed to, or has learned it anew.
     */
    boolean remembers() {
        MemberId self = this.member.self();
        VoterSet present = electorate();
        return present != null
                && (present.hasLetIn(self) || this.remembered.equals(present.voters().get(self.address())));
    }

    /**
     * Whether it remembers what it promised before, as a voter of an electorate that it
     * may not have heard of: whoever was let in there has accepted nothing later.
     */
    boolean knowsItsPromises(@Nullable VoterSet latest) {
        return remembers() || latest != null && latest.hasLetIn(this.member.self());
    }

    private boolean isEstablished(VoterSet present) {
        return this.established.equals(present.voters().get(this.member.self().address())) && isPredecessorOver();
    }

    private void startReading(VoterSet present, @Nullable VoterSet former) {
        this.former = former;
        this.reading.restart();
        ask(present);
    }

    private void ask(VoterSet present) {
        this.reading.ask((voter) -> present.hasVoter(voter) || this.former != null && this.former.hasVoter(voter)
                || this.unread.stream().anyMatch((past) -> past.hasVoter(voter)));
    }

    /** Asks again those who have not answered; to be called again and again. */
    @Override
    void read() {
        this.cameAt = (this.cameAt == Instant.MAX) ? this.member.now() : this.cameAt;
        VoterSet present = electorate();
        if (present == null || !present.hasVoter(this.member.self())) {
            return;
        }
        if (!isEstablished(present)) {
            ask(present);
            establish(present);
        }
        else if (!this.informed) {
            ask(present);
            inform(present);
        }
    }

    /**
     * Most of those that stay, this one among them, have a voter in common with every
     * quorum there was, also without the one that was let go. So have fewer, if that one
     * counts, too.
     */
    private void inform(VoterSet present) {
        VoterSet before = this.former;
        this.informed |= this.reading.countMine(present) >= present.majority()
                || before != null && this.reading.countMine(before) >= before.blocking();
    }

    @Override
    void receive(VotingMessage.TableAnswer answer) {
        adopt(answer.stand().electorate(), false);
        Term promised = answer.stand().promised();
        if (this.reading.receive(answer) && !mayVote() && promised.isAfter(this.promised)) {
            this.promised = promised;
        }
        VoterSet present = electorate();
        if (present != null && isEstablished(present)) {
            inform(present);
        }
    }

    private void establish(VoterSet present) {
        // the others have had time to answer since the electorate changed last
        boolean late = isOver(adoptedAt(), 2);
        boolean enough = this.reading.hasReadEnough(present)
                && this.unread.stream().allMatch(this.reading::hasReadEnough);
        Term admitted = present.voters().get(this.member.self().address());
        if (isPredecessorOver() && admitted != null && (enough || late && canBeginAnew(present))) {
            this.established = admitted;
            this.remembered = admitted;
            this.informed = true;
            this.unread.clear();
            this.member.note("this member votes from now on");
            this.table.forgetUpTo(enough ? 0 : this.highestEpoch.getAsLong());
        }
    }

    /**
     * Where too many voters have lost what they knew, and none of them learns it while
     * the others wait once more, those that are here have to do, and nothing that was
     * granted before counts any more. That takes most of them, if each remembers what it
     * agreed to, or if the rest is harmless: else a part of them could have gone on
     * elsewhere.
     */
    private boolean canBeginAnew(VoterSet present) {
        return present.hasLetIn(this.member.self()) && this.reading.hasRead(present, VotingMessage.Knowledge.NEW)
                || this.reading.isRestHarmless(present) && this.unread.stream().allMatch(this.reading::isRestHarmless);
    }

    /** Every lease has ended that a predecessor at this address may have confirmed. */
    private boolean isPredecessorOver() {
        return isOver(this.bornAt, 1);
    }

    private boolean isOver(Instant since, int leases) {
        return !this.member.now().isBefore(since.plus(this.times.patience().multipliedBy(leases)));
    }

}
