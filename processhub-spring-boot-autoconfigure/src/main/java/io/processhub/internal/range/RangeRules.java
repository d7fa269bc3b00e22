package io.processhub.internal.range;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.registry.RegistryView;

/**
 * Keeps a range apart from those of its entities that have their own records. A cluster
 * has both kinds only while it converts from one to the other. These rules rely on this
 * member's view; under a quorum strategy, the voters also enforce them between members.
 *
 * @param usesRanges which of the two kinds the cluster uses now
 */
public record RangeRules(MemberId self, RegistryView view, Supplier<List<Member>> members, BooleanSupplier usesRanges) {

    /** Return whether this member has the claim on a range that should run. */
    public boolean holds(ChildKey range) {
        ChildRecord row = this.view.get(range);
        return row != null && !row.isRemoved() && row.claimOf(this.self) != null;
    }

    /**
     * Return whether this member has the claim on a range, even one that is being
     * stopped.
     */
    boolean hasClaim(ChildKey range) {
        return this.view.claimOf(range, this.self) != null;
    }

    /** Return whether the holder of an entity's range may activate it. */
    public boolean mayRunInRange(ChildKey entity) {
        ChildRecord own = this.view.get(entity);
        return this.usesRanges.getAsBoolean() && (own == null || own.isSettled());
    }

    /** Return whether an entity may start under its own record. */
    public boolean mayRunAlone(ChildKey entity) {
        return isReleased(EntityRanges.of(entity));
    }

    /** Return whether no present member has a claim on a range. */
    boolean isReleased(ChildKey range) {
        ChildRecord row = this.view.get(range);
        return row == null || !isHeld(row);
    }

    private boolean isHeld(ChildRecord row) {
        return this.members.get().stream().anyMatch((member) -> row.claimOf(member.id()) != null);
    }

    /**
     * Return whether this member has to stop a child, because it is of the other kind, or
     * is a range whose type no member has.
     */
    public boolean mustStop(ChildRecord row) {
        boolean obsolete = EntityRanges.isRange(row.key())
                ? !this.usesRanges.getAsBoolean() || !isHeld(row)
                        && this.members.get().stream().noneMatch((member) -> member.knows(row.spec().type()))
                : EntityKeys.isEntity(row.key()) && this.usesRanges.getAsBoolean();
        // Every member stops a child without a holder, because none is responsible for
        // it.
        return obsolete && !row.isRemoved() && (row.claimOf(this.self) != null || !isHeld(row))
                && !leavesToSuccessor(row.key());
    }

    /**
     * A leaving member could not activate the entities again. It stops only an entity
     * that would block the move of its range.
     */
    private boolean leavesToSuccessor(ChildKey key) {
        return this.members.get().stream().anyMatch((member) -> member.id().equals(this.self) && member.isLeaving())
                && !(EntityKeys.isEntity(key) && holds(EntityRanges.of(key)));
    }

}
