package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.MemberId;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;

/**
 * Estimates whether an evicted voter will return. A voter that was only paused or
 * disconnected could take over if the remaining voters died. A wrong estimate can leave
 * children stopped for longer, but never makes a child run twice.
 */
final class EvictedMembers {

    /**
     * Number of lease durations for which an evicted member is expected back if several
     * voters remain.
     */
    private static final int EXPECTED_LEASES = 10;

    private final LocalMember member;

    private final LeaseTimes times;

    private final Duration outage;

    private final Map<MemberId, Instant> lastVoted = new LinkedHashMap<>();

    private final Map<MemberId, Instant> lastResponse = new HashMap<>();

    private final Lease lease;

    private List<MemberId> previousVoters = List.of();

    EvictedMembers(LocalMember member, LeaseTimes times, Duration outage, Lease lease) {
        this.lease = lease;
        this.member = member;
        this.times = times;
        this.outage = outage;
    }

    /** Record the current voters. Must be called periodically. */
    void update(Collection<MemberId> voters) {
        Instant now = this.member.now();
        MembershipView directory = this.member.membership();
        // Update the previous voters too, so that the time since an eviction is measured
        // from when this member noticed the eviction.
        this.previousVoters.forEach((voter) -> this.lastVoted.put(voter, now));
        voters.forEach((voter) -> this.lastVoted.put(voter, now));
        voters.forEach((voter) -> this.lastResponse.put(voter, this.lease.lastResponse(voter)));
        this.previousVoters = List.copyOf(voters);
        this.lastVoted.entrySet()
            .removeIf((voter) -> voter.getKey().equals(this.member.self())
                    || directory.hasLeft(voter.getKey().address()) || now.isAfter(voter.getValue().plus(this.outage)));
        this.lastResponse.keySet().retainAll(this.lastVoted.keySet());
    }

    /**
     * Return whether a former voter that is not among the given voters left so recently
     * that it may still return. The time window is longer if only one voter remains,
     * because one more failure would stop all children.
     */
    boolean isAnyExpected(Collection<MemberId> voters) {
        Duration window = (voters.size() == 1) ? this.outage : this.times.duration().multipliedBy(EXPECTED_LEASES);
        return this.lastVoted.entrySet()
            .stream()
            .filter((former) -> voters.stream().noneMatch((voter) -> voter.address().equals(former.getKey().address())))
            .anyMatch((former) -> this.member.now().isBefore(former.getValue().plus(window))
                    && !hasCrashed(former.getKey()));
    }

    /**
     * Return whether a former voter has probably crashed, which is assumed if the cluster
     * removed it soon after its last response. The connections of a crashed member close,
     * so the cluster removes it much sooner than a member that is merely silent.
     */
    private boolean hasCrashed(MemberId former) {
        MembershipView directory = this.member.membership();
        // A returning member's departure is cleared just before it is present again.
        return directory.hasDeparted(former) && directory.departure(former)
            .isBefore(this.lastResponse.getOrDefault(former, Instant.MIN)
                .plus(this.times.contactInterval())
                .plus(this.times.percent(200)));
    }

}
