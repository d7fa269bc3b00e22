package io.processhub.internal.core.takeover;

import java.time.Duration;
import java.time.Instant;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.move.Migration;
import org.jspecify.annotations.Nullable;

/**
 * Ends the local instances of paused children and releases their claims. A child saves
 * its state first, even if the migration strategy does not hand state over. Without
 * claims, a paused child takes no part in moves, takeovers and drains.
 */
public final class PausedChildren {

    /** The interval between attempts to save the state of a child. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final LocalMember member;

    private final LocalChildren children;

    private final Roles roles;

    private final Claims claims;

    private final Migration migration;

    public PausedChildren(LocalMember member, LocalChildren children, Roles roles, Claims claims, Migration migration) {
        this.member = member;
        this.children = children;
        this.roles = roles;
        this.claims = claims;
        this.migration = migration;
    }

    /**
     * Cancel the move of a paused child. If a hot swap has already transferred the claim,
     * stop the old instance without waiting for a new one.
     */
    void cancelMove(ChildRecord row, LocalChild child, @Nullable Claim claim) {
        boolean transferred = claim == null || claim.epoch() != child.epoch();
        if (transferred && child.phase() == ChildPhase.RUNNING && this.migration.isRetiring(row)) {
            this.children.stopToMove(child);
        }
        this.migration.end(row.key());
        this.children.confirmPlacement(row.key());
    }

    /** Take the next step for a paused child that is running here or has ended. */
    void reconcile(ChildRecord row, Claim claim, LocalChild child) {
        if (!child.phase().hasThread()) {
            this.claims.release(row, claim);
        }
        else if (this.roles.ownsState(child)) {
            saveAndEnd(child);
        }
        else {
            this.children.stop(child);
        }
    }

    /**
     * Ask a child to save its state and end. A child whose state cannot be saved keeps
     * running and is asked again, unless this member is leaving.
     */
    private void saveAndEnd(LocalChild child) {
        Instant next = child.run().nextPauseAttempt();
        if (next != null && this.member.isDraining()) {
            this.member.warn("Paused child " + child.key() + " cannot save its state, but this member is leaving. "
                    + "When it is resumed, it starts from its last checkpoint, or without state.");
            this.children.stop(child);
        }
        else if (next == null || !this.member.now().isBefore(next)) {
            if (next != null) {
                this.member.warn("Child " + child.key() + " is paused but still running, because its state could not "
                        + "be saved; retrying (processhub.migration.hot-swap.on-handover-failure).");
            }
            child.run().setNextPauseAttempt(this.member.now().plus(RETRY_INTERVAL));
            ChildKey key = child.key();
            this.member.later(RETRY_INTERVAL, () -> this.member.work().soon(key));
            this.children.freeze(child, true);
        }
    }

}
