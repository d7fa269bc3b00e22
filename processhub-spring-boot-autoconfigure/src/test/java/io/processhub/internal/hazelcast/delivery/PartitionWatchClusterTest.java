package io.processhub.internal.hazelcast.delivery;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import com.hazelcast.cluster.Address;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.partition.IPartitionService;
import com.hazelcast.internal.partition.InternalPartitionService;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.internal.partition.impl.PartitionDataSerializerHook;
import com.hazelcast.internal.serialization.impl.DefaultSerializationServiceBuilder;
import com.hazelcast.internal.server.OperationPacketFilter;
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
    void joinComparesNoBackupsAndListensOnlyWhilePartitionsMigrate() {
        HazelcastInstance oldest = start();
        oldest.getMap("data").set("key", "value");
        holdMigrations(oldest);
        HazelcastInstance joined = start();
        PacketFiltersUtil.setCustomFilter(joined, this.operations);
        PartitionWatch watch = new PartitionWatch(joined, this.reports);

        watch.nodesJoined();
        await().until(() -> this.operations.queries.get() >= 3);
        assertThat(this.reports.values).containsExactly(true);
        int listenersWhileMigrating = listeners(oldest);
        allowMigrations();
        await().untilAsserted(() -> assertThat(this.reports.values).containsExactly(true, false));
        assertThat(this.operations.backupComparisons).hasValue(0);
        assertThat(listenersWhileMigrating).isEqualTo(1);
        await().until(() -> listeners(oldest) == 0);

        // A hub that starts after the migrations receives no event.
        this.members.awaitSafe();
        this.operations.queries.set(0);
        watch.nodesJoined();
        await().untilAsserted(() -> assertThat(this.reports.values).containsExactly(true, false, true, false));
        assertThat(this.operations.queries).hasValue(1);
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

    private static int listeners(HazelcastInstance member) {
        return Accessors.getNode(member)
            .getNodeEngine()
            .getEventService()
            .getRegistrations(IPartitionService.SERVICE_NAME, InternalPartitionService.MIGRATION_EVENT_TOPIC)
            .size();
    }

    private static final class Reports extends RecordingClusterListener {

        private final List<Boolean> values = new CopyOnWriteArrayList<>();

        @Override
        public void repartitioning(boolean on) {
            this.values.add(on);
        }

    }

    private static final class OperationCounter extends OperationPacketFilter {

        private final AtomicInteger queries = new AtomicInteger();

        private final AtomicInteger backupComparisons = new AtomicInteger();

        OperationCounter() {
            super(new DefaultSerializationServiceBuilder().build());
        }

        @Override
        protected Action filterOperation(Address to, int factory, int type) {
            if (factory == PartitionDataSerializerHook.F_ID) {
                if (type == PartitionDataSerializerHook.HAS_ONGOING_MIGRATION) {
                    this.queries.incrementAndGet();
                }
                else if (type == PartitionDataSerializerHook.PARTITION_BACKUP_REPLICA_ANTI_ENTROPY) {
                    this.backupComparisons.incrementAndGet();
                }
            }
            return Action.ALLOW;
        }

    }

}
