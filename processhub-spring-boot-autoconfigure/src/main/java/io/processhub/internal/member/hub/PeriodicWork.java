package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

import io.processhub.LoadSampling;
import io.processhub.Member;
import io.processhub.internal.core.distribution.LoadAverage;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.execution.child.ChildHost;
import io.processhub.internal.execution.entity.AlarmStatus;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.execution.entity.Entities;
import io.processhub.internal.execution.entity.Reactivation;
import io.processhub.internal.execution.entity.UndefinedTypes;
import io.processhub.internal.execution.monitor.VirtualThreadSchedulerTuner;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.feature.message.MessagePoller;
import io.processhub.internal.feature.message.MessagePurge;
import io.processhub.internal.feature.range.RangeResumer;
import io.processhub.internal.feature.range.RangeStarter;
import io.processhub.internal.feature.range.UndefinedRanges;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.health.AddressWatch;
import io.processhub.internal.member.health.LoadMeter;
import io.processhub.internal.member.health.PauseLog;
import io.processhub.internal.member.health.StallReports;
import io.processhub.internal.member.health.WorkProgress;
import io.processhub.internal.member.hosting.ChildRuntime;
import io.processhub.internal.member.maintenance.DatabaseMaintenance;
import io.processhub.internal.member.maintenance.MapMeasurement;
import io.processhub.internal.member.maintenance.PassivatedEntityLoss;
import io.processhub.internal.member.maintenance.RegistryComparison;
import io.processhub.internal.member.maintenance.ScheduleReconciler;
import io.processhub.internal.member.maintenance.StateMaintenance;
import io.processhub.internal.member.request.EntityRequests;
import io.processhub.internal.member.routing.CallerUpdates;
import io.processhub.internal.member.routing.ChildAccess;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Lists and starts every {@link Job} of a member. A job that its owner has to wake is
 * created by that owner. Only the event loop, the lease and the arbiter keep their own
 * time.
 * <p>
 * The jobs of a feature start when it is first used, and then remain. Thread-safe.
 */
final class PeriodicWork {

    private static final Duration HALF_SECOND = Duration.ofMillis(500);

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final HubSetup setup;

    private final MemberContext member;

    private final ChildRuntime childRuntime;

    private final ChildAccess childAccess;

    private final ChildHost host;

    private final EntityRequests entityRequests;

    private final Entities entities;

    private final MessagePoller messages;

    private final StateMaintenance states;

    private final UndefinedTypes undefinedTypes;

    private final WorkProgress progress;

    private final Job undefinedRanges;

    /** Retries and timeouts of calls must not wait for a scan of all entities. */
    private final Scheduler callScheduler;

    /** The jobs that do not end with the member's scheduler. */
    private final List<Job> watchdogs = new ArrayList<>();

    private final List<DueWork> polls = new ArrayList<>();

    /** The jobs that have not started, and when each is needed. */
    private final Map<Job, BooleanSupplier> unstarted = new ConcurrentHashMap<>();

    /** Whether another member has a type that this one lacks. */
    private volatile boolean lacksTypes;

    /** Used only by the event loop. */
    private List<Member> members = List.of();

    private volatile boolean stopped;

    PeriodicWork(HubSetup setup, MemberContext member, ChildRuntime childRuntime, ChildAccess childAccess) {
        this.setup = setup;
        this.member = member;
        this.childRuntime = childRuntime;
        this.childAccess = childAccess;
        this.callScheduler = new Scheduler("processhub-" + setup.hubId() + "-calls");
        this.host = childRuntime.threads().host();
        this.entityRequests = childRuntime.entityRequests();
        this.entities = new Entities(childRuntime.threads()::isAlive,
                (key) -> childAccess.calls().call(key, Reactivation.ACTIVATE, new Object[0], ChildClient.TIMEOUT),
                (key) -> member.locator().isResponsibleFor(key) && !childRuntime.delivery().erasures().holds(key),
                member.background(), setup.types(), setup.states());
        this.messages = childRuntime.delivery().createPoller(member.locator()::isResponsibleFor);
        this.progress = new WorkProgress(member, childRuntime.delivery().stalls(), this.host.timers(), this.entities);
        this.states = new StateMaintenance(childRuntime.threads(), childRuntime.ranges(), childRuntime.checkpoints(),
                setup.types(), setup.cluster()::isMerging,
                new PassivatedEntityLoss(childRuntime.registry(), childRuntime.checkpoints(), setup.types()));
        this.undefinedTypes = new UndefinedTypes(setup.states().store(), setup.states().entities().clock(),
                member.view().records(), () -> member.view().knowsAllNodes() ? member.view().members() : List.of(),
                member.locator()::isUndefined);
        this.undefinedRanges = Job.onDemand(Job.TICK, "stop the ranges of removed types", undefinedRanges()::stop)
            // A merge can deliver the records after the members have changed.
            .orEvery(Duration.ofMinutes(1))
            .blocking();
    }

    /** Start the jobs that every member has. */
    synchronized void startCalling(AddressWatch address) {
        if (!this.stopped) {
            VirtualThreadSchedulerTuner.INSTANCE.add(this, this.setup.execution().addCarriers());
        }
        watch(Job.every(Job.TICK, "detect pauses", new PauseLog(this.setup.hubId())));
        this.childAccess.calls().job().start(this.callScheduler, Duration.ZERO);
        start(address.job());
        start(this.member.background().job());
        start(this.childAccess.notifications().job());
        if (this.member.view() instanceof WorkerView workers) {
            start(workers.job());
        }
    }

    /** Start the jobs that a worker needs before its first child. */
    synchronized void startHosting() {
        ChildTypes types = this.setup.types();
        watch(Job.every(Job.TICK, "detect deadlocks", this.host.monitor()::checkDeadlocks));
        watch(Job.every(HALF_SECOND, "detect blocked calls", this.host.monitor()::checkCalls));
        watch(Job.every(Job.TICK, "detect occupied carrier threads", this.childRuntime.threads().carrierStarvation()));
        this.states.open();
        start(this.states.job());
        start(this.host.timers().job());
        if (types.names().stream().map(types::heartbeatTimeout).anyMatch(Objects::nonNull)) {
            start(this.childRuntime.threads().heartbeatCheck());
        }
        if (types.names().stream().anyMatch(types::hasState)) {
            MapMeasurement maps = new MapMeasurement(this.host.checkpoints(),
                    () -> this.member.isReady() && !this.setup.cluster().isMerging());
            Job measurement = Job.onDemand(Job.TICK, "measure the state maps", maps::check).orEvery(SECOND).blocking();
            this.host.checkpoints().memory().onMapWrite(measurement::wake);
            start(measurement);
        }
        startRanges(types.entityTypes(Object.class), this.member.view());
        startPolling(types);
    }

    private void startRanges(List<String> types, HubView view) {
        // A member without entity types still has to stop the ranges of a removed type.
        BooleanSupplier used = () -> !types.isEmpty() || view.records().hasSeenEntities();
        startWhen(used, this.childRuntime.ranges().job());
        startWhen(used, this.undefinedRanges);
        if (!types.isEmpty() && this.host.lease().isRequired()) {
            RangeStarter starter = new RangeStarter(types, view.records(),
                    () -> this.member.isReady() && view.knowsAllNodes() && !view.isRedistributing(),
                    this.member.locator()::ownedOf, this.member.requests()::activate);
            start(Job.onDemand(Job.TICK, "start the remaining ranges", starter::startNext).orEvery(SECOND).blocking());
        }
        // Any unknown type may be an entity type. This job subscribes to its events,
        // which has to precede the first activation.
        startWhen(() -> this.lacksTypes || used.getAsBoolean(), this.entityRequests.directory().counts().job());
    }

    private void startPolling(ChildTypes types) {
        this.states.passivated().ifPresent((source) -> poll("check the passivated entities", source));
        this.entities.createAlarmPollers()
            .forEach((source) -> this.progress.watchAlarms(poll("poll the alarms of passivated entities", source)));
        for (String type : types.names()) {
            Duration retention = types.retention(type);
            if (retention != null) {
                poll("apply the retention of entity type '" + type + "'", this.entities.createRetentionSweep(type,
                        retention, this.childAccess.calls(), this.setup.cluster().texts()));
            }
        }
        DurableStateStore durable = this.setup.states().store().durable();
        if (durable != null && durable.children() != null) {
            poll("compare this member with the database", databaseMaintenance(durable));
        }
        TransactionalStore database = this.setup.states().store().database();
        if (database != null) {
            this.progress.watchMessages(poll("poll the stored messages", this.messages));
            poll("delete expired messages and keys",
                    new MessagePurge(database, this.member.locator()::isResponsibleFor));
            this.childRuntime.delivery().jobs().forEach(this::start);
        }
        poll("search for stored types that no member defines", this.undefinedTypes);
        List<String> continuing = types.entityTypes(Object.class).stream().filter(types::worksUncalled).toList();
        if (!continuing.isEmpty()) {
            poll("resume the entities of stopped ranges",
                    new RangeResumer(continuing, this.entityRequests.ranges().rules(),
                            this.setup.states().store().memory(), this.member.requests()::activate));
        }
        startWhen(this.progress::isNeeded,
                Job.every(WorkProgress.INTERVAL, "check the progress of due work", this.progress::check).blocking());
    }

    /** Start the jobs that need the registry. */
    void startCoordinating(CallerUpdates callers, StallReports stalls) {
        HubView view = this.member.view();
        start(callers.job());
        start(Job.every(StallReports.INTERVAL, "report blocked and stalled children", stalls::report));
        ScheduleReconciler schedules = new ScheduleReconciler(this.member);
        startWhen(schedules::isNeeded, Job.every(HALF_SECOND, "start schedules", schedules));
        LoadSampling sampling = view.ownership().distribution().loadSampling();
        if (sampling != null) {
            start(Job.every(sampling.interval(), "measure the load",
                    new LoadMeter(new LoadAverage(sampling), this::shareOfChildren, view::post)::measure));
        }
    }

    /**
     * Wake the jobs that depend on the members, if those have changed, and start the jobs
     * that are now needed. Called after each pass of the event loop.
     */
    void observe(List<Member> current) {
        if (!current.equals(this.members)) {
            this.members = current;
            this.lacksTypes = !current.stream()
                .flatMap((other) -> other.application().types().stream())
                .allMatch((type) -> type.isEmpty() || this.member.self().knows(type));
            this.undefinedRanges.wake();
            this.childRuntime.ranges().job().wake();
            this.entityRequests.directory().counts().job().runWithin(Job.TICK);
        }
        this.unstarted.forEach(this::startIfNeeded);
    }

    private void startWhen(BooleanSupplier needed, Job job) {
        this.unstarted.put(job, needed);
        startIfNeeded(job, needed);
    }

    private void startIfNeeded(Job job, BooleanSupplier needed) {
        if (needed.getAsBoolean() && this.unstarted.remove(job, needed)) {
            start(job);
        }
    }

    private void start(Job job) {
        job.start(this.member.scheduler());
    }

    private void watch(Job job) {
        if (!this.stopped) {
            this.watchdogs.add(job.start(Scheduler.WATCHDOG));
        }
    }

    private DueWork poll(String action, DueWork.Source source) {
        DueWork poll = new DueWork(action, source, () -> !this.stopped && this.member.isReady());
        this.polls.add(poll);
        Job.every(DueWork.INTERVAL, action, poll::run).blocking().start(this.member.scheduler(), DueWork.INTERVAL);
        return poll;
    }

    /**
     * Return this member's number of children relative to the average per member, scaled
     * so that the average is 0.5.
     */
    private double shareOfChildren() {
        double share = (double) this.member.view().records().size() / this.member.view().members().size();
        return (share == 0) ? 0 : this.childRuntime.threads().size() / (2 * share);
    }

    private DatabaseMaintenance databaseMaintenance(DurableStateStore durable) {
        HubView view = this.member.view();
        return new DatabaseMaintenance(this.member, this.childRuntime.registry(), this.host.checkpoints(),
                new RegistryComparison(durable, view.records(), this.setup.map(), view::post), () -> {
                    this.states.verifySoon();
                    this.childAccess.notifications().renewSoon();
                });
    }

    private UndefinedRanges undefinedRanges() {
        HubView view = this.member.view();
        return new UndefinedRanges(this.entityRequests.ranges().rules(),
                () -> view.quorum().held() && view.knowsAllNodes(),
                (keys) -> this.member.requests().stopUnchecked(keys, Ending.BY_HUB));
    }

    /**
     * End all jobs. Running polls are not interrupted, because that would close their
     * database connections.
     */
    synchronized void stop() {
        this.stopped = true;
        this.member.scheduler().close();
        this.callScheduler.close();
        this.watchdogs.forEach(Job::cancel);
        VirtualThreadSchedulerTuner.INSTANCE.remove(this);
        this.polls.forEach((poll) -> Threads.virtual("processhub-job").start(poll::run));
        this.states.close();
    }

    Entities entities() {
        return this.entities;
    }

    StateMaintenance states() {
        return this.states;
    }

    List<String> noProgress() {
        return this.progress.problems();
    }

    AlarmStatus alarms() {
        return this.entities.alarms().plus(this.host.timers().alarms());
    }

    @Nullable String undefinedTypes() {
        return this.undefinedTypes.problem();
    }

    MessageStore.Backlog backlog() {
        return this.messages.backlog();
    }

}
