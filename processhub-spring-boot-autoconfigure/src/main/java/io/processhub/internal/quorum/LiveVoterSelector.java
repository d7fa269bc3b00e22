package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;

/**
 * Selects the next voter set under an arbiter: the members that are present and respond.
 * A silent voter is evicted late enough that a pause shorter than a lease is tolerated,
 * and early enough that the others need not stop their children ({@link QuorumStatus}). A
 * side with fewer voters than the other asks later, so that it loses if both can reach
 * the arbiter.
 */
final class LiveVoterSelector {

    /**
     * Percentage of a lease after which a voter that does not answer is struck off, and
     * the same for the side with fewer voters. They differ by more than the time between
     * two confirmations, as one side may have heard the other so much longer.
     */
    private static final int FIRST = 130;

    private static final int SECOND = 160;

    /** Percentage of a lease after which a voter has missed two lease requests. */
    private static final int OVERDUE = 65;

    /**
     * Percentage of a lease within which a voter on this side has answered: more than the
     * time between two confirmations, and less than what is left of {@link #FIRST}. Links
     * do not fall silent at one moment, so some of the other side are heard once more.
     */
    private static final int LATELY = 35;

    /** Leases for which a member waits that was let in and has confirmed nothing. */
    private static final int PROBATION = 10;

    /** Last digits of a boot id; what is before them names the place. */
    private static final int RANDOM_PART = 8;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final Lease lease;

    private final GrantTable table;

    private final Runnable arbitration;

    private final Map<MemberId, Instant> notBefore = new HashMap<>();

    /** By how much recent checks were late, by their time: this member was paused. */
    private final NavigableMap<Instant, Duration> delays = new TreeMap<>();

    private Instant lastLook = Instant.MIN;

    /**
     * Planned already: each look plans another one, and there must not be more and more.
     */
    private Instant nextLook = Instant.MIN;

    /** Since when this member has been listening without a pause. */
    private Instant awakeSince = Instant.MIN;

    /** Until when this member counts as one of the side with fewer voters. */
    private Instant outnumberedUntil = Instant.MIN;

    /**
     * Attendance of those who vote now.
     * @param arbitration asks {@link #next} again
     */
    LiveVoterSelector(LocalMember member, LeaseTimes times, Voting voting, Lease lease, GrantTable table,
            Runnable arbitration) {
        this.member = member;
        this.times = times;
        this.voting = voting;
        this.lease = lease;
        this.table = table;
        this.arbitration = arbitration;
    }

    /** This member is awake; to be called again and again. */
    void look() {
        Instant now = this.member.now();
        Instant due = this.lastLook.plus(this.times.interval());
        if (this.lastLook.isBefore(now.minus(this.times.percent(50)))) {
            this.awakeSince = now;
        }
        else if (now.isAfter(due)) {
            this.delays.put(now, Duration.between(due, now));
        }
        this.delays.headMap(now.minus(this.times.percent(2 * SECOND))).clear();
        this.lastLook = now;
    }

    /**
     * Who is to vote, each with the term in which it was let in; {@code next} for those
     * who are new.
     */
    SequencedMap<MemberId, Term> next(VoterSet present, Term next) {
        SequencedMap<MemberId, Term> voters = voters(present);
        List<MemberId> answering = voters.keySet()
            .stream()
            .filter((voter) -> !hasLeft(voter) && !isSilent(voter, FIRST))
            .toList();
        boolean first = 2 * answering.stream().filter((voter) -> !isSilent(voter, LATELY)).count() >= voters.size();
        if (!first) {
            this.outnumberedUntil = this.member.now().plus(this.times.duration());
        }
        boolean confirmed = 2 * answering.stream().filter(this::hasAnsweredSinceDeparture).count() >= voters.size();
        SequencedMap<MemberId, Term> chosen = new LinkedHashMap<>();
        voters.forEach((voter, letIn) -> {
            if (!(confirmed && hasLeft(voter)) && !isSilent(voter, first ? FIRST : SECOND)) {
                chosen.put(voter, letIn);
            }
            else if (!this.lease.hasConfirmed(voter, letIn)) {
                this.notBefore.put(voter, this.member.now().plus(this.times.duration().multipliedBy(PROBATION)));
            }
        });
        if (chosen.keySet().containsAll(voters.keySet()) && !hasLostVoter() && !isOutnumbered() && isChair(answering)) {
            newcomers(present).forEach((newcomer) -> chosen.put(newcomer, next));
            dismiss(chosen);
        }
        lookAgain(chosen.keySet());
        return chosen;
    }

    /** No later than one of them is missed, if that is before the next confirmation. */
    private void lookAgain(Collection<MemberId> voters) {
        Instant now = this.member.now();
        Instant soon = now.plus(this.times.interval());
        voters.stream()
            .filter((voter) -> !voter.equals(this.member.self()))
            .flatMap((voter) -> Stream.of(missedAt(voter, FIRST), missedAt(voter, SECOND)))
            .filter((end) -> end.isAfter(now) && end.isBefore(soon))
            .min(Comparator.naturalOrder())
            .filter((end) -> !this.nextLook.isAfter(now) || end.isBefore(this.nextLook))
            .ifPresent((end) -> {
                this.nextLook = end;
                this.member.later(Duration.between(now, end), this.arbitration);
            });
    }

    static SequencedMap<MemberId, Term> voters(VoterSet present) {
        SequencedMap<MemberId, Term> voters = new LinkedHashMap<>();
        present.voters().forEach((address, letIn) -> {
            MemberId voter = present.letIn().get(address);
            if (voter != null) {
                voters.put(voter, letIn);
            }
        });
        return voters;
    }

    /** Whether a voter was where this member is now: it has ended, or there were two. */
    boolean hasPredecessor(VoterSet electorate) {
        MemberId self = this.member.self();
        return voters(electorate).keySet()
            .stream()
            .anyMatch((voter) -> !voter.equals(self) && place(voter).equals(place(self)));
    }

    /** Address and machine: two machines may have the same address. */
    private static String place(MemberId id) {
        int end = id.value().length() - RANDOM_PART;
        return id.value().substring(0, Math.max(id.address().length(), end));
    }

    /**
     * Whoever is cut off misses the others one after the other. It must not take those
     * that it has yet to miss for its side, and strike off the first.
     */
    private boolean hasAnsweredSinceDeparture(MemberId voter) {
        return voter.equals(this.member.self())
                || this.lease.heard(voter).isAfter(this.member.directory().lastDeparture());
    }

    /** Whether a voter has left or is silent, and is yet to be struck off. */
    boolean hasLostVoter() {
        VoterSet present = this.voting.electorate();
        return present != null
                && voters(present).keySet().stream().anyMatch((voter) -> hasLeft(voter) || isSilent(voter, FIRST));
    }

    /** Return whether a voter is late, so that it may have to be evicted soon. */
    boolean hasOverdueVoter() {
        VoterSet present = this.voting.electorate();
        return present != null && voters(present).keySet().stream().anyMatch((voter) -> isSilent(voter, OVERDUE));
    }

    /** The cluster has removed it: its connections are closed. */
    private boolean hasLeft(MemberId voter) {
        return !this.member.directory().goneOf(List.of(voter)).isEmpty();
    }

    private boolean isSilent(MemberId voter, int percent) {
        return !voter.equals(this.member.self()) && !this.member.now().isBefore(missedAt(voter, percent));
    }

    private Instant missedAt(MemberId voter, int percent) {
        Instant heard = later(this.lease.heard(voter), this.awakeSince);
        // After a ruling, the smaller side restarts its timeout. The larger side must
        // not, or its lease would expire before it has evicted the remaining voters.
        Instant ruled = this.voting.adoptedAt();
        boolean restart = heard.isBefore(ruled) && (isOutnumbered() || !hasVotedWithThis(voter));
        Instant since = restart ? ruled : heard;
        // while this member was paused, it neither sent requests nor read responses
        Duration paused = this.delays.tailMap(since, false).values().stream().reduce(Duration.ZERO, Duration::plus);
        return since.plus(this.times.percent(percent)).plus(paused);
    }

    private boolean isOutnumbered() {
        return this.member.now().isBefore(this.outnumberedUntil);
    }

    /** Whether a voter has confirmed something since both it and this member vote. */
    private boolean hasVotedWithThis(MemberId voter) {
        VoterSet present = this.voting.electorate();
        return present != null && Stream.of(voter, this.member.self())
            .map(present::admission)
            .allMatch((letIn) -> letIn != null && this.lease.hasConfirmed(voter, letIn));
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /** One of them lets others in and go, so that they do not all ask for the same. */
    private boolean isChair(List<MemberId> answering) {
        return answering.stream()
            .filter((voter) -> !isLeaving(voter))
            .findFirst()
            .orElse(answering.getFirst())
            .equals(this.member.self());
    }

    private boolean isLeaving(MemberId voter) {
        return voter.equals(this.member.self()) ? this.member.isDraining()
                : this.member.directory().hasLeft(voter.address());
    }

    /**
     * Members that have asked for a lease lately, so that they are surely here. Since the
     * last ruling, too: it may have struck off one that was heard here a moment longer.
     */
    private List<MemberId> newcomers(VoterSet present) {
        Instant since = later(this.member.now().minus(this.times.percent(50)), this.voting.adoptedAt());
        this.notBefore.values().removeIf((end) -> !end.isAfter(this.member.now()));
        return this.member.directory()
            .staying()
            .stream()
            .map(Member::id)
            .filter((id) -> !present.hasVoter(id) && !this.notBefore.containsKey(id)
                    && this.table.heard(id).isAfter(since))
            .toList();
    }

    /** Whoever leaves is not waited for, if others stay who know what it has granted. */
    private void dismiss(SequencedMap<MemberId, Term> chosen) {
        boolean known = chosen.entrySet()
            .stream()
            .anyMatch((voter) -> !isLeaving(voter.getKey()) && (voter.getKey().equals(this.member.self())
                    || this.lease.hasConfirmed(voter.getKey(), voter.getValue())));
        if (known) {
            chosen.keySet().removeIf(this::isLeaving);
        }
    }

}
