package io.processhub.internal.hazelcast.bridge;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.hazelcast.cluster.ClusterState;
import com.hazelcast.config.Config;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.ServiceConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.OperationTimeoutException;
import com.hazelcast.internal.services.CoreService;
import com.hazelcast.internal.services.SplitBrainHandlerService;
import com.hazelcast.map.IMap;
import com.hazelcast.map.impl.MapService;
import com.hazelcast.map.impl.recordstore.RecordStore;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.exception.RetryableHazelcastException;
import com.hazelcast.spi.exception.TargetNotMemberException;
import com.hazelcast.spi.merge.MergingValue;
import com.hazelcast.spi.merge.SplitBrainMergePolicy;
import com.hazelcast.splitbrainprotection.SplitBrainProtectionException;
import com.hazelcast.test.Accessors;
import io.processhub.ChildKey;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.hazelcast.map.NewerStateMergePolicy;
import io.processhub.internal.hazelcast.map.StateEntry;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.support.time.Time;
import io.processhub.support.HazelcastMembers;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a member whose merge operations fail after it has rejoined. */
@Tag("cluster")
@Tag("state")
@NullUnmarked
@Tag("extended")
class FailedMergeClusterTest {

    private static final int STATES = 20;

    private static final int TRIES = 5;

    /** Called with the hub's number before one of its states is merged. */
    private static volatile Consumer<Integer> fault;

    @AutoClose
    private final HazelcastMembers members = new HazelcastMembers(0);

    private volatile Runnable afterJoin;

    @BeforeEach
    void removeFault() {
        fault = (_) -> {
        };
    }

    static Stream<RuntimeException> networkFailures() {
        return Stream.of(new TargetNotMemberException("Left"), new OperationTimeoutException("No response"));
    }

    @ParameterizedTest
    @MethodSource("networkFailures")
    void statesAreSentAgain(RuntimeException failure) {
        HazelcastInstance member = start();
        IMap<Object, Object> states = fill(member, 0);
        AtomicInteger calls = new AtomicInteger();
        fault = (_) -> {
            if (calls.incrementAndGet() <= TRIES + 1) {
                throw failure;
            }
        };

        merge(member, member);

        assertThat(states.size()).isEqualTo(STATES);
    }

    @Test
    void nextMergeSendsTheStatesWhoseTargetLeftAFrozenCluster() {
        HazelcastInstance master = start();
        HazelcastInstance member = start();
        IMap<Object, Object> states = fill(member, 0);
        Set<Object> owned = Set.copyOf(states.localKeySet());
        mergeIntoFrozenCluster(member, master);

        merge(member, member);

        assertThat(owned).isNotEmpty().allMatch(states::containsKey);
    }

    @Test
    void statesAreReleasedIfNoMergeFollowsTheFreeze() {
        HazelcastInstance master = start();
        HazelcastInstance member = start();
        IMap<Object, Object> states = fill(member, 0);
        Object key = states.localKeySet().iterator().next();
        MapService maps = Accessors.getService(member, MapService.SERVICE_NAME);
        RecordStore<?> store = maps.getMapServiceContext()
            .getExistingRecordStore(member.getPartitionService().getPartition(key).getPartitionId(), states.getName());
        mergeIntoFrozenCluster(member, master);
        assertThat(store.size()).isPositive();

        Time.advance(Duration.ofMinutes(1));

        await("the release of the states").until(() -> store.size() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void mapThatAlwaysFailsNeitherBlocksTheMergeNorDiscardsOtherMaps(boolean retryable) {
        HazelcastInstance member = start();
        List<IMap<Object, Object>> maps = List.of(fill(member, 0), fill(member, 1), fill(member, 2));
        AtomicInteger first = new AtomicInteger(-1);
        AtomicInteger failures = new AtomicInteger();
        fault = (hub) -> {
            if (first.compareAndSet(-1, hub) || first.get() == hub) {
                if (failures.incrementAndGet() == TRIES + 2) {
                    Time.advance(Duration.ofMinutes(1));
                }
                throw retryable ? new RetryableHazelcastException("Loading")
                        : new SplitBrainProtectionException("No quorum");
            }
        };

        merge(member, member);

        assertThat(maps.stream().map(IMap::size)).containsExactlyInAnyOrder(0, STATES, STATES);
        // Hazelcast itself repeats every failed operation once.
        assertThat(failures).hasValueLessThanOrEqualTo(retryable ? 2 * (TRIES + 1) : 2);
    }

    private HazelcastInstance start() {
        Config config = HazelcastConfigs.of(this.members.settings)
            .setProperty("hazelcast.invocation.max.retry.count", String.valueOf(TRIES));
        config.getMapConfigs()
            .get(HazelcastStateStore.name("*"))
            .getMergePolicyConfig()
            .setPolicy(FailingPolicy.class.getName());
        MergeHook hook = () -> this.afterJoin;
        ConfigAccessor.getServicesConfig(config)
            .addServiceConfig(new ServiceConfig().setEnabled(true).setName("hook").setImplementation(hook));
        return this.members.start(config);
    }

    private IMap<Object, Object> fill(HazelcastInstance member, int hub) {
        await().until(() -> member.getPartitionService().getPartition(0).getOwner() != null);
        this.members.awaitSafe();
        HazelcastStateStore store = new HazelcastStateStore(member, "hub" + hub, HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        for (int i = 0; i < STATES; i++) {
            get(store.save(new StateClaim(ChildKey.of("child-" + i), 7, 5), 1, new byte[] { (byte) hub }));
        }
        return member.getMap(HazelcastStateStore.name("hub" + hub));
    }

    private void mergeIntoFrozenCluster(HazelcastInstance member, HazelcastInstance master) {
        // The member then owns no partition after it has rejoined.
        changeState(master, ClusterState.NO_MIGRATION);
        AtomicBoolean left = new AtomicBoolean();
        this.afterJoin = () -> {
            changeState(master, ClusterState.FROZEN);
            master.getLifecycleService().terminate();
            left.set(true);
        };
        merge(member, master);
        this.afterJoin = null;
        assertThat(left).isTrue();
    }

    private static void changeState(HazelcastInstance master, ClusterState state) {
        await().ignoreExceptions().untilAsserted(() -> master.getCluster().changeClusterState(state));
    }

    private static void merge(HazelcastInstance member, HazelcastInstance target) {
        Thread merge = Thread.ofPlatform()
            .start(() -> Accessors.getNode(member).getClusterService().merge(Accessors.getAddress(target)));
        try {
            await("the end of the merge").until(() -> !merge.isAlive());
        }
        finally {
            // An unfinished merge would block the shutdown.
            merge.interrupt();
        }
    }

    private interface MergeHook extends SplitBrainHandlerService, CoreService {

    }

    public static final class FailingPolicy implements SplitBrainMergePolicy<Object, MergingValue<Object>, Object> {

        @Override
        public Object merge(MergingValue<Object> merging, MergingValue<Object> existing) {
            fault.accept((int) ((StateEntry) merging.getDeserializedValue()).copy().bytes()[0]);
            return new NewerStateMergePolicy().merge(merging, existing);
        }

        @Override
        public void writeData(ObjectDataOutput out) {
        }

        @Override
        public void readData(ObjectDataInput in) {
        }

    }

}
