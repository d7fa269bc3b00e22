package io.processhub;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Operations that start, update, pause, stop and find the children of a hub. See
 * {@link ProcessHubOperations} for the rules that apply to all operations.
 */
public interface HubChildOperations {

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
     * Start a child unless its ID exists. Use this method in code that may be repeated,
     * such as the receiver of a message. An existing child keeps its spec.
     * @param spec the child to start
     * @return a future that reports whether this request started the child, and fails
     * with a {@link ChildStartException} if the start fails for another reason
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default CompletableFuture<Boolean> startIfAbsent(ChildSpec spec) {
        return start(spec)
            .thenApply((result) -> result.errors().stream().noneMatch(ChildError.AlreadyExists.class::isInstance)
                    && result.orThrow().isOk());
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
     * <p>
     * If a member dies during a start or stop, the request is forwarded to the next
     * owner. If the registry map does not respond, a start is retried during the first
     * half of its timeout. A start directly after a crash can still time out, because a
     * member that has not noticed the crash forwards it to the dead member.
     * <p>
     * To cancel a start whose outcome is unknown, stop the child through the same member,
     * or use {@link StartOptions.OnFailure#ROLLBACK}. As long as that member runs, it
     * then stops the child if it appears within ten minutes of the failure. Only a new
     * start through that member revokes this.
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
    CompletableFuture<UpdateResult> updateAll(Collection<ChildSpec> specs);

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
     * Stop a child if it exists. Use this method in code that may be repeated, such as
     * the receiver of a message.
     * @param id the child ID
     * @return a future that reports whether the child existed, and fails with a
     * {@link ChildStopException} if it could not be stopped
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    default CompletableFuture<Boolean> stopIfPresent(String id) {
        return stop(id).thenApply((result) -> result.errors().stream().noneMatch(ChildError.NotFound.class::isInstance)
                && result.orThrow().isOk());
    }

    /**
     * Stop children, on whichever members they run. A stop takes precedence over a
     * restart or move that is in progress.
     * <p>
     * In a writing Spring transaction, the stop begins after the commit, and a rollback
     * cancels the future. The future fails if the outcome of the commit is unknown. It
     * also fails if the transaction is still open after the timeout, but the stop then
     * still follows the commit. A reactive transaction rejects the stop.
     * <p>
     * Within the transaction, a later call, message or immediate start for that child
     * throws an {@link IllegalStateException}. After the commit, the caller's operations
     * on that child wait for the stop.
     * <p>
     * A stop does not wait for messages. Those that remain are retried and then given up,
     * like any message to a child that does not exist.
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
    CompletableFuture<UpdateResult> pauseAll(Collection<String> ids);

    /**
     * Pause the children that currently have the given tag. Children that get the tag
     * later are not affected.
     * @param tag the tag
     * @return a future for the result, which lists no children if none has the tag
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #pauseAll
     */
    CompletableFuture<UpdateResult> pauseByTag(String tag);

    /**
     * Pause the current children of the given type. Children that start later are not
     * affected.
     * @param type the child type, as declared by {@link HubProcess#value()}
     * @return a future for the result, which lists no children if none has the type
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #pauseAll
     */
    CompletableFuture<UpdateResult> pauseByType(String type);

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
     * A child whose {@linkplain ChildSpec#paused spec declares a pause} stays paused, and
     * is reported as {@link ChildError.Refused}, although its requested pause ends. A
     * paused child that was parked is restarted. Other members can still reject calls for
     * a few milliseconds.
     * @param ids the child IDs
     * @return a future that completes when the registry shows the children as resumed,
     * possibly before they have started; calls from this member then wait for the start
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    CompletableFuture<UpdateResult> resumeAll(Collection<String> ids);

    /**
     * Resume the children that have the given tag.
     * @param tag the tag
     * @return a future for the result, which lists no children if none has the tag
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #resumeAll
     */
    CompletableFuture<UpdateResult> resumeByTag(String tag);

    /**
     * Resume the children of the given type.
     * @param type the child type, as declared by {@link HubProcess#value()}
     * @return a future for the result, which lists no children if none has the type
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #resumeAll
     */
    CompletableFuture<UpdateResult> resumeByType(String type);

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
    CompletableFuture<Optional<ChildEnding>> ended(String id);

    /**
     * Request that the polling member poll every {@link ChildSource} soon, for example
     * after a row was inserted into a table. This method returns immediately. Use
     * {@link #refreshAsync()} to wait for the result.
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    void refresh();

    /**
     * Poll every {@link ChildSource} now, and return a future that completes when the
     * results have been applied. Children that the sources have added can then be found
     * and called from this member. The removal of many children may still await
     * confirmation. Commit your changes first: the sources are polled on other threads.
     * <p>
     * If this member has no quorum, a timeout is reported as {@link NoQuorumException}.
     * <p>
     * A child with an unknown type or invalid arguments does not fail the future, and is
     * only logged.
     * @return a future that fails with a {@link ProcessHubException} if a source throws,
     * or if the refresh takes more than 30 seconds
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    CompletableFuture<Void> refreshAsync();

    /**
     * Restart a child on the member that holds it, and reset its failure count. A parked
     * child gets another attempt, a child that is waiting for a restart starts
     * immediately, and a running child is stopped first. All replicas restart. Under a
     * start limit, each runs until the limit permits its restart.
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
     * {@link ChildError.NoQuorum}, the child can still appear later, such as when a
     * partition or a database outage ends. To prevent that, stop it through the member
     * that requested the start.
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
     * Return the children that have the given metadata key, with any value. The lookup
     * scans all children.
     * @param name the metadata key
     * @return the records, sorted by ID
     */
    default List<ChildRecord> withMetadata(String name) {
        return children().stream().filter((child) -> child.spec().metadata().containsKey(name)).toList();
    }

}
