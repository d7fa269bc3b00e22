package io.processhub.internal.coordination;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.quorum.Lease;
import io.processhub.internal.registry.RegistryView;

/**
 * Finds the children that need to be reconciled after a membership change, or because
 * updates may have been missed.
 */
final class ChildScan {

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final StrategyCalls strategies;

    private final Lease lease;

    private final BooleanSupplier moving;

    /**
     * Create an instance.
     * @param moving returns whether any child is migrating away from this member
     */
    ChildScan(LocalMember member, LocalChildren children, RegistryView view, StrategyCalls strategies, Lease lease,
            BooleanSupplier moving) {
        this.member = member;
        this.children = children;
        this.view = view;
        this.strategies = strategies;
        this.lease = lease;
        this.moving = moving;
    }

    /** Schedule reconciliation and re-evaluate the placement of all local children. */
    void scanAll() {
        this.children.invalidateAllPlacements();
        queueChildren();
    }

    /**
     * Queue the children for reconciliation, in case an update was missed. Also
     * re-evaluate where each local child belongs, unless the distribution strategy is
     * based on load: load changes constantly and must not cause migrations by itself.
     */
    void scanPeriodically() {
        if (!this.strategies.usesLoad()) {
            this.children.invalidateAllPlacements();
        }
        queueChildren();
    }

    /**
     * Queue the children for reconciliation. Children whose member has left go first,
     * because they may not be running anywhere. The others at most need to move.
     */
    private void queueChildren() {
        List<ChildKey> orphaned = new ArrayList<>();
        List<ChildKey> foreign = new ArrayList<>();
        this.view.forEach((row) -> {
            if (isOrphaned(row)) {
                orphaned.add(row.key());
            }
            else if (!this.children.has(row.key()) && needsReconciliation(row)) {
                foreign.add(row.key());
            }
        });
        // Sort for a deterministic order.
        foreign.sort(null);
        orphaned.sort(null);
        this.children.queueAll();
        this.member.work().soon(foreign);
        // Also queue the children that the voters reserve for this member, so that unused
        // reservations are released. One left over from an abandoned takeover would keep
        // another member from running the child, and the registry does not show it.
        this.member.work().soon(this.lease.heldChildren());
        this.member.work().first(orphaned);
    }

    /**
     * Return whether redistribution is finished: no local child may need to move, and no
     * child is still claimed by a member that has left.
     */
    boolean isSettled() {
        if (this.children.mayAnyMove() || this.moving.getAsBoolean()) {
            return false;
        }
        boolean[] orphaned = new boolean[1];
        this.view.forEach((row) -> orphaned[0] |= isOrphaned(row));
        return !orphaned[0];
    }

    /** Return whether the child is claimed by a member that is not in the hub. */
    private boolean isOrphaned(ChildRecord row) {
        if (!row.isRemoved()) {
            for (Claim claim : row.claims()) {
                if (!this.member.membership().isPresent(claim.member())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean needsReconciliation(ChildRecord row) {
        if (row.isRemoved() || row.isPaused()) {
            return !row.claims().isEmpty();
        }
        return row.claims().size() < this.strategies.copies() || row.claimOf(this.member.self()) != null;
    }

}
