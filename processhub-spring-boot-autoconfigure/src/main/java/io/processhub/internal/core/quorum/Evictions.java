package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Makes the cluster's membership follow the arbiter's record. The voters remove an
 * evicted member from the cluster, which starts the takeover of its children. The evicted
 * member stops listing them, so that it can rejoin.
 */
final class Evictions {

    /**
     * How long an evicted member waits for a response, as a percentage of the lease
     * duration.
     */
    private static final int RESPONSE_PERCENT = 60;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Lease lease;

    /** The voters at the last check, and since when each has been known as one. */
    private final Map<MemberId, Instant> voters = new LinkedHashMap<>();

    /** When this member learned of its eviction, until it has acted on that. */
    private @Nullable Instant evictedAt;

    private Instant removedAt = Instant.MIN;

    Evictions(LocalMember member, LeaseTimes times, Lease lease) {
        this.member = member;
        this.times = times;

        this.lease = lease;
    }

    /** Act on a new voter set. Must also be called periodically. */
    void check(VoterSet present) {
        MemberId self = this.member.self();
        if (present.hasVoter(self)) {
            this.evictedAt = null;
            this.member.membership()
                .others()
                .stream()
                .filter((other) -> !present.hasVoter(other.id()) && isSilent(other.id()))
                .forEach(this::remove);
        }
        else if (this.voters.containsKey(self) && !this.member.isDraining()) {
            this.evictedAt = this.member.now();
        }
        this.voters.keySet().removeIf((voter) -> !present.hasVoter(voter));
        LiveVoterSelector.voters(present)
            .keySet()
            .forEach((voter) -> this.voters.putIfAbsent(voter, this.member.now()));

        Instant since = this.evictedAt;
        if (since != null && !this.lease.confirmedAt().isBefore(since)) {
            this.evictedAt = null;
        }
        // After a merge, the voters need time to respond.
        else if (since != null && isIgnored(since) && isIgnored(this.member.membership().lastArrival())
                && this.voters.keySet().stream().map(this.lease::lastResponse).allMatch(this::isIgnored)) {
            this.evictedAt = null;
            leave(present);
        }
    }

    private boolean isIgnored(Instant since) {
        return this.member.hasRunFor(this.times.percent(RESPONSE_PERCENT), since);
    }

    /**
     * Silence distinguishes an eviction from the removal of a voter that is leaving. That
     * removal can directly follow a pause, so only the whole timeout counts for a voter
     * that is known to leave.
     */
    private boolean isSilent(MemberId former) {
        Instant since = this.voters.get(former);
        Duration half = this.times.removalTimeout().dividedBy(2);
        Duration silence = this.member.membership().hasLeft(former.address()) ? this.times.removalTimeout() : half;
        return since != null && this.member.hasRunFor(half, since)
                && this.member.hasRunFor(silence, this.lease.lastResponse(former));
    }

    private void remove(Member evicted) {
        this.member.warn("Member " + evicted.id() + " was evicted, because it has been silent for longer than"
                + " processhub.cluster.silence-timeout allows. Its children are taken over.");
        this.member.outbox().add(new Effect.RemoveNode(evicted.node()));
    }

    private void leave(VoterSet present) {
        this.removedAt = this.member.now();
        this.member.warn("This member was evicted, because the other members could not reach it."
                + " It rejoins them as soon as it can.");
        this.member.membership()
            .others()
            .stream()
            .filter((other) -> present.hasVoter(other.id()))
            .forEach((voter) -> this.member.outbox().add(new Effect.ForgetNode(voter.node())));
    }

    /**
     * Return whether this member has been evicted, and no voter has confirmed it since.
     */
    boolean isEvicted() {
        return this.evictedAt != null;
    }

    /** Return whether the voters have removed this member, and it has not rejoined. */
    boolean isRemoved() {
        return this.lease.confirmedAt().isBefore(this.removedAt);
    }

}
