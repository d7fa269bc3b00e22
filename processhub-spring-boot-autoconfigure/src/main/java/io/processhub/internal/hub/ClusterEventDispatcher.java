package io.processhub.internal.hub;

import java.util.List;

import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.EntityMessage;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.runtime.Cluster;

/** Routes the messages and membership changes of the cluster. Never blocks. */
record ClusterEventDispatcher(HubRun run, StateMaintenance maintenance, SourceRefreshes refreshes,
        CallerUpdates callers) implements Cluster.Listener {

    @Override
    public void anyNodeChanged(String self, List<String> nodes) {
        this.run.notifications().nodesChanged(self, nodes);
        this.callers.nodesChanged(nodes);
    }

    @Override
    public void nodesChanged(String self, List<String> nodes) {
        this.maintenance.nodesChanged(nodes);
        this.run.post(new CoordinatorInput.NodesChanged(self, nodes));
    }

    @Override
    public void repartitioning(boolean on) {
        this.run.post(new CoordinatorInput.Repartitioning(on));
    }

    @Override
    public void received(Message message) {
        switch (message) {
            case Message.Hello hello -> {
                this.maintenance.introduced(hello.member().node());
                this.run.notifications().renewSoon();
                this.run.post(new CoordinatorInput.Received(hello));
            }
            case Message.Watching watching -> this.run.notifications().receive(watching);
            case Message.PollWorker poll -> this.callers.receive(poll);
            case Message.Stalls report -> this.run.stalls().receive(report);
            case EntityMessage entities -> this.run.entityRequests().directory().receive(entities);
            case CallMessage call -> this.run.calls().receive(call);
            case Message.Operate command -> this.run.operatorCommands().receive(command);
            case Message.PollSource _, Message.SourcePolled _ -> this.refreshes.receive(message);
            default -> this.run.post(new CoordinatorInput.Received(message));
        }
    }

    @Override
    public void undelivered(Message message) {
        if (message instanceof CallMessage.Calls undelivered) {
            this.run.calls().undelivered(undelivered);
        }
    }

    @Override
    public void absent(String node) {
        this.run.post(new CoordinatorInput.Absent(node));
    }

    @Override
    public void ended(String reason) {
        this.run.end(reason);
    }

}
