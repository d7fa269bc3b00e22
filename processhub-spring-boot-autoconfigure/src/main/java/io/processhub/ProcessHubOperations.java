package io.processhub;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * The operations that an application can perform on a hub, implemented by
 * {@link ProcessHubTemplate}.
 * <p>
 * All methods may be called from any thread, and none of them blocks, with one exception:
 * finding, listing or restarting active entities waits for the members that run them, for
 * up to three seconds per page. Operations that involve other members return a future or
 * take effect asynchronously. Other lookups read this member's local view of the
 * registry, so they need no network access and may be slightly out of date.
 * <p>
 * A child ID that is not a valid {@link ChildKey} causes an
 * {@link IllegalArgumentException}.
 * <p>
 * Web requests in progress during a shutdown can call, start, stop and update children,
 * and refresh sources, until the web server has finished. If no other member remains,
 * these operations and waiting calls fail with {@link HubNotRunningException}.
 * <p>
 * A child cannot wait for a {@code stop}, {@code move}, {@code drain} or {@code stopHub}
 * that has to terminate the child itself. The wait fails at once, and the operation
 * continues.
 */
public interface ProcessHubOperations {

    /** The default timeout of calls to children, 10 seconds. */
    Duration DEFAULT_CALL_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Start a child with the default options.
     * @param spec the child to start
     * @return a future for the result
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #startAll(Collection, StartOptions)
     */
    default CompletableFuture<StartResult> start(ChildSpec spec) {
        return startAll(List.of(spec), StartOptions.defaults());
    }

    /**
     * Start children with the default options.
     * @param specs the children to start
     * @return a future for the result
     * @throws IllegalArgumentException if {@code specs} is empty
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #startAll(Collection, StartOptions)
     */
    default CompletableFuture<StartResult> startAll(Collection<ChildSpec> specs) {
        return startAll(specs, StartOptions.defaults());
    }

    /**
     * Start children on the members that the distribution strategy selects.
     * <p>
     * A child counts as started once its claim is in the registry and its owner
     * supervises it. From then on, the hub restarts, moves and takes over the child until
     * it is stopped. When the future completes, a child with replicas either has all of
     * them, or has an error that names the members that did not accept theirs in time.
     * The started children can then be found on this member, and shortly afterwards on
     * the others.
     * <p>
     * The result lists the children in the order of the request. Start many children in
     * one call. The hub starts 250 durable or 15,000 other children at a time, and each
     * response restarts the timeout.
     * <p>
     * With the {@code jdbc} store, the database accepts only one start of an ID, even
     * during a network partition. The other side adopts starts, stops and pauses from the
     * database, at the latest when the partition heals. If the connection breaks during
     * the commit, or a member is lost, the outcome is unknown and the error is
     * {@link ChildError.TimedOut}.
     * @param specs the children to start
     * @param options the start options
     * @return a future for the result, which reports failures of individual children as
     * {@linkplain StartResult#errors() errors}
     * @throws IllegalArgumentException if {@code specs} is empty
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    CompletableFuture<StartResult> startAll(Collection<ChildSpec> specs, StartOptions options);

    /**
     * Update the spec of an existing child.
     * @param spec the new spec
     * @return a future for the result
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #updateAll
     */
    default CompletableFuture<UpdateResult> update(ChildSpec spec) {
        return updateAll(List.of(spec));
    }

    /**
     * Replace the specs of existing children. The arguments, tags, metadata, restart
     * policy, grace period and placement can change, but the type cannot.
     * <p>
     * The children keep their state. A child whose arguments have changed restarts once
     * on its current member, and a child whose new placement excludes that member moves.
     * All other children continue undisturbed. Of two updates to the same child, the
     * later one wins, even if they were made on opposite sides of a network partition.
     * <p>
     * A child sees new metadata the next time it starts. The update of a durable child is
     * stored.
     * @param specs the new specs
     * @return a future that completes when the specs are in the registry, possibly before
     * the resulting restarts and moves; a child that does not exist is reported as
     * {@link ChildError.NotFound}
     * @throws IllegalArgumentException if {@code specs} is empty
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default CompletableFuture<UpdateResult> updateAll(Collection<ChildSpec> specs) {
        throw new UnsupportedOperationException("updateAll");
    }

    /**
     * Stop a child, on whichever member it runs.
     * @param id the child ID
     * @return a future for the result
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #stopAll
     */
    default CompletableFuture<StopResult> stop(String id) {
        return stopAll(List.of(id));
    }

    /**
     * Stop children, on whichever members they run. A stop takes precedence over a
     * restart or move that is in progress.
     * <p>
     * With the {@code jdbc} store, no instance of a child can commit its {@link State},
     * or SQL in a transaction with it, after the stop is acknowledged. With a custom
     * store under the {@code divergence} strategy, the other side of a partition runs the
     * child until the partition heals. The stop can then be lost if every member that saw
     * it exits first.
     * @param ids the child IDs
     * @return a future that completes when the children have ended, or at the latest 10
     * seconds after the longest of their {@linkplain ChildSpec#shutdown() grace periods},
     * with an error for each child that has not ended
     * @throws IllegalArgumentException if {@code ids} is empty, or an ID is blank or too
     * long
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    CompletableFuture<StopResult> stopAll(Collection<String> ids);

    /**
     * Pause a child.
     * @param id the child ID
     * @return a future for the result
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #pauseAll
     */
    default CompletableFuture<UpdateResult> pause(String id) {
        return pauseAll(List.of(id));
    }

    /**
     * Pause children until they are resumed. Each child ends as it does for a move with
     * handover, under any migration strategy: running calls finish, and a child that
     * implements {@link Handover} saves its state. All replicas end.
     * <p>
     * A paused child stays in the registry and runs on no member. Calls to it fail with a
     * {@link ChildPausedException}. It can be updated and stopped, and stays paused when
     * members join, leave or crash. Pausing a paused child succeeds. Entities cannot be
     * paused.
     * <p>
     * A paused child does not count as pending, stalled or unhealthy, and does not delay
     * a shutdown. It cannot be restarted or moved. An alarm that falls due fires after
     * the resume. The pause and the state survive a restart of all members only if the
     * child is durable.
     * <p>
     * The hub does not wait for {@link Handover#readyToMove()}. If the state cannot be
     * saved, the child keeps running but rejects calls, and the hub retries every 5
     * seconds. The child ends with its last checkpoint instead if its member shuts down,
     * or if {@code on-handover-failure} is {@code move-without-state}. A replica saves
     * its state only if it is the only active one.
     * <p>
     * Of a pause and a resume on opposite sides of a network partition, the later one
     * wins, and an update on the other side takes effect too. Under the
     * {@code divergence} strategy, the other side runs the child until the sides
     * reconnect, and the two states are not merged.
     * <p>
     * The hub stores the pause in the metadata entries {@code processhub.paused} and
     * {@code processhub.pause-revision}, and ignores them in the specs that it is given.
     * @param ids the child IDs
     * @return a future that completes when the children have ended, or at the latest 10
     * seconds after the longest of their {@linkplain ChildSpec#shutdown() grace periods}.
     * After {@link ChildError.TimedOut}, the pause may still take effect.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default CompletableFuture<UpdateResult> pauseAll(Collection<String> ids) {
        throw new UnsupportedOperationException("pauseAll");
    }

    /**
     * Pause the children that currently have the given tag. Children that get the tag
     * later are not affected.
     * @param tag the tag
     * @return a future for the result, which lists no children if none has the tag
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #pauseAll
     */
    default CompletableFuture<UpdateResult> pauseByTag(String tag) {
        throw new UnsupportedOperationException("pauseByTag");
    }

    /**
     * Pause the current children of the given type. Children that start later are not
     * affected.
     * @param type the child type, as declared by {@link HubProcess#value()}
     * @return a future for the result, which lists no children if none has the type
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #pauseAll
     */
    default CompletableFuture<UpdateResult> pauseByType(String type) {
        throw new UnsupportedOperationException("pauseByType");
    }

    /**
     * Resume a paused child.
     * @param id the child ID
     * @return a future for the result
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #resumeAll
     */
    default CompletableFuture<UpdateResult> resume(String id) {
        return resumeAll(List.of(id));
    }

    /**
     * Resume paused children. Each child starts on its current owner, with a greater
     * epoch and the state that it last saved. Resuming a child that is not paused
     * succeeds.
     * <p>
     * A paused child that was parked is restarted. Other members can still reject calls
     * for a few milliseconds.
     * @param ids the child IDs
     * @return a future that completes when the registry shows the children as resumed,
     * possibly before they have started; calls from this member then wait for the start
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default CompletableFuture<UpdateResult> resumeAll(Collection<String> ids) {
        throw new UnsupportedOperationException("resumeAll");
    }

    /**
     * Resume the children that have the given tag.
     * @param tag the tag
     * @return a future for the result, which lists no children if none has the tag
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #resumeAll
     */
    default CompletableFuture<UpdateResult> resumeByTag(String tag) {
        throw new UnsupportedOperationException("resumeByTag");
    }

    /**
     * Resume the children of the given type.
     * @param type the child type, as declared by {@link HubProcess#value()}
     * @return a future for the result, which lists no children if none has the type
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #resumeAll
     */
    default CompletableFuture<UpdateResult> resumeByType(String type) {
        throw new UnsupportedOperationException("resumeByType");
    }

    /**
     * Look up how a child ended: whether it completed, failed or was stopped, when, and
     * on which member. Any member can report this for at least ten minutes after the
     * child has ended, unless a child with the same ID has been started since. Unlike the
     * other lookups, this one may read from another member.
     * <p>
     * With durability, the ending survives a restart of all members. It includes the
     * first 500 characters of a failure. Paused and parked children have not ended. The
     * hub itself stops a child when it undoes a failed start request, or removes a
     * schedule that no member declares.
     * @param id the child ID
     * @return a future for the ending, which is empty if the child has not ended, is
     * unknown or is an entity. It fails with a {@link ProcessHubException} if the
     * registry cannot be read.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default CompletableFuture<Optional<ChildEnding>> ended(String id) {
        throw new UnsupportedOperationException("ended");
    }

    /**
     * Move a child to another member, using the migration strategy. If the child has
     * replicas, the active one moves. The child stays on the target until a member joins
     * or leaves, and then returns to the owner that the distribution strategy selects.
     * Moving an entity moves its whole range.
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
     * @return a future that completes when no children remain on this member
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
    default void pauseMoves() {
        throw new UnsupportedOperationException("pauseMoves");
    }

    /**
     * Resume the automatic moves of children after {@link #pauseMoves()}.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default void resumeMoves() {
        throw new UnsupportedOperationException("resumeMoves");
    }

    /**
     * Move every child to the owner that the distribution strategy selects, on all
     * members that are visible to this member. This undoes manual moves, unless the
     * strategy leaves running children where they are. This method returns immediately.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    void rebalance();

    /**
     * Request that the polling member poll every {@link ChildSource} soon, for example
     * after a row was inserted into a table. This method returns immediately. Use
     * {@link #refreshAsync()} to wait for the result.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default void refresh() {
        throw new UnsupportedOperationException("refresh");
    }

    /**
     * Poll every {@link ChildSource} now, and return a future that completes when the
     * results have been applied. Children that the sources have added can then be found
     * and called from this member. The removal of many children may still await
     * confirmation. Commit your changes first: the sources are polled on other threads.
     * <p>
     * If this member has no quorum, a timeout is reported as {@link NoQuorumException}.
     * The future also times out if the polling member runs an earlier ProcessHub version,
     * which polls but does not respond.
     * @return a future that fails with a {@link ProcessHubException} if a source throws,
     * or if the refresh takes more than 30 seconds
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default CompletableFuture<Void> refreshAsync() {
        throw new UnsupportedOperationException("refreshAsync");
    }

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
     * Restart a child on the member that holds it, and reset its failure count. A parked
     * child gets another attempt, a child that is waiting for a restart starts
     * immediately, and a running child is stopped first. If the child has replicas, a
     * parked one is restarted, or otherwise the active one.
     * <p>
     * This method returns immediately. The state and incarnation of the child's
     * {@link Claim} show the progress.
     * @param id the child ID
     * @throws IllegalArgumentException if the child does not exist, is paused, or no
     * member holds it
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    void restart(String id);

    /**
     * Find a child by its ID.
     * <p>
     * After a start has failed with {@link ChildError.TimedOut} or
     * {@link ChildError.NoQuorum}, this method gives the final outcome 10 seconds later,
     * on the member that requested the start. If the child is absent then but starts
     * later, the hub stops it.
     * @param id the child ID
     * @return the child's record, or empty if there is no such child
     */
    Optional<ChildRecord> find(String id);

    /**
     * Return the claim of a child's active replica, which identifies its member and
     * epoch. If several replicas are active, return the one that has been active the
     * longest.
     * @param id the child ID
     * @return the claim, or empty if the child does not exist or currently has no active
     * replica
     */
    default Optional<Claim> activeReplica(String id) {
        return find(id).flatMap(ChildRecord::active);
    }

    /**
     * Return all children. This method copies the whole list, so prefer
     * {@link #children(Scope, String, int)} if there are many children.
     * @return the records, sorted by ID
     */
    default List<ChildRecord> children() {
        return children(Scope.GLOBAL);
    }

    /**
     * Return all children in the given scope.
     * @param scope whether to return the children of all members or only of this member
     * @return the records, sorted by ID
     */
    default List<ChildRecord> children(Scope scope) {
        return children(scope, "", Integer.MAX_VALUE);
    }

    /**
     * Return one page of the children in the given scope.
     * @param scope whether to return the children of all members or only of this member
     * @param after the ID after which the page starts, or an empty string for the first
     * page
     * @param limit the maximum number of children to return
     * @return the records, sorted by ID
     */
    List<ChildRecord> children(Scope scope, String after, int limit);

    /**
     * Return the children that have the given tag. The lookup uses an index.
     * @param tag the tag
     * @return the records, sorted by ID
     */
    List<ChildRecord> withTag(String tag);

    /**
     * Return the children that have the given metadata entry. The lookup uses an index.
     * @param name the metadata key
     * @param value the metadata value
     * @return the records, sorted by ID
     */
    List<ChildRecord> withMetadata(String name, String value);

    /**
     * Send a message to a child without expecting a reply. The guarantees of
     * {@link #ask(String, Object, Class, Duration)} apply, with a timeout of 10 seconds.
     * The caller does not have to wait for the future.
     * @param id the child ID
     * @param message the message
     * @return a future that completes when the child has handled the message, or fails
     * with a {@link ChildCallException}
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default CompletableFuture<Void> tell(String id, Object message) {
        return ask(id, message, Void.class, DEFAULT_CALL_TIMEOUT);
    }

    /**
     * Send a message to a child and return its reply, with a timeout of 10 seconds.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @return a future that completes with the reply, or fails with a
     * {@link ChildCallException}
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #ask(String, Object, Class, Duration)
     */
    default <R> CompletableFuture<R> ask(String id, Object message, Class<R> reply) {
        return ask(id, message, reply, DEFAULT_CALL_TIMEOUT);
    }

    /**
     * Send a message to a child that implements {@link MessageReceiver}, on whichever
     * member it runs, and return its reply.
     * <p>
     * Calls from this member to one child are executed in the order in which they were
     * made, and each at most once. They wait while the child moves, restarts or is taken
     * over. The message and the reply are transferred as JSON. Within one JVM, they are
     * copied in the same way unless they are immutable (strings, numbers, time values,
     * enums, and records of these).
     * <p>
     * {@code processhub.max-message-size} does not apply to values that are passed
     * without being copied.
     * <p>
     * For the limits under {@code processhub.calls}, the size of a call is about that of
     * its arguments as JSON, plus 256 bytes. Queued and outgoing calls are counted
     * separately, the latter until their response arrives. Expired calls are dropped from
     * the queue. A child with no waiting calls always accepts one, so that hanging
     * children cannot make it unreachable.
     * <p>
     * The calling member sheds load if calls of one method keep arriving faster than they
     * complete, nearly all replies take over a quarter of their timeout, and a new call
     * would time out. It then admits about one second's worth of them and fails the
     * others with {@code OVERLOADED}, until a second has passed without a rejection. One
     * busy child does not displace the calls to others.
     * <p>
     * The hub detects a deadlock if the children wait in a synchronous client method, or
     * in {@code join} or {@code get} on the call's future or one derived from it. This
     * includes a child that waits for a call to itself during a call, in its constructor
     * or while it stops. A child can safely call itself if it does not wait, or waits in
     * {@code run} while it is active.
     * <p>
     * With {@code processhub.calls.propagate-authentication}, the child sees the caller's
     * name as the principal, the authorities as strings, and whether the caller is
     * anonymous or remembered. Credentials, details and the principal object are never
     * copied. A denied call fails with {@code CHILD_THREW}, which
     * {@code processhub.calls.problem-details} converts to HTTP 403.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @param timeout the total timeout of the call, including any time spent waiting
     * @return a future that completes with the reply, or fails with a
     * {@link ChildCallException}
     * @throws IllegalArgumentException if the timeout is not positive or exceeds 365 days
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    <R extends @Nullable Object> CompletableFuture<R> ask(String id, Object message, Class<R> reply, Duration timeout);

    /**
     * Send a message to every replica of a child, with a timeout of 10 seconds for each
     * reply.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @return a future for each replica's reply, by member
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #askAll(String, Object, Class, Duration)
     */
    default <R> Map<MemberId, CompletableFuture<R>> askAll(String id, Object message, Class<R> reply) {
        return askAll(id, message, reply, DEFAULT_CALL_TIMEOUT);
    }

    /**
     * Send a message to every replica of a child that implements {@link MessageReceiver},
     * including standbys. Unlike {@link #ask}, this method sends the message once to each
     * replica that this member currently knows of. It does not wait for a replica that is
     * moving or restarting, and it is not ordered with other calls.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @param timeout the timeout for each reply
     * @return a future for each replica's reply, by member, each of which may fail with
     * its own {@link ChildCallException}; empty if the child is not running anywhere
     * @throws IllegalArgumentException if the timeout is not positive or exceeds 365 days
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    <R extends @Nullable Object> Map<MemberId, CompletableFuture<R>> askAll(String id, Object message, Class<R> reply,
            Duration timeout);

    /**
     * Create a proxy that calls a child through an interface that the child's class
     * implements. Each invocation has the guarantees of
     * {@link #ask(String, Object, Class, Duration)}, and a timeout of 10 seconds unless
     * {@link CallTimeout} specifies another.
     * <p>
     * Methods that return a {@link CompletableFuture} return immediately, and methods
     * that return a Reactor type call the child on subscription. All other methods,
     * including {@code void} methods, block until the child has responded and throw
     * {@link ChildCallException} if the call fails.
     * <p>
     * The proxy is cheap to create, thread-safe and reusable.
     * <p>
     * The interface can be generic. A default method that the child does not override
     * runs on the caller's side. The elements of a {@code Flux} arrive together when it
     * completes. Methods that return a {@code Stream} and Kotlin {@code suspend}
     * functions are not supported. If the child throws an exception, the caller receives
     * its type name, message and causes.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @return the proxy
     * @throws IllegalArgumentException if {@code api} is not an interface, or has no
     * method that a child can serve
     */
    <T> T client(Class<T> api, String id);

    /**
     * Create a proxy that calls a child through an interface, with the given timeout.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @param timeout the timeout of each call
     * @return the proxy
     * @throws IllegalArgumentException if {@code api} is not an interface or has no
     * method that a child can serve, or if the timeout is not positive or exceeds 365
     * days
     * @see #client(Class, String)
     */
    <T> T client(Class<T> api, String id, Duration timeout);

    /**
     * Create a proxy that calls a child through an interface, with the given options.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @param options the timeout, idempotency key and exception handling of the calls
     * @return the proxy
     * @throws IllegalArgumentException if {@code api} is not an interface, or has no
     * method that a child can serve
     * @see #client(Class, String)
     */
    default <T> T client(Class<T> api, String id, CallOptions options) {
        throw new UnsupportedOperationException("client");
    }

    /**
     * Create a proxy that calls an entity. The first call activates the entity on one
     * member, with the state that it last had. The proxy behaves like a
     * {@linkplain #client(Class, String) client}, except that it throws the exceptions in
     * a method's {@code throws} clause as their own type.
     * @param <T> the interface type
     * @param api an interface that exactly one {@linkplain HubProcess#idleTimeout()
     * entity type} implements
     * @param id the ID of the entity, unique within its type
     * @return the proxy
     * @throws IllegalArgumentException if no entity type or more than one implements
     * {@code api}, or if the ID is blank or too long
     */
    default <T> T entity(Class<T> api, String id) {
        return entity(api, id, CallOptions.defaults());
    }

    /**
     * Create a proxy that calls an entity, with the given options.
     * @param <T> the interface type
     * @param api an interface that the entity implements
     * @param id the ID of the entity, unique within its type
     * @param options the timeout, idempotency key and entity type of the calls
     * @return the proxy
     * @throws IllegalArgumentException if the entity type is unknown or ambiguous, or if
     * the ID is blank or too long
     * @see #entity(Class, String)
     */
    default <T> T entity(Class<T> api, String id, CallOptions options) {
        throw new UnsupportedOperationException("entity");
    }

    /**
     * Delete the state, alarm and idempotency keys of an entity, in order with its calls.
     * A later call finds a new entity. Deleting an entity that does not exist succeeds.
     * <p>
     * If an entity deletes itself in a call, message, alarm or listener, the future
     * completes at once. The deletion is then the last change that this work commits.
     * @param api an interface that exactly one entity type implements
     * @param id the ID of the entity
     * @return a future that completes when the deletion is confirmed, or fails with a
     * {@link ChildCallException}
     * @throws IllegalArgumentException for the same reasons as
     * {@link #entity(Class, String)}
     */
    default CompletableFuture<Void> deleteEntity(Class<?> api, String id) {
        return deleteEntity(api, id, CallOptions.defaults());
    }

    /**
     * Delete an entity, with the given options.
     * @param api an interface that the entity implements
     * @param id the ID of the entity
     * @param options the timeout and entity type; an idempotency key is ignored
     * @return a future that completes when the deletion is confirmed
     * @throws IllegalArgumentException for the same reasons as
     * {@link #entity(Class, String, CallOptions)}
     * @see #deleteEntity(Class, String)
     */
    default CompletableFuture<Void> deleteEntity(Class<?> api, String id, CallOptions options) {
        throw new UnsupportedOperationException("deleteEntity");
    }

    /**
     * Return access to the stored states of an entity type.
     * @param <S> the type of the state
     * @param api an interface that exactly one entity type of this member implements
     * @param stateType the class of the state
     * @return the stored entities
     */
    default <S> StoredEntities<S> entities(Class<?> api, Class<S> stateType) {
        throw new UnsupportedOperationException("entities");
    }

    /**
     * Return access to the stored states of a named entity type.
     * @param <S> the type of the state
     * @param type the value of the type's {@link HubProcess} annotation
     * @param stateType the class of the state
     * @return the stored entities
     */
    default <S> StoredEntities<S> entities(String type, Class<S> stateType) {
        throw new UnsupportedOperationException("entities");
    }

    /**
     * Watch the stored state of a child, which need not exist yet.
     * @param <S> the type of the state
     * @param id the ID of the child
     * @param stateType the class of the state
     * @param listener receives the states
     * @return the watch, which the caller must close
     */
    default <S> StateWatch watch(String id, Class<S> stateType, StateWatch.Listener<S> listener) {
        throw new UnsupportedOperationException("watch");
    }

    /**
     * Send a message to an entity.
     * @param <T> the type of the interface
     * @param api an interface that the entity implements
     * @param id the ID of the entity
     * @param call invokes one method, for example {@code (wallet) -> wallet.deposit(100)}
     * @return the ID of the message
     * @see #send(HubMessage)
     */
    default <T> String send(Class<T> api, String id, HubMessage.Call<T> call) {
        return send(HubMessage.toEntity(api, id, call));
    }

    /**
     * Store a call that takes effect exactly once. Within a call to a child, the message
     * is committed with that call. Elsewhere it joins the current Spring transaction, or
     * is committed at once if there is none. A rollback sends nothing.
     * @param message the message
     * @return the ID of the message
     * @throws IllegalArgumentException if the receiver's type is unknown or cannot
     * receive the message, or if the arguments are too large or cannot be serialized
     * @throws ProcessHubException if the hub has no store for messages, the receiver's
     * backlog is full, or the message cannot be part of the current transaction
     * @throws RuntimeException if the database is unavailable
     */
    default String send(HubMessage message) {
        throw new UnsupportedOperationException("send");
    }

    /**
     * Cancel an entity's pending {@linkplain HubMessage#named named} message, if it has
     * one. The cancellation is committed like a {@linkplain #send(HubMessage) message}.
     * @param api an interface that the entity implements
     * @param id the ID of the entity
     * @param name the name of the message
     */
    default void cancelMessage(Class<?> api, String id, String name) {
        throw new UnsupportedOperationException("cancelMessage");
    }

    /**
     * Cancel a child's pending {@linkplain HubMessage#named named} message, if it has
     * one.
     * @param id the ID of the child
     * @param name the name of the message
     * @see #cancelMessage(Class, String, String)
     */
    default void cancelMessage(String id, String name) {
        throw new UnsupportedOperationException("cancelMessage");
    }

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
