package io.processhub.internal.feature.erasure;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.core.protocol.ErasureMessage.ErasureRequest;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.feature.message.ErasureHolds;
import io.processhub.internal.feature.message.SteppedTurn;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.EntitySettings;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.DurableStateStore;
import io.processhub.internal.storage.store.ErasureStore;
import io.processhub.internal.storage.store.ErasureStore.EntityRow;
import io.processhub.internal.storage.store.ErasureStore.MessageRow;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.StateRows;
import io.processhub.internal.storage.store.StatementLimit;
import io.processhub.internal.storage.store.StoredGroup;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.RepeatedFailures;
import io.processhub.internal.support.time.Time;
import io.processhub.support.LocalTexts;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.Seeds;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestStateSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Erases a group while its messages keep sending their successors, and while workers
 * crash, freeze, join, lose their holds and continue after an eviction. The passes,
 * requests and holds are real. The table and the receivers are simulated, and advance
 * before each statement and each round of requests.
 */
@Tag("erasure")
@Tag("messages")
@Tag("entities")
@Tag("scaled")
class ErasureSimulationTest {

    private static final ErasureSelector ERASED = ErasureSelector.ofGroup("erased");

    private static final ErasureSelector ERASED_CHAT = ErasureSelector.ofEntity("chat", "erased");

    private static final ChildKey CHAT = EntityKeys.of("chat", "erased");

    private static final EntityMaintenance NO_ENTITIES = new EntityMaintenance(TestStateSettings
        .of(new MemoryStateStore(), new JsonStateSerializer(ValueJson.PLAIN), 1000, HandoverSettings.DEFAULT),
            new TestChildTypes());

    @Test
    void erasureIsCompleteAndFinalDespiteFaults() {
        Seeds.run(100, (seed) -> {
            Run run = new Run(seed);
            for (int i = 0; i < 3; i++) {
                run.join();
                run.send("erased");
                run.send("other");
            }
            run.erase();
            assertThat(run.rows).as("the other group, seed %d", seed).hasSize(3);
        });
    }

    @Test
    void erasureOfAnEntitySucceedsDespiteItsReaders() {
        Seeds.run(12, (seed) -> {
            Run run = new Run(seed);
            run.reader = run.new Reader();
            run.send(CHAT.value(), "other");
            run.send("other");

            run.eraseEntities(ERASED_CHAT);

            assertThat(run.reader.hasState).as("the state, seed %d", seed).isFalse();
            assertThat(run.rows.values()).as("seed %d", seed)
                .map((row) -> row.message().sender())
                .containsExactly("sender");
        });
    }

    @Test
    void messageOfACallThatEndsDuringTheFinalSearchIsErased() {
        Run run = new Run(Seeds.one());
        Run.Reader reader = run.new Reader();
        run.reader = reader;
        AtomicInteger searches = new AtomicInteger();
        try (FinalSearch _ = new FinalSearch((_) -> {
            reader.read();
            reader.sendsWhenDone = searches.getAndIncrement() == 0;
        })) {
            run.eraseEntities(ERASED_CHAT);
        }

        assertThat(run.rows).isEmpty();
        assertThat(searches).hasValue(2);
    }

    @ParameterizedTest
    @EnumSource
    void deadLetterOfAWorkerWithoutAHoldIsErased(MissingHold cause) {
        Run run = new Run(Seeds.one());
        run.maxSteps = 0;
        run.send("erased");
        Run.Worker first = run.join();
        if (cause == MissingHold.EVICTED) {
            run.evict(first);
        }
        run.duringSearch = () -> {
            Run.Worker worker = switch (cause) {
                case JOINED, JOINED_AND_LEFT -> run.join();
                case EXPIRED, EVICTED -> first;
            };
            worker.loseHold();
            worker.step();
            worker.step();
            assertThat(worker.running).isTrue();
            worker.commit(false);
            if (cause == MissingHold.JOINED_AND_LEFT) {
                run.crash(worker);
            }
        };
        run.erase();
    }

    @Test
    void lastMessageOfAnEntityThatDeletesItselfDuringTheSearchIsErased() {
        Run run = new Run(Seeds.one());
        ErasureSelector selector = ErasureSelector.ofPrefix("erased");
        run.duringSearch = () -> run.send("@entity/chat/erased", "other");

        run.eraseEntities(selector);

        assertThat(run.rows).isEmpty();
    }

    @Test
    void entityThatExistsOnlyDuringASnapshotLeavesNoMessage() {
        Run run = new Run(Seeds.one());
        // A worker without a hold activates the entity, and does not report it.
        run.entities.add(CHAT);
        run.duringSearch = () -> {
            run.send(CHAT.value(), "other");
            run.entities.clear();
        };
        run.eraseEntities(ERASED_CHAT);

        assertThat(run.rows).isEmpty();
    }

    @Test
    void statelessEntityThatFreezesBeforeItsWriteSendsNothing() {
        Run run = new Run(Seeds.one());
        run.maxSteps = 0;
        Run.Worker worker = run.join();
        Erasure erasure = new Erasure(ERASED_CHAT, run.host, NO_ENTITIES, run.store);
        try (ErasureRequests.Exchange exchange = run.requests.new Exchange(ERASED_CHAT)) {
            worker.beforeWrite = () -> {
                run.evict(worker);
                assertThat(completes(erasure, exchange)).isTrue();
            };
            assertThatThrownBy(worker::sendWithoutState).isInstanceOf(ChildStateException.class);
        }

        assertThat(run.rows).isEmpty();
    }

    @Test
    void erasureOutlastsTheOpenTransactionOfAFrozenStatelessEntity() {
        Run run = new Run(Seeds.one());
        run.maxSteps = 0;
        run.commitTimeout = Duration.ofMinutes(1);
        Run.Worker worker = run.join();
        CompletableFuture<Duration> waiting = new CompletableFuture<>();
        CompletableFuture<ErasureResult> erasure = new CompletableFuture<>();
        try (FinalSearch _ = new FinalSearch(waiting::complete)) {
            worker.beforeCommit = () -> {
                run.evict(worker);
                erasure.completeAsync(() -> run.eraseEntities(ERASED_CHAT), Thread::startVirtualThread);
                assertThat(get(waiting)).isEqualTo(run.commitTimeout);
            };
            worker.sendWithoutState();
        }
        assertThat(erasure).isNotDone();
        run.commitTimeout = Duration.ZERO;
        Time.advance(get(waiting));

        assertThat(get(erasure).messages()).isOne();
        assertThat(run.rows).isEmpty();
    }

    @Test
    void erasureOfAnEvictedMemberSparesLaterData() {
        Run run = new Run(Seeds.one());
        run.duringSearch = () -> {
            run.rejoined = true;
            run.send(CHAT.value(), "other");
        };

        assertThatThrownBy(() -> run.eraseEntities(ERASED_CHAT)).hasMessageContaining("removed from the cluster");

        assertThat(run.rows).hasSize(1);
    }

    private static boolean completes(Erasure erasure, ErasureRequests.Exchange exchange) {
        return IntStream.range(0, 5).anyMatch((_) -> erasure.runPass(exchange, Duration.ZERO).isClean());
    }

    enum MissingHold {

        JOINED, JOINED_AND_LEFT, EXPIRED, EVICTED

    }

    /** Implement only those methods that these erasures call. */
    private static <T> T simulate(Class<T> type, InvocationHandler methods) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, methods));
    }

    private record Row(StoredMessage message, RowKind kind) {

        boolean isSelected() {
            return "erased".equals(StoredGroup.in(this.message.context()));
        }

        MessageRow listed() {
            return new MessageRow(this.kind, 0, 0, 0, this.message.slot(), this.message.id(), this.message.sender(),
                    this.message.call().receiver(), null, this.message.context(), "work()", 0);
        }

    }

    private static final class Run {

        private final Map<String, Row> rows = new TreeMap<>();

        private final List<ChildKey> entities = new ArrayList<>();

        private Duration commitTimeout = Duration.ZERO;

        private final List<Worker> workers = new ArrayList<>();

        private final long seed;

        private final Random random;

        private final ErasureHost host = simulate(ErasureHost.class, (_, method, _) -> switch (method.getName()) {
            case "requireChanges" -> awaitWorkers();
            case "workers" ->
                this.workers.stream().filter((worker) -> !worker.evicted).map((worker) -> worker.member).toList();
            case "statements" -> new StatementLimit();
            case "entityTypes" -> Set.of();
            case "listActive" -> List.copyOf(active());
            case "findActive" -> active();
            case "delete" -> this.reader.deleteByCall();
            case "deleted" -> true;
            case "texts" -> LocalTexts.create();
            case "node" -> "eraser";
            case "hasRejoined" -> this.rejoined;
            case "messages" -> SteppedTurn.ignoringIncidents();
            case "announceWithdrawals" -> true;
            default -> throw new AssertionError(method);
        });

        @SuppressWarnings("unchecked")
        private final ErasureStore store = simulate(ErasureStore.class, (_, method, args) -> switch (method.getName()) {
            case "searchMessages" -> search((Consumer<List<MessageRow>>) args[1]);
            case "findInSnapshot" -> findInSnapshot((Predicate<MessageRow>) args[1]);
            case "findTypes" -> Set.of();
            case "withdraw" -> change((List<MessageRow>) args[0], this::withdraw);
            case "deleteMessages" -> change((List<MessageRow>) args[0], this::delete);
            case "findEntity" -> (this.reader != null) ? this.reader.findRow()
                    : this.entities.stream().map((key) -> new EntityRow(key, 1, true)).toList();
            case "deleteEntities" ->
                (this.reader != null) ? this.reader.deleteRow((List<EntityRow>) args[0]) : List.of();
            case "enforcesCommitTimeout", "deleteHashes" -> true;
            case "commitTimeout" -> this.commitTimeout;
            case "removeCompensations", "deleteKeys" -> List.of();
            default -> throw new AssertionError(method);
        });

        private final ErasureRequests requests = new ErasureRequests(
                simulate(Cluster.class, (_, _, args) -> receive((String) args[0], (ErasureRequest) args[1])),
                this.host);

        /** Runs once, after the first statement of the first search. */
        private @Nullable Runnable duringSearch;

        private @Nullable Reader reader;

        private int maxSteps = 7;

        private int faults = 6;

        private int numbers;

        private boolean completed;

        private boolean rejoined;

        Run(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
        }

        void erase() {
            try {
                // Each attempt but the last is abandoned, as by a crash of its member.
                for (int passes = 1; !this.completed; passes *= 2) {
                    assertThat(passes).as("passes, seed %d", this.seed).isLessThan(1000);
                    advance();
                    attempt(passes);
                }
                for (int i = 0; i < 5; i++) {
                    assertThat(this.rows.values()).as("seed %d", this.seed).noneMatch(Row::isSelected);
                    this.workers.forEach(Worker::step);
                }
            }
            finally {
                this.workers.forEach(Worker::endTurn);
            }
        }

        ErasureResult eraseEntities(ErasureSelector selector) {
            return new Erasure(selector, this.host, NO_ENTITIES, this.store).erase(this.requests);
        }

        private void attempt(int passes) {
            Erasure erasure = new Erasure(ERASED, this.host, NO_ENTITIES, this.store);
            try (ErasureRequests.Exchange exchange = this.requests.new Exchange(ERASED)) {
                for (int i = 0; i < passes && !this.completed; i++) {
                    this.completed = erasure.runPass(exchange, Duration.ZERO).isClean();
                }
            }
        }

        Worker join() {
            this.workers.add(new Worker("worker" + this.numbers++));
            return this.workers.getLast();
        }

        void send(String group) {
            send("sender", group);
        }

        void send(String sender, String group) {
            String id = "message" + this.numbers++;
            StoredMessage message = new StoredMessage(id, id, sender,
                    new StoredMessage.Invocation("receiver", "work()", "[]"), null,
                    "{\"" + StoredGroup.ENTRY + "\":\"" + group + "\"}", 1, 0, StoredMessage.Status.PENDING, 0, null);
            this.rows.put(id, new Row(message, RowKind.PENDING));
        }

        private Set<ChildKey> active() {
            return (this.reader != null && this.reader.active) ? Set.of(CHAT) : Set.of();
        }

        private void advance() {
            if (this.reader != null) {
                this.reader.step();
            }
            for (int i = this.random.nextInt(this.maxSteps + 1); i > 0 && !this.workers.isEmpty(); i--) {
                Worker worker = this.workers.get(this.random.nextInt(this.workers.size()));
                if (this.faults > 0 && this.random.nextInt(8) == 0) {
                    this.faults--;
                    switch (this.random.nextInt(5)) {
                        case 0 -> join();
                        case 1 -> worker.frozen = true;
                        case 2 -> worker.loseHold();
                        case 3 -> evict(worker);
                        default -> crash(worker);
                    }
                }
                else if (!worker.frozen) {
                    worker.step();
                }
            }
        }

        void crash(Worker worker) {
            worker.endTurn();
            this.workers.remove(worker);
        }

        /** The worker receives no more requests, but can still reach the table. */
        void evict(Worker worker) {
            worker.evicted = true;
            worker.loseHold();
        }

        /** A request waits until a frozen worker continues or is evicted. */
        private boolean awaitWorkers() {
            advance();
            for (Worker worker : List.copyOf(this.workers)) {
                if (worker.frozen && this.random.nextBoolean()) {
                    evict(worker);
                }
                worker.frozen = false;
            }
            return true;
        }

        private boolean receive(String node, ErasureRequest request) {
            Worker worker = this.workers.stream()
                .filter((other) -> other.member.node().equals(node))
                .findFirst()
                .orElseThrow();
            worker.erasure = request.erasure();
            worker.held = request.step() == ErasureMessage.Step.HOLD;
            if (worker.held) {
                this.requests.receive(new ErasureMessage.ErasureResponse(request.request(),
                        SteppedTurn.hold(worker.holds, request.erasure(), new ErasureScope(request.selector())), null,
                        null, false));
            }
            else {
                worker.holds.release(request.erasure());
            }
            return true;
        }

        /** Read one kind at a time, as the search of a large table does. */
        private boolean search(Consumer<List<MessageRow>> action) {
            advance();
            for (RowKind kind : List.of(RowKind.DEAD, RowKind.PENDING, RowKind.DISCARDED)) {
                action
                    .accept(this.rows.values().stream().filter((row) -> row.kind() == kind).map(Row::listed).toList());
                afterRead();
            }
            return true;
        }

        /** A page holds two rows. */
        private @Nullable List<MessageRow> findInSnapshot(Predicate<MessageRow> selected) {
            advance();
            List<MessageRow> found = this.rows.values().stream().map(Row::listed).filter(selected).toList();
            afterRead();
            return (found.size() <= 2) ? found : null;
        }

        private void afterRead() {
            if (this.duringSearch != null) {
                this.duringSearch.run();
                this.duringSearch = null;
            }
            advance();
        }

        private List<MessageRow> change(List<MessageRow> read, Consumer<String> action) {
            advance();
            List<MessageRow> unchanged = this.rows.values().stream().map(Row::listed).filter(read::contains).toList();
            unchanged.forEach((row) -> action.accept(row.id()));
            return unchanged;
        }

        private void withdraw(String id) {
            this.rows.computeIfPresent(id, (_, row) -> new Row(row.message(), RowKind.DISCARDED));
        }

        private void delete(String id) {
            assertThat(this.workers).as("running a deleted message, seed %d", this.seed)
                .noneMatch((worker) -> worker.held && worker.running && worker.read.message().id().equals(id));
            this.rows.remove(id);
        }

        /** The erased entity, which a client keeps reading. */
        private final class Reader {

            private boolean hasState = true;

            private boolean hasRow = true;

            private boolean active = Run.this.random.nextBoolean();

            /** Whether a call is running that sends a message when it ends. */
            private boolean sendsWhenDone = this.active && Run.this.random.nextBoolean();

            private long epoch = 1;

            /** Read the entity, or let it end if it is idle. */
            void step() {
                if (Run.this.random.nextInt(3) > 0) {
                    read();
                }
                else if (!this.sendsWhenDone) {
                    this.active = false;
                    this.hasRow = this.hasState;
                }
            }

            void read() {
                this.epoch += this.active ? 0 : 1;
                this.active = true;
                this.hasRow = true;
            }

            CompletableFuture<?> deleteByCall() {
                if (this.sendsWhenDone) {
                    send(CHAT.value(), "other");
                }
                this.sendsWhenDone = false;
                this.hasState = false;
                this.active = false;
                return CompletableFuture.allOf();
            }

            List<EntityRow> findRow() {
                step();
                return row();
            }

            private List<EntityRow> row() {
                return this.hasRow ? List.of(new EntityRow(CHAT, this.epoch, !this.hasState)) : List.of();
            }

            List<ChildKey> deleteRow(List<EntityRow> found) {
                step();
                if (found.isEmpty() || !found.equals(row())) {
                    return List.of();
                }
                this.hasRow = false;
                this.hasState = false;
                return List.of(CHAT);
            }

        }

        private final class Worker {

            private final ErasureHolds holds = new ErasureHolds();

            private final Member member;

            private @Nullable SteppedTurn turn;

            private @Nullable Row read;

            private boolean running;

            private boolean frozen;

            private boolean held;

            private boolean evicted;

            private String erasure = "";

            private Runnable beforeWrite = () -> {
            };

            private Runnable beforeCommit = () -> {
            };

            Worker(String name) {
                this.member = new Member(new MemberId(name), name, name);
            }

            void loseHold() {
                this.holds.release(this.erasure);
                this.held = false;
            }

            /** Commit a real call of the erased entity, which has no row. */
            void sendWithoutState() {
                TransactionalStore database = simulate(TransactionalStore.class,
                        (_, method, args) -> switch (method.getName()) {
                            case "commitMessages" -> write((args.length > 1) ? (BooleanSupplier) args[1] : () -> true);
                            default -> throw new AssertionError(method);
                        });
                WriteMonitor monitor = new WriteMonitor(System::nanoTime);
                DurableStateStore durable = new DurableStateStore(null, null,
                        new StateRows(null, database, monitor, InstantSource.system()), null, monitor);
                Checkpoints checkpoints = new Checkpoints(
                        new StateSettings(new HubStores(new MemoryStateStore(), durable, (_) -> true),
                                new JsonStateSerializer(ValueJson.PLAIN), 1000, HandoverSettings.DEFAULT,
                                EntitySettings.DEFAULT, MessageSettings.DEFAULT));
                StateBinding.Child child = new StateBinding.Child("hub", CHAT, "chat", checkpoints,
                        new RepeatedFailures(), () -> {
                        });
                StateBinding sender = new StateBinding(child, () -> !this.evicted, () -> this.evicted);
                UnitOfWork call = sender.begin("ask()", false, null);
                call.transaction()
                    .add(new MessageChange.Send(new StoredMessage("late", "late", CHAT.value(),
                            new StoredMessage.Invocation("receiver", "work()", "[]"), null, "{}", 1, 0,
                            StoredMessage.Status.PENDING, 0, null)));
                call.finish(null);
            }

            private boolean write(BooleanSupplier condition) {
                this.beforeWrite.run();
                if (!condition.getAsBoolean()) {
                    return false;
                }
                this.beforeCommit.run();
                send(CHAT.value(), "other");
                return true;
            }

            /** Read a message, begin it, or commit it. */
            void step() {
                if (this.turn == null) {
                    List<Row> due = Run.this.rows.values()
                        .stream()
                        .filter((row) -> row.kind() == RowKind.PENDING)
                        .toList();
                    if (!due.isEmpty()) {
                        this.read = due.get(Run.this.random.nextInt(due.size()));
                        this.turn = new SteppedTurn(this.holds, this.read.message().receiver());
                    }
                }
                else if (this.running) {
                    commit(Run.this.random.nextInt(4) > 0);
                }
                else if (this.turn.tryBegin(this.read.message())) {
                    this.running = true;
                }
                else {
                    endTurn();
                }
            }

            void commit(boolean succeeded) {
                assertThat(Run.this.completed && !this.evicted && this.read.isSelected())
                    .as("running after the erasure, seed %d", Run.this.seed)
                    .isFalse();
                StoredMessage message = this.read.message();
                Row row = Run.this.rows.get(message.id());
                if (row != null && row.kind() != RowKind.DEAD && succeeded) {
                    Run.this.rows.remove(message.id());
                    send(StoredGroup.in(message.context()));
                }
                else if (row != null && row.kind() == RowKind.PENDING) {
                    Run.this.rows.put(message.id(), new Row(message, RowKind.DEAD));
                }
                endTurn();
            }

            void endTurn() {
                if (this.turn != null) {
                    this.turn.end();
                }
                this.turn = null;
                this.running = false;
            }

        }

    }

}
