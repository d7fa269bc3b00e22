package io.processhub.internal.feature.range;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.AlarmListener;
import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.Ownership;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.execution.call.HubCalls;
import io.processhub.internal.execution.entity.Reactivation;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.message.MessageEvent;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.hazelcast.map.StateKey;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.MapFaults;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import io.processhub.test.TestMember;
import jakarta.annotation.PreDestroy;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

/**
 * Combines what an entity is doing with what happens to its member, and expects what the
 * manual promises. Each disturbance meets all activities at once, each in its own range.
 */
@Tag("entities")
@Tag("messages")
@Tag("handover")
@Tag("quorum")
@Tag("extended")
class EntityLifeClusterTest {

    private static final Duration LATER = Duration.ofMinutes(5);

    /** How many beans have been created for each child ID. */
    private static final Map<String, Integer> activations = new ConcurrentHashMap<>();

    /** The members on which each entity has used its state, by child ID. */
    private static final Map<String, Set<MemberId>> ticked = new ConcurrentHashMap<>();

    /** What the hung entities wait for, by entity ID. */
    private static final Map<String, CompletableFuture<Boolean>> hung = new ConcurrentHashMap<>();

    /** What the next constructor of an entity waits for, by entity ID. */
    private static final Map<String, CompletableFuture<Boolean>> slow = new ConcurrentHashMap<>();

    enum Activity {

        CALLED, SCHEDULED, ALARM, MESSAGE, HUNG, DELETED

    }

    enum Disturbance {

        MOVE, KILL, LOST_QUORUM, MEMORY_PRESSURE, USED_UP_EPOCHS, MEMBER_WITHOUT_TYPE

    }

    @TestFactory
    Stream<DynamicContainer> entityBehavesAsDocumented() {
        return Stream.of(Disturbance.values()).map((disturbance) -> {
            Trial trial = new Trial(disturbance);
            return dynamicContainer(disturbance.name(), Stream
                .concat(Stream.of(dynamicTest("the disturbance", trial::begin)),
                        Stream.of(Activity.values())
                            .map((activity) -> dynamicTest(disturbance + " " + activity, () -> trial.verify(activity))))
                .onClose(trial::close));
        });
    }

    @Tag("long")
    @Test
    void entitiesThatAreDeletedWhileASurvivorReactivatesThemStayDeleted() {
        try (Trial trial = new Trial(Disturbance.KILL)) {
            trial.start();
            String witness = trial.create(Activity.SCHEDULED);
            List<String> ids = Stream.generate(() -> trial.create(Activity.DELETED)).limit(40).toList();

            CompletableFuture<Boolean> dependency = new CompletableFuture<>();
            ids.forEach((id) -> slow.put(id, dependency));

            trial.cluster.kill(trial.victim());
            // The first reactivations block the queue of the others.
            await().until(() -> !slow.keySet().containsAll(ids));
            List<String> queued = ids.stream().filter((id) -> slow.remove(id) != null).toList();
            queued.stream().map(trial::delete).toList().forEach(CompletableFuture::join);
            dependency.complete(true);

            trial.awaitTicks(witness, 30);
            assertThat(queued).isNotEmpty().filteredOn((id) -> trial.stored(TickerApi.class, id).isPresent()).isEmpty();
        }
    }

    @Test
    void deletionWithdrawsAReactivationThatAnotherMemberHasRequested() {
        CompletableFuture<Boolean> dependency = new CompletableFuture<>();
        try (Trial trial = new Trial(Disturbance.MOVE)) {
            trial.start();
            List<String> ids = Stream.generate(() -> trial.create(Activity.DELETED)).limit(40).toList();
            List<ChildKey> keys = ids.stream().map((id) -> Trial.key(Activity.DELETED, id)).toList();
            keys.forEach((key) -> trial.hub().stop(key.value()).join().orThrow());
            ids.forEach((id) -> slow.put(id, dependency));
            Object run = ReflectionTestUtils.invokeMethod(trial.cluster.members().getFirst().bean(LocalHub.class),
                    "run");
            HubCalls calls = ReflectionTestUtils.invokeMethod(run, "calls");
            Reactivation other = new Reactivation(new BackgroundWork(() -> false), calls);

            List<String> queued;
            try {
                // No request stays on the other member, although no activation can end.
                assertThat(keys.stream().map(other::requestOnHolder).toList()).allMatch(CompletableFuture::join);
                await().until(() -> !slow.keySet().containsAll(ids));
                queued = ids.stream().filter((id) -> slow.remove(id) != null).toList();
                queued.stream().map(trial::delete).toList().forEach(CompletableFuture::join);
            }
            finally {
                dependency.complete(true);
            }
            trial.awaitTicks(ids.stream().filter((id) -> !queued.contains(id)).findFirst().orElseThrow(), 10);
            assertThat(queued).isNotEmpty().filteredOn((id) -> trial.stored(TickerApi.class, id).isPresent()).isEmpty();
        }
    }

    @Test
    void deletionThatIsAcknowledgedJustBeforeACrashIsFinal() {
        try (Trial trial = new Trial(Disturbance.KILL)) {
            trial.start();
            String witness = trial.create(Activity.SCHEDULED);
            List<String> ids = Stream.generate(() -> trial.create(Activity.DELETED)).limit(10).toList();
            // The end of an instance comes too late to record its deletion.
            CompletableFuture<Boolean> cleanup = new CompletableFuture<>();
            ids.forEach((id) -> hung.put(id, cleanup));

            ids.stream().map(trial::delete).toList().forEach(CompletableFuture::join);
            trial.disturb(trial.victim());

            trial.awaitTicks(witness, 20);
            assertThat(ids).filteredOn((id) -> trial.stored(TickerApi.class, id).isPresent()).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void deletionIsNotAcknowledgedWhileTheNextHolderWouldReactivateTheEntity() {
        try (Trial trial = new Trial(Disturbance.KILL)) {
            trial.start();
            String id = trial.create(Activity.DELETED);
            trial.awaitTicks(id, 2);

            whileListIsBlocked(trial, id,
                    () -> assertThat(trial.hub()
                        .deleteEntity(TickerApi.class, id, CallOptions.defaults().withTimeout(Duration.ofSeconds(2))))
                        .failsWithin(TestApplications.LONG));

            trial.hub().deleteEntity(TickerApi.class, id).join();

            // A call in which the entity deletes itself waits too.
            TickerApi entity = trial.hub()
                .entity(TickerApi.class, id, CallOptions.defaults().withTimeout(TestApplications.LONG));
            entity.add(1);
            CompletableFuture<Boolean> reply = new CompletableFuture<>();
            whileListIsBlocked(trial, id, () -> {
                reply.completeAsync(entity::deleteSelf, Thread::startVirtualThread);
                await().during(Duration.ofMillis(1500)).until(() -> !reply.isDone());
            });
            assertThat(reply).succeedsWithin(TestApplications.LONG).isEqualTo(true);
        }
    }

    @Tag("long")
    @Test
    void messageDeletesItsReceiverHoweverLongTheListOfItsRangeTakes() {
        try (Trial trial = new Trial(Disturbance.MOVE)) {
            trial.start();
            String witness = trial.create(Activity.SCHEDULED);
            String id = trial.create(Activity.DELETED);
            trial.awaitTicks(id, 2);
            MessageDelivery delivery = trial.victim().bean(LocalHub.class).messages();

            whileListIsBlocked(trial, id, () -> {
                trial.victim().hub().send(HubMessage.toEntity(TickerApi.class, id, (ticker) -> ticker.deleteSelf()));
                await().during(Duration.ofSeconds(10)).until(() -> delivery.count(MessageEvent.DELIVERED).sum() == 1);
            });
            trial.cluster.leave(trial.victim());

            trial.awaitTicks(witness, 20);
            assertThat(trial.stored(TickerApi.class, id)).isEmpty();
        }
    }

    private void whileListIsBlocked(Trial trial, String id, Runnable action) {
        await().until(() -> HazelcastBackups.areComplete(trial.victim().bean(HazelcastInstance.class)));
        StateKey list = new StateKey(EntityRanges.of(Trial.key(Activity.DELETED, id)));
        HazelcastInstance owner = trial.cluster.members()
            .stream()
            .map((member) -> member.bean(HazelcastInstance.class))
            .filter((member) -> member.getPartitionService().getPartition(list).getOwner().localMember())
            .findFirst()
            .orElseThrow();
        MapFaults.whileBlocked(owner.getMap(HazelcastConfigs.statesName("default")), list, action);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "ticker", "memory-ticker" })
    void deletionEndsTheInstanceOnTheOtherSideOfAPartition(String type) {
        try (Trial trial = new Trial(Disturbance.KILL)) {
            trial.start();
            String witness = trial.create(Activity.SCHEDULED);
            Class<? extends Api> api = type.equals("ticker") ? TickerApi.class : MemoryTickerApi.class;
            List<String> ids = IntStream.range(0, 12).mapToObj((i) -> trial.prefix + "split" + i).toList();
            ids.forEach((id) -> trial.hub().entity(api, id).add(1));
            trial.awaitTicks(witness, 5);
            List<String> keys = ids.stream().map((id) -> EntityKeys.of(type, id).value()).toList();
            await().until(() -> HazelcastBackups.areComplete(trial.victim().bean(HazelcastInstance.class)));
            trial.cluster.split(trial.victim());
            await().until(() -> keys.stream().allMatch((key) -> ticked.getOrDefault(key, Set.of()).size() == 2));
            for (int i = 0; i < ids.size(); i++) {
                ProcessHubTemplate side = trial.cluster.members().get(i % 2).hub();
                String id = ids.get(i);
                await().pollDelay(Duration.ZERO)
                    .ignoreExceptions()
                    .untilAsserted(() -> side.deleteEntity(api, id).join());
            }
            // The other side learns of a deletion in the database at its next write.
            trial.awaitTicks(witness, 10);
            trial.cluster.heal();
            trial.awaitTicks(witness, 20);
            await()
                .untilAsserted(() -> assertThat(ids).filteredOn((id) -> trial.stored(api, id).isPresent()).isEmpty());
            await().until(
                    () -> trial.cluster.members().stream().noneMatch((member) -> keys.stream().anyMatch(member::runs)));
        }
    }

    /** Such a request can come from the other side of a partition. */
    @Test
    void lateReactivationDoesNotStartADeletedEntityOnTheNextHolder() {
        try (Trial trial = new Trial(Disturbance.MOVE)) {
            trial.start();
            String witness = trial.create(Activity.SCHEDULED);
            List<String> ids = IntStream.range(0, 12).mapToObj((i) -> trial.prefix + "late" + i).toList();
            ids.forEach((id) -> trial.hub().deleteEntity(MemoryTickerApi.class, id).join());
            // These are created again, but store nothing.
            List<String> recreated = ids.stream().map((id) -> id + "-quiet").toList();
            recreated.forEach((id) -> {
                trial.hub().deleteEntity(MemoryTickerApi.class, id).join();
                trial.hub().entity(MemoryTickerApi.class, id).epoch();
            });
            trial.cluster.leave(trial.victim());
            Object run = ReflectionTestUtils.invokeMethod(trial.cluster.members().getFirst().bean(LocalHub.class),
                    "run");
            HubCalls calls = ReflectionTestUtils.invokeMethod(run, "calls");
            ids.forEach((id) -> calls
                .call(EntityKeys.of("memory-ticker", id), Reactivation.ACTIVATE, new Object[0], TestApplications.LONG)
                .join());
            trial.awaitTicks(witness, 5);
            assertThat(ids).filteredOn((id) -> trial.stored(MemoryTickerApi.class, id).isPresent()).isEmpty();
            await().until(() -> recreated.stream()
                .map((id) -> EntityKeys.of("memory-ticker", id).value())
                .allMatch(trial.cluster.members().getFirst()::runs));
        }
    }

    @Test
    void manualMoveDoesNotReactivateAnEntityThatIsBeingDeleted() {
        try (Trial trial = new Trial(Disturbance.MOVE)) {
            trial.start();
            String witness = trial.create(Activity.SCHEDULED);
            String id = trial.create(Activity.DELETED);
            String key = Trial.key(Activity.DELETED, id).value();
            CompletableFuture<Boolean> cleanup = new CompletableFuture<>();
            hung.put(id, cleanup);
            trial.delete(id).join();

            CompletableFuture<?> move = trial.hub().move(key, trial.hub().localMember().id());
            trial.awaitTicks(witness, 2);
            cleanup.complete(true);
            move.join();

            trial.awaitTicks(witness, 5);
            assertThat(activations).containsEntry(key, 1);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "leaves, database", "is killed, divergence" })
    void workContinuesWhenItsTypeReturnsToTheCluster(String end, String strategy) {
        try (Trial trial = new Trial(Disturbance.KILL)) {
            ClusterTestKit cluster = trial.cluster;
            trial.configure()
                .properties("test.types=false", "processhub.partition-tolerance.strategy=" + strategy)
                .start(1);
            cluster.join("test.types=true");
            List<String> ids = Stream.generate(() -> trial.create(Activity.SCHEDULED)).limit(10).toList();
            trial.ids.put(Activity.SCHEDULED, ids.getFirst());
            String deleted = trial.create(Activity.DELETED);
            trial.delete(deleted).join();
            String timed = trial.create(Activity.ALARM);
            trial.victim().hub().entity(CounterApi.class, timed).addAt(trial.clock.instant().plus(LATER));
            trial.victim()
                .hub()
                .send(HubMessage.toEntity(CounterApi.class, timed, (counter) -> counter.add(1)).after(LATER));
            trial.victim().hub().start(ChildSpec.of(trial.prefix, "worker", null)).join().orThrow();
            ids.forEach((id) -> trial.awaitTicks(id, 2));

            if (end.equals("leaves")) {
                cluster.leave(trial.victim());
            }
            else {
                cluster.kill(trial.victim());
            }
            LocalHub other = cluster.members().getFirst().bean(LocalHub.class);
            await().until(() -> trial.ranges.stream()
                .map(other.registry()::row)
                .allMatch((row) -> row == null || row.isRemoved()));
            if (strategy.equals("database")) {
                // No member remains that has seen the type.
                cluster.join();
                cluster.leave(cluster.members().getFirst());
            }
            trial.clock.advance(LATER);
            // A call may start a range before the hub does.
            cluster.join("test.types=true").hub().entity(TickerApi.class, trial.neighbor(Activity.SCHEDULED)).add(0);

            ids.forEach((id) -> trial.awaitTicks(id, 2));
            await().until(() -> {
                trial.clock.advance(Duration.ofSeconds(1));
                return trial.stored(CounterApi.class, timed).equals(Optional.of(3));
            });
            assertThat(trial.stored(TickerApi.class, deleted)).isEmpty();
            cluster.awaitRunning(trial.prefix);
            cluster.awaitRunning("@schedule/report");
        }
    }

    private static final class Trial implements AutoCloseable {

        private final Disturbance disturbance;

        private final TestClock clock = new TestClock();

        private final ClusterTestKit cluster = TestApplications.kit(Application.class).clock(this.clock);

        private final Map<Activity, String> ids = new EnumMap<>(Activity.class);

        private final Set<ChildKey> ranges = new HashSet<>();

        private final List<CompletableFuture<?>> pending = new ArrayList<>();

        private final String prefix = FixedPlacement.id() + "-";

        private int created;

        Trial(Disturbance disturbance) {
            this.disturbance = disturbance;
        }

        void start() {
            configure().start(2);
        }

        ClusterTestKit configure() {
            return this.cluster
                .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                        "spring.main.web-application-type=none", "processhub.max-active-entities=100")
                .properties((this.disturbance == Disturbance.LOST_QUORUM)
                        ? new String[] { "processhub.partition-tolerance.strategy=static-quorum",
                                "processhub.partition-tolerance.static-quorum.quorum-size=2" }
                        : new String[0]);
        }

        private ProcessHubTemplate hub() {
            return this.cluster.hub();
        }

        /** Return the hub of the first member that has the entity types. */
        private ProcessHubTemplate typed() {
            return this.cluster.members()
                .stream()
                .map(TestMember::hub)
                .filter((hub) -> hub.localMember().application().types().contains("ticker"))
                .findFirst()
                .orElseThrow();
        }

        TestMember victim() {
            return this.cluster.members().get(1);
        }

        void begin() {
            start();
            Stream.of(Activity.values()).forEach((activity) -> this.ids.put(activity, create(activity)));
            entity(Activity.ALARM).addAt(this.clock.instant().plus(LATER));
            hub().send(HubMessage.toEntity(CounterApi.class, id(Activity.MESSAGE), (counter) -> counter.add(1))
                .after(LATER));
            this.pending.add(entity(Activity.HUNG).hang());
            await().until(() -> hung.containsKey(id(Activity.HUNG)));
            CompletableFuture<?> deletion = delete(id(Activity.DELETED));
            disturb(victim());
            deletion.join();
        }

        /** Create an entity with the state 1, in an unused range on the victim. */
        String create(Activity activity) {
            while (true) {
                String id = this.prefix + this.created++;
                ChildKey key = key(activity, id);
                Ownership ownership = victim().bean(LocalHub.class).ownership();
                if (ownership.owners(List.of(EntityKeys.spec(key)), hub().members())
                    .getOrDefault(key, List.of())
                    .contains(victim().hub().localMember()) && this.ranges.add(EntityRanges.of(key))) {
                    victim().hub().entity(api(activity), id).add(1);
                    assertThat(victim().runs(key.value())).isTrue();
                    return id;
                }
            }
        }

        CompletableFuture<?> delete(String id) {
            return CompletableFuture.runAsync(
                    () -> await().pollDelay(Duration.ZERO)
                        .ignoreExceptions()
                        .untilAsserted(() -> typed().deleteEntity(TickerApi.class, id).join()),
                    Thread::startVirtualThread);
        }

        private void disturb(TestMember victim) {
            switch (this.disturbance) {
                case MOVE -> move();
                case KILL -> {
                    // The victim's context cannot close while one of its threads hangs.
                    victim.bean(HazelcastInstance.class).getLifecycleService().terminate();
                    await().until(() -> hub().members().size() == 1);
                }
                case LOST_QUORUM -> {
                    this.cluster.split(victim);
                    await().until(() -> !victim.hub().quorum().held());
                    this.cluster.heal();
                }
                case MEMORY_PRESSURE -> {
                    IntStream.range(0, 400)
                        .forEach((i) -> hub().entity(CounterApi.class, this.prefix + "-" + i).add(0));
                    await().until(() -> !victim.runs(key(Activity.CALLED).value()));
                }
                case USED_UP_EPOCHS -> Stream.of(Activity.values()).forEach(this::useUpEpochs);
                case MEMBER_WITHOUT_TYPE -> {
                    this.cluster.join("test.types=false");
                    this.pending.add(victim.hub().drain());
                    await().until(() -> !victim.runs(key(Activity.CALLED).value()));
                }
            }
        }

        private void move() {
            for (Activity activity : Activity.values()) {
                CompletableFuture<?> move = hub().move(key(activity).value(), hub().localMember().id());
                if (activity == Activity.HUNG || activity == Activity.DELETED) {
                    this.pending.add(move);
                }
                else {
                    move.join();
                    assertThat(this.cluster.members().getFirst().runs(key(activity).value())).isTrue();
                }
            }
        }

        /** Give a neighbor a stored epoch that the claim of the range does not cover. */
        private void useUpEpochs(Activity activity) {
            String id = neighbor(activity);
            Api neighbor = hub().entity(api(activity), id);
            neighbor.add(1);
            hub().stop(key(activity, id).value()).join();
            long beyond = Long.MAX_VALUE / 4;
            assertThat(victim().bean(JdbcTemplate.class)
                .update("update PROCESSHUB_ENTITY set epoch = ? where child_key = ?", beyond,
                        key(activity, id).value()))
                .isOne();
            assertThat(neighbor.epoch()).isGreaterThan(beyond);
        }

        void verify(Activity activity) {
            String id = id(activity);
            if (this.disturbance == Disturbance.USED_UP_EPOCHS && activity != Activity.DELETED) {
                assertThat(victim().runs(key(activity).value())).as("still active").isTrue();
                assertThat(activations).containsEntry(key(activity).value(), 1);
            }
            switch (activity) {
                case CALLED -> assertThat(entity(activity).add(1)).isEqualTo(2);
                case SCHEDULED -> {
                    if (this.disturbance == Disturbance.MEMORY_PRESSURE) {
                        // Its schedule has stopped until the next call.
                        entity(activity).add(0);
                    }
                    awaitTicks(id, 3);
                }
                case ALARM, MESSAGE -> {
                    this.clock.advance((activity == Activity.ALARM) ? LATER : Duration.ZERO);
                    await().until(() -> stored(CounterApi.class, id).equals(Optional.of(2)));
                    assertThat(entity(activity).add(0)).isEqualTo(2);
                }
                case HUNG -> {
                    assertThat(hub().entity(CounterApi.class, neighbor(activity), CallOptions.idempotent("neighbor"))
                        .add(1)).as("its neighbor is available").isPositive();
                    hung.remove(id).complete(true);
                    await().until(() -> this.pending.stream().allMatch(CompletableFuture::isDone));
                    assertThat(entity(activity).add(0)).isOne();
                }
                case DELETED -> {
                    entity(Activity.SCHEDULED).add(0);
                    awaitTicks(id(Activity.SCHEDULED), 10);
                    assertThat(stored(TickerApi.class, id)).as("after %s", this.disturbance).isEmpty();
                }
            }
        }

        void awaitTicks(String id, int ticks) {
            int before = stored(TickerApi.class, id).orElseThrow();
            await().until(() -> stored(TickerApi.class, id).orElseThrow() >= before + ticks);
        }

        Optional<Integer> stored(Class<?> api, String id) {
            return typed().entities(api, Integer.class).find(id);
        }

        private String id(Activity activity) {
            return Objects.requireNonNull(this.ids.get(activity));
        }

        private Api entity(Activity activity) {
            return hub().entity(api(activity), id(activity));
        }

        private ChildKey key(Activity activity) {
            return key(activity, id(activity));
        }

        private String neighbor(Activity activity) {
            return IntStream.iterate(0, (i) -> i + 1)
                .mapToObj((i) -> this.prefix + "neighbor" + i)
                .filter((other) -> EntityRanges.of(key(activity, other)).equals(EntityRanges.of(key(activity))))
                .findFirst()
                .orElseThrow();
        }

        private static ChildKey key(Activity activity, String id) {
            return EntityKeys.of((api(activity) == TickerApi.class) ? "ticker" : "counter", id);
        }

        private static Class<? extends Api> api(Activity activity) {
            return (activity == Activity.SCHEDULED || activity == Activity.DELETED) ? TickerApi.class
                    : CounterApi.class;
        }

        @Override
        public void close() {
            hung.values().forEach((call) -> call.complete(true));
            this.cluster.close();
        }

    }

    interface Api {

        int add(int amount);

        long epoch();

        boolean deleteSelf();

        void addAt(Instant time);

        /** Block until the test continues, whatever interrupts arrive. */
        CompletableFuture<Boolean> hang();

    }

    interface CounterApi extends Api {

    }

    interface TickerApi extends Api {

    }

    interface MemoryTickerApi extends Api {

    }

    abstract static class Base implements Api {

        private final State<Integer> count;

        private final ChildContext<Void> child;

        Base(State<Integer> count, ChildContext<Void> child) {
            this.count = count;
            this.child = child;
            activations.merge(child.key().value(), 1, Integer::sum);
            Optional.ofNullable(slow.remove(child.entityId())).ifPresent(CompletableFuture::join);
        }

        @Override
        public int add(int amount) {
            ticked.computeIfAbsent(this.child.key().value(), (_) -> ConcurrentHashMap.newKeySet())
                .add(this.child.member());
            return this.count.update(0, (before) -> before + amount);
        }

        @Override
        public boolean deleteSelf() {
            return CurrentWork.deleteEntity("default", this.child.key());
        }

        @Override
        public long epoch() {
            return this.child.epoch();
        }

        @Override
        public void addAt(Instant time) {
            this.child.setAlarm(time);
        }

        @Override
        public CompletableFuture<Boolean> hang() {
            return CompletableFuture
                .completedFuture(hung.computeIfAbsent(this.child.entityId(), (_) -> new CompletableFuture<>()).join());
        }

    }

    @HubEntity("counter")
    @ConditionalOnBooleanProperty(name = "test.types", matchIfMissing = true)
    static class Counter extends Base implements CounterApi, AlarmListener {

        Counter(State<Integer> count, ChildContext<Void> child) {
            super(count, child);
        }

        @Override
        public void onAlarm() {
            add(1);
        }

    }

    @HubEntity("ticker")
    @ConditionalOnBooleanProperty(name = "test.types", matchIfMissing = true)
    static class Ticker extends Base implements TickerApi {

        private final String id;

        Ticker(State<Integer> count, ChildContext<Void> child) {
            super(count, child);
            this.id = child.entityId();
        }

        @PreDestroy
        void cleanUp() {
            Optional.ofNullable(hung.get(this.id)).ifPresent(CompletableFuture::join);
        }

        @Scheduled(fixedDelay = 100)
        void tick() {
            add(1);
        }

    }

    @HubEntity(value = "memory-ticker", durable = false)
    static class MemoryTicker extends Base implements MemoryTickerApi {

        private final boolean quiet;

        MemoryTicker(State<Integer> count, ChildContext<Void> child) {
            super(count, child);
            this.quiet = child.entityId().endsWith("-quiet");
        }

        @Scheduled(fixedDelay = 100)
        void tick() {
            if (!this.quiet) {
                add(1);
            }
        }

    }

    @HubProcess("worker")
    @ConditionalOnBooleanProperty(name = "test.types", matchIfMissing = true)
    static class Worker implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

    @ConditionalOnBooleanProperty("test.types")
    static class Reports {

        @HubScheduled(name = "report", fixedRate = "1h")
        void report() {
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableScheduling
    @Import({ Counter.class, Ticker.class, MemoryTicker.class, Worker.class, Reports.class })
    static class Application {

    }

}
