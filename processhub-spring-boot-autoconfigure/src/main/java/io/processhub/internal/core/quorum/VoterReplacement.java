package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a member that is not a voter replaces the voters. Normally it waits for
 * them to add it. Voters that do not respond may still be active on another side of a
 * partition. They are therefore replaced only in the following cases, which rule that
 * out:
 * <ul>
 * <li>All voters have left.</li>
 * <li>One voter is known not to vote, because it has certainly crashed or is this member
 * itself. The others cannot renew their leases without it or the arbiter.</li>
 * <li>The record has not been confirmed for longer than the voters may continue without
 * the arbiter.</li>
 * </ul>
 */
final class VoterReplacement {

    /**
     * Delay before warning about unreachable voters. Members that start together, or that
     * were briefly disconnected, find each other within this time.
     */
    private static final Duration WARNING_DELAY = Duration.ofSeconds(5);

    /** What this member does next. */
    enum Decision {

        /** Do nothing yet. */
        WAIT,

        /** Read the record again soon. */
        READ,

        /** Replace the record. */
        REPLACE,

        /** Replace the record unless it has been confirmed since it was read. */
        REPLACE_IF_IDLE

    }

    private final LocalMember member;

    private final LeaseTimes times;

    private final Duration outage;

    private final ArbiterVoting voting;

    private final Lease lease;

    private final LiveVoterSelector selector;

    private final boolean shortWhenAlone;

    private final IdleRecordDetector idle;

    private List<MemberId> crashedPredecessors = List.of();

    private Instant outsideSince = Instant.MAX;

    private boolean forced;

    private boolean warned;

    private boolean awaitingAbsentVoters;

    VoterReplacement(LocalMember member, LeaseTimes times, Duration outage, ArbiterVoting voting, Lease lease,
            LiveVoterSelector selector, boolean shortWhenAlone) {
        this.member = member;
        this.times = times;
        this.outage = outage;
        this.voting = voting;
        this.lease = lease;
        this.selector = selector;
        this.shortWhenAlone = shortWhenAlone;
        this.idle = new IdleRecordDetector(outage, shortWhenAlone);
    }

    void setCrashedPredecessors(List<MemberId> members) {
        this.crashedPredecessors = members;
    }

    /** Treat all absent members as permanently lost. */
    void force() {
        this.forced = true;
    }

    /** Record a response of the arbiter that has just arrived. */
    void observe(@Nullable ArbiterRecord arbiterRecord, Instant sentAt) {
        this.idle.observe(arbiterRecord, sentAt, this.member.now());
    }

    /** Record whether this member is a voter. Must be called periodically. */
    void update(boolean inside) {
        this.warned &= !inside;
        this.forced &= !inside;
        this.awaitingAbsentVoters &= !inside;
        this.outsideSince = inside ? Instant.MAX
                : this.outsideSince.isBefore(this.member.now()) ? this.outsideSince : this.member.now();
    }

    /**
     * Return whether this member has found no voter, and has had to wait for longer than
     * a member may be silent.
     */
    boolean isAwaitingAbsentVoters() {
        return this.awaitingAbsentVoters;
    }

    Decision decide(@Nullable ArbiterRecord last) {
        boolean vacant = last == null || last.voterSet().voters().isEmpty();
        if (vacant && !this.forced && !hasMetAllNodes()) {
            // They may be voters that a restored backup lacks. The turns begin once they
            // are known.
            this.outsideSince = this.member.now();
            return Decision.WAIT;
        }
        if (!isTurn()) {
            return Decision.WAIT;
        }
        if (!this.forced && knowsLaterVoters(last)) {
            return Decision.READ;
        }
        if (last == null || vacant || this.forced) {
            this.forced = false;
            return Decision.REPLACE;
        }
        if (isAnyVoterResponsive(last.voterSet())) {
            this.awaitingAbsentVoters &= this.voting.voters().isEmpty();
            return Decision.READ;
        }
        if (last.seen() && (last.voterSet().hasVoter(this.member.self()) || hasDeadVoter(last))) {
            return (last.voterSet().voters().size() == 1 || haveLongLeasesEnded()) ? Decision.REPLACE : Decision.READ;
        }
        if (this.idle.isExpired(this.member.now())) {
            return Decision.REPLACE_IF_IDLE;
        }
        this.awaitingAbsentVoters |= this.voting.voters().isEmpty()
                && !this.idle.isExpired(this.member.now().plus(this.times.removalTimeout()));
        warnUnreachableVoters(last);
        return Decision.READ;
    }

    /**
     * Return whether a slow member's lease, which the missing voter may have confirmed,
     * expires within the usual wait after the replacement.
     */
    private boolean haveLongLeasesEnded() {
        return this.member.hasElapsed(
                LeaseTimes.reservationFor(LeaseTimes.MAX_EXTENSION).minus(this.times.reservationTimeout()),
                this.idle.seenSince());
    }

    /**
     * Return whether responsive voters use a later record, which they write again if the
     * arbiter has lost it.
     */
    private boolean knowsLaterVoters(@Nullable ArbiterRecord last) {
        VoterSet known = this.voting.voterSet();
        return known != null && (last == null || known.term().isAfter(last.voterSet().term()))
                && isAnyVoterResponsive(known);
    }

    private void warnUnreachableVoters(ArbiterRecord last) {
        // An evicted member has logged the cause already.
        if (!this.warned && !last.voterSet().hasVoter(this.member.self())
                && this.lease.confirmedAt().equals(Instant.MIN)
                && this.member.hasElapsed(WARNING_DELAY.plus(last.timeout()), this.outsideSince)) {
            this.warned = true;
            this.member.warn("This member cannot reach any voter that the arbiter database lists: "
                    + LiveVoterSelector.voters(last.voterSet()).keySet()
                    + ". If they are running, check the network and whether another cluster shares the database."
                    + " Otherwise they were killed, or lost the database or its proxy before they had shut down."
                    + " Children start here after those voters have left, or have been out of contact with the "
                    + "database for " + this.outage.toSeconds() + " s (processhub.partition-tolerance.database.outage),"
                    + " or after resetClusterSize is called.");
        }
    }

    /**
     * Return whether it is this member's turn to replace the voters. A member waits one
     * lease duration for each older member, so that the oldest acts first.
     */
    private boolean isTurn() {
        List<MemberId> staying = this.member.membership().staying().stream().map(Member::id).toList();
        return this.member.hasElapsed(
                this.times.duration().multipliedBy(Math.max(0, staying.indexOf(this.member.self()))),
                this.outsideSince);
    }

    /**
     * Return whether a voter has responded recently, or the voters have not had enough
     * time to respond.
     */
    private boolean isAnyVoterResponsive(VoterSet voterSet) {
        // A lone voter that reaches the arbiter confirms the record twice per lease
        // duration.
        boolean alone = this.shortWhenAlone && this.member.membership().otherNodes().isEmpty();
        Duration timeout = this.times.duration().multipliedBy(alone ? 1 : 2);
        return !hasMetAllNodes() || !this.member.hasElapsed(timeout, this.outsideSince) || LiveVoterSelector
            .voters(voterSet)
            .keySet()
            .stream()
            .anyMatch((voter) -> !this.lease.isReading(voter)
                    && (!this.member.hasElapsed(timeout, this.lease.lastResponse(voter)) || isMerelySilent(voter)));
    }

    private boolean isMerelySilent(MemberId voter) {
        Instant lastContact = Collections.max(List.of(this.outsideSince, this.lease.lastResponse(voter)));
        return !voter.equals(this.member.self()) && this.member.membership().isPresent(voter)
                && !this.member.hasRunFor(this.times.removalTimeout(), lastContact);
    }

    private boolean hasMetAllNodes() {
        return this.member.membership().knowsAllNodes()
                || this.member.hasElapsed(MembershipView.SILENCE, this.member.membership().lastArrival());
    }

    /**
     * Return whether a voter has certainly crashed. That is the case if this member runs
     * at the voter's address on the same machine, and the record has not changed since
     * this member first read it. The addresses of other members prove nothing: while this
     * member is disconnected, it may still list a member that has since been replaced.
     */
    private boolean hasDeadVoter(ArbiterRecord last) {
        return !this.idle.hasChanged() && this.selector.predecessor(last.voterSet())
            .filter((voter) -> last.voterSet().voters().size() == 1 || hasKeptItsVote(voter))
            .isPresent();
    }

    /** The other voters continue without one that has resigned. */
    private boolean hasKeptItsVote(MemberId predecessor) {
        return this.crashedPredecessors.contains(predecessor);
    }

}
