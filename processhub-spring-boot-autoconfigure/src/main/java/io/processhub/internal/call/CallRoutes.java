package io.processhub.internal.call;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Determines the target member of a call from this member's view of the registry.
 *
 * @param self this member
 * @param records returns the record of a child, or that of an entity's range
 * @param members supplies the current members
 * @param quorum whether this member has a quorum
 * @param registry reads a record from the registry map, because a caller may learn of a
 * new child before the local view does
 * @param activator activates an entity; returns the entity's claim if the local view
 * might not contain it yet
 * @param activatingMember returns the other member that activates an entity when it
 * receives a call, or {@code null} if this member has to send a start request
 * @param rejoining tests whether the view may be outdated after a pause or an eviction
 */
public record CallRoutes(MemberId self, Function<ChildKey, @Nullable ChildRecord> records,
        Supplier<List<Member>> members, BooleanSupplier quorum,
        Function<ChildKey, CompletionStage<@Nullable ChildRecord>> registry,
        Function<ChildKey, CompletionStage<@Nullable Claim>> activator,
        Function<ChildKey, @Nullable MemberId> activatingMember, BooleanSupplier rejoining) {

    /** The result of routing a call. */
    sealed interface Route {

        /** Send the call to the given member. */
        record To(MemberId member) implements Route {
        }

        /** Delay the call, because no member can accept it yet. */
        record Held(String reason) implements Route {
        }

        /** Fail the call, because the child is parked. */
        record Parked(String reason) implements Route {
        }

        /** Fail the call, because the child is paused. */
        record Paused() implements Route {
        }

        /** The child is not in the local view. */
        record Unknown() implements Route {
        }

    }

    /**
     * Find the route to a child.
     * @param hint the child's claim according to another member, or {@code null}
     */
    Route find(ChildKey key, @Nullable Claim hint) {
        ChildRecord row = this.records.apply(key);
        if (hint != null && (row == null || hint.epoch() > row.epoch())) {
            return to(hint);
        }
        if (row == null || row.isRemoved()) {
            return new Route.Unknown();
        }
        if (row.isPaused()) {
            return new Route.Paused();
        }
        Claim active = row.active().orElse(null);
        if (active == null) {
            return new Route.Held("the child is waiting for a member that can run it");
        }
        if (active.state() == Claim.State.FAILED) {
            return new Route.Parked("the child is parked: " + active.error());
        }
        return to(active);
    }

    /** Return whether the local view shows the child on this member. */
    boolean isLocal(ChildKey key) {
        return find(key, null) instanceof Route.To to && to.member().equals(this.self);
    }

    /** Return the members that hold a replica of the child, oldest claim first. */
    List<MemberId> replicas(ChildKey key) {
        ChildRecord row = this.records.apply(key);
        return (row == null || row.isRemoved() || row.isPaused()) ? List.of()
                : row.claims().stream().map(Claim::member).toList();
    }

    private Route to(Claim claim) {
        return isMember(claim.member()) ? new Route.To(claim.member()) : new Route.Held(
                "the child's member " + claim.member() + " is down, and no other member has taken over yet");
    }

    boolean isMember(MemberId member) {
        return member.equals(this.self) || node(member) != null;
    }

    /**
     * Return the identifier to which cluster messages for a member are sent, or {@code
     * null} if the member is not in the hub.
     */
    @Nullable String node(MemberId id) {
        for (Member member : this.members.get()) {
            if (member.id().equals(id)) {
                return member.node();
            }
        }
        return null;
    }

}
