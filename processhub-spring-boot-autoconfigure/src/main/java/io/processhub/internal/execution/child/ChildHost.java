package io.processhub.internal.execution.child;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent;
import io.processhub.RedundancyStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.execution.entity.ChildTimers;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.mailbox.MemberWork;
import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.progress.ProgressBoard;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.StateOffers;

/**
 * The collaborators that the children on a member share. All of them are thread-safe.
 *
 * @param types creates the children's beans
 * @param checkpoints persists the children's state
 * @param timers fires alarms and passivates entities
 * @param monitor monitors calls and callbacks
 */
public record ChildHost(ChildTypes types, Checkpoints checkpoints, ChildTimers timers, ExecutionMonitor monitor,
        HubContext member, Outputs outputs, Supervisor supervisor) {

    /** Create the host of children that run without a hub. */
    public static ChildHost standalone(ChildTypes types, Checkpoints checkpoints, LeaseDeadline lease,
            RedundancyStrategy redundancy, Consumer<List<IncomingCall>> returnedCalls) {
        ExecutionMonitor monitor = new ExecutionMonitor(ExecutionSettings.DEFAULT);
        return new ChildHost(types, checkpoints, new ChildTimers(checkpoints.entities()), monitor,
                new HubContext("test", redundancy, ChildObserver.NONE, new ShutdownFlag()),
                new Outputs(returnedCalls, (_, _, _, _) -> {
                }, ChildHost::ignore, ChildHost::ignore, new ProgressBoard(types.json())),
                new Supervisor(ChildHost::ignore, lease, Deletions.NONE,
                        new MemberWork(monitor, Duration.ofMinutes(10))::track));
    }

    private static void ignore(Object output) {
    }

    /** Return a copy that sends lifecycle signals to the given consumer. */
    public ChildHost with(Consumer<CoordinatorInput> signals) {
        return under(new Supervisor(signals, lease(), this.supervisor.deletions(), this.supervisor.work()));
    }

    ChildHost under(Supervisor other) {
        return new ChildHost(this.types, this.checkpoints, this.timers, this.monitor, this.member, this.outputs, other);
    }

    public LeaseDeadline lease() {
        return this.supervisor.lease();
    }

    /** Report a change in a child's lifecycle to its supervisor. */
    public void signal(CoordinatorInput signal) {
        this.supervisor.signals().accept(signal);
    }

    /**
     * The hub on this member.
     *
     * @param redundancy determines which replicas have state and are notified of their
     * roles
     * @param observer observes starts, stops and calls
     */
    public record HubContext(String hubId, RedundancyStrategy redundancy, ChildObserver observer,
            ShutdownFlag shutdownFlag) {
    }

    /**
     * Receives what children pass to the rest of the hub.
     *
     * @param returnedCalls receives calls that a child did not execute
     * @param stateOffers receives the state of a child that is stopped here because it
     * also runs on another member, and sends the state there to be merged; must not block
     * @param events receives events to publish to the application
     * @param deliveries makes a child execute its stored messages; must not block
     * @param progress receives the progress of running work
     */
    public record Outputs(Consumer<List<IncomingCall>> returnedCalls, StateOffers stateOffers,
            Consumer<ProcessHubEvent> events, Consumer<ChildKey> deliveries, ProgressBoard progress) {
    }

    /**
     * What decides when a child runs: the coordinator, or the range of an entity.
     *
     * @param signals receives lifecycle changes, usually on the child's thread
     * @param lease determines until when children may run
     * @param deletions keeps deleted entities from being activated again
     * @param work returns the tracker of the running work of a new incarnation, given its
     * type
     */
    public record Supervisor(Consumer<CoordinatorInput> signals, LeaseDeadline lease, Deletions deletions,
            Function<String, RunningWork> work) {
    }

}
