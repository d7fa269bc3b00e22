package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

import io.processhub.MemberId;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.support.time.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the voter set through an arbiter outside the cluster. The
 * {@link ArbiterRecord} is replaced by a single compare-and-set. If two sides of a
 * partition try to evict each other, one therefore succeeds and the other loses its
 * quorum. While all voters can reach each other, they only occasionally <em>confirm</em>
 * the record, which updates its timestamp to show that they are alive. The arbiter may
 * then be temporarily unavailable. A voter that lacks votes <em>touches</em> the record,
 * so that a commit renews its lease.
 */
final class Arbitration implements VoterSetManager {

    /** Number of times that voters confirm the record within the outage time. */
    private static final int CONFIRMATIONS = 10;

    private static final Duration MAX_INTERVAL = Duration.ofSeconds(10);

    /**
     * The minimum amount by which the lower limit for epochs rises when all voters are
     * replaced. A child cannot use up this many epochs between two such replacements.
     * Epochs that are derived from the clock grow by this amount in one second (see
     * {@link LocalMember#freshEpoch()}).
     */
    private static final long EPOCH_GAP = 1 << 20;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Duration outage;

    private final ArbiterVoting voting;

    private final ArbiterLease arbiterLease;

    private final Lease lease;

    private final LongSupplier highestEpoch;

    private final LiveVoterSelector selector;

    private final EvictedMembers evicted;

    private final VoterReplacement replacement;

    private final ArbiterPoller poller;

    private final Evictions evictions;

    private final Resignations resignations;

    private final LatencyWarning latency;

    /** The request in flight, or {@code null} if there is none. */
    private @Nullable Request pending;

    /** When this member sent its last successful request to confirm the record. */
    private @Nullable Instant confirmedAt;

    /** How long the last commit took. A member that replaces this one needs one too. */
    private Duration commitTime = Duration.ZERO;

    /** The number of requests that have failed in a row. */
    private int failures;

    /** When this member sent the last request to which the arbiter responded. */
    private @Nullable Instant lastResponseAt;

    private @Nullable ArbiterRecord lastRecord;

    private Instant nextRequestAt = Instant.MIN;

    /** A record that the poller has read, and that may need a commit to be adopted. */
    private @Nullable ArbiterRecord polledRecord;

    private volatile @Nullable String arbiterFailure;

    /**
     * Create an instance that has not contacted the arbiter yet.
     * @param outage how long connected voters continue without the arbiter
     * @param highestEpoch supplies a value at least as high as every epoch that this
     * member knows to have been granted
     */
    Arbitration(LocalMember member, LeaseTimes times, Duration outage, ArbiterVoting voting, ArbiterLease arbiterLease,
            Lease lease, GrantTable table, LongSupplier highestEpoch) {
        this.member = member;
        this.times = times;
        this.outage = outage;
        this.voting = voting;
        this.arbiterLease = arbiterLease;
        this.lease = lease;
        this.highestEpoch = highestEpoch;
        this.selector = new LiveVoterSelector(member, times, voting, lease, table, this::check);
        this.evicted = new EvictedMembers(member, times, outage, lease);
        this.replacement = new VoterReplacement(member, times, outage, voting, lease, this.selector,
                arbiterLease.isShortWhenAlone());
        this.poller = new ArbiterPoller(member, times, voting);
        this.evictions = new Evictions(member, times, lease);
        this.latency = new LatencyWarning(member);
        this.resignations = new Resignations(member, times, voting, arbiterLease, lease, table);
    }

    private record Request(Effect.CallArbiter effect, Instant sentAt) {
    }

    /**
     * Return a clause that describes why the arbiter is unreachable, or {@code null} if
     * it is reachable. May be called from any thread.
     */
    @Nullable String arbiterFailure() {
        return this.arbiterFailure;
    }

    /**
     * Return whether a voter is down or silent. Such a voter is evicted as soon as the
     * other voters have responded.
     */
    boolean hasLostVoter() {
        return this.voting.isEstablished() && this.selector.hasLostVoter();
    }

    /** Return whether the next voter set depends on outstanding votes. */
    boolean awaitsVotes() {
        return hasLostVoter() || this.selector.isPreparingRemoval();
    }

    /**
     * Stay ahead of each way in which others can start the children: an eviction after
     * closed connections or after a silence, and the replacement of all voters.
     */
    @Override
    public Instant stopDeadline() {
        Instant expiry = this.lease.until();
        if (this.evictions.isRemoved()) {
            return Instant.EPOCH;
        }
        if (this.evictions.isEvicted()) {
            return expiry;
        }
        Instant deadline = isContested() ? expiry : later(this.lease.confirmedAt().plus(this.times.removalTimeout()),
                expiry.plus(LeaseTimes.STOP_TIME.dividedBy(2)));
        if (awaitsSlowCommit()) {
            deadline = later(deadline, expiry.plus(this.times.removalTimeout().multipliedBy(2).dividedBy(3)));
        }
        Instant replacement = this.arbiterLease.end(this.voting.term().ballot())
            .plus(this.times.percent(200))
            .plus(this.commitTime);
        return (this.voting.isEstablished() && replacement.isBefore(deadline)) ? replacement : deadline;
    }

    /**
     * Return whether this member will probably evict the missing voters, and only lacks a
     * lease because its commits are slow. Its reads would show its own eviction.
     */
    private boolean awaitsSlowCommit() {
        VoterSet present = this.voting.voterSet();
        return present != null && this.poller.isListed()
                && 2 * this.lease.responsiveVoters().size() >= present.voters().size();
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    @Override
    public boolean mayBeReplaced() {
        VoterSet present = this.voting.voterSet();
        return present != null && this.voting.isEstablished() && (this.voting.mayVote() || this.poller.isInSync()
                || this.voting.voters().size() < present.voters().size());
    }

    @Override
    public boolean isAwaitingAbsentVoters() {
        return this.replacement.isAwaitingAbsentVoters();
    }

    @Override
    public boolean isContested() {
        VoterSet present = this.voting.voterSet();
        return present != null && present.voters().size() > this.voting.voters().size()
                && LiveVoterSelector.voters(present)
                    .keySet()
                    .stream()
                    .anyMatch((voter) -> this.selector.hasLeft(voter) && !this.voting.hasResigned(voter));
    }

    Resignations resignations() {
        return this.resignations;
    }

    void receive(CoordinatorInput.CrashedPredecessors crashed) {
        this.replacement.setCrashedPredecessors(crashed.members());
    }

    /** Run the steps that are due at every renewal. */
    void poll() {
        this.poller.poll();
        this.resignations.check(isArbiterAvailable());
    }

    private boolean isArbiterAvailable() {
        return this.arbiterFailure == null && this.poller.isInSync();
    }

    void receive(CoordinatorInput.ArbiterRead read) {
        Term before = this.voting.term();
        if ((this.pending == null || this.pending.effect().touches())
                && this.poller.showsConfirmation(read.arbiterRecord())) {
            this.selector.confirmedByOther();
        }
        learn(read.arbiterRecord(), this.poller.sentAt());
        this.poller.receive(read.arbiterRecord());
        this.polledRecord = read.arbiterRecord();
        if (!before.equals(this.voting.term()) || needsProof(this.polledRecord)) {
            check();
        }
    }

    @Override
    public void check() {
        boolean inside = this.voting.isEstablished();
        this.replacement.update(inside);
        if (!this.voting.mayVote()) {
            this.selector.restartTimeouts();
        }
        VoterSet present = this.voting.voterSet();
        if (present != null) {
            this.evicted.update(LiveVoterSelector.voters(present).keySet());
            this.evictions.check(present);
        }
        if (this.pending != null || this.resignations.hasResigned()) {
            return;
        }
        if (this.lastResponseAt == null) {
            read();
        }
        else if (needsProof(this.lastRecord)) {
            touch(Objects.requireNonNull(this.lastRecord).number());
        }
        else if (needsProof(this.polledRecord)) {
            touch(Objects.requireNonNull(this.polledRecord).number());
            this.polledRecord = null;
        }
        else if (inside && present != null) {
            actAsVoter(present);
        }
        else if (!this.member.isDraining() && !this.member.isAddressLost()) {
            actAsNonVoter();
        }
    }

    /**
     * Return whether a later record concerns this member, but has not been adopted for
     * lack of a commit.
     */
    private boolean needsProof(@Nullable ArbiterRecord read) {
        return read != null && read.voterSet().term().isAfter(this.voting.term())
                && (this.voting.isEstablished() || read.voterSet().hasVoter(this.member.self()));
    }

    private void touch(long number) {
        if (!isBackingOff()) {
            sendRequest(Effect.CallArbiter.touch(number));
        }
    }

    private void actAsVoter(VoterSet present) {
        ArbiterRecord last = this.lastRecord;
        long number = (last == null) ? 0 : last.number();
        Term next = new Term(numberAfter(number), "", 0);
        SequencedMap<MemberId, Term> voters = this.selector.next(present, next);
        if (isBackingOff()) {
            return;
        }
        long current = present.term().ballot();
        boolean isShort = this.arbiterLease.isShort(current);
        // An evicted member that returns cannot continue alone until it has read the
        // grants. Retain the short timeout until its first vote shows that it has.
        Collection<MemberId> active = isShort ? withConfirmedVote(voters) : voters.keySet();
        boolean wantsShort = voters.containsKey(this.member.self())
                && (this.evicted.isAnyExpected(active) || (active.size() == 1 && this.arbiterLease.isShortWhenAlone()));
        // Promise the short timeout only if the arbiter has responded recently. A promise
        // cannot be ended while the database is down. A brief pause of one member would
        // then stop all children for the rest of the outage.
        boolean promise = wantsShort && (isShort || this.poller.isInSync());
        if (LiveVoterSelector.voters(present)
            .keySet()
            .stream()
            .anyMatch((voter) -> !voters.containsKey(voter) && !this.selector.isLeaving(voter))) {
            this.resignations.evicting(Math.max(number, current));
        }
        // Also rewrite the record if the arbiter has lost the latest one.
        if (number < current || !voters.equals(LiveVoterSelector.voters(present)) || (isShort && !wantsShort)) {
            sendRequest(new Effect.CallArbiter(number, VoterSet.arbitrated(next.ballot(), voters, present.floor()),
                    promise ? shorten(current, next.ballot()) : Duration.ZERO));
        }
        else if ((last != null && !last.seen()) || (wantsShort && !isShort)
                || isDue(isShort || this.selector.mustShowPresence(present))) {
            sendRequest(new Effect.CallArbiter(number, null, promise ? shorten(current, current) : Duration.ZERO));
        }
        else if (this.lease.needsCommit()) {
            touch(number);
        }
    }

    private List<MemberId> withConfirmedVote(SequencedMap<MemberId, Term> voters) {
        return voters.entrySet()
            .stream()
            .filter((voter) -> voter.getKey().equals(this.member.self())
                    || this.lease.hasConfirmed(voter.getKey(), voter.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    }

    private Duration shorten(long current, long upTo) {
        return this.arbiterLease.shorten(current, upTo, this.member.now());
    }

    /**
     * Return whether to confirm the record now. A member whose reads fail or return an
     * earlier record confirms more often, to learn why.
     */
    private boolean isDue(boolean often) {
        if (often) {
            return isOver(this.confirmedAt, this.times.percent(45));
        }
        Duration interval = this.outage.dividedBy(CONFIRMATIONS);
        interval = (interval.compareTo(MAX_INTERVAL) < 0) ? interval : MAX_INTERVAL;
        return isOver(this.confirmedAt,
                (this.poller.isInSync() && this.voting.mayVote()) ? interval : this.times.duration());
    }

    private void actAsNonVoter() {
        if (isBackingOff()) {
            return;
        }
        ArbiterRecord last = this.lastRecord;
        switch (this.replacement.decide(last)) {
            case WAIT -> {
            }
            case READ -> readSoon();
            case REPLACE -> takeOver(last, null);
            case REPLACE_IF_IDLE -> takeOver(last, Objects.requireNonNull(last).confirmedAt());
        }
    }

    private void takeOver(@Nullable ArbiterRecord last, @Nullable Instant unlessConfirmedSince) {
        long number = (last == null) ? 0 : last.number();
        long next = numberAfter(number);
        SequencedMap<MemberId, Term> voters = new LinkedHashMap<>();
        voters.put(this.member.self(), new Term(next, "", 0));
        sendRequest(new Effect.CallArbiter(number, VoterSet.arbitrated(next, voters, floor(last)),
                this.arbiterLease.isShortWhenAlone() ? shorten(this.voting.term().ballot(), next) : Duration.ZERO,
                unlessConfirmedSince));
    }

    /**
     * Return the number for the next record. It is based on the clock so that two sides
     * of a partition do not use the same number after the arbiter has lost its last
     * record. Otherwise, the side that used the number first would not notice that it had
     * been replaced.
     */
    private long numberAfter(long number) {
        long least = Math.max(this.member.freshEpoch(), this.arbiterLease.firstNormalRecord());
        return Math.max(least, Math.max(number, this.voting.term().ballot()) + 1);
    }

    /**
     * Return the value that all new epochs must exceed when all voters are replaced, or 0
     * if no epoch can have been granted yet. This limit is needed because every member
     * that knew the granted epochs may be down.
     */
    private long floor(@Nullable ArbiterRecord last) {
        if (last == null) {
            return (this.voting.voterSet() == null) ? 0 : this.member.freshEpoch();
        }
        // Do not rely on the clocks alone. If the arbiter's clock was set back, the
        // previous limit is ahead of both that clock and this member's.
        return Math.max(this.highestEpoch.getAsLong(),
                Math.max(last.voterSet().floor() + EPOCH_GAP, LocalMember.epochAt(last.readAt())));
    }

    private void readSoon() {
        if (isOver(this.lastResponseAt, this.times.duration().dividedBy(2))) {
            read();
        }
    }

    private void read() {
        if (!isBackingOff()) {
            sendRequest(new Effect.CallArbiter(-1, null, Duration.ZERO));
        }
    }

    private void sendRequest(Effect.CallArbiter question) {
        this.pending = new Request(question, this.member.now());
        this.member.outbox().add(question);
    }

    private boolean isBackingOff() {
        return this.member.now().isBefore(this.nextRequestAt);
    }

    /**
     * Delay the next request. The delay starts at a quarter of the lease duration and
     * doubles up to one lease duration.
     */
    private void backOff() {
        Backoff backoff = Backoff.doubling(this.times.interval(), this.times.duration());
        this.nextRequestAt = this.member.now().plus(backoff.delay(++this.failures));
    }

    private boolean isOver(@Nullable Instant since, Duration timeout) {
        return since == null || this.member.hasElapsed(timeout, since);
    }

    /** Handle the arbiter's response, or the failure of the request. */
    void receive(CoordinatorInput.ArbiterResponse answer) {
        Request request = this.pending;
        this.pending = null;

        if (answer.failure() != null) {
            onFailure(answer.failure());
        }
        else if (request != null) {
            onResponse(answer.arbiterRecord(), request);
            check();
        }
    }

    private void onResponse(@Nullable ArbiterRecord last, Request request) {
        if (this.arbiterFailure != null) {
            this.arbiterFailure = null;
            this.member.info("Requests to the arbiter database succeed again.");
        }
        Effect.CallArbiter question = request.effect();
        boolean voted = this.voting.mayVote();
        long number = (last == null) ? 0 : last.number();
        if (last != null && last.committed() && question.next() != null && followsVacancy(question)) {
            this.voting.followsVacancy(last.voterSet().term());
        }
        this.lastResponseAt = request.sentAt();
        this.lastRecord = last;
        this.replacement.observe(last, request.sentAt());
        learn(last, request.sentAt());
        // An earlier record may come from a former primary, and then shows nothing.
        if (number == this.voting.term().ballot()) {
            this.arbiterLease.read(number, request.sentAt());
        }
        boolean committed = last != null && last.committed();
        this.commitTime = committed ? this.member.runningSince(request.sentAt()) : this.commitTime;
        if (last != null && committed && !question.touches()) {
            this.poller.written(last);
            this.confirmedAt = request.sentAt();
            this.arbiterLease.confirmed(request.sentAt());
            measureLatency(request);
        }

        if (number == question.number() && !committed) {
            // The write had no effect. Without a delay, the same request would be
            // repeated immediately.
            backOff();
        }
        else {
            this.failures = 0;
        }
        if (!voted && this.voting.mayVote()) {
            this.lease.renewSoon();
        }
    }

    /**
     * Return whether a request has replaced a record that had listed no voter for longer
     * than any lease lasts. After a pause of this member, a restore could have brought
     * that record back.
     */
    private boolean followsVacancy(Effect.CallArbiter question) {
        ArbiterRecord before = this.lastRecord;
        return before != null && before.number() == question.number()
                && before.vacantFor().compareTo(this.times.reservationTimeout()) >= 0
                && !isOver(this.lastResponseAt, this.times.duration());
    }

    private void measureLatency(Request request) {
        long number = this.voting.term().ballot();
        this.latency.responded("The arbiter database", request.sentAt(), this.arbiterLease.maxWriteTime(number),
                "for this member to keep its lease ("
                        + (this.arbiterLease.isShort(number) ? shortTimeoutSource()
                                : "processhub.partition-tolerance.database.outage")
                        + "). The children on this member may be suspended between two writes.");
    }

    private String shortTimeoutSource() {
        return this.arbiterLease.isShortWhenAlone() ? "processhub.partition-tolerance.database.lone-outage"
                : "three times processhub.lease-duration";
    }

    /** Apply what a response proves. A former primary may have sent it. */
    private void learn(@Nullable ArbiterRecord response, Instant sentAt) {
        if (response != null && response.isProven()) {
            adopt(response.voterSet());
        }
        if (response != null && response.committed() && response.voterSet().term().equals(this.voting.term())) {
            this.lease.renewFromCommit(sentAt);
        }
    }

    private void onFailure(String failure) {
        backOff();
        if (this.arbiterFailure == null && this.voting.isEstablished()
                && this.arbiterLease.isShort(this.voting.term().ballot())) {
            this.member.warn("A request to the arbiter database failed (" + failure
                    + "). Another member may take over, so children on this member are suspended within "
                    + this.arbiterLease.shortTimeout().toMillis() + " ms (" + shortTimeoutSource()
                    + ") unless the arbiter accepts a write.");
        }
        else if (this.arbiterFailure == null) {
            this.member.warn("A request to the arbiter database failed (" + failure
                    + "). Until one succeeds, children that are running continue for up to " + this.outage.toSeconds()
                    + " s (processhub.partition-tolerance.database.outage)."
                    + " If no member can write to the database and one of them fails, all children stop.");
        }
        this.arbiterFailure = failure;
    }

    private void adopt(VoterSet voterSet) {
        if (this.voting.adopt(voterSet, false)) {
            this.lease.renewSoon();
        }
    }

    @Override
    public void receive(VotingMessage.Propose propose) {
        adopt(propose.voterSet());
    }

    @Override
    public void receive(VotingMessage.Accepted accepted) {
        this.resignations.receive(accepted);
    }

    /** Treat all absent members as permanently lost. The given number is ignored. */
    @Override
    public void resize(int members) {
        this.replacement.force();
    }

    /**
     * Return the request that empties the arbiter's voter set, to be sent after this
     * member has stopped all its children. Return no request if other members remain,
     * because they remove this member from the voter set.
     * @param response the response to the previous such request, or {@code null} for the
     * first. That request has no effect if an eviction overtakes it.
     */
    Effect.@Nullable CallArbiter finalRequest(@Nullable ArbiterRecord response) {
        ArbiterRecord last = (response != null) ? response : this.lastRecord;
        VoterSet present = this.voting.voterSet();
        boolean stay = this.member.membership()
            .staying()
            .stream()
            .anyMatch((other) -> !other.id().equals(this.member.self()));
        if (last == null || present == null || stay || !this.voting.isEstablished() || this.resignations.hasResigned()
                || this.member.isAddressLost()) {
            return null;
        }
        if (present.term().isAfter(last.voterSet().term())) {
            // Another voter has announced a record that this member has not read.
            return (response == null) ? new Effect.CallArbiter(-1, null, Duration.ZERO) : null;
        }
        // This member must have been a voter without interruption. It then knows all
        // epochs, and the other voters have no quorum without it.
        if (!Objects.equals(present.admission(this.member.self()), last.voterSet().admission(this.member.self()))) {
            return null;
        }
        VoterSet nobody = VoterSet.arbitrated(last.number() + 1, new LinkedHashMap<>(), this.highestEpoch.getAsLong());
        return new Effect.CallArbiter(last.number(), nobody, Duration.ZERO);
    }

}
