package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.StrategyGuard;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Entry point of the quorum protocol on one member. The member has two roles: it votes on
 * requests, and it requests its own lease and grants. This class dispatches messages to
 * both roles. If the strategy requires no quorum, everything is permitted and no voting
 * takes place.
 */
public final class QuorumProtocol {

    private final LocalMember member;

    private final LeaseTimes times;

    private final GrantTable table;

    private final Voting voting;

    private final Lease lease;

    private final Grants grants;

    private final QuorumStatus status;

    private final Voter voter;

    private final VoterSetManager voterSetManager;

    private final PartialPartition partition;

    private final ReturnedVoters returned;

    /**
     * Create the protocol state of a member that has just started.
     * @param highestEpoch supplies a value at least as high as every epoch that this
     * member knows to have been granted
     * @param children the children of this member
     */
    public QuorumProtocol(LocalMember member, LeaseTimes times, PartitionToleranceStrategy strategy,
            LongSupplier highestEpoch, GrantConsumer children) {
        this.member = member;
        this.times = times;
        this.table = new GrantTable(times.reservationTimeout());
        StrategyGuard guard = new StrategyGuard("partition-tolerance", member.outbox());
        Duration outage = guard.invoke(strategy::arbiterOutage, Optional.<Duration>empty()).orElse(null);
        if (outage != null) {
            ArbiterLease arbiterLease = new ArbiterLease(times, outage,
                    (strategy instanceof LoneVoterArbiter lone) ? lone.loneOutage() : Duration.ZERO);
            ArbiterVoting ruled = new ArbiterVoting(member, times, this.table, arbiterLease, this::onFloorRaised);
            this.voting = ruled;
            this.lease = new Lease(member, times, ruled);
            this.voterSetManager = new Arbitration(member, times, outage, ruled, arbiterLease, this.lease, this.table,
                    highestEpoch);
        }
        else {
            PaxosVoting agreed = new PaxosVoting(member, times, this.table, QuorumStatus.needed(strategy, guard, 1) > 0,
                    highestEpoch, this::onFloorRaised);
            this.voting = agreed;
            this.lease = new Lease(member, times, agreed);
            this.voterSetManager = new Proposer(member, times, strategy, agreed, this.lease, highestEpoch);
        }
        this.grants = new Grants(member, times, this.voting, this.lease, this.table, children);
        this.status = new QuorumStatus(member, times, strategy, guard, this.voting, this.lease, this.voterSetManager);
        this.voter = new Voter(member, times, this.voting, this.table);
        this.partition = new PartialPartition(member, this.status);
        this.returned = new ReturnedVoters(member, times, this.voting, this.lease, this.voterSetManager);
    }

    private void onFloorRaised() {
        this.lease.releaseOutdated();
    }

    /** Return the grants that this member has made as a voter. */
    public GrantTable table() {
        return this.table;
    }

    /** Return this member's view of the voter set. */
    public Voting voting() {
        return this.voting;
    }

    /** Return the lease, which determines until when this member may run its children. */
    public Lease lease() {
        return this.lease;
    }

    /** Return the grants, which determine the children that this member may run. */
    public Grants grants() {
        return this.grants;
    }

    /** Return the status, which determines whether this member may run any children. */
    public QuorumStatus status() {
        return this.status;
    }

    /** Start renewing the lease, if the strategy requires a quorum. */
    public void begin() {
        if (this.voting.isRequired()) {
            runPeriodically();
        }
    }

    /** Run the periodic checks, renew the lease, and schedule the next run. */
    private void runPeriodically() {
        this.member.later(this.lease.interval(), this::runPeriodically);
        // Guard these steps because they may call a strategy, whose failure must not
        // prevent the lease renewal.
        this.member.runGuarded("Failed to check whether this member may vote", this.voting::read);
        this.member.runGuarded("Failed to update the voter set", this.voterSetManager::check);
        this.member.runGuarded("Failed to check whether lost voters have rejoined", this.returned::check);
        this.lease.renewPeriodically();
        if (this.voterSetManager instanceof Arbitration arbitration) {
            arbitration.poll();
        }
        this.partition.check();
    }

    public void receive(VotingMessage message) {
        switch (message) {
            case VotingMessage.LeaseRequest request -> {
                this.lease.observe(request);
                this.voter.receive(request);
            }
            case VotingMessage.LeaseResponse answer -> {
                this.voterSetManager.observeBallot(answer.status().promised());
                this.lease.receive(answer);
                if (this.voterSetManager instanceof Arbitration arbitration && arbitration.awaitsVotes()) {
                    arbitration.check();
                }
            }
            case VotingMessage.GrantRequest request -> this.voter.receive(request);
            case VotingMessage.GrantResponse answer -> this.grants.receive(answer);
            case VotingMessage.GrantWithdrawal withdrawal -> this.table.withdraw(withdrawal);
            case VotingMessage.TableRequest request -> this.voter.receive(request);
            case VotingMessage.TableResponse answer -> this.voting.receive(answer);
            case VotingMessage.Prepare prepare -> this.voterSetManager.receive(prepare);
            case VotingMessage.Promise promise -> this.voterSetManager.receive(promise);
            case VotingMessage.Propose propose -> this.voterSetManager.receive(propose);
            case VotingMessage.Accepted accepted -> this.voterSetManager.receive(accepted);
            case VotingMessage.RemovalRequest unreachable -> this.partition.receive(unreachable);
            case VotingMessage.Resignation resignation -> {
                if (this.voterSetManager instanceof Arbitration arbitration) {
                    arbitration.resignations().receive(resignation);
                }
            }
        }
    }

    /** Handle the arbiter's response, or the failure of the request. */
    public void receive(CoordinatorInput.ArbiterResponse answer) {
        if (this.voterSetManager instanceof Arbitration arbitration) {
            arbitration.receive(answer);
        }
    }

    public void receive(CoordinatorInput.ArbiterRead read) {
        if (this.voterSetManager instanceof Arbitration arbitration) {
            arbitration.receive(read);
        }
    }

    public void receive(CoordinatorInput.CrashedPredecessors crashed) {
        if (this.voterSetManager instanceof Arbitration arbitration) {
            arbitration.receive(crashed);
        }
    }

    /**
     * Return a clause that describes why the arbiter is unreachable, or {@code null} if
     * it is reachable or there is no arbiter. May be called from any thread.
     */
    public @Nullable String arbiterFailure() {
        return (this.voterSetManager instanceof Arbitration arbitration) ? arbitration.arbiterFailure() : null;
    }

    /**
     * Return the request to send to the arbiter after all children have stopped, so that
     * the next member to start does not have to wait. No input may be processed
     * afterward.
     */
    public Effect.@Nullable CallArbiter finalRequest(@Nullable ArbiterRecord response) {
        return (this.voterSetManager instanceof Arbitration arbitration) ? arbitration.finalRequest(response) : null;
    }

    /**
     * Return how long to wait before that request. The next member waits only for leases
     * of the usual duration.
     */
    public long millisBeforeFinalRequest() {
        Map<MemberId, Long> reserved = this.table.reservedMillis(this.member.now());
        reserved.remove(this.member.self());
        long usual = this.times.reservationTimeout().toMillis();
        return reserved.values().stream().mapToLong((millis) -> millis - usual).reduce(0, Math::max);
    }

    /** Send the voter set to a joining member, which might otherwise create its own. */
    public void sendVoterSet(String node) {
        VoterSet present = this.voting.voterSet();
        if (present != null) {
            this.member.send(node, new VotingMessage.Propose(this.member.node(), present, false));
        }
    }

    /** Release all grants of a member that is permanently down. */
    public void memberDown(MemberId member) {
        this.table.releaseAll(member);
    }

    /**
     * Handle members joining or leaving the cluster.
     * @param gone whether removed members can be assumed to be permanently down
     */
    public void membersChanged(boolean gone) {
        if (gone) {
            this.table.holders().stream().filter(this.member.membership()::hasDeparted).forEach(this.table::releaseAll);
        }
        if (this.voterSetManager instanceof Arbitration arbitration) {
            arbitration.check();
            if (arbitration.hasLostVoter()) {
                this.lease.renewSoon();
            }
        }
        else if (!gone) {
            this.table.holders().stream().filter(this.member.membership()::hasDeparted).forEach(this::awaitIfSilent);
        }
    }

    /**
     * The cluster can remove a silent member before the removal timeout has passed since
     * its last renewal, because its last heartbeat may be older.
     */
    private void awaitIfSilent(MemberId departed) {
        Duration timeout = this.times.removalTimeout();
        this.table.awaitStop(departed, this.member.membership().departure(departed).minus(timeout.dividedBy(2)),
                this.table.lastRenewal(departed).plus(timeout));
    }

    /**
     * Reset the voter set to a cluster size that an operator has declared. Has no effect
     * if no member uses a quorum.
     */
    public void resize(int members) {
        if (this.voting.isRequired() || this.voting.knowsVoterSetExists()) {
            this.voterSetManager.resize(members);
        }
    }

    /**
     * Send the requests that were collected in the current iteration of the event loop.
     */
    public void flush() {
        this.grants.flush();
        this.lease.flush();
    }

    /**
     * Return whether this member should delay leaving. It waits until a majority has
     * removed it from the voter set and has read its grants, because the removal may need
     * its own vote. Always {@code false} if this member's own strategy requires no
     * quorum, even if other members have sent it a voter set.
     */
    public boolean isNeeded() {
        if (this.voterSetManager instanceof Arbitration arbitration && arbitration.resignations().isComplete()) {
            return false;
        }
        VoterSet voterSet = this.voting.voterSet();
        return this.voting.isRequired() && voterSet != null && !this.member.membership().staying().isEmpty()
                && (voterSet.hasVoter(this.member.self()) || !this.lease.isInformed(voterSet));
    }

}
