package io.processhub.internal.feature.range;

import java.util.List;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.registry.RegistryView;

/** What one member's view of the registry and of the members says about ranges. */
public final class RangeRules {

    private final MemberId self;

    private final RegistryView view;

    private final Supplier<List<Member>> members;

    public RangeRules(MemberId self, RegistryView view, Supplier<List<Member>> members) {
        this.self = self;
        this.view = view;
        this.members = members;
    }

    MemberId self() {
        return this.self;
    }

    public RegistryView view() {
        return this.view;
    }

    Supplier<List<Member>> members() {
        return this.members;
    }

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

    /**
     * Return whether a record is that of a range whose type no member has. Every member
     * stops it, because none is responsible for it.
     */
    public boolean mustStop(ChildRecord row) {
        return EntityRanges.isRange(row.key()) && !row.isRemoved()
                && this.members.get()
                    .stream()
                    .noneMatch((member) -> member.knows(row.spec().type()) || row.claimOf(member.id()) != null
                            || member.id().equals(this.self) && member.isLeaving());
    }

}
