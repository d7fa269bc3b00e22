package io.processhub.internal.child;

import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent;
import io.processhub.RedundancyStrategy;
import io.processhub.internal.entity.ChildTimers;
import io.processhub.internal.mailbox.ChildObserver;
import io.processhub.internal.mailbox.IncomingCall;
import io.processhub.internal.mailbox.MemberWork;
import io.processhub.internal.mailbox.RunningWork;
import io.processhub.internal.monitor.ExecutionMonitor;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.type.ChildTypes;

/**
 * The collaborators that all children on a member share. All of them are thread-safe.
 *
 * @param hubId the ID of the hub
 * @param types creates the children's beans
 * @param lease determines until when children may run
 * @param checkpoints persists the children's state
 * @param returnedCalls receives calls that a child did not execute
 * @param observer observes starts, stops and calls
 * @param stateOffers receives the state of a child that is stopped here because it also
 * runs on another member, and sends the state there to be merged; must not block
 * @param signals notifies the coordinator of lifecycle changes, usually on the child's
 * thread
 * @param events receives events to publish to the application
 * @param redundancy determines which replicas have state and are notified of their roles
 * @param shutdownFlag whether the member is shutting down, in which case an exception
 * from a child does not count as a failure
 * @param monitor monitors calls and callbacks
 * @param timers fires alarms and passivates entities
 * @param deliveries makes a child execute its stored messages; must not block
 * @param deletions keeps deleted entities from being activated again
 * @param work returns the tracker of the running work of a new incarnation, given its
 * type
 */
public record ChildHost(String hubId, ChildTypes types, LeaseDeadline lease, Checkpoints checkpoints,
        Consumer<List<IncomingCall>> returnedCalls, ChildObserver observer, BiConsumer<ChildKey, byte[]> stateOffers,
        Consumer<CoordinatorInput> signals, Consumer<ProcessHubEvent> events, RedundancyStrategy redundancy,
        ShutdownFlag shutdownFlag, ExecutionMonitor monitor, ChildTimers timers, Consumer<ChildKey> deliveries,
        Deletions deletions, Function<String, RunningWork> work) {

    /** Create the host of children that run without a hub. */
    public ChildHost(String hubId, ChildTypes types, LeaseDeadline lease, Checkpoints checkpoints,
            Consumer<List<IncomingCall>> returnedCalls, ChildObserver observer,
            BiConsumer<ChildKey, byte[]> stateOffers, Consumer<CoordinatorInput> signals,
            Consumer<ProcessHubEvent> events, RedundancyStrategy redundancy, ShutdownFlag shutdownFlag,
            ExecutionMonitor monitor, ChildTimers timers, Consumer<ChildKey> deliveries) {
        this(hubId, types, lease, checkpoints, returnedCalls, observer, stateOffers, signals, events, redundancy,
                shutdownFlag, monitor, timers, deliveries, Deletions.NONE,
                new MemberWork(monitor, Duration.ofMinutes(10))::track);
    }

    /** Return a copy that sends lifecycle signals to the given consumer. */
    public ChildHost with(Consumer<CoordinatorInput> signals) {
        return with(signals, this.lease, this.deletions, this.work);
    }

    ChildHost with(Consumer<CoordinatorInput> signals, LeaseDeadline deadline, Deletions deletions,
            Function<String, RunningWork> work) {
        return new ChildHost(this.hubId, this.types, deadline, this.checkpoints, this.returnedCalls, this.observer,
                this.stateOffers, signals, this.events, this.redundancy, this.shutdownFlag, this.monitor, this.timers,
                this.deliveries, deletions, work);
    }

}
