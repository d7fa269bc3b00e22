package io.processhub.internal.quorum;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.StrategyGuard;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * This member's part in the quorum: how it votes, and what the votes of the others let it
 * do. Where no quorum is needed, it may do everything, and nobody votes.
 */
public final class QuorumProtocol {

    private final LocalMember member;

    private final GrantTable table;

    private final Voting voting;

    private final Lease lease;

    private final Grants grants;

    private final QuorumStatus quorums;

    private final Voter voter;

    private final VoterSetManager chair;

    private final PartialPartition partition;

    private final ReturnedVoters returned;

    /**
     * The part of a member that has just come.
     * @param highestEpoch no epoch is known to have been granted that is greater
     * @param children of this member
     */
    public QuorumProtocol(LocalMember member, LeaseTimes times, PartitionToleranceStrategy strategy,
            LongSupplier highestEpoch, ChildrenHere children) {
        this.member = member;
        this.table = new GrantTable(times.patience());
        StrategyGuard guard = new StrategyGuard("partition-tolerance", member.outbox());
        Duration outage = Objects.requireNonNullElse(guard.ask(strategy::arbiterOutage), Optional.<Duration>empty())
            .orElse(null);
        if (outage != null) {
            ArbiterLease arbiterLease = new ArbiterLease(times, outage);
            ArbiterVoting ruled = new ArbiterVoting(member, times, this.table, arbiterLease, this::raised);
            this.voting = ruled;
            this.lease = new Lease(member, times, ruled);
            this.chair = new Arbitration(member, times, outage, ruled, arbiterLease, this.lease, this.table,
                    highestEpoch);
        }
        else {
            PaxosVoting agreed = new PaxosVoting(member, times, this.table, QuorumStatus.needed(strategy, guard, 1) > 0,
                    highestEpoch, this::raised);
            this.voting = agreed;
            this.lease = new Lease(member, times, agreed);
            this.chair = new Proposer(member, times, strategy, agreed, this.lease, highestEpoch);
        }
        this.grants = new Grants(member, times, this.voting, this.lease, children);
        this.quorums = new QuorumStatus(member, times, strategy, guard, this.voting, this.lease);
        this.voter = new Voter(member, times, this.voting, this.table);
        this.partition = new PartialPartition(member, this.quorums);
        this.returned = new ReturnedVoters(member, times, this.voting, this.lease, this.chair);
    }

    private void raised() {
        this.lease.releaseOutdated();
    }

    /** What this member has granted as a voter. */
    public GrantTable table() {
        return this.table;
    }

    /** Who votes. */
    public Voting voting() {
        return this.voting;
    }

    /** Until when this member may run what it holds. */
    public Lease lease() {
        return this.lease;
    }

    /** For which children it may. */
    public Grants grants() {
        return this.grants;
    }

    /** Whether it may run any. */
    public QuorumStatus quorums() {
        return this.quorums;
    }

    /** From now on it asks for the lease, if it takes one. */
    public void begin() {
        if (this.voting.isRequired()) {
            beat();
        }
    }

    /** Asks for the next piece of the lease, again and again. */
    private void beat() {
        this.member.later(this.lease.interval(), this::beat);
        // who votes may be a question to a strategy; the lease is not
        this.member.survive("it could not be judged whether this member votes", this.voting::read);
        this.member.survive("the electorate could not be looked at", this.chair::look);
        this.member.survive("it could not be judged whether lost voters are back", this.returned::look);
        this.lease.beat();
        this.partition.look();
    }

    public void receive(VotingMessage message) {
        switch (message) {
            case VotingMessage.LeaseRequest request -> this.voter.receive(request);
            case VotingMessage.LeaseAnswer answer -> {
                this.chair.heardOf(answer.stand().promised());
                this.lease.receive(answer);
                if (this.chair instanceof Arbitration arbitration && arbitration.hasLostVoter()) {
                    arbitration.look();
                }
            }
            case VotingMessage.GrantRequest request -> this.voter.receive(request);
            case VotingMessage.GrantAnswer answer -> this.grants.receive(answer);
            case VotingMessage.GrantWithdrawal withdrawal -> this.voter.receive(withdrawal);
            case VotingMessage.TableRequest request -> this.voter.receive(request);
            case VotingMessage.TableAnswer answer -> this.voting.receive(answer);
            case VotingMessage.Prepare prepare -> this.chair.receive(prepare);
            case VotingMessage.Promise promise -> this.chair.receive(promise);
            case VotingMessage.Propose propose -> this.chair.receive(propose);
            case VotingMessage.Accepted accepted -> this.chair.receive(accepted);
            case VotingMessage.Unheard unheard -> this.partition.receive(unheard);
        }
    }

    /** The arbiter has answered, or has not. */
    public void receive(CoordinatorInput.Ruled answer) {
        if (this.chair instanceof Arbitration arbitration) {
            arbitration.receive(answer);
        }
    }

    /**
     * Why the arbiter does not answer, as a clause; null if it does, or there is none.
     * May be asked from any thread.
     */
    public @Nullable String trouble() {
        return (this.chair instanceof Arbitration arbitration) ? arbitration.trouble() : null;
    }

    /**
     * What to ask the arbiter when nothing runs here any more, so that whoever comes next
     * need not wait. No signal may come after it.
     */
    public List<Effect> farewell() {
        return (this.chair instanceof Arbitration arbitration) ? arbitration.farewell() : List.of();
    }

    /**
     * A newcomer must know whose votes count, or it might found an electorate of its own.
     */
    public void greet(String node) {
        this.chair.tell(node);
    }

    /** A member will never act again, so it needs nothing any more. */
    public void gone(MemberId member) {
        this.voter.gone(member);
    }

    /**
     * The cluster has removed somebody, or let somebody in.
     * @param gone whether those who were removed will never act again
     */
    public void membersChanged(boolean gone) {
        if (gone) {
            this.member.directory().goneOf(this.table.holders()).forEach(this.voter::gone);
        }
        if (this.chair instanceof Arbitration arbitration) {
            arbitration.look();
            if (arbitration.hasLostVoter()) {
                this.lease.askSoon();
            }
        }
    }

    /**
     * Someone knows for sure how many members there are, which matters if anybody votes.
     */
    public void resize(int members) {
        if (this.voting.isRequired() || this.voting.hasHeardOfElectorate()) {
            this.chair.resize(members);
        }
    }

    /** Sends what this round of decisions has asked for. */
    public void flush() {
        this.grants.flush();
        this.lease.flush();
    }

    /**
     * Whether most of the others have yet to agree that they need not wait for this
     * member, and to read what it has granted: its own vote for that may be the last that
     * is missing. Not if it needs no quorum itself, and has only heard of voters.
     */
    public boolean isNeeded() {
        VoterSet electorate = this.voting.electorate();
        return this.voting.isRequired() && electorate != null && !this.member.directory().staying().isEmpty()
                && (electorate.hasVoter(this.member.self()) || !this.lease.isInformed(electorate));
    }

}
