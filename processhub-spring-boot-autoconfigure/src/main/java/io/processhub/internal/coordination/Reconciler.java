package io.processhub.internal.coordination;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Outbox;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.quorum.QuorumProtocol;
import io.processhub.internal.registry.Registry;
import org.jspecify.annotations.Nullable;

/**
 * Compares, for each child, what should run on this member with what is running, and
 * corrects the difference. What should run follows from the child's registry record and
 * from the members that the distribution strategy selects. Messages and other inputs only
 * determine when a child is checked.
 */
final class Reconciler {

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final QuorumProtocol quorum;

    private final Roles roles;

    private final Restarts restarts;

    private final LateStarts lateStarts;

    private final StartRequests starts;

    private final StartRequestHandler startHandler;

    private final StopRequests stops;

    private final Migration migration;

    private final MoveRequests moveRequests;

    private final Claims claims;

    private final Promotions promotions;

    private final FailedChildRelocator relocator;

    private final ClaimDecisions decisions;

    private final Quarantine quarantine;

    private final PauseRequests pauses;

    private final PausedChildren paused;

    /** The children to check when this member may make decisions again. */
    private final Set<ChildKey> postponed = new LinkedHashSet<>();

    Reconciler(LocalMember member, LocalChildren children, Registry registry, QuorumProtocol quorum, Roles roles,
            Restarts restarts, LateStarts lateStarts, StartRequests starts, StartRequestHandler startHandler,
            StopRequests stops, MoveRequests moveRequests, Migration migration, Claims claims, Promotions promotions,
            FailedChildRelocator relocator, ClaimDecisions decisions, Quarantine quarantine, PauseRequests pauses,
            PausedChildren paused) {
        this.pauses = pauses;
        this.paused = paused;
        this.member = member;
        this.quarantine = quarantine;
        this.children = children;
        this.registry = registry;
        this.quorum = quorum;
        this.roles = roles;
        this.restarts = restarts;
        this.lateStarts = lateStarts;
        this.starts = starts;
        this.startHandler = startHandler;
        this.stops = stops;
        this.moveRequests = moveRequests;
        this.migration = migration;
        this.claims = claims;
        this.promotions = promotions;
        this.relocator = relocator;
        this.decisions = decisions;
    }

    /**
     * Reconcile at most one batch of queued children and send the resulting commands.
     */
    void round(int limit) {
        this.member.rejoining().tryEnd(this.member.now());
        boolean undecided = this.member.rejoining().isPending() || this.quorum.status().isSuspended();
        if (!undecided && !this.postponed.isEmpty()) {
            this.member.work().soon(this.postponed);
            this.postponed.clear();
        }
        List<ChildKey> keys = this.member.work().take(limit);
        keys.forEach(this.starts::recordChanged);
        if (this.quorum.status().isMissing()) {
            keys.forEach(this::suspend);
        }
        else if (undecided) {
            keys.forEach(this::postpone);
        }
        else {
            keys.forEach(this::reconcile);
            this.decisions.round();
            this.relocator.round();
            this.migration.round();
            this.quorum.grants().releaseUnused(keys);
        }
        this.quarantine.flush();
        if (limit >= Outbox.BATCH.get() || this.member.work().isEmpty() || !this.registry.calls().mayLinger()) {
            this.registry.calls().flush();
        }

    }

    /**
     * Return whether this member has finished handing over its children. Stuck children
     * are ignored. If the quorum is missing and no longer expected to return, it is
     * enough that the children have stopped.
     */
    boolean hasHandedOver() {
        if (this.quorum.status().isMissing()) {
            return (this.quorum.status().isGivenUp() || !this.quorum.isNeeded())
                    && this.children.all().allMatch((child) -> child.isStuck() || !child.phase().hasThread());
        }
        return this.startHandler.isEmpty() && this.registry.calls().isEmpty() && this.member.work().isEmpty()
                && this.postponed.isEmpty() && !this.quorum.isNeeded() && holdsNothingButStuckChildren();
    }

    /** Return whether this member's only claims are those of stuck children. */
    private boolean holdsNothingButStuckChildren() {
        return this.children.all().allMatch(LocalChild::isStuck) && this.registry.view()
            .list(this.member.self(), "", Integer.MAX_VALUE)
            .stream()
            .allMatch((row) -> this.children.has(row.key()));
    }

    /**
     * Stop a child because the quorum is missing. No other decision is made until the
     * quorum returns.
     */
    private void suspend(ChildKey key) {
        LocalChild child = this.children.get(key);
        if (child != null && child.isRunningOrFreezing()) {
            this.children.abort(child);
        }
    }

    /** Decide nothing yet, but end a child that another member has taken over. */
    private void postpone(ChildKey key) {
        this.postponed.add(key);
        ChildRecord row = this.registry.view().get(key);
        LocalChild child = this.children.get(key);
        if (row != null && child != null && row.claimOf(this.member.self()) == null && child.isRunningOrFreezing()) {
            lostClaim(row, child, null);
        }
    }

    /** Correct a record that has undone a stop, and return whether that was needed. */
    private boolean repeatStop(@Nullable ChildRecord row) {
        RegistryCommand command = (row != null) ? this.registry.stoppedStarts().correction(row) : null;
        if (command != null) {
            this.registry.calls().add(command);
        }
        return command != null;
    }

    private void reconcile(ChildKey key) {
        ChildRecord row = this.registry.view().get(key);
        this.moveRequests.reconcile(key, row);
        if (this.registry.calls().isBusy(key) || repeatStop(row) || this.stops.reconcile(key, row)
                || this.lateStarts.reconcile(key, row) || this.startHandler.reconcile(key, row)
                || this.registry.updateRequests().reconcile(key) || this.pauses.reconcile(key, row)) {
            return;
        }
        if (row == null) {
            reconcileUnknown(key);
            return;
        }
        Claim claim = row.claimOf(this.member.self());
        LocalChild child = this.children.get(key);
        if (child != null && row.isPaused()) {
            this.paused.cancelMove(row, child, claim);
        }
        else if (child != null) {
            child.setNextPauseAttempt(null);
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

    /** End an entity that has outlived its tombstone, which is evicted within seconds. */
    private void reconcileUnknown(ChildKey key) {
        LocalChild child = ChildTraits.of(key).hasTransientRecord() ? this.children.get(key) : null;
        if (child != null && child.isRunningOrFreezing()) {
            this.children.abort(child);
        }
        else if (child != null && !child.phase().hasThread()) {
            drop(child);
            this.children.clearStopped(key);
        }
    }

    /**
     * Handle a child whose claim no longer exists: abort it if it is still running.
     * @return the child, or {@code null} if it has ended and was removed
     */
    private @Nullable LocalChild lostClaim(ChildRecord row, LocalChild child, @Nullable Claim own) {
        if (!child.phase().hasThread()) {
            drop(child);

            return null;
        }
        if (child.isRunningOrFreezing() && !this.migration.isRetiring(row)) {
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
        if (claim.incarnation() > child.incarnation() && !row.isRemoved() && !row.isPaused()) {
            this.restarts.beginRestart(child);
        }
        if (child.isRunningOrFreezing() && this.roles.isTakenAway(child) && !this.migration.isRetiring(row)) {
            this.children.abort(child);
            return;
        }
        if (row.isPaused() && child.phase() != ChildPhase.STOPPING && child.phase() != ChildPhase.COMPLETED) {
            this.paused.reconcile(row, claim, child);
        }
        else if (child.isOutdated() && !row.isRemoved() && !this.migration.isRetiring(row)) {
            this.restarts.endOutdated(child);
        }
        else if (child.phase() == ChildPhase.COMPLETED) {
            this.registry.calls()
                .add(new RegistryCommand.Complete(row.key(), claim.member(), claim.epoch(), this.member.nowAsRemoval(),
                        child.ending()));
        }
        else if (row.isRemoved() && !child.phase().hasThread()) {
            this.claims.release(row, claim);
        }
        else if (row.isRemoved() && child.isRunningOrFreezing()) {
            this.children.stop(child);
        }
        else if (child.needsEpochs()) {

            this.claims.renew(row, claim, child.epochsAbove()).ifPresent(child::renewing);
        }
        else if (child.needsRelocation()) {
            this.relocator.add(row);
        }
        else if (!child.report(claim).equals(claim)) {
            Claim report = child.report(claim);
            this.registry.calls()
                .add(new RegistryCommand.Update(row.key(), claim.member(), claim.epoch(), report.state(),
                        report.incarnation(), report.error()));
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
        if (child.isRunningOrFreezing() && (row.isRemoved() || row.isPaused())) {
            this.children.stop(child);
        }
        else if (child.phase() == ChildPhase.RUNNING && this.roles.isAhead(row.key(), claim)) {
            this.claims.renew(row, claim, child.supersededBy());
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
            // Check the child again if it is a standby or its claim is still marked
            // FAILED. Older ProcessHub versions transfer parked children with that state.
            if (claim.role() == Role.PASSIVE || claim.state() == Claim.State.FAILED) {
                this.member.work().soon(row.key());
            }
        }
        else if (this.roles.isAhead(row.key(), claim)) {
            this.claims.renew(row, claim, 0);
        }
    }

}
