package io.processhub.internal.member.context;

import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.execution.child.LeaseDeadline;
import io.processhub.internal.member.request.RequestSubmitter;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.ChildLocator;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.member.view.RequestGate;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.MonotonicClock;

/**
 * What the parts of a {@code HubRun} share. Thread-safe.
 *
 * @param self this member as it started
 * @param executor runs the callbacks of callers
 * @param firstNumber the exclusive lower bound for the numbers of requests
 */
public record MemberContext(Member self, HubView view, RequestGate gate, RequestSubmitter requests,
        ChildLocator locator, LeaseDeadline lease, InstantSource clock, Scheduler scheduler, BackgroundWork background,
        ExecutorService executor, long firstNumber) {

    public static MemberContext of(HubSetup setup, Member self, HubView view, MonotonicClock clock, long firstNumber) {
        HubSettings settings = setup.settings();
        ExecutorService executor = Executors
            .newThreadPerTaskExecutor(Threads.virtual("processhub-" + setup.hubId() + "-answer"));
        RequestGate gate = new RequestGate(setup.hubId(), self.id(), view, setup.cluster().isCallOnly());
        return new MemberContext(self, view, gate, new RequestSubmitter(setup.hubId(), gate, setup.types(),
                setup.states().store(), view.records(), executor, view::post),
                new ChildLocator(self.id(), view, setup.map(), gate),
                new LeaseDeadline(clock, settings.partitionTolerance().quorum(1) > 0, settings.lease().duration(),
                        settings.lease().removalTimeout()),
                clock, new Scheduler("processhub-" + setup.hubId() + "-timer"),
                new BackgroundWork(setup.execution().connections()), executor, firstNumber);
    }

    public MemberId id() {
        return this.self.id();
    }

    /** Return this member with its current status and weight. */
    public Member localMember() {
        return this.view.members().stream().filter((member) -> member.id().equals(id())).findFirst().orElse(this.self);
    }

    /** Return whether this member may activate entities and start schedules. */
    public boolean isReady() {
        return this.gate.isOpen() && this.view.quorum().held() && !this.view.isRejoining();
    }

    /** Return whether this is the oldest member that is not leaving. */
    public boolean isOldest() {
        return this.view.members()
            .stream()
            .filter((member) -> !member.isLeaving())
            .limit(1)
            .anyMatch((member) -> member.id().equals(id()));
    }

}
