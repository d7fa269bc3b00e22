package io.processhub.internal.core.takeover;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.move.Migration;
import io.processhub.internal.core.move.MoveRequests;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.start.Promotions;
import io.processhub.internal.core.start.Restarts;
import org.jspecify.annotations.Nullable;

/**
 * Compares this member's claim on a child with the local instance, and starts, stops or
 * reports that instance. Children whose placement may have to change are queued for
 * {@link ClaimDecisions}.
 */
public final class ClaimReconciler {

    private final LocalMember member;

    private final LocalChildren children;

    private final MapCalls calls;

    private final QuorumProtocol quorum;

    private final Roles roles;

    private final Restarts restarts;

    private final MoveRequests moveRequests;

    private final Migration migration;

    private final Claims claims;

    private final Promotions promotions;

    private final FailedChildRelocator relocator;

    private final ClaimDecisions decisions;

    private final PausedChildren paused;

    public ClaimReconciler(LocalMember member, LocalChildren children, MapCalls calls, QuorumProtocol quorum,
            Roles roles, Restarts restarts, MoveRequests moveRequests, Migration migration, Claims claims,
            Promotions promotions, FailedChildRelocator relocator, ClaimDecisions decisions, PausedChildren paused) {
        this.member = member;
        this.children = children;
        this.calls = calls;
        this.quorum = quorum;
        this.roles = roles;
        this.restarts = restarts;
        this.moveRequests = moveRequests;
        this.migration = migration;
        this.claims = claims;
        this.promotions = promotions;
        this.relocator = relocator;
        this.decisions = decisions;
        this.paused = paused;
    }

    public Migration migration() {
        return this.migration;
    }

    public void reconcile(ChildKey key, @Nullable ChildRecord row) {
        if (row == null) {
            return;
        }
        Claim claim = row.claimOf(this.member.self());
        LocalChild child = this.children.get(key);
        if (child != null && row.isPaused()) {
            this.paused.cancelMove(row, child, claim);
        }
        else if (child != null) {
            child.run().setNextPauseAttempt(null);
        }
        if (child != null && (claim == null || !this.promotions.follows(child, row, claim))) {
            child = lostClaim(row, child, claim);
        }
        if (child != null && claim != null) {
            reconcileHeld(row, claim, child);
        }
        else if (claim != null) {
            reconcileGranted(row, claim);
        }
        else if (child == null) {
            this.children.clearStopped(key);
            this.decisions.addNotHeld(row);
        }
    }

    /** Decide the placements and moves that the current round has queued. */
    public void decideQueued() {
        this.decisions.round();
        this.relocator.round();
        this.migration.round();
    }

    /**
     * Handle a child whose claim no longer exists: abort it if it is still running.
     * @return the child, or {@code null} if it has ended and was removed
     */
    public @Nullable LocalChild lostClaim(ChildRecord row, LocalChild child, @Nullable Claim own) {
        if (!child.phase().hasThread()) {
            drop(child);

            return null;
        }
        if (child.run().isRunningOrFreezing() && !this.migration.isRetiring(row)) {
            this.member.publishEvent(new ProcessHubEvent.DuplicateResolved(child.key(), child.epoch(),
                    (own != null) ? own : row.active().orElse(null)));
            if (!this.quorum.voting().isRequired() && !row.isRemoved() && row.active().isPresent()) {
                this.member.outbox().add(child.offerState());
            }
            this.children.abort(child);
        }
        return child;
    }

    private void drop(LocalChild child) {
        ChildKey key = child.key();
        this.children.remove(key);
        if (this.quorum.lease().epochOf(key) == child.epoch()) {
            this.quorum.lease().release(key);
        }
        this.migration.onChildLeft(key);
    }

    private void reconcileHeld(ChildRecord row, Claim claim, LocalChild child) {
        if (row.revision() != child.revision() && !row.isRemoved()) {
            this.moveRequests.specChanged(row, child);
            this.restarts.change(row, child);
        }
        if (claim.epoch() != child.epoch()) {
            reconcileNewerClaim(row, claim, child);
            return;
        }
        if (claim.incarnation() > child.incarnation() && !row.isRemoved() && !row.isPaused()
                && this.restarts.mayRestart(child)) {
            this.restarts.beginRestart(child);
        }
        this.restarts.followActive(row, claim, child);
        if (child.run().isRunningOrFreezing() && this.roles.isTakenAway(child) && !this.migration.isRetiring(row)) {
            this.children.abort(child);
            return;
        }
        if (row.isPaused() && child.phase() != ChildPhase.STOPPING && child.phase() != ChildPhase.COMPLETED) {
            this.paused.reconcile(row, claim, child);
        }
        else if (child.isOutdated() && !row.isRemoved() && !this.migration.isRetiring(row)
                && this.restarts.mayRestart(child)) {
            this.restarts.endOutdated(child);
        }
        else if (child.phase() == ChildPhase.COMPLETED) {
            this.calls.add(new RegistryCommand.Complete(row.key(), claim.member(), claim.epoch(),
                    this.member.nowAsRemoval(), child.run().ending()));
        }
        else if (row.isRemoved() && !child.phase().hasThread()) {
            this.claims.release(row, claim);
        }
        else if (row.isRemoved() && child.run().isRunningOrFreezing()) {
            this.children.stop(child);
        }
        else if (child.run().needsEpochs()) {

            this.claims.renew(row, claim, child.run().epochsAbove()).ifPresent(child.run()::renewing);
        }
        else if (child.needsRelocation()) {
            this.relocator.add(row);
        }
        else if (!child.report(claim).equals(claim)) {
            Claim report = child.report(claim);
            this.calls.add(new RegistryCommand.Update(row.key(), claim.member(), claim.epoch(), report.state(),
                    report.incarnation(), report.problem()));
        }
        else if (!row.isPaused() && (child.phase() == ChildPhase.STOPPED || this.children.mayMove(row.key())
                || this.member.isDraining() || this.promotions.needsDecision(row, claim, child))) {
            this.decisions.add(row);
        }
    }

    /**
     * Handle a running child whose claim in the registry has a higher epoch than the one
     * it runs under. The child has yet to switch to that claim, or to end.
     */
    private void reconcileNewerClaim(ChildRecord row, Claim claim, LocalChild child) {
        if (child.run().isRunningOrFreezing() && (row.isRemoved() || row.isPaused())) {
            this.children.stop(child);
        }
        else if (child.phase() == ChildPhase.RUNNING && this.roles.isAhead(row.key(), claim)) {
            this.claims.renew(row, claim, child.supersededBy());
        }
        else if (child.phase() == ChildPhase.RUNNING && child.run().isOverdue()
                && claim.state() == Claim.State.RUNNING) {
            this.calls.add(new RegistryCommand.Update(row.key(), claim.member(), claim.epoch(), Claim.State.STARTING,
                    claim.incarnation(), claim.problem()));
        }
    }

    /**
     * Handle a child that the registry assigns to this member but that has not been
     * started here. It does not matter which member created the claim.
     */
    private void reconcileGranted(ChildRecord row, Claim claim) {
        if (row.isRemoved() || row.isPaused()) {
            this.claims.release(row, claim);
        }
        else if (this.member.isDraining()) {
            this.decisions.add(row);
        }
        else if (!this.member.membership().self().knows(row.spec().type())) {
            // This member lacks the child's type. Release the claim, so that a member
            // that has the type can start the child from scratch.
            this.claims.release(row, claim);
        }
        else if (this.roles.permit(row.key(), claim)) {
            this.restarts.start(row, claim);
            // A standby may have to be promoted at once, and a parked claim runs again.
            if (claim.role() == Role.PASSIVE || claim.state() == Claim.State.FAILED) {
                this.member.work().soon(row.key());
            }
        }
        else if (this.roles.isAhead(row.key(), claim)) {
            this.claims.renew(row, claim, 0);
        }
    }

}
