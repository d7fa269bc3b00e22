package io.processhub.internal.execution.call;

import java.util.List;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * Determines the target member of a call from this member's view of the registry.
 */
public interface CallRoutes {

    MemberId self();

    /** Return why the database cannot store an entity's ID, if that is known. */
    @Nullable String findEncodingProblem(ChildKey key);

    /** Return a likely cause to append to the message of a timeout, or an empty text. */
    String timeoutHint();

    List<Member> members();

    boolean hasQuorum();

    /** Return whether calls wait, because the other members may have removed this one. */
    boolean holdsCalls();

    /** Return the record of a child, or that of an entity's range. */
    @Nullable ChildRecord recordOf(ChildKey key);

    /** Read the registry map, because a caller may learn of a child before the view. */
    CompletionStage<@Nullable ChildRecord> readRecord(ChildKey key);

    /** Activate an entity, and return its claim if the view might not have it yet. */
    CompletionStage<@Nullable Claim> activate(ChildKey entity);

    /** Return the other member that activates an entity when it is called, if any. */
    @Nullable MemberId activatingMember(ChildKey key);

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
    default Route find(ChildKey key, @Nullable Claim hint) {
        ChildRecord row = recordOf(key);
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
    default boolean isLocal(ChildKey key) {
        return find(key, null) instanceof Route.To to && to.member().equals(self());
    }

    /** Return the members that hold a replica of the child, oldest claim first. */
    default List<MemberId> replicas(ChildKey key) {
        ChildRecord row = recordOf(key);
        return (row == null || row.isRemoved() || row.isPaused()) ? List.of()
                : row.claims().stream().map(Claim::member).toList();
    }

    private Route to(Claim claim) {
        return isMember(claim.member()) ? new Route.To(claim.member()) : new Route.Held(
                "the child's member " + claim.member() + " is down, and no other member has taken over yet");
    }

    default boolean isMember(MemberId member) {
        return member.equals(self()) || node(member) != null;
    }

    /**
     * Return the identifier to which cluster messages for a member are sent, or {@code
     * null} if the member is not in the hub.
     */
    default @Nullable String node(MemberId id) {
        for (Member member : members()) {
            if (member.id().equals(id)) {
                return member.node();
            }
        }
        return null;
    }

}
