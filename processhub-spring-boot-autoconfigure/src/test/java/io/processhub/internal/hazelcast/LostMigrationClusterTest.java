package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.partition.impl.PartitionDataSerializerHook;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.internal.server.OperationPacketFilter;
import com.hazelcast.test.PacketFiltersUtil;
import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.support.HazelcastMembers;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;

/** Tests a brief network failure while partitions are migrating to a joining member. */
@Tag("cluster")
@Tag("long")
class LostMigrationClusterTest {

    /**
     * The number of concurrent partition migrations. Some of these partitions hold
     * children.
     */
    private static final int CONCURRENT_MIGRATIONS = 10;

    @AutoClose
    private final HazelcastMembers network = HazelcastMembers.onMockNetwork(2);

    private final AtomicInteger lost = new AtomicInteger();

    @Test
    void registryAcceptsCommandsSoonAfterLostMigrations() {
        HazelcastInstance oldest = this.network.start();
        HazelcastRegistryMap map = new HazelcastRegistryMap(oldest, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        List<RegistryCommand> commands = IntStream.range(0, 1000)
            .<RegistryCommand>mapToObj((i) -> new RegistryCommand.Purge(ChildKey.of("k" + i), -1, -1))
            .toList();
        await().until(() -> succeeds(map, commands));
        PacketFiltersUtil.setCustomFilter(oldest, new LosesFirstMigrations());
        this.network.start();
        await().until(() -> this.lost.get() >= CONCURRENT_MIGRATIONS);
        await().until(() -> succeeds(map, commands));
    }

    private static boolean succeeds(HazelcastRegistryMap map, List<RegistryCommand> commands) throws Exception {
        return map.apply(commands)
            .toCompletableFuture()
            .handle((rows, failure) -> failure == null)
            .get(30, TimeUnit.SECONDS);
    }

    private final class LosesFirstMigrations extends OperationPacketFilter {

        LosesFirstMigrations() {
            super(new DefaultSerializationServiceBuilder().build());
        }

        @Override
        protected Action filterOperation(Address to, int factory, int type) {
            boolean migration = factory == PartitionDataSerializerHook.F_ID
                    && type == PartitionDataSerializerHook.MIGRATION;
            return (migration && LostMigrationClusterTest.this.lost.getAndIncrement() < CONCURRENT_MIGRATIONS)
                    ? Action.DROP : Action.ALLOW;
        }

    }

}
