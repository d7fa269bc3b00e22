package io.processhub.internal.coordination;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.quorum.LeaseTimes;
import io.processhub.internal.quorum.QuorumProtocol;
import org.jspecify.annotations.Nullable;

/**
 * What the replicas of a child are to each other, and which of them need the votes of a
 * quorum. Where at most one may be active, voters keep the child for that one: its claim
 * is fenced. The others need no more than the lease of their member.
 */
final class Roles {

    private final LocalMember member;

    private final QuorumProtocol quorum;

    private final StrategyCalls strategies;

    private final LeaseTimes times;

    Roles(LocalMember member, QuorumProtocol quorum, StrategyCalls strategies, LeaseTimes times) {
        this.member = member;
        this.quorum = quorum;
        this.strategies = strategies;
        this.times = times;
    }

    boolean isFenced(Role role) {
        return this.quorum.voting().isRequired() && role == Role.ACTIVE && this.strategies.hasOneActive();
    }

    /** Whether a child may run here under its claim now; asks the voters otherwise. */
    boolean permit(ChildKey key, Claim claim) {
        return !isFenced(claim.role()) || this.quorum.grants().permit(key, claim.epoch());
    }

    /** Whether the voters keep a child for this member, but under a later epoch. */
    boolean isAhead(ChildKey key, Claim claim) {
        return isFenced(claim.role()) && this.quorum.grants().isAhead(key, claim.epoch());
    }

    /** Whether the voters keep a child of this member for somebody else. */
    boolean isTakenAway(LocalChild child) {
        return isFenced(child.role()) && this.quorum.lease().epochOf(child.key()) != child.epoch();
    }

    /**
     * Epoch under which this member may claim a child of which {@code above} is the last
     * one; 0 if it may not yet.
     */
    long epochFor(ChildKey key, Role role, long above, long preferred) {
        if (isFenced(role)) {
            return this.quorum.grants().epochFor(key, above, preferred);
        }
        return mayAdd(key) ? preferred : 0;
    }

    /** Epoch under which a child that has stopped may be handed over; 0 if not yet. */
    long epochToHand(ChildRecord row, Role role, MemberId to) {
        if (isFenced(role)) {
            return this.quorum.grants().epochToHand(row.key(), to, row.epoch());
        }
        return mayAdd(row.key()) ? row.epoch() + 1 : 0;
    }

    /**
     * Claims that are not fenced wait until a quorum has confirmed this member since
     * someone left: the smaller side of a split must not write rows that outdo those of
     * the larger one.
     */
    private boolean mayAdd(ChildKey key) {
        Instant confirmed = this.quorum.voting().isRequired() ? this.quorum.lease().until() : Instant.MAX;
        if (confirmed.equals(Instant.MAX)
                || this.member.directory().lastDeparture().plus(this.times.duration()).isBefore(confirmed)) {
            return true;
        }
        this.member.later(this.times.interval(), () -> this.member.work().soon(key));
        return false;
    }

    /**
     * Whether a replica that moves hands over its state: there is one state for each
     * child, that of the active replica if there is only one.
     */
    boolean handsOver(Role role) {
        return this.strategies.handsOver()
                && (this.strategies.copies() == 1 || role == Role.ACTIVE && this.strategies.hasOneActive());
    }

    /**
     * Whether a replica moves hot. One that stands by does not, nor one that is active
     * alone, and would overlap with its successor because it does not hand over its
     * state.
     */
    boolean movesHot(Role role) {
        boolean overlaps = this.strategies.copies() == 1 || !this.strategies.hasOneActive();
        return this.strategies.isHot() && (overlaps || handsOver(role));
    }

    /** Claims whose holders are not gone. */
    List<Claim> live(ChildRecord row) {
        return hasGone(row) ? row.claims().stream().filter((claim) -> !this.member.isGone(claim.member())).toList()
                : row.claims();
    }

    boolean hasGone(ChildRecord row) {
        // asked for every row whenever members come or go
        for (Claim claim : row.claims()) {
            if (this.member.isGone(claim.member())) {
                return true;
            }
        }
        return false;
    }

    /** Whether replicas stand by, and none is active. */
    boolean lacksActive(ChildRecord row) {
        return !row.isRemoved() && this.strategies.hasOneActive() && !has(live(row), Role.ACTIVE);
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
     * The replica that is to become active: of the first owner that has one, else the
     * eldest; a parked one only if there is no other. Null if none can.
     */
    @Nullable Claim successor(ChildRecord row, List<Member> owners) {
        Claim parked = null;
        for (Claim claim : inOrder(live(row), owners)) {
            if (claim.state() != Claim.State.FAILED) {
                return claim;
            }
            parked = (parked == null) ? claim : parked;
        }
        return parked;
    }

    /**
     * The replica that becomes active when the one under this claim has ended: it stands
     * by at an owner. Null if there is none, or this one is not the only active one.
     */
    @Nullable Claim heir(ChildRecord row, Claim held, List<Member> owners) {
        if (held.role() != Role.ACTIVE || !this.strategies.hasOneActive()) {
            return null;
        }
        Claim next = successor(row, owners);
        boolean fit = next != null && next.state() != Claim.State.FAILED
                && owners.stream().anyMatch((owner) -> owner.id().equals(next.member()));
        return fit ? next : null;
    }

    /** Claims that can become active: those of owners first, then those of others. */
    private List<Claim> inOrder(List<Claim> claims, List<Member> owners) {
        if (!has(claims, Role.PASSIVE)) {
            return List.of();
        }
        List<MemberId> order = new ArrayList<>(owners.stream().map(Member::id).toList());
        this.member.directory()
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
     * Role of a replica that has a claim: active where all do the work; where one does,
     * only the first owner of those that are active stays so. What the strategy does not
     * say changes nothing.
     */
    Role due(ChildRecord row, Claim held, List<Member> owners) {
        Role others = this.strategies.role(Math.max(1, this.strategies.copies() - 1));
        if (!this.strategies.hasOneActive()) {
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
        return (others == Role.PASSIVE && active.size() > 1 && !first) ? Role.PASSIVE : held.role();
    }

    /**
     * Role in which this member, an owner without a claim, is to take one; null if
     * somebody else has to go first.
     */
    @Nullable Role toTake(ChildRecord row, List<Member> owners, int place) {
        if (!this.strategies.hasOneActive()) {
            return this.strategies.role(place);
        }
        if (!lacksActive(row)) {
            return Role.PASSIVE;
        }
        boolean first = this.member.self().equals(ownerWithoutClaim(row, owners));
        return (first && successor(row, owners) == null) ? Role.ACTIVE : null;
    }

    /** The first owner that has no claim yet, null if all have one. */
    static @Nullable MemberId ownerWithoutClaim(ChildRecord row, List<Member> owners) {
        for (Member owner : owners) {
            if (row.claimOf(owner.id()) == null) {
                return owner.id();
            }
        }
        return null;
    }

}
