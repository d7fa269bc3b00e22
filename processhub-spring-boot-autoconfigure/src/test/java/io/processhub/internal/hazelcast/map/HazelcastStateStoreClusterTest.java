package io.processhub.internal.hazelcast.map;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.server.OperationPacketFilter;
import com.hazelcast.partition.strategy.StringPartitioningStrategy;
import com.hazelcast.spi.impl.PartitionSpecificRunnable;
import com.hazelcast.spi.impl.SpiDataSerializerHook;
import com.hazelcast.test.Accessors;
import com.hazelcast.test.PacketFiltersUtil;
import io.processhub.ChildKey;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.store.AlarmIndex;
import io.processhub.internal.storage.store.DueAlarm;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StateStoreContract;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.MapFaults;
import io.processhub.support.TestApplications;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
@Tag("entities")
@NullUnmarked
@Tag("extended")
class HazelcastStateStoreClusterTest extends StateStoreContract {

    @AutoClose
    private static HazelcastMembers members;

    @BeforeAll
    static void start() {
        members = new HazelcastMembers(3);
    }

    @Override
    protected List<HazelcastStateStore> newStore() {
        String hubId = UUID.randomUUID().toString();
        return members.all()
            .stream()
            .map((member) -> new HazelcastStateStore(member, hubId, TestApplications.LONG, () -> Duration.ZERO))
            .toList();
    }

    @Test
    void subscriptionThatAClosingConnectionLosesIsRepeated() {
        try (HazelcastMembers cluster = HazelcastMembers.onMockNetwork(2)) {
            for (int i = 0; i < 2; i++) {
                cluster.start(HazelcastConfigs.of(cluster.settings)
                    .setProperty("hazelcast.operation.call.timeout.millis", "500"));
            }
            AtomicInteger sent = new AtomicInteger();
            PacketFiltersUtil.setCustomFilter(cluster.get(1),
                    new OperationPacketFilter(Accessors.getSerializationService(cluster.get(1))) {
                        @Override
                        protected Action filterOperation(Address endpoint, int factory, int type) {
                            return (factory == SpiDataSerializerHook.F_ID
                                    && type == SpiDataSerializerHook.REGISTRATION_OPERATION
                                    && sent.incrementAndGet() == 1) ? Action.DROP : Action.ALLOW;
                        }
                    });
            new HazelcastStateStore(cluster.get(1), "hub", TestApplications.LONG, () -> Duration.ZERO)
                .onPartitionLost(() -> {
                });
            assertThat(sent).hasValueGreaterThan(1);
        }
    }

    @Test
    void acknowledgedStatesSurviveMemberCrashUnderLoad() throws Exception {
        try (HazelcastMembers cluster = HazelcastMembers.withLongBackupTimeout(3)) {
            HazelcastStateStore store = new HazelcastStateStore(cluster.get(0), "hub", TestApplications.LONG,
                    () -> Duration.ZERO);
            Map<Integer, Long> acknowledged = new ConcurrentHashMap<>();
            MapFaults.crashDuringCalls(4_000, cluster.get(1), (call) -> {
                int child = call % 400;
                return store.save(claim(child), call, ByteBuffer.allocate(8).putLong(call).array())
                    .thenAccept((stamp) -> acknowledged.merge(child, stamp.version(), Math::max));
            });
            assertThat(acknowledged).hasSize(400);
            for (Map.Entry<Integer, Long> entry : acknowledged.entrySet()) {
                StateCopy state = await(store.open(claim(entry.getKey())));
                assertThat(state.version()).isGreaterThanOrEqualTo(entry.getValue());
                assertThat(ByteBuffer.wrap(state.bytes()).getLong()).isEqualTo(state.version());
            }
        }
    }

    @Test
    void responsesDoNotUseHazelcastDefaultExecutor() throws Throwable {
        HazelcastStateStore store = newStore().getFirst();
        MapFaults.assertAvoidsDefaultExecutor(() -> {
            for (int child = 0; child < 100; child++) {
                await(store.open(claim(child)));
                assertThat(await(store.save(claim(child), 1, new byte[] { 1 })).version()).isEqualTo(1);
                await(store.delete(claim(child).key(), claim(child).epoch()));
            }
        });
    }

    @Test
    void confirmedWriteFailsWithoutTheAcknowledgementOfTheBackup() throws Exception {
        try (HazelcastMembers pair = new HazelcastMembers(2)) {
            HazelcastStateStore store = new HazelcastStateStore(pair.get(0), "hub", TestApplications.LONG,
                    () -> Duration.ZERO);
            ChildKey child = MapFaults.childOn(pair.get(0), StateKey::new);
            List<StateClaim> sameBatch = IntStream.range(0, 10_000)
                .mapToObj(HazelcastStateStoreClusterTest::claim)
                .filter((claim) -> ChildTable.bucketOf(claim.key()) == ChildTable.bucketOf(child))
                .limit(5)
                .toList();
            StateClaim first = sameBatch.getFirst();
            await(store.open(first));
            int partition = pair.get(0).getPartitionService().getPartition(new StateKey(child)).getPartitionId();
            CompletableFuture<Void> resume = new CompletableFuture<>();
            Accessors.getOperationService(pair.get(1)).execute(new PartitionSpecificRunnable() {

                @Override
                public int getPartitionId() {
                    return partition;
                }

                @Override
                public void run() {
                    resume.join();
                }

            });
            try {
                assertThat(await(store.save(first, 1, new byte[] { 1 })).version()).isOne();
                assertThat(sameBatch.stream().map((claim) -> store.confirm(claim, 2, new byte[] { 2 })).toList())
                    .allSatisfy((write) -> assertThat(write).failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .withMessageContaining("backup member did not acknowledge"));
            }
            finally {
                resume.complete(null);
            }
            AtomicLong version = new AtomicLong(2);
            Awaitility.await()
                .ignoreExceptions()
                .until(() -> await(store.confirm(first, version.incrementAndGet(), new byte[] { 3 })).version() > 2);
        }
    }

    private static StateClaim claim(int child) {
        return new StateClaim(ChildKey.of("child-" + child), 7, 100);
    }

    /**
     * Hazelcast applies this strategy to every map of an application-provided instance.
     */
    @Test
    void statesAreStoredWithCustomPartitioningStrategy() throws Exception {
        try (HazelcastMembers strange = new HazelcastMembers(2, (config) -> config
            .setProperty("hazelcast.partitioning.strategy.class", StringPartitioningStrategy.class.getName()))) {
            HazelcastStateStore store = new HazelcastStateStore(strange.get(0), "hub",
                    HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO);
            List<CompletableFuture<?>> saved = new ArrayList<>();
            IntStream.range(0, 500)
                .forEach((child) -> saved.add(store.save(claim(child), 1, new byte[] { 1 }).toCompletableFuture()));
            for (CompletableFuture<?> one : saved) {
                await(one);
            }
            assertThat(strange.get(1).getMap(HazelcastConfigs.statesName("hub")).size()).isEqualTo(500);
        }
    }

    @Test
    void callToBlockedPartitionTimesOutWithoutBlocking() {
        HazelcastInstance member = members.get(0);
        String hubId = UUID.randomUUID().toString();
        ChildKey child = MapFaults.childOn(member, StateKey::new);
        MapFaults.assertTimesOut(member.getMap(HazelcastConfigs.statesName(hubId)), new StateKey(child),
                (time) -> new HazelcastStateStore(member, hubId, time, () -> Duration.ZERO)
                    .open(new StateClaim(child, 7, 100)),
                "The state map did not respond within 200 ms");
    }

    @Test
    void callOnTerminatedMemberFails() {
        HazelcastMembers ended = new HazelcastMembers(1);
        ended.close();
        assertThat(
                new HazelcastStateStore(ended.get(0), "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO)
                    .open(claim(1))
                    .toCompletableFuture())
            .failsWithin(TestApplications.LONG)
            .withThrowableOfType(ExecutionException.class);
    }

    @Test
    void alarmIndexFollowsChangesWithoutScanningTheMapForEachPoll() {
        HazelcastStateStore writer = new HazelcastStateStore(members.get(1), "alarms",
                HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO);
        IntStream.range(0, 20).forEach((id) -> setAlarm(writer, id, 1, Instant.ofEpochSecond(id * 100L)));
        Instant now = Instant.ofEpochSecond(150);
        try (AlarmIndex index = new HazelcastStateStore(members.get(0), "alarms", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO)
            .openAlarmIndex()) {
            assertThat(index.due(now)).toIterable().hasSize(2);

            for (int id = 2; id < 20; id++) {
                DueAlarm moved = new DueAlarm(now, EntityKeys.of("cart", "c" + id));
                setAlarm(writer, id, 2, now);
                setAlarm(writer, id - 1, 3, null);
                Awaitility.await()
                    .pollInterval(Duration.ofMillis(5))
                    .untilAsserted(() -> assertThat(index.due(now)).toIterable().hasSize(2).endsWith(moved));
            }
            assertThat(members.get(0).getMap(HazelcastStateStore.name("alarms")).getLocalMapStats().getQueryCount())
                .isBetween(1L, 9L);

            setAlarm(writer, 20, 1, now.plusSeconds(3600));
            assertThat(index.due(now.plusSeconds(3600))).toIterable().hasSize(3);
        }
    }

    private static void setAlarm(HazelcastStateStore store, int id, long version, Instant time) {
        StateEnvelope envelope = StateEnvelope.decode(new byte[1]);
        envelope.setAlarm(time);
        store.save(new StateClaim(EntityKeys.of("cart", "c" + id), 0, 1), version, envelope.encode())
            .toCompletableFuture()
            .join();
    }

}
