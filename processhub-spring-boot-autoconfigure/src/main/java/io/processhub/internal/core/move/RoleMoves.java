package io.processhub.internal.core.move;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.local.Candidate;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.start.Promotions;
import org.jspecify.annotations.Nullable;

/**
 * Moves the active role of a local replica to a standby, while both keep their claims.
 * The role leaves a replica that keeps failing, and otherwise follows the first of the
 * child's owners.
 * <p>
 * A working replica ends in a {@link Migration}, so the move has the pace and the
 * protections of any other. Only then is the standby promoted, and a new instance starts
 * here as its standby.
 */
public final class RoleMoves {

    /** How long a standby must have run without a failure before it receives the role. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(10);

    private final LocalMember member;

    private final Roles roles;

    private final Promotions promotions;

    private final Migration migration;

    private final MoveRequests moveRequests;

    public RoleMoves(LocalMember member, Roles roles, Promotions promotions, Migration migration,
            MoveRequests moveRequests) {
        this.member = member;
        this.roles = roles;
        this.promotions = promotions;
        this.migration = migration;
        this.moveRequests = moveRequests;
    }

    /**
     * Take the next step for a child that stays on this member.
     * @return whether its role is moving
     */
    public boolean move(ChildRecord row, Claim held, LocalChild child, List<Member> owners) {
        Claim replacement = (child.isReplaceable() && !this.moveRequests.borrowed().contains(row.key()))
                ? this.roles.healthyStandby(row) : null;
        Claim heir = (replacement != null) ? replacement : preferredStandby(row, held, child, owners);
        if (heir == null) {
            return false;
        }
        if (child.phase() == ChildPhase.STOPPED) {
            if (this.promotions.passRole(row, child.current(), heir, this.roles.departedHolders(row))) {
                if (replacement != null) {
                    this.roles.shareFailures(row, child);
                    if (needsPin(row, heir, owners.getFirst().id())) {
                        this.moveRequests.pinRole(row.key(), heir.member());
                    }
                }
                this.moveRequests.unpin(row.key());
                this.migration.onChildLeft(row.key());
            }
            return true;
        }
        if (child.phase().hasThread()) {
            this.migration.enqueue(row, heir.member());
        }
        return child.phase().hasThread();
    }

    /**
     * Return whether a failing role is to be pinned to its next member. That ends once it
     * has returned to the first owner, because the failures then do not depend on the
     * member. The pin on the first owner records that return.
     */
    private boolean needsPin(ChildRecord row, Claim heir, MemberId first) {
        return first.equals(heir.member()) || first.equals(this.member.self()) != this.moveRequests.isPinned(row.key());
    }

    private @Nullable Claim preferredStandby(ChildRecord row, Claim held, LocalChild child, List<Member> owners) {
        MemberId first = owners.getFirst().id();
        if (held.role() != Role.ACTIVE || first.equals(this.member.self())
                || !this.roles.strategies().hasOneActive(row.key())) {
            child.setCandidate(null);
            return null;
        }
        Claim claim = row.claimOf(first);
        Claim standby = (claim != null && this.roles.isHealthyStandby(row, claim)) ? claim : null;
        Candidate candidate = child.candidate();
        if (candidate == null || !Objects.equals(candidate.standby(), standby)) {
            candidate = new Candidate(standby, this.member.now());
            child.setCandidate(candidate);
            this.member.later(SETTLING_TIME, () -> this.member.work().soon(child.key()));
        }
        // Moving a child that has not recovered would add an attempt to its backoff.
        boolean due = this.member.hasElapsed(SETTLING_TIME, candidate.since())
                && child.current().condition().isWorking() && !this.moveRequests.keepsRole(row.key())
                && this.member.membership().findUp(this.member.self()) != null;
        return (due || this.moveRequests.isMoving(row.key())) ? standby : null;
    }

}
