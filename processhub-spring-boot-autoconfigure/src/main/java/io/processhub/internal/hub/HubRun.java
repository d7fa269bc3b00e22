package io.processhub.internal.hub;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.HubNotRunningException;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Ownership;
import io.processhub.ProcessHubEvent;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.call.CallRoutes;
import io.processhub.internal.call.CallerContext;
import io.processhub.internal.call.HubCalls;
import io.processhub.internal.call.IncomingCalls;
import io.processhub.internal.child.ChildHost;
import io.processhub.internal.child.ChildMailbox;
import io.processhub.internal.child.ChildObserver;
import io.processhub.internal.child.ChildThreads;
import io.processhub.internal.child.ExecutionMonitor;
import io.processhub.internal.child.ExecutionSettings;
import io.processhub.internal.child.GuardedObserver;
import io.processhub.internal.child.LeaseEnd;
import io.processhub.internal.child.ShutdownFlag;
import io.processhub.internal.coordination.HubCoordinator;
import io.processhub.internal.event.HubListener;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.runtime.Arbiter;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.MonotonicClock;
import io.processhub.internal.runtime.Polling;
import io.processhub.internal.runtime.RegistryMap;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.state.StateKeeping;
import io.processhub.internal.type.ChildTypes;
import io.processhub.runtime.QuorumGuard;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A hub on this member from one start to the next stop, under a boot id of its own:
 * carries out what its coordinator decides. Can be started once, and stopped once. Its
 * parts may be used from any thread.
 */
final class HubRun {

    private static final Logger log = EscapingLogger.of(HubRun.class);

    /**
     * How long the others may take to introduce themselves before this member goes on
     * without them.
     */
    private static final Duration ACQUAINTANCE = Duration.ofMillis(500);

    /**
     * How long they may then take to tell it of all children. Longer than members ask for
     * them, so that a busy member, or an answer that is lost, only delays the start.
     */
    private static final Duration INFORMATION = Duration.ofSeconds(15);

    /** As a power of two. */
    private static final int NUMBERS_OF_A_LIFE = 40;

    private final String hubId;

    private final Cluster cluster;

    private final ArbiterCalls arbiter;

    private final HubListener listener;

    private final RegistryView view = new RegistryView();

    private final StatusOverlayRegistry registry;

    private final ExecutorService executor;

    private final Member self;

    private final MemberSettings settings;

    private final OperatorCommandRouter wishes;

    private final HubCoordinator coordinator;

    /** Guarded by whoever starts and stops the hub. */
    private boolean handedOver;

    private final boolean arbitrated;

    /** The size last passed to the quorum guard. Accessed only by the hub's loop. */
    private int guardedSize = -1;

    private final Gate gate;

    private final Requests requests;

    private final ChildThreads threads;

    private final HubCalls calls;

    private final HubLoop loop;

    private final Drain drain;

    private final Ownership ownership;

    private final HubStatsProvider condition;

    /**
     * Life that has not begun.
     * @param number 0 for the first one of a hub
     * @param self this member, with a boot id of its own
     * @param states how the state of children is kept
     * @param guard told how many members must be together
     * @param arbiter says who votes, if the members do not agree on that themselves
     * @param listener hears what happens
     * @param observer watches children being started and stopped
     * @param execution how the code of children is run
     */
    HubRun(long number, HubSettings settings, Member self, Cluster cluster, RegistryMap map, StateKeeping states,
            ChildTypes types, QuorumGuard guard, Arbiter arbiter, HubListener listener, ChildObserver observer,
            ExecutionSettings execution) {
        this.hubId = settings.hubId();
        this.cluster = cluster;
        this.arbiter = new ArbiterCalls(arbiter, this::post);
        this.listener = listener;
        this.executor = Executors.newThreadPerTaskExecutor(Threads.virtual("processhub-" + this.hubId + "-answer"));
        // what others answer to the life before must not be taken for answers to this one
        long firstNumber = number << NUMBERS_OF_A_LIFE;
        this.arbitrated = settings.partitionTolerance().arbiterOutage().isPresent();
        this.self = self;
        this.coordinator = new HubCoordinator(settings, this.self, this.view, listener::wants, firstNumber);
        GuardedStrategies strategies = new GuardedStrategies(this.coordinator.agreement());
this.ownership = new Ownership(strategies, strategies, this.view, this.coordinator::load);
        this.gate = new Gate(this.hubId, self.id(), this.coordinator);
        this.settings = new MemberSettings(this.self, this.gate, this::post);
        this.wishes = new OperatorCommandRouter(this.hubId, self.id(), this.coordinator::members, this.gate, cluster,
                this.settings, this::drain, this.executor);
        this.requests = new Requests(this.hubId, this.gate, types, this.view, this.executor, this::post);
        IncomingCalls incoming = new IncomingCalls(self.id(), this.view, this::mailbox, types.json());
        ChildObserver guardedObserver = new GuardedObserver(
                new CallerContext(new GuardedObserver(observer), execution.propagateAuthentication()));
        this.calls = new HubCalls(this.hubId,
                new CallRoutes(self.id(), this.view, this.coordinator::members, () -> this.coordinator.quorum().held(),
                        (key) -> map.apply(List.of(RegistryCommand.read(key))).thenApply(List::getFirst)),
                incoming, cluster, this.executor, this.gate::requireCalls, guardedObserver, firstNumber,
                execution.maxQueuedBytes());
        // Members compare the times in epochs and tombstones, so they need one time base.
        MonotonicClock clock = new MonotonicClock(cluster.time());
        LeaseEnd lease = new LeaseEnd(clock, settings.partitionTolerance().quorum(1) > 0, settings.lease().duration());
        Checkpoints checkpoints = new Checkpoints(states);
        ShutdownFlag leaving = new ShutdownFlag();
        this.threads = new ChildThreads(
                new ChildHost(this.hubId, types, lease, checkpoints, incoming::giveBack, guardedObserver,
                        this.calls::merge, this::hear, listener, strategies, leaving, new ExecutionMonitor(execution)),
                this::isClaimed);
        this.registry = new StatusOverlayRegistry(self.id(), this.view, this.threads,
                () -> this.gate.isOpen() && this.coordinator.quorum().held());
        this.drain = new Drain(this.hubId, self.id(), this.view, this.threads, leaving,
                () -> this.calls.isQuiet() && cluster.isIdle());
        EffectExecutor.PendingRequests pending = new EffectExecutor.PendingRequests(this.requests.starts(),
                this.requests.stops(), this.requests.updates(), this.requests.moves(), this::drained, listener);
        EffectExecutor performer = new EffectExecutor(this.hubId, cluster, map, this.arbiter, this.view, pending,
                this.threads, new CheckpointCleaner(states.store(), types, this.view), this::post);
        this.loop = new HubLoop(this.hubId, this.coordinator, (effects) -> {
updateQuorumGuard(guard);
            performer.performAll(effects);
        }, clock);
        this.condition = new HubStatsProvider(this.hubId, this.coordinator, this.view, this.threads, this.loop, lease, this.arbitrated, strategies::loadSampling);
    }

    /**
     * Pass the required quorum size to the guard. An arbiter evicts missing members sooner
     * than the guard would notice, so in that case the guard requires only one member.
     */
    private void updateQuorumGuard(QuorumGuard guard) {
        int required = this.arbitrated ? 1 : this.coordinator.quorum().required();
        if (required != this.guardedSize) {
            this.guardedSize = required;
            guard.require(required);
        }
    }

    private boolean isClaimed(ChildKey key) {
        ChildRecord row = this.view.row(key);
        return row != null && row.claimOf(this.self.id()) != null;
    }

    private @Nullable ChildMailbox mailbox(ChildKey key, boolean standingBy) {
        return this.threads.mailbox(key, standingBy);
    }

    /** Called on children's own threads. */
    private void hear(CoordinatorInput signal) {
        if (signal instanceof CoordinatorInput.ChildUp up) {
            this.listener.accept(new ProcessHubEvent.ChildStarted(up.key(), up.epoch(), up.incarnation()));
        }
        if (signal instanceof CoordinatorInput.ChildExited && this.drain.beginsWithExit()) {
            this.gate.forward();
            post(new CoordinatorInput.Drain(true));
        }
        post(signal);
    }

    private void post(CoordinatorInput signal) {
        this.loop.post(signal);
    }

    /**
     * Begins to listen to the cluster, and waits a moment for the other members to
     * introduce themselves, and to tell of the children there are.
     * @param before whoever was this member before and has ended; null if nobody was
     * @param waits whether it takes no children until the application is up
     * @throws IllegalStateException if a hub of the same id listens already
     */
    void start(@Nullable MemberId before, boolean waits, SourceRefreshes refreshes) throws InterruptedException {
        if (waits) {
            this.settings.awaitApplication();
        }
        this.gate.open();
        this.cluster
            .open(new ClusterEventDispatcher(this.calls, this.wishes::hear, refreshes::receive, this::post, this::end));
        if (before != null) {
            // nobody else would tell it, and what that one held would wait for ten
            // seconds
            post(new CoordinatorInput.Received(new Message.Goodbye(before)));
        }
        this.threads.open();
        this.loop.start();
        Polling.await(this.coordinator::isAcquainted, ACQUAINTANCE);
        if (!Polling.await(() -> this.coordinator.registry().firstSync().isOver() || !this.gate.isOpen(),
                INFORMATION)) {
            log.info("hub {}: the other members have not answered yet; until then, children may not be found here",
                    this.hubId);
        }
        if (before != null) {
            // an only member is told of its children by nobody else
            Polling.await(this.coordinator.registry().synchronizer()::hasScanned, ACQUAINTANCE);
        }
        this.condition.measure();
    }

    /** The cluster is lost for good. */
    private void end(String reason) {
        log.error("hub {} has lost its cluster and stops all its children: {}", this.hubId, reason);
        this.gate.end(reason);
        this.listener.accept(new ProcessHubEvent.HubStopping(reason));
        post(new CoordinatorInput.Lost(reason));
        // without waiting for the loop, which may have much to do
        this.threads.interruptAll();
        failAll();
    }

    /**
     * Hands the children to other members, leaves the hub, and stops what is left.
     * Returns when all have ended, at the latest a few seconds after the timeout.
     */
    void stop(Duration timeout) throws InterruptedException {
        drainOnce(timeout);
        close();
    }

    /**
     * Hand the children to other members, but stay in the hub until {@link #stop}, so
     * that the application can still start, stop, update and call them.
     */
    void handOver(Duration timeout) throws InterruptedException {
        if (!this.drain.done().isDone()) {
            this.gate.forward();
        }
        drainOnce(timeout);
    }

    private void drainOnce(Duration timeout) throws InterruptedException {
        if (!this.handedOver) {
            this.handedOver = true;
            leave("it was told to");
            this.drain.await(timeout);
        }
    }

    private void close() throws InterruptedException {
        this.gate.shut();
        this.condition.close();
        this.loop.stop();
        if (!this.coordinator.hasEnded()) {
            this.drain.sayGoodbye(this.coordinator.members(), this.cluster);
        }
        this.cluster.close();
        this.threads.close();
        this.arbiter.close(this.threads.alive().isEmpty() ? this.coordinator.farewell() : List.of());
        this.calls.close();
        failAll();
        this.executor.shutdown();
    }

    private void failAll() {
        HubNotRunningException reason = this.gate.closed();
        this.requests.failAll(reason);
        this.calls.failAll(reason);
    }

    /**
     * Hands the children to other members. Completes when nothing is left here, and does
     * nothing more if that is under way.
     */
    CompletableFuture<Void> drain() {
        if (this.gate.isOpen()) {
            leave("it was told to drain");
        }
        return this.drain.done();
    }

    private void drained() {
        if (!this.gate.isForwarding()) {
            // The coordinator would never complete the open requests.
            this.requests.failAll(this.gate.closed());
        }
        if (this.gate.endedBecause().isEmpty()) {
            this.drain.report();
        }
        this.drain.drained();
    }

    private void leave(String reason) {
        this.gate.close();
        this.settings.forgetApplication();
        this.drain.begin();
        this.listener.accept(new ProcessHubEvent.HubStopping(reason));
        post(new CoordinatorInput.Drain(this.gate.isForwarding()));
    }

    Gate gate() {
        return this.gate;
    }

    Requests requests() {
        return this.requests;
    }

    MemberSettings settings() {
        return this.settings;
    }

    OperatorCommandRouter wishes() {
        return this.wishes;
    }

    /** This member as all know it now. */
    Member localMember() {
        return this.coordinator.members()
            .stream()
            .filter((member) -> member.id().equals(this.self.id()))
            .findFirst()
            .orElse(this.self);
    }

    HubCalls calls() {
        return this.calls;
    }

    HubCoordinator coordinator() {
        return this.coordinator;
    }

    ChildThreads threads() {
        return this.threads;
    }

    StatusOverlayRegistry registry() {
        return this.registry;
    }

    Ownership ownership() {
        return this.ownership;
    }

    HubStatsProvider condition() {
        return this.condition;
    }

}
