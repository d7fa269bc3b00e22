package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.processhub.HubNotRunningException;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubException;
import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.execution.call.HubCalls;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.health.AddressWatch;
import io.processhub.internal.member.health.Vitals;
import io.processhub.internal.member.hosting.ChildRuntime;
import io.processhub.internal.member.loop.CoordinatorView;
import io.processhub.internal.member.request.RequestSubmitter;
import io.processhub.internal.member.routing.ChildAccess;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.member.view.RequestGate;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.MonotonicClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A hub on this member, from one start to the next stop. Restarting the hub creates a new
 * instance, which has a new boot ID. It only assembles the parts: {@link ChildRuntime},
 * {@link ChildAccess}, and either {@link WorkerMember} or {@link CallOnlyMember}, and
 * their {@link PeriodicWork}. Can be started once and stopped once. Thread-safe.
 */
final class HubRun {

    private static final Logger log = EscapingLogger.of(HubRun.class);

    /** Each start of the hub gets its own range of 2<sup>40</sup> request numbers. */
    private static final int REQUEST_NUMBER_BITS = 40;

    private final HubSetup setup;

    private final MemberContext member;

    private final ChildRuntime childRuntime;

    private final ChildAccess childAccess;

    private final Participation participation;

    private final PeriodicWork work;

    private final Erasures erasures;

    private final AddressWatch address;

    private final Runnable onLost;

    /**
     * Create an instance that has not started.
     * @param number how often this hub has been started before
     * @param self this member, with a new boot ID
     * @param onLost called when only a restart of the application can restore the hub
     */
    HubRun(long number, HubSetup setup, Member self, SourceRefreshes refreshes, Runnable onLost) {
        // A response to a request from before the hub's restart must not match a new one.
        long firstNumber = number << REQUEST_NUMBER_BITS;
        // Members compare each other's timestamps in epochs and in records.
        MonotonicClock clock = new MonotonicClock(setup.cluster().time());
        HubView view = setup.cluster().isCallOnly() ? new WorkerView(setup, self)
                : CoordinatorView.of(setup, self, clock, firstNumber);
        this.setup = setup;
        this.member = MemberContext.of(setup, self, view, clock, firstNumber);
        this.childAccess = ChildAccess.of(setup, this.member);
        this.childRuntime = new ChildRuntime(setup, this.member, this.childAccess);
        this.work = new PeriodicWork(setup, this.member, this.childRuntime, this.childAccess);
        this.erasures = new Erasures(this, setup, this.work.entities());
        this.onLost = onLost;
        this.address = new AddressWatch(setup, this.member, this::end);
        this.participation = (view instanceof CoordinatorView coordination)
                ? new WorkerMember(setup, this.member, coordination, this.childRuntime, this.childAccess, this.work,
                        refreshes, this.erasures, this.address, this::end)
                : new CallOnlyMember(setup.cluster(), gate(), (WorkerView) view, this.childRuntime, this.childAccess,
                        this.erasures, this::end);
    }

    /** See {@link Participation#start}. */
    void start(@Nullable MemberId before, boolean waits) throws InterruptedException {
        this.work.startCalling(this.address);
        try {
            this.participation.start(before, waits);
        }
        catch (RuntimeException | Error ex) {
            this.work.stop();
            throw ex;
        }
    }

    /** Handle the permanent loss of the cluster. */
    private void end(String reason) {
        log.error("Hub {} has lost its cluster and is stopping all its children: {}. Restart the application.",
                this.setup.hubId(), reason);
        gate().end(reason);
        this.setup.listener().accept(new ProcessHubEvent.HubStopping(reason));
        view().post(new CoordinatorInput.Lost(reason));
        // Interrupt the children directly, because the event loop may have a backlog.
        this.childRuntime.threads().interruptAll();
        failAll();
        this.onLost.run();
    }

    /**
     * Hand over the children, leave the hub and stop the remaining children. Returns when
     * all have stopped, at most a few seconds after the timeout.
     */
    void stop(Duration timeout) throws InterruptedException {
        try {
            this.participation.stop(timeout);
            this.setup.arbiter().release();
        }
        finally {
            this.work.stop();
        }
        failAll();
        this.member.executor().shutdown();
    }

    private void failAll() {
        HubNotRunningException reason = gate().closed();
        this.member.background().close(reason);
        requests().failAll(reason);
        calls().failAll(reason);
        this.childAccess.notifications().disconnect();
    }

    MemberContext member() {
        return this.member;
    }

    HubView view() {
        return this.member.view();
    }

    RequestGate gate() {
        return this.member.gate();
    }

    RequestSubmitter requests() {
        return this.member.requests();
    }

    ChildRuntime childRuntime() {
        return this.childRuntime;
    }

    ChildAccess childAccess() {
        return this.childAccess;
    }

    Erasures erasures() {
        return this.erasures;
    }

    HubCalls calls() {
        return this.childAccess.calls();
    }

    Participation participation() {
        return this.participation;
    }

    /**
     * Return the part that coordinates children, which a member that only calls lacks.
     */
    Optional<WorkerMember> workerMember() {
        return (this.participation instanceof WorkerMember workerMember) ? Optional.of(workerMember) : Optional.empty();
    }

    /** Return the part that coordinates children, or throw if this member only calls. */
    WorkerMember requireWorkerMember() {
        gate().requireWorker();
        return workerMember().orElseThrow();
    }

    /**
     * Return whether this member's database may be a former primary with outdated states.
     */
    boolean doubtsDatabase() {
        return view().restrictions().mayBeReplaced() && gate().isListening() && this.member.lease().isExpired();
    }

    /**
     * Wait, as a call would, until this member can trust its database.
     * @throws ProcessHubException if it loses its quorum instead
     */
    void awaitTrustedDatabase() {
        if (doubtsDatabase() && !this.member.lease().await(() -> doubtsDatabase() && view().quorum().held())
                && doubtsDatabase()) {
            throw new ProcessHubException(
                    "The stored state cannot be read on this member. It has neither the votes of all members"
                            + " nor a recent commit, so its database may be a former primary.");
        }
    }

    List<String> noProgress() {
        return this.work.noProgress();
    }

    Vitals vitals() {
        Optional<HubCoordinator> coordinator = workerMember().map(WorkerMember::coordinator);
        Map<String, Integer> stalled = new LinkedHashMap<>();
        coordinator.ifPresent((own) -> own.stalledChildren().forEach((step, count) -> stalled.put(step.id(), count)));
        return new Vitals(workerMember().map(WorkerMember::loopLag).orElse(Duration.ZERO),
                this.member.lease().remaining(),
                coordinator.map((own) -> own.registry().synchronizer().repairs()).orElse(0L),
                coordinator.map(HubCoordinator::arbiterFailure).orElse(null), this.setup.isArbitrated(), stalled,
                this.setup.states().store().durableWrites(), this.work.alarms(), this.work.backlog(),
                this.childRuntime.threads().host().timers().failedActivation().get(), this.work.undefinedTypes());
    }

}
