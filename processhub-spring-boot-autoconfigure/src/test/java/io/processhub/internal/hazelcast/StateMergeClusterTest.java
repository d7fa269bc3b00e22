package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.hazelcast.config.Config;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MapStoreConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.MapStore;
import com.hazelcast.map.MapStoreAdapter;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.splitbrainprotection.SplitBrainProtectionException;
import com.hazelcast.test.Accessors;
import com.hazelcast.test.HazelcastTestSupport;
import io.processhub.ChildKey;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateStore.Stamp;
import io.processhub.support.HazelcastMembers;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests the merge of states written by both sides of a split, on Hazelcast's mock
 * network.
 */
@Tag("state")
@Tag("quorum")
@Tag("cluster")
@NullUnmarked
@Tag("extended")
class StateMergeClusterTest {

    @AutoClose
    private final HazelcastMembers network = HazelcastMembers.onMockNetwork(2);

    private HazelcastInstance start(int quorum) {
        Config config = HazelcastConfigs.of(HazelcastSettings.DEFAULT);
        return this.network
            .start((quorum == 0) ? config : HazelcastConfigs.protect(config, "hub", new MapQuorum(quorum)));
    }

    private static StateClaim claim(String key, long epoch) {
        return new StateClaim(ChildKey.of(key), 7, epoch);
    }

    private static byte[] bytes(int value) {
        return new byte[] { (byte) value };
    }

    @Test
    void mergeKeepsTheStateWithMoreWritesAndFencesTheOther() throws Exception {
        HazelcastInstance oldest = start(0);
        HazelcastInstance younger = start(0);
        HazelcastStateStore left = new HazelcastStateStore(oldest, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        HazelcastStateStore right = new HazelcastStateStore(younger, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        for (String key : new String[] { "taken-over-left", "taken-over-right", "written-right" }) {
            get(left.save(claim(key, 5), 1, bytes(1)));
        }
        HazelcastTestSupport.waitAllForSafeState(oldest, younger);
        this.network.split(oldest, younger);
        get(left.open(claim("taken-over-left", 6)));
        get(right.save(claim("taken-over-left", 5), 9, bytes(9)));
        get(left.save(claim("taken-over-right", 5), 9, bytes(9)));
        get(right.save(claim("taken-over-right", 6), 2, bytes(2)));
        get(right.save(claim("written-right", 5), 3, bytes(3)));
        get(right.save(claim("new-right", 1), 4, bytes(4)));
        this.network.merge(oldest, younger);
        // Partitions merge one at a time.
        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(state(left, "new-right").bytes()).containsExactly(4);
            assertThat(state(left, "taken-over-left").epoch()).isEqualTo(7);
            assertThat(state(left, "taken-over-left").bytes()).containsExactly(9);
            assertThat(state(left, "taken-over-right").bytes()).containsExactly(9);
            assertThat(state(left, "written-right").bytes()).containsExactly(3);
        });
    }

    /** Read a state. Opening it with epoch 0 does not modify it. */
    private static StateCopy state(HazelcastStateStore store, String key) {
        return get(store.open(claim(key, 0)));
    }

    @Test
    void aSideWithoutQuorumWritesNothing() throws Exception {
        HazelcastInstance winner = start(1);
        HazelcastInstance loser = start(2);
        HazelcastStateStore left = new HazelcastStateStore(winner, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        HazelcastStateStore right = new HazelcastStateStore(loser, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        await().ignoreExceptions()
            .untilAsserted(
                    () -> assertThat(get(right.save(claim("child", 5), 1, bytes(1)))).isEqualTo(new Stamp(5, 1)));
        this.network.split(winner, loser);
        await().untilAsserted(() -> assertThatExceptionOfType(CompletionException.class)
            .isThrownBy(() -> get(right.save(claim("child", 5), 2, bytes(2))))
            .withCauseInstanceOf(SplitBrainProtectionException.class));
        assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> get(right.open(claim("child", 6))))
            .withCauseInstanceOf(SplitBrainProtectionException.class);
        await().ignoreExceptions()
            .untilAsserted(() -> assertThat(get(left.open(claim("child", 6))).epoch()).isEqualTo(6));
        this.network.merge(winner, loser);
        await().ignoreExceptions()
            .untilAsserted(() -> assertThat(get(right.open(claim("child", 7))).epoch()).isEqualTo(7));
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void applicationMapThatIsLoadingOrFailsDoesNotAffectTheMerge(boolean loading) {
        CompletableFuture<Set<Integer>> keys = new CompletableFuture<>();
        MapStore<Integer, Integer> store = new MapStoreAdapter<>() {
            @Override
            public Iterable<Integer> loadAllKeys() {
                return loading ? keys.join() : Set.of();
            }

            @Override
            public void store(Integer key, Integer value) {
                throw new IllegalStateException("The application's store is down");
            }
        };
        for (int i = 0; i < 2; i++) {
            this.network.start(HazelcastConfigs.of(HazelcastSettings.DEFAULT)
                .addMapConfig(
                        new MapConfig("orders*").setMapStoreConfig(new MapStoreConfig().setImplementation(store))));
        }
        try {
            this.network.split(this.network.get(0), this.network.get(1));
            // Hazelcast visits the maps in the order of their names' hash codes.
            for (int i = 0; i < 20; i++) {
                HazelcastInstance member = this.network.get(i % 2);
                get(new HazelcastStateStore(member, "hub" + i, HazelcastRegistryMap.DEFAULT_TIMEOUT,
                        () -> Duration.ZERO)
                    .save(claim("child", 5), 1, bytes(1)));
                String orders = "orders" + i;
                if (loading) {
                    MapService maps = Accessors.getService(member, MapService.SERVICE_NAME);
                    member.getPartitionService()
                        .getPartitions()
                        .forEach((partition) -> maps.getMapServiceContext()
                            .getRecordStore(partition.getPartitionId(), orders));
                }
                else {
                    member.getMap(orders).putTransient(i, i, 1, TimeUnit.HOURS);
                }
            }

            this.network.merge(this.network.get(0), this.network.get(1));

            await().untilAsserted(() -> assertThat(IntStream.range(0, 20)
                .map((i) -> this.network.get(0).getMap(HazelcastStateStore.name("hub" + i)).size())).containsOnly(1));
        }
        finally {
            keys.complete(Set.of());
        }
    }

}
