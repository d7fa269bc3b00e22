package io.processhub.internal.core.membership;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.processhub.internal.core.protocol.Message;

/**
 * Tracks whether a member is outdated after a pause of its process. The others may have
 * removed it and taken over its children. Under {@code divergence}, it would in turn
 * consider them lost, and run all children from an outdated registry and outdated states.
 * It therefore makes no decisions and delays its calls until it is in contact with the
 * cluster again.
 */
public final class Rejoining {

    /** The time after which the other members are assumed to be down. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The time in which the messages that arrived during the pause are read. */
    private static final Duration BACKLOG_TIME = Duration.ofMillis(250);

    /** The time in which the members compare their registry copies after a merge. */
    private static final Duration SYNC_TIME = Duration.ofSeconds(2);

    private final MembershipView membership;

    private final Consumer<String> warnings;

    /** The other nodes that have stayed in this member's cluster since the pause. */
    private final Set<String> connected = new HashSet<>();

    private final Set<String> replied = new HashSet<>();

    private int membersBefore;

    private Instant beganAt = Instant.EPOCH;

    private Instant resumedAt = Instant.EPOCH;

    private Instant synchronizedAt = Instant.MAX;

    private volatile boolean pending;

    Rejoining(MembershipView membership, Consumer<String> warnings) {
        this.membership = membership;
        this.warnings = warnings;
    }

    /** Return whether this member is waiting. May be called from any thread. */
    public boolean isPending() {
        return this.pending;
    }

    /** Begin to wait, or restart the wait after another pause. */
    public void begin(Instant now) {
        if (!this.pending) {
            this.beganAt = now;
            this.membersBefore = this.membership.members().size();
        }
        this.connected.clear();
        this.replied.clear();
        this.membership.others().forEach((other) -> this.connected.add(other.node()));
        this.resumedAt = now;
        this.synchronizedAt = Instant.MAX;
        this.pending = this.membersBefore > 1;
    }

    public void nodesChanged(boolean merged) {
        this.connected.retainAll(merged ? List.of() : this.membership.otherNodes());
        this.replied.retainAll(this.connected);
    }

    public void receive(Message.Hello hello, Instant now) {
        String node = hello.member().node();
        if (!this.pending || now.isBefore(this.resumedAt.plus(BACKLOG_TIME))) {
            return;
        }
        if (this.connected.contains(node)) {
            if (hello.reply()) {
                this.replied.add(node);
            }
        }
        else if (this.synchronizedAt.equals(Instant.MAX) && this.membership.otherNodes().contains(node)) {
            this.synchronizedAt = now.plus(SYNC_TIME);
        }
    }

    /** End the wait if it is over. */
    public void tryEnd(Instant now) {
        if (!this.pending) {
            return;
        }
        if (now.isBefore(this.synchronizedAt) && !isStillInCluster() && !this.membership.self().isLeaving()) {
            if (now.isBefore(this.resumedAt.plus(TIMEOUT))) {
                return;
            }
            this.warnings.accept("The other members were not found within " + TIMEOUT.toSeconds()
                    + " s after this member's pause. This member continues without them.");
        }
        this.pending = false;
    }

    /** A single reply is not enough, because its sender may have been paused too. */
    private boolean isStillInCluster() {
        return 2 * (this.replied.size() + 1) > this.membersBefore
                || this.replied.containsAll(this.membership.otherNodes())
                        && !this.membership.missesMember(this.beganAt.minusNanos(1));
    }

}
