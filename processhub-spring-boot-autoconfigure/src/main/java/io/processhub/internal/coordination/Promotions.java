package io.processhub.internal.coordination;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.MapCalls;
import org.jspecify.annotations.Nullable;

/**
 * Makes a replica that stands by the active one when that is lost or has to leave, and
 * lets incarnations follow their claims. The active role does not move otherwise: not to
 * a better owner that joins or comes back either.
 */
final class Promotions {

    private final LocalMember member;

    private final LocalChildren children;

    private final MapCalls calls;

    private final Roles roles;

    private final Quarantine quarantine;

    Promotions(LocalMember member, LocalChildren children, MapCalls calls, Roles roles, Quarantine quarantine) {
        this.member = member;
        this.quarantine = quarantine;
        this.children = children;
        this.calls = calls;
        this.roles = roles;
    }

    /** Whether the replicas of a row need a look, beside the one that is held here. */
    boolean concern(ChildRecord row, Claim held) {
        if (row.claims().size() == 1 && held.role() == Role.ACTIVE) {
            return false;
        }
        return this.roles.lacksActive(row) || this.roles.hasGone(row);
    }

    /**
     * Makes the replica of this member active if that is due; answers whether it was, so
     * that nothing else is to be done yet.
     */
    boolean promote(ChildRecord row, Claim held, List<Member> owners, @Nullable LocalChild child) {
        if (child == null || !canAct(child.phase()) || !this.roles.lacksActive(row)
                || !held.equals(this.roles.successor(row, owners))) {
            return false;
        }
        long epoch = this.roles.epochFor(row.key(), Role.ACTIVE, row.epoch(), row.epoch() + 1);
        if (epoch > 0) {
            this.calls.add(new RegistryCommand.Promote(row.key(), row.epoch(), gone(row), this.member.self(), epoch,
                    this.quarantine.verdict(row)));
            this.quarantine.recordTakeover(row);
        }
        return true;
    }

    /**
     * Gives the replica of this member the role that it is to have by now: settings may
     * have changed since it got its claim. Answers whether it had another one.
     */
    boolean recast(ChildRecord row, Claim held, List<Member> owners) {
        Role due = this.roles.due(row, held, owners);
        if (due == held.role() || row.isRemoved()) {
            return false;
        }
        this.calls.add(new RegistryCommand.Update(row.key(), held.member(), held.epoch(), held.state(),
                held.incarnation(), held.error(), due));
        return true;
    }

    private static boolean canAct(ChildPhase phase) {
        return switch (phase) {
            case RUNNING, WAITING, PARKED -> true;
            case STOPPING, STOPPED, COMPLETED -> false;
        };
    }

    private Set<MemberId> gone(ChildRecord row) {
        Set<MemberId> gone = new HashSet<>();
        row.claims().stream().map(Claim::member).filter(this.member::isGone).forEach(gone::add);
        return gone;
    }

    /**
     * Gives the active role of a child that has stopped here to the replica of an owner
     * that stands by, and the claim away; answers whether there is one.
     */
    boolean passOn(ChildRecord row, Claim held, List<Member> owners) {
        Claim heir = this.roles.heir(row, held, owners);
        if (heir == null) {
            return false;
        }
        long epoch = this.roles.epochToHand(row, Role.ACTIVE, heir.member());
        if (epoch > 0) {
            Set<MemberId> gone = gone(row);
            gone.add(held.member());
            LocalChild child = this.children.get(row.key());
            if (child != null) {
                child.offer();
            }
            this.calls.add(new RegistryCommand.Promote(row.key(), row.epoch(), gone, heir.member(), epoch,
                    Quarantine.markOf(held)));
        }
        return true;
    }

    /**
     * Lets a child follow its claim if that only changed its role, or became active;
     * false if the claim it runs under is no more. One that is to become active does so
     * when the voters have agreed.
     */
    boolean follows(LocalChild child, ChildRecord row, Claim claim) {
        if (claim.epoch() == child.epoch()) {
            if (claim.role() != child.role()) {
                follow(child, claim);
            }
            return true;
        }
        if (child.role() == Role.ACTIVE || child.phase() != ChildPhase.RUNNING || claim.epoch() < child.epoch()) {
            return false;
        }
        if (Quarantine.markOf(claim) != null) {
            // A suspect must not become active. It is held back once it has stopped.
            this.children.stop(child);
            return false;
        }
        if (!row.isRemoved() && this.roles.permit(row.key(), claim)) {
            follow(child, claim);
        }
        return true;
    }

    private void follow(LocalChild child, Claim claim) {
        child.follow(claim);
        if (child.phase() == ChildPhase.RUNNING) {
            this.member.outbox().add(child.changeClaim());
        }
    }

}
