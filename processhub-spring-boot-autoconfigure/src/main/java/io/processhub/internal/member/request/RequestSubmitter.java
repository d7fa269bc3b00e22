package io.processhub.internal.member.request;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildMoveException;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.ChildStartException;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.metadata.ReservedMetadata;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.execution.transaction.OperationOrder;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.member.view.RequestGate;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.support.context.Requester;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Validates the application's requests and posts them to the hub's loop. Thread-safe.
 */
public final class RequestSubmitter {

    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * The timeout for activating an entity. It is short, so that a lost request can be
     * retried before the call to the entity times out.
     */
    private static final Duration ACTIVATION_TIMEOUT = Duration.ofSeconds(2);

    /** The maximum number of children listed in a log message. */
    private static final int MAX_LISTED = 20;

    private static final Logger log = EscapingLogger.of(RequestSubmitter.class);

    private final String hubId;

    private final RequestGate gate;

    private final ChildTypes types;

    private final HubStores stores;

    private final RegistryView view;

    private final Consumer<CoordinatorInput> loop;

    private final PendingFutures<StartResult> starts;

    private final PendingFutures<StopResult> stops;

    private final PendingFutures<UpdateResult> updates;

    private final PendingFutures<Effect.CompleteMove> moves;

    /**
     * Create an instance without pending requests.
     * @param executor completes the futures, and so runs the callers' callbacks
     */
    public RequestSubmitter(String hubId, RequestGate gate, ChildTypes types, HubStores stores, RegistryView view,
            Executor executor, Consumer<CoordinatorInput> loop) {
        this.hubId = hubId;
        this.gate = gate;
        this.types = types;
        this.stores = stores;
        this.view = view;
        this.loop = loop;
        this.starts = new PendingFutures<>(executor);
        this.stops = new PendingFutures<>(executor);
        this.updates = new PendingFutures<>(executor);
        this.moves = new PendingFutures<>(executor);
    }

    String hubId() {
        return this.hubId;
    }

    public PendingFutures<StartResult> starts() {
        return this.starts;
    }

    public PendingFutures<StopResult> stops() {
        return this.stops;
    }

    public PendingFutures<UpdateResult> updates() {
        return this.updates;
    }

    public PendingFutures<Effect.CompleteMove> moves() {
        return this.moves;
    }

    public void failAll(RuntimeException reason) {
        this.starts.failAll(reason);
        this.stops.failAll(reason);
        this.updates.failAll(reason);
        this.moves.failAll(reason);
    }

    public CompletableFuture<StartResult> start(List<ChildSpec> specs, List<ChildError> errors, StartOptions options) {
        this.gate.requireChanges();
        List<ChildKey> keys = specs.stream().map(ChildSpec::key).toList();
        OperatorCommandRouter.logOperatorRequest(this.hubId, "start " + keys);
        List<ChildError> found = new ArrayList<>(errors);
        List<ChildSpec> encoded = encode(specs, found);
        return new OperationOrder(this.hubId).start(keys, options.afterCommit(), options.timeout(),
                () -> startNow(encoded, found, options));
    }

    private CompletableFuture<StartResult> startNow(List<ChildSpec> encoded, List<ChildError> found,
            StartOptions options) {
        this.gate.requireChanges();
        var call = this.starts.begin();
        this.loop.accept(new CoordinatorInput.Start(call.number(), encoded, found, options.checkExisting(),
                options.timeout(), options.awaitBuilt(), false, isDurable(encoded)));
        CompletableFuture<StartResult> answer = options.logFailures() ? call.future().thenApply(this::logged)
                : call.future();
        return (options.onFailure() == StartOptions.OnFailure.ROLLBACK)
                ? answer.thenCompose((result) -> rollBack(call.number(), result)) : answer;
    }

    /** Start configured children, each independently of the others. */
    public CompletableFuture<StartResult> startListed(List<ChildSpec> specs, boolean unlessStopped) {
        this.gate.requireRequests();
        List<ChildError> found = new ArrayList<>();
        List<ChildSpec> encoded = encode(specs, found);
        return post(this.starts, (number) -> new CoordinatorInput.Start(number, encoded, found, false, TIMEOUT, false,
                unlessStopped, isDurable(encoded)));
    }

    /**
     * Start entities or their ranges. The coordinator rejects the request if there is no
     * quorum.
     */
    public CompletableFuture<StartResult> activate(List<ChildSpec> entities) {
        return post(this.starts, (number) -> new CoordinatorInput.Start(number, entities, List.of(), false,
                ACTIVATION_TIMEOUT, false, false, false));
    }

    /** Post a request under a new number, and return its result. */
    private <T> CompletableFuture<T> post(PendingFutures<T> pending, LongFunction<CoordinatorInput> request) {
        var call = pending.begin();
        this.loop.accept(request.apply(call.number()));
        return call.future();
    }

    private boolean isDurable(List<ChildSpec> specs) {
        return this.stores.durable() != null && specs.stream().anyMatch((spec) -> this.types.isDurable(spec.type()));
    }

    private StartResult logged(StartResult result) {
        if (!result.errors().stream().allMatch(ChildError.AlreadyExists.class::isInstance)) {
            log.warn("Hub {}: {}", this.hubId, new ChildStartException(result).getMessage());
        }
        return result;
    }

    private List<ChildSpec> encode(List<ChildSpec> specs, List<ChildError> errors) {
        List<ChildSpec> encoded = new ArrayList<>(specs.size());
        for (ChildSpec spec : specs) {
            try {
                ChildSpec stored = ReservedMetadata.removeFrom(spec).args(this.types.encode(spec));
                boolean durable = this.types.isDurable(spec.type());
                String args = (stored.args() instanceof Json json) ? json.text() : "";
                String problem = durable ? this.stores.findEncodingProblem(spec.key().value() + args) : null;
                if (problem != null) {
                    errors.add(new ChildError.InvalidArgs(spec.key(),
                            "the ID or an argument is invalid, because " + problem));
                }
                else {
                    encoded.add(DurableRecords.marked(stored, durable));
                }
            }
            catch (ChildTypes.UnknownTypeException ex) {
                errors.add(new ChildError.UnknownType(spec.key(), spec.type(), this.types.names()));
            }
            catch (ChildTypes.InvalidArgsException ex) {
                errors.add(new ChildError.InvalidArgs(spec.key(), String.valueOf(ex.getMessage())));
            }
        }
        return encoded;
    }

    /**
     * If the request failed, stop the children that it started and cancel the starts
     * whose outcome is still unknown.
     */
    private CompletableFuture<StartResult> rollBack(long call, StartResult result) {
        boolean doubtful = result.errors()
            .stream()
            .anyMatch((error) -> error instanceof ChildError.TimedOut || error instanceof ChildError.NoQuorum);
        if (!result.isOk()) {
            this.loop.accept(new CoordinatorInput.RollBackStart(call));
        }
        Set<ChildKey> keys = new LinkedHashSet<>(result.started().keySet());
        // Another caller may have stopped a child and started it again.
        result.started()
            .forEach((key, claims) -> this.view.find(key)
                .filter((row) -> row.startId() != call && row.epoch() > claims.getFirst().epoch())
                .ifPresent((_) -> keys.remove(key)));
        result.errors().stream().map(ChildError::key).filter((key) -> isOf(key, call)).forEach(keys::add);
        if (result.isOk() || keys.isEmpty()) {
            return CompletableFuture.completedFuture(doubtful ? rolledBack(result, List.of()) : result);
        }
        try {
            return stop(List.copyOf(keys), Ending.BY_HUB).thenApply((stopped) -> rolledBack(result, stopped.errors()));
        }
        catch (ProcessHubException ex) {
            return CompletableFuture.completedFuture(rolledBack(result,
                    keys.stream()
                        .<ChildError>map((key) -> new ChildError.Refused(key,
                                "it was started and could not be stopped again: " + ex.getMessage()))
                        .toList()));
        }
    }

    /** Return whether the child exists and was started by this request. */
    private boolean isOf(ChildKey key, long call) {
        return this.view.find(key).filter((row) -> row.startId() == call).isPresent();
    }

    /** Add the errors of the rollback, ignoring children that have already ended. */
    private static StartResult rolledBack(StartResult result, List<ChildError> failures) {
        List<ChildError> errors = new ArrayList<>(result.errors());
        failures.stream().filter((error) -> !(error instanceof ChildError.NotFound)).forEach(errors::add);
        return new StartResult(result.started(), errors, errors.size() == result.errors().size());
    }

    public CompletableFuture<UpdateResult> update(List<ChildSpec> specs, List<ChildError> errors) {
        this.gate.requireChanges();
        List<ChildError> found = new ArrayList<>(errors);
        List<ChildSpec> encoded = specs.stream()
            .flatMap((spec) -> onlyPauses(spec) ? Stream.of(ReservedMetadata.removeFrom(spec))
                    : encode(List.of(spec), found).stream())
            .toList();
        return post(this.updates, (number) -> new CoordinatorInput.Update(number, encoded, found, TIMEOUT));
    }

    /**
     * Return whether a spec pauses a registered child and changes only its metadata. That
     * must work even if this release no longer has the child's type.
     */
    private boolean onlyPauses(ChildSpec spec) {
        return spec.equals(spec.paused(true)) && this.view.find(spec.key())
            .map(ChildRecord::spec)
            .filter((registered) -> DurableRecords.marker(registered).equals(DurableRecords.marker(spec)))
            .filter((registered) -> spec
                .equals(new ChildSpec(registered.key(), registered.type(), registered.args(), registered.tags(),
                        spec.metadata(), registered.restart(), registered.shutdown(), registered.placement())))
            .isPresent();
    }

    public CompletableFuture<UpdateResult> setPaused(List<ChildKey> keys, boolean paused) {
        this.gate.requireChanges();
        if (!keys.isEmpty()) {
            OperatorCommandRouter.logRequest(this.hubId,
                    (paused ? "pause " : "resume ") + keys.subList(0, Math.min(keys.size(), MAX_LISTED))
                            + ((keys.size() > MAX_LISTED) ? " and " + (keys.size() - MAX_LISTED) + " more" : ""));
        }
        return post(this.updates, (number) -> new CoordinatorInput.SetPaused(number, keys, paused, TIMEOUT));
    }

    CompletableFuture<StopResult> stop(List<ChildKey> keys) {
        return stop(keys,
                Requester.current().map(Requester::name).map(Ending::stoppedBy).orElse(Ending.BY_APPLICATION));
    }

    CompletableFuture<StopResult> stop(List<ChildKey> keys, Ending ending) {
        this.gate.requireChanges();
        OperatorCommandRouter.logOperatorRequest(this.hubId, "stop " + keys);
        return stopUnchecked(keys, ending);
    }

    /** Stop children for the hub itself, even while this member is leaving. */
    public CompletableFuture<StopResult> stopUnchecked(List<ChildKey> keys, Ending ending) {
        return post(this.stops, (number) -> new CoordinatorInput.Stop(number, keys, TIMEOUT, ending));
    }

    /** Move a child by moving a record, which is its own or that of its range. */
    CompletableFuture<Void> move(ChildKey key, ChildKey record, MemberId target) {
        return post(this.moves, (number) -> new CoordinatorInput.Move(number, record, target)).thenAccept((result) -> {
            String failure = result.failure();
            if (failure != null) {
                throw new ChildMoveException(key, failure, result.mayStillMove());
            }
        });
    }

    /** Restart all replicas of a child. */
    void restart(ChildKey key) {
        this.gate.requireChanges();
        if (this.view.find(key).filter(ChildRecord::isPaused).isPresent()) {
            throw new IllegalArgumentException(
                    "Child '" + key + "' cannot be restarted because it is paused. Resume it instead.");
        }
        CoordinatorInput.Restart request = this.view.find(key)
            .filter((row) -> !row.claims().isEmpty())
            .map(CoordinatorInput.Restart::all)
            .orElseThrow(() -> new IllegalArgumentException("Child '" + key
                    + "' cannot be restarted because it does not exist or is not assigned to a member yet."));
        OperatorCommandRouter.logRequest(this.hubId, "restart child " + key + " on " + request.holder());
        this.loop.accept(request);
    }

    /** Quarantined children are skipped, because each of them could crash a member. */
    public Set<ChildKey> restartParked(Predicate<ChildSpec> selected) {
        this.gate.requireChanges();
        Set<ChildKey> restarted = new LinkedHashSet<>();
        this.view.forEach((row) -> row.claims().forEach((claim) -> {
            if (claim.state() == Claim.State.FAILED && row.claims().stream().noneMatch(Claim::isQuarantined)
                    && !row.isRemoved() && !row.isPaused() && selected.test(row.spec())) {
                restarted.add(row.key());
                this.loop.accept(new CoordinatorInput.Restart(row.key(), claim.member(), claim.epoch()));
            }
        }));
        OperatorCommandRouter.logRequest(this.hubId, "restart " + restarted.size() + " parked children");
        return restarted;
    }

    public void pauseMoves(boolean on) {
        this.gate.requireRequests();
        OperatorCommandRouter.logRequest(this.hubId, on ? "pause moves" : "resume moves");
        this.loop.accept(new CoordinatorInput.PauseMoves(on));
    }

    public void rebalance() {
        this.gate.requireRequests();
        OperatorCommandRouter.logRequest(this.hubId, "rebalance");
        this.loop.accept(new CoordinatorInput.Rebalance());
    }

    public void refresh() {
        this.gate.requireChanges();
        this.loop.accept(new CoordinatorInput.Refresh());
    }

    public void resetClusterSize(int members) {
        this.gate.requireOpen();
        OperatorCommandRouter.logRequest(this.hubId, "reset the cluster size to " + members);
        this.loop.accept(new CoordinatorInput.ResetClusterSize(members));
    }

}
