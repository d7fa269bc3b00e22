package io.processhub.internal.hub;

import java.util.List;

import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.protocol.EntityMessage;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VotingMessage;
import io.processhub.internal.runtime.Cluster;

/**
 * Routes the messages and membership changes of the cluster on a member that only calls.
 * Never blocks.
 */
record CallerEventDispatcher(HubRun run, WorkerView workers, Cluster cluster) implements Cluster.Listener {

    @Override
    public void nodesChanged(String self, List<String> nodes) {
        this.run.notifications().nodesChanged(self, nodes);
        this.workers.nodesChanged(self, nodes);
    }

    @Override
    public void repartitioning(boolean on) {
    }

    @Override
    public void received(Message message) {
        switch (message) {
            case EntityMessage entities -> this.run.entityRequests().directory().receive(entities);
            case CallMessage call -> this.run.calls().receive(call);
            case Message.Watching watching -> this.run.notifications().receive(watching);
            case Message.RegistryBuckets buckets -> this.workers.receive(buckets);
            case Message.WorkerStatus status -> {
                if (!this.workers.members().contains(status.member())) {
                    this.run.notifications().renewSoon();
                }
                this.workers.receive(status);
            }
            case VotingMessage.RemovalRequest request -> {
                if (this.workers.servesWithout(request.node())) {
                    this.cluster.remove(request.node());
                }
            }
            default -> {
                // Only coordinators need the other messages.
            }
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
        this.workers.absent(node);
    }

    @Override
    public void ended(String reason) {
        this.run.end(reason);
    }

}
