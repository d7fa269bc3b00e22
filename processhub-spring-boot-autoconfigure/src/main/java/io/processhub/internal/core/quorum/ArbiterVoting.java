package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * {@link Voting} in which an arbiter outside the cluster decides the voter set. A quorum
 * consists of all voters, so each voter knows every grant. This member may vote once it
 * has read the grants from another voter. If it is the only voter, it waits instead until
 * all previously confirmed leases have expired. It stops voting before the arbiter can
 * allow another member to replace it.
 */
final class ArbiterVoting extends Voting {

    private final LeaseTimes times;

    private final GrantTable table;

    private final ArbiterLease arbiterLease;

    private final Runnable onFloorRaised;

    private final GrantReader grantReader;

    /**
     * The {@link Term} in which this member was added as a voter. Remains
     * {@link Term#NONE} until this member has read the grants.
     */
    private Term established = Term.NONE;

    private Instant admittedAt = Instant.MAX;

    /**
     * A voter set that has followed a vacancy in which all earlier leases have expired.
     */
    private Term afterVacancy = Term.NONE;

    /** The voters that have {@linkplain Resignations resigned}, possibly this member. */
    private final Set<MemberId> resigned = new LinkedHashSet<>();

    /**
     * Create an instance that does not know a voter set yet.
     * @param onFloorRaised called when a new voter set raises the {@link VoterSet#floor()
     * lower limit for epochs}, which invalidates the existing grants
     */
    ArbiterVoting(LocalMember member, LeaseTimes times, GrantTable table, ArbiterLease arbiterLease,
            Runnable onFloorRaised) {
        super(member, true);
        this.times = times;
        this.table = table;
        this.arbiterLease = arbiterLease;
        this.onFloorRaised = onFloorRaised;
        this.grantReader = new GrantReader(member, table, this::term);
    }

    /**
     * Return whether this member is a voter and has read the grants. To vote, it also
     * needs a valid {@link ArbiterLease}.
     */
    boolean isEstablished() {
        VoterSet present = voterSet();
        return present != null && this.established.equals(present.admission(member().self()));
    }

    @Override
    boolean mayVote() {
        return isEstablished() && isSafe();
    }

    @Override
    boolean mayVoteProvisionally() {
        VoterSet present = voterSet();
        return present != null && present.voters().size() > 1 && present.hasVoter(member().self()) && !isEstablished()
                && isSafe();
    }

    private boolean isSafe() {
        return this.arbiterLease.isValid(term().ballot(), member().now());
    }

    @Override
    boolean isArbitrated() {
        return true;
    }

    @Override
    boolean awaitsArbiter() {
        return !this.arbiterLease.coversNextRecord(member().now());
    }

    /** A longer lease must also expire before another member can replace the voters. */
    @Override
    Duration promise(Duration extension) {
        return extension.isZero() ? extension : Collections.min(List.of(extension, LeaseTimes.MAX_EXTENSION,
                this.arbiterLease.remaining(term().ballot(), member().now()).plus(this.times.duration())));
    }

    /** Let a voter set begin without the wait for earlier leases. */
    void followsVacancy(Term term) {
        this.afterVacancy = term;
    }

    void resign(MemberId voter) {
        this.resigned.add(voter);
    }

    boolean hasResigned(MemberId voter) {
        return this.resigned.contains(voter);
    }

    /**
     * A voter that has resigned continues only without those that did so earlier, so no
     * two voters continue without each other.
     */
    @Override
    List<String> waived() {
        VoterSet present = voterSet();
        return (present == null || this.resigned.isEmpty()) ? List.of()
                : this.resigned.stream()
                    .takeWhile((voter) -> !voter.equals(member().self()))
                    .filter(present::hasVoter)
                    .map(MemberId::address)
                    .toList();
    }

    @Override
    boolean isBeyond(Term asked) {
        return term().isAfter(asked);
    }

    @Override
    VotingMessage.VoterStatus status(Term asked) {
        return new VotingMessage.VoterStatus(term(), term(), isBeyond(asked) ? voterSet() : null,
                mayVote() ? VotingMessage.Knowledge.ALL : VotingMessage.Knowledge.NONE);
    }

    @Override
    boolean adopt(@Nullable VoterSet later, boolean forced) {
        if (later == null || !later.isArbitrated() || !later.term().isAfter(term())) {
            return false;
        }
        if (later.floor() > floor()) {
            this.onFloorRaised.run();
        }
        awaitSilentVoters(later);
        follow(later);
        this.table.setVoters(LiveVoterSelector.voters(later).keySet(), member().now());
        this.resigned.removeIf((voter) -> !later.hasVoter(voter) && !voter.equals(member().self()));
        if (later.voters().size() == 1) {
            // The wait of a lone voter must cover its provisional votes.
            this.admittedAt = member().now();
        }
        Term admitted = later.admission(member().self());
        if (!this.established.equals(admitted)) {
            this.established = Term.NONE;
            this.admittedAt = member().now();
            this.grantReader.restart();
            read();
        }
        logVoterSet(later);
        return true;
    }

    /** Give the voters that are evicted for their silence time to stop their children. */
    private void awaitSilentVoters(VoterSet next) {
        VoterSet present = voterSet();
        Instant now = member().now();
        for (MemberId voter : (present != null) ? present.admitted().values() : List.<MemberId>of()) {
            if (!next.hasVoter(voter)) {
                this.table.awaitStop(voter, now.minus(this.times.removalTimeout().dividedBy(2)),
                        now.plus(this.times.reservationTimeout()).plus(LeaseTimes.STOP_TIME));
            }
        }
    }

    @Override
    void read() {
        VoterSet present = voterSet();
        if (present == null || !present.hasVoter(member().self()) || isEstablished()) {
            return;
        }
        if (present.voters().size() > 1) {
            this.grantReader.requestGrants(present::hasVoter);
        }
        else if (isFirst(present) || present.term().equals(this.afterVacancy)
                || !member().now().isBefore(this.admittedAt.plus(this.times.reservationTimeout()))) {
            this.table.raiseFloor(present.floor());
            establish(present);
        }
    }

    /**
     * Return whether this is the first voter set, so that no earlier grants can exist.
     */
    private boolean isFirst(VoterSet present) {
        return present.floor() == 0 && present.term().equals(present.admission(member().self()));
    }

    @Override
    void receive(VotingMessage.TableResponse answer) {
        adopt(answer.status().voterSet(), false);
        VoterSet present = voterSet();
        if (this.grantReader.receive(answer) && present != null && present.hasVoter(member().self()) && !isEstablished()
                && this.grantReader.hasReadAll(present)) {
            establish(present);
        }
    }

    private void establish(VoterSet present) {
        Term admitted = present.admission(member().self());
        this.established = (admitted == null) ? Term.NONE : admitted;
        member().info("This member is now an active voter.");
    }

}
