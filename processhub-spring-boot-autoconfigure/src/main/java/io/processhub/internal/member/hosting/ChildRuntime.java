package io.processhub.internal.member.hosting;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.cluster.records.SortedRecords;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.execution.call.HubCalls;
import io.processhub.internal.execution.call.IncomingCalls;
import io.processhub.internal.execution.child.ChildHost;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.execution.child.Deletions;
import io.processhub.internal.execution.child.ShutdownFlag;
import io.processhub.internal.execution.entity.ChildTimers;
import io.processhub.internal.execution.entity.Reactivation;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.MemberWork;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.progress.ProgressBoard;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.message.MessageIncidents;
import io.processhub.internal.feature.message.MessageSender;
import io.processhub.internal.feature.message.Receivers;
import io.processhub.internal.feature.message.limit.Members;
import io.processhub.internal.feature.range.EntityDirectory;
import io.processhub.internal.feature.range.EntityEvents;
import io.processhub.internal.feature.range.LocalRanges;
import io.processhub.internal.feature.range.RangeRules;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.request.EntityRequests;
import io.processhub.internal.member.request.EntityStarts;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import io.processhub.internal.member.routing.ChildAccess;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.ChildLocator;
import io.processhub.internal.member.view.GuardedStrategies;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.storage.state.Checkpoints;
import org.jspecify.annotations.Nullable;

/**
 * The part of a member that runs children: their threads, states and ranges, and the
 * calls and messages that arrive for them. On a member that only calls, it stays empty,
 * but passes lookups and messages on to the workers. Thread-safe.
 */
public final class ChildRuntime implements IncomingCalls.Mailboxes, Receivers.Host, Members.View {

    private final HubSetup setup;

    private final MemberContext member;

    private final HubCalls calls;

    private final Checkpoints checkpoints;

    private final MemberWork runningWork;

    private final IncomingCalls incoming;

    private final MessageDelivery delivery;

    private final MessageSender sender;

    private final ChildThreads threads;

    private final Drain drain;

    private final EntityRequests entityRequests;

    private final StatusOverlayRegistry registry;

    /** Create the part without children. */
    public ChildRuntime(HubSetup setup, MemberContext member, ChildAccess childAccess) {
        this.setup = setup;
        this.member = member;
        this.calls = childAccess.calls();
        ChildLocator locator = member.locator();
        this.checkpoints = new Checkpoints(setup.states(), setup.listener()::stateLost);
        ExecutionMonitor monitor = new ExecutionMonitor(setup.execution());
        this.runningWork = new MemberWork(monitor, GuardedStrategies.maxDeferTime(setup.settings().migration()));
        this.incoming = new IncomingCalls(member.id(), locator::recordOf, this, this::activateForCaller,
                setup.types().json());
        this.delivery = new MessageDelivery(setup.states(), setup.types().json(),
                new Receivers(locator, this, this.calls), member.background(),
                new Members(member.id(), this, setup.cluster(), setup.execution().connections()),
                new MessageIncidents(setup.listener()::messageIncident));
        this.sender = this.delivery.createSender(setup.hubId(), setup.types().json(), setup.observer());
        RangeRules rules = new RangeRules(member.id(), member.view().records(), member.view()::membersWithSelf);
        this.threads = new ChildThreads(createHost(monitor, childAccess.progress()), member.scheduler(),
                locator::isClaimed);
        this.drain = new Drain(setup.hubId(), member.id(), member.view().records(), this.threads, this.runningWork,
                setup.cluster(), this.incoming::isQuiet);
        SortedRecords sorted = new SortedRecords(member.view().records());
        this.entityRequests = createEntityRequests(rules, sorted, childAccess.starts());
        this.registry = new StatusOverlayRegistry(member.id(), member.view().records(), sorted, this.threads,
                this.entityRequests, () -> member.gate().isOpen() && member.view().quorum().held());
        this.checkpoints.onWritten(childAccess.notifications()::written);
        this.calls.deliverTo(this.incoming);
    }

    private ChildHost createHost(ExecutionMonitor monitor, ProgressBoard progress) {
        ChildTimers timers = new ChildTimers(this.setup.states().entities(), this.member.background(),
                this.checkpoints.memory());
        this.checkpoints.onWritten(timers::written);
        return new ChildHost(this.setup.types(), this.checkpoints, timers, monitor,
                new ChildHost.HubContext(this.setup.hubId(), this.member.view().ownership().redundancy(),
                        this.setup.observer(), new ShutdownFlag()),
                new ChildHost.Outputs(this.incoming::returnCalls, this.calls::merge, this.setup.listener(),
                        this.delivery::deliver, progress),
                new ChildHost.Supervisor(this::onChildInput, this.member.lease(), Deletions.NONE,
                        this.runningWork::track));
    }

    private EntityRequests createEntityRequests(RangeRules rules, SortedRecords sorted, EntityStarts starts) {
        HubView view = this.member.view();
        EntityEvents events = new EntityEvents(this.member.id(), this.setup.listener(), this.setup.cluster());
        Reactivation reactivation = new Reactivation(this.member.background(), this.calls);
        LocalRanges ranges = new LocalRanges(this.threads, rules, this.member.clock(), () -> !view.isRejoining(),
                events, reactivation, this.member.background());
        return new EntityRequests(this.member.locator(), this.member.requests(), ranges,
                new EntityDirectory(rules, sorted, ranges, this.threads, events, this.setup.cluster()), reactivation,
                starts);
    }

    @Override
    public CompletionStage<?> activateForCaller(ChildKey key, boolean called) {
        String rejection = this.checkpoints.memory().rejectActivation();
        return (rejection != null && this.member.locator().isResponsibleFor(key))
                ? CompletableFuture.failedFuture(new RejectedExecutionException(rejection))
                : this.entityRequests.activateHere(key, called);
    }

    @Override
    public CompletionStage<Boolean> activateLater(ChildKey entity) {
        return ranges().activateLater(entity);
    }

    @Override
    public boolean lacksRoomFor(ChildKey key) {
        return EntityKeys.isEntity(key) && this.member.locator().isResponsibleFor(key)
                && !this.checkpoints.memory().hasRoom(this.threads.keysInRanges().size());
    }

    @Override
    public boolean wasDeleted(ChildKey entity) {
        return ranges().wasDeleted(entity);
    }

    @Override
    public @Nullable ChildMailbox find(ChildKey key, boolean standingBy) {
        this.member.background().callArrived();
        return this.threads.mailbox(key, standingBy);
    }

    @Override
    public @Nullable ChildMailbox activeMailbox(ChildKey key) {
        return this.threads.mailbox(key, false);
    }

    @Override
    public List<Member> members() {
        return this.member.view().members();
    }

    @Override
    public List<Member> membersWithSelf() {
        return this.member.view().membersWithSelf();
    }

    @Override
    public boolean knowsAllNodes() {
        return this.member.view().knowsAllNodes();
    }

    @Override
    public @Nullable MemberId responsibleFor(ChildKey receiver) {
        return this.member.locator().responsibleFor(receiver);
    }

    @Override
    public boolean isReady() {
        return this.member.isReady();
    }

    @Override
    public boolean isLeaving() {
        return this.runningWork.isLeaving();
    }

    /** Handle an input from a child. Called on the child's thread. */
    private void onChildInput(CoordinatorInput input) {
        if (input instanceof CoordinatorInput.ChildUp up) {
            ranges().publish(new ProcessHubEvent.ChildStarted(up.key(), up.epoch(), up.incarnation()));
        }
        if (input instanceof CoordinatorInput.ChildExited && this.drain.beginsWithExit()) {
            this.member.gate().forward();
            this.member.view().post(new CoordinatorInput.Drain(true));
        }
        this.member.view().post(input);
    }

    /**
     * Release the resources of the children, which have been handed over or interrupted.
     */
    public void stop() {
        this.delivery.close();
        this.threads.close();
    }

    public Checkpoints checkpoints() {
        return this.checkpoints;
    }

    public MessageDelivery delivery() {
        return this.delivery;
    }

    public MessageSender sender() {
        return this.sender;
    }

    public ChildThreads threads() {
        return this.threads;
    }

    public Drain drain() {
        return this.drain;
    }

    public EntityRequests entityRequests() {
        return this.entityRequests;
    }

    public LocalRanges ranges() {
        return this.entityRequests.ranges();
    }

    public StatusOverlayRegistry registry() {
        return this.registry;
    }

}
