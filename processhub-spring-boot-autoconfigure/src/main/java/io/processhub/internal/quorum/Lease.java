package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * This member's lease on everything it holds. It asks the voters again and again; the
 * lease ends one duration after the newest request that a quorum has confirmed was
 * <em>sent</em>. What was added since that request is not covered yet.
 */
public final class Lease {

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final Holdings holdings = new Holdings();

    private final Map<MemberId, Peer> peers = new HashMap<>();

    private final LinkedHashMap<Long, Round> rounds = new LinkedHashMap<>();

    /** Children not confirmed by the last round, and when their leases end. */
    private final Map<ChildKey, Instant> limits = new LinkedHashMap<>();

    private long covered;

    private Instant until = Instant.MIN;

    private Instant confirmedAt = Instant.MIN;

    private Instant validSince = Instant.MIN;

    private boolean urgent;

    Lease(LocalMember member, LeaseTimes times, Voting voting) {
        this.member = member;
        this.times = times;
        this.voting = voting;
    }

    /** One request to all voters. */
    private record Round(Instant sentAt, long version, Term term, Map<String, Duration> votes,
            Map<ChildKey, Integer> contested) {
    }

    /** Whether all voters that are here have voted in this electorate. */
    boolean isConfirmedByAll(VoterSet electorate) {
        return this.voting.voters().stream().allMatch((voter) -> {
            Peer peer = this.peers.get(voter.id());
            return peer != null && !electorate.term().isAfter(peer.confirmedIn);
        });
    }

    /**
     * Whether most voters of an electorate know what was granted before it. Without that
     * a grant could be known to one of them alone, and be forgotten with it.
     */
    public boolean isInformed(VoterSet electorate) {
        return informed(electorate, electorate) >= electorate.majority();
    }

    /**
     * Whether enough of those who stay know that, too: whoever leaves must not take it
     * along while others, who are here, have yet to learn it.
     */
    boolean isInformedWithout(VoterSet electorate, VoterSet next) {
        long here = this.voting.voters().stream().filter((voter) -> next.hasVoter(voter.id())).count();
        return informed(electorate, next) >= Math.min(next.majority(), here);
    }

    private long informed(VoterSet electorate, VoterSet among) {
        return this.voting.voters().stream().filter((voter) -> {
            Peer peer = this.peers.get(voter.id());
            return among.hasVoter(voter.id()) && peer != null && !electorate.term().isAfter(peer.informedIn);
        }).count();
    }

    public Instant until() {
        return this.until;
    }

    /** When this member asked for what a quorum has confirmed last. */
    public Instant confirmedAt() {
        return this.confirmedAt;
    }

    /** Since when the lease has been valid without a gap, or was until it ended. */
    public Instant validSince() {
        return this.validSince;
    }

    boolean isValid() {
        return this.member.now().isBefore(this.until);
    }

    /** When a voter has answered last. */
    Instant heard(MemberId voter) {
        Peer peer = this.peers.get(voter);
        return (peer == null) ? Instant.MIN : peer.heard;
    }

    /** Whether a voter has confirmed something since it was let in. */
    boolean hasConfirmed(MemberId voter, Term letIn) {
        Peer peer = this.peers.get(voter);
        return peer != null && !letIn.isAfter(peer.confirmedIn);
    }

    /** Epoch under which this member holds a child, 0 if it does not. */
    public long epochOf(ChildKey key) {
        return this.holdings.epochOf(key);
    }

    /** Return the children that the voters reserve for this member. */
    public Set<ChildKey> heldChildren() {
        return this.holdings.all().keySet();
    }

    /** Whether the lease covers a child. */
    boolean covers(ChildKey key) {
        return this.holdings.hadAt(key, this.covered) && !this.limits.containsKey(key) && isValid();
    }

    /** Addresses of voters that have answered lately. */
    List<String> answering() {
        Instant since = this.member.now().minus(this.times.duration());
        return this.voting.voters().stream().filter((voter) -> {
            Peer peer = this.peers.get(voter.id());
            return voter.id().equals(this.member.self()) || peer != null && peer.heard.isAfter(since);
        }).map((voter) -> voter.id().address()).toList();
    }

    /** A quorum has granted a child. */
    void hold(ChildKey key, long epoch) {
        this.holdings.add(key, epoch);
        this.urgent = true;
    }

    /** Gives up a child; it does not run here any more. */
    public void release(ChildKey key) {
        if (this.holdings.remove(key)) {
            unlimit(key, 0);
        }
    }

    /**
     * Gives up everything, unless the lease is valid: later epochs may be lost with those
     * who had it since. Children that run must not go on when the lease is renewed.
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

    /** Asks at the end of this round of decisions. */
    public void askSoon() {
        this.urgent = true;
    }

    void flush() {
        if (this.urgent) {
            ask();
        }
    }

    /**
     * Asks, as it does again and again. Whoever refuses is asked once more, not always.
     */
    void beat() {
        // after a merge all members have to introduce themselves anew
        Instant lately = this.member.now().minus(this.times.duration());
        this.peers.entrySet()
            .removeIf(
                    (peer) -> !this.member.directory().isHere(peer.getKey()) && !peer.getValue().heard.isAfter(lately));
        this.peers.values().forEach((peer) -> peer.repeated = false);
        ask();
    }

    private void ask() {
        this.urgent = false;
        VoterSet electorate = this.voting.electorate();
        this.rounds.values().removeIf(this::isLate);
        if (electorate != null) {
            long sequence = this.member.nextSequence();
            this.rounds.put(sequence, new Round(this.member.now(), this.holdings.version(), electorate.term(),
                    new HashMap<>(), new HashMap<>()));
            this.voting.voters().forEach((voter) -> send(voter, sequence, electorate));
        }
    }

    private boolean isLate(Round round) {
        return this.member.now().isAfter(round.sentAt().plus(this.times.answerTime()));
    }

    private void send(Member voter, long sequence, VoterSet electorate) {
        Peer peer = this.peers.computeIfAbsent(voter.id(), (id) -> new Peer());
        long base = this.holdings.remembers(peer.version) ? peer.version : -1;
        Map<ChildKey, Long> changes = (base < 0) ? this.holdings.all() : this.holdings.since(base);
        boolean known = peer.term.equals(electorate.term());
        this.member.send(voter.node(),
                new VotingMessage.LeaseRequest(this.member.self(), this.member.directory().self().node(), sequence,
                        electorate.term(), known ? null : electorate, this.holdings.version(), base, changes));
    }

    void receive(VotingMessage.LeaseAnswer answer) {
        Peer peer = this.peers.computeIfAbsent(answer.voter(), (id) -> new Peer());
        Round round = this.rounds.get(answer.sequence());
        heard(peer, answer, round);
        if (round == null || !answer.confirmed() || isLate(round) || !round.term().equals(this.voting.term())) {
            return;
        }
        peer.version = Math.max(peer.version, round.version());
        peer.confirmedIn = round.term();
        round.votes().put(answer.voter().address(), answer.lease());
        answer.contested().keySet().forEach((key) -> round.contested().merge(key, 1, Integer::sum));
        count(round);
    }

    private void heard(Peer peer, VotingMessage.LeaseAnswer answer, @Nullable Round round) {
        peer.heard = this.member.now();
        peer.lease = answer.lease();
        peer.term = answer.stand().term();
        if (answer.stand().knowledge() == VotingMessage.Knowledge.ALL) {
            peer.informedIn = peer.term;
        }
        if (this.voting.adopt(answer.stand().electorate(), false)) {
            this.urgent = true;
        }
        else if (!answer.confirmed() && round != null) {
            boolean curable = peer.version >= 0 || peer.term.compareTo(round.term()) < 0;
            this.urgent |= curable && !peer.repeated;
            peer.repeated |= curable;
            peer.version = -1;
        }
    }

    private void count(Round round) {
        VoterSet electorate = this.voting.electorate();
        int votes = (electorate == null) ? 0 : electorate.count(round.votes());
        if (electorate == null || votes < electorate.quorum()) {
            return;
        }
        Instant before = this.until;
        Instant end = endOf(round);
        if (!end.isBefore(this.until)) {
            this.validSince = isValid() ? this.validSince : this.member.now();
            this.until = end;
            this.confirmedAt = round.sentAt();
            limit(round, votes - electorate.quorum(), before);
            cover(round.version());
            this.member.outbox().add(new Effect.Renewed(end));
        }
    }

    /**
     * Counted from the request: nobody knows how long the answers took. No longer than
     * any of those who confirmed it waits before it gives a child to others.
     */
    private Instant endOf(Round round) {
        return round.sentAt().plus(shortest(round.votes().values().stream()));
    }

    /**
     * The shortest lease of this member, of the voters that are here, and of some others:
     * they differ while settings are changed member by member.
     */
    private Duration shortest(Stream<Duration> others) {
        Stream<Duration> voters = this.voting.voters()
            .stream()
            .map((voter) -> this.peers.get(voter.id()))
            .filter(Objects::nonNull)
            .map((peer) -> peer.lease);
        return Stream.concat(others, voters).reduce(this.times.duration(), (a, b) -> (a.compareTo(b) <= 0) ? a : b);
    }

    /** Time between two requests. */
    Duration interval() {
        return new LeaseTimes(shortest(Stream.empty())).interval();
    }

    /**
     * What too many voters contest is not renewed, and what they do not contest any more
     * is.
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
            this.member.work().soon(this.holdings.since(from).keySet());
        }
    }

    /** Gives up children whose leases have ended because somebody else has them. */
    void endLimited() {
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
