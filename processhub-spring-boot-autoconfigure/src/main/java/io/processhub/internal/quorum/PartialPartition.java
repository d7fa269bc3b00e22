package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.MembershipView;
import io.processhub.internal.protocol.VotingMessage;

/**
 * A member that the eldest node hears, but too few of those that vote: the cluster counts
 * it in, so nobody would take its children over, and it has no quorum to run them. It
 * asks the eldest to go on without it. Who has a quorum stays, whomever it does not hear.
 */
final class PartialPartition {

    /**
     * Longest time without the quorum that was there; about as long as heartbeats are.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(4);

    /** The same while nodes have come or gone, and find each other. */
    private static final Duration PATIENCE_AT_FIRST = MembershipView.SILENCE;

    private final LocalMember member;

    private final QuorumStatus quorums;

    private List<String> nodes = List.of();

    /** Whether there was a quorum since nodes came or went last. */
    private boolean settled;

    private Instant lastLook = Instant.MAX;

    private Instant missingSince = Instant.MAX;

    private Instant heldSince = Instant.MAX;

    PartialPartition(LocalMember member, QuorumStatus quorums) {
        this.member = member;
        this.quorums = quorums;
    }

    /** To be called again and again. */
    void look() {
        List<String> others = this.member.directory().otherNodes();
        boolean missing = this.quorums.isMissing();
        // who was paused has not heard the others for that reason
        boolean slept = isOver(this.lastLook, PATIENCE.dividedBy(2));
        this.lastLook = this.member.now();
        if (slept || !others.equals(this.nodes)) {
            this.nodes = others;
            this.settled = false;
            this.missingSince = Instant.MAX;
        }
        this.settled |= !missing;
        this.heldSince = missing ? Instant.MAX : earlier(this.heldSince);
        this.missingSince = (missing && areEnough()) ? earlier(this.missingSince) : Instant.MAX;
        boolean stays = !this.member.isDraining();
        if (stays && isOver(this.missingSince, this.settled ? PATIENCE : PATIENCE_AT_FIRST)) {
            this.missingSince = this.member.now();
            this.member.send(this.member.directory().eldestNode(),
                    new VotingMessage.Unheard(this.member.self(), this.member.directory().self().node()));
        }
    }

    /** Whether the cluster has as many nodes as a quorum takes. */
    private boolean areEnough() {
        return this.nodes.size() + 1 >= this.quorums.published().required();
    }

    private Instant earlier(Instant since) {
        return since.isBefore(this.member.now()) ? since : this.member.now();
    }

    private boolean isOver(Instant since, Duration patience) {
        return !since.equals(Instant.MAX) && !this.member.now().isBefore(since.plus(patience));
    }

    /** Only the eldest node can tell the cluster that another one is not in it. */
    void receive(VotingMessage.Unheard unheard) {
        boolean eldest = this.member.directory().eldestNode().equals(this.member.directory().self().node());
        if (eldest && isOver(this.heldSince, PATIENCE) && this.nodes.contains(unheard.node())) {
            this.member.warn("member " + unheard.member()
                    + " is heard here, but not by enough of those that vote: the cluster goes on without it until the network is whole");
            this.member.outbox().add(new Effect.RemoveNode(unheard.node()));
        }
    }

}
