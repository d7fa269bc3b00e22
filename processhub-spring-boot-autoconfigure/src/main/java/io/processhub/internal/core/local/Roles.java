package io.processhub.internal.core.local;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.quorum.LeaseTimes;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.restart.RestartSummary;
import org.jspecify.annotations.Nullable;

/**
 * Determines the roles of a child's replicas, and which replicas need a <em>grant</em>: a
 * reservation of the child for one member, made by the voters. Under a quorum strategy,
 * the active replica needs a grant if only one replica may be active. Its claim is then
 * called <em>fenced</em>. All other replicas need only their member's lease.
 */
public final class Roles {

    private final LocalMember member;

    private final QuorumProtocol quorum;

    private final StrategyCalls strategies;

    private final LeaseTimes times;

    public Roles(LocalMember member, QuorumProtocol quorum, StrategyCalls strategies, LeaseTimes times) {
        this.member = member;
        this.quorum = quorum;
        this.strategies = strategies;
        this.times = times;
    }

    public StrategyCalls strategies() {
        return this.strategies;
    }

    public boolean isFenced(ChildKey key, Role role) {
        return this.quorum.voting().isRequired() && role == Role.ACTIVE && this.strategies.hasOneActive(key);
    }

    /**
     * Return whether a child may run under its claim now. If not, ask the voters to
     * reserve the child for this member.
     */
    public boolean permit(ChildKey key, Claim claim) {
        return !isFenced(key, claim.role()) || this.quorum.grants().permit(key, claim.epoch());
    }

    /**
     * Return whether the voters reserve a child for this member under a higher epoch than
     * that of the claim.
     */
    public boolean isAhead(ChildKey key, Claim claim) {
        return isFenced(key, claim.role()) && this.quorum.grants().isAhead(key, claim.epoch());
    }

    /**
     * Return whether the voters no longer reserve a local child for this member under the
     * epoch that it runs with.
     */
    public boolean isTakenAway(LocalChild child) {
        long granted = this.quorum.lease().epochOf(child.key());
        return isFenced(child.key(), child.role())
                && (child.run().needsEpochs() ? granted < child.epoch() : granted != child.epoch());
    }

    /**
     * Return the epoch under which this member may claim a child. It is empty until the
     * voters have responded, and the child is then reconciled again.
     * @param above the child's latest epoch
     */
    public OptionalLong requestEpoch(ChildKey key, Role role, long above, long preferred) {
        long last = ChildTraits.lastEpoch(key, above);
        long next = Math.max(preferred, last + 1);
        if (isFenced(key, role)) {
            return this.quorum.grants().epochFor(key, last, next);
        }
        return mayAdd(key) ? OptionalLong.of(next) : OptionalLong.empty();
    }

    /**
     * Like {@link #requestEpoch}, for the transfer of a stopped child to another member.
     */
    public OptionalLong requestTransferEpoch(ChildRecord row, Role role, MemberId to) {
        long last = ChildTraits.lastEpoch(row.key(), row.epoch());
        if (isFenced(row.key(), role)) {
            return this.quorum.grants().epochForHandover(row.key(), to, last);
        }
        return mayAdd(row.key()) ? OptionalLong.of(last + 1) : OptionalLong.empty();
    }

    /**
     * Return whether a claim that needs no grant may be added now, and schedule a retry
     * if not. A quorum must have renewed this member's lease since a member last left.
     * Otherwise this member could be on the minority side of a partition, and its records
     * could later overwrite those of the majority.
     */
    private boolean mayAdd(ChildKey key) {
        if (!this.quorum.voting().isRequired()
                || this.quorum.lease().isConfirmedSince(this.member.membership().lastDeparture().plusNanos(1))) {
            return true;
        }
        this.member.later(this.times.interval(), () -> this.member.work().soon(key));
        return false;
    }

    /**
     * Return whether a moving replica hands over its state. A child has only one state,
     * which belongs to its sole replica or its single active replica. Entities and
     * schedules hand over under every strategy, so that two instances never overlap.
     */
    public boolean handsOver(LocalChild child) {
        boolean exclusive = ChildTraits.of(child.key()).neverOverlaps();
        return (exclusive || this.strategies.handsOver()) && ownsState(child);
    }

    /** Return whether a replica is the sole replica or the single active one. */
    public boolean ownsState(LocalChild child) {
        return child.role() == Role.ACTIVE
                && (this.strategies.copies(child.spec()) == 1 || this.strategies.hasOneActive(child.key()));
    }

    /**
     * Return whether a replica moves by hot swap. A standby never does. If only one of
     * several replicas may be active, it moves by hot swap only with handover, because
     * two instances would otherwise be active at once.
     */
    public boolean movesHot(LocalChild child) {
        return this.strategies.isHot() && (mayOverlap(child.spec()) || handsOver(child));
    }

    /** Return whether a replica may keep running while its successor starts. */
    public boolean mayOverlap(ChildSpec spec) {
        return this.strategies.copies(spec) == 1 || !this.strategies.hasOneActive(spec.key());
    }

    /**
     * Return whether another instance works while a moving replica's successor starts:
     * the old one in a hot swap without handover, or another active replica.
     */
    public boolean overlaps(LocalChild child) {
        return mayOverlap(child.spec()) && !handsOver(child)
                && (this.strategies.isHot() || this.strategies.copies(child.spec()) > 1);
    }

    /** Return the claims whose holders have not left or died. */
    public List<Claim> live(ChildRecord row) {
        return hasDepartedHolder(row)
                ? row.claims().stream().filter((claim) -> !this.member.isDown(claim.member())).toList() : row.claims();
    }

    /** Return the claims whose holders have left or died. */
    public List<Claim> departedClaims(ChildRecord row) {
        return hasDepartedHolder(row)
                ? row.claims().stream().filter((claim) -> this.member.isDown(claim.member())).toList() : List.of();
    }

    public Set<MemberId> departedHolders(ChildRecord row) {
        return departedClaims(row).stream().map(Claim::member).collect(Collectors.toCollection(HashSet::new));
    }

    public boolean hasDepartedHolder(ChildRecord row) {
        // Avoid streams: this runs for every record on every membership change.
        for (Claim claim : row.claims()) {
            if (this.member.isDown(claim.member())) {
                return true;
            }
        }
        return false;
    }

    /** Return whether the child should have one active replica and has none. */
    public boolean lacksActive(ChildRecord row) {
        return !row.isRemoved() && this.strategies.hasOneActive(row.key()) && !has(live(row), Role.ACTIVE);
    }

    private static boolean has(List<Claim> claims, Role role) {
        for (Claim claim : claims) {
            if (claim.role() == role) {
                return true;
            }
        }
        return false;
    }

    /**
     * Return the standby to promote, or {@code null} if there is none. Standbys on owners
     * take precedence, then those on the oldest members. A parked standby is chosen only
     * if there is no other, and one on a cordoned member only if no owner can start the
     * child.
     */
    public @Nullable Claim successor(ChildRecord row, List<Member> owners) {
        Claim parked = null;
        for (Claim claim : inOrder(live(row), owners)) {
            if (!isAccepting(claim) && ownerWithoutClaim(row, owners) != null) {
                continue;
            }
            if (claim.state() != Claim.State.FAILED) {
                return claim;
            }
            parked = (parked == null) ? claim : parked;
        }
        return parked;
    }

    /**
     * Return the standby to promote once the replica with the given claim has ended. Only
     * standbys on the given owners qualify. Returns {@code null} if there is none, or if
     * the given claim is not that of the single active replica.
     */
    public @Nullable Claim standbyToPromote(ChildRecord row, Claim held, List<Member> owners) {
        if (held.role() != Role.ACTIVE || !this.strategies.hasOneActive(row.key())) {
            return null;
        }
        Claim next = successor(row, owners);
        boolean fit = next != null && next.state() != Claim.State.FAILED
                && owners.stream().anyMatch((owner) -> owner.id().equals(next.member()));
        return fit ? next : null;
    }

    /**
     * Return the standby that should replace a failing active replica, or {@code null} if
     * none is healthy. The search begins after this member's claim, so all standbys get a
     * turn.
     */
    public @Nullable Claim healthyStandby(ChildRecord row) {
        List<Claim> claims = new ArrayList<>(row.claims());
        Collections.rotate(claims, -claims.indexOf(row.claimOf(this.member.self())));
        return claims.stream().filter((claim) -> isHealthyStandby(row, claim)).findFirst().orElse(null);
    }

    public boolean isHealthyStandby(ChildRecord row, Claim claim) {
        return claim.role() == Role.PASSIVE && claim.state() == Claim.State.RUNNING
                && claim.condition() == Claim.Condition.HEALTHY && this.strategies.hasOneActive(row.key())
                && isAccepting(claim);
    }

    /** Return whether a claim's member is present, and neither cordoned nor leaving. */
    private boolean isAccepting(Claim claim) {
        List<Member> members = this.member.membership().members();
        return members.stream().anyMatch((other) -> other.id().equals(claim.member()) && other.isUp());
    }

    /** Return the claim of the one active replica, unless its member is down. */
    public @Nullable Claim liveActive(ChildRecord row) {
        return row.active().filter((claim) -> !this.member.isDown(claim.member())).orElse(null);
    }

    /** Return whether a claim is a standby of a child that is parked or quarantined. */
    public boolean isStandbyOfParked(ChildRecord row, Claim claim) {
        Claim active = (claim.role() == Role.PASSIVE) ? liveActive(row) : null;
        return active != null && active.state() == Claim.State.FAILED;
    }

    /**
     * Send the failures of a local active replica to the child's standbys. A parked child
     * begins with an empty history on the next member that it moves to.
     */
    public void shareFailures(ChildRecord row, LocalChild child) {
        if (has(row.claims(), Role.PASSIVE) && child.role() == Role.ACTIVE) {
            Message failures = new Message.ActiveFailures(row.key(), row.startId(), (child.phase() == ChildPhase.PARKED)
                    ? RestartSummary.EMPTY : child.condition().summary(this.member.now()));
            this.member.membership()
                .others()
                .stream()
                .filter((other) -> row.claimOf(other.id()) != null)
                .forEach((other) -> this.member.send(other.node(), failures));
        }
    }

    /** Return whether a child has more replicas than it should have. */
    public boolean hasSurplus(ChildRecord row) {
        return row.claims().size() > 1 && live(row).size() > this.strategies.copies(row.spec());
    }

    /**
     * Return whether a standby must end because the number of replicas has fallen. That
     * includes a standby on an owner, if the active replica runs elsewhere.
     */
    public boolean isSurplus(ChildRecord row, Claim held, List<Member> owners) {
        return hasSurplus(row) && this.strategies.hasOneActive(row.key()) && !lacksActive(row)
                && inOrder(live(row), owners).indexOf(held) >= this.strategies.copies(row.spec()) - 1;
    }

    /** Return the standby claims: first those of owners, then those of other members. */
    private List<Claim> inOrder(List<Claim> claims, List<Member> owners) {
        if (!has(claims, Role.PASSIVE)) {
            return List.of();
        }
        List<MemberId> order = new ArrayList<>(owners.stream().map(Member::id).toList());
        this.member.membership()
            .staying()
            .stream()
            .map(Member::id)
            .filter((id) -> !order.contains(id))
            .forEach(order::add);
        return order.stream()
            .flatMap((id) -> claims.stream()
                .filter((claim) -> claim.member().equals(id) && claim.role() == Role.PASSIVE))
            .toList();
    }

    /**
     * Return the role that a replica should have. If the strategy makes all replicas
     * active, that is the active role. If it allows only one active replica but several
     * are active, only the one that comes first in the list of owners stays active. In
     * all other cases the role is unchanged.
     */
    public Role expectedRole(ChildRecord row, Claim held, List<Member> owners) {
        int copies = this.strategies.copies(row.spec());
        Role others = this.strategies.role(Math.max(1, copies - 1));
        if (!this.strategies.hasOneActive(row.key())) {
            return (others == Role.ACTIVE) ? others : held.role();
        }
        if (row.claims().size() < 2) {
            return held.role();
        }
        List<MemberId> active = live(row).stream()
            .filter((claim) -> claim.role() == Role.ACTIVE)
            .map(Claim::member)
            .toList();
        boolean first = owners.stream()
            .map(Member::id)
            .filter(active::contains)
            .findFirst()
            .filter(held.member()::equals)
            .isPresent();
        return ((others == Role.PASSIVE || copies > 1) && active.size() > 1 && !first) ? Role.PASSIVE : held.role();
    }

    /**
     * Return the role in which this member should start a replica of the child, or {@code
     * null} if another member must become active first. This member must be an owner that
     * has no claim yet.
     */
    public @Nullable Role toTake(ChildRecord row, List<Member> owners, int place) {
        if (!this.strategies.hasOneActive(row.key())) {
            return this.strategies.role(place);
        }
        if (!lacksActive(row)) {
            return Role.PASSIVE;
        }
        boolean first = this.member.self().equals(ownerWithoutClaim(row, owners));
        return (first && successor(row, owners) == null) ? Role.ACTIVE : null;
    }

    /** Return the first owner without a claim, or {@code null} if every owner has one. */
    public static @Nullable MemberId ownerWithoutClaim(ChildRecord row, List<Member> owners) {
        for (Member owner : owners) {
            if (row.claimOf(owner.id()) == null) {
                return owner.id();
            }
        }
        return null;
    }

}
