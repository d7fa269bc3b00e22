package io.processhub.internal.spring.actuate;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.member.hub.LocalHub;
import org.jspecify.annotations.Nullable;

/**
 * Names the states of children for operators.
 *
 * @param visible the members that are in the hub, and are not silent
 * @param silent the other members in the hub
 */
record ChildStates(Set<MemberId> visible, Set<MemberId> silent) {

    static ChildStates seenBy(LocalHub hub) {
        return new ChildStates(hub.inspector().respondingMembers().stream().map(Member::id).collect(Collectors.toSet()),
                hub.inspector().silentMembers().keySet());
    }

    /**
     * Return a child's replicas. Those of a stopped child count only if they are stuck,
     * or if their member is silent and so may not have ended them.
     */
    List<Claim> replicas(ChildRecord row) {
        return row.isRemoved() ? row.claims()
            .stream()
            .filter((claim) -> claim.state() == Claim.State.STUCK || this.silent.contains(claim.member()))
            .toList() : row.claims();
    }

    /** Return whether a child has not been stopped, or may still be running. */
    boolean exists(ChildRecord row) {
        return !row.isRemoved() || !replicas(row).isEmpty();
    }

    /** Return the replica that stands for a child: the active one, or else the first. */
    @Nullable Claim mainReplica(ChildRecord row) {
        List<Claim> claims = replicas(row);
        return claims.isEmpty() ? null : row.active().filter(claims::contains).orElse(claims.getFirst());
    }

    /** Return the state of a child as a whole. */
    String of(ChildRecord row) {
        return of(row, mainReplica(row));
    }

    String of(ChildRecord row, @Nullable Claim replica) {
        if (row.isPaused() && (replica == null || replica.state() != Claim.State.STUCK)) {
            return Query.PAUSED;
        }
        if (replica == null) {
            return Query.PENDING;
        }
        return this.visible.contains(replica.member()) ? replica.state().name() : Query.UNREACHABLE;
    }

}
