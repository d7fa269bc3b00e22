package io.processhub.internal.core.quorum;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * {@link Voting} in which the voters agree on the voter set among themselves. This member
 * may vote only after it has read the grants of the other voters. It must also wait for
 * the expiry of all leases that a <em>predecessor</em> may have confirmed. A predecessor
 * is a member that ran at the same address before this one, typically before a restart.
 */
final class PaxosVoting extends Voting {

    private final LocalMember member;

    private final LeaseTimes times;

    private final GrantTable table;

    private final LongSupplier highestEpoch;

    private final Runnable onFloorRaised;

    private Term promised = Term.NONE;

    /**
     * The {@link Term} in which this member's address was added as a voter. Remains
     * {@link Term#NONE} until this member has read the grants.
     */
    private Term established = Term.NONE;

    /**
     * The {@link Term} in which a previous member at this address was added as a voter.
     * Set once this member has learned which voter sets that member accepted.
     */
    private Term remembered = Term.NONE;

    /**
     * The known voter sets in which a previous member at this address voted. Any of them
     * may be the last one that was chosen, so the voters of each must be read.
     */
    private final List<VoterSet> unread = new ArrayList<>();

    /** When this member joined. Any previous member at this address was down by then. */
    private Instant joinedAt = Instant.MAX;

    private Instant predecessorDownAt = Instant.MAX;

    /**
     * The {@link Term} in which this address was added as a voter, as known when this
     * member started to read the grants.
     */
    private Term learningSince = Term.NONE;

    private final GrantReader grantReader;

    /**
     * Whether this voter knows every grant made before the current voter set. Becomes
     * {@code false} when a voter is removed, because a current quorum may then include
     * none of the voters that made a past grant.
     */
    private boolean informed = true;

    /** The preceding voter set, if known. Its voters know the earlier grants. */
    private @Nullable VoterSet former;

    /**
     * Create an instance that does not know a voter set yet.
     * @param required whether running children requires a quorum
     * @param highestEpoch supplies a value at least as high as every epoch that this
     * member knows to have been granted
     * @param onFloorRaised called when a new voter set raises the {@link VoterSet#floor()
     * lower limit for epochs}, which invalidates the existing grants
     */
    PaxosVoting(LocalMember member, LeaseTimes times, GrantTable table, boolean required, LongSupplier highestEpoch,
            Runnable onFloorRaised) {
        super(member, required);
        this.member = member;
        this.times = times;
        this.table = table;
        this.grantReader = new GrantReader(member, table, this::term);
        this.highestEpoch = highestEpoch;
        this.onFloorRaised = onFloorRaised;
    }

    Term promised() {
        return this.promised;
    }

    /**
     * Return whether a request's term is outdated, because this member knows a newer
     * voter set or has promised to reject any set that old. This member must then send
     * its status to the requester, or it would be excluded from voting indefinitely.
     */
    @Override
    boolean isBeyond(Term asked) {
        return term().isAfter(asked) || this.promised.isAfter(asked.first());
    }

    @Override
    VotingMessage.VoterStatus status(Term asked) {
        return new VotingMessage.VoterStatus(term(), this.promised, term().isAfter(asked) ? voterSet() : null,
                knowledge());
    }

    private VotingMessage.Knowledge knowledge() {
        if (mayVote()) {
            return this.informed ? VotingMessage.Knowledge.ALL : VotingMessage.Knowledge.OWN;
        }
        VoterSet present = voterSet();
        boolean wasVoter = present != null && !present.hasVoter(this.member.self())
                && !this.established.equals(Term.NONE) && isPredecessorOver();
        boolean isNew = present != null && present.hasAdmitted(this.member.self());
        return wasVoter ? VotingMessage.Knowledge.OWN
                : isNew ? VotingMessage.Knowledge.NEW : VotingMessage.Knowledge.NONE;
    }

    /**
     * Give the Paxos promise: reject all proposals whose ballot is lower than the given
     * one.
     * @param latest the voter set that the proposer intends to replace, or {@code null}
     * if it intends to create the initial one
     * @return whether the promise was given
     */
    boolean promise(Term ballot, @Nullable VoterSet latest) {
        if (latest == null && isMissingVoterSet()) {
            return false;
        }
        boolean given = ballot.isAfter(this.promised);
        this.promised = given ? ballot : this.promised;
        return given || ballot.equals(this.promised);
    }

    /**
     * Adopt a voter set if it is newer than the current one and no Paxos promise forbids
     * it. Return whether it was adopted.
     */
    @Override
    boolean adopt(@Nullable VoterSet later, boolean forced) {
        if (later == null || later.isArbitrated() || !later.term().isAfter(term()) || !forced && isForbidden(later)) {
            return false;
        }
        if (later.floor() > floor()) {
            this.onFloorRaised.run();
        }
        VoterSet earlier = voterSet();
        boolean founded = earlier == null && this.promised.equals(later.term());
        follow(later);
        this.promised = this.promised.isAfter(later.term().first()) ? this.promised : later.term().first();
        // There is nothing to recover if this very member was added, rather than a
        // previous member at its address: the voters knew that it has no earlier state.
        if (forced || later.hasAdmitted(this.member.self())) {
            this.unread.clear();
        }
        if (later.hasVoter(this.member.self()) && !remembers()) {
            this.unread.add(later);
        }
        Term admitted = later.voters().get(this.member.self().address());
        if (admitted != null && founded && admitted.equals(later.term())) {
            this.established = admitted;
            this.predecessorDownAt = (this.predecessorDownAt == Instant.MAX) ? this.member.now()
                    : this.predecessorDownAt;
        }
        else if (admitted != null && !admitted.equals(this.established)) {
            // A previous member at this address cannot have voted since this member
            // joined, so the wait for its leases counts from then. If this member was
            // removed and is added again, it may have voted itself, so the wait counts
            // from now.
            boolean first = this.predecessorDownAt == Instant.MAX && this.joinedAt.isBefore(this.member.now());
            this.established = Term.NONE;
            this.predecessorDownAt = admitted.equals(this.learningSince) ? this.predecessorDownAt
                    : first ? this.joinedAt : this.member.now();
            this.learningSince = admitted;
            startReading(later, null);
        }
        else if (admitted != null && earlier != null && !later.keepsAll(earlier)) {
            this.informed = false;
            startReading(later, later.follows(earlier) ? earlier : null);
        }
        logVoterSet(later);
        return true;
    }

    /**
     * Return whether this member would accept a voter set if it had not promised to
     * reject the set's ballot.
     */
    boolean isForbidden(VoterSet later) {
        return later.term().isAfter(term()) && this.promised.isAfter(later.term().first());
    }

    @Override
    boolean mayVote() {
        VoterSet present = voterSet();
        return present != null && isEstablished(present);
    }

    /**
     * Return whether this voter remembers which voter sets it accepted, or has recovered
     * that information after a restart.
     */
    boolean remembers() {
        MemberId self = this.member.self();
        VoterSet present = voterSet();
        return present != null
                && (present.hasAdmitted(self) || this.remembered.equals(present.voters().get(self.address())));
    }

    /**
     * Return whether this member remembers all Paxos promises that were given from its
     * address. That also holds if this very member was added in {@code latest}, even if
     * it has not received that voter set yet. It then cannot have accepted a newer set.
     */
    boolean knowsItsPromises(@Nullable VoterSet latest) {
        return remembers() || latest != null && latest.hasAdmitted(this.member.self());
    }

    private boolean isEstablished(VoterSet present) {
        return this.established.equals(present.voters().get(this.member.self().address())) && isPredecessorOver();
    }

    private void startReading(VoterSet present, @Nullable VoterSet former) {
        this.former = former;
        this.grantReader.restart();
        requestGrants(present);
    }

    private void requestGrants(VoterSet present) {
        this.grantReader
            .requestGrants((voter) -> present.hasVoter(voter) || this.former != null && this.former.hasVoter(voter)
                    || this.unread.stream().anyMatch((past) -> past.hasVoter(voter)));
    }

    /**
     * Request the grants again from the voters that have not responded. Must be called
     * periodically.
     */
    @Override
    void read() {
        this.joinedAt = (this.joinedAt == Instant.MAX) ? this.member.now() : this.joinedAt;
        VoterSet present = voterSet();
        if (present == null || !present.hasVoter(this.member.self())) {
            return;
        }
        if (!isEstablished(present)) {
            requestGrants(present);
            establish(present);
        }
        else if (!this.informed) {
            requestGrants(present);
            inform(present);
        }
    }

    /**
     * Set {@link #informed} if the grants of enough voters have been read since a voter
     * was removed. A majority of the remaining voters, including this member, is enough
     * because it overlaps with every past quorum. Fewer of them are enough if the removed
     * voter has been read as well.
     */
    private void inform(VoterSet present) {
        VoterSet before = this.former;
        this.informed |= this.grantReader.countIncludingSelf(present) >= present.majority()
                || before != null && this.grantReader.countIncludingSelf(before) >= before.blocking();
    }

    @Override
    void receive(VotingMessage.TableResponse answer) {
        adopt(answer.status().voterSet(), false);
        Term promised = answer.status().promised();
        if (this.grantReader.receive(answer) && !mayVote() && promised.isAfter(this.promised)) {
            this.promised = promised;
        }
        VoterSet present = voterSet();
        if (present != null && isEstablished(present)) {
            inform(present);
        }
    }

    private void establish(VoterSet present) {
        // Whether the other voters have had time to respond since the voter set last
        // changed.
        boolean late = isOver(adoptedAt(), 2);
        boolean enough = this.grantReader.hasReadEnough(present)
                && this.unread.stream().allMatch(this.grantReader::hasReadEnough);
        Term admitted = present.voters().get(this.member.self().address());
        if (isPredecessorOver() && admitted != null && (enough || late && canStartFromScratch(present))) {
            this.established = admitted;
            this.remembered = admitted;
            this.informed = true;
            this.unread.clear();
            this.member.info("This member is now an active voter.");
            this.table.raiseFloor(enough ? 0 : this.highestEpoch.getAsLong());
        }
    }

    /**
     * Return whether this member may start voting without knowing the earlier grants,
     * which invalidates them all. This is the fallback when too many voters have lost
     * their state, and waiting longer has not helped. One of two conditions must hold: a
     * majority of the voters remember what they accepted, or the absent voters cannot
     * have chosen a newer voter set. Otherwise, some voters could have continued on
     * another side of a partition.
     */
    private boolean canStartFromScratch(VoterSet present) {
        return present.hasAdmitted(this.member.self()) && this.grantReader.hasRead(present, VotingMessage.Knowledge.NEW)
                || this.grantReader.isRestHarmless(present)
                        && this.unread.stream().allMatch(this.grantReader::isRestHarmless);
    }

    /**
     * Return whether all leases have expired that a previous member at this address may
     * have confirmed.
     */
    private boolean isPredecessorOver() {
        return isOver(this.predecessorDownAt, 1);
    }

    private boolean isOver(Instant since, int leases) {
        return !this.member.now().isBefore(since.plus(this.times.reservationTimeout().multipliedBy(leases)));
    }

}
