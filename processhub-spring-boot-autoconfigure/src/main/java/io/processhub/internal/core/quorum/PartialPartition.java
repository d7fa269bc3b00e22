package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.protocol.VotingMessage;

/**
 * Handles a partial network partition, in which a member can reach the oldest node but
 * too few voters. The member is still in the cluster, so its children are not taken over,
 * but it has no quorum to run them. It therefore sends the oldest node a request to be
 * removed from the cluster. A member that has a quorum stays, even if it cannot reach
 * some members.
 */
final class PartialPartition {

    /**
     * How long a member that has lost its quorum waits before it requests removal. It has
     * already waited for the silent voters by then.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** How long the oldest member must have had a quorum to remove another one. */
    private static final Duration MIN_HELD = Duration.ofSeconds(4);

    /**
     * Replaces {@link #TIMEOUT} after nodes have joined or left, while they are still
     * discovering each other.
     */
    private static final Duration INITIAL_TIMEOUT = MembershipView.SILENCE;

    private final LocalMember member;

    private final QuorumStatus quorums;

    private List<String> nodes = List.of();

    /** Whether this member has had a quorum since nodes last joined or left. */
    private boolean settled;

    private Instant lastCheck = Instant.MAX;

    private Instant missingSince = Instant.MAX;

    private Instant heldSince = Instant.MAX;

    PartialPartition(LocalMember member, QuorumStatus quorums) {
        this.member = member;
        this.quorums = quorums;
    }

    /**
     * Request removal if the quorum has been missing for too long. Must be called
     * periodically.
     */
    void check() {
        List<String> others = this.member.membership().otherNodes();
        boolean missing = this.quorums.isMissing();
        // Restart the timeout if this member was paused, because missing responses then
        // do not indicate a partition.
        boolean slept = this.member.hasElapsed(MIN_HELD.dividedBy(2), this.lastCheck);
        this.lastCheck = this.member.now();
        if (slept || !others.equals(this.nodes)) {
            this.nodes = others;
            this.settled = false;
            this.missingSince = Instant.MAX;
        }
        this.settled |= !missing && !this.quorums.isSuspended();
        this.heldSince = (missing || this.quorums.isSuspended()) ? Instant.MAX : earlier(this.heldSince);
        this.missingSince = (missing && areEnough()) ? earlier(this.missingSince) : Instant.MAX;
        boolean stays = !this.member.isDraining();
        if (stays && this.member.hasElapsed(this.settled ? TIMEOUT : INITIAL_TIMEOUT, this.missingSince)) {
            this.missingSince = this.member.now();
            this.member.send(this.member.membership().oldestNode(),
                    new VotingMessage.RemovalRequest(this.member.self(), this.member.node()));
        }
    }

    /** Return whether the cluster has enough nodes for a quorum. */
    private boolean areEnough() {
        return this.nodes.size() + 1 >= this.quorums.published().required();
    }

    private Instant earlier(Instant since) {
        return since.isBefore(this.member.now()) ? since : this.member.now();
    }

    /**
     * Handle a removal request. Only the oldest node can remove another node from the
     * cluster.
     */
    void receive(VotingMessage.RemovalRequest unreachable) {
        boolean oldest = this.member.membership().oldestNode().equals(this.member.node());
        if (oldest && this.member.hasElapsed(MIN_HELD, this.heldSince) && this.nodes.contains(unreachable.node())) {
            this.member.warn("Member " + unreachable.member() + " can reach this member but too few voters (partial"
                    + " network partition). Removing it from the cluster until the network recovers.");
            this.member.outbox().add(new Effect.RemoveNode(unreachable.node()));
        }
    }

}
