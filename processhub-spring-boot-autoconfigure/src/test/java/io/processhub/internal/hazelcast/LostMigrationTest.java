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
import com.hazelcast.test.TestHazelcastInstanceFactory;
import io.processhub.ChildKey;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.protocol.RegistryCommand;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;

/** Some partitions are on their way to a newcomer when the network fails for a moment. */
class LostMigrationTest {

    private static final Duration SOON = Duration.ofSeconds(40);

    /** As many as are on their way at a time; some of them have children. */
    private static final int AT_ONCE = 10;

    private final TestHazelcastInstanceFactory factory = new TestHazelcastInstanceFactory(2);

    private final AtomicInteger lost = new AtomicInteger();

    @AfterEach
    void stop() {
        this.factory.terminateAll();
    }

    @Test
    void allChildrenCanBeStartedAndMovedAgainSoon() {
        HazelcastInstance eldest = start();
        HazelcastRegistryMap map = new HazelcastRegistryMap(eldest, "hub");
        List<RegistryCommand> questions = IntStream.range(0, 1000)
            .<RegistryCommand>mapToObj((i) -> new RegistryCommand.Purge(ChildKey.of("k" + i), -1, -1))
            .toList();
        await().atMost(SOON).until(() -> isAnswered(map, questions));
        PacketFiltersUtil.setCustomFilter(eldest, new LosesFirstMigrations());
        start();
        await().atMost(SOON).until(() -> this.lost.get() >= AT_ONCE);
        await().atMost(SOON).until(() -> isAnswered(map, questions));
    }

    private HazelcastInstance start() {
        return this.factory.newHazelcastInstance(HazelcastConfigs.of(HazelcastSettings.DEFAULT));
    }

    private static boolean isAnswered(HazelcastRegistryMap map, List<RegistryCommand> questions) throws Exception {
        return map.apply(questions)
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
            return (migration && LostMigrationTest.this.lost.getAndIncrement() < AT_ONCE) ? Action.DROP : Action.ALLOW;
        }

    }

}
