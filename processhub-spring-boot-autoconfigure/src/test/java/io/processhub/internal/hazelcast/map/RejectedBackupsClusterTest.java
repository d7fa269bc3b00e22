package io.processhub.internal.hazelcast.map;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.hazelcast.config.Config;
import com.hazelcast.config.MapStoreConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.MapStore;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.partition.Partition;
import com.hazelcast.test.Accessors;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcRegistryStore;
import io.processhub.internal.storage.jdbc.JdbcStates;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.support.H2Databases;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.MapFaults;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the situations in which a backup member does not acknowledge writes. */
@Tag("cluster")
@Tag("state")
@Tag("extended")
class RejectedBackupsClusterTest {

    private static final String STATES = HazelcastStateStore.name("hub");

    private static final List<String> MAPS = List.of(STATES, HazelcastRegistryMap.name("hub"));

    private static final List<StateClaim> CLAIMS = IntStream.range(0, 100)
        .mapToObj((i) -> new StateClaim(ChildKey.of("child-" + i), 7, 100))
        .toList();

    private final DataSource database = H2Databases.inMemory();

    private final DurableTables tables = new DurableTables(DurableTables.PREFIX);

    private final CompletableFuture<Void> keysLoaded = new CompletableFuture<>();

    private final AtomicLong version = new AtomicLong();

    @BeforeEach
    void createTables() {
        this.tables.create(this.database);
    }

    @AfterEach
    void finishKeyLoad() {
        this.keysLoaded.complete(null);
    }

    @Test
    void partitionsThatMoveDuringTheInitialLoadRemainUsableOnTheirFormerOwner() {
        try (HazelcastMembers members = new HazelcastMembers(1, this::durable)) {
            HazelcastInstance first = members.get(0);
            beginKeyLoad(first);
            members.start();
            members.awaitSafe();
            finishKeyLoad();

            HazelcastStateStore store = new HazelcastStateStore(first, "hub", TestApplications.LONG,
                    () -> Duration.ZERO);
            assertRegistryAcceptsCommands(first);
            forAll(store::open);
            forAll((claim) -> store.confirm(claim, 1, new byte[] { 42 }));

            members.get(1).getLifecycleService().terminate();
            assertRegistryAcceptsCommands(first);
            assertThat(forAll(store::open)).allSatisfy((state) -> assertThat(state.bytes()).containsExactly(42));
        }
    }

    @Test
    void initialLoadEndsWhenTheLoadingMemberCrashes() {
        try (HazelcastMembers members = new HazelcastMembers(2, this::durable)) {
            int loader = members.get(0).getPartitionService().getPartition(STATES).getOwner().localMember() ? 0 : 1;
            HazelcastInstance survivor = members.get(1 - loader);
            beginKeyLoad(members.get(loader));
            beginKeyLoad(survivor);
            await().until(() -> this.keysLoaded.getNumberOfDependents() == MAPS.size());
            members.get(loader).getLifecycleService().terminate();
            await().until(() -> recordStores(survivor).stream().allMatch(RecordStore::isLoaded));
            assertRegistryAcceptsCommands(survivor);
        }
    }

    /** Hazelcast would skip the remaining maps of a partition in which one is loading. */
    @Test
    void mergeThatBeginsDuringTheInitialLoadLosesNoState() {
        try (HazelcastMembers members = HazelcastMembers.onMockNetwork(2)) {
            HazelcastInstance one = members.start(durable(HazelcastConfigs.of(members.settings)));
            HazelcastInstance other = members.start(durable(HazelcastConfigs.of(members.settings)));
            members.split(one, other);
            List<HazelcastStateStore> stores = IntStream.range(0, 10)
                .mapToObj((i) -> new HazelcastStateStore(members.get(i % 2), "memory" + i, TestApplications.LONG,
                        () -> Duration.ZERO))
                .toList();
            stores.forEach((store) -> forAll((claim) -> store.save(claim, 1, new byte[] { 42 })));
            members.all().forEach(RejectedBackupsClusterTest::beginKeyLoad);
            members.merge(one, other);
            finishKeyLoad();
            await().untilAsserted(() -> assertThat(
                    IntStream.range(0, 10).map((i) -> one.getMap(HazelcastStateStore.name("memory" + i)).size()))
                .containsOnly(CLAIMS.size()));
        }
    }

    @Test
    void writesAreConfirmedAgainAfterTheBackupHasFailedOrCrashed() {
        try (HazelcastMembers members = new HazelcastMembers(2,
                (config) -> config.setProperty("hazelcast.partition.backup.sync.interval", "3600"))) {
            HazelcastStateStore store = new HazelcastStateStore(members.get(0), "hub", TestApplications.LONG,
                    () -> Duration.ZERO);
            StateClaim claim = new StateClaim(MapFaults.childOn(members.get(0), StateKey::new), 7, 100);
            awaitConfirmation(store, claim);

            // Hazelcast sets this mark when a backup operation throws an exception.
            Accessors.getPartitionService(members.get(1))
                .getPartitionReplicaVersionManager()
                .markPartitionReplicaAsSyncRequired(new StateMap(members.get(0), STATES).partitionOf(claim.key()),
                        MapService.getObjectNamespace(STATES), 1);
            awaitConfirmation(store, claim);

            members.get(1).getLifecycleService().terminate();
            awaitConfirmation(store, claim);
        }
    }

    private void awaitConfirmation(HazelcastStateStore store, StateClaim claim) {
        await().until(() -> store.confirm(claim, this.version.incrementAndGet(), new byte[] { 1 })
            .handle((_, failure) -> failure == null)
            .toCompletableFuture()
            .get());
    }

    private static void assertRegistryAcceptsCommands(HazelcastInstance member) {
        List<RegistryCommand> commands = CLAIMS.stream()
            .<RegistryCommand>map((claim) -> new RegistryCommand.Create(ChildSpec.of(claim.key().value(), "type", null),
                    7, new MemberId("a#1"), Role.ACTIVE, 100, false))
            .toList();
        assertThat(new HazelcastRegistryMap(member, "hub", TestApplications.LONG, () -> Duration.ZERO).apply(commands))
            .succeedsWithin(TestApplications.LONG);
    }

    private static <T> List<T> forAll(Function<StateClaim, CompletionStage<T>> call) {
        List<CompletionStage<T>> calls = CLAIMS.stream().map(call).toList();
        calls.forEach((stage) -> assertThat(stage).succeedsWithin(TestApplications.LONG));
        return calls.stream().map((stage) -> stage.toCompletableFuture().join()).toList();
    }

    /** Make each partition of a member wait for the keys, as its first use does. */
    private static void beginKeyLoad(HazelcastInstance member) {
        assertThat(recordStores(member)).anyMatch((store) -> !store.isLoaded());
    }

    private static List<RecordStore<?>> recordStores(HazelcastInstance member) {
        List<RecordStore<?>> stores = new ArrayList<>();
        MapService maps = Accessors.getService(member, MapService.SERVICE_NAME);
        for (Partition partition : member.getPartitionService().getPartitions()) {
            MAPS.forEach(
                    (map) -> stores.add(maps.getMapServiceContext().getRecordStore(partition.getPartitionId(), map)));
        }
        return stores;
    }

    /** Add stores whose initial load lasts until {@link #finishKeyLoad()}. */
    private Config durable(Config config) {
        HazelcastConfigs.store(config, "hub",
                new JdbcRegistryStore(this.database, this.tables, "hub", Set.of(), TestApplications.LONG));
        HazelcastConfigs.store(config, "hub", new JdbcStates(this.database, this.tables, "hub", TestApplications.LONG),
                Duration.ofHours(1));
        for (String map : MAPS) {
            MapStoreConfig store = config.getMapConfig(map).getMapStoreConfig();
            Object real = store.getImplementation();
            store.setImplementation(Proxy.newProxyInstance(getClass().getClassLoader(),
                    new Class<?>[] { MapStore.class }, (_, method, arguments) -> method.getName().equals("loadAllKeys")
                            ? this.keysLoaded.get() : method.invoke(real, arguments)));
        }
        return config.setProperty("hazelcast.operation.backup.timeout.millis", "30000");
    }

}
