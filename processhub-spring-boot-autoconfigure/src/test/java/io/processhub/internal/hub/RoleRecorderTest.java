package io.processhub.internal.hub;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.child.ChildHost;
import io.processhub.internal.child.ChildThreads;
import io.processhub.internal.child.LeaseDeadline;
import io.processhub.internal.child.ShutdownFlag;
import io.processhub.internal.entity.ChildTimers;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.internal.mailbox.ChildObserver;
import io.processhub.internal.monitor.ExecutionMonitor;
import io.processhub.internal.monitor.ExecutionSettings;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.runtime.MonotonicClock;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.state.EntitySettings;
import io.processhub.internal.state.HandoverSettings;
import io.processhub.internal.state.StateSettings;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.RoleRecorder;
import io.processhub.support.TestChildTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests {@link RoleRecorder} with a replica that ends while it is being promoted. */
class RoleRecorderTest {

    private static final ChildSpec SPEC = ChildSpec.of("a", "replica", null);

    private final RoleRecorder record = new RoleRecorder();

    private final TestChildTypes workers = new TestChildTypes();

    private final List<RoleRecorder.Replica> replicas = new CopyOnWriteArrayList<>();

    private final Queue<CoordinatorInput> signals = new ConcurrentLinkedQueue<>();

    private final ChildThreads supervisor = new ChildThreads(
            new ChildHost("test", this.workers.withBean("replica", (_) -> newReplica()),
                    new LeaseDeadline(new MonotonicClock()), new Checkpoints(new StateSettings(new MemoryStateStore(),
                            new JsonStateSerializer(), 1000, HandoverSettings.DEFAULT)),
                    (calls) -> {
                    }, ChildObserver.NONE, (key, state) -> {
                    }, this.signals::add, (event) -> {
                    }, new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Replication.Signal.ALL), new ShutdownFlag(),
                    new ExecutionMonitor(ExecutionSettings.DEFAULT), new ChildTimers(EntitySettings.DEFAULT), (_) -> {
                    }),
            (_) -> true);

    private RoleRecorder.Replica newReplica() {
        RoleRecorder.Replica replica = this.record.new Replica(new RoleRecorder.MemberToken(), this.workers);
        this.replicas.add(replica);
        return replica;
    }

    @AfterEach
    void close() {
        this.supervisor.close();
    }

    /** Role callbacks run on another thread and can arrive after the child has ended. */
    @Test
    void endedReplicaIsNotRecordedAsActive() {
        Claim claim = new Claim(new MemberId("m#1"), 1, Role.PASSIVE, Claim.State.RUNNING, 1, null);
        this.supervisor.start(new Effect.StartChild(SPEC, claim, 7));
        await()
            .untilAsserted(() -> assertThat(this.record.roles()).isEqualTo(Map.of(SPEC.key(), List.of(Role.PASSIVE))));
        this.supervisor.stop(new Effect.StopChild(SPEC.key(), 1, 1));
        await().until(() -> this.signals.stream().anyMatch(CoordinatorInput.ChildExited.class::isInstance));
        this.replicas.getFirst().onRole(Role.ACTIVE);
        assertThat(this.record.roles()).isEmpty();
        assertThat(this.record.violations()).isEmpty();
    }

}
