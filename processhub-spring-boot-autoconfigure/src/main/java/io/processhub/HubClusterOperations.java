package io.processhub;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Operations that inspect and control a hub's members, its quorum and the placement of
 * its children. The methods that return {@code void} take effect asynchronously. {@code
 * docs/reference/members.md} has the exact rules.
 *
 * @see ProcessHubOperations
 */
public interface HubClusterOperations {

    /**
     * Move a child to another member. The move is temporary: a {@link #rebalance()} or a
     * change of members can undo it.
     * @param id the child ID
     * @param member the target, one of {@link #members()}
     * @return a future that completes when the target holds the child, or fails with a
     * {@link ChildMoveException}
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    CompletableFuture<Void> move(String id, MemberId member);

    /**
     * Hand over all children of this member, and then leave the hub. To rejoin, call
     * {@link #stopHub()} and then {@link #startHub()}.
     * @return a future that completes when no children remain on this member
     */
    CompletableFuture<Void> drain();

    /**
     * Stop assigning children to this member until {@link #uncordon()} is called or the
     * hub stops. The member keeps its current children.
     * @throws HubNotRunningException if the hub is not running on this member
     */
    void cordon();

    /**
     * Let this member accept children again after {@link #cordon()}.
     * @throws HubNotRunningException if the hub is not running on this member
     */
    void uncordon();

    /**
     * Change this member's share of the children until its hub stops.
     * @param weight the new weight; greater than 0 and at most 1000
     * @throws IllegalArgumentException if the weight is out of range
     * @throws HubNotRunningException if the hub is not running on this member
     */
    void changeWeight(double weight);

    /**
     * Pause the automatic moves of children on all members until {@link #resumeMoves()}
     * is called. The children of members that leave or are lost still move.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    void pauseMoves();

    /**
     * Resume the automatic moves of children after {@link #pauseMoves()}.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    void resumeMoves();

    /**
     * Move every child to the owner that the distribution strategy selects.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    void rebalance();

    /**
     * Hand over this member's children and stop its hub, as an application shutdown does.
     * The application keeps running.
     * @return a future that completes when the hub has stopped, or immediately if it is
     * not running
     */
    CompletableFuture<Void> stopHub();

    /**
     * Start the hub again after {@link #stopHub()}, as a new member.
     * @return a future that completes when the hub is running; it fails with an
     * {@link IllegalStateException} if the cluster is permanently lost, or if a child
     * from the previous run has not ended
     */
    CompletableFuture<Void> startHub();

    /** Return the members that this member can see, including itself, oldest first. */
    List<Member> members();

    /** Return this member. */
    Member localMember();

    /**
     * Determine which children a change would move, without applying it.
     * @param change the hypothetical change
     * @return the resulting moves
     * @throws IllegalArgumentException if the change cannot be applied to the current
     * members
     */
    Plan plan(Change change);

    /** Return whether the hub is running on this member. */
    boolean isAlive();

    /** Return how many voters form a quorum, and whether this member has one. */
    Quorum quorum();

    /** Return whether this member has no quorum, and therefore may not run children. */
    default boolean isPartitioned() {
        return !quorum().held();
    }

    /**
     * Return whether this member is moving or taking over children because members have
     * joined or left. Starts and stops do not have to wait for that.
     */
    boolean isLocked();

    /**
     * Declare the size of the cluster after members have been permanently lost. <b>If the
     * missing members are only disconnected, both sides may run the same children.</b>
     * @param members the new number of members
     * @throws IllegalArgumentException if {@code members} is less than 1
     * @throws HubNotRunningException if the hub is not running on this member
     */
    void resetClusterSize(int members);

}
