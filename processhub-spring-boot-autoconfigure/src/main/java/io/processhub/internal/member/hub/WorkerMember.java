package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.processhub.MemberId;
import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.health.AddressWatch;
import io.processhub.internal.member.health.StallReports;
import io.processhub.internal.member.hosting.ChildRuntime;
import io.processhub.internal.member.hosting.Departure;
import io.processhub.internal.member.hosting.EffectExecutor;
import io.processhub.internal.member.loop.CoordinatorView;
import io.processhub.internal.member.request.OperatorCommandRouter;
import io.processhub.internal.member.routing.CallerUpdates;
import io.processhub.internal.member.routing.ChildAccess;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.RequestGate;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.Polling;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The part of a worker that decides: it runs the coordinator, executes its actions on
 * {@link ChildRuntime}, and takes the member into and out of the hub. Thread-safe.
 */
final class WorkerMember implements Participation {

    private static final Logger log = EscapingLogger.of(WorkerMember.class);

    /** How long startup waits for the handshake with the other members. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofMillis(500);

    private final HubSetup setup;

    private final MemberContext member;

    private final CoordinatorView coordination;

    private final ChildRuntime childRuntime;

    private final ClusterEventDispatcher dispatcher;

    private final Departure departure;

    private final OperatorCommandRouter operatorCommands;

    private final StallReports stalls;

    private final CallerUpdates callers;

    private final PeriodicWork work;

    /** Whether this member is cordoned only because the application is still starting. */
    private final AtomicBoolean awaitingApplication = new AtomicBoolean();

    /** The size last passed to the {@link QuorumGuard}. Used only by the event loop. */
    private int guardedSize = -1;

    /**
     * Create an instance that has not started.
     * @param lost called with the reason if the cluster is lost permanently
     */
    WorkerMember(HubSetup setup, MemberContext member, CoordinatorView coordination, ChildRuntime childRuntime,
            ChildAccess childAccess, PeriodicWork work, SourceRefreshes refreshes, Erasures erasures,
            AddressWatch address, Consumer<String> lost) {
        this.setup = setup;
        this.member = member;
        this.coordination = coordination;
        this.childRuntime = childRuntime;
        this.departure = new Departure(setup, member, childRuntime.drain(), this::keepCordon);
        this.operatorCommands = new OperatorCommandRouter(setup.hubId(), member.id(), coordination::members,
                member.gate(), setup.cluster(), this::operate, member.executor());
        this.stalls = new StallReports(member.id(), coordination.coordinator(), childRuntime.threads(),
                setup.cluster());
        this.callers = new CallerUpdates(member, setup.cluster(), setup.types(), setup.states().messages());
        this.work = work;
        this.dispatcher = new ClusterEventDispatcher(coordination, this.operatorCommands, this.stalls, childRuntime,
                childAccess, work.states(), refreshes, this.callers, erasures, address, lost);
    }

    @Override
    public void start(@Nullable MemberId before, boolean waits) throws InterruptedException {
        if (waits) {
            this.awaitingApplication.set(true);
            this.coordination.post(new CoordinatorInput.Cordon(true, true));
        }
        this.coordination.post(new CoordinatorInput.CrashedPredecessors(this.coordination.voterFile().register()));
        this.member.gate().open();
        this.setup.cluster().open(this.dispatcher);
        if (before != null) {
            // Mark this member's previous ID as departed. No other member reports that,
            // so its children would otherwise wait ten seconds for a takeover.
            this.coordination.post(new CoordinatorInput.Received(new Message.Goodbye(before)));
        }
        MessageLimits.warnAboutUnknownTypes(this.setup.states().messages(), this.setup.types().names());
        this.work.startHosting();
        startLoop();
        awaitRegistry(before != null);
        this.work.startCoordinating(this.callers, this.stalls);
    }

    private void startLoop() {
        EffectExecutor executor = new EffectExecutor(this.setup, this.member, this.childRuntime,
                this.departure::drained);
        this.coordination.loop().start((effects) -> {
            updateQuorumGuard();
            executor.executeAll(effects);
            this.work.observe(this.coordination.members());
            for (Effect effect : effects) {
                if (effect instanceof Effect.ScanMap scan) {
                    this.work.states().expire(scan.expiredBefore());
                }
            }
        });
    }

    /**
     * Pass the required quorum size to the {@link QuorumGuard}. Under the database
     * strategy the size is always 1, because the database evicts missing members sooner
     * than the guard would notice them.
     */
    private void updateQuorumGuard() {
        int required = this.setup.isArbitrated() ? 1 : this.coordination.quorum().required();
        if (required != this.guardedSize) {
            this.guardedSize = required;
            this.setup.guard().require(required);
        }
    }

    private void awaitRegistry(boolean restarted) throws InterruptedException {
        RequestGate gate = this.member.gate();
        Polling.await(this.coordination::knowsAllNodes, HANDSHAKE_TIMEOUT);
        if (!Polling.await(() -> this.coordination.hasRegistry() || !gate.isOpen(), FIRST_SYNC_TIMEOUT)) {
            log.info("Hub {}: The other members have not sent the registry yet. "
                    + "Until they do, lookups on this member may miss children.", this.setup.hubId());
        }
        if (restarted) {
            // After a restart, a sole member has no other way to find its children.
            Polling.await(() -> hasScannedRegistry() || !gate.isOpen(), FIRST_SYNC_TIMEOUT);
        }
    }

    /** Return whether this member has loaded its part of the registry map. */
    boolean hasScannedRegistry() {
        return coordinator().registry().synchronizer().hasScanned();
    }

    /** Does nothing if an operator has changed the cordon or a drain has begun. */
    @Override
    public void takeChildren() {
        if (this.awaitingApplication.compareAndSet(true, false)) {
            this.coordination.post(new CoordinatorInput.Cordon(false));
        }
    }

    private void keepCordon() {
        this.awaitingApplication.set(false);
    }

    private void operate(Message.Operate.Operation operation, double weight) {
        switch (operation) {
            case CORDON, UNCORDON -> {
                this.member.gate().requireOpen();
                keepCordon();
                this.coordination.post(new CoordinatorInput.Cordon(operation == Message.Operate.Operation.CORDON));
            }
            case WEIGHT -> {
                this.member.gate().requireOpen();
                this.coordination.post(new CoordinatorInput.Weight(this.member.self().withWeight(weight).weight()));
            }
            case DRAIN -> {
                var _ = drain();
            }
        }
    }

    /** Hand over the children, and return a future that completes afterwards. */
    CompletableFuture<Void> drain() {
        return this.departure.drain();
    }

    @Override
    public void handOver(Duration timeout) throws InterruptedException {
        this.departure.handOver(timeout);
    }

    @Override
    public void stop(Duration timeout) throws InterruptedException {
        this.departure.drainOnce(timeout);
        this.member.gate().shut();
        this.callers.job().cancel();

        this.coordination.loop().stop();
        if (!this.coordination.hasEnded()) {
            this.childRuntime.drain().sayGoodbye(this.coordination.members());
        }
        this.setup.cluster().close();
        this.childRuntime.stop();
        if (this.childRuntime.threads().alive().isEmpty()) {
            this.departure.releaseVote(coordinator());
        }
    }

    HubCoordinator coordinator() {
        return this.coordination.coordinator();
    }

    Duration loopLag() {
        return this.coordination.loop().lag();
    }

    OperatorCommandRouter operatorCommands() {
        return this.operatorCommands;
    }

    StallReports stalls() {
        return this.stalls;
    }

}
