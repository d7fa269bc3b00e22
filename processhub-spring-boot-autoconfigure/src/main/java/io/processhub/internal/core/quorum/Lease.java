package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * This member's lease on all children that it holds. The member periodically requests a
 * renewal from the voters. The lease expires one lease duration after the member
 * <em>sent</em> the newest request that a quorum has confirmed. Children that were added
 * after that request are not covered yet.
 * <p>
 * Under an arbiter, the voters confirm a {@linkplain LeaseExtension longer} lease. If one
 * of them does not respond, a voter renews its lease by a commit instead.
 */
public final class Lease {

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final Holdings holdings = new Holdings();

    private final Map<MemberId, Peer> peers = new HashMap<>();

    private final LinkedHashMap<Long, Round> rounds = new LinkedHashMap<>();

    /**
     * Children that the last renewal excluded because too many voters reserve them for
     * another member, with the time at which each child's lease expires.
     */
    private final Map<ChildKey, Instant> limits = new LinkedHashMap<>();

    private final LeaseExtension extension;

    private long covered;

    /** The voter set that confirmed the last request. */
    private Term confirmedIn = Term.NONE;

    private Instant requestedAt = Instant.MIN;

    /** A request that is sent at this time or later has to be confirmed. */
    private Instant confirmationDue = Instant.MIN;

    private Instant until = Instant.MIN;

    private Instant confirmedAt = Instant.MIN;

    private Instant validSince = Instant.MIN;

    private boolean urgent;

    /** Until when the renewal of an expired lease may wait for further votes. */
    private @Nullable Instant patientUntil;

    Lease(LocalMember member, LeaseTimes times, Voting voting) {
        this.member = member;
        this.times = times;
        this.voting = voting;
        this.extension = new LeaseExtension(times);
    }

    /**
     * A lease request that was sent to all voters, and the votes received so far. The
     * confirmers are the voters whose votes are not provisional.
     */
    private static final class Round {

        private final Instant sentAt;

        private final long version;

        private final Term term;

        private final Map<String, Duration> votes = new HashMap<>();

        private final Map<ChildKey, Integer> contested = new HashMap<>();

        private final Set<MemberId> confirmers = new HashSet<>();

        private final List<Duration> extensions = new ArrayList<>();

        Round(Instant sentAt, long version, Term term) {
            this.sentAt = sentAt;
            this.version = version;
            this.term = term;
        }

        Instant sentAt() {
            return this.sentAt;
        }

        long version() {
            return this.version;
        }

        Term term() {
            return this.term;
        }

        Map<String, Duration> votes() {
            return this.votes;
        }

        Map<ChildKey, Integer> contested() {
            return this.contested;
        }

        Set<MemberId> confirmers() {
            return this.confirmers;
        }

        List<Duration> extensions() {
            return this.extensions;
        }

    }

    /** Return whether all connected voters have voted under the given voter set. */
    boolean isConfirmedByAll(VoterSet voterSet) {
        return this.voting.voters().stream().allMatch((voter) -> hasConfirmed(voter.id(), voterSet.term()));
    }

    /**
     * Return whether a majority of the given voter set knows the grants made under
     * previous voter sets. Until then, a grant might be known to only one voter and be
     * lost with it.
     */
    public boolean isInformed(VoterSet voterSet) {
        return informed(voterSet, voterSet) >= voterSet.majority();
    }

    /**
     * Return whether enough of the voters that remain in {@code next} know the grants
     * made under previous voter sets. A leaving voter must not be removed while connected
     * voters still need to read its grants.
     */
    boolean isInformedWithout(VoterSet voterSet, VoterSet next) {
        long here = this.voting.voters().stream().filter((voter) -> next.hasVoter(voter.id())).count();
        return informed(voterSet, next) >= Math.min(next.majority(), here);
    }

    private long informed(VoterSet voterSet, VoterSet among) {
        return this.voting.voters().stream().filter((voter) -> {
            Peer peer = this.peers.get(voter.id());
            return among.hasVoter(voter.id()) && peer != null && !voterSet.term().isAfter(peer.informedIn);
        }).count();
    }

    public Instant until() {
        return this.until;
    }

    /** Return when this member sent the last request that a quorum confirmed. */
    Instant confirmedAt() {
        return this.confirmedAt;
    }

    /**
     * Return whether a quorum has confirmed a request that was sent at the given time or
     * later. If not, the next renewal asks the voters.
     */
    public boolean isConfirmedSince(Instant time) {
        this.confirmationDue = time.isAfter(this.confirmationDue) ? time : this.confirmationDue;
        return !this.confirmedAt.isBefore(time);
    }

    /**
     * Return the start of the current, or most recent, period in which the lease was
     * continuously valid.
     */
    public Instant validSince() {
        return this.validSince;
    }

    boolean isValid() {
        return this.member.now().isBefore(this.until);
    }

    /** Return whether a voter has reported how long it waits after an eviction. */
    boolean isKnown(MemberId voter) {
        Peer peer = this.peers.get(voter);
        return peer != null && peer.known;
    }

    /** Learn a member's lease duration from its request, before it becomes a voter. */
    void observe(VotingMessage.LeaseRequest request) {
        if (this.voting.isArbitrated()) {
            Peer peer = this.peers.computeIfAbsent(request.holder(), (id) -> new Peer(this.member));
            peer.lease = request.lease();
            peer.known = true;

        }
    }

    /** Return whether a voter last responded that it is still reading the grants. */
    boolean isReading(MemberId voter) {
        Peer peer = this.peers.get(voter);
        return peer != null && peer.provisional;
    }

    /** Return when a voter last responded. */
    Instant lastResponse(MemberId voter) {
        Peer peer = this.peers.get(voter);
        return (peer == null) ? Instant.MIN : peer.respondedAt;
    }

    /**
     * Return whether a voter has confirmed a lease request in the given {@link Term} or a
     * later one.
     */
    boolean hasConfirmed(MemberId voter, Term letIn) {
        Peer peer = this.peers.get(voter);
        return peer != null && !letIn.isAfter(peer.confirmedIn);
    }

    /**
     * Return the epoch under which this member holds a child, or 0 if it does not hold
     * the child.
     */
    public long epochOf(ChildKey key) {
        return this.holdings.epochOf(key);
    }

    /** Return the children that the voters reserve for this member. */
    public List<ChildKey> heldChildren() {
        return this.holdings.keys();
    }

    boolean holdsNothing() {
        return this.holdings.size() == 0;
    }

    /** Return whether the lease is valid and covers a child. */
    boolean covers(ChildKey key) {
        return this.holdings.hadAt(key, this.covered) && !this.limits.containsKey(key) && isValid();
    }

    /**
     * Return the addresses of the voters that have responded recently.
     */
    List<String> responsiveVoters() {
        Instant since = this.member.now()
            .minus(this.times.duration())
            .minus(this.voting.isArbitrated() ? this.times.contactInterval() : Duration.ZERO);
        List<String> addresses = new ArrayList<>();
        for (Member voter : this.voting.voters()) {
            if (voter.id().equals(this.member.self()) || lastResponse(voter.id()).isAfter(since)) {
                addresses.add(voter.id().address());
            }
        }
        return addresses;
    }

    /** Record that a quorum has granted a child to this member. */
    void hold(ChildKey key, long epoch) {
        this.holdings.add(key, epoch);
        this.urgent = true;
    }

    /** Release the grant of a child that no longer runs on this member. */
    public void release(ChildKey key) {
        if (this.holdings.remove(key)) {
            unlimit(key, 0);
        }
    }

    /**
     * Release all grants if the lease has expired, so that running children do not resume
     * when it is renewed. Other members may have run the children under higher epochs in
     * the meantime, and every member that knew of those epochs may be down.
     */
    void releaseOutdated() {
        if (isValid()) {
            return;
        }
        this.holdings.all().forEach((key, epoch) -> {
            release(key);
            this.member.outbox().add(new Effect.Limit(key, epoch, this.until));
        });
    }

    /** Request a renewal at the end of the current iteration of the event loop. */
    public void renewSoon() {
        this.urgent = true;
    }

    void flush() {
        if (this.urgent) {
            requestRenewal();
        }
    }

    /**
     * Send the periodic renewal request. A voter that rejects it triggers at most one
     * immediate retry per period.
     */
    void renewPeriodically() {
        // Retain voters that responded recently, even if they are not listed as members.
        // When the sides of a partition merge, members are unlisted until they have sent
        // a new hello message.
        Instant lately = this.member.now().minus(this.times.duration());
        VoterSet voterSet = this.voting.voterSet();
        this.peers.entrySet()
            .removeIf((peer) -> !this.member.membership().isPresent(peer.getKey())
                    && !peer.getValue().respondedAt.isAfter(lately)
                    && (voterSet == null || !voterSet.isArbitrated() || !voterSet.hasVoter(peer.getKey())));
        this.peers.values().forEach((peer) -> peer.repeated = false);
        if (!isAtRest()) {
            requestRenewal();
        }
    }

    /**
     * Return whether the voters need no request now, because they have confirmed
     * everything, and a commit could still follow an unanswered request in time.
     */
    private boolean isAtRest() {
        return canRenewByCommit() && lastsFor(80) && this.covered == this.holdings.version() && this.limits.isEmpty()
                && this.confirmedIn.equals(this.voting.term()) && !this.confirmedAt.isBefore(this.confirmationDue)
                && this.confirmedAt.equals(this.requestedAt) && this.requestedAt
                    .isAfter(this.member.now().minus(this.times.contactInterval()).plus(this.times.percent(10)));
    }

    private boolean lastsFor(int percent) {
        return this.until.isAfter(this.member.now().plus(shortestTimes().percent(percent)));
    }

    /** Return whether the votes are overdue, and a commit would renew the lease. */
    boolean needsCommit() {
        return !lastsFor(55) && canRenewByCommit();
    }

    private boolean canRenewByCommit() {
        VoterSet voterSet = this.voting.voterSet();
        Term admission = (voterSet != null) ? voterSet.admission(this.member.self()) : null;
        return voterSet != null && admission != null && voterSet.isArbitrated() && isConfirmedAsVoter(admission)
                && areAllKnown(voterSet);
    }

    /**
     * Renew the lease because the arbiter has committed a write to the current voter set.
     * An eviction must follow that commit, and every voter then waits for a lease
     * duration.
     */
    void renewFromCommit(Instant sentAt) {
        if (canRenewByCommit()) {
            this.extension.renewed(sentAt, this.member.now());
            extendTo(sentAt.plus(shortest(LiveVoterSelector.voters(Objects.requireNonNull(this.voting.voterSet()))
                .keySet()
                .stream()
                .map((voter) -> Objects.requireNonNull(this.peers.get(voter)).lease)
                .toList())));
        }
    }

    /** Until then, other members may have taken children without this member knowing. */
    private boolean isConfirmedAsVoter(Term admission) {
        return !admission.isAfter(this.confirmedIn);
    }

    boolean areAllKnown(VoterSet voterSet) {
        return LiveVoterSelector.voters(voterSet).keySet().stream().allMatch(this::isKnown);
    }

    private void extendTo(Instant end) {
        if (!end.isBefore(this.until)) {
            this.validSince = isValid() ? this.validSince : this.member.now();
            this.until = end;
            this.member.outbox().add(new Effect.Renewed(end));
        }
    }

    private void requestRenewal() {
        this.urgent = false;
        VoterSet voterSet = this.voting.voterSet();
        this.rounds.values().removeIf(this::isLate);
        if (voterSet != null) {
            long sequence = this.member.nextSequence();
            Round round = new Round(this.member.now(), this.holdings.version(), voterSet.term());
            this.voting.waived().forEach((voter) -> round.votes().put(voter, LeaseTimes.MAX_DURATION));
            this.rounds.put(sequence, round);
            this.requestedAt = this.member.now();
            this.voting.voters().forEach((voter) -> send(voter, sequence, voterSet));
        }
    }

    private boolean isLate(Round round) {
        return this.member.now().isAfter(round.sentAt().plus(voteTimeout()));
    }

    /** Under an arbiter, a late response still shows that a longer lease is needed. */
    private Duration voteTimeout() {
        return this.voting.isArbitrated() ? this.times.longest() : this.times.responseTimeout();
    }

    private void send(Member voter, long sequence, VoterSet voterSet) {
        Peer peer = this.peers.computeIfAbsent(voter.id(), (id) -> new Peer(this.member));
        long base = peer.cursor.nextBase(this.holdings, sequence);
        Map<ChildKey, Long> changes = (base < 0) ? this.holdings.all() : this.holdings.since(base);
        boolean known = peer.term.equals(voterSet.term());
        peer.askedAt = Objects.requireNonNullElse(peer.askedAt, this.member.now());
        if (peer.timedSentAt == null) {
            peer.timedSequence = sequence;
            peer.timedSentAt = this.member.now();
        }
        this.member.send(voter.node(),
                new VotingMessage.LeaseRequest(
                        this.member.self(), this.member.node(), sequence, voterSet.term(), known ? null : voterSet,
                        this.holdings.version(), base, changes, this.times.duration(), this.voting.isArbitrated()
                                ? this.extension.wanted(shortestTimes().voted(), this.member.now()) : Duration.ZERO,
                        this.voting.awaitsArbiter()));
    }

    void receive(VotingMessage.LeaseResponse answer) {
        Peer peer = this.peers.computeIfAbsent(answer.voter(), (id) -> new Peer(this.member));
        Round round = this.rounds.get(answer.sequence());
        lastResponse(peer, answer, round);
        if (round == null || !answer.confirmed() && !answer.provisional()) {
            return;
        }
        peer.cursor.confirm(round.version());
        if (isLate(round) || !round.term().equals(this.voting.term())) {
            return;
        }
        if (answer.confirmed()) {
            peer.confirmedIn = round.term();
            round.confirmers().add(answer.voter());
        }
        round.votes().put(answer.voter().address(), answer.lease());
        round.extensions().add(answer.extension());
        answer.contested().keySet().forEach((key) -> round.contested().merge(key, 1, Integer::sum));
        count(round);
    }

    private void lastResponse(Peer peer, VotingMessage.LeaseResponse answer, @Nullable Round round) {
        logSilence(answer.voter(), peer);
        measureLatency(peer, answer);
        peer.respondedAt = this.member.now();
        peer.askedAt = null;
        peer.lease = answer.lease();
        peer.known = true;
        peer.provisional = answer.provisional();
        peer.term = answer.status().term();
        if (answer.status().knowledge() == VotingMessage.Knowledge.ALL) {
            peer.informedIn = peer.term;
        }
        if (this.voting.adopt(answer.status().voterSet(), false)) {
            this.urgent = true;
        }
        else if (!answer.confirmed() && !answer.provisional() && round != null) {
            boolean curable = round.term().isAfter(peer.term)
                    || lacksBase(answer.status(), round) && peer.cursor.rewind(answer.sequence());
            this.urgent |= curable && !peer.repeated;
            peer.repeated |= curable;
        }
    }

    private void measureLatency(Peer peer, VotingMessage.LeaseResponse answer) {
        Instant sentAt = peer.timedSentAt;
        if (sentAt != null && answer.sequence() == peer.timedSequence && !answer.voter().equals(this.member.self())) {
            peer.latency.responded("Member " + answer.voter(), sentAt, voteTimeout(),
                    "for its vote to count. Until it does, or processhub.lease-duration is well above that response"
                            + " time, children may be unable to start, move or run on this member.");
        }
        if (answer.sequence() >= peer.timedSequence) {
            peer.timedSentAt = null;
        }
    }

    private void logSilence(MemberId voter, Peer peer) {
        Instant askedAt = peer.askedAt;
        VoterSet present = this.voting.voterSet();
        if (askedAt != null && present != null && present.hasVoter(this.member.self())
                && !voter.equals(this.member.self()) && !peer.confirmedIn.equals(Term.NONE)
                && this.member.hasRunFor(this.times.percent(150), askedAt)) {
            this.member.info(String.format(Locale.ROOT, "Member %s responds again after a silence of at least %.1f s.",
                    voter, this.member.runningSince(askedAt).toMillis() / 1000.0));
        }
    }

    /**
     * Return whether neither the voter set nor the voter's standing explains a rejection.
     */
    private static boolean lacksBase(VotingMessage.VoterStatus status, Round round) {
        return status.term().equals(round.term()) && (status.knowledge().compareTo(VotingMessage.Knowledge.OWN) >= 0
                || !status.promised().isAfter(round.term()));
    }

    private void count(Round round) {
        VoterSet voterSet = this.voting.voterSet();
        int votes = (voterSet == null) ? 0 : voterSet.count(round.votes());
        if (voterSet == null || votes < voterSet.quorum() || round.confirmers().isEmpty()
                || awaitsVotes(round, votes, voterSet)) {
            return;
        }
        this.patientUntil = null;

        Instant end = endOf(round);
        // Under an arbiter, the lease may already last longer for another reason.
        if (this.voting.isArbitrated() ? !round.sentAt().isBefore(this.confirmedAt) : !end.isBefore(this.until)) {
            this.confirmedAt = round.sentAt();
            this.confirmedIn = round.term();
            limit(round, votes - voterSet.quorum(), this.until);
            cover(round.version());
            extendTo(end);
            if (this.voting.isArbitrated()) {
                this.extension.renewed(round.sentAt(), this.member.now());
            }
        }
    }

    /**
     * A renewal after a pause ends the children that it excludes at once. It therefore
     * waits briefly if the outstanding votes could still include them.
     */
    private boolean awaitsVotes(Round round, int votes, VoterSet voterSet) {
        int possible = this.voting.voters().size();
        if (isValid() || round.contested()
            .values()
            .stream()
            .noneMatch((against) -> votes - against < voterSet.quorum() && possible - against >= voterSet.quorum())) {
            return false;
        }
        this.patientUntil = Objects.requireNonNullElse(this.patientUntil, this.member.now().plus(this.times.grace()));
        return this.member.now().isBefore(this.patientUntil);
    }

    /**
     * Return when the lease expires, given the votes for one request. The time is
     * measured from when the request was sent, because the delay of the responses is
     * unknown. The duration never exceeds the time that any confirming voter waits before
     * it grants a child to another member.
     */
    private Instant endOf(Round round) {
        return round.sentAt()
            .plus(Collections.max(List.of(shortest(round.votes().values()), Collections.min(round.extensions()))));
    }

    /**
     * Return the shortest lease duration among this member's own, the connected voters'
     * and the given ones. The durations differ while a rolling deployment changes the
     * setting.
     */
    private Duration shortest(Collection<Duration> others) {
        List<Duration> durations = new ArrayList<>(others);
        durations.add(this.times.duration());
        for (Member voter : this.voting.voters()) {
            Peer peer = this.peers.get(voter.id());
            if (peer != null) {
                durations.add(peer.lease);
            }
        }
        return Collections.min(durations);
    }

    /** Return the interval between two renewal requests. */
    Duration interval() {
        return shortestTimes().interval();
    }

    private LeaseTimes shortestTimes() {
        return new LeaseTimes(shortest(List.of()), this.times.removalTimeout());
    }

    /**
     * Exclude from the renewal each child that too many voters reserve for another
     * member. Include a child again when that is no longer the case.
     */
    private void limit(Round round, int spare, Instant before) {
        round.contested().forEach((key, votes) -> {
            long epoch = epochOf(key);
            if (votes > spare && epoch > 0 && this.limits.putIfAbsent(key, before) == null) {
                this.member.outbox().add(new Effect.Limit(key, epoch, before));
            }
        });
        this.limits.keySet()
            .stream()
            .filter((key) -> round.contested().getOrDefault(key, 0) <= spare)
            .toList()
            .forEach((key) -> unlimit(key, epochOf(key)));
    }

    private void unlimit(ChildKey key, long epoch) {
        if (this.limits.remove(key) != null && epoch > 0) {
            this.member.outbox().add(new Effect.Limit(key, epoch, null));
            this.member.work().soon(key);
        }
    }

    private void cover(long version) {
        if (version > this.covered) {
            long from = this.covered;
            this.covered = version;
            this.member.work()
                .soon(this.holdings.remembers(from) ? this.holdings.since(from).keySet() : this.holdings.keys());
        }
    }

    /**
     * Release the children whose leases have expired because the voters reserve them for
     * another member.
     */
    void endLimited() {
        if (this.limits.isEmpty()) {
            return;
        }
        this.limits.entrySet()
            .stream()
            .filter((limit) -> !this.member.now().isBefore(limit.getValue()))
            .map(Map.Entry::getKey)
            .toList()
            .forEach((key) -> {
                release(key);
                this.member.work().soon(key);
            });
    }

}
