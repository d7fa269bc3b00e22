package io.processhub.internal.child;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.durability.DurableTables;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.state.Checkpoints;
import io.processhub.internal.state.EntitySettings;
import io.processhub.internal.state.HandoverSettings;
import io.processhub.internal.state.MessageSettings;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.store.DurableStateStore;
import io.processhub.internal.store.HubStores;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.ReplicatedStateStore;
import io.processhub.internal.store.StateRows;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.WriteMonitor;
import io.processhub.internal.store.jdbc.JdbcEntityStore;
import io.processhub.internal.time.MonotonicClock;
import io.processhub.internal.transaction.StateBinding;
import io.processhub.internal.transaction.UnitOfWork;
import io.processhub.redundancy.Replication;
import io.processhub.support.H2Databases;
import io.processhub.support.ReadOnlyStateStore;
import io.processhub.support.Tally;
import io.processhub.support.TestApplications;
import io.processhub.support.TestChildTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** An entity continues on a member that was frozen, possibly throughout an erasure. */
class LostLeaseTest {

    private final CompletableFuture<Boolean> construction = new CompletableFuture<>();

    private final TestChildTypes types = new TestChildTypes().slowToBuild("tally", this.construction)
        .withBean("tally", (workers) -> new Tally(workers, new Tally.Behavior()));

    private final MonotonicClock clock = new MonotonicClock();

    private final LeaseDeadline lease = new LeaseDeadline(this.clock, true, Duration.ZERO, Duration.ZERO);

    private final JdbcEntityStore rows = createTable();

    private final Queue<CoordinatorInput> signals = new ConcurrentLinkedQueue<>();

    private Incarnation entity;

    @AfterEach
    void stop() {
        this.entity.stop(false);
        await().until(() -> this.signals.stream().anyMatch(CoordinatorInput.ChildExited.class::isInstance));
    }

    @Test
    void interruptedActivationRemovesItsEmptyRow() {
        ChildKey key = start("tally");
        await().until(() -> !this.rows.read(List.of(key)).isEmpty());

        loseLease();
        this.entity.stop(false);
        await().until(() -> this.rows.read(List.of(key)).isEmpty());
    }

    @Test
    void completedActivationRemovesItsEmptyRow() throws InterruptedException {
        ChildKey key = start("tally");
        this.entity.claim().loader().load(false);
        assertThat(this.rows.read(List.of(key))).containsKey(key);

        loseLease();
        this.entity.stop(false);
        await().until(() -> this.rows.read(List.of(key)).isEmpty());
    }

    @Test
    void callOfAnEntityWithoutAStateSendsNothing() {
        ChildKey key = start("idle");
        await().until(() -> this.types.running().containsKey(key));
        send(this.entity.state());

        loseLease();
        assertThatThrownBy(() -> send(this.entity.state())).isInstanceOf(ChildStateException.class)
            .hasMessageContaining("lost its claim or lease");
    }

    private static void send(StateBinding sender) {
        UnitOfWork call = sender.begin("ask()", false, null);
        call.transaction()
            .add(new MessageChange.Send(new StoredMessage("a", "a", sender.key().value(),
                    new StoredMessage.Invocation("receiver", "work()", "[]"), null, "{}", 1, 0,
                    StoredMessage.Status.PENDING, 0, null)));
        call.finish(null);
    }

    private void loseLease() {
        this.lease.renew(this.clock.instant().minusSeconds(1));
    }

    private static JdbcEntityStore createTable() {
        DataSource database = H2Databases.inMemory();
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.createForEntities(database);
        return new JdbcEntityStore(database, tables, "hub", TestApplications.LONG);
    }

    private ChildKey start(String type) {
        WriteMonitor monitor = new WriteMonitor(System::nanoTime);
        DurableStateStore durable = new DurableStateStore(new EmptyMap(), null,
                new StateRows(this.rows, null, monitor, InstantSource.system()), null, monitor);
        Checkpoints checkpoints = new Checkpoints(
                new StateSettings(new HubStores(new EmptyMap(), durable, (_) -> true), new JsonStateSerializer(), 1000,
                        HandoverSettings.DEFAULT, EntitySettings.DEFAULT, MessageSettings.DEFAULT));
        Replication redundancy = new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE,
                Replication.Signal.NONE);
        ChildHost host = ChildHost.standalone(this.types, checkpoints, this.lease, redundancy, (_) -> {
        }).with(this.signals::add);
        ChildKey key = EntityKeys.of(type, "erased");
        Claim claim = new Claim(new MemberId("m#1"), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        this.lease.renew(this.clock.instant().plus(Duration.ofDays(1)));
        this.entity = new Incarnation(new Effect.StartChild(EntityKeys.spec(key), claim, EntityKeys.START_ID), host,
                new PrewarmedBeans(this.types, checkpoints.bytes(), this.signals::add, host.monitor()), (_) -> true);
        this.entity.start();
        return key;
    }

    private static final class EmptyMap extends ReadOnlyStateStore implements ReplicatedStateStore {

        @Override
        public long measureLocalBytes() {
            return 0;
        }

        @Override
        public boolean hasLostPartitionOf(ChildKey key) {
            return false;
        }

        @Override
        public Runnable onPartitionLost(Runnable listener) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void purgeDeletions(Instant before) {
        }

    }

}
