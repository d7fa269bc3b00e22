package io.processhub.internal.core.quorum;

import java.time.Instant;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Lets a voter leave while the arbiter is unavailable. The others need a voter's vote
 * only because it could evict them, or promise the arbiter that they stop. A voter that
 * has done neither, and never writes again, can tell them to continue without it.
 */
final class Resignations {

    /**
     * Lease durations for which a leaving voter first waits for a new record, unless it
     * knows that the arbiter is unavailable.
     */
    private static final int DELAY_LEASES = 2;

    /** Lease durations for which it then waits for the acknowledgments. */
    private static final int TIMEOUT_LEASES = 10;

    private final LocalMember member;

    private final LeaseTimes times;

    private final ArbiterVoting voting;

    private final ArbiterLease arbiterLease;

    private final Lease lease;

    private final GrantTable table;

    private final Set<MemberId> informed = new HashSet<>();

    /** The latest record that this member has tried to replace by an eviction. */
    private long evictingUnder = -1;

    private @Nullable Instant leavingSince;

    private Instant resignedAt = Instant.MAX;

    Resignations(LocalMember member, LeaseTimes times, ArbiterVoting voting, ArbiterLease arbiterLease, Lease lease,
            GrantTable table) {
        this.member = member;
        this.times = times;
        this.voting = voting;
        this.arbiterLease = arbiterLease;
        this.lease = lease;
        this.table = table;
    }

    /**
     * Record an attempt to evict a voter. It may take effect even after it has failed.
     */
    void evicting(long number) {
        this.evictingUnder = Math.max(this.evictingUnder, number);
    }

    boolean hasResigned() {
        return this.voting.hasResigned(this.member.self());
    }

    /** Resign if it is time to, and inform the others. Must be called periodically. */
    void check(boolean arbiterAvailable) {
        VoterSet present = this.voting.voterSet();
        if (present == null || !this.member.isDraining() || !present.hasVoter(this.member.self())) {
            return;
        }
        this.leavingSince = Objects.requireNonNullElse(this.leavingSince, this.member.now());
        // Until this member has resigned, its death would suspend all children.
        boolean due = !arbiterAvailable
                || this.member.hasRunFor(this.times.duration().multipliedBy(DELAY_LEASES), this.leavingSince);
        if (!hasResigned() && due && !reliesOnCommits() && this.lease.areAllKnown(present) && hasSuccessor(present)
                && !hasBoundOthers(present)) {
            this.voting.resign(this.member.self());
            this.resignedAt = this.member.now();
            this.member.info(
                    "The arbiter has not recorded that this member is leaving. The other members continue without its vote.");
        }
        if (hasResigned()) {
            uninformed().forEach((other) -> this.member.send(other.node(),
                    new VotingMessage.Resignation(this.member.self(), this.member.node(), present)));
        }
    }

    /**
     * Return whether a voter is silent, so that only commits keep the children running.
     */
    private boolean reliesOnCommits() {
        return !this.lease.holdsNothing() && this.member.hasRunFor(this.times.duration(), this.lease.confirmedAt());
    }

    private boolean hasSuccessor(VoterSet present) {
        return this.member.membership().staying().stream().anyMatch((other) -> present.hasVoter(other.id()));
    }

    /** Return whether a write of this member may allow a takeover from the others. */
    private boolean hasBoundOthers(VoterSet present) {
        long number = present.term().ballot();
        return this.evictingUnder >= number || this.arbiterLease.isShort(number);
    }

    private Stream<Member> uninformed() {
        return this.member.membership()
            .others()
            .stream()
            .filter((other) -> this.lease.isKnown(other.id()) && !this.informed.contains(other.id()));
    }

    /** Return whether this member has resigned, and need not wait for the others. */
    boolean isComplete() {
        return hasResigned()
                && (uninformed().findAny().isEmpty()
                        || this.member.hasRunFor(this.times.duration().multipliedBy(TIMEOUT_LEASES), this.resignedAt))
                && !hasBusyDependent();
    }

    /** A voter that has resigned before this one needs its vote to hand over children. */
    private boolean hasBusyDependent() {
        return this.member.membership()
            .others()
            .stream()
            .map(Member::id)
            .anyMatch((voter) -> this.voting.hasResigned(voter)
                    && !this.member.hasRunFor(this.times.removalTimeout(), this.table.lastRenewal(voter))
                    && this.table.holdsAny(voter));
    }

    void receive(VotingMessage.Resignation resignation) {
        this.voting.adopt(resignation.voterSet(), false);
        this.voting.resign(resignation.voter());
        this.member.send(resignation.replyTo(), new VotingMessage.Accepted(this.member.self(), this.voting.term()));
        this.lease.renewSoon();
    }

    void receive(VotingMessage.Accepted accepted) {
        this.informed.add(accepted.voter());
    }

}
