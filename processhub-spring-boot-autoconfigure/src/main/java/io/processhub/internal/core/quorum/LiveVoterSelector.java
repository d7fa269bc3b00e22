package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;

/**
 * Selects the next voter set when an arbiter is used: the members that are connected and
 * respond. A voter whose connections have closed is evicted at once, and a silent one
 * after {@link LeaseTimes#removalTimeout()}. Neither affects safety. In a partition, the
 * side with fewer voters waits longer before it calls the arbiter, so that it loses if
 * both sides can reach the arbiter.
 */
final class LiveVoterSelector {

    /**
     * Number of lease durations before a member is added again if it was evicted without
     * ever having confirmed a lease.
     */
    private static final int PROBATION = 10;

    /**
     * Length of the random suffix of a boot ID. The part before it identifies the address
     * and the machine.
     */
    private static final int RANDOM_PART = 8;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final Lease lease;

    private final GrantTable table;

    private final Runnable arbitration;

    private final Map<MemberId, Instant> notBefore = new HashMap<>();

    /** How long a voter may be silent before it is evicted. */
    private final Duration timeout;

    /**
     * The same on the smaller side of a partition. The two differ by more than the
     * interval between requests, because one side may have received its last response
     * that much later than the other.
     */
    private final Duration minorityTimeout;

    /**
     * How recently a voter must have responded to count as being on this side of a
     * partition. Links do not all fail at the same moment, so this is well below the
     * timeout.
     */
    private final Duration recently;

    /**
     * Time of the check that is already scheduled. Each check can schedule another one,
     * so this prevents timers from accumulating.
     */
    private Instant nextCheck = Instant.MIN;

    /** Silence counts from this time at the earliest. */
    private Instant countingSince = Instant.MIN;

    /** Until when this member considers itself to be on the side with fewer voters. */
    private Instant outnumberedUntil = Instant.MIN;

    private Instant confirmedByOtherAt = Instant.MIN;

    private final VoterCheck beforeRemoval;

    /**
     * Create a selector.
     * @param arbitration a callback that calls {@link #next} again
     */
    LiveVoterSelector(LocalMember member, LeaseTimes times, Voting voting, Lease lease, GrantTable table,
            Runnable arbitration) {
        this.member = member;
        this.times = times;
        this.voting = voting;
        this.lease = lease;
        this.table = table;
        this.arbitration = arbitration;
        this.beforeRemoval = new VoterCheck(member, voting, lease);
        this.timeout = times.removalTimeout();
        this.minorityTimeout = this.timeout.plus(times.contactInterval()).plus(times.percent(30));
        this.recently = this.timeout.dividedBy(2);
    }

    /**
     * Restart the timeouts because this member cannot vote. The others probably cannot
     * either, and do not respond for that reason.
     */
    void restartTimeouts() {
        this.countingSince = this.member.now();
    }

    /**
     * Return the members that should vote, each with the {@link Term} in which it was
     * added. New voters get the term {@code next}.
     */
    SequencedMap<MemberId, Term> next(VoterSet present, Term next) {
        SequencedMap<MemberId, Term> voters = voters(present);
        if (this.member.isAddressLost()) {
            return voters;
        }
        List<MemberId> answering = voters.keySet()
            .stream()
            .filter((voter) -> !hasLeft(voter) && !isSilent(voter, this.timeout))
            .toList();
        boolean first = 2 * answering.stream().filter((voter) -> !isSilent(voter, this.recently)).count() >= voters
            .size();
        if (!first) {
            this.outnumberedUntil = this.member.now().plus(this.times.duration());
        }
        boolean confirmed = 2 * answering.stream().filter(this::hasRespondedSinceDeparture).count() >= voters.size();
        SequencedMap<MemberId, Term> chosen = new LinkedHashMap<>();
        voters.forEach((voter, letIn) -> {
            if (!(hasLeft(voter) && (confirmed || hasLargerSideHadTime()))
                    && !isSilent(voter, first ? this.timeout : this.minorityTimeout)) {
                chosen.put(voter, letIn);
            }
            else if (!this.lease.hasConfirmed(voter, letIn)) {
                this.notBefore.put(voter, this.member.now().plus(this.times.duration().multipliedBy(PROBATION)));
            }
        });
        if (chosen.keySet().containsAll(voters.keySet()) && !hasLostVoter() && !isOutnumbered()
                && managesVoterSet(answering)) {
            // No lease is renewed until each new voter has read the grants, so do not add
            // more in the meantime.
            if (present.voters().size() == 1 || this.lease.isConfirmedByAll(present)) {
                joiningMembers(present).forEach((newcomer) -> chosen.put(newcomer, next));
            }
            removeLeaving(chosen);
        }
        if (voters.keySet().stream().noneMatch(this::isLeaving)) {
            this.beforeRemoval.cancel();
        }
        scheduleCheck(chosen.keySet());
        return chosen;
    }

    /**
     * Schedule a check for when the first of the given voters times out, if that is
     * before the next renewal.
     */
    private void scheduleCheck(Collection<MemberId> voters) {
        Instant now = this.member.now();
        Instant soon = now.plus(this.times.interval());
        voters.stream()
            .filter((voter) -> !voter.equals(this.member.self()))
            .flatMap((voter) -> Stream.of(timesOutAt(voter, this.timeout), timesOutAt(voter, this.minorityTimeout)))
            .filter((end) -> end.isAfter(now) && end.isBefore(soon))
            .min(Comparator.naturalOrder())
            .filter((end) -> !this.nextCheck.isAfter(now) || end.isBefore(this.nextCheck))
            .ifPresent((end) -> {
                this.nextCheck = end;
                this.member.later(Duration.between(now, end), this.arbitration);
            });
    }

    static SequencedMap<MemberId, Term> voters(VoterSet present) {
        SequencedMap<MemberId, Term> voters = new LinkedHashMap<>();
        present.voters().forEach((address, letIn) -> {
            MemberId voter = present.admitted().get(address);
            if (voter != null) {
                voters.put(voter, letIn);
            }
        });
        return voters;
    }

    /**
     * Return the other voter that has the same address and machine as this member. It
     * must be down, because two members cannot run there at the same time.
     */
    Optional<MemberId> predecessor(VoterSet voterSet) {
        MemberId self = this.member.self();
        return voters(voterSet).keySet()
            .stream()
            .filter((voter) -> !voter.equals(self) && place(voter).equals(place(self)))
            .findFirst();
    }

    /**
     * Return the part of an ID that identifies the address and the machine. Two machines
     * may have the same address.
     */
    private static String place(MemberId id) {
        int end = id.value().length() - RANDOM_PART;
        return id.value().substring(0, Math.max(id.address().length(), end));
    }

    /**
     * Return whether a voter has responded since the most recent departure of a member
     * from the cluster. An isolated member loses the other members one at a time. Without
     * this check, it would count those that it has not lost yet as its own side, and
     * would evict the first one that it lost.
     */
    private boolean hasRespondedSinceDeparture(MemberId voter) {
        return voter.equals(this.member.self())
                || this.lease.lastResponse(voter).isAfter(this.member.membership().lastDeparture());
    }

    /**
     * Return whether no larger side can be alive. It would have evicted this member if it
     * saw the connections close, and would be {@linkplain #mustShowPresence confirming}
     * the record if it saw only silence.
     */
    private boolean hasLargerSideHadTime() {
        return this.member.hasRunFor(overdue().plus(this.times.duration()), this.member.membership().lastDeparture())
                && this.member.hasRunFor(this.times.percent(150), this.confirmedByOtherAt);
    }

    /** Record that another voter has just confirmed the arbiter's record. */
    void confirmedByOther() {
        this.confirmedByOtherAt = this.member.now();
    }

    /**
     * Return whether this member confirms the record on behalf of a majority, because a
     * silent minority may believe that it has crashed.
     */
    boolean mustShowPresence(VoterSet present) {
        List<MemberId> listed = voters(present).keySet().stream().filter((voter) -> !hasLeft(voter)).toList();
        List<MemberId> responsive = listed.stream().filter((voter) -> !isSilent(voter, overdue())).toList();
        return responsive.size() < listed.size() && 2 * responsive.size() > present.voters().size()
                && responsive.getFirst().equals(this.member.self());
    }

    private Duration overdue() {
        return this.times.contactInterval().plus(this.times.percent(50));
    }

    /** Return whether a voter has left or is silent, and has not been evicted yet. */
    boolean hasLostVoter() {
        VoterSet present = this.voting.voterSet();
        return present != null && voters(present).keySet()
            .stream()
            .anyMatch((voter) -> hasLeft(voter) || isSilent(voter, this.timeout));
    }

    /**
     * Return whether the cluster has removed a voter, so that its connections are closed.
     */
    boolean hasLeft(MemberId voter) {
        return this.member.membership().hasDeparted(voter);
    }

    private boolean isSilent(MemberId voter, Duration silence) {
        return !voter.equals(this.member.self()) && !this.member.now().isBefore(timesOutAt(voter, silence));
    }

    private Instant timesOutAt(MemberId voter, Duration silence) {
        Instant lastSeen = Collections.max(List.of(this.lease.lastResponse(voter), this.countingSince));
        // After the voter set changes, the smaller side of a partition restarts this
        // timeout. The larger side must not, or it would evict the remaining voters late.
        Instant ruled = this.voting.adoptedAt();
        boolean restart = lastSeen.isBefore(ruled) && (isOutnumbered() || !hasVotedWithThis(voter));
        Instant since = restart ? ruled : lastSeen;
        return this.member.now().plus(silence).minus(this.member.runningSince(since));
    }

    private boolean isOutnumbered() {
        return this.member.now().isBefore(this.outnumberedUntil);
    }

    /**
     * Return whether a voter has confirmed a lease since both it and this member became
     * voters.
     */
    private boolean hasVotedWithThis(MemberId voter) {
        VoterSet present = this.voting.voterSet();
        return present != null && Stream.of(voter, this.member.self())
            .map(present::admission)
            .allMatch((letIn) -> letIn != null && this.lease.hasConfirmed(voter, letIn));
    }

    /**
     * Return whether this member is responsible for adding and removing voters. Only one
     * voter is, so that they do not all request the same change.
     */
    private boolean managesVoterSet(List<MemberId> answering) {
        return answering.stream()
            .filter((voter) -> !isLeaving(voter))
            .findFirst()
            .orElse(answering.getFirst())
            .equals(this.member.self());
    }

    boolean isLeaving(MemberId voter) {
        return voter.equals(this.member.self()) ? this.member.isDraining()
                : this.member.membership().hasLeft(voter.address());
    }

    /**
     * Return the non-voters that have requested a lease recently and so are certainly
     * reachable. Requests from before the last change of the voter set do not count,
     * because that change may have just evicted their sender. A member that could not
     * vote yet is left out, because every lease would wait for its vote.
     */
    private List<MemberId> joiningMembers(VoterSet present) {
        Instant since = Collections
            .max(List.of(this.member.now().minus(this.times.percent(50)), this.voting.adoptedAt()));
        this.notBefore.values().removeIf((end) -> !end.isAfter(this.member.now()));
        return this.member.membership()
            .staying()
            .stream()
            .map(Member::id)
            .filter((id) -> !present.hasVoter(id) && !this.notBefore.containsKey(id)
                    && this.table.lastRenewal(id).isAfter(since) && !this.table.awaitsArbiter(id))
            .toList();
    }

    /**
     * Remove the voters that are leaving, provided that a remaining voter knows their
     * grants.
     */
    private void removeLeaving(SequencedMap<MemberId, Term> chosen) {
        boolean known = chosen.entrySet()
            .stream()
            .anyMatch((voter) -> !isLeaving(voter.getKey()) && (voter.getKey().equals(this.member.self())
                    || this.lease.hasConfirmed(voter.getKey(), voter.getValue())));
        if (known && chosen.keySet().stream().anyMatch(this::isLeaving) && mayRemove()) {
            chosen.keySet().removeIf(this::isLeaving);
        }
    }

    private boolean mayRemove() {
        return this.beforeRemoval.haveAllResponded();
    }

    boolean isPreparingRemoval() {
        return this.beforeRemoval.isWaiting();
    }

}
