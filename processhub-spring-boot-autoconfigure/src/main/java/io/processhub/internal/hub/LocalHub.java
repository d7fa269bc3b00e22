package io.processhub.internal.hub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Hub;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Ownership;
import io.processhub.Quorum;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.child.ChildObserver;
import io.processhub.internal.child.ChildThread;
import io.processhub.internal.child.ExecutionMonitor;
import io.processhub.internal.child.ExecutionSettings;
import io.processhub.internal.event.HubListener;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.protocol.Message.Operate.Operation;
import io.processhub.internal.runtime.Arbiter;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.MachineMark;
import io.processhub.internal.runtime.RegistryMap;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.source.ChildSources;
import io.processhub.internal.state.CheckpointCounts;
import io.processhub.internal.state.StateKeeping;
import io.processhub.internal.type.ChildClient;
import io.processhub.internal.type.ChildTypes;
import io.processhub.runtime.QuorumGuard;
import org.jspecify.annotations.Nullable;

/**
 * A hub on this member, which may be stopped and started again: for the others it is
 * another member each time, with a boot id of its own. May be used from any thread.
 */
public final class LocalHub implements Hub {

    private static final Executor THREADS = (task) -> Threads.virtual("processhub-switch").start(task);

    private final String hubId;

    private final Cluster cluster;

    private final LongFunction<HubRun> runs;

    private final Calls calls = new PresentCalls();

    private final ValueJson json;

    private final SourceRefreshes refreshes;

    private volatile HubRun run;

    private volatile @Nullable HubLifecycle lifecycle;

    private long lives = 1;

    private boolean begun;

    /**
     * Hub that is not started yet; {@link HubRun} tells what its other parts are for.
     * @param weight share of the children this member takes, relative to the others
     * @param labels what this member tells the others of itself
     * @param application what it runs
     */
    public LocalHub(HubSettings settings, double weight, Map<String, String> labels, Member.Application application,
            Cluster cluster, RegistryMap map, StateKeeping states, ChildTypes types, QuorumGuard guard, Arbiter arbiter,
            HubListener listener, ChildObserver observer, ExecutionSettings execution) {
        this.hubId = settings.hubId();
        this.json = types.json();
        this.cluster = cluster;
        this.runs = (number) -> new HubRun(number, settings, boot(settings, cluster, weight, labels, application),
                cluster, map, states, types, guard, arbiter, listener, observer, execution);
        this.run = this.runs.apply(0);
        this.refreshes = new SourceRefreshes(this, cluster, this::sources);
    }

    /** Describe this member with a boot ID that has never been used. */
    private static Member boot(HubSettings settings, Cluster cluster, double weight, Map<String, String> labels,
            Member.Application application) {
        String address = cluster.address();
        boolean arbitrated = settings.partitionTolerance().arbiterOutage().isPresent();
        MemberId id = new MemberId("%s#%s%08x".formatted(address, arbitrated ? MachineMark.find() : "",
                ThreadLocalRandom.current().nextInt()));
        return new Member(id, "", address, weight, labels, Member.Status.UP,
                application.since(cluster.time().toEpochMilli()), address);
    }

    /**
     * Begins to listen to the cluster, and waits a moment for the other members to
     * introduce themselves, and to tell of the children there are.
     * @throws IllegalStateException if a hub of the same id listens already, if the
     * cluster is lost for good, or if children of the time before have not ended
     */
    public void start() throws InterruptedException {
        start(false);
    }

    /**
     * Starts as {@link #start()} does.
     * @param waits whether it takes no children until the application is up, or starts
     * some
     */
    synchronized void start(boolean waits) throws InterruptedException {
        MemberId before = null;
        if (this.begun) {
            before = end(this.run);
            this.run = this.runs.apply(this.lives++);
        }
        this.begun = true;
        this.run.start(before, waits, this.refreshes);
    }

    /** Nobody else may run what a child of the time before still does. */
    private MemberId end(HubRun before) {
        before.gate().endedBecause().ifPresent((reason) -> {
            throw new IllegalStateException("hub '" + this.hubId + "' cannot start again, its cluster is lost ("
                    + reason + "): restart the application");
        });
        if (!before.threads().alive().isEmpty()) {
            throw new IllegalStateException("hub '" + this.hubId + "' cannot start again while these children have not"
                    + " stopped: " + before.threads().alive());
        }
        return before.localMember().id();
    }

    /** What it is since its last start. */
    HubRun run() {
        return this.run;
    }

    /**
     * Hands the children to other members, leaves the hub, and stops what is left.
     * Returns when all have ended, at the latest a few seconds after the timeout.
     */
    public void stop(Duration timeout) throws InterruptedException {
        this.run.stop(timeout);
    }

    String id() {
        return this.hubId;
    }

    /** Whoever starts and stops the hub, with all that belongs to it. */
    void ledBy(HubLifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    @Override
    public CompletableFuture<Void> startHub() {
        return CompletableFuture.runAsync(() -> leading().start(), THREADS);
    }

    @Override
    public CompletableFuture<Void> stopHub() {
        return guard(CompletableFuture.runAsync(() -> leading().stop(), THREADS), (_) -> true, "stopHub()");
    }

    private HubLifecycle leading() {
        HubLifecycle leading = this.lifecycle;
        if (leading == null) {
            throw new IllegalStateException("hub '" + this.hubId + "' has no lifecycle yet");
        }
        return leading;
    }

    /** Whoever starts children while the application starts says that it is up. */
    @Override
    public CompletableFuture<StartResult> start(List<ChildSpec> specs, List<ChildError> errors, StartOptions options) {
        HubRun present = this.run;
        // before, a start that is refused would count as the application's readiness
        present.gate().requireChanges();
        present.takeChildren();
        return present.requests().start(specs, errors, options);
    }

    @Override
    public CompletableFuture<UpdateResult> update(List<ChildSpec> specs, List<ChildError> errors) {
        return this.run.requests().update(specs, errors);
    }

    @Override
    public CompletableFuture<StopResult> stop(List<ChildKey> keys) {
        return guard(this.run.requests().stop(keys), keys::contains, "stop()");
    }

    @Override
    public CompletableFuture<Void> move(ChildKey key, MemberId target) {
        return guard(this.run.requests().move(key, target),
                (moved) -> moved.equals(key) && !target.equals(localMember().id()), "move()");
    }

    @Override
    public CompletableFuture<Void> drain() {
        OperatorCommandRouter.note(this.hubId, "drain " + localMember().id());
        return guard(this.run.drain(), (_) -> true, "drain()");
    }

    private <T extends @Nullable Object> CompletableFuture<T> guard(CompletableFuture<T> result,
            Predicate<ChildKey> ending, String operation) {
        return ChildThread.guard(result, monitor(), ending, operation);
    }

    @Override
    public void cordon(boolean on) {
        cordon(localMember().id(), on);
    }

    @Override
    public void changeWeight(double weight) {
        changeWeight(localMember().id(), weight);
    }

    /** Does what somebody asks for at the endpoint; the log says who that was. */
    public <T> T askedBy(String name, Supplier<T> action) {
        return OperatorCommandRouter.askedBy(name, action);
    }

    /** Lets a member take no more children, or take them again. */
    public void cordon(MemberId member, boolean on) {
        this.run.wishes().fulfil(member, on ? Operation.CORDON : Operation.UNCORDON, 1);
    }

    /** Gives a member another share of the children. */
    public void changeWeight(MemberId member, double weight) {
        this.run.wishes().fulfil(member, Operation.WEIGHT, weight);
    }

    /** Has a member hand over all its children and leave the hub. */
    public void drain(MemberId member) {
        this.run.wishes().fulfil(member, Operation.DRAIN, 1);
    }

    @Override
    public void pauseMoves(boolean on) {
        this.run.requests().pauseMoves(on);
    }

    @Override
    public boolean areMovesPaused() {
        return this.run.coordinator().agreement().areMovesPaused();
    }

    @Override
    public void rebalance() {
        this.run.requests().rebalance();
    }

    @Override
    public void refresh() {
        this.run.requests().refresh();
    }

    @Override
    public CompletableFuture<Void> refreshAsync() {
        this.run.gate().requireChanges();
        return this.refreshes.refresh(() -> leading().takeChildrenIfStarting());
    }

    /** Return the current problem of each source that this member polls, by name. */
    public Map<String, String> sourceProblems() {
        ChildSources sources = sources();
        return (sources != null) ? sources.problems() : Map.of();
    }

    private @Nullable ChildSources sources() {
        HubLifecycle leading = this.lifecycle;
        return (leading != null) ? leading.sources() : null;
    }

    @Override
    public void restart(ChildKey key) {
        this.run.requests().restart(key);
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
        return this.run.registry();
    }

    @Override
    public Ownership ownership() {
        return this.run.ownership();
    }

    /** What became of the states that children here have kept since it started. */
    public CheckpointCounts checkpoints() {
        return this.run.threads().checkpoints();
    }

    /** Children that have a thread here, whatever the registry says. */
    public Set<ChildKey> alive() {
        return this.run.threads().alive();
    }

    /** Stacks of children that compute without a pause, and should not. */
    public Map<ChildKey, String> hogs() {
        return this.run.threads().hogs();
    }

    /** Return the monitor of the calls and callbacks of the children here. */
    public ExecutionMonitor monitor() {
        return this.run.threads().monitor();
    }

    /** How the inside of the hub fares. */
    public Vitals vitals() {
        return this.run.vitals();
    }

    /** Return the peers that this member was told to join, if it has reached none. */
    public List<String> unreachedPeers() {
        return this.cluster.unreachedPeers();
    }

    @Override
    public List<Member> members() {
        return this.run.coordinator().members();
    }

    @Override
    public Member localMember() {
        return this.run.localMember();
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
        return this.run.coordinator().quorum();
    }

    /** Calls of the hub as it is when they are made; clients outlive a stop. */
    private final class PresentCalls implements Calls {

        @Override
        public <R extends @Nullable Object> CompletableFuture<R> ask(ChildKey key, Object message, Class<R> reply,
                Duration timeout) {
            return LocalHub.this.run.calls().ask(key, message, reply, timeout);
        }

        @Override
        public <R extends @Nullable Object> Map<MemberId, CompletableFuture<R>> askAll(ChildKey key, Object message,
                Class<R> reply, Duration timeout) {
            return LocalHub.this.run.calls().askAll(key, message, reply, timeout);
        }

        @Override
        public <T> T client(Class<T> api, ChildKey key, @Nullable Duration timeout) {
            return ChildClient.of(api, key, timeout,
                    (child, method, args, longest) -> LocalHub.this.run.calls().call(child, method, args, longest),
                    LocalHub.this.json);
        }

    }

    @Override
    public List<String> differingSettings() {
        return this.run.coordinator().agreement().differences();
    }

    @Override
    public boolean isLocked() {
        return this.run.coordinator().isRedistributing();
    }

}
