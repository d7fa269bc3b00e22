package io.processhub.internal.child;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent;
import io.processhub.RedundancyStrategy;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.type.ChildTypes;

/**
 * The collaborators that all incarnations on a member share. All of them are thread-safe.
 * @param hubId the ID of the hub
 * @param types creates the children's beans
 * @param lease determines until when children may run
 * @param checkpoints persists the children's state
 * @param back receives calls that a child did not execute
 * @param observer observes starts, stops and calls
 * @param offers receives the state of a duplicate instance that is stopped on this
 * member, to be merged into the surviving instance; must not block
 * @param signals receives lifecycle signals for the coordinator, usually on the child's
 * thread
 * @param events receives events to publish to the application
 * @param redundancy determines which replicas have state and are notified of their roles
 * @param leaving whether the member is shutting down, in which case an exception from a
 * child does not count as a failure
 * @param monitor monitors calls and callbacks
 */
public record ChildHost(String hubId, ChildTypes types, LeaseEnd lease, Checkpoints checkpoints,
        Consumer<List<IncomingCall>> back, ChildObserver observer, BiConsumer<ChildKey, byte[]> offers,
        Consumer<CoordinatorInput> signals, Consumer<ProcessHubEvent> events, RedundancyStrategy redundancy,
        ShutdownFlag leaving, ExecutionMonitor monitor) {

    /** Return a copy that sends lifecycle signals to the given consumer. */
    ChildHost with(Consumer<CoordinatorInput> signals) {
        return new ChildHost(this.hubId, this.types, this.lease, this.checkpoints, this.back, this.observer,
                this.offers, signals, this.events, this.redundancy, this.leaving, this.monitor);
    }

}
