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
import io.processhub.internal.protocol.EffectiveSettings;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.registry.Registry;

/**
 * Children that cannot run where they belong: another member gave them to this one, where
 * they could not be started, or they have failed too often and are to be tried elsewhere.
 * The member that would own them without this one gets them, as guests. Guests stay where
 * they are, so that a child that can run nowhere does not go round; a replica that stands
 * by is no guest, and may give it back once.
 */
final class FailedChildRelocator {

    /**
     * Windows in which restarts are counted, until another member has given up as well.
     */
    private static final int PATIENCE = 5;

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final EffectiveSettings agreement;

    private final Claims claims;

    private final Predicate<ChildKey> guest;

    /** Children of this round, all of which are decided with two questions. */
    private final Map<ChildKey, ChildRecord> unfit = new LinkedHashMap<>();

    /** Children that a replica elsewhere was to take on. */
    private final Map<ChildKey, Turn> passedOn = new HashMap<>();

    /**
     * When this member gave up a child.
     *
     * @param epoch of the claim that it had
     */
    private record Turn(long epoch, Instant at) {
    }

    /**
     * Unfit children of a member.
     * @param guest whether a child was given to this member by another one
     */
    FailedChildRelocator(LocalMember member, LocalChildren children, Registry registry, StrategyCalls strategies,
            Roles roles, EffectiveSettings agreement, Claims claims, Predicate<ChildKey> guest) {
        this.member = member;
        this.children = children;
        this.registry = registry;
        this.strategies = strategies;
        this.roles = roles;
        this.agreement = agreement;
        this.claims = claims;
        this.guest = guest;
    }

    /** A child of this member is to be tried by another one. */
    void add(ChildRecord row) {
        this.unfit.put(row.key(), row);
    }

    void round() {
        if (this.unfit.isEmpty()) {
            return;
        }
        List<ChildRecord> rows = List.copyOf(this.unfit.values());
        this.unfit.clear();
        List<ChildSpec> specs = rows.stream().map(ChildRecord::spec).toList();
        Map<ChildKey, List<Member>> owners = this.strategies.owners(specs);
        Map<ChildKey, List<Member>> others = this.strategies.ownersBesideThis(specs);
        for (ChildRecord row : rows) {
            boolean belongsHere = owners != null && isDue(row.key(), owners.getOrDefault(row.key(), List.of()));
            handOn(row, (belongsHere && others != null) ? others.getOrDefault(row.key(), List.of()) : List.of());
        }
    }

    private boolean isDue(ChildKey key, List<Member> owners) {
        MemberId self = this.member.self();
        boolean stays = this.agreement.areMovesPaused() && !this.guest.test(key);
        return stays || !this.member.directory().self().isUp()
                || owners.stream().anyMatch((owner) -> owner.id().equals(self));
    }

    private void handOn(ChildRecord row, List<Member> others) {
        LocalChild child = this.children.get(row.key());
        Claim claim = row.claimOf(this.member.self());
        if (child == null || claim == null) {
            return;
        }
        Member next = others.stream().filter((member) -> row.claimOf(member.id()) == null).findFirst().orElse(null);
        boolean standby = this.roles.heir(row, claim, others) != null;
        if (standby ? isBack(child, claim) : next == null) {
            remain(child);
            return;
        }
        this.claims.hand(row, claim, others);
        if (this.registry.calls().isBusy(row.key())) {
            if (standby) {
                this.passedOn.keySet().removeIf((key) -> this.registry.view().row(key) == null);
                this.passedOn.put(row.key(), new Turn(claim.epoch(), this.member.now()));
            }
            this.member
                .note("child " + row.key() + " cannot run here, another member tries it: " + child.current().error());
            if (next != null) {
                this.member.send(next.node(), new Message.MoveChild(row.key(), claim.epoch(), next.id()));
            }
        }
    }

    /** Whether it was passed on from here not long ago, and has failed there, too. */
    private boolean isBack(LocalChild child, Claim claim) {
        Turn last = this.passedOn.get(child.key());
        return last != null && last.epoch() != claim.epoch()
                && Duration.between(last.at(), this.member.now())
                    .dividedBy(PATIENCE)
                    .compareTo(child.policy().within()) < 0;
    }

    private void remain(LocalChild child) {
        child.remain();
        this.member.work().soon(child.key());
        String error = child.current().error();
        if (child.phase() == ChildPhase.PARKED && error != null) {
            this.member.tell(new ProcessHubEvent.ChildParked(child.key(), child.epoch(), error));
        }
    }

}
