package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.MergePreference;
import io.processhub.internal.core.loop.StrategyGuard;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether this member has a quorum, and so may make decisions and run
 * children. It has one while its lease is valid. If the lease expires, the member is
 * <em>suspended</em> for as long as a voter may be silent: its children block in
 * {@code isActive()}, and it decides nothing. If the strategy requires no quorum, as with
 * the default {@code divergence}, the member may always run children.
 * <p>
 * <b>A member that loses its quorum</b> publishes a {@code QuorumLost} event when the
 * suspension ends. From then on it rejects starts and stops, stops its children, and
 * makes no decisions (see {@code coordination.Reconciler}). It retains their claims. When
 * it regains the quorum, it starts the children that no other member has taken over.
 */
public final class QuorumStatus {

    /**
     * Number of lease durations for which a leaving member waits for a quorum to accept
     * its removal.
     */
    private static final int LEAVE_TIMEOUT_LEASES = 10;

    /** Time after which a member that has never had a quorum logs a warning. */
    private static final Duration WARNING_DELAY = Duration.ofSeconds(30);

    private final LocalMember member;

    private final LeaseTimes times;

    private final PartitionToleranceStrategy strategy;

    private final StrategyGuard guard;

    private final Voting voting;

    private final Lease lease;

    private final VoterSetManager voterSets;

    private Instant missingSince = Instant.MAX;

    private Instant leavingSince = Instant.MAX;

    private Instant wakesAt = Instant.MIN;

    private boolean held;

    private boolean everHeld;

    private boolean warned;

    private volatile @Nullable Quorum published;

    private volatile @Nullable VoterSet publishedVoters;

    private volatile boolean rejecting;

    private volatile boolean rejectingCalls;

    private volatile boolean awaitingAbsentVoters;

    private volatile boolean mayBeReplaced;

    private volatile boolean cutOff;

    private MergePreference preference = MergePreference.NONE;

    /** The quorum size to report before the first check. */
    private final int requiredAtFirst;

    QuorumStatus(LocalMember member, LeaseTimes times, PartitionToleranceStrategy strategy, StrategyGuard guard,
            Voting voting, Lease lease, VoterSetManager voterSets) {
        this.voterSets = voterSets;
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
        return Math.max(0, guard.invoke(() -> strategy.quorum(members), members));
    }

    /**
     * Return whether starts are rejected before the first quorum. If the strategy fails,
     * starts wait for the quorum.
     */
    private boolean startupConfirm() {
        return this.guard.invoke(this.strategy::startupConfirm, false);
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
        return isMissing() && this.member.hasElapsed(timeout, this.missingSince)
                && this.member.hasElapsed(timeout, this.leavingSince);
    }

    /** Return whether starts should wait for the first quorum. */
    public boolean isAwaited() {
        return isMissing() && !this.everHeld && !startupConfirm() && !this.voterSets.isAwaitingAbsentVoters();
    }

    /**
     * Return whether this member keeps its children but must decide nothing, because it
     * may be on the losing side of a partition.
     */
    public boolean isSuspended() {
        return this.held && (!this.member.now().isBefore(this.lease.until().plus(this.times.grace()))
                || this.voterSets.isContested());
    }

    /**
     * Return whether calls are rejected. Under an arbiter they wait instead, because a
     * member rejoins by itself. May be called from any thread.
     */
    public boolean isRejectingCalls() {
        return this.rejectingCalls;
    }

    /**
     * Return whether this member has just started, and has to wait for the timeout of
     * voters that it cannot find. May be called from any thread.
     */
    public boolean isAwaitingAbsentVoters() {
        return this.awaitingAbsentVoters;
    }

    /**
     * Return whether this member needs a valid lease to trust its database, which may be
     * a former primary. May be called from any thread.
     */
    public boolean mayBeReplaced() {
        return this.mayBeReplaced;
    }

    /**
     * Return whether it has also been running for a while without a lease. May be called
     * from any thread.
     */
    public boolean isCutOff() {
        return this.cutOff;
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

    /**
     * Return whether some members would have a quorum after one voter has left
     * gracefully. May be called from any thread.
     */
    public boolean isQuorumAfterLeave(int remaining) {
        VoterSet present = this.publishedVoters;
        if (present == null || present.isArbitrated()) {
            return true;
        }
        // Unreachable voters are removed only until the others are a majority.
        int voters = Math.clamp(present.voters().size() - 1, remaining, 2 * remaining - 1);
        return remaining >= VoterSet.quorum(this.strategy, voters, present.resizedTo());
    }

    /** Return the error to report for a child while the quorum is missing. */
    public ChildError noQuorumError(ChildKey key) {
        Quorum quorum = published();
        return new ChildError.NoQuorum(key, quorum.visible(), quorum.required());
    }

    /**
     * Update the status from the lease.
     * @return whether the quorum was lost or gained
     */
    public boolean update() {
        if (!this.voting.isRequired()) {
            return false;
        }

        this.lease.endLimited();
        boolean leaves = this.member.isDraining();
        this.leavingSince = (leaves && this.leavingSince == Instant.MAX) ? this.member.now() : this.leavingSince;
        boolean before = this.held;
        this.missingSince = (before || this.missingSince == Instant.MAX) ? this.member.now() : this.missingSince;
        this.held = this.lease.isValid() || before && isInGrace();
        wakeAtDeadline();
        this.everHeld |= this.held;
        this.rejecting = isMissing() && !isAwaited();
        this.rejectingCalls = this.rejecting && !(this.everHeld && this.voting.isArbitrated());
        this.awaitingAbsentVoters = !this.everHeld && this.voterSets.isAwaitingAbsentVoters();
        this.mayBeReplaced = this.everHeld && this.voterSets.mayBeReplaced();
        boolean wasCutOff = this.cutOff;
        this.cutOff = this.mayBeReplaced && !this.lease.isValid()
                && this.member.hasRunFor(cutOffDelay(), this.lease.until());
        if (this.cutOff && !wasCutOff && this.held && !leaves) {
            this.member
                .warn("The children on this member are suspended, because it has neither the votes of all members nor"
                        + " a recent commit in the arbiter database. They resume when it gets either."
                        + describeSilentVoters());
        }
        else if (wasCutOff && before && this.lease.isValid()) {
            this.member.info("This member has a lease again, and its children resume.");
        }
        publish();
        updateMergePreference();
        if (before != this.held) {
            publishChange();
        }
        else if (!this.everHeld && !this.warned && !this.member.now().isBefore(this.missingSince.plus(WARNING_DELAY))) {
            this.warned = true;
            this.member.warn("No quorum has been reached since this member started: " + published().lack()
                    + ". No children will run on this member until there is a quorum." + describeSilentVoters()
                    + describeUnknownVoters());
        }
        return before != this.held;
    }

    /**
     * A silent voter evicts this one only after the removal timeout. Until half of that,
     * a pause during a database outage must not take all members out of service.
     */
    private Duration cutOffDelay() {
        return (this.voting.mayVote() && !this.voterSets.isContested()) ? this.times.removalTimeout().dividedBy(2)
                : this.times.resumeGrace();
    }

    /**
     * Return whether the children may keep waiting for the expired lease. A pause that
     * spans the deadline is followed by time for a renewal, because unread responses may
     * be waiting.
     */
    private boolean isInGrace() {
        Duration window = this.voting.isArbitrated() ? this.times.percent(200) : this.times.resumeGrace();
        return !this.member.hasRunFor(window, this.voterSets.stopDeadline().minus(window));
    }

    /** The periodic renewals are too far apart to notice the deadline in time. */
    private void wakeAtDeadline() {
        Instant now = this.member.now();
        Instant soon = now.plus(this.times.interval());
        if (this.held && this.lease.until().isBefore(soon)) {
            Instant due = Collections.max(List.of(this.lease.until(), this.voterSets.stopDeadline()));
            if (due.isAfter(now) && due.isBefore(soon) && !due.equals(this.wakesAt)) {
                this.wakesAt = due;
                this.member.wakeAfter(Duration.between(now, due));
            }
        }
    }

    private void updateMergePreference() {
        VoterSet voterSet = this.voting.voterSet();
        // A member at a voter's address may be among successors, who would all merge into
        // each other.
        boolean outside = !this.held && voterSet != null && voterSet.isArbitrated()
                && !voterSet.voters().containsKey(this.member.self().address());
        MergePreference next = new MergePreference(this.held && this.voting.isArbitrated(),
                !this.held && !this.member.isDraining(),
                (outside && voterSet != null) ? List.copyOf(voterSet.voters().keySet()) : List.of());
        if (!next.equals(this.preference)) {
            this.preference = next;
            this.member.outbox().add(new Effect.SetMergePreference(next));
        }
    }

    private void publish() {
        VoterSet voterSet = this.voting.voterSet();
        int visible = (voterSet == null) ? this.member.membership().members().size()
                : this.lease.responsiveVoters().size();
        int required = (voterSet == null) ? needed(this.strategy, this.guard, this.member.membership().members().size())
                : voterSet.quorum();
        this.publishedVoters = voterSet;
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

    private String describeUnknownVoters() {
        return (this.voting.isMissingVoterSet() && !this.voting.isArbitrated())
                ? " Older members may be running children behind a partition. If they are permanently down,"
                        + " use the operation reset-cluster-size."
                : "";
    }

}
