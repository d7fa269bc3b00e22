package io.processhub;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Operations that inspect and control a hub's members, its quorum and the placement of
 * its children. See {@link ProcessHubOperations} for the rules that apply to all
 * operations.
 */
public interface HubClusterOperations {

    /**
     * Move a child to another member, using the migration strategy. If the child has
     * replicas, the active one moves. The child stays on the target until a member joins
     * or leaves, and then returns to the owner that the distribution strategy selects. A
     * child with standbys stays until a {@link #rebalance()}, or until the member that it
     * came from leaves. If the target has a standby, the two replicas swap their roles. A
     * pause of the child also ends the move. Moving an entity moves its whole range.
     * @param id the child ID
     * @param member the target, one of {@link #members()}
     * @return a future that completes when the target holds the child, or fails with a
     * {@link ChildMoveException} that explains why the child was not moved
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    CompletableFuture<Void> move(String id, MemberId member);

    /**
     * Hand over all children of this member to the other members, and then leave the hub.
     * The application keeps running, but lookups on this member are no longer kept up to
     * date. To rejoin, call {@link #stopHub()} and then {@link #startHub()}.
     * @return a future that completes when no children remain on this member, and the
     * successors of active-active replicas with heartbeats have sent one or failed
     */
    CompletableFuture<Void> drain();

    /**
     * Stop assigning children to this member. The member keeps its current children and
     * continues to vote, but no other children start on it, move to it or are taken over
     * by it. This lasts until {@link #uncordon()} is called or the hub stops on this
     * member. It still activates entities in the ranges that it holds.
     * <p>
     * While all members are cordoned, start requests are rejected and the children of a
     * lost member are not taken over. This method returns immediately.
     * @throws HubNotRunningException if the hub is not running on this member
     */
    void cordon();

    /**
     * Let this member accept children again after {@link #cordon()}. Its share of the
     * children moves to it.
     * @throws HubNotRunningException if the hub is not running on this member
     */
    void uncordon();

    /**
     * Change this member's share of the children relative to the other members, until the
     * hub stops on this member. If the distribution strategy moves children when members
     * join, children move to or from this member to match the new share. Use
     * {@link #plan} to preview the moves. This method returns immediately.
     * @param weight the new weight; greater than 0 and at most 1000 (members have weight
     * 1 unless {@code processhub.cluster.weight} is set)
     * @throws IllegalArgumentException if the weight is out of range
     * @throws HubNotRunningException if the hub is not running on this member
     */
    void changeWeight(double weight);

    /**
     * Pause the automatic moves of children on all members until {@link #resumeMoves()}
     * is called, for example during an incident or a rolling restart. The children of
     * members that leave or are lost still go to other members, and {@link #move} still
     * works.
     * <p>
     * The pause also applies to members that join later, as long as at least one member
     * that knows of it remains. This method returns immediately.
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
     * Move every child to the owner that the distribution strategy selects, on all
     * members that are visible to this member. This undoes manual moves, unless the
     * strategy leaves running children where they are. This method returns immediately.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    void rebalance();

    /**
     * Stop the hub on this member, as an application shutdown does. Within {@code
     * processhub.shutdown-timeout}, the member hands over its children, or ends them if
     * there is no other member. It then leaves the hub. The application and its other
     * hubs keep running.
     * @return a future that completes when the hub has stopped, or immediately if it is
     * not running
     */
    CompletableFuture<Void> stopHub();

    /**
     * Start the hub on this member again after {@link #stopHub()}. The member joins as a
     * new member with a new boot ID. It receives its share of the children, children that
     * are not running anywhere resume, and the children in the configuration are started
     * unless they already exist.
     * @return a future that completes when the hub is running, or immediately if it
     * already is; it fails with an {@link IllegalStateException} if the cluster is
     * permanently lost, or if a child from the previous run has not ended
     */
    CompletableFuture<Void> startHub();

    /**
     * Return the members of the hub that are visible to this member, including itself.
     * @return the members, oldest first
     */
    List<Member> members();

    /**
     * Return this member.
     * @return the local member
     */
    Member localMember();

    /**
     * Determine which children would move if the given change were the only change to the
     * hub. This method changes nothing.
     * @param change the hypothetical change
     * @return the resulting moves
     * @throws IllegalArgumentException if the change cannot be applied to the current
     * members
     */
    Plan plan(Change change);

    /**
     * Return whether the hub is running on this member.
     * @return {@code true} if the hub is running
     */
    boolean isAlive();

    /**
     * Return how many voters form a quorum, and whether this member has one.
     * @return the current quorum status
     */
    Quorum quorum();

    /**
     * Return whether this member may not run children because it has no quorum. Lookups
     * still work in that case, but their results may be out of date.
     * @return {@code true} if this member has no quorum
     */
    default boolean isPartitioned() {
        return !quorum().held();
    }

    /**
     * Return whether this member is moving or taking over children because members have
     * joined or left. This state lasts for at most 60 seconds. Despite the name, starts
     * and stops do not have to wait: each child's owner decides, and claims prevent a
     * child from running twice.
     * @return {@code true} during a redistribution
     */
    boolean isLocked();

    /**
     * Declare the size of the cluster after members have been permanently lost. All
     * members that are visible to this member adopt the new size.
     * <p>
     * <b>Make sure that the missing members are really down.</b> If they are only
     * disconnected, both sides of the partition may run the same children.
     * @param members the new number of members, at least 1
     * @throws IllegalArgumentException if {@code members} is less than 1
     * @throws HubNotRunningException if the hub is not running on this member
     */
    void resetClusterSize(int members);

}
