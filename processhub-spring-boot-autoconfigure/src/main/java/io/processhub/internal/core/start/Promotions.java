package io.processhub.internal.core.start;

import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.local.Arrivals;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.MapCalls;
import org.jspecify.annotations.Nullable;

/**
 * Promotes a standby when the active replica is lost or must leave, or when
 * {@code RoleMoves} decides so. Also notifies running children when their claim changes.
 */
public final class Promotions {

    private final LocalMember member;

    private final LocalChildren children;

    private final MapCalls calls;

    private final Roles roles;

    private final Quarantine quarantine;

    private final StartLimits limits;

    private final Arrivals arrivals;

    private final Restarts restarts;

    public Promotions(LocalMember member, LocalChildren children, MapCalls calls, Roles roles, Quarantine quarantine,
            StartLimits limits, Arrivals arrivals, Restarts restarts) {
        this.member = member;
        this.children = children;
        this.calls = calls;
        this.roles = roles;
        this.quarantine = quarantine;
        this.limits = limits;
        this.arrivals = arrivals;
        this.restarts = restarts;
    }

    /**
     * Return whether a replicated child lacks a working active replica, has lost one of
     * its members, has too many replicas, or is active on the wrong member.
     */
    public boolean needsDecision(ChildRecord row, Claim held, LocalChild child) {
        if (row.claims().size() == 1 && held.role() == Role.ACTIVE) {
            return false;
        }
        return this.roles.lacksActive(row) || this.roles.hasDepartedHolder(row) || this.roles.hasSurplus(row)
                || child.isReplaceable() || child.candidate() != null;
    }

    /**
     * Promote the local standby if the child has no active replica and this standby is
     * next in line.
     * @return whether the standby is next in line, in which case the caller must not
     * change its claim in any other way yet
     */
    public boolean promote(ChildRecord row, Claim held, List<Member> owners, @Nullable LocalChild child) {
        if (child == null || !canAct(child.phase()) || !this.roles.lacksActive(row)
                || !held.equals(this.roles.successor(row, owners))) {
            return false;
        }
        OptionalLong granted = this.roles.requestEpoch(row.key(), Role.ACTIVE, row.epoch(), row.epoch() + 1);
        if (granted.isPresent()) {
            this.calls.add(new RegistryCommand.Promote(row.key(), row.epoch(), this.roles.departedHolders(row),
                    this.member.self(), granted.getAsLong(), this.quarantine.markForTakeover(row)));
            this.quarantine.recordTakeover(row);
        }
        return true;
    }

    /**
     * Correct the role of the local replica, because the settings may have changed since
     * it received its claim.
     * @return whether the role needed to change
     */
    public boolean correctRole(ChildRecord row, Claim held, List<Member> owners) {
        Role due = this.roles.expectedRole(row, held, owners);
        if (due == held.role() || row.isRemoved()) {
            return false;
        }
        this.calls.add(new RegistryCommand.Update(row.key(), held.member(), held.epoch(), held.state(),
                held.incarnation(), held.problem(), due));
        return true;
    }

    private static boolean canAct(ChildPhase phase) {
        return switch (phase) {
            case RUNNING, WAITING, QUEUED, PARKED -> true;
            case STOPPING, STOPPED, COMPLETED -> false;
        };
    }

    /**
     * Give up this member's claim on a child that has stopped here, and promote a standby
     * on one of the child's owners.
     * @return whether there is such a standby
     */
    public boolean promoteSuccessor(ChildRecord row, Claim held, List<Member> owners) {
        Set<MemberId> gone = this.roles.departedHolders(row);
        gone.add(held.member());
        Claim heir = this.roles.standbyToPromote(row, held, owners);
        if (heir != null) {
            passRole(row, held, heir, gone);
        }
        return heir != null;
    }

    /**
     * Promote a standby in place of a local replica that has ended. As in a move, the
     * child keeps its error until it has recovered on the other member.
     * @param gone the members that lose their claims
     * @return whether the command was issued, which first requires a grant
     */
    public boolean passRole(ChildRecord row, Claim held, Claim heir, Set<MemberId> gone) {
        OptionalLong granted = this.roles.requestTransferEpoch(row, Role.ACTIVE, heir.member());
        if (granted.isPresent()) {
            this.children.offer(row.key());
            this.calls.add(new RegistryCommand.Promote(row.key(), row.epoch(), gone, heir.member(), granted.getAsLong(),
                    held.problem()));
        }
        return granted.isPresent();
    }

    /**
     * Apply a role change or a promotion to a local child. A promoted standby becomes
     * active only after the voters have reserved the child for this member, and with a
     * start permit if its type is limited.
     * @return {@code false} if the claim under which the child runs no longer exists
     */
    public boolean follows(LocalChild child, ChildRecord row, Claim claim) {
        if (claim.epoch() == child.epoch()) {
            if (claim.role() != child.role()) {
                changeRole(child, claim);
            }
            return true;
        }
        if (child.run().isRenewedBy(claim) && row.startId() == child.startId()) {
            follow(child, claim);
            return true;
        }
        if (child.role() == Role.ACTIVE || child.phase() != ChildPhase.RUNNING || claim.epoch() < child.epoch()
                || row.startId() != child.startId()) {
            return false;
        }
        boolean promoted = claim.role() == Role.ACTIVE;
        // The child may have crashed its previous member, and the quarantine decides when
        // it starts again. An outdated instance must not work either, and a leaving
        // member has no time to wait for a permit.
        if (claim.condition().isSuspect() || promoted && (child.isOutdatedBy(row, claim)
                || this.member.isDraining() && this.limits.isLimited(row.spec().type()))) {
            this.children.stop(child);
            return false;
        }
        if (!row.isRemoved() && !row.isPaused() && this.roles.permit(row.key(), claim)
                && (!promoted || this.limits.admitsPromotion(child))) {
            follow(child, claim);
            this.arrivals.up(row.key(), promoted);
            this.children.invalidatePlacement(row.key());
        }
        return true;
    }

    /** An instance never loses the active role. It ends, and a new one is the standby. */
    private void changeRole(LocalChild child, Claim claim) {
        if (claim.role() == Role.ACTIVE || !child.phase().hasThread()) {
            follow(child, claim);
        }
        else if (child.run().isRunningOrFreezing()) {
            this.children.abort(child);
        }
    }

    private void follow(LocalChild child, Claim claim) {
        child.follow(claim, this.member.now());
        this.restarts.awaitRecovery(child);
        if (child.phase() == ChildPhase.RUNNING) {
            this.member.outbox().add(child.changeClaim());
        }
    }

}
