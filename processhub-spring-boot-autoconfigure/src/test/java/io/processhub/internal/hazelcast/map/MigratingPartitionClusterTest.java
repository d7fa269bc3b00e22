package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.partition.impl.PartitionStateManager;
import com.hazelcast.test.Accessors;
import io.processhub.ChildKey;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a migration that outlasts both the maps' timeout and Hazelcast's attempts. */
@Tag("cluster")
@Tag("variation")
class MigratingPartitionClusterTest {

    private static final ChildKey CHILD = ChildKey.of("child");

    private static final Duration TIMEOUT = Duration.ofMillis(100);

    @Test
    void operationsWaitInProportionToTheRoundTrip() {
        try (HazelcastMembers members = new HazelcastMembers(1,
                (config) -> config.setProperty("hazelcast.invocation.max.retry.count", "20"))) {
            HazelcastInstance member = members.get(0);
            assertWaits(member, ChildTable.bucketOf(CHILD),
                    (roundTrip) -> new HazelcastRegistryMap(member, "hub", TIMEOUT, () -> roundTrip)
                        .apply(List.of(RegistryCommand.read(CHILD)))
                        .toCompletableFuture());
            assertWaits(member, new StateKey(CHILD),
                    (roundTrip) -> new HazelcastStateStore(member, "hub", TIMEOUT, () -> roundTrip)
                        .open(new StateClaim(CHILD, 7, 100))
                        .toCompletableFuture());
        }
    }

    private static void assertWaits(HazelcastInstance member, Object key,
            Function<Duration, CompletableFuture<?>> operation) {
        await().until(() -> member.getPartitionService().getPartition(key).getOwner() != null);
        operation.apply(TestApplications.LONG).join();
        PartitionStateManager partitions = Accessors.getNode(member).partitionService.getPartitionStateManager();
        int partition = member.getPartitionService().getPartition(key).getPartitionId();
        await().until(() -> partitions.trySetMigratingFlag(partition));

        CompletableFuture<?> distant = operation.apply(TestApplications.LONG);
        assertThat(operation.apply(Duration.ofMillis(50))).failsWithin(TestApplications.LONG)
            .withThrowableThat()
            .withMessageContaining("did not respond within 1100 ms");
        assertThat(distant).isNotDone();

        partitions.clearMigratingFlag(partition);
        assertThat(distant).succeedsWithin(TestApplications.LONG);
    }

}
