package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.internal.protocol.EffectiveSettings;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.registry.Registry;

/**
 * Moves children that cannot run on this member to another one. This applies to a child
 * that failed to start after a migration, and to one that failed too often if its restart
 * policy escalates to relocation.
 * <p>
 * The child moves to the member that the distribution strategy would select without this
 * one. It is pinned to that member, so that a child that cannot run anywhere does not
 * keep moving. If a standby is promoted instead, the child is not pinned and may come
 * back once. {@link Relocations} keeps it from returning later.
 */
final class FailedChildRelocator {

    /**
     * How long a relocation is remembered, as a multiple of {@code restart.within}. A
     * child that returns within this time is assumed to have failed on the other member
     * too.
     */
    private static final int RETURN_WINDOWS = 5;

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final EffectiveSettings effectiveSettings;

    private final Claims claims;

    private final Predicate<ChildKey> isPinned;

    private final Relocations relocations;

    /**
     * The children that are queued for the next {@link #round()}, which needs only two
     * strategy calls for all of them.
     */
    private final Map<ChildKey, ChildRecord> toRelocate = new LinkedHashMap<>();

    /** The children whose active role this member has passed to a standby. */
    private final Map<ChildKey, Relocation> passedOn = new HashMap<>();

    /**
     * A relocation away from this member.
     *
     * @param epoch the epoch of the claim that this member gave up
     */
    private record Relocation(long epoch, Instant at) {
    }

    /**
     * Create an instance.
     * @param isPinned tests whether another member has moved a child here and pinned it
     */
    FailedChildRelocator(LocalMember member, LocalChildren children, Registry registry, StrategyCalls strategies,
            Roles roles, EffectiveSettings effectiveSettings, Claims claims, Predicate<ChildKey> isPinned,
            Relocations relocations) {
        this.member = member;
        this.children = children;
        this.registry = registry;
        this.strategies = strategies;
        this.roles = roles;
        this.effectiveSettings = effectiveSettings;
        this.claims = claims;
        this.isPinned = isPinned;
        this.relocations = relocations;
    }

    /** Queue a local child for relocation in the next {@link #round()}. */
    void add(ChildRecord row) {
        this.toRelocate.put(row.key(), row);
    }

    void round() {
        if (this.toRelocate.isEmpty()) {
            return;
        }
        List<ChildRecord> rows = List.copyOf(this.toRelocate.values());
        this.toRelocate.clear();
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
        boolean stays = this.effectiveSettings.areMovesPaused() && !this.isPinned.test(key);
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
        boolean standby = this.roles.standbyToPromote(row, claim, others) != null;
        if (standby ? hasReturned(child, claim) : next == null) {
            remain(child);
            return;
        }
        this.claims.transferToOwner(row, claim, others);
        if (this.registry.calls().isBusy(row.key())) {
            if (standby) {
                this.passedOn.keySet().removeIf((key) -> this.registry.view().get(key) == null);
                this.passedOn.put(row.key(), new Relocation(claim.epoch(), this.member.now()));
            }
            String error = child.current().error();
            this.member.info("Child " + row.key() + " cannot run on this member and is being relocated. "
                    + ((error != null) ? "Last error: " + error : "It has failed here before."));
            // Under another policy, one failed start does not justify a lasting move.
            boolean lasts = !standby && child.policy().escalation() == RestartPolicy.Escalation.RELOCATE;
            if (lasts) {
                this.relocations.recordDeparture(row);
            }
            else {
                this.relocations.cancelDeparture(row.key());
            }
            if (next != null) {
                this.member.send(next.node(),
                        new Message.MoveChild(row.key(), claim.epoch(), next.id(), lasts ? this.member.self() : null));
            }
        }
    }

    /**
     * Return whether the child was recently relocated from this member and has returned,
     * which means that it failed on the other member too.
     */
    private boolean hasReturned(LocalChild child, Claim claim) {
        Relocation last = this.passedOn.get(child.key());
        return last != null && last.epoch() != claim.epoch()
                && Duration.between(last.at(), this.member.now())
                    .dividedBy(RETURN_WINDOWS)
                    .compareTo(child.policy().within()) < 0;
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
