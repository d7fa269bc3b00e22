package io.processhub.internal.hub;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.HubNotRunningException;
import io.processhub.LoadSampling;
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
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.Message.Operate.Operation;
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

    /** How long shutdown waits for the arbiter to record this member's departure. */
    private static final Duration ARBITER_TIMEOUT = Duration.ofMillis(500);

    private final String hubId;

    private final Cluster cluster;

    private final Arbiter arbiter;

    private final HubListener listener;

    private final RegistryView view = new RegistryView();

    private final StatusOverlayRegistry registry;

    private final ExecutorService executor;

    private final Member self;

    /** Whether this member is cordoned only because the application is still starting. */
    private final AtomicBoolean awaitingApplication = new AtomicBoolean();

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

    private final LeaseEnd lease;

    private @Nullable LoadMeter loadMeter;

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
        this.arbiter = arbiter;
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

        this.wishes = new OperatorCommandRouter(this.hubId, self.id(), this.coordinator::members, this.gate, cluster,
                this::operate, this.executor);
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
        this.lease = new LeaseEnd(clock, settings.partitionTolerance().quorum(1) > 0, settings.lease().duration());
        Checkpoints checkpoints = new Checkpoints(states);
        ShutdownFlag leaving = new ShutdownFlag();
        this.threads = new ChildThreads(
                new ChildHost(this.hubId, types, this.lease, checkpoints, incoming::giveBack, guardedObserver,
                        this.calls::merge, this::hear, listener, strategies, leaving, new ExecutionMonitor(execution)),
                this::isClaimed);
        this.registry = new StatusOverlayRegistry(self.id(), this.view, this.threads,
                () -> this.gate.isOpen() && this.coordinator.quorum().held());
        this.drain = new Drain(this.hubId, self.id(), this.view, this.threads, leaving,
                () -> this.calls.isQuiet() && cluster.isIdle());

        EffectExecutor performer = new EffectExecutor(this.hubId, cluster, map, this.arbiter, this.view, this.requests,
                this::drained, listener, this.threads, new CheckpointCleaner(states.store(), types, this.view),
                this::post);
        this.loop = new HubLoop(this.hubId, this.coordinator, (effects) -> {
            updateQuorumGuard(guard);
            performer.performAll(effects);
        }, clock);

    }

    /**
     * Pass the required quorum size to the guard. An arbiter evicts missing members
     * sooner than the guard would notice, so in that case the guard requires only one
     * member.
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
            this.awaitingApplication.set(true);
            post(new CoordinatorInput.Cordon(true));
        }
        this.gate.open();
        this.cluster.open(new ClusterListener(refreshes));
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
        LoadSampling sampling = this.ownership.distribution().loadSampling();
        if (sampling != null) {
            this.loadMeter = new LoadMeter(this.hubId, sampling, this::shareOfChildren, this::post);
        }
    }

    /** Return the relative number of children here: 0.5 if it equals the average. */
    private double shareOfChildren() {
        double share = (double) this.view.size() / this.coordinator.members().size();
        return (share == 0) ? 0 : this.threads.alive().size() / (2 * share);
    }

    /** Lift the startup cordon, unless an operator or a drain has overridden it. */
    void takeChildren() {
        if (this.awaitingApplication.compareAndSet(true, false)) {
            post(new CoordinatorInput.Cordon(false));
        }
    }

    private void operate(Operation operation, double weight) {
        switch (operation) {
            case CORDON, UNCORDON -> {
                this.gate.requireOpen();
                this.awaitingApplication.set(false);
                post(new CoordinatorInput.Cordon(operation == Operation.CORDON));
            }
            case WEIGHT -> {
                this.gate.requireOpen();
                post(new CoordinatorInput.Weight(this.self.withWeight(weight).weight()));
            }
            case DRAIN -> {
                var _ = drain();
            }
        }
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
        if (this.loadMeter != null) {
            this.loadMeter.close();
        }
        this.loop.stop();
        if (!this.coordinator.hasEnded()) {
            this.drain.sayGoodbye(this.coordinator.members(), this.cluster);
        }
        this.cluster.close();
        this.threads.close();
        releaseArbiter();
        this.calls.close();
        failAll();
        this.executor.shutdown();
    }

    /** Report the departure to the arbiter, so that a successor need not wait for it. */
    private void releaseArbiter() throws InterruptedException {
        if (this.threads.alive().isEmpty()) {
            for (Effect effect : this.coordinator.farewell()) {
                if (effect instanceof Effect.AskArbiter request) {
                    Polling.await(this.arbiter.ask(request).toCompletableFuture()::isDone, ARBITER_TIMEOUT);
                }
            }
        }
        this.arbiter.release();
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
        this.awaitingApplication.set(false);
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

    Vitals vitals() {
        Map<String, Integer> stalled = new LinkedHashMap<>();
        this.coordinator.stalledChildren().forEach((step, count) -> stalled.put(step.id(), count));
        return new Vitals(this.loop.lag(), this.lease.remaining(), this.coordinator.registry().synchronizer().repairs(),
                this.coordinator.arbiterTrouble(), this.arbitrated, stalled);
    }

    /** Routes the messages and membership changes of the cluster. Never blocks. */
    private final class ClusterListener implements Cluster.Listener {

        private final SourceRefreshes refreshes;

        ClusterListener(SourceRefreshes refreshes) {
            this.refreshes = refreshes;
        }

        @Override
        public void nodesChanged(String self, List<String> nodes, int protocol) {
            post(new CoordinatorInput.NodesChanged(self, nodes, protocol));
        }

        @Override
        public void repartitioning(boolean on) {
            post(new CoordinatorInput.Repartitioning(on));
        }

        @Override
        public void received(Message message) {
            switch (message) {
                case CallMessage call -> calls().receive(call);
                case Message.Operate command -> wishes().hear(command);
                case Message.PollSource _, Message.SourcePolled _ -> this.refreshes.receive(message);
                default -> post(new CoordinatorInput.Received(message));
            }
        }

        @Override
        public void undelivered(Message message) {
            if (message instanceof CallMessage.Calls undelivered) {
                calls().undelivered(undelivered);
            }
        }

        @Override
        public void absent(String node) {
            post(new CoordinatorInput.Absent(node));
        }

        @Override
        public void ended(String reason) {
            end(reason);
        }

    }

}
