package io.processhub.internal.core.takeover;

import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.RecordBatch;
import io.processhub.internal.core.local.Relocations;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.move.MoveRequests;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.settings.EffectiveSettings;

/**
 * Moves children that cannot run on this member to another one. This applies to a child
 * that failed to start after a migration, and to one that failed too often if its restart
 * policy escalates to relocation.
 * <p>
 * The child moves to the member that the distribution strategy would select without this
 * one. It is pinned to that member, so that a child that cannot run anywhere does not
 * keep moving. If a standby is promoted instead, its role is pinned. {@link Relocations}
 * keeps the child from returning later.
 */
public final class FailedChildRelocator {

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final EffectiveSettings effectiveSettings;

    private final Claims claims;

    private final MoveRequests moveRequests;

    private final Relocations relocations;

    private final RecordBatch toRelocate;

    /**
     * Create an instance.
     * @param toRelocate the children that are queued for the next {@link #round()}
     */
    public FailedChildRelocator(LocalMember member, LocalChildren children, Registry registry, StrategyCalls strategies,
            Roles roles, EffectiveSettings effectiveSettings, Claims claims, MoveRequests moveRequests,
            Relocations relocations, RecordBatch toRelocate) {
        this.member = member;
        this.children = children;
        this.registry = registry;
        this.strategies = strategies;
        this.roles = roles;
        this.effectiveSettings = effectiveSettings;
        this.claims = claims;
        this.moveRequests = moveRequests;
        this.relocations = relocations;
        this.toRelocate = toRelocate;
    }

    /** Queue a local child for relocation in the next {@link #round()}. */
    void add(ChildRecord row) {
        this.toRelocate.add(row);
    }

    void round() {
        List<ChildRecord> rows = this.toRelocate.take();
        if (rows.isEmpty()) {
            return;
        }
        List<ChildSpec> specs = rows.stream().map(ChildRecord::spec).toList();
        Map<ChildKey, List<Member>> owners = this.strategies.owners(specs);
        Map<ChildKey, List<Member>> others = this.strategies.ownersBesideThis(specs);
        for (ChildRecord row : rows) {
            boolean belongsHere = owners != null
                    && belongsOnThisMember(row.key(), owners.getOrDefault(row.key(), List.of()));
            relocate(row, (belongsHere && others != null) ? others.getOrDefault(row.key(), List.of()) : List.of());
        }
    }

    private boolean belongsOnThisMember(ChildKey key, List<Member> owners) {
        MemberId self = this.member.self();
        boolean stays = this.effectiveSettings.areMovesPaused() && !this.moveRequests.isPinned(key);
        return stays || !this.member.membership().self().isUp()
                || owners.stream().anyMatch((owner) -> owner.id().equals(self));
    }

    private void relocate(ChildRecord row, List<Member> others) {
        LocalChild child = this.children.get(row.key());
        Claim claim = row.claimOf(this.member.self());
        if (child == null || claim == null) {
            return;
        }
        Member next = others.stream().filter((member) -> row.claimOf(member.id()) == null).findFirst().orElse(null);
        Claim heir = this.roles.standbyToPromote(row, claim, others);
        // A role that is pinned here has already been tried on another member.
        if ((heir != null) ? this.moveRequests.isPinned(row.key()) : next == null) {
            remain(child);
            return;
        }
        this.claims.transferToOwner(row, claim, others);
        if (this.registry.calls().isBusy(row.key())) {
            if (heir != null) {
                this.moveRequests.pinRole(row.key(), heir.member());
            }
            String error = child.current().error();
            this.member.info("Child " + row.key() + " cannot run on this member and is being relocated. "
                    + ((error != null) ? "Last error: " + error : "It has failed here before."));
            // Under another policy, one failed start does not justify a lasting move.
            boolean lasts = heir == null
                    && child.condition().policy().escalation() == RestartPolicy.Escalation.RELOCATE;
            if (lasts) {
                this.relocations.recordDeparture(row);
            }
            else {
                this.relocations.cancelDeparture(row.key());
            }
            if (next != null) {
                this.member.send(next.node(), new Message.PinChild(row.key(), lasts ? this.member.self() : null));
            }
        }
    }

    private void remain(LocalChild child) {
        child.cancelRelocation();
        this.relocations.cancelDeparture(child.key());
        this.member.work().soon(child.key());
        String error = child.current().error();
        if (child.phase() == ChildPhase.PARKED && error != null) {
            this.member.publishEvent(new ProcessHubEvent.ChildParked(child.key(), child.epoch(), error));
        }
    }

}
