package io.processhub.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.protocol.Directory;
import io.processhub.protocol.Effect;
import io.processhub.protocol.Electorate;
import io.processhub.protocol.LocalMember;
import io.processhub.protocol.Ruling;
import io.processhub.protocol.Signal;
import io.processhub.protocol.Term;
import io.processhub.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Has an arbiter outside the cluster say who votes. A ruling is replaced by one
 * compare-and-set, so of two sides that strike each other off one succeeds, and the other
 * has no quorum any more. While all who vote see each other the arbiter is only asked now
 * and then, and may be away.
 */
final class Arbitration implements Chair {

    /** Of the time for which members go on without the arbiter: for slower clocks. */
    private static final int TRUST_PERCENT = 97;

    /** How often voters confirm the ruling within that time. */
    private static final int CONFIRMATIONS = 10;

    /** Members that start together, or were cut off for a moment, meet before that. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(10);

    private final LocalMember member;

    private final LeaseTimes times;

    private final Duration outage;

    private final RuledVoting voting;

    private final Lease lease;

    private final LongSupplier highestEpoch;

    private final Attendance attendance;

    /** When the open question was asked; null if there is none. */
    private @Nullable Instant askedAt;

    /** When the arbiter was asked for what it has answered last. */
    private @Nullable Instant answeredAt;

    private @Nullable Ruling ruling;

    private Instant nextQuestion = Instant.MIN;

    private Instant cameAt = Instant.MAX;

    private Instant outsideSince = Instant.MAX;

    private boolean forced;

    private boolean explained;

    private volatile @Nullable String trouble;

    /**
     * Arbitration that has not begun.
     * @param outage how long members that see each other go on without the arbiter
     * @param highestEpoch no epoch is known to have been granted that is greater
     */
    Arbitration(LocalMember member, LeaseTimes times, Duration outage, RuledVoting voting, Lease lease,
            GrantTable table, LongSupplier highestEpoch) {
        this.member = member;
        this.times = times;
        this.outage = outage;
        this.voting = voting;
        this.lease = lease;
        this.highestEpoch = highestEpoch;
        this.attendance = new Attendance(member, times, voting, lease, table, this::look);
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
        this.cameAt = this.cameAt.equals(Instant.MAX) ? this.member.now() : this.cameAt;
        boolean inside = this.voting.isEstablished();
        this.explained &= !inside;
        this.outsideSince = inside ? Instant.MAX
                : this.outsideSince.isBefore(this.member.now()) ? this.outsideSince : this.member.now();
        if (this.askedAt != null) {
            return;
        }
        Electorate present = this.voting.electorate();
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

    private void preside(Electorate present) {
        this.forced = false;
        Ruling last = this.ruling;
        long number = (last == null) ? 0 : last.number();
        Term next = new Term(numberAfter(number), "", 0);
        SequencedMap<MemberId, Term> voters = this.attendance.next(present, next);
        // an arbiter that has lost its last ruling is told of it
        if (number < present.term().ballot() || !voters.equals(Attendance.voters(present))) {
            ask(number, Electorate.ruled(next.ballot(), voters, present.floor()), Duration.ZERO);
        }
        else if (last != null && !last.seen() || isDue()) {
            ask(number, null, Duration.ZERO);
        }
    }

    /** A member without a lease may have missed a ruling, and asks more often. */
    private boolean isDue() {
        Duration interval = this.outage.dividedBy(CONFIRMATIONS);
        interval = (interval.compareTo(LONGEST_INTERVAL) < 0) ? interval : LONGEST_INTERVAL;
        return isOver(this.answeredAt, this.lease.isValid() ? interval : this.times.duration());
    }

    /**
     * Whoever does not vote is let in by those who do. If none of them answers, they may
     * go on elsewhere, and nobody takes their place before that is out of the question:
     * all have left, or one does not vote, without whom the others cannot act, as it is
     * surely dead or is this one, or the arbiter has not heard of them for longer than
     * they go on without it.
     */
    private void standOutside() {
        Ruling last = this.ruling;
        if (!isTurn()) {
            return;
        }
        if (last == null || last.electorate().voters().isEmpty() || this.forced) {
            takeOver(last, Duration.ZERO);
        }
        else if (isAnswered(last.electorate())) {
            readSoon();
        }
        else if (last.seen() && (last.electorate().hasVoter(this.member.self()) || hasDeadVoter(last))) {
            takeOver(last, Duration.ZERO);
        }
        else if (last.age().compareTo(this.outage) > 0) {
            takeOver(last, this.outage);
        }
        else {
            explain(last.electorate());
            readSoon();
        }
    }

    private void explain(Electorate electorate) {
        if (!this.explained && isOver(this.outsideSince, PATIENCE)) {
            this.explained = true;
            this.member.warn("the arbiter has a list of members of this hub, and none of them answers here: "
                    + Attendance.voters(electorate).keySet()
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
    private boolean isAnswered(Electorate electorate) {
        Duration patience = this.times.duration().multipliedBy(2);
        boolean met = this.member.directory().isAcquainted()
                || isOver(this.member.directory().lastArrival(), Directory.SILENCE);
        return !met || !isOver(this.outsideSince, patience)
                || Attendance.voters(electorate)
                    .keySet()
                    .stream()
                    .anyMatch((voter) -> !isOver(this.lease.heard(voter), patience));
    }

    /**
     * Whether this member is where a voter was, and none has been heard of since it came.
     * Others are no proof: who is cut off may still see one that has been succeeded.
     */
    private boolean hasDeadVoter(Ruling last) {
        return this.answeredAt != null && !this.answeredAt.minus(last.age()).isAfter(this.cameAt)
                && this.attendance.hasPredecessor(last.electorate());
    }

    private void takeOver(@Nullable Ruling last, Duration idle) {
        this.forced = false;
        long number = (last == null) ? 0 : last.number();
        long next = numberAfter(number);
        SequencedMap<MemberId, Term> voters = new LinkedHashMap<>();
        voters.put(this.member.self(), new Term(next, "", 0));
        ask(number, Electorate.ruled(next, voters, floor(last)), idle);
    }

    /**
     * The clock keeps two sides from using the same one after an arbiter has forgotten
     * its last ruling: the earlier one would not notice that it was replaced.
     */
    private long numberAfter(long number) {
        return Math.max(this.member.freshEpoch(), Math.max(number, this.voting.term().ballot()) + 1);
    }

    /**
     * Those who knew which epochs were granted may all be gone; 0 if none can have been.
     */
    private long floor(@Nullable Ruling last) {
        if (last == null) {
            return (this.voting.electorate() == null) ? 0 : this.member.freshEpoch();
        }
        return Math.max(this.highestEpoch.getAsLong(),
                Math.max(last.electorate().floor(), LocalMember.epochAt(last.at())));
    }

    private void readSoon() {
        if (isOver(this.answeredAt, this.times.duration().dividedBy(2))) {
            read();
        }
    }

    private void read() {
        ask(-1, null, Duration.ZERO);
    }

    private void ask(long number, @Nullable Electorate next, Duration idle) {
        if (!this.member.now().isBefore(this.nextQuestion)) {
            this.askedAt = this.member.now();
            this.member.outbox().add(new Effect.AskArbiter(number, next, idle));
        }
    }

    private boolean isOver(@Nullable Instant since, Duration patience) {
        return since == null || !this.member.now().isBefore(since.plus(patience));
    }

    /** The arbiter has answered, or has not. */
    void receive(Signal.Ruled answer) {
        Instant asked = this.askedAt;
        this.askedAt = null;
        if (answer.failure() != null) {
            missed(answer.failure());
        }
        else if (asked != null) {
            answered(answer.ruling(), asked);
            look();
        }
    }

    private void answered(@Nullable Ruling last, Instant asked) {
        if (this.trouble != null) {
            this.trouble = null;
            this.member.note("the arbiter answers again");
        }
        this.answeredAt = asked;
        this.ruling = last;
        if (last != null) {
            // it was confirmed before this member asked, and is good for a time since
            // then
            Duration trust = this.outage.multipliedBy(TRUST_PERCENT)
                .dividedBy(100)
                .minus(this.times.duration().multipliedBy(2));
            this.voting.isSafeUntil(asked.minus(last.age()).plus(trust));
            adopt(last.electorate());
        }
    }

    private void missed(String failure) {
        this.nextQuestion = this.member.now().plus(this.times.interval());
        if (this.trouble == null) {
            this.member.warn("the arbiter does not answer (" + failure + "): members that see each other go on for "
                    + this.outage.toSeconds() + " s, and nobody takes over from a member that is lost meanwhile");
        }
        this.trouble = failure;
    }

    private void adopt(Electorate electorate) {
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
        Electorate present = this.voting.electorate();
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
        Ruling last = this.ruling;
        boolean stay = this.member.directory()
            .staying()
            .stream()
            .anyMatch((other) -> !other.id().equals(this.member.self()));
        if (last == null || stay || !this.voting.isEstablished()
                || !this.voting.term().equals(last.electorate().term())) {
            return List.of();
        }
        Electorate nobody = Electorate.ruled(last.number() + 1, new LinkedHashMap<>(), this.highestEpoch.getAsLong());
        return List.of(new Effect.AskArbiter(last.number(), nobody, Duration.ZERO));
    }

}
