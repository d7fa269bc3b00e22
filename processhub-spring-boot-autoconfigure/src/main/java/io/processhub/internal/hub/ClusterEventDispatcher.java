package io.processhub.internal.hub;

import java.util.List;
import java.util.function.Consumer;

import io.processhub.internal.call.HubCalls;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.runtime.Cluster;

/**
 * What a cluster tells a hub: calls go to the calls, what operators want to this member,
 * everything else to the loop.
 *
 * @param calls calls of this member and to its children
 * @param operators hears what operators want of this member
 * @param refreshes receives requests to poll a source, and their responses
 * @param loop the hub's loop
 * @param end called with a reason when the cluster is lost for good
 */
record ClusterEventDispatcher(HubCalls calls, Consumer<Message.Operate> operators, Consumer<Message> refreshes,
        Consumer<CoordinatorInput> loop, Consumer<String> end) implements Cluster.Listener {

    @Override
    public void nodesChanged(String self, List<String> nodes, int protocol) {
        this.loop.accept(new CoordinatorInput.NodesChanged(self, nodes, protocol));
    }

    @Override
    public void repartitioning(boolean on) {
        this.loop.accept(new CoordinatorInput.Repartitioning(on));
    }

    @Override
    public void received(Message message) {
        if (message instanceof CallMessage call) {
            this.calls.receive(call);
        }
        else if (message instanceof Message.Operate wish) {
            this.operators.accept(wish);
        }
        else if (message instanceof Message.PollSource || message instanceof Message.SourcePolled) {
            this.refreshes.accept(message);
        }
        else {
            this.loop.accept(new CoordinatorInput.Received(message));
        }
    }

    @Override
    public void undelivered(Message message) {
        if (message instanceof CallMessage.Calls undelivered) {
            this.calls.undelivered(undelivered);
        }
    }

    @Override
    public void absent(String node) {
        this.loop.accept(new CoordinatorInput.Absent(node));
    }

    @Override
    public void ended(String reason) {
        this.end.accept(reason);
    }

}
