package io.processhub.internal.core.takeover;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.RecordBatch;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.move.Migration;
import io.processhub.internal.core.move.MoveRequests;
import io.processhub.internal.core.move.RoleMoves;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.start.Promotions;
import io.processhub.internal.core.start.Restarts;

/**
 * Decides whether to take, transfer or free the claims on a child, based on its owners
 * (the members that the distribution strategy selects). Children are queued and decided
 * in batches, with one strategy call per batch.
 */
public final class ClaimDecisions {

    private final LocalMember member;

    private final LocalChildren children;

    private final MapCalls calls;

    private final StrategyCalls strategies;

    private final Roles roles;

    private final Claims claims;

    private final Promotions promotions;

    private final RoleMoves roleMoves;

    private final Migration migration;

    private final MoveRequests moveRequests;

    private final RestoredChildren restored;

    private final Restarts restarts;

    private final Duration retryDelay;

    private final Duration freeClaimDelay;

    private final RecordBatch undecided;

    private final Rechecks underReplicated;

    /**
     * Create an instance.
     * @param freeClaimDelay the time allowed for the new owners to announce a takeover
     * from a departed member. After that, the oldest member removes the departed member's
     * claim.
     * @param undecided the records that are queued for the next {@link #round()}
     * @param underReplicated the further checks of children that lack replicas
     */
    public ClaimDecisions(LocalMember member, LocalChildren children, MapCalls calls, StrategyCalls strategies,
            Roles roles, Claims claims, Promotions promotions, RoleMoves roleMoves, Migration migration,
            MoveRequests moveRequests, RestoredChildren restored, Restarts restarts, Duration retryDelay,
            Duration freeClaimDelay, RecordBatch undecided, Rechecks underReplicated) {
        this.member = member;
        this.children = children;
        this.calls = calls;
        this.strategies = strategies;
        this.roles = roles;
        this.claims = claims;
        this.promotions = promotions;
        this.roleMoves = roleMoves;
        this.migration = migration;
        this.moveRequests = moveRequests;
        this.restored = restored;
        this.restarts = restarts;
        this.retryDelay = retryDelay;
        this.freeClaimDelay = freeClaimDelay;
        this.undecided = undecided;
        this.underReplicated = underReplicated;
    }

    /** Queue a record for the next {@link #round()}. */
    void add(ChildRecord row) {
        this.undecided.add(row);
    }

    /**
     * Handle a child on which this member has no claim. Queue it for a decision if it
     * lacks a replica or one of its members has left. If the child has been stopped or
     * paused, the oldest member instead releases the claims of departed members.
     */
    void addNotHeld(ChildRecord row) {
        this.calls.clearTaken(row.key());
        List<Claim> gone = this.roles.departedClaims(row);
        boolean wanted = !row.isRemoved() && !row.isPaused();
        if (!wanted && !gone.isEmpty() && this.member.isOldest()) {
            this.claims.release(row, gone.getFirst());
        }
        else if (wanted && !this.member.isDraining()
                && (!gone.isEmpty() || row.claims().size() - gone.size() < this.strategies.copies(row.spec()))) {
            add(row);
        }
    }

    /**
     * Decide on all queued records. If the distribution strategy fails, nothing changes
     * and the records are reconciled again later.
     */
    void round() {
        List<ChildRecord> rows = this.undecided.take();
        if (rows.isEmpty()) {
            return;
        }
        Map<ChildKey, List<Member>> owners = this.strategies.owners(rows.stream().map(ChildRecord::spec).toList());
        if (owners == null) {
            this.member.later(this.retryDelay, () -> rows.forEach((row) -> this.member.work().soon(row.key())));
            return;
        }
        for (ChildRecord row : rows) {
            decide(row, this.moveRequests.redirected(row, owners.getOrDefault(row.key(), List.of())));
        }
        recheckUnderReplicated(rows, owners);
    }

    private void decide(ChildRecord row, List<Member> owners) {
        Claim claim = row.claimOf(this.member.self());
        int place = ownerIndex(owners, this.member.self());
        if (claim != null && this.roles.isSurplus(row, claim, owners)) {
            decideHeld(row, claim, List.of(), -1);
        }
        else if (claim != null) {
            decideHeld(row, claim, owners, place);
        }
        else if (!this.children.has(row.key())) {
            takeOrFree(row, owners, place);
        }
    }

    private void decideHeld(ChildRecord row, Claim claim, List<Member> owners, int place) {
        LocalChild child = this.children.get(row.key());
        if (this.promotions.promote(row, claim, owners, child)) {
            return;
        }
        if (child != null && place >= 0) {
            if (!this.promotions.correctRole(row, claim, owners) && !this.roleMoves.move(row, claim, child, owners)) {
                stay(row, claim, child);
            }
            free(row, owners);
        }
        else if (child != null && child.phase().hasThread()
                && !this.migration.shouldTransferWhileRunning(row, owners)) {
            this.migration.requestMove(row, claim, owners);
        }
        else {
            if (child != null) {
                this.migration.onTransfer(row, claim, child, owners);
            }
            this.claims.transferToOwner(row, claim, owners);
        }
    }

    /** Return the member's index among the owners, or -1 if it is not an owner. */
    public static int ownerIndex(List<Member> owners, MemberId member) {
        return owners.stream().map(Member::id).toList().indexOf(member);
    }

    /**
     * Take a claim if this member is an owner and the child lacks a replica. Otherwise,
     * if this is the oldest member, free the claims of departed members after a delay.
     * This is needed because an owner that joined after such a member left cannot know
     * that it is down.
     */
    private void takeOrFree(ChildRecord row, List<Member> owners, int place) {
        boolean room = row.claims().size() - this.roles.departedClaims(row).size() < this.strategies.copies(row.spec());
        Role role = (place >= 0 && room) ? this.roles.toTake(row, owners, place) : null;
        if (role != null) {
            if (this.restored.admits(row)) {
                this.claims.take(row, role);
            }
        }
        else {
            free(row, owners);
        }
    }

    private void free(ChildRecord row, List<Member> owners) {
        if (this.roles.hasDepartedHolder(row) && this.member.isOldest() && !this.calls.isBusy(row.key())) {
            Instant due = this.member.now().minus(this.freeClaimDelay);
            this.roles.departedClaims(row)
                .stream()
                .filter((claim) -> !this.member.membership().departure(claim.member()).isAfter(due))
                .filter((claim) -> !this.claims.isBeingTakenOver(row, claim, owners))
                .findFirst()
                .ifPresent((claim) -> this.claims.free(row, claim));
        }
    }

    private void stay(ChildRecord row, Claim claim, LocalChild child) {
        this.children.confirmPlacement(child.key());
        this.migration.end(child.key());
        boolean isDoubtful = child.isOffered() && child.phase() == ChildPhase.RUNNING;
        if (isDoubtful || child.phase() == ChildPhase.STOPPED
                && (child.isOffered() || this.roles.isAhead(child.key(), claim))) {
            this.claims.renew(row, claim, child.supersededBy());
        }
        else if (child.phase() == ChildPhase.STOPPED && this.roles.permit(child.key(), claim)) {
            this.restarts.startStopped(child);
        }
    }

    /**
     * Schedule another check of the children that have fewer replicas than owners. An
     * owner may not have received the record yet. Members may also disagree about who the
     * owners are, so that each expects another to run the child.
     */
    private void recheckUnderReplicated(List<ChildRecord> rows, Map<ChildKey, List<Member>> owners) {
        List<ChildKey> found = rows.stream()
            .filter((row) -> row.claimOf(this.member.self()) == null)
            .filter((row) -> this.roles.live(row).size() < owners.getOrDefault(row.key(), List.of()).size())
            .map(ChildRecord::key)
            .filter((key) -> !this.restored.isWaiting(key))
            .toList();
        this.underReplicated.schedule(found, this.retryDelay);
    }

}
