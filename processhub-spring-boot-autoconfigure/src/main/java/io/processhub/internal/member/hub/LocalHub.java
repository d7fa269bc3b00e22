package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.ChildEnding;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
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
import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.cluster.discovery.MachineFingerprint;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.Message.Operate.Operation;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.status.BusyChild;
import io.processhub.internal.core.status.ChildHistory;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.execution.call.CallerContext;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.execution.event.HubListener;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.mailbox.GuardedObserver;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.query.StateReader;
import io.processhub.internal.execution.query.Watches;
import io.processhub.internal.execution.transaction.OperationOrder;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.feature.erasure.ErasureScope;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.source.ChildSources;
import io.processhub.internal.member.health.Vitals;
import io.processhub.internal.member.loop.CoordinatorView;
import io.processhub.internal.member.request.EntityRequests;
import io.processhub.internal.member.request.OperatorCommandRouter;
import io.processhub.internal.member.request.RequestSubmitter;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import io.processhub.internal.member.routing.ChildLookups;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.storage.state.CheckpointCounts;
import io.processhub.internal.storage.state.MemoryBudget;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.support.context.Requester;
import io.processhub.internal.support.thread.Threads;
import io.processhub.runtime.QuorumGuard;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Hub} on this member. It can be stopped and restarted; each start creates a
 * {@link HubRun} with a new boot ID, which the other members see as a new member.
 * Thread-safe.
 */
public final class LocalHub implements Hub {

    private static final Executor THREADS = (task) -> Threads.virtual("processhub-switch").start(task);

    private final String hubId;

    private final Cluster cluster;

    private final LongFunction<HubRun> runs;

    private final ChildTypes types;

    private final HubStores states;

    private final Calls calls;

    private final StateReader reader;

    private final Watches watches;

    private final SourceRefreshes refreshes;

    private volatile HubRun run;

    private volatile @Nullable HubLifecycle lifecycle;

    private long runCount = 1;

    private boolean begun;

    private volatile boolean needsProof;

    /**
     * Create a hub that has not started. See {@link HubSetup} for the other parameters.
     * @param weight this member's share of the children, relative to the other members
     * @param labels the labels that this member advertises
     * @param application the application that this member runs
     */
    public LocalHub(HubSettings settings, double weight, Map<String, String> labels, Member.Application application,
            Cluster cluster, RegistryMap map, StateSettings states, ChildTypes types, QuorumGuard guard,
            Arbiter arbiter, HubListener listener, ChildObserver observer, ExecutionSettings execution) {
        this.hubId = settings.hubId();
        this.calls = new CallProxies(this, types);
        this.cluster = cluster;
        this.types = types;
        this.states = states.store();
        this.reader = new StateReader(states, types, () -> run().awaitTrustedDatabase());
        this.watches = new Watches(this.reader, (key) -> run().view().records().find(key),
                (key) -> childLookups().confirm(key), this::canRead,
                (key) -> run().calling().notifications().interestChanged(key));
        this.refreshes = new SourceRefreshes(this, cluster, this::sources);
        HubSetup setup = new HubSetup(settings, cluster, map, states, types, guard, arbiter, listener,
                new GuardedObserver(
                        new CallerContext(new GuardedObserver(observer), execution.propagateAuthentication())),
                execution, this.watches, settings.partitionTolerance().arbiterOutage().isPresent());
        this.runs = (number) -> new HubRun(number, setup,
                boot(settings, cluster, weight, labels, withSchedules(application, types)), this.refreshes,
                () -> Optional.ofNullable(this.lifecycle).ifPresent(HubLifecycle::breakLiveness));
        this.run = this.runs.apply(0);
    }

    /** Without a quorum, this member's part of the maps may lack a state that exists. */
    private boolean canRead(ChildKey key) {
        HubRun current = this.run;
        HubView view = current.view();
        return view.hasRegistry() && !current.doubtsDatabase()
                && (view.quorum().held() || view.hasEnded() || !current.gate().isListening() || EntityKeys.isEntity(key)
                        && isEntityType(EntityKeys.type(key)) && this.states.isDurable(EntityKeys.type(key)));
    }

    /** Add the types of the schedules, which are found only after this hub is created. */
    private static Member.Application withSchedules(Member.Application application, ChildTypes types) {
        return !hasSchedules(types) ? application : new Member.Application(application.name(), application.version(),
                Set.copyOf(types.names()), application.sources(), application.children(), application.since());
    }

    private static boolean hasSchedules(ChildTypes types) {
        return types.names().stream().anyMatch(ScheduleKeys::isSchedule);
    }

    /** Describe this member with a boot ID that has never been used. */
    private static Member boot(HubSettings settings, Cluster cluster, double weight, Map<String, String> labels,
            Member.Application application) {
        String address = cluster.address();
        boolean arbitrated = settings.partitionTolerance().arbiterOutage().isPresent();
        MemberId id = new MemberId("%s#%s%08x".formatted(address, arbitrated ? MachineFingerprint.find() : "",
                ThreadLocalRandom.current().nextInt()));
        return new Member(id, "", address, weight, labels, Member.Status.UP,
                application.since(cluster.time().toEpochMilli()), address);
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
    synchronized void start(boolean waits) throws InterruptedException {
        MemberId before = null;
        if (this.begun) {
            before = requireEnded(this.run);
            // A proof outlasts a restart of the hub, which joins as a new member.
            if (this.run.view().isProven()) {
                this.needsProof = false;
            }
            this.run = this.runs.apply(this.runCount++);
        }
        else if (hasSchedules(this.types)) {
            this.run = this.runs.apply(0);
        }
        if (this.needsProof) {
            this.run.view().post(new CoordinatorInput.BeginProbation());
        }
        this.begun = true;
        this.run.start(before, waits);
    }

    /**
     * Check that the hub has fully stopped before it restarts, so that no child runs
     * twice.
     * @return the member ID that the hub had until it stopped
     */
    private MemberId requireEnded(HubRun before) {
        before.gate().endedBecause().ifPresent((reason) -> {
            throw new IllegalStateException("Hub '" + this.hubId + "' cannot restart because it lost its cluster ("
                    + reason + "). Restart the application.");
        });
        if (!before.hosting().threads().alive().isEmpty()) {
            throw new IllegalStateException("Hub '" + this.hubId
                    + "' cannot restart until these children have stopped: " + before.hosting().threads().alive());
        }
        return before.member().id();
    }

    /**
     * Return the {@link HubRun} of the hub's most recent start, even if it has stopped.
     */
    HubRun run() {
        return this.run;
    }

    /**
     * Hand over the children, leave the hub and stop the remaining children. Returns when
     * all have stopped, at most a few seconds after the timeout.
     */
    public void stop(Duration timeout) throws InterruptedException {
        this.run.stop(timeout);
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
        HubRun stopped = this.run;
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
        HubRun present = this.run;
        // Check first, so that a rejected start does not make this member accept
        // children.
        present.gate().requireChanges();
        present.participation().takeChildren();
        return present.requests().start(specs, errors, options);
    }

    @Override
    public CompletableFuture<UpdateResult> update(List<ChildSpec> specs, List<ChildError> errors) {
        return this.run.requests().update(specs, errors);
    }

    @Override
    public CompletableFuture<StopResult> stop(List<ChildKey> keys) {
        EntityRequests requests = this.run.hosting().entityRequests();
        requests.locator().gate().requireChanges();
        CompletableFuture<StopResult> result = order().stop(keys, RequestSubmitter.TIMEOUT, () -> requests.stop(keys));
        return guard(result, keys::contains, "stop()");
    }

    @Override
    public CompletableFuture<UpdateResult> setPaused(List<ChildKey> keys, boolean paused) {
        CompletableFuture<UpdateResult> result = this.run.requests().setPaused(keys, paused);
        return paused ? guard(result, keys::contains, "pause()") : result;
    }

    @Override
    public CompletableFuture<Optional<ChildEnding>> ended(ChildKey key) {
        return this.run.member().locator().ended(key);
    }

    /** Return whether a child type of this member is an entity type. */
    public boolean isEntityType(String type) {
        return this.types.names().contains(type) && this.types.idleTimeout(type) != null;
    }

    @Override
    public CompletableFuture<Void> move(ChildKey key, MemberId target) {
        return guard(this.run.hosting().entityRequests().move(key, target),
                (moved) -> (moved.equals(key) || EntityKeys.isEntity(key) && EntityKeys.isEntity(moved)
                        && EntityRanges.of(moved).equals(EntityRanges.of(key))) && !target.equals(localMember().id()),
                "move()");
    }

    @Override
    public CompletableFuture<Void> drain() {
        OperatorCommandRouter.logRequest(this.hubId, "drain " + localMember().id());
        return guard(this.run.requireControl().drain(), (_) -> true, "drain()");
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
        this.run.requireControl().operatorCommands().execute(member, on ? Operation.CORDON : Operation.UNCORDON, 1);
    }

    /** Change the weight of any member. */
    public void changeWeight(MemberId member, double weight) {
        this.run.requireControl().operatorCommands().execute(member, Operation.WEIGHT, weight);
    }

    /** Request that a member hands over all its children and leaves the hub. */
    public void drain(MemberId member) {
        this.run.requireControl().operatorCommands().execute(member, Operation.DRAIN, 1);
    }

    @Override
    public void pauseMoves(boolean on) {
        this.run.requests().pauseMoves(on);
    }

    @Override
    public boolean areMovesPaused() {
        return this.run.view().settings().areMovesPaused();
    }

    @Override
    public void rebalance() {
        this.run.requests().rebalance();
    }

    @Override
    public void refresh() {
        if (this.run.view() instanceof WorkerView workers) {
            workers.refreshSources();
        }
        else {
            this.run.requests().refresh();
        }
    }

    @Override
    public CompletableFuture<Void> refreshAsync() {
        this.run.gate().requireChanges();
        return this.refreshes.refresh(() -> requireLifecycle().takeChildrenIfStarting());
    }

    /** Return the status of the child sources that any member polls, by name. */
    public Map<String, SourceStatus> sourceStatuses() {
        return this.run.view().sources();
    }

    /** Describe each source that has a problem, rejected rows or kept children. */
    public Map<String, String> sourceProblems() {
        Map<String, String> problems = new TreeMap<>();
        sourceStatuses().forEach((name, status) -> status.describe().ifPresent((text) -> problems.put(name, text)));
        return problems;
    }

    private @Nullable ChildSources sources() {
        HubLifecycle leading = this.lifecycle;
        return (leading != null) ? leading.sources() : null;
    }

    @Override
    public void restart(ChildKey key) {
        this.run.hosting().entityRequests().restart(key);
    }

    @Override
    public void resetClusterSize(int members) {
        this.run.requests().resetClusterSize(members);
    }

    @Override
    public Calls calls() {
        return this.calls;
    }

    @Override
    public StatusOverlayRegistry registry() {
        return this.run.hosting().registry();
    }

    @Override
    public Hub.Registry lookups() {
        return childLookups();
    }

    private ChildLookups childLookups() {
        HubRun current = this.run;
        return new ChildLookups(this.hubId, current.member(), current.hosting().registry());
    }

    @Override
    public Ownership ownership() {
        return this.run.view().ownership();
    }

    /** Return this member's checkpoint counts since the hub started. */
    public CheckpointCounts checkpoints() {
        return this.run.hosting().checkpoints().counts();
    }

    /**
     * Read the bytes that are stored for a child, without affecting the child. The result
     * is {@code null} if there are none, or if they belong to an earlier child with the
     * same ID.
     */
    public CompletableFuture<byte @Nullable []> storedState(ChildRecord row) {
        long startId = ChildTraits.of(row.key()).stateStartId(row.startId());
        return CompletableFuture.<byte @Nullable []>supplyAsync(() -> {
            run().awaitTrustedDatabase();
            StoredState stored = this.states.forType(row.spec().type()).peek(row.key());
            return (stored != null && stored.startId() == startId) ? stored.bytes() : null;
        }, Threads.virtual("processhub-state-reader")::start);
    }

    /** Return the number of entities that are active on this member. */
    public int activeEntities() {
        return this.run.hosting().threads().host().timers().activeEntities();
    }

    /** Return the children that have a thread here, regardless of the registry. */
    public Set<ChildKey> alive() {
        return this.run.hosting().threads().alive();
    }

    /**
     * Return the stack traces of children that monopolize a carrier thread of the JVM's
     * virtual thread scheduler.
     */
    public Map<ChildKey, String> carrierBlockers() {
        return this.run.hosting().threads().carrierStarvation().found();
    }

    /**
     * Return the monitor that watches the method calls and callbacks of this member's
     * children.
     */
    public ExecutionMonitor monitor() {
        return this.run.hosting().threads().monitor();
    }

    /**
     * Return the record of a child, or that of an entity's range, without network access.
     */
    public Optional<ChildRecord> placementOf(ChildKey key) {
        return Optional.ofNullable(this.run.member().locator().recordOf(key)).filter((row) -> !row.isRemoved());
    }

    public MemoryBudget memory() {
        return this.run.hosting().checkpoints().memory();
    }

    /** Describe the unknown fields of states that have made calls fail, if any have. */
    public @Nullable String unknownFieldsProblem() {
        return this.run.hosting().checkpoints().bytes().unknownFieldsProblem();
    }

    public StateReader states() {
        return this.reader;
    }

    public Watches watches() {
        return this.watches;
    }

    /** Replace the state of an entity, whether it is active, passivated or unreadable. */
    public CompletableFuture<EntityMaintenance.Result> replaceState(ChildKey entity,
            EntityMaintenance.Replacement replacement) {
        return EntityMaintenance.request(this.run.calls(), entity, replacement);
    }

    CompletableFuture<ErasureResult> erase(ErasureSelector selector) {
        Erasures erasures = this.run.erasures();
        erasures.requireNotSelected(selector);
        ErasureScope scope = new ErasureScope(selector);
        Predicate<ChildKey> erased = (key) -> scope.hasEntity(key.value());
        return guard(order().erase(selector, scope.single(),
                (key, message) -> (message != null) ? scope.concerns(message) : erased.test(key),
                () -> erasures.erase(selector)), erased, "erase()");
    }

    /** Count what an erasure would remove. */
    public CompletableFuture<ErasureResult> previewErasure(ErasureSelector selector) {
        return this.run.erasures().start(selector, ErasureMessage.Step.PREVIEW);
    }

    public MessageDelivery messages() {
        return this.run.hosting().delivery();
    }

    /** Query the holder of an entity's range for its last move. This method blocks. */
    public Optional<EntityMessage.Arrival> findArrival(ChildKey key) {
        return this.run.hosting().entityRequests().findArrival(key);
    }

    /** Query the members for the runs of children. This method blocks. */
    public Map<MemberId, List<ChildHistory>> histories(List<ChildKey> keys, int maxFailures) {
        List<Member> queried = (isAlive() && !keys.isEmpty()) ? members() : List.of();
        return this.run.hosting().entityRequests().directory().histories(queried, keys, maxFailures);
    }

    /**
     * Query this and some other members for their busiest children. This method blocks.
     */
    public Map<MemberId, List<BusyChild>> busiest(List<Member> queried) {
        return this.run.hosting().entityRequests().directory().busiest(queried);
    }

    /**
     * Return the types of children that were working on other members when this one
     * joined, and that have not worked here.
     */
    public Set<String> untriedTypes() {
        return (this.run.view() instanceof CoordinatorView worker) ? worker.coordinator().untriedTypes() : Set.of();
    }

    /**
     * Make this member prove itself before it receives children. Call it before the
     * start.
     */
    public void requireProof() {
        this.needsProof = true;
    }

    /** Return why members, including this one, have not proved themselves. */
    public Map<MemberId, ProbationStatus> probations() {
        return this.run.view().probations();
    }

    /** Restart the parked replicas of some children, and return those children. */
    public Set<ChildKey> restartParked(Predicate<ChildSpec> selected) {
        return this.run.requests().restartParked(selected);
    }

    /** Return the blocked calls and stalled starts that the members have reported. */
    public List<Message.Stalls> stalls() {
        return this.run.control().map((control) -> control.stalls().all()).orElse(List.of());
    }

    public Vitals vitals() {
        return this.run.vitals();
    }

    /** Describe this member's due messages and alarms that make no progress. */
    public List<String> noProgress() {
        return this.run.noProgress();
    }

    /**
     * Return whether one or more members would have a quorum after another has left. The
     * result is empty on a member that only calls, which does not know the voters.
     */
    public Optional<Boolean> isQuorumAfterLeave(int remaining) {
        return (this.run.view() instanceof CoordinatorView worker)
                ? Optional.of(worker.coordinator().isQuorumAfterLeave(remaining)) : Optional.empty();
    }

    /** Return the configured peers if this member has reached none of them. */
    public List<String> unreachedPeers() {
        return this.cluster.unreachedPeers();
    }

    @Override
    public List<Member> members() {
        return this.run.view().members();
    }

    @Override
    public Member localMember() {
        return this.run.member().localMember();
    }

    @Override
    public boolean isAlive() {
        return this.run.gate().isOpen();
    }

    @Override
    public Optional<String> endedBecause() {
        return this.run.gate().endedBecause();
    }

    @Override
    public Quorum quorum() {
        return this.run.view().quorum();
    }

    /**
     * Return whether this member has loaded its part of the registry map, if it stores
     * one.
     */
    public boolean hasLoadedRegistry() {
        return this.run.control().map(WorkerMember::hasScannedRegistry).orElse(true);
    }

    /**
     * Return whether this member has just started, and has to wait for the timeout of
     * voters that it cannot find.
     */
    public boolean isAwaitingAbsentVoters() {
        return this.run.view().restrictions().awaitsAbsentVoters();
    }

    /** Return whether this voter has neither all votes nor a commit of the arbiter. */
    public boolean isCutOff() {
        return this.run.view().restrictions().cutOff();
    }

    /** Make a thread's requests wait for those voters, or pass {@code null} for none. */
    public void setStartupThread(@Nullable Thread thread) {
        this.run.gate().setStartupThread(thread);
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

    /**
     * Return whether this member is rejoining its cluster, which lasts while it reaches
     * only some members.
     */
    public boolean isMerging() {
        return this.cluster.isMerging();
    }

    @Override
    public List<String> differingSettings() {
        return this.run.view().settings().differences();
    }

    @Override
    public boolean isLocked() {
        return this.run.view().isRedistributing();
    }

}
