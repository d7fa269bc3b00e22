package io.processhub.internal.coordination;

import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.protocol.DurableRecords;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.MapCalls;
import org.jspecify.annotations.Nullable;

/** Issues the registry commands that take, transfer, release and renew claims. */
record Claims(LocalMember member, LocalChildren children, MapCalls calls, StrategyCalls strategies, Roles roles,
        Promotions promotions, Quarantine quarantine) {

    /** Request a claim for this member, replacing the claims of departed members. */
    void take(ChildRecord row, Role role) {
        if (this.quarantine.blocksReplicas(row)) {
            return;
        }
        long next = DurableRecords.nextEpoch(row, this.member.freshEpoch());
        long epoch = this.roles.epochFor(row.key(), role, row.epoch(), next);
        if (epoch == 0) {
            return;
        }
        Set<MemberId> gone = this.roles.departedHolders(row);
        this.calls.add(new RegistryCommand.Take(row.key(), row.epoch(), gone, this.member.self(), role,
                this.strategies.copies(), epoch, this.quarantine.markForTakeover(row)));
        this.quarantine.recordTakeover(row);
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
        long epoch = (target == null) ? 0 : this.roles.epochForTransfer(row, claim.role(), target);
        if (target == null || epoch > 0) {
            transfer(row, claim, target, epoch);
        }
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
     * @return the new epoch, or 0 if the voters have not granted it yet
     */
    long renew(ChildRecord row, Claim claim, long above) {
        long last = Math.max(row.epoch(), above);
        long epoch = this.roles.epochFor(row.key(), claim.role(), last, last + 1);
        if (epoch > 0) {
            this.calls.add(new RegistryCommand.Transfer(row.key(), this.member.self(), claim.epoch(),
                    this.member.self(), epoch));
        }
        return epoch;
    }

}
