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

    private final ChildRuntime childRuntime;

    private final ChildAccess childAccess;

    private final Erasures erasures;

    private final Consumer<String> lost;

    /**
     * Create an instance.
     * @param lost called with the reason if the cluster is lost permanently
     */
    CallOnlyMember(Cluster cluster, RequestGate gate, WorkerView workers, ChildRuntime childRuntime,
            ChildAccess childAccess, Erasures erasures, Consumer<String> lost) {
        this.cluster = cluster;
        this.gate = gate;
        this.workers = workers;
        this.childRuntime = childRuntime;
        this.childAccess = childAccess;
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
        this.childRuntime.delivery().cancellations().flush();
        Polling.await(this.cluster::isIdle, Duration.ofSeconds(1));
        this.cluster.close();
    }

    @Override
    public void received(Message message) {
        switch (message) {
            case ErasureMessage erasure -> this.erasures.receive(erasure);
            case EntityMessage entities -> this.childRuntime.entityRequests().directory().receive(entities);
            case LimitMessage.Activity activity -> this.childRuntime.delivery().receive(activity);
            case CallMessage call -> this.childAccess.calls().receive(call);
            case Message.Watching watching -> this.childAccess.notifications().receive(watching);
            case Message.Progress progress -> this.childAccess.notifications().receive(progress);
            case Message.RegistryBuckets buckets -> this.workers.receive(buckets);
            case Message.WorkerStatus status -> {
                if (!this.workers.members().contains(status.member())) {
                    this.childAccess.notifications().renewSoon();
                }
                this.childRuntime.delivery().limits().introduced(status.member().id(), status.limits());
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
        this.childAccess.notifications().nodesChanged(self, nodes);
        this.childRuntime.delivery().cancellations().workersChanged(nodes);
        this.workers.nodesChanged(self, nodes);
    }

    @Override
    public void repartitioning(boolean on) {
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
        this.workers.absent(node);
    }

    @Override
    public void ended(String reason) {
        this.lost.accept(reason);
    }

}
