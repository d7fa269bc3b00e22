package io.processhub.internal.member.hub;

import java.util.List;
import java.util.function.Consumer;

import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.member.health.AddressWatch;
import io.processhub.internal.member.health.StallReports;
import io.processhub.internal.member.hosting.ChildRuntime;
import io.processhub.internal.member.maintenance.StateMaintenance;
import io.processhub.internal.member.request.OperatorCommandRouter;
import io.processhub.internal.member.routing.CallerUpdates;
import io.processhub.internal.member.routing.ChildAccess;
import io.processhub.internal.member.view.HubView;

/** Routes the messages and membership changes of the cluster. Never blocks. */
final class ClusterEventDispatcher implements Cluster.Listener {

    private final HubView view;

    private final OperatorCommandRouter operatorCommands;

    private final StallReports stalls;

    private final ChildRuntime childRuntime;

    private final ChildAccess childAccess;

    private final StateMaintenance states;

    private final SourceRefreshes refreshes;

    private final CallerUpdates callers;

    private final Erasures erasures;

    private final AddressWatch address;

    private final Consumer<String> lost;

    ClusterEventDispatcher(HubView view, OperatorCommandRouter operatorCommands, StallReports stalls,
            ChildRuntime childRuntime, ChildAccess childAccess, StateMaintenance states, SourceRefreshes refreshes,
            CallerUpdates callers, Erasures erasures, AddressWatch address, Consumer<String> lost) {
        this.view = view;
        this.operatorCommands = operatorCommands;
        this.stalls = stalls;
        this.childRuntime = childRuntime;
        this.childAccess = childAccess;
        this.states = states;
        this.refreshes = refreshes;
        this.callers = callers;
        this.erasures = erasures;
        this.address = address;
        this.lost = lost;
    }

    @Override
    public void anyNodeChanged(String self, List<String> nodes) {
        this.childAccess.notifications().nodesChanged(self, nodes);
        this.callers.nodesChanged(nodes);
    }

    @Override
    public void nodesChanged(String self, List<String> nodes) {
        this.address.check();
        this.states.nodesChanged(nodes);
        this.childRuntime.delivery().cancellations().workersChanged(nodes);
        this.view.post(new CoordinatorInput.NodesChanged(self, nodes));
    }

    @Override
    public void repartitioning(boolean on) {
        this.view.post(new CoordinatorInput.Repartitioning(on));
    }

    @Override
    public void received(Message message) {
        switch (message) {
            case Message.Hello hello -> {
                this.childRuntime.delivery().limits().introduced(hello.member().id(), hello.profile().limits());
                this.states.introduced(hello.member().node());
                this.childAccess.notifications().renewSoon();
                this.view.post(new CoordinatorInput.Received(hello));
            }
            case Message.Watching watching -> this.childAccess.notifications().receive(watching);
            case Message.Progress progress -> this.childAccess.notifications().receive(progress);
            case Message.Withdrawn withdrawn ->
                withdrawn.hints().forEach(this.childRuntime.delivery().cancellations()::receive);
            case Message.PollWorker poll -> this.callers.receive(poll);
            case Message.Stalls report -> this.stalls.receive(report);
            case ErasureMessage erasure -> this.erasures.receive(erasure);
            case EntityMessage entities -> this.childRuntime.entityRequests().directory().receive(entities);
            case LimitMessage limited -> this.childRuntime.delivery().receive(limited);
            case CallMessage call -> this.childAccess.calls().receive(call);
            case Message.Operate command -> this.operatorCommands.receive(command);
            case Message.PollSource _, Message.SourcePolled _ -> this.refreshes.receive(message);
            default -> this.view.post(new CoordinatorInput.Received(message));
        }
    }

    @Override
    public void undelivered(Message message) {
        if (message instanceof CallMessage.Calls calls) {
            this.childAccess.calls().undelivered(calls);
        }
    }

    @Override
    public void absent(String node) {
        this.childAccess.notifications().absent(node);
        this.view.post(new CoordinatorInput.Absent(node));
    }

    @Override
    public void ended(String reason) {
        this.lost.accept(reason);
    }

}
