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
 * Finds children to look at again when members have come or gone, or when news may have
 * been missed.
 */
final class ChildScan {

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final StrategyCalls strategies;

    private final Lease lease;

    private final BooleanSupplier moving;

    /**
     * Scan of the children that a member knows.
     * @param moving whether some are on their way from here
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

    /** Looks at all children again, since members have come or gone. */
    void lookAtAll() {
        this.children.doubtAllPlaces();
        lookForMissed();
    }

    /**
     * Looks at all children again, as news may have been missed. How busy members are
     * changes all the time, and moves nothing by itself.
     */
    void lookNowAndThen() {
        if (!this.strategies.heedsLoad()) {
            this.children.doubtAllPlaces();
        }
        lookForMissed();
    }

    /**
     * Those of members that are gone come first, whatever else waits: some run nowhere,
     * the others only may move.
     */
    private void lookForMissed() {
        List<ChildKey> orphaned = new ArrayList<>();
        List<ChildKey> foreign = new ArrayList<>();
        this.view.forEach((row) -> {
            if (isOrphaned(row)) {
                orphaned.add(row.key());
            }
            else if (!this.children.has(row.key()) && needsLook(row)) {
                foreign.add(row.key());
            }
        });
        // in a stable order
        foreign.sort(null);
        orphaned.sort(null);
        this.children.lookAtAll();
        this.member.work().soon(foreign);
        // A grant left over from an abandoned takeover blocks the claim holder until it
        // is
        // released here, and its record looks healthy.
        this.member.work().soon(this.lease.heldChildren());
        this.member.work().first(orphaned);
    }

    /** Whether no child is to be moved from here, and none has lost its member. */
    boolean isSettled() {
        if (this.children.mayAnyMove() || this.moving.getAsBoolean()) {
            return false;
        }
        boolean[] orphaned = new boolean[1];
        this.view.forEach((row) -> orphaned[0] |= isOrphaned(row));
        return !orphaned[0];
    }

    /** Whether one of those who run it, or did, is not here. */
    private boolean isOrphaned(ChildRecord row) {
        if (!row.isRemoved()) {
            for (Claim claim : row.claims()) {
                if (!this.member.directory().isHere(claim.member())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean needsLook(ChildRecord row) {
        if (row.isRemoved()) {
            return !row.claims().isEmpty();
        }
        return row.claims().size() < this.strategies.copies() || row.claimOf(this.member.self()) != null;
    }

}
