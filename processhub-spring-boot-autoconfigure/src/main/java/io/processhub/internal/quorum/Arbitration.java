package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * Has an arbiter outside the cluster say who votes. A ruling is replaced by one
 * compare-and-set, so of two sides that strike each other off one succeeds, and the other
 * has no quorum any more. While all who vote see each other the arbiter is only asked now
 * and then, and may be away.
 */
final class Arbitration implements VoterSetManager {

    /** How often voters confirm the ruling within the outage time. */
    private static final int CONFIRMATIONS = 10;

    /** Members that start together, or were cut off for a moment, meet before that. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(10);

    /**
     * More epochs than a child is granted between two takeovers: one second's worth, see
     * {@link LocalMember#freshEpoch()}.
     */
    private static final long EPOCH_GAP = 1 << 20;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Duration outage;

    private final ArbiterVoting voting;

    private final ArbiterLease arbiterLease;

    private final Lease lease;

    private final LongSupplier highestEpoch;

    private final LiveVoterSelector attendance;

    private final EvictedMembers evicted;

    private final IdleRulingDetector idle;

    /** The request in flight; null if there is none. */
    private @Nullable Request pending;

    /** When this member sent the last confirmation that was executed. */
    private @Nullable Instant confirmedAt;

    /** Pause after the last request; zero if it succeeded. */
    private Duration backoff = Duration.ZERO;

    /** When the arbiter was asked for what it has answered last. */
    private @Nullable Instant answeredAt;

    private @Nullable ArbiterRecord ruling;

    private Instant nextQuestion = Instant.MIN;

    private Instant outsideSince = Instant.MAX;

    private boolean forced;

    private boolean explained;

    private volatile @Nullable String trouble;

    /**
     * Arbitration that has not begun.
     * @param outage how long members that see each other go on without the arbiter
     * @param highestEpoch no epoch is known to have been granted that is greater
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
        this.attendance = new LiveVoterSelector(member, times, voting, lease, table, this::look);
        this.evicted = new EvictedMembers(member, times, outage);
        this.idle = new IdleRulingDetector(outage);
    }

    private record Request(Effect.AskArbiter question, Instant sentAt) {
    }

    /**
     * Why the arbiter cannot be asked, as a clause; null if it can. May be asked from any
     * thread.
     */
    @Nullable String trouble() {
        return this.trouble;
    }

    /** Whether a voter is lost; it is struck off as soon as the others have answered. */
    boolean hasLostVoter() {
        return this.voting.isEstablished() && this.attendance.hasLostVoter();
    }

    @Override
    public void look() {
        this.attendance.look();
        boolean inside = this.voting.isEstablished();
        this.explained &= !inside;
        this.outsideSince = inside ? Instant.MAX
                : this.outsideSince.isBefore(this.member.now()) ? this.outsideSince : this.member.now();
        VoterSet present = this.voting.electorate();
        if (present != null) {
            this.evicted.update(LiveVoterSelector.voters(present).keySet());
        }
        if (this.pending != null) {
            return;
        }
        if (this.answeredAt == null) {
            read();
        }
        else if (inside && present != null) {
            preside(present);
        }
        else if (!this.member.isDraining()) {
            standOutside();
        }
    }

    private void preside(VoterSet present) {
        this.forced = false;
        ArbiterRecord last = this.ruling;
        long number = (last == null) ? 0 : last.number();
        Term next = new Term(numberAfter(number), "", 0);
        SequencedMap<MemberId, Term> voters = this.attendance.next(present, next);
        if (isBackingOff()) {
            return;
        }
        long current = present.term().ballot();
        boolean isShort = this.arbiterLease.isShort(current);
        // a member that returns cannot continue alone until it has read the grants
        boolean wantsShort = voters.containsKey(this.member.self())
                && this.evicted.isAnyExpected(isShort ? withConfirmedVote(voters) : voters.keySet());
        // If the database is down, a promise could not be ended, and a brief pause of one
        // member would stop all children for the rest of the outage.
        boolean promise = wantsShort && (isShort || !isOver(this.answeredAt, this.times.duration()));
        // an arbiter that has lost its last ruling is told of it
        if (number < current || !voters.equals(LiveVoterSelector.voters(present)) || (isShort && !wantsShort)) {
            ask(new Effect.AskArbiter(number, VoterSet.ruled(next.ballot(), voters, present.floor()),
                    promise ? shorten(current, next.ballot()) : Duration.ZERO));
        }
        else if ((last != null && !last.seen()) || (wantsShort && !isShort) || isDue(isShort)) {
            ask(new Effect.AskArbiter(number, null, promise ? shorten(current, current) : Duration.ZERO));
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
     * Return whether to confirm the ruling. A member without a lease may have missed a
     * ruling, and one that may soon evict a voter needs to know that the arbiter is up.
     */
    private boolean isDue(boolean isShort) {
        if (isShort || this.attendance.hasOverdueVoter()) {
            return isOver(this.confirmedAt, this.times.percent(45));
        }
        Duration interval = this.outage.dividedBy(CONFIRMATIONS);
        interval = (interval.compareTo(LONGEST_INTERVAL) < 0) ? interval : LONGEST_INTERVAL;
        return isOver(this.confirmedAt, this.lease.isValid() ? interval : this.times.duration());
    }

    /**
     * Whoever does not vote is let in by those who do. If none of them answers, they may
     * go on elsewhere, and nobody takes their place before that is out of the question:
     * all have left, or one does not vote, without whom the others cannot act, as it is
     * surely dead or is this one, or the arbiter has not heard of them for longer than
     * they go on without it.
     */
    private void standOutside() {
        ArbiterRecord last = this.ruling;
        if (!isTurn() || isBackingOff()) {
            return;
        }
        if (last == null || last.electorate().voters().isEmpty() || this.forced) {
            takeOver(last, null);
        }
        else if (isAnswered(last.electorate())) {
            readSoon();
        }
        else if (last.seen() && (last.electorate().hasVoter(this.member.self()) || hasDeadVoter(last))) {
            takeOver(last, null);
        }
        else if (this.idle.isExpired(this.member.now())) {
            takeOver(last, last.confirmedAt());
        }
        else {
            explain(last.electorate());
            readSoon();
        }
    }

    private void explain(VoterSet electorate) {
        if (!this.explained && isOver(this.outsideSince, PATIENCE)) {
            this.explained = true;
            this.member.warn("the arbiter has a list of members of this hub, and none of them answers here: "
                    + LiveVoterSelector.voters(electorate).keySet()
                    + ". If they run, see why they cannot be reached, or whether they are another cluster that shares the database; children run here when the arbiter has not heard of them for "
                    + this.outage.toSeconds() + " s, or after resetClusterSize");
        }
    }

    /** The eldest of those who are here asks first. */
    private boolean isTurn() {
        List<MemberId> staying = this.member.directory().staying().stream().map(Member::id).toList();
        return isOver(this.outsideSince,
                this.times.duration().multipliedBy(Math.max(0, staying.indexOf(this.member.self()))));
    }

    /** Whether one of the voters has answered lately, or has had no time to do so. */
    private boolean isAnswered(VoterSet electorate) {
        Duration patience = this.times.duration().multipliedBy(2);
        boolean met = this.member.directory().isAcquainted()
                || isOver(this.member.directory().lastArrival(), MembershipView.SILENCE);
        return !met || !isOver(this.outsideSince, patience)
                || LiveVoterSelector.voters(electorate)
                    .keySet()
                    .stream()
                    .anyMatch((voter) -> !isOver(this.lease.heard(voter), patience));
    }

    /**
     * Whether this member is where a voter was, and none has been heard of since it came.
     * Others are no proof: who is cut off may still see one that has been succeeded.
     */
    private boolean hasDeadVoter(ArbiterRecord last) {
        return !this.idle.hasChanged() && this.attendance.hasPredecessor(last.electorate());
    }

    private void takeOver(@Nullable ArbiterRecord last, @Nullable Instant unlessConfirmedSince) {
        this.forced = false;
        long number = (last == null) ? 0 : last.number();
        long next = numberAfter(number);
        SequencedMap<MemberId, Term> voters = new LinkedHashMap<>();
        voters.put(this.member.self(), new Term(next, "", 0));
        ask(new Effect.AskArbiter(number, VoterSet.ruled(next, voters, floor(last)), Duration.ZERO,
                unlessConfirmedSince));
    }

    /**
     * The clock keeps two sides from using the same one after an arbiter has forgotten
     * its last ruling: the earlier one would not notice that it was replaced.
     */
    private long numberAfter(long number) {
        long least = Math.max(this.member.freshEpoch(), this.arbiterLease.firstNormalRuling());
        return Math.max(least, Math.max(number, this.voting.term().ballot()) + 1);
    }

    /**
     * Those who knew which epochs were granted may all be gone; 0 if none can have been.
     */
    private long floor(@Nullable ArbiterRecord last) {
        if (last == null) {
            return (this.voting.electorate() == null) ? 0 : this.member.freshEpoch();
        }
        // the last floor is ahead of both clocks if the arbiter's has stepped back since
        return Math.max(this.highestEpoch.getAsLong(),
                Math.max(last.electorate().floor() + EPOCH_GAP, LocalMember.epochAt(last.at())));
    }

    private void readSoon() {
        if (isOver(this.answeredAt, this.times.duration().dividedBy(2))) {
            read();
        }
    }

    private void read() {
        if (!isBackingOff()) {
            ask(new Effect.AskArbiter(-1, null, Duration.ZERO));
        }
    }

    private void ask(Effect.AskArbiter question) {
        this.pending = new Request(question, this.member.now());
        this.member.outbox().add(question);
    }

    private boolean isBackingOff() {
        return this.member.now().isBefore(this.nextQuestion);
    }

    /** Delay the next request: by a quarter of a lease at first, by one lease at most. */
    private void backOff() {
        Duration doubled = this.backoff.isZero() ? this.times.interval() : this.backoff.multipliedBy(2);
        this.backoff = (doubled.compareTo(this.times.duration()) < 0) ? doubled : this.times.duration();
        this.nextQuestion = this.member.now().plus(this.backoff);
    }

    private boolean isOver(@Nullable Instant since, Duration patience) {
        return since == null || !this.member.now().isBefore(since.plus(patience));
    }

    /** The arbiter has answered, or has not. */
    void receive(CoordinatorInput.Ruled answer) {
        Request request = this.pending;
        this.pending = null;
        if (answer.failure() != null) {
            missed(answer.failure());
        }
        else if (request != null) {
            answered(answer.ruling(), request);
            look();
        }
    }

    private void answered(@Nullable ArbiterRecord last, Request request) {
        if (this.trouble != null) {
            this.trouble = null;
            this.member.note("the arbiter answers again");
        }
        Effect.AskArbiter question = request.question();
        boolean voted = this.voting.mayVote();
        long number = (last == null) ? 0 : last.number();
        this.answeredAt = request.sentAt();
        this.ruling = last;
        this.idle.observe(last, request.sentAt(), this.member.now());
        if (last != null) {
            adopt(last.electorate());
        }
        this.arbiterLease.read(number, this.voting.term().ballot(), request.sentAt());
        boolean same = number == question.number();
        boolean confirmed = same && question.next() == null && last != null && last.seen();
        if (confirmed) {
            this.confirmedAt = request.sentAt();
            this.arbiterLease.confirmed(request.sentAt());
        }
        if (same && !confirmed) {
            // the write had no effect, and the same request would follow at once
            backOff();
        }
        else {
            this.backoff = Duration.ZERO;
        }
        if (!voted && this.voting.mayVote()) {
            this.lease.askSoon();
        }
    }

    private void missed(String failure) {
        backOff();
        if (this.trouble == null && this.voting.isEstablished()
                && this.arbiterLease.isShort(this.voting.term().ballot())) {
            this.member.warn("The arbiter does not respond (" + failure
                    + "). An evicted member may take over, so children stop here within three times"
                    + " processhub.lease-duration and restart when the arbiter responds again.");
        }
        else if (this.trouble == null) {
            this.member.warn("the arbiter does not answer (" + failure + "): members that see each other go on for "
                    + this.outage.toSeconds() + " s, and nobody takes over from a member that is lost meanwhile");
        }
        this.trouble = failure;
    }

    private void adopt(VoterSet electorate) {
        if (this.voting.adopt(electorate, false)) {
            this.lease.askSoon();
        }
    }

    @Override
    public void receive(VotingMessage.Propose propose) {
        adopt(propose.electorate());
    }

    @Override
    public void tell(String node) {
        VoterSet present = this.voting.electorate();
        if (present != null) {
            this.member.send(node, new VotingMessage.Propose(this.member.directory().self().node(), present, false));
        }
    }

    /** Those who are not here are gone for good, however many there were. */
    @Override
    public void resize(int members) {
        this.forced = true;
    }

    /**
     * What to ask when this member has ended and nothing runs here any more: nobody
     * votes, unless others stay, who strike this one off.
     */
    List<Effect> farewell() {
        ArbiterRecord last = this.ruling;
        boolean stay = this.member.directory()
            .staying()
            .stream()
            .anyMatch((other) -> !other.id().equals(this.member.self()));
        if (last == null || stay || !this.voting.isEstablished()
                || !this.voting.term().equals(last.electorate().term())) {
            return List.of();
        }
        VoterSet nobody = VoterSet.ruled(last.number() + 1, new LinkedHashMap<>(), this.highestEpoch.getAsLong());
        return List.of(new Effect.AskArbiter(last.number(), nobody, Duration.ZERO));
    }

}
