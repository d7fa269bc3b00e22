package io.processhub.internal.core.coordination;

import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.loop.Sweeps;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.quorum.Lease;
import io.processhub.internal.core.registry.RegistryView;

/**
 * Finds the children that need to be reconciled after a membership change, or because
 * updates may have been missed.
 */
final class ChildScan {

    private static final String LOCAL_CHILDREN = "local children";

    private static final String RECORDS = "records";

    private static final String GRANTS = "grants";

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final StrategyCalls strategies;

    private final Lease lease;

    private final BooleanSupplier moving;

    /**
     * Whether an unfinished pass re-evaluates the placements, which its replacement must
     * then do too.
     */
    private boolean invalidating;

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
        queueChildren(true);
    }

    /**
     * Queue the children for reconciliation, in case an update was missed. Also
     * re-evaluate where each local child belongs, unless the distribution strategy is
     * based on load: load changes constantly and must not cause migrations by itself.
     */
    void scanPeriodically() {
        if (Stream.of(LOCAL_CHILDREN, RECORDS, GRANTS).noneMatch(this.member.sweeps()::isRunning)) {
            queueChildren(!this.strategies.usesLoad());
        }
    }

    /**
     * Queue the children for reconciliation. Children whose member has left go first,
     * because they may not be running anywhere. The others at most need to move.
     */
    private void queueChildren(boolean placements) {
        this.invalidating |= placements;
        Sweeps sweeps = this.member.sweeps();
        sweeps.begin(LOCAL_CHILDREN, this.children.keys().iterator(),
                this.invalidating ? this.children::reconsider : this.member.work()::soon,
                () -> this.invalidating = false);
        // Sort for a deterministic order.
        SortedSet<ChildKey> orphaned = new TreeSet<>();
        SortedSet<ChildKey> foreign = new TreeSet<>();
        sweeps.begin(RECORDS, this.view.iterator(), (row) -> {
            if (isOrphaned(row)) {
                orphaned.add(row.key());
            }
            else if (!this.children.has(row.key()) && needsReconciliation(row)) {
                foreign.add(row.key());
            }
        }, () -> {
            this.member.work().soon(foreign);
            this.member.work().first(List.copyOf(orphaned));
        });
        // Also queue the children that the voters reserve for this member, so that unused
        // reservations are released. One left over from an abandoned takeover would keep
        // another member from running the child, and the registry does not show it.
        sweeps.begin(GRANTS, this.lease.heldChildren().iterator(), this.member.work()::soon, () -> {
        });
    }

    /**
     * Return whether redistribution is finished: no local child may need to move, and no
     * child is still claimed by a member that has left.
     */
    boolean isSettled() {
        if (this.invalidating || this.children.mayAnyMove() || this.moving.getAsBoolean()) {
            return false;
        }
        for (Iterator<ChildRecord> rows = this.view.iterator(); rows.hasNext();) {
            if (isOrphaned(rows.next())) {
                return false;
            }
        }
        return true;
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
        return row.claims().size() < this.strategies.copies(row.spec()) || row.claimOf(this.member.self()) != null;
    }

}
