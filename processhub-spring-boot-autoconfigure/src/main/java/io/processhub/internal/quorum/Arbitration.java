package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.ArbiterRecord;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.MembershipView;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the voter set through an arbiter outside the cluster. The
 * {@link ArbiterRecord} is replaced by a single compare-and-set. If two sides of a
 * partition try to evict each other, one therefore succeeds and the other loses its
 * quorum. While all voters can reach each other, they only occasionally <em>confirm</em>
 * the record, which updates its timestamp to show that they are alive. The arbiter may
 * then be temporarily unavailable.
 */
final class Arbitration implements VoterSetManager {

    /** Number of times that voters confirm the record within the outage time. */
    private static final int CONFIRMATIONS = 10;

    /**
     * Delay before warning about unreachable voters. Members that start together, or that
     * were briefly disconnected, find each other within this time.
     */
    private static final Duration WARNING_DELAY = Duration.ofSeconds(5);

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

    private final IdleRecordDetector idle;

    /** The request in flight, or {@code null} if there is none. */
    private @Nullable Request pending;

    /** When this member sent its last successful request to confirm the record. */
    private @Nullable Instant confirmedAt;

    /**
     * How long to wait before the next request, or zero if the last request succeeded.
     */
    private Duration backoff = Duration.ZERO;

    /** When this member sent the last request to which the arbiter responded. */
    private @Nullable Instant lastResponseAt;

    private @Nullable ArbiterRecord lastRecord;

    private Instant nextRequestAt = Instant.MIN;

    private Instant outsideSince = Instant.MAX;

    private boolean forced;

    private boolean warned;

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
        this.evicted = new EvictedMembers(member, times, outage);
        this.idle = new IdleRecordDetector(outage, arbiterLease.isShortWhenAlone());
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

    @Override
    public void check() {
        this.selector.detectPause();
        boolean inside = this.voting.isEstablished();
        this.warned &= !inside;
        this.outsideSince = inside ? Instant.MAX
                : this.outsideSince.isBefore(this.member.now()) ? this.outsideSince : this.member.now();
        VoterSet present = this.voting.voterSet();
        if (present != null) {
            this.evicted.update(LiveVoterSelector.voters(present).keySet());
        }
        if (this.pending != null) {
            return;
        }
        if (this.lastResponseAt == null) {
            read();
        }
        else if (inside && present != null) {
            actAsVoter(present);
        }
        else if (!this.member.isDraining()) {
            actAsNonVoter();
        }
    }

    private void actAsVoter(VoterSet present) {
        this.forced = false;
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
        boolean promise = wantsShort && (isShort || !isOver(this.lastResponseAt, this.times.duration()));
        // Also rewrite the record if the arbiter has lost the latest one.
        if (number < current || !voters.equals(LiveVoterSelector.voters(present)) || (isShort && !wantsShort)) {
            sendRequest(new Effect.CallArbiter(number, VoterSet.arbitrated(next.ballot(), voters, present.floor()),
                    promise ? shorten(current, next.ballot()) : Duration.ZERO));
        }
        else if ((last != null && !last.seen()) || (wantsShort && !isShort) || isDue(isShort)) {
            sendRequest(new Effect.CallArbiter(number, null, promise ? shorten(current, current) : Duration.ZERO));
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
     * Return whether to confirm the record now. A member without a lease confirms more
     * often, because it may have missed a new record. So does a member that may soon
     * evict a voter, because it needs to know that the arbiter is up.
     */
    private boolean isDue(boolean isShort) {
        if (isShort || this.selector.hasOverdueVoter()) {
            return isOver(this.confirmedAt, this.times.percent(45));
        }
        Duration interval = this.outage.dividedBy(CONFIRMATIONS);
        interval = (interval.compareTo(MAX_INTERVAL) < 0) ? interval : MAX_INTERVAL;
        return isOver(this.confirmedAt, this.lease.isValid() ? interval : this.times.duration());
    }

    /**
     * Decide whether this member, which is not a voter, replaces the voters. Normally it
     * waits for the voters to add it. Voters that do not respond may still be active on
     * another side of a partition. This member therefore replaces them only in the
     * following cases, which rule that out:
     * <ul>
     * <li>All voters have left.</li>
     * <li>One voter is known not to vote, because it is certainly down or is this member
     * itself. The others have no quorum without it.</li>
     * <li>The record has not been confirmed for longer than the voters may continue
     * without the arbiter.</li>
     * </ul>
     */
    private void actAsNonVoter() {
        ArbiterRecord last = this.lastRecord;
        boolean vacant = last == null || last.voterSet().voters().isEmpty();
        if (vacant && !this.forced && !hasMetAllNodes()) {
            // They may be voters that a restored backup lacks. The turns begin once they
            // are known.
            this.outsideSince = this.member.now();
            return;
        }
        if (!isTurn() || isBackingOff()) {
            return;
        }
        if (!this.forced && knowsLaterVoters(last)) {
            readSoon();
        }
        else if (last == null || vacant || this.forced) {
            takeOver(last, null);
        }
        else if (isAnyVoterResponsive(last.voterSet())) {
            readSoon();
        }
        else if (last.seen() && (last.voterSet().hasVoter(this.member.self()) || hasDeadVoter(last))) {
            takeOver(last, null);
        }
        else if (this.idle.isExpired(this.member.now())) {
            takeOver(last, last.confirmedAt());
        }
        else {
            warnUnreachableVoters(last);
            readSoon();
        }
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
        if (!this.warned && !last.voterSet().hasVoter(this.member.self())
                && isOver(this.outsideSince, WARNING_DELAY.plus(last.timeout()))) {
            this.warned = true;
            this.member.warn("This member cannot reach any voter that the arbiter database lists: "
                    + LiveVoterSelector.voters(last.voterSet()).keySet()
                    + ". If they are running, check the network and whether another cluster shares the database."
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
        return isOver(this.outsideSince,
                this.times.duration().multipliedBy(Math.max(0, staying.indexOf(this.member.self()))));
    }

    /**
     * Return whether a voter has responded recently, or the voters have not had enough
     * time to respond.
     */
    private boolean isAnyVoterResponsive(VoterSet voterSet) {
        // A lone voter that reaches the arbiter confirms the record twice per lease
        // duration.
        boolean alone = this.arbiterLease.isShortWhenAlone() && this.member.membership().otherNodes().isEmpty();
        Duration timeout = this.times.duration().multipliedBy(alone ? 1 : 2);
        return !hasMetAllNodes() || !isOver(this.outsideSince, timeout) || LiveVoterSelector.voters(voterSet)
            .keySet()
            .stream()
            .anyMatch((voter) -> !isOver(this.lease.lastResponse(voter), timeout) && !this.lease.isReading(voter));
    }

    private boolean hasMetAllNodes() {
        return this.member.membership().knowsAllNodes()
                || isOver(this.member.membership().lastArrival(), MembershipView.SILENCE);
    }

    /**
     * Return whether a voter is certainly down. That is the case if this member runs at
     * the voter's address on the same machine, and the record has not changed since this
     * member first read it. The addresses of other members prove nothing: while this
     * member is disconnected, it may still list a member that has since been replaced.
     */
    private boolean hasDeadVoter(ArbiterRecord last) {
        return !this.idle.hasChanged() && this.selector.hasPredecessor(last.voterSet());
    }

    private void takeOver(@Nullable ArbiterRecord last, @Nullable Instant unlessConfirmedSince) {
        this.forced = false;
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
        Duration doubled = this.backoff.isZero() ? this.times.interval() : this.backoff.multipliedBy(2);
        this.backoff = (doubled.compareTo(this.times.duration()) < 0) ? doubled : this.times.duration();
        this.nextRequestAt = this.member.now().plus(this.backoff);
    }

    private boolean isOver(@Nullable Instant since, Duration timeout) {
        return since == null || !this.member.now().isBefore(since.plus(timeout));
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
            this.member.info("The arbiter is reachable again.");
        }
        Effect.CallArbiter question = request.effect();
        boolean voted = this.voting.mayVote();
        long number = (last == null) ? 0 : last.number();
        this.lastResponseAt = request.sentAt();
        this.lastRecord = last;
        this.idle.observe(last, request.sentAt(), this.member.now());
        if (last != null) {
            adopt(last.voterSet());
        }
        this.arbiterLease.read(number, this.voting.term().ballot(), request.sentAt());
        boolean same = number == question.number();
        boolean confirmed = same && question.next() == null && last != null && last.seen();
        if (confirmed) {
            this.confirmedAt = request.sentAt();
            this.arbiterLease.confirmed(request.sentAt());
        }
        if (same && !confirmed) {
            // The write had no effect. Without a delay, the same request would be
            // repeated immediately.
            backOff();
        }
        else {
            this.backoff = Duration.ZERO;
        }
        if (!voted && this.voting.mayVote()) {
            this.lease.renewSoon();
        }
    }

    private void onFailure(String failure) {
        backOff();
        if (this.arbiterFailure == null && this.voting.isEstablished()
                && this.arbiterLease.isShort(this.voting.term().ballot())) {
            this.member.warn("The arbiter is unreachable (" + failure
                    + "). Another member may take over, so children on this member will stop within "
                    + this.arbiterLease.shortTimeout().toMillis() + " ms ("
                    + (this.arbiterLease.isShortWhenAlone() ? "processhub.partition-tolerance.database.lone-outage"
                            : "three times processhub.lease-duration")
                    + ") and restart when the arbiter is reachable again.");
        }
        else if (this.arbiterFailure == null) {
            this.member.warn("The arbiter is unreachable (" + failure + "). Connected members continue for up to "
                    + this.outage.toSeconds() + " s (processhub.partition-tolerance.database.outage)."
                    + " If a member fails in the meantime, its children cannot be taken over.");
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
    public void sendVoterSet(String node) {
        VoterSet present = this.voting.voterSet();
        if (present != null) {
            this.member.send(node, new VotingMessage.Propose(this.member.membership().self().node(), present, false));
        }
    }

    /** Treat all absent members as permanently lost. The given number is ignored. */
    @Override
    public void resize(int members) {
        this.forced = true;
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
        if (last == null || present == null || stay || !this.voting.isEstablished()) {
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
