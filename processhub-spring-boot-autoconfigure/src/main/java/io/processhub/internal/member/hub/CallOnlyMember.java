package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.member.hosting.ChildRuntime;
import io.processhub.internal.member.routing.ChildAccess;
import io.processhub.internal.member.view.RequestGate;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.support.time.Polling;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of {@link WorkerMember} on a member that only calls. It has no
 * coordinator, and keeps a {@link WorkerView} up to date instead. Its listener methods
 * never block. Thread-safe.
 */
final class CallOnlyMember implements Participation, Cluster.Listener {

    private final Cluster cluster;

    private final RequestGate gate;

    private final WorkerView workers;

    private final ChildRuntime hosting;

    private final ChildAccess calling;

    private final Erasures erasures;

    private final Consumer<String> lost;

    /**
     * Create an instance.
     * @param lost called with the reason if the cluster is lost permanently
     */
    CallOnlyMember(Cluster cluster, RequestGate gate, WorkerView workers, ChildRuntime hosting, ChildAccess calling,
            Erasures erasures, Consumer<String> lost) {
        this.cluster = cluster;
        this.gate = gate;
        this.workers = workers;
        this.hosting = hosting;
        this.calling = calling;
        this.erasures = erasures;
        this.lost = lost;
    }

    @Override
    public void start(@Nullable MemberId before, boolean waits) throws InterruptedException {
        this.gate.open();
        this.cluster.open(this);
        Polling.await(this.workers::isSettled, FIRST_SYNC_TIMEOUT);
    }

    @Override
    public void stop(Duration timeout) throws InterruptedException {
        this.gate.shut();
        this.workers.job().cancel();
        this.hosting.delivery().cancellations().flush();
        Polling.await(this.cluster::isIdle, Duration.ofSeconds(1));
        this.cluster.close();
    }

    @Override
    public void received(Message message) {
        switch (message) {
            case ErasureMessage erasure -> this.erasures.receive(erasure);
            case EntityMessage entities -> this.hosting.entityRequests().directory().receive(entities);
            case LimitMessage.Activity activity -> this.hosting.delivery().receive(activity);
            case CallMessage call -> this.calling.calls().receive(call);
            case Message.Watching watching -> this.calling.notifications().receive(watching);
            case Message.Progress progress -> this.calling.notifications().receive(progress);
            case Message.RegistryBuckets buckets -> this.workers.receive(buckets);
            case Message.WorkerStatus status -> {
                if (!this.workers.members().contains(status.member())) {
                    this.calling.notifications().renewSoon();
                }
                this.hosting.delivery().limits().introduced(status.member().id(), status.limits());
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
    public void nodesChanged(String self, List<String> nodes) {
        this.calling.notifications().nodesChanged(self, nodes);
        this.hosting.delivery().cancellations().workersChanged(nodes);
        this.workers.nodesChanged(self, nodes);
    }

    @Override
    public void repartitioning(boolean on) {
    }

    @Override
    public void undelivered(Message message) {
        if (message instanceof CallMessage.Calls calls) {
            this.calling.calls().undelivered(calls);
        }
    }

    @Override
    public void absent(String node) {
        this.calling.notifications().absent(node);
        this.workers.absent(node);
    }

    @Override
    public void ended(String reason) {
        this.lost.accept(reason);
    }

}
