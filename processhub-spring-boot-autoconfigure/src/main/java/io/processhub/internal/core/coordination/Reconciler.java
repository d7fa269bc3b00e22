package io.processhub.internal.core.coordination;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.loop.WorkQueue;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.request.RequestReconciler;
import io.processhub.internal.core.start.Quarantine;
import io.processhub.internal.core.takeover.ClaimReconciler;

/**
 * Compares, for each child, what should run on this member with what is running, and
 * corrects the difference. What should run follows from the child's registry record and
 * from the members that the distribution strategy selects. Messages and other inputs only
 * determine when a child is checked.
 * <p>
 * This class takes the queued children in rounds, while the quorum permits decisions. It
 * passes each child to {@link RequestReconciler} first, and then to
 * {@link ClaimReconciler}.
 */
final class Reconciler {

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final QuorumProtocol quorum;

    private final RequestReconciler requests;

    private final ClaimReconciler localClaims;

    private final Quarantine quarantine;

    private final WorkQueue postponed;

    /**
     * Create an instance.
     * @param postponed the children to check when this member may make decisions again
     */
    Reconciler(LocalMember member, LocalChildren children, Registry registry, QuorumProtocol quorum,
            RequestReconciler requests, ClaimReconciler localClaims, Quarantine quarantine, WorkQueue postponed) {
        this.member = member;
        this.children = children;
        this.registry = registry;
        this.quorum = quorum;
        this.requests = requests;
        this.localClaims = localClaims;
        this.quarantine = quarantine;
        this.postponed = postponed;
    }

    /**
     * Reconcile at most one batch of queued children and send the resulting commands.
     */
    void round(int limit) {
        this.member.rejoining().tryEnd(this.member.now());
        boolean undecided = this.member.rejoining().isPending() || this.quorum.status().isSuspended()
                || this.member.isAddressLost();
        if (!undecided && !this.postponed.isEmpty()) {
            this.member.work().soon(this.postponed.take(Integer.MAX_VALUE));
        }
        List<ChildKey> keys = this.member.work().take(limit);
        keys.forEach(this.requests.starts()::recordChanged);
        if (this.quorum.status().isMissing()) {
            keys.forEach(this::suspend);
        }
        else if (undecided) {
            keys.forEach(this::postpone);
        }
        else {
            keys.forEach(this::reconcile);
            this.localClaims.decideQueued();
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
                    && this.children.all().allMatch((child) -> child.run().isStuck() || !child.phase().hasThread());
        }
        return this.requests.startHandler().isEmpty() && this.registry.calls().isEmpty() && this.member.work().isEmpty()
                && this.postponed.isEmpty() && !this.quorum.isNeeded()
                && !this.localClaims.migration().awaitsSuccessors() && holdsNothingButStuckChildren();
    }

    /** Return whether this member's only claims are those of stuck children. */
    private boolean holdsNothingButStuckChildren() {
        return this.children.all().allMatch((local) -> local.run().isStuck()) && this.registry.view()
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
        if (child != null && child.run().isRunningOrFreezing()) {
            this.children.abort(child);
        }
    }

    /** Decide nothing yet, but end a child that another member has taken over. */
    private void postpone(ChildKey key) {
        this.postponed.soon(key);
        ChildRecord row = this.registry.view().get(key);
        LocalChild child = this.children.get(key);
        if (row != null && child != null && row.claimOf(this.member.self()) == null
                && child.run().isRunningOrFreezing()) {
            this.localClaims.lostClaim(row, child, null);
        }
    }

    private void reconcile(ChildKey key) {
        ChildRecord row = this.registry.view().get(key);
        if (!this.requests.reconcile(key, row)) {
            this.localClaims.reconcile(key, row);
        }
    }

}
