package io.processhub.internal.execution.child;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.ChildContext;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.MonotonicClock;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.restart.ExitReason;
import io.processhub.runtime.StoredState;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.Tally;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestStateSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the promotion of a replica with controlled timing. */
@Tag("replicas")
@Tag("state")
class ActingClaimTest {

    private static final ChildSpec SPEC = ChildSpec.of("a", "tally", null);

    private static final long START_ID = 7;

    private final MemoryStateStore store = new MemoryStateStore();

    private final Queue<CoordinatorInput> signals = new ConcurrentLinkedQueue<>();

    private final List<Tally> beans = new CopyOnWriteArrayList<>();

    private final TestChildTypes workers = new TestChildTypes();

    private final Checkpoints checkpoints = new Checkpoints(
            TestStateSettings.of(this.store, new JsonStateSerializer(ValueJson.PLAIN), 1000, HandoverSettings.DEFAULT));

    private final MonotonicClock clock = new MonotonicClock();

    private final ChildHost host = ChildHost
        .standalone(this.workers.withBean("tally", (_) -> newTally()), this.checkpoints, new LeaseDeadline(this.clock),
                new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Replication.Signal.NONE), (_) -> {
                })
        .with(this.signals::add);

    private final ChildThreads supervisor = new ChildThreads(this.host, new Scheduler("test"), (_) -> true);

    private Tally newTally() {
        Tally tally = new Tally(this.workers, new Tally.Behavior());
        this.beans.add(tally);
        return tally;
    }

    @AfterEach
    void close() {
        this.store.fail(false);
        this.store.release();
        this.supervisor.interruptAll();
        await().until(() -> this.supervisor.alive().isEmpty());
        this.supervisor.close();
    }

    private static Claim claim(long epoch, Role role) {
        return new Claim(new MemberId("m#1"), epoch, role, Claim.State.RUNNING, 1, null);
    }

    /** Starts the child under epoch 1. */
    private ChildContext<?> start(Role role) {
        this.supervisor.start(new Effect.StartChild(SPEC, claim(1, role), START_ID));
        return running();
    }

    private ChildContext<?> running() {
        await().until(() -> this.workers.running().containsKey(SPEC.key()));
        return Objects.requireNonNull(this.workers.running().get(SPEC.key()));
    }

    /**
     * A thread that waited for the state would retain that stack memory for as long as
     * the child runs.
     */
    @Test
    void threadStartsOnlyAfterStateIsLoaded() {
        this.store.hold();
        saveOnOtherMember(0, 40);
        this.supervisor.start(new Effect.StartChild(SPEC, claim(1, Role.ACTIVE), START_ID));
        await().until(() -> this.store.opens() == 1);
        await().during(Duration.ofMillis(200)).untilAsserted(() -> assertThat(this.beans).isEmpty());
        this.store.release();
        running();
        assertThat(this.beans.getFirst().value()).isEqualTo(40);
        assertThat(this.store.opens()).isEqualTo(1);
    }

    /**
     * Simulates a machine that cannot create another thread by starting the thread
     * beforehand.
     */
    @Test
    void childFailsWhenItsThreadCannotStart() {
        Incarnation incarnation = new Incarnation(new Effect.StartChild(SPEC, claim(1, Role.PASSIVE), START_ID),
                this.host, new PrewarmedBeans(this.host.types(), this.host.checkpoints().bytes(), this.signals::add,
                        this.host.monitor()),
                (_) -> true);
        incarnation.thread().start();
        running();
        incarnation.start();
        assertThat(this.signals).anyMatch((signal) -> signal instanceof CoordinatorInput.ChildExited exited
                && exited.reason() instanceof ExitReason.Failed);
        incarnation.interrupt();
        awaitEnd();
    }

    @Test
    void stopDoesNotWaitForState() {
        this.store.hold();
        this.supervisor.start(new Effect.StartChild(SPEC, claim(1, Role.ACTIVE), START_ID));
        this.supervisor.stop(new Effect.StopChild(SPEC.key(), 1, 1, false));
        awaitEnd();
    }

    private void follow(long epoch, Role role) {
        this.supervisor.changeClaim(new Effect.ChangeClaim(SPEC.key(), 1, 1, claim(epoch, role)));
    }

    private static void awaitRole(ChildContext<?> child, long epoch, Role role) {
        await().until(() -> child.epoch() == epoch && child.role() == role);
    }

    /** Simulate another member that has opened the state and saved a new count. */
    private void saveOnOtherMember(long epoch, long count) {
        this.store.write(SPEC.key(), new StoredState(START_ID, epoch, 100,
                "{\"count\":%d}".formatted(count).getBytes(StandardCharsets.UTF_8)));
    }

    private void awaitEnd() {
        await().until(() -> this.signals.stream()
            .anyMatch((signal) -> signal instanceof CoordinatorInput.ChildExited exited
                    && exited.reason() instanceof ExitReason.Stopped));
    }

    @Test
    void limitSetDuringPromotionAppliesOnceActive() {
        ChildContext<?> child = start(Role.PASSIVE);
        this.store.hold();
        follow(2, Role.ACTIVE);
        this.supervisor.limit(new Effect.Limit(SPEC.key(), 2, this.clock.instant()));
        this.store.release();
        awaitRole(child, 2, Role.ACTIVE);
        assertThat(child.isActive()).isFalse();
    }

    @Test
    void limitLiftedDuringPromotionDoesNotApply() {
        ChildContext<?> child = start(Role.PASSIVE);
        this.store.hold();
        follow(2, Role.ACTIVE);
        this.supervisor.limit(new Effect.Limit(SPEC.key(), 2, this.clock.instant()));
        this.supervisor.limit(new Effect.Limit(SPEC.key(), 2, null));
        this.store.release();
        awaitRole(child, 2, Role.ACTIVE);
        assertThat(child.isActive()).isTrue();
    }

    @Test
    void limitOfNewerClaimAppliesToStandbyOnlyAfterPromotion() {
        ChildContext<?> child = start(Role.PASSIVE);
        this.supervisor.limit(new Effect.Limit(SPEC.key(), 2, this.clock.instant()));
        assertThat(child.isActive()).isTrue();
        follow(2, Role.ACTIVE);
        awaitRole(child, 2, Role.ACTIVE);
        assertThat(child.isActive()).isFalse();
    }

    /** The lease that the replica relies on already refers to the newer epoch. */
    @Test
    void limitOfNewerClaimAppliesToActiveReplicaImmediately() {
        ChildContext<?> child = start(Role.ACTIVE);
        this.supervisor.limit(new Effect.Limit(SPEC.key(), 2, this.clock.instant()));
        assertThat(child.isActive()).isFalse();
    }

    @Test
    void limitOfOlderClaimIsIgnored() {
        ChildContext<?> child = start(Role.ACTIVE);
        follow(3, Role.ACTIVE);
        awaitRole(child, 3, Role.ACTIVE);
        this.supervisor.limit(new Effect.Limit(SPEC.key(), 2, this.clock.instant()));
        assertThat(child.isActive()).isTrue();
    }

    @Test
    void standbyCheckpointIsIgnoredAndPromotionLoadsNewestState() {
        ChildContext<?> child = start(Role.PASSIVE);
        Tally tally = this.beans.getFirst();
        saveOnOtherMember(2, 40);
        tally.count();
        tally.checkpoint();
        assertThat(this.checkpoints.counts().taken()).isZero();
        follow(3, Role.ACTIVE);
        awaitRole(child, 3, Role.ACTIVE);
        assertThat(tally.value()).isEqualTo(40);
        tally.count();
        tally.checkpoint();
        await().until(() -> this.checkpoints.counts().written() == 1);
        assertThat(child.isActive()).isTrue();
        assertThat(this.beans).hasSize(1);
    }

    @Test
    void stopEndsAPromotionThatWaitsForTheState() {
        start(Role.PASSIVE);
        this.store.fail(true);
        follow(2, Role.ACTIVE);
        await().until(() -> this.store.opens() > 0);
        this.supervisor.stop(new Effect.StopChild(SPEC.key(), 1, 1, false));
        awaitEnd();
    }

    @Test
    void endedReplicaIsNotPromoted() throws Exception {
        Queue<Claim> followed = new ConcurrentLinkedQueue<>();
        ActingClaim promotion = new ActingClaim(new Effect.StartChild(SPEC, claim(1, Role.PASSIVE), START_ID),
                this.host, new ExecutionState(this.host.lease(), Thread.currentThread(), () -> {
                }), followed::add, () -> {
                }, (_) -> false);
        promotion.begin(this.host.types().create(SPEC));
        promotion.end();
        promotion.changeClaim(claim(2, Role.ACTIVE));
        await().during(Duration.ofMillis(300)).until(() -> this.store.opens() == 0 && followed.isEmpty());
    }

}
