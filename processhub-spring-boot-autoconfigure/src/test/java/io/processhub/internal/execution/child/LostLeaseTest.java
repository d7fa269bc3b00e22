package io.processhub.internal.execution.child;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcEntityStore;
import io.processhub.internal.storage.jdbc.JdbcTransactionalStore;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.EntitySettings;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.state.StateLoader;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.ReplicatedStateStore;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateRow;
import io.processhub.internal.storage.store.StateRows;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.storage.store.TransactionalStore.SharedTransaction;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.MonotonicClock;
import io.processhub.redundancy.Replication;
import io.processhub.support.H2Databases;
import io.processhub.support.ReadOnlyStateStore;
import io.processhub.support.Tally;
import io.processhub.support.TestApplications;
import io.processhub.support.TestChildTypes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** An entity continues on a member that was frozen, possibly throughout an erasure. */
@Tag("quorum")
@Tag("entities")
@Tag("messages")
@Tag("transactions")
@Tag("erasure")
class LostLeaseTest {

    private final CompletableFuture<Boolean> construction = new CompletableFuture<>();

    private final TestChildTypes types = new TestChildTypes().slowToBuild("tally", this.construction)
        .withBean("tally", (workers) -> new Tally(workers, new Tally.Behavior()));

    private final MonotonicClock clock = new MonotonicClock();

    private final LeaseDeadline lease = new LeaseDeadline(this.clock, true, Duration.ZERO, Duration.ZERO);

    private final DataSource database = H2Databases.inMemory();

    /** Each task delays one of the hub's next database operations. */
    private final Queue<Runnable> delays = new ConcurrentLinkedQueue<>();

    private final JdbcTransactionalStore store = createStore();

    private final JdbcEntityStore rows = this.store.states();

    private final Checkpoints checkpoints = createCheckpoints();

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

    @Test
    void leaseThatEndsDuringTheWriteRollsBackTheMessages() {
        ChildKey key = start("idle");
        await().until(() -> this.types.running().containsKey(key));

        this.delays.add(this::loseLease);
        assertThatThrownBy(() -> send(this.entity.state())).isInstanceOf(ChildStateException.class)
            .hasMessageContaining("lost its claim or lease");
        assertThat(messages()).isEmpty();
    }

    @Test
    void leaseThatEndsDuringTheWriteVetoesTheApplicationsTransaction() {
        ChildKey key = start("idle");
        await().until(() -> this.types.running().containsKey(key));
        SharedTransaction slowTransaction = (SharedTransaction) Proxy.newProxyInstance(
                SharedTransaction.class.getClassLoader(), new Class<?>[] { SharedTransaction.class }, (_, _, _) -> {
                    loseLease();
                    return true;
                });

        UnitOfWork call = this.entity.state().begin("ask()", false, null);
        try {
            call.transaction().begin();
            addMessage(call);
            Predicate<TransactionalStore.Commit> writer = slowTransaction::write;
            assertThatThrownBy(() -> ReflectionTestUtils.invokeMethod(call, "writeIn", slowTransaction, writer))
                .isInstanceOf(ChildStateException.class)
                .hasMessageContaining("has been replaced");
        }
        finally {
            call.end();
        }
    }

    @Test
    void leaseThatLapsesDuringEveryWriteOnlyDelaysTheMessages() {
        start("idle");
        AtomicInteger lapses = new AtomicInteger();

        send(new StateBinding(this.entity.state().child(), () -> true, () -> lapses.incrementAndGet() < 10));

        assertThat(messages()).containsExactly("a");
        assertThat(lapses).as("writes that were rolled back").hasValue(1);
    }

    @Test
    void separateCommitTakesNoConnectionWithoutALease() {
        start("idle");
        this.delays.add(this::loseLease);

        assertThat(this.store.commitMessages(List.of(new MessageChange.Cancel("a")), () -> false)).isFalse();
        assertThat(this.delays).hasSize(1);
    }

    @Test
    void restartUnderTheSameEpochKeepsItsRow() throws InterruptedException {
        ChildKey key = start("tally");
        StateRow row = this.entity.claim().loader().load(false).row();
        CompletableFuture<Boolean> removal = new CompletableFuture<>();
        this.delays.add(() -> TestApplications.get(removal));
        loseLease();
        stop();
        await().until(this.delays::isEmpty);

        CompletableFuture<?> reopened = loader(key).prefetch().toCompletableFuture();
        // Rows are opened in order, and a read follows the removal in its queue.
        loader(EntityKeys.of("tally", "other")).prefetch().toCompletableFuture().join();
        removal.complete(true);
        reopened.join();
        row.check(new StateClaim(key, EntityKeys.START_ID, 1)).toCompletableFuture().join();

        assertThat(this.rows.read(List.of(key))).containsKey(key);
    }

    private static void send(StateBinding sender) {
        UnitOfWork call = sender.begin("ask()", false, null);
        addMessage(call);
        call.finish(null);
    }

    private static void addMessage(UnitOfWork call) {
        call.transaction()
            .add(new MessageChange.Send(new StoredMessage("a", "a", call.child().key().value(),
                    new StoredMessage.Invocation("receiver", "work()", "[]"), null, "{}", 1, 0,
                    StoredMessage.Status.PENDING, 0, null)));
    }

    private void loseLease() {
        this.lease.renew(this.clock.instant().minusSeconds(1));
    }

    private List<String> messages() {
        return new JdbcTemplate(this.database).queryForList("select id from PROCESSHUB_MESSAGE", String.class);
    }

    private StateLoader loader(ChildKey key) {
        ExecutionState owner = new ExecutionState(this.lease, Thread.currentThread(), () -> {
        });
        return new StateLoader(new StateClaim(key, EntityKeys.START_ID, 1),
                new StateLoader.Request("tally", false, false, false, 0, false), this.checkpoints, owner, (_) -> {
                });
    }

    private JdbcTransactionalStore createStore() {
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.create(this.database);
        DataSource delayed = new DelegatingDataSource(this.database) {

            @Override
            public Connection getConnection() throws SQLException {
                Optional.ofNullable(LostLeaseTest.this.delays.poll()).ifPresent(Runnable::run);
                return super.getConnection();
            }

        };
        JdbcTransactionalStore created = new JdbcTransactionalStore(delayed, tables, "hub",
                new JdbcTransactionalStore.Settings(TestApplications.LONG, TestApplications.LONG, Duration.ofDays(1),
                        InstantSource.system()));
        created.requireSchema();
        return created;
    }

    private Checkpoints createCheckpoints() {
        WriteMonitor monitor = new WriteMonitor(System::nanoTime);
        DurableStateStore durable = new DurableStateStore(new EmptyMap(), null,
                new StateRows(this.rows, this.store, monitor, InstantSource.system()), null, monitor);
        return new Checkpoints(new StateSettings(new HubStores(new EmptyMap(), durable, (_) -> true),
                new JsonStateSerializer(ValueJson.PLAIN), 1000, HandoverSettings.DEFAULT, EntitySettings.DEFAULT,
                MessageSettings.DEFAULT));
    }

    private ChildKey start(String type) {
        Replication redundancy = new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE,
                Replication.Signal.NONE);
        ChildHost host = ChildHost.standalone(this.types, this.checkpoints, this.lease, redundancy, (_) -> {
        }).with(this.signals::add);
        ChildKey key = EntityKeys.of(type, "erased");
        Claim claim = new Claim(new MemberId("m#1"), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        this.lease.renew(this.clock.instant().plus(Duration.ofDays(1)));
        this.entity = new Incarnation(new Effect.StartChild(EntityKeys.spec(key), claim, EntityKeys.START_ID), host,
                new PrewarmedBeans(this.types, this.checkpoints.bytes(), this.signals::add, host.monitor()),
                (_) -> true);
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
