package io.processhub.internal.member.request;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.processhub.ChildCallException;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildMoveException;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.StopResult;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.execution.entity.Reactivation;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.feature.range.EntityDirectory;
import io.processhub.internal.feature.range.LocalRanges;
import io.processhub.internal.member.view.ChildLocator;
import io.processhub.internal.support.thread.Threads;

/**
 * Activates entities, and applies the requests for a child to an entity. Thread-safe.
 */
public final class EntityRequests {

    private static final Executor THREADS = Threads.virtual("processhub-answer")::start;

    private final ChildLocator locator;

    private final RequestSubmitter requests;

    private final LocalRanges ranges;

    private final EntityDirectory directory;

    private final Reactivation reactivation;

    private final EntityStarts starts;

    public EntityRequests(ChildLocator locator, RequestSubmitter requests, LocalRanges ranges,
            EntityDirectory directory, Reactivation reactivation, EntityStarts starts) {
        this.locator = locator;
        this.requests = requests;
        this.ranges = ranges;
        this.directory = directory;
        this.reactivation = reactivation;
        this.starts = starts;
    }

    public ChildLocator locator() {
        return this.locator;
    }

    public LocalRanges ranges() {
        return this.ranges;
    }

    public EntityDirectory directory() {
        return this.directory;
    }

    /**
     * Activate an entity for a call that has arrived here, unless another member is known
     * to hold it.
     */
    public CompletionStage<?> activateHere(ChildKey entity, boolean called) {
        CompletionStage<?> local = this.ranges.activate(entity, called);
        if (local != null) {
            return local;
        }
        // A leaving member returns the calls at once, because it may be gone before the
        // start ends.
        ChildRecord row = this.locator.recordOf(entity);
        return ((row == null || row.isRemoved()) && this.locator.gate().isOpen())
                ? this.starts.start(entity)
                    .thenCompose((_) -> Objects.<CompletionStage<?>>requireNonNullElseGet(
                            this.ranges.activate(entity, called), CompletableFuture::allOf))
                : CompletableFuture.allOf();
    }

    /**
     * Send one request to each member concerned. Each result is empty if the entity is
     * not active, and fails if its member does not respond.
     */
    Map<ChildKey, CompletableFuture<Optional<ChildRecord>>> manage(EntityMessage.Action action,
            Collection<ChildKey> entities, Duration timeout) {
        Map<ChildKey, CompletableFuture<Optional<ChildRecord>>> results = new LinkedHashMap<>();
        entities.stream().collect(Collectors.groupingBy(this.locator::rangeHolder)).forEach((member, all) -> {
            for (List<ChildKey> keys : Outbox.chunks(all)) {
                CompletableFuture<Map<ChildKey, ChildRecord>> found = this.directory
                    .manage(member, action, keys, timeout)
                    .thenApply((records) -> records.stream()
                        .collect(Collectors.toMap(ChildRecord::key, (row) -> row, (one, _) -> one)));
                keys.forEach(
                        (key) -> results.put(key, found.thenApply((records) -> Optional.ofNullable(records.get(key)))));
            }
        });
        return results;
    }

    /** Look up an entity. It counts as inactive if its member does not respond. */
    Optional<ChildRecord> find(ChildKey entity) {
        return Objects
            .requireNonNull(
                    manage(EntityMessage.Action.FIND, List.of(entity), EntityDirectory.LOOKUP_TIMEOUT).get(entity))
            .exceptionally((_) -> Optional.empty())
            .join();
    }

    public Optional<EntityMessage.Arrival> findArrival(ChildKey key) {
        return EntityKeys.isEntity(key) ? this.directory.findArrival(this.locator.rangeHolder(key), key)
                : Optional.empty();
    }

    /** Send a request whose result decides a change, and so must not be guessed. */
    private CompletableFuture<Optional<ChildRecord>> manage(EntityMessage.Action action, ChildKey entity) {
        return Objects.requireNonNull(manage(action, List.of(entity), EntityDirectory.CHANGE_TIMEOUT).get(entity));
    }

    public CompletableFuture<StopResult> stop(List<ChildKey> keys) {
        Set<ChildKey> entities = keys.stream().filter(EntityKeys::isEntity).collect(Collectors.toSet());
        if (entities.isEmpty()) {
            return this.requests.stop(keys);
        }
        this.locator.gate().requireChanges();
        OperatorCommandRouter.logOperatorRequest(this.requests.hubId(), "stop " + entities);
        List<ChildKey> children = keys.stream().filter((key) -> !entities.contains(key)).toList();
        CompletableFuture<StopResult> others = children.isEmpty()
                ? CompletableFuture.completedFuture(new StopResult(Map.of(), List.of())) : this.requests.stop(children);
        Map<ChildKey, CompletableFuture<Optional<ChildRecord>>> results = manage(EntityMessage.Action.STOP, entities,
                EntityDirectory.CHANGE_TIMEOUT);
        return others.thenApplyAsync((result) -> {
            Map<ChildKey, List<MemberId>> stopped = new LinkedHashMap<>(result.stopped());
            List<ChildError> errors = new ArrayList<>(result.errors());
            results.forEach((key, ended) -> {
                try {
                    ended.join()
                        .ifPresentOrElse((row) -> stopped.put(key, List.of(row.claims().getFirst().member())),
                                () -> errors.add(new ChildError.NotFound(key)));
                }
                catch (CompletionException ex) {
                    errors.add(new ChildError.TimedOut(key, this.locator.rangeHolder(key).value()));
                }
            });
            return new StopResult(stopped, errors);
        }, THREADS);
    }

    /** Restart a child. For an entity of a parked range, restart that range. */
    public void restart(ChildKey key) {
        ChildRecord range = EntityKeys.isEntity(key) ? this.locator.recordOf(key) : null;
        if (range != null && range.active().filter((claim) -> claim.state() == Claim.State.FAILED).isPresent()) {
            this.requests.restart(range.key());
            return;
        }
        this.locator.gate().requireChanges();
        Optional<ChildRecord> entity = EntityKeys.isEntity(key) ? restartInRange(key) : Optional.empty();
        entity.ifPresentOrElse(
                (row) -> OperatorCommandRouter.logRequest(this.requests.hubId(),
                        "restart child " + key + " on " + row.claims().getFirst().member()),
                () -> this.requests.restart(key));
    }

    private Optional<ChildRecord> restartInRange(ChildKey entity) {
        try {
            return manage(EntityMessage.Action.RESTART, entity).join();
        }
        catch (CompletionException ex) {
            throw new ChildCallException(entity, ChildCallException.Reason.TIMED_OUT,
                    "Member " + this.locator.rangeHolder(entity) + " did not confirm the restart of entity '" + entity
                            + "' within " + EntityDirectory.CHANGE_TIMEOUT.toSeconds()
                            + " s. It may still take effect.",
                    null, false, false);
        }
    }

    /**
     * Move a child. An active entity moves together with its range, and stays active
     * unless it has been deleted meanwhile.
     */
    public CompletableFuture<Void> move(ChildKey key, MemberId target) {
        this.locator.gate().requireRequests();
        OperatorCommandRouter.logRequest(this.requests.hubId(), "move child " + key + " to " + target);
        if (!EntityKeys.isEntity(key)) {
            return this.requests.move(key, key, target);
        }
        MemberId from = this.locator.rangeHolder(key);
        return manage(EntityMessage.Action.FIND, key).exceptionally((_) -> {
            throw new ChildMoveException(key, "its member " + from + " does not respond");
        })
            .thenCompose((entity) -> this.requests.move(key, entity.isPresent() ? EntityRanges.of(key) : key, target))
            .thenRun(() -> this.ranges.publishMove(key, from, target))
            .thenCompose((_) -> CompletableFuture.supplyAsync(() -> this.ranges.hasEnded(key), THREADS)
                .orTimeout(ChildClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                // The range's new holder activates the entities on its list anyway.
                .exceptionally((_) -> true))
            .thenCompose((ended) -> ended ? CompletableFuture.allOf() : this.reactivation.activateNow(key));
    }

}
