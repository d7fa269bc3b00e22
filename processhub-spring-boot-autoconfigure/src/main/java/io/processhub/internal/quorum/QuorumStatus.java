package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.StrategyGuard;
import io.processhub.internal.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether this member has a quorum, and so may make decisions and run
 * children. It has one while its lease is valid and for a short grace period afterward,
 * during which children block in {@code isActive()}. If the strategy requires no quorum,
 * as with the default {@code divergence}, the member may always run children.
 * <p>
 * <b>A member that loses its quorum</b> publishes a {@code QuorumLost} event when the
 * grace period ends. From then on it rejects starts and stops, stops its children, and
 * makes no decisions (see {@code coordination.Reconciler}). It retains their claims. When
 * it regains the quorum, it starts the children that no other member has taken over.
 */
public final class QuorumStatus {

    /**
     * Number of lease durations for which a leaving member waits for a quorum to accept
     * its removal.
     */
    private static final int LEAVE_TIMEOUT_LEASES = 10;

    /**
     * Maximum number of lease durations for which children stay suspended, rather than
     * being stopped, while the voters respond but too slowly to renew the lease.
     */
    private static final int MAX_SUSPENSION = 5;

    /** Time after which a member that has never had a quorum logs a warning. */
    private static final Duration WARNING_DELAY = Duration.ofSeconds(30);

    private final LocalMember member;

    private final LeaseTimes times;

    private final PartitionToleranceStrategy strategy;

    private final StrategyGuard guard;

    private final Voting voting;

    private final Lease lease;

    private Instant awakeSince = Instant.MIN;

    private Instant lastSeen = Instant.MIN;

    private Instant missingSince = Instant.MAX;

    private Instant leavingSince = Instant.MAX;

    private boolean held;

    private boolean everHeld;

    private boolean warned;

    private volatile @Nullable Quorum published;

    private volatile boolean rejecting;

    /** The quorum size to report before the first check. */
    private final int requiredAtFirst;

    QuorumStatus(LocalMember member, LeaseTimes times, PartitionToleranceStrategy strategy, StrategyGuard guard,
            Voting voting, Lease lease) {
        this.member = member;
        this.times = times;
        this.strategy = strategy;
        this.guard = guard;
        this.voting = voting;
        this.lease = lease;
        this.requiredAtFirst = needed(strategy, guard, 1);
    }

    /**
     * Return the quorum size for the given number of members. If the strategy fails, all
     * members are required, which is the safe choice.
     */
    static int needed(PartitionToleranceStrategy strategy, StrategyGuard guard, int members) {
        Integer quorum = guard.invoke(() -> strategy.quorum(members));
        return (quorum == null) ? members : Math.max(0, quorum);
    }

    /**
     * Return whether starts are rejected before the first quorum. If the strategy fails,
     * starts wait for the quorum.
     */
    private boolean startupConfirm() {
        return Boolean.TRUE.equals(this.guard.invoke(this.strategy::startupConfirm));
    }

    /**
     * Return whether a quorum is required but missing, so that no decisions may be made.
     */
    public boolean isMissing() {
        return this.voting.isRequired() && !this.held;
    }

    /**
     * Return whether this member is leaving and has been without a quorum for so long
     * that it should stop waiting. It waits at first because the other members may need
     * its vote to regain their quorum.
     */
    public boolean isGivenUp() {
        Duration timeout = this.times.duration().multipliedBy(LEAVE_TIMEOUT_LEASES);
        Instant since = this.missingSince.isAfter(this.leavingSince) ? this.missingSince : this.leavingSince;
        return isMissing() && !since.equals(Instant.MAX) && !this.member.now().isBefore(since.plus(timeout));
    }

    /** Return whether starts should wait for the first quorum. */
    public boolean isAwaited() {
        return isMissing() && !this.everHeld && !startupConfirm();
    }

    /** Return whether starts and stops are rejected. May be called from any thread. */
    public boolean isRejecting() {
        return this.rejecting;
    }

    /** Return the current status. May be called from any thread. */
    public Quorum published() {
        Quorum known = this.published;
        if (known != null) {
            return known;
        }
        return new Quorum(this.requiredAtFirst == 0, this.member.membership().members().size(), this.requiredAtFirst);
    }

    /** Return the error to report for a child while the quorum is missing. */
    public ChildError noQuorumError(ChildKey key) {
        Quorum quorum = published();
        return new ChildError.NoQuorum(key, quorum.visible(), quorum.required());
    }

    /**
     * Update the status from the lease. If this member was paused, the grace period for
     * renewing the lease starts when it resumes, because unread responses may be waiting.
     * @return whether the quorum was lost or gained
     */
    public boolean update() {
        if (!this.voting.isRequired()) {
            return false;
        }
        Duration longest = this.times.interval().multipliedBy(2);
        if (this.lastSeen == Instant.MIN || this.lastSeen.plus(longest).isBefore(this.member.now())) {
            this.awakeSince = this.member.now();
        }
        this.lastSeen = this.member.now();
        this.lease.endLimited();
        boolean leaves = this.member.isDraining();
        this.leavingSince = (leaves && this.leavingSince == Instant.MAX) ? this.member.now() : this.leavingSince;
        boolean before = this.held;
        this.missingSince = (before || this.missingSince == Instant.MAX) ? this.member.now() : this.missingSince;
        this.held = this.lease.isValid() || before && isInGrace();
        this.everHeld |= this.held;
        this.rejecting = isMissing() && !isAwaited();
        publish();
        if (before != this.held) {
            publishChange();
        }
        else if (!this.everHeld && !this.warned && !this.member.now().isBefore(this.missingSince.plus(WARNING_DELAY))) {
            this.warned = true;
            this.member.warn("No quorum has been reached since this member started: " + published().lack()
                    + ". No children will run on this member until there is a quorum." + describeSilentVoters());
        }
        return before != this.held;
    }

    private boolean isInGrace() {
        LeaseTimes lease = this.times;
        return this.member.now().isBefore(this.lease.until().plus(lease.grace()))
                || this.member.now().isBefore(this.awakeSince.plus(lease.resumeGrace())) || isWaitingForAllVoters()
                || isMajoritySlow();
    }

    /**
     * Return whether enough voters respond for this side to continue, although too
     * slowly, or before the arbiter has evicted the others. Restarting the children would
     * only add to the load.
     */
    private boolean isMajoritySlow() {
        VoterSet voterSet = this.voting.voterSet();
        return voterSet != null && voterSet.quorum() > 1
                && this.lease.until()
                    .isAfter(this.member.now().minus(this.times.duration().multipliedBy(MAX_SUSPENSION)))
                && this.lease.responsiveVoters()
                    .size() >= (voterSet.isArbitrated() ? voterSet.voters().size() / 2 + 1 : voterSet.quorum());
    }

    /**
     * Return whether children should stay suspended while this member waits for a slow
     * voter. With an arbiter, every lease needs every voter, so a pause of any member
     * lets all leases expire. Waiting until that member responds or is evicted avoids
     * stopping and restarting the children.
     */
    private boolean isWaitingForAllVoters() {
        VoterSet voterSet = this.voting.voterSet();
        if (voterSet == null || !voterSet.isArbitrated() || !voterSet.hasVoter(this.member.self())) {
            return false;
        }
        Duration duration = this.times.duration();
        Instant leaseAgo = this.member.now().minus(duration);
        if (this.lease.until().isAfter(leaseAgo)) {
            return true;
        }
        return this.lease.until().isAfter(this.member.now().minus(duration.multipliedBy(MAX_SUSPENSION)))
                && (this.awakeSince.isAfter(leaseAgo) || LiveVoterSelector.voters(voterSet)
                    .keySet()
                    .stream()
                    .allMatch((voter) -> lastContact(voter).isAfter(leaseAgo.minus(duration))));
    }

    /** A voter that has just been added responds only after it has read the grants. */
    private Instant lastContact(MemberId voter) {
        Instant response = this.lease.lastResponse(voter);
        return response.equals(Instant.MIN) ? this.voting.adoptedAt() : response;
    }

    private void publish() {
        VoterSet voterSet = this.voting.voterSet();
        int visible = (voterSet == null) ? this.member.membership().members().size()
                : this.lease.responsiveVoters().size();
        int required = (voterSet == null) ? needed(this.strategy, this.guard, this.member.membership().members().size())
                : voterSet.quorum();
        Quorum now = new Quorum(this.held, visible, required);
        if (!now.equals(this.published)) {
            this.published = now;
        }
    }

    private void publishChange() {
        Quorum now = published();
        this.member.publishEvent(this.held ? new ProcessHubEvent.QuorumRegained(now.visible(), now.required())
                : new ProcessHubEvent.QuorumLost(now.visible(), now.required()));
        String silent = describeSilentVoters();
        if (!this.held && !silent.isEmpty()) {
            this.member.info("This member lost its quorum." + silent);
        }
    }

    /**
     * Return a sentence that lists the unresponsive voters, to be appended to a log
     * message, or an empty string if there are none.
     */
    private String describeSilentVoters() {
        List<String> silent = this.voting.without(this.lease.responsiveVoters());
        return silent.isEmpty() ? "" : " Unresponsive voters: " + silent;
    }

}
