package io.processhub.internal.hub;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.call.HubCalls;
import io.processhub.internal.call.IncomingCalls;
import io.processhub.internal.child.ChildHost;
import io.processhub.internal.child.ChildThreads;
import io.processhub.internal.child.Deletions;
import io.processhub.internal.child.ShutdownFlag;
import io.processhub.internal.entity.ChildTimers;
import io.processhub.internal.entity.Reactivation;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.mailbox.MemberWork;
import io.processhub.internal.message.MessageDelivery;
import io.processhub.internal.message.MessageIncidents;
import io.processhub.internal.message.MessageSender;
import io.processhub.internal.message.Receivers;
import io.processhub.internal.message.limit.Members;
import io.processhub.internal.monitor.ExecutionMonitor;
import io.processhub.internal.progress.ProgressBoard;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.range.EntityDirectory;
import io.processhub.internal.range.EntityEvents;
import io.processhub.internal.range.LocalRanges;
import io.processhub.internal.range.RangeRules;
import io.processhub.internal.runtime.SortedRecords;
import io.processhub.internal.state.Checkpoints;
import org.jspecify.annotations.Nullable;

/**
 * The part of a member that runs children: their threads, states and ranges, and the
 * calls and messages that arrive for them. On a member that only calls, it stays empty,
 * but passes lookups and messages on to the workers. Thread-safe.
 */
final class Hosting implements IncomingCalls.Mailboxes, Receivers.Host, Members.View {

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
    Hosting(HubSetup setup, MemberContext member, Calling calling) {
        this.setup = setup;
        this.member = member;
        this.calls = calling.calls();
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
        this.threads = new ChildThreads(createHost(monitor, calling.progress()), member.scheduler(),
                locator::isClaimed);
        this.drain = new Drain(setup.hubId(), member.id(), member.view().records(), this.threads, this.runningWork,
                setup.cluster(), this.incoming::isQuiet);
        SortedRecords sorted = new SortedRecords(member.view().records());
        this.entityRequests = createEntityRequests(rules, sorted, calling.starts());
        this.registry = new StatusOverlayRegistry(member.id(), member.view().records(), sorted, this.threads,
                this.entityRequests, () -> member.gate().isOpen() && member.view().quorum().held());
        this.checkpoints.onWritten(calling.notifications()::written);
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
    void stop() {
        this.delivery.close();
        this.threads.close();
    }

    Checkpoints checkpoints() {
        return this.checkpoints;
    }

    MessageDelivery delivery() {
        return this.delivery;
    }

    MessageSender sender() {
        return this.sender;
    }

    ChildThreads threads() {
        return this.threads;
    }

    Drain drain() {
        return this.drain;
    }

    EntityRequests entityRequests() {
        return this.entityRequests;
    }

    LocalRanges ranges() {
        return this.entityRequests.ranges();
    }

    StatusOverlayRegistry registry() {
        return this.registry;
    }

}
