package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Changes the voter set when members join or leave. Only the oldest member proposes
 * changes. Each change must be accepted by a majority of both the old and the new set, so
 * that any quorum of one set shares a voter with any quorum of the next. Each version of
 * the set (a {@link Term}) is decided by single-decree Paxos. One voter is added or
 * removed at a time, as in Raft's membership changes.
 */
final class Proposer implements VoterSetManager {

    private final LocalMember member;

    private final LeaseTimes times;

    private final PartitionToleranceStrategy strategy;

    private final PaxosVoting voting;

    private final Lease lease;

    private final LongSupplier highestEpoch;

    private final VoterSetPlanner planner;

    private @Nullable Proposal proposal;

    /** The latest term that this proposer has seen a majority accept. */
    private Term agreed = Term.NONE;

    private long outbid;

    /**
     * The latest voter set that this member rejected because it had promised a higher
     * ballot.
     */
    private @Nullable VoterSet rejected;

    private Instant lastCheck = Instant.MAX;

    private Instant awakeSince = Instant.MIN;

    /**
     * Create a proposer.
     * @param highestEpoch supplies a value at least as high as every epoch that this
     * member knows to have been granted
     */
    Proposer(LocalMember member, LeaseTimes times, PartitionToleranceStrategy strategy, PaxosVoting voting, Lease lease,
            LongSupplier highestEpoch) {
        this.member = member;
        this.times = times;
        this.strategy = strategy;
        this.voting = voting;
        this.lease = lease;
        this.highestEpoch = highestEpoch;
        this.planner = new VoterSetPlanner(member, times, strategy, voting, lease);
    }

    @Override
    public Instant stopDeadline() {
        VoterSet voterSet = this.voting.voterSet();
        return (voterSet == null || this.voting.voters().size() < voterSet.quorum()) ? this.lease.until()
                : this.lease.confirmedAt().plus(this.times.removalTimeout()).minus(LeaseTimes.STOP_TIME.dividedBy(2));
    }

    @Override
    public void check() {
        detectPause();
        this.planner.trackMembers();
        Proposal current = this.proposal;
        if (!isOldest()) {
            this.proposal = null;
        }
        else if (current != null) {
            advance(current);
        }
        else if (isAwake()) {
            begin();
        }
    }

    private void advance(Proposal current) {
        if (current.proposed == null) {
            countPromises(current, isAged(current, 2));
        }
        if (this.proposal == current && isAged(current, 1)) {
            this.proposal = null;
        }
    }

    private boolean isAged(Proposal current, int parts) {
        return !this.member.now().isBefore(current.since.plus(this.times.duration().dividedBy(parts)));
    }

    private boolean isOldest() {
        List<Member> staying = this.member.membership().staying();
        return !staying.isEmpty() && staying.getFirst().id().equals(this.member.self());
    }

    private void begin() {
        VoterSet present = this.voting.voterSet();
        VoterSet notified = this.rejected;
        if (present == null && notified != null) {
            prepareAgain(open(), notified);
        }
        else if (present == null) {
            List<Member> here = this.member.membership().members();
            if (knowsEveryone() && here.size() >= needed(here) && !this.voting.isMissingVoterSet()) {
                prepare(open(), here);
            }
        }
        else if (this.voting.voters().size() >= present.majority()) {
            VoterSet next = this.planner.next(present);
            boolean overtaken = this.outbid > present.term().ballot();
            if (next != null && this.agreed.equals(present.term()) && !overtaken) {
                propose(new Proposal(present.term().first(), this.member.now()), present, next);
            }
            else if (next != null || overtaken) {
                prepare(open(), this.voting.voters());
            }
        }
    }

    /**
     * Return whether all nodes have sent a hello message or have had enough time to do
     * so. The wait is limited because nodes that do not run the hub may never respond.
     */
    private boolean knowsEveryone() {
        Instant arrival = this.member.membership().lastArrival();
        return this.member.membership().knowsAllNodes()
                || !arrival.equals(Instant.EPOCH) && !this.member.now().isBefore(arrival.plus(MembershipView.SILENCE));
    }

    private Term nextBallot() {
        long highest = Math.max(this.outbid, Math.max(this.voting.term().ballot(), this.voting.promised().ballot()));
        return new Term(Math.max(highest + 1, this.member.freshEpoch()), this.member.self().address(), 0);
    }

    private Proposal open() {
        Proposal next = new Proposal(nextBallot(), this.member.now());
        next.latest = this.voting.voterSet();
        this.proposal = next;
        return next;
    }

    private void prepare(Proposal next, List<Member> voters) {
        voters.stream()
            .filter((voter) -> next.preparedNodes.add(voter.node()))
            .forEach((voter) -> this.member.send(voter.node(),
                    new VotingMessage.Prepare(this.member.node(), next.ballot, next.latest)));
    }

    /**
     * Repeat the Paxos prepare phase with the voters of a newer voter set, which another
     * voter has reported.
     */
    private void prepareAgain(Proposal current, VoterSet latest) {
        current.latest = latest;
        current.preparedNodes.clear();
        prepare(current,
                this.member.membership().members().stream().filter((member) -> latest.hasVoter(member.id())).toList());
    }

    @Override
    public void receive(VotingMessage.Prepare prepare) {
        boolean given = this.voting.promise(prepare.ballot(), prepare.latest());
        this.member.send(prepare.replyTo(), new VotingMessage.Promise(this.member.self(), prepare.ballot(), given,
                this.voting.promised(), this.voting.knowsItsPromises(prepare.latest()), this.voting.voterSet()));
    }

    @Override
    public void receive(VotingMessage.Promise promise) {
        Proposal current = this.proposal;
        if (!promise.given()) {
            observeBallot(promise.promised());
        }
        if (current == null || !current.ballot.equals(promise.ballot()) || current.proposed != null) {
            return;
        }
        if (!promise.given()) {
            this.proposal = null;
            return;
        }
        current.promises.put(promise.voter().address(), true);
        if (promise.remembers()) {
            current.binding.put(promise.voter().address(), true);
        }
        VoterSet theirs = promise.voterSet();
        if (theirs != null && (current.latest == null || theirs.term().isAfter(current.latest.term()))) {
            prepareAgain(current, theirs);
        }
        countPromises(current, false);
    }

    /** Record another member's ballot, which this member's next ballot must exceed. */
    @Override
    public void observeBallot(Term promised) {
        this.outbid = Math.max(this.outbid, promised.ballot());
    }

    private void countPromises(Proposal current, boolean impatient) {
        VoterSet latest = current.latest;
        List<Member> here = this.member.membership().members();
        if (latest != null) {
            if (latest.count(current.binding) >= latest.majority()) {
                propose(current, null, latest.withTerm(current.ballot));
            }
        }
        else if (!this.voting.isMissingVoterSet() && (impatient || current.promises.size() >= here.size())) {
            proposeInitial(current, here);
        }
    }

    /**
     * Propose the initial voter set, because no member knows of an existing one. It
     * consists of the members that have given their Paxos promise. They must be a
     * majority of the largest number of members seen so far, so that two sides of an
     * early partition cannot both do this.
     */
    private void proposeInitial(Proposal current, List<Member> here) {
        LinkedHashMap<String, Term> voters = new LinkedHashMap<>();
        here.stream()
            .map((member) -> member.id().address())
            .filter(current.promises::containsKey)
            .forEach((address) -> voters.put(address, current.ballot));
        if (voters.size() >= needed(here)) {
            propose(current, null, createVoterSet(current.ballot, voters, 0));
        }
    }

    private int needed(List<Member> here) {
        int quorum = VoterSet.quorum(this.strategy, here.size(), 0);
        return Math.max(quorum, this.member.membership().maxMembers() / 2 + 1);
    }

    private VoterSet createVoterSet(Term term, LinkedHashMap<String, Term> voters, int resizedTo) {
        int quorum = VoterSet.quorum(this.strategy,
                (resizedTo > 0) ? Math.max(resizedTo, voters.size()) : voters.size(), resizedTo);
        while (2 * quorum <= voters.size()) {
            voters.pollLastEntry();
        }
        Map<String, MemberId> letIn = new HashMap<>();
        this.member.membership()
            .members()
            .stream()
            .map(Member::id)
            .filter((id) -> voters.containsKey(id.address()))
            .forEach((id) -> letIn.put(id.address(), id));
        return new VoterSet(term, voters, letIn, quorum, resizedTo, this.highestEpoch.getAsLong());
    }

    private void propose(Proposal current, @Nullable VoterSet before, VoterSet proposed) {
        this.proposal = current;
        current.before = before;
        current.proposed = proposed;
        send(proposed, false);
    }

    private void send(VoterSet proposed, boolean forced) {
        this.member.membership()
            .members()
            .forEach((member) -> this.member.send(member.node(),
                    new VotingMessage.Propose(this.member.node(), proposed, forced)));
    }

    @Override
    public void receive(VotingMessage.Propose propose) {
        if (this.voting.adopt(propose.voterSet(), propose.forced())) {
            this.lease.renewSoon();
        }
        else if (this.voting.isForbidden(propose.voterSet())) {
            reject(propose);
        }
        if (this.voting.term().equals(propose.voterSet().term()) && this.voting.remembers()) {
            this.member.send(propose.replyTo(), new VotingMessage.Accepted(this.member.self(), this.voting.term()));
        }
    }

    /**
     * Reject a proposal because this member has promised a higher ballot. The response
     * reports that ballot, because this member remains excluded from voting until a
     * proposer exceeds it. If this member is the oldest, it is the only proposer, so it
     * also retains the voter set in order to propose it again.
     */
    private void reject(VotingMessage.Propose propose) {
        observeBallot(this.voting.promised());
        if (this.rejected == null || propose.voterSet().term().isAfter(this.rejected.term())) {
            this.rejected = propose.voterSet();
        }
        this.member.send(propose.replyTo(),
                new VotingMessage.Promise(this.member.self(), propose.voterSet().term().first(), false,
                        this.voting.promised(), this.voting.remembers(), this.voting.voterSet()));
    }

    @Override
    public void receive(VotingMessage.Accepted accepted) {
        Proposal current = this.proposal;
        VoterSet proposed = (current == null) ? null : current.proposed;
        if (current == null || proposed == null || !proposed.term().equals(accepted.term())) {
            return;
        }
        current.acceptances.put(accepted.voter().address(), true);
        VoterSet before = current.before;
        if (proposed.count(current.acceptances) >= proposed.majority()
                && (before == null || before.count(current.acceptances) >= before.majority())) {
            this.agreed = proposed.term();
            this.planner.recordAccepted();
            this.proposal = null;
            check();
        }
    }

    /**
     * Detect a pause of this member. After a pause it proposes no change for one lease
     * duration, because members that it still lists may have left in the meantime.
     */
    private void detectPause() {
        Duration lease = this.times.duration();
        if (this.lastCheck.isBefore(this.member.now().minus(lease))) {
            this.awakeSince = this.member.now();
        }
        this.lastCheck = this.member.now();
    }

    private boolean isAwake() {
        return this.awakeSince.isBefore(this.member.now().minus(this.times.duration()));
    }

    @Override
    public void resize(int members) {
        LinkedHashMap<String, Term> voters = new LinkedHashMap<>();
        VoterSet present = this.voting.voterSet();
        Term term = nextBallot();
        for (Member member : this.member.membership().staying()) {
            String address = member.id().address();
            voters.put(address, (present == null) ? term : present.voters().getOrDefault(address, term));
        }
        // If more members are connected than the given size, drop the voters that do not
        // respond.
        List<String> silent = this.voting.without(this.lease.responsiveVoters());
        voters.keySet().removeAll((members < voters.size()) ? silent : List.of());
        this.proposal = null;
        send(createVoterSet(term, voters, members), true);
    }

}
