package io.processhub;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Operations that start, update, pause, stop and find the children of a hub.
 * <pre class="code">
 * hub.start(ChildSpec.of("EUR/USD", PriceFeed.class, args)).join().orThrow();
 * hub.stop("EUR/USD").join().orThrow();
 * </pre>
 * <p>
 * A result lists the failures of individual children as {@link ChildError errors}. Every
 * method that changes children, refreshes sources or reports an ending throws
 * {@link HubNotRunningException} if the hub is not running on this member, and
 * {@link NoQuorumException} if this member has no quorum.
 * <p>
 * The exact rules are in {@code docs/reference/children.md}.
 *
 * @see ProcessHubOperations
 */
public interface HubChildOperations {

    /**
     * Start a child with the default options.
     * @see #startAll(Collection, StartOptions)
     */
    default CompletableFuture<StartResult> start(ChildSpec spec) {
        return startAll(List.of(spec), StartOptions.defaults());
    }

    /**
     * Start a child unless its ID exists. This method is safe to repeat, and an existing
     * child keeps its spec.
     * @return a future that reports whether this request started the child, and fails
     * with a {@link ChildStartException} if the start fails for another reason
     */
    default CompletableFuture<Boolean> startIfAbsent(ChildSpec spec) {
        return start(spec)
            .thenApply((result) -> result.errors().stream().noneMatch(ChildError.AlreadyExists.class::isInstance)
                    && result.orThrow().isOk());
    }

    /**
     * Start children with the default options.
     * @see #startAll(Collection, StartOptions)
     */
    default CompletableFuture<StartResult> startAll(Collection<ChildSpec> specs) {
        return startAll(specs, StartOptions.defaults());
    }

    /**
     * Start children on the members that the distribution strategy selects. The hub then
     * restarts, moves and takes over each child until it is stopped.
     * <p>
     * After {@link ChildError.TimedOut} or {@link ChildError.NoQuorum}, a start can still
     * take effect. To prevent that, stop the child through the same member.
     * @return a future that completes when the started children can be found on this
     * member
     * @throws IllegalArgumentException if {@code specs} is empty
     */
    CompletableFuture<StartResult> startAll(Collection<ChildSpec> specs, StartOptions options);

    /**
     * Update the spec of an existing child.
     * @see #updateAll
     */
    default CompletableFuture<UpdateResult> update(ChildSpec spec) {
        return updateAll(List.of(spec));
    }

    /**
     * Replace the specs of existing children, which keep their state. A child restarts if
     * its arguments have changed, and moves if its new placement excludes its member. The
     * type cannot change.
     * @return a future that completes when the specs are in the registry, possibly before
     * the resulting restarts and moves
     * @throws IllegalArgumentException if {@code specs} is empty
     */
    CompletableFuture<UpdateResult> updateAll(Collection<ChildSpec> specs);

    /**
     * Stop a child, on whichever member it runs.
     * @see #stopAll
     */
    default CompletableFuture<StopResult> stop(String id) {
        return stopAll(List.of(id));
    }

    /**
     * Stop a child if it exists. This method is safe to repeat.
     * @return a future that reports whether the child existed, and fails with a
     * {@link ChildStopException} if it could not be stopped
     */
    default CompletableFuture<Boolean> stopIfPresent(String id) {
        return stop(id).thenApply((result) -> result.errors().stream().noneMatch(ChildError.NotFound.class::isInstance)
                && result.orThrow().isOk());
    }

    /**
     * Stop children, on whichever members they run, and delete their states. In a writing
     * Spring transaction, the stop begins after the commit, and a rollback cancels the
     * future.
     * @return a future that completes when the children have ended, or at the latest 10
     * seconds after the longest of their grace periods
     * @throws IllegalArgumentException if {@code ids} is empty, or an ID is blank or too
     * long
     */
    CompletableFuture<StopResult> stopAll(Collection<String> ids);

    /**
     * Pause a child.
     * @see #pauseAll
     */
    default CompletableFuture<UpdateResult> pause(String id) {
        return pauseAll(List.of(id));
    }

    /**
     * Pause children until they are resumed. A paused child keeps its state and runs on
     * no member, and calls to it fail with a {@link ChildPausedException}. Pausing a
     * paused child succeeds. Entities cannot be paused.
     * @return a future that completes when the children have ended, or at the latest 10
     * seconds after the longest of their grace periods
     */
    CompletableFuture<UpdateResult> pauseAll(Collection<String> ids);

    /**
     * Pause the children that currently have the given tag.
     * @see #pauseAll
     */
    CompletableFuture<UpdateResult> pauseByTag(String tag);

    /**
     * Pause the current children of the given {@linkplain HubProcess#value() type}.
     * @see #pauseAll
     */
    CompletableFuture<UpdateResult> pauseByType(String type);

    /**
     * Resume a paused child.
     * @see #resumeAll
     */
    default CompletableFuture<UpdateResult> resume(String id) {
        return resumeAll(List.of(id));
    }

    /**
     * Resume paused children with the state that they last saved. Resuming a child that
     * is not paused succeeds. A child whose {@linkplain ChildSpec#paused spec declares a
     * pause} stays paused, and is reported as {@link ChildError.Refused}.
     * @return a future that completes when the registry shows the children as resumed,
     * possibly before they have started
     */
    CompletableFuture<UpdateResult> resumeAll(Collection<String> ids);

    /**
     * Resume the children that have the given tag.
     * @see #resumeAll
     */
    CompletableFuture<UpdateResult> resumeByTag(String tag);

    /**
     * Resume the children of the given {@linkplain HubProcess#value() type}.
     * @see #resumeAll
     */
    CompletableFuture<UpdateResult> resumeByType(String type);

    /**
     * Look up whether a child completed, failed or was stopped, when, and on which
     * member. The ending is available for at least ten minutes, unless the ID is started
     * again.
     * @return a future for the ending, which is empty if the child has not ended, is
     * unknown or is an entity. It fails with a {@link ProcessHubException} if the
     * registry cannot be read.
     */
    CompletableFuture<Optional<ChildEnding>> ended(String id);

    /**
     * Request a poll of every {@link ChildSource}, and return immediately.
     * @see #refreshAsync()
     */
    void refresh();

    /**
     * Poll every {@link ChildSource} now. Commit your changes first, because the sources
     * are polled on other threads.
     * @return a future that completes when the results have been applied, and fails with
     * a {@link ProcessHubException} if a source throws or the refresh takes more than 30
     * seconds
     */
    CompletableFuture<Void> refreshAsync();

    /**
     * Restart all replicas of a child, even if it is parked, and reset its failure count.
     * This method does not wait for the restart. For an entity, it waits until that
     * entity's member has accepted the request.
     * @throws IllegalArgumentException if the child does not exist, is paused, or has no
     * member
     * @throws ChildCallException if an entity's member does not respond in time; the
     * restart may still take effect
     */
    void restart(String id);

    /**
     * Find a child by its ID.
     * @return the child's record, or empty if there is no such child
     */
    Optional<ChildRecord> find(String id);

    /**
     * Return the claim of a child's active replica, which identifies its member and
     * epoch.
     * @return the oldest active claim, or empty if there is none
     */
    default Optional<Claim> activeReplica(String id) {
        return find(id).flatMap(ChildRecord::active);
    }

    /**
     * Return all children, sorted by ID. If there are many, prefer
     * {@link #children(Scope, String, int)}.
     */
    default List<ChildRecord> children() {
        return children(Scope.GLOBAL);
    }

    /** Return all children in the given scope, sorted by ID. */
    default List<ChildRecord> children(Scope scope) {
        return children(scope, "", Integer.MAX_VALUE);
    }

    /**
     * Return one page of the children in the given scope, sorted by ID.
     * @param scope whether to include the children of other members
     * @param after the ID after which the page starts, or an empty string for the first
     * page
     * @param limit the maximum number of children to return
     */
    List<ChildRecord> children(Scope scope, String after, int limit);

    /** Return the children that have the given tag, sorted by ID. */
    List<ChildRecord> withTag(String tag);

    /** Return the children that have the given metadata entry, sorted by ID. */
    List<ChildRecord> withMetadata(String name, String value);

    /**
     * Return the children that have the given metadata key, sorted by ID. This lookup
     * scans all children.
     */
    default List<ChildRecord> withMetadata(String name) {
        return children().stream().filter((child) -> child.spec().metadata().containsKey(name)).toList();
    }

}
