package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.internal.partition.impl.PartitionDataSerializerHook;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.internal.server.OperationPacketFilter;
import com.hazelcast.map.IMap;
import com.hazelcast.partition.PartitionService;
import com.hazelcast.spi.impl.SpiDataSerializerHook;
import com.hazelcast.test.Accessors;
import com.hazelcast.test.PacketFiltersUtil;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.RecordingClusterListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Counts the operations with which a member awaits the end of Hazelcast's migrations. */
@Tag("cluster")
@Tag("extended")
class PartitionWatchClusterTest {

    @AutoClose
    private final HazelcastMembers members = HazelcastMembers.onMockNetwork(2);

    private final CompletableFuture<Void> migrationsAllowed = new CompletableFuture<>();

    private final OperationCounter operations = new OperationCounter();

    private final Reports reports = new Reports();

    @AfterEach
    void allowMigrations() {
        this.migrationsAllowed.complete(null);
    }

    @Test
    void endIsReportedAfterTheMigrationsAndOneSuccessfulComparisonOfTheBackups() {
        HazelcastInstance oldest = start();
        IMap<Integer, String> map = oldest.getMap("data");
        assertThat(map.get(0)).isNull();
        holdMigrations(oldest);
        HazelcastInstance joined = start();
        PacketFiltersUtil.setCustomFilter(oldest, this.operations);
        PartitionWatch watch = new PartitionWatch(oldest, this.reports);

        watch.nodesJoined();
        await().during(Duration.ofMillis(300)).until(() -> this.reports.values.equals(List.of(true)));
        assertThat(this.operations.backupComparisons).hasValue(0);
        allowMigrations();
        awaitEnd();

        // Complete backups are compared once.
        this.members.awaitSafe();
        PartitionService partitions = oldest.getPartitionService();
        int owned = (int) partitions.getPartitions().stream().filter((one) -> one.getOwner().localMember()).count();
        this.operations.backupComparisons.set(0);
        watch.nodesJoined();
        awaitEnd();
        assertThat(this.operations.backupComparisons).hasValueBetween(owned, 2 * owned - 1);

        // A backup that has missed a write is repaired.
        int key = IntStream.range(0, 1000)
            .filter((i) -> partitions.getPartition(i).getOwner().localMember())
            .findFirst()
            .orElseThrow();
        this.operations.dropsBackups = true;
        map.set(key, "value");
        assertThat(joined.getMap("data").getLocalMapStats().getBackupEntryCount()).isZero();
        watch.nodesJoined();
        awaitEnd();
        assertThat(joined.getMap("data").getLocalMapStats().getBackupEntryCount()).isOne();
    }

    private void awaitEnd() {
        await().untilAsserted(() -> assertThat(this.reports.values).containsExactly(true, false));
        this.reports.values.clear();
    }

    /** Start a member that does not compare its backups periodically. */
    private HazelcastInstance start() {
        return this.members.start(HazelcastConfigs.of(this.members.settings)
            .setProperty("hazelcast.partition.backup.sync.interval", "3600"));
    }

    private void holdMigrations(HazelcastInstance master) {
        Accessors.getNode(master).partitionService.setMigrationInterceptor(new MigrationInterceptor() {

            @Override
            public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
                PartitionWatchClusterTest.this.migrationsAllowed.join();
            }

        });
    }

    private static final class Reports extends RecordingClusterListener {

        private final List<Boolean> values = new CopyOnWriteArrayList<>();

        @Override
        public void repartitioning(boolean on) {
            this.values.add(on);
        }

    }

    private static final class OperationCounter extends OperationPacketFilter {

        private final AtomicInteger backupComparisons = new AtomicInteger();

        private volatile boolean dropsBackups;

        OperationCounter() {
            super(new DefaultSerializationServiceBuilder().build());
        }

        @Override
        protected Action filterOperation(Address to, int factory, int type) {
            if (factory == PartitionDataSerializerHook.F_ID
                    && type == PartitionDataSerializerHook.PARTITION_BACKUP_REPLICA_ANTI_ENTROPY) {
                this.backupComparisons.incrementAndGet();
            }
            boolean backup = factory == SpiDataSerializerHook.F_ID && type == SpiDataSerializerHook.BACKUP;
            return (backup && this.dropsBackups) ? Action.DROP : Action.ALLOW;
        }

    }

}
