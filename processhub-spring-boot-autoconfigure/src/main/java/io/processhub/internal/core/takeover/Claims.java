package io.processhub.internal.core.takeover;

import java.util.List;
import java.util.OptionalLong;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.start.CrashHistory;
import io.processhub.internal.core.start.Promotions;
import io.processhub.internal.core.start.Quarantine;
import org.jspecify.annotations.Nullable;

/** Issues the registry commands that take, transfer, release and renew claims. */
public final class Claims {

    private final LocalMember member;

    private final LocalChildren children;

    private final MapCalls calls;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final Promotions promotions;

    private final Quarantine quarantine;

    private final CrashHistory crashes;

    public Claims(LocalMember member, LocalChildren children, MapCalls calls, StrategyCalls strategies, Roles roles,
            Promotions promotions, Quarantine quarantine, CrashHistory crashes) {
        this.member = member;
        this.children = children;
        this.calls = calls;
        this.strategies = strategies;
        this.roles = roles;
        this.promotions = promotions;
        this.quarantine = quarantine;
        this.crashes = crashes;
    }

    /** Request a claim for this member, replacing the claims of departed members. */
    void take(ChildRecord row, Role role) {
        if (this.quarantine.blocksReplicas(row)) {
            return;
        }
        long next = DurableRecords.nextEpoch(row, this.member.freshEpoch());
        OptionalLong granted = this.roles.requestEpoch(row.key(), role, row.epoch(), next);
        if (granted.isPresent()) {
            this.calls.add(new RegistryCommand.Take(row.key(), row.epoch(), this.roles.departedHolders(row),
                    this.member.self(), role, this.strategies.copies(row.spec()), granted.getAsLong(),
                    this.quarantine.markForTakeover(row)));
            this.quarantine.recordTakeover(row);
        }
    }

    /**
     * Return whether the next owner knows that a claim's member is lost, and can replace
     * the claim without waiting for another replica.
     */
    boolean isBeingTakenOver(ChildRecord row, Claim lost, List<Member> owners) {
        MemberId taker = Roles.ownerWithoutClaim(row, owners);
        if (taker == null || !this.crashes.hasAnnounced(taker, lost.member())) {
            return false;
        }
        int live = this.roles.live(row).size();
        boolean awaitsPromotion = live > 0 && this.roles.lacksActive(row);
        return live < this.strategies.copies(row.spec()) && !awaitsPromotion && !this.quarantine.blocksReplicas(row);
    }

    /**
     * Free the claim of a lost member, unless the child is suspected of having crashed
     * that member. The suspicion is stored in the claim and would be lost with it, so a
     * suspected child waits until its owner takes the claim over.
     */
    void free(ChildRecord row, Claim lost) {
        // A child that is still active elsewhere may never be taken over.
        boolean active = this.roles.live(row).stream().anyMatch((claim) -> claim.role() == Role.ACTIVE);
        if (active || this.quarantine.markForTakeover(row) == null) {
            this.quarantine.recordTakeover(row);
            release(row, lost);
        }
    }

    /**
     * Transfer a claim to the first owner that has no claim on the child. If an owner
     * already runs a standby, promote that standby instead.
     */
    void transferToOwner(ChildRecord row, Claim claim, List<Member> owners) {
        if (this.promotions.promoteSuccessor(row, claim, owners)) {
            return;
        }
        MemberId target = Roles.ownerWithoutClaim(row, owners);
        if (target == null) {
            release(row, claim);
            return;
        }
        this.roles.requestTransferEpoch(row, claim.role(), target)
            .ifPresent((granted) -> transfer(row, claim, target, granted));
    }

    /**
     * Transfer a claim. If the claim belongs to this member, the child is not restarted
     * while the command is in flight. The child has already stopped at this point, except
     * in a hot swap without handover.
     */
    private void transfer(ChildRecord row, Claim claim, @Nullable MemberId target, long epoch) {
        if (claim.member().equals(this.member.self())) {
            this.children.offer(row.key());
        }
        this.calls.add(new RegistryCommand.Transfer(row.key(), claim.member(), claim.epoch(), target, epoch));
    }

    /** Release a claim without transferring it to another member. */
    void release(ChildRecord row, Claim claim) {
        transfer(row, claim, null, 0);
    }

    /**
     * Renew this member's claim under a new epoch. This invalidates an earlier transfer
     * that received no response and might still be executed.
     * @param above a value that the new epoch must exceed
     * @return the new epoch, which is empty until the voters have granted it
     */
    OptionalLong renew(ChildRecord row, Claim claim, long above) {
        long last = Math.max(row.epoch(), above);
        OptionalLong granted = this.roles.requestEpoch(row.key(), claim.role(), last, last + 1);
        granted.ifPresent((epoch) -> this.calls.add(
                new RegistryCommand.Transfer(row.key(), this.member.self(), claim.epoch(), this.member.self(), epoch)));
        return granted;
    }

}
