package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.ChildEnding;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Quorum;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.internal.Hub;
import io.processhub.internal.Ownership;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.membership.StartingMembers;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.core.protocol.Message.Operate.Operation;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.execution.call.CallerContext;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.execution.event.HubListener;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.mailbox.GuardedObserver;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.query.StateReader;
import io.processhub.internal.execution.query.Watches;
import io.processhub.internal.execution.transaction.OperationOrder;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.feature.erasure.ErasureScope;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.source.ChildSources;
import io.processhub.internal.member.request.EntityRequests;
import io.processhub.internal.member.request.OperatorCommandRouter;
import io.processhub.internal.member.request.RequestSubmitter;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import io.processhub.internal.member.routing.ChildLookups;
import io.processhub.internal.member.setup.ChildEnvironment;
import io.processhub.internal.member.setup.ClusterAccess;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.setup.MemberDescription;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.support.context.Requester;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Hub} on this member. It can be stopped and restarted, and passes each
 * request to the current one of its {@link HubRuns}. Its {@link HubInspector} has the
 * queries for monitoring. Thread-safe.
 */
public final class LocalHub implements Hub {

    private static final Executor THREADS = (task) -> Threads.virtual("processhub-switch").start(task);

    private final String hubId;

    private final Cluster cluster;

    private final HubRuns runs;

    private final HubInspector inspector;

    private final ChildTypes types;

    private final HubStores states;

    private final Calls calls;

    private final StateReader reader;

    private final int maxStateSize;

    private final Watches watches;

    private final SourceRefreshes refreshes;

    private volatile @Nullable HubLifecycle lifecycle;

    /**
     * Create a hub that has not started.
     * @param listener receives the hub's events
     */
    public LocalHub(HubSettings settings, MemberDescription member, ClusterAccess access, ChildEnvironment children,
            HubListener listener) {
        this.hubId = settings.hubId();
        this.calls = new CallProxies(this, children.types());
        this.cluster = access.cluster();
        this.types = children.types();
        this.states = children.states().store();
        this.maxStateSize = children.states().maxStateSize();
        this.reader = new StateReader(children.states(), this.types, () -> run().awaitTrustedDatabase());
        this.watches = new Watches(this.reader, (key) -> run().view().records().find(key),
                (key) -> childLookups().confirm(key), this::canRead,
                (key) -> run().childAccess().notifications().interestChanged(key));
        this.refreshes = new SourceRefreshes(this, this.cluster, this::sources);
        ChildObserver observer = new GuardedObserver(new CallerContext(new GuardedObserver(children.observer()),
                children.execution().propagateAuthentication()));
        HubSetup setup = new HubSetup(settings, this.cluster, access.map(), children.states(), this.types,
                access.guard(), access.arbiter(), listener, observer, children.execution(), this.watches,
                settings.partitionTolerance().arbiterOutage().isPresent());
        this.runs = new HubRuns(setup, member, this.refreshes,
                () -> Optional.ofNullable(this.lifecycle).ifPresent(HubLifecycle::breakLiveness));
        this.inspector = new HubInspector(this.runs, this.cluster, this.states);
    }

    /** Without a quorum, this member's part of the maps may lack a state that exists. */
    private boolean canRead(ChildKey key) {
        HubRun current = run();
        HubView view = current.view();
        return view.hasRegistry() && !current.doubtsDatabase()
                && (view.quorum().held() || view.hasEnded() || !current.gate().isListening() || EntityKeys.isEntity(key)
                        && isEntityType(EntityKeys.type(key)) && this.states.isDurable(EntityKeys.type(key)));
    }

    /**
     * Start listening to the cluster, and wait briefly for the other members and the
     * registry.
     * @throws IllegalStateException if a hub with the same ID is already listening, the
     * cluster is permanently lost, or children from before the hub's last stop are still
     * running
     */
    public void start() throws InterruptedException {
        start(false);
    }

    /**
     * Start the hub as {@link #start()} does.
     * @param waits whether to cordon this member until the application is ready or starts
     * a child
     */
    void start(boolean waits) throws InterruptedException {
        this.runs.start(waits);
    }

    /**
     * Return the {@link HubRun} of the hub's most recent start, even if it has stopped.
     */
    HubRun run() {
        return this.runs.current();
    }

    /** Return the queries for monitoring and for the Actuator endpoint. */
    public HubInspector inspector() {
        return this.inspector;
    }

    /**
     * Hand over the children, leave the hub and stop the remaining children. Returns when
     * all have stopped, at most a few seconds after the timeout.
     */
    public void stop(Duration timeout) throws InterruptedException {
        run().stop(timeout);
    }

    String id() {
        return this.hubId;
    }

    OperationOrder order() {
        return new OperationOrder(this.hubId);
    }

    /** Set the lifecycle that starts and stops this hub and its sources. */
    void setLifecycle(HubLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    @Override
    public CompletableFuture<Void> startHub() {
        return CompletableFuture.runAsync(() -> requireLifecycle().start(), THREADS);
    }

    @Override
    public CompletableFuture<Void> stopHub() {
        return guard(CompletableFuture.runAsync(this::stopManually, THREADS), (_) -> true, "stopHub()");
    }

    private void stopManually() {
        HubLifecycle leading = requireLifecycle();
        boolean wasRunning = leading.isRunning();
        leading.stop();
        HubRun stopped = run();
        this.watches.pollWhile(() -> wasRunning && run() == stopped && !leading.isPaused());
    }

    private HubLifecycle requireLifecycle() {
        HubLifecycle leading = this.lifecycle;
        if (leading == null) {
            throw new IllegalStateException("Hub '" + this.hubId + "' has no lifecycle yet");
        }
        return leading;
    }

    /**
     * Start children. If the application is still starting, this member also begins to
     * accept children now, rather than when the application is ready.
     */
    @Override
    public CompletableFuture<StartResult> start(List<ChildSpec> specs, List<ChildError> errors, StartOptions options) {
        HubRun present = run();
        // Check first, so that a rejected start does not make this member accept
        // children.
        present.gate().requireChanges();
        present.participation().takeChildren();
        return present.requests().start(specs, errors, options);
    }

    @Override
    public CompletableFuture<UpdateResult> update(List<ChildSpec> specs, List<ChildError> errors) {
        return run().requests().update(specs, errors);
    }

    @Override
    public CompletableFuture<StopResult> stop(List<ChildKey> keys) {
        EntityRequests requests = run().childRuntime().entityRequests();
        requests.locator().gate().requireChanges();
        CompletableFuture<StopResult> result = order().stop(keys, RequestSubmitter.TIMEOUT, () -> requests.stop(keys));
        return guard(result, keys::contains, "stop()");
    }

    @Override
    public CompletableFuture<UpdateResult> setPaused(List<ChildKey> keys, boolean paused) {
        CompletableFuture<UpdateResult> result = run().requests().setPaused(keys, paused);
        return paused ? guard(result, keys::contains, "pause()") : result;
    }

    @Override
    public CompletableFuture<Optional<ChildEnding>> ended(ChildKey key) {
        return run().member().locator().ended(key);
    }

    /** Return whether a child type of this member is an entity type. */
    public boolean isEntityType(String type) {
        return this.types.names().contains(type) && this.types.idleTimeout(type) != null;
    }

    @Override
    public CompletableFuture<Void> move(ChildKey key, MemberId target) {
        return guard(run().childRuntime().entityRequests().move(key, target),
                (moved) -> (moved.equals(key) || EntityKeys.isEntity(key) && EntityKeys.isEntity(moved)
                        && EntityRanges.of(moved).equals(EntityRanges.of(key))) && !target.equals(localMember().id()),
                "move()");
    }

    @Override
    public CompletableFuture<Void> drain() {
        OperatorCommandRouter.logRequest(this.hubId, "drain " + localMember().id());
        return guard(run().requireWorkerMember().drain(), (_) -> true, "drain()");
    }

    private <T extends @Nullable Object> CompletableFuture<T> guard(CompletableFuture<T> result,
            Predicate<ChildKey> ending, String operation) {
        return ChildIdentity.guard(result, monitor(), ending, operation);
    }

    @Override
    public void cordon(boolean on) {
        cordon(localMember().id(), on);
    }

    @Override
    public void changeWeight(double weight) {
        changeWeight(localMember().id(), weight);
    }

    /** Run an endpoint action, attributing it to the named operator in the log. */
    public <T> T runAsOperator(String name, Supplier<T> action) {
        return new Requester("operator " + name, name).run(action);
    }

    /** Log an operator's request. */
    public void logRequest(String action) {
        OperatorCommandRouter.logRequest(this.hubId, action);
    }

    /** Cordon or uncordon any member. */
    public void cordon(MemberId member, boolean on) {
        run().requireWorkerMember().operatorCommands().execute(member, on ? Operation.CORDON : Operation.UNCORDON, 1);
    }

    /** Change the weight of any member. */
    public void changeWeight(MemberId member, double weight) {
        run().requireWorkerMember().operatorCommands().execute(member, Operation.WEIGHT, weight);
    }

    /** Request that a member hands over all its children and leaves the hub. */
    public void drain(MemberId member) {
        run().requireWorkerMember().operatorCommands().execute(member, Operation.DRAIN, 1);
    }

    @Override
    public void pauseMoves(boolean on) {
        run().requests().pauseMoves(on);
    }

    @Override
    public boolean areMovesPaused() {
        return run().view().settings().areMovesPaused();
    }

    @Override
    public void rebalance() {
        run().requests().rebalance();
    }

    @Override
    public void refresh() {
        if (run().view() instanceof WorkerView workers) {
            workers.refreshSources();
        }
        else {
            run().requests().refresh();
        }
    }

    @Override
    public CompletableFuture<Void> refreshAsync() {
        run().gate().requireChanges();
        return this.refreshes.refresh(() -> requireLifecycle().takeChildrenIfStarting());
    }

    private @Nullable ChildSources sources() {
        HubLifecycle leading = this.lifecycle;
        return (leading != null) ? leading.sources() : null;
    }

    @Override
    public void restart(ChildKey key) {
        run().childRuntime().entityRequests().restart(key);
    }

    @Override
    public void resetClusterSize(int members) {
        run().requests().resetClusterSize(members);
    }

    @Override
    public Calls calls() {
        return this.calls;
    }

    @Override
    public StatusOverlayRegistry registry() {
        return run().childRuntime().registry();
    }

    @Override
    public Hub.Registry lookups() {
        return childLookups();
    }

    private ChildLookups childLookups() {
        HubRun current = run();
        return new ChildLookups(this.hubId, current.member(), current.childRuntime().registry());
    }

    @Override
    public Ownership ownership() {
        return run().view().ownership();
    }

    /** Return the children that have a thread here, regardless of the registry. */
    public Set<ChildKey> alive() {
        return run().childRuntime().threads().alive();
    }

    /**
     * Return the monitor that watches the method calls and callbacks of this member's
     * children.
     */
    public ExecutionMonitor monitor() {
        return run().childRuntime().threads().monitor();
    }

    public StateReader states() {
        return this.reader;
    }

    /** Return the maximum number of bytes of a child's state. */
    public int maxStateSize() {
        return this.maxStateSize;
    }

    public Watches watches() {
        return this.watches;
    }

    /** Replace the state of an entity, whether it is active, passivated or unreadable. */
    public CompletableFuture<EntityMaintenance.Result> replaceState(ChildKey entity,
            EntityMaintenance.Replacement replacement) {
        return EntityMaintenance.request(run().calls(), entity, replacement);
    }

    CompletableFuture<ErasureResult> erase(ErasureSelector selector) {
        Erasures erasures = run().erasures();
        erasures.requireNotSelected(selector);
        ErasureScope scope = new ErasureScope(selector);
        Predicate<ChildKey> erased = (key) -> scope.hasEntity(key.value());
        return guard(order().erase(selector, scope.single(),
                (key, message) -> (message != null) ? scope.concerns(message) : erased.test(key),
                () -> erasures.erase(selector)), erased, "erase()");
    }

    /** Count what an erasure would remove. */
    public CompletableFuture<ErasureResult> previewErasure(ErasureSelector selector) {
        return run().erasures().start(selector, ErasureMessage.Step.PREVIEW);
    }

    public MessageDelivery messages() {
        return run().childRuntime().delivery();
    }

    /**
     * Make this member prove itself before it receives children. Call it before the
     * start.
     */
    public void requireProof() {
        this.runs.requireProof();
    }

    /** Restart the parked replicas of some children, and return those children. */
    public Set<ChildKey> restartParked(Predicate<ChildSpec> selected) {
        return run().requests().restartParked(selected);
    }

    @Override
    public List<Member> members() {
        return run().view().members().stream().map(StartingMembers::unmarked).toList();
    }

    @Override
    public Member localMember() {
        return StartingMembers.unmarked(run().member().localMember());
    }

    @Override
    public boolean isAlive() {
        return run().gate().isOpen();
    }

    @Override
    public Optional<String> endedBecause() {
        return run().gate().endedBecause();
    }

    @Override
    public Quorum quorum() {
        return run().view().quorum();
    }

    /** Make a thread's requests wait for those voters, or pass {@code null} for none. */
    public void setStartupThread(@Nullable Thread thread) {
        run().gate().setStartupThread(thread);
    }

    /**
     * Return a future that completes when the configured children and those of the
     * sources have been started once, or when that has failed.
     */
    public CompletableFuture<?> declaredChildren() {
        ChildSources sources = sources();
        return (sources == null || isCallOnly()) ? CompletableFuture.allOf()
                : CompletableFuture.allOf(sources.firstStart(), this.refreshes.refresh(() -> {
                })).handle((_, _) -> true);
    }

    /** Return whether this member only calls the children of other members. */
    public boolean isCallOnly() {
        return this.cluster.isCallOnly();
    }

    @Override
    public List<String> differingSettings() {
        return run().view().settings().differences();
    }

    @Override
    public boolean isLocked() {
        return run().view().isRedistributing();
    }

}
