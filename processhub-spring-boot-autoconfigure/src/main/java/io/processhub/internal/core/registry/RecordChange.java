package io.processhub.internal.core.registry;

import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent.ChildMoved;
import io.processhub.ProcessHubEvent.MoveReason;
import io.processhub.Role;
import io.processhub.internal.core.membership.MembershipView;
import org.jspecify.annotations.Nullable;

/** Derives the moves of a child's replicas from two successive versions of its record. */
record RecordChange(ChildRecord before, ChildRecord after, MembershipView membership) {

    /**
     * Return the moves. Removed and added claims are paired in the order in which they
     * were granted. The promotion of a standby counts as a move from the previously
     * active replica.
     */
    List<ChildMoved> moves() {
        if (this.after.isRemoved() || this.before.isRemoved() || this.before.claims().equals(this.after.claims())
                || this.before.startId() != this.after.startId()) {
            return List.of();
        }
        List<Claim> left = missing(this.before, this.after);
        List<Claim> come = missing(this.after, this.before);
        List<ChildMoved> moves = new ArrayList<>();
        ChildMoved promotion = promotion();
        if (promotion != null) {
            moves.add(promotion);
            left.removeIf((claim) -> claim.member().equals(promotion.from()));
        }
        for (int i = 0; i < Math.min(left.size(), come.size()); i++) {
            moves.add(move(left.get(i).member(), come.get(i), false));
        }
        return List.copyOf(moves);
    }

    /** Return the claims whose holders have no claim in the other record. */
    private static List<Claim> missing(ChildRecord row, ChildRecord other) {
        List<Claim> missing = new ArrayList<>(row.claims());
        missing.removeIf((claim) -> other.claimOf(claim.member()) != null);
        return missing;
    }

    private @Nullable ChildMoved promotion() {
        Claim old = this.before.active().orElse(null);
        Claim now = this.after.active().orElse(null);
        if (old == null || now == null || now.member().equals(old.member())) {
            return null;
        }
        Claim stoodBy = this.before.claimOf(now.member());
        return (stoodBy != null && stoodBy.role() == Role.PASSIVE) ? move(old.member(), now, true) : null;
    }

    private ChildMoved move(MemberId from, Claim to, boolean promoted) {
        return new ChildMoved(this.after.key(), from, to.member(), to.epoch(), reason(from), promoted, to.role());
    }

    private MoveReason reason(MemberId from) {
        for (Member member : this.membership.members()) {
            if (member.id().equals(from)) {
                return member.isLeaving() ? MoveReason.DRAIN : MoveReason.PLAN;
            }
        }
        return this.membership.saidGoodbye(from) ? MoveReason.DRAIN : MoveReason.TAKEOVER;
    }

}
