package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.loop.WorkQueue;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.support.size.Size;

/**
 * Requests grants from the voters. A grant reserves a child exclusively for this member,
 * or for the member to which this member hands the child over. Grants are requested only
 * if a quorum is required.
 */
public final class Grants {

    /**
     * The difference between the retry delays of members that compete for a child. Longer
     * than a request's round trip, so that their retries do not collide.
     */
    private static final Duration RETRY_OFFSET = Duration.ofMillis(50);

    /**
     * The maximum number of grants that are requested at a time, because lease renewals
     * queue behind them.
     */
    private static final Size MAX_IN_FLIGHT = Size.of("Grants.MAX_IN_FLIGHT", 2500);

    private final LocalMember member;

    private final LeaseTimes times;

    private final Voting voting;

    private final Lease lease;

    private final GrantConsumer children;

    /** This member's own votes, which predict those of the other voters. */
    private final GrantTable table;

    private final Map<ChildKey, Long> toRequest = new LinkedHashMap<>();

    private final Map<MemberId, Map<ChildKey, Long>> handing = new LinkedHashMap<>();

    private final Map<Long, GrantRound> open = new LinkedHashMap<>();

    private final Set<ChildKey> inFlight = new HashSet<>();

    /** The children that are reconciled again when fewer grants are in flight. */
    private final WorkQueue deferred = new WorkQueue();

    private final Map<ChildKey, Instant> notBefore = new HashMap<>();

    /** For rejected children, the highest epoch that the voters reported. */
    private final Map<ChildKey, Long> floors = new HashMap<>();

    private final Map<ChildKey, Handed> handed = new HashMap<>();

    /**
     * Children whose grants were looked up in the current iteration of the event loop.
     * Their grants are not released at the end of the iteration.
     */
    private final Set<ChildKey> used = new HashSet<>();

    /**
     * How long a request waits for votes. Under an arbiter, it doubles while requests
     * time out, because the slowest voter decides.
     */
    private Duration timeout;

    Grants(LocalMember member, LeaseTimes times, Voting voting, Lease lease, GrantTable table, GrantConsumer children) {
        this.table = table;

        this.member = member;
        this.times = times;
        this.voting = voting;
        this.lease = lease;
        this.children = children;
        this.timeout = times.responseTimeout();
    }

    private record Handed(MemberId to, long epoch, Instant at) {
    }

    /** A grant request that was sent to all voters, and the votes received so far. */
    private static final class GrantRound {

        private final Instant sentAt;

        private final Duration timeout;

        private final Term term;

        private final MemberId holder;

        private final Map<ChildKey, Long> grants;

        private final Map<String, Boolean> votes = new HashMap<>();

        private final Map<ChildKey, Integer> refusals = new HashMap<>();

        private long maxWaitMillis;

        GrantRound(Instant sentAt, Duration timeout, Term term, MemberId holder, Map<ChildKey, Long> grants) {
            this.sentAt = sentAt;
            this.timeout = timeout;
            this.term = term;
            this.holder = holder;
            this.grants = new LinkedHashMap<>(grants);
        }

    }

    /**
     * Return an epoch greater than {@code above} under which this member may claim a
     * child. If there is no such grant yet, request one and return an empty result.
     */
    public OptionalLong epochFor(ChildKey key, long above, long preferred) {
        this.used.add(key);
        long held = this.lease.epochOf(key);
        if (held > above) {
            return this.lease.covers(key) ? OptionalLong.of(held) : OptionalLong.empty();
        }
        if (mayRequest(key) && hasRoomFor(key)) {
            this.toRequest.put(key, Math.max(preferred, floor(key, this.member.self()) + 1));
        }
        return OptionalLong.empty();
    }

    /**
     * Return whether a child may run on this member under the given epoch now, and
     * request the grant if it is missing.
     */
    public boolean permit(ChildKey key, long epoch) {
        return epochFor(key, epoch - 1, epoch).orElse(0) == epoch;
    }

    /**
     * Return whether this member holds a child's grant under an epoch greater than the
     * given one.
     */
    public boolean isAhead(ChildKey key, long epoch) {
        return this.lease.epochOf(key) > epoch;
    }

    /**
     * Return whether the last request for a child failed and is waiting to be retried.
     */
    public boolean isAwaitingRetry(ChildKey key) {
        return this.notBefore.containsKey(key);
    }

    /**
     * Return the epoch under which a child may be handed over to another member. If there
     * is no such grant yet, request one and return an empty result. The child must
     * already have stopped.
     */
    public OptionalLong epochForHandover(ChildKey key, MemberId to, long above) {
        Handed done = this.handed.remove(key);
        if (done != null && done.to().equals(to) && done.epoch() > Math.max(above, this.voting.floor())
                && isFresh(done)) {
            return OptionalLong.of(done.epoch());
        }
        if (mayRequest(key) && hasRoomFor(key)) {
            long epoch = Math.max(above, Math.max(floor(key, to), this.lease.epochOf(key)));
            this.handing.computeIfAbsent(to, (member) -> new LinkedHashMap<>()).put(key, epoch + 1);
            // From now on the voters may reserve the child for the other member, even if
            // no response arrives.
            this.children.offered(key);
        }
        return OptionalLong.empty();
    }

    private boolean isFresh(Handed grant) {
        return this.member.now().isBefore(grant.at().plus(this.times.duration()));
    }

    private long floor(ChildKey key, MemberId holder) {
        return Math.max(Math.max(this.floors.getOrDefault(key, 0L), this.table.reservedEpoch(key, holder)),
                this.voting.floor());
    }

    private boolean hasRoomFor(ChildKey key) {
        int requested = this.inFlight.size() + this.toRequest.size();
        for (Map<ChildKey, Long> grants : this.handing.values()) {
            requested += grants.size();
        }
        if (requested >= MAX_IN_FLIGHT.get()) {
            this.deferred.soon(key);
            this.used.add(key);
        }
        return requested < MAX_IN_FLIGHT.get();
    }

    private boolean mayRequest(ChildKey key) {
        return !this.inFlight.contains(key)
                && !this.member.now().isBefore(this.notBefore.getOrDefault(key, Instant.MIN));
    }

    /** Release the grant of each given child that no longer needs it. */
    public void releaseUnused(List<ChildKey> settled) {
        if (!this.voting.isRequired()) {
            return;
        }
        for (ChildKey key : settled) {
            if (!this.used.contains(key) && !this.inFlight.contains(key) && !isAwaitingRetry(key)) {
                this.floors.remove(key);
                this.handed.computeIfPresent(key, (k, grant) -> isFresh(grant) ? grant : null);
            }
            if (!this.used.contains(key) && !this.children.needs(key)) {
                this.lease.release(key);
            }
        }
        this.used.clear();
    }

    /**
     * Send the requests that were collected in the current iteration of the event loop.
     */
    void flush() {

        expireOutdatedRequests();
        send(this.member.self(), this.toRequest);
        this.handing.forEach(this::send);
        this.toRequest.clear();
        this.handing.clear();
        if (this.inFlight.size() <= MAX_IN_FLIGHT.get() / 2) {
            this.member.work().soon(this.deferred.take(MAX_IN_FLIGHT.get() - this.inFlight.size()));
        }
    }

    /**
     * Expire the requests that were sent to a previous voter set, so that they are
     * retried. Applies only with an arbiter, where all voters must respond and one of the
     * recipients may have been evicted.
     */
    private void expireOutdatedRequests() {
        Term present = this.voting.term();
        List.copyOf(this.open.entrySet())
            .stream()
            .filter((ask) -> present.leader().isEmpty() && !ask.getValue().term.equals(present))
            .forEach((ask) -> expire(ask.getKey()));
    }

    private void send(MemberId holder, Map<ChildKey, Long> grants) {
        VoterSet voterSet = this.voting.voterSet();
        if (voterSet == null) {
            return;
        }
        for (List<Map.Entry<ChildKey, Long>> chunk : Outbox.chunks(List.copyOf(grants.entrySet()))) {
            Map<ChildKey, Long> part = new LinkedHashMap<>();
            chunk.forEach((grant) -> part.put(grant.getKey(), grant.getValue()));
            send(voterSet, new GrantRound(this.member.now(), this.timeout, voterSet.term(), holder, part));
        }
    }

    private void send(VoterSet voterSet, GrantRound ask) {
        long sequence = this.member.nextSequence();
        this.open.put(sequence, ask);
        this.voting.waived().forEach((voter) -> ask.votes.put(voter, true));
        this.inFlight.addAll(ask.grants.keySet());
        for (Member voter : this.voting.voters()) {
            this.member.send(voter.node(), new VotingMessage.GrantRequest(this.member.self(), this.member.node(),
                    sequence, voterSet.term(), voterSet, ask.holder, ask.grants));
        }
        this.member.later(ask.timeout, () -> {
            if (this.open.containsKey(sequence) && this.voting.isArbitrated()) {
                this.timeout = Collections.min(List.of(ask.timeout.multipliedBy(2), this.times.longest()));
            }
            expire(sequence);
        });
    }

    void receive(VotingMessage.GrantResponse answer) {
        GrantRound ask = this.open.get(answer.sequence());
        if (this.voting.adopt(answer.status().voterSet(), false)) {
            this.lease.renewSoon();
        }
        VoterSet voterSet = this.voting.voterSet();
        if (ask == null || voterSet == null || !answer.confirmed() || isLate(ask)
                || !ask.term.equals(voterSet.term())) {
            return;
        }
        ask.votes.put(answer.voter().address(), true);
        answer.rejected().forEach((key, refusal) -> {
            ask.refusals.merge(key, 1, Integer::sum);
            this.floors.merge(key, refusal.epoch(), Math::max);
            ask.maxWaitMillis = Math.max(ask.maxWaitMillis, refusal.waitMillis());
        });
        count(answer.sequence(), ask, voterSet);
    }

    private boolean isLate(GrantRound ask) {
        return this.member.now().isAfter(ask.sentAt.plus(ask.timeout));
    }

    private void count(long sequence, GrantRound ask, VoterSet voterSet) {
        int votes = voterSet.count(ask.votes);
        List<ChildKey> granted = new ArrayList<>();
        List<ChildKey> refused = new ArrayList<>();
        List<ChildKey> undecided = new ArrayList<>();
        ask.grants.keySet().forEach((key) -> {
            int refusals = ask.refusals.getOrDefault(key, 0);
            if (votes - refusals >= voterSet.quorum()) {
                granted.add(key);
            }
            else if (refusals > voterSet.voters().size() - voterSet.quorum()) {
                refused.add(key);
            }
            else if (refusals > 0) {
                undecided.add(key);
            }
        });
        granted.forEach((key) -> granted(ask, key));
        withdrawAndRetry(sequence, ask, refused, retryDelay(ask));
        if (this.voting.voters().stream().allMatch((voter) -> ask.votes.containsKey(voter.id().address()))) {
            withdrawAndRetry(sequence, ask, undecided, splitVoteDelay());
        }
        if (!granted.isEmpty() && this.member.now().isBefore(ask.sentAt.plus(this.times.interval()))) {
            this.timeout = this.times.responseTimeout();
        }
        if (ask.grants.isEmpty()) {
            this.open.remove(sequence);
        }
    }

    private void granted(GrantRound ask, ChildKey key) {
        long epoch = Objects.requireNonNull(ask.grants.remove(key));
        this.inFlight.remove(key);
        this.floors.remove(key);
        this.notBefore.remove(key);
        if (ask.holder.equals(this.member.self())) {
            this.lease.hold(key, epoch);

        }
        else {
            this.handed.put(key, new Handed(ask.holder, epoch, this.member.now()));
            this.member.work().soon(key);
        }
    }

    /**
     * Return the retry delay after the voters were divided between two members that
     * requested the same child. The voters received the requests in different orders, so
     * each member uses a different delay to avoid another collision.
     */
    private Duration splitVoteDelay() {
        List<MemberId> members = this.member.membership().members().stream().map(Member::id).toList();
        return RETRY_OFFSET.multipliedBy(members.indexOf(this.member.self()) + 1L);
    }

    /**
     * Return the retry delay after a rejection: the time until the current holder's
     * reservation expires, but at most one renewal interval.
     */
    private Duration retryDelay(GrantRound ask) {
        Duration longest = this.times.interval();
        Duration wait = Duration.ofMillis(Math.max(10, ask.maxWaitMillis));
        return (wait.compareTo(longest) < 0) ? wait : longest;
    }

    /** Withdraw the failed part of a request from the voters, and schedule a retry. */
    private void withdrawAndRetry(long sequence, GrantRound ask, List<ChildKey> keys, Duration pause) {
        if (keys.isEmpty()) {
            return;
        }
        Map<ChildKey, Long> unused = new LinkedHashMap<>();
        Instant again = this.member.now().plus(pause);
        for (ChildKey key : keys) {
            Long epoch = ask.grants.remove(key);
            this.inFlight.remove(key);
            this.notBefore.put(key, again);
            unused.put(key, (epoch == null) ? 0 : epoch);
        }
        if (ask.holder.equals(this.member.self())) {
            VotingMessage.GrantWithdrawal withdrawal = new VotingMessage.GrantWithdrawal(this.member.self(), sequence,
                    unused);
            // The message to this member is lost if its node is merging, and its vote
            // would then contest the real holders forever.
            if (keys.stream().map(this.table::holderOf).anyMatch(ask.holder::equals)) {
                this.table.withdraw(withdrawal);
            }
            this.voting.voters().forEach((voter) -> this.member.send(voter.node(), withdrawal));
        }
        this.member.work().soon(keys);
        this.member.timers().at(again, () -> retry(keys, again));
    }

    private void retry(List<ChildKey> keys, Instant at) {
        for (ChildKey key : keys) {
            if (this.notBefore.remove(key, at)) {
                this.member.work().soon(key);
            }
        }
    }

    private void expire(long sequence) {
        GrantRound ask = this.open.remove(sequence);
        if (ask != null) {
            withdrawAndRetry(sequence, ask, List.copyOf(ask.grants.keySet()), retryDelay(ask));
        }
    }

}
