package io.processhub.internal.hub;

import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.child.LeaseDeadline;
import io.processhub.internal.runtime.BackgroundWork;
import io.processhub.internal.runtime.Scheduler;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.time.MonotonicClock;

/**
 * What the parts of a {@link HubRun} share. Thread-safe.
 *
 * @param self this member as it started
 * @param executor runs the callbacks of callers
 * @param firstNumber the exclusive lower bound for the numbers of requests
 */
record MemberContext(Member self, HubView view, RequestGate gate, Requests requests, ChildLocator locator,
        LeaseDeadline lease, InstantSource clock, Scheduler scheduler, BackgroundWork background,
        ExecutorService executor, long firstNumber) {

    static MemberContext of(HubSetup setup, Member self, HubView view, MonotonicClock clock, long firstNumber) {
        HubSettings settings = setup.settings();
        ExecutorService executor = Executors
            .newThreadPerTaskExecutor(Threads.virtual("processhub-" + setup.hubId() + "-answer"));
        RequestGate gate = new RequestGate(setup.hubId(), self.id(), view, setup.cluster().isCallOnly());
        return new MemberContext(self, view, gate, new Requests(setup.hubId(), gate, setup.types(),
                setup.states().store(), view.records(), executor, view::post),
                new ChildLocator(self.id(), view, setup.map(), gate),
                new LeaseDeadline(clock, settings.partitionTolerance().quorum(1) > 0, settings.lease().duration(),
                        settings.lease().removalTimeout()),
                clock, new Scheduler("processhub-" + setup.hubId() + "-timer"),
                new BackgroundWork(setup.execution().connections()), executor, firstNumber);
    }

    MemberId id() {
        return this.self.id();
    }

    /** Return this member with its current status and weight. */
    Member localMember() {
        return this.view.members().stream().filter((member) -> member.id().equals(id())).findFirst().orElse(this.self);
    }

    /** Return whether this member may activate entities and start schedules. */
    boolean isReady() {
        return this.gate.isOpen() && this.view.quorum().held() && !this.view.isRejoining();
    }

    /** Return whether this is the oldest member that is not leaving. */
    boolean isOldest() {
        return this.view.members()
            .stream()
            .filter((member) -> !member.isLeaving())
            .limit(1)
            .anyMatch((member) -> member.id().equals(id()));
    }

}
