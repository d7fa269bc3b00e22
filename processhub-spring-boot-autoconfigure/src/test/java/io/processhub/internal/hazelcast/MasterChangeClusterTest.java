package io.processhub.internal.hazelcast;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.internal.partition.impl.MigrationManager;
import com.hazelcast.internal.util.scheduler.CoalescingDelayedTrigger;
import com.hazelcast.test.Accessors;
import io.processhub.support.HazelcastMembers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that Hazelcast's migration thread does not delay a takeover. */
@Tag("cluster")
@Tag("extended")
class MasterChangeClusterTest {

    @Test
    void failedMigrationIsRepeatedBeforeHazelcastsPauseEnds() throws InterruptedException {
        try (HazelcastMembers members = new HazelcastMembers(2)) {
            members.get(0).getMap("any").get("assigns the partitions");
            members.awaitSafe();
            Node master = Accessors.getNode(members.get(0));
            MigrationManager migrations = master.partitionService.getMigrationManager();
            AtomicReference<MigrationInfo> failed = new AtomicReference<>();
            AtomicBoolean repeated = new AtomicBoolean();
            // Hazelcast's own pause does not end before the repetition.
            ReflectionTestUtils.setField(migrations, "delayedResumeMigrationTrigger",
                    new CoalescingDelayedTrigger(master.getNodeEngine().getExecutionService(), 3000, 6000, () -> {
                        if (repeated.get()) {
                            migrations.resumeMigration();
                        }
                    }));
            master.partitionService.setMigrationInterceptor(new MigrationInterceptor() {
                @Override
                public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
                    if (participant == MigrationParticipant.MASTER) {
                        return;
                    }
                    if (failed.compareAndSet(null, migration)) {
                        throw new IllegalStateException("The partition table is late");
                    }
                    if (failed.get().getPartitionId() == migration.getPartitionId()) {
                        repeated.set(true);
                    }
                }
            });
            Thread shutdown = Thread.ofPlatform().start(members.get(1)::shutdown);
            await().untilTrue(repeated);
            shutdown.join();
        }
    }

    @Test
    void lostConnectionToTheMasterSchedulesATaskThatDoesNotBlockRecovery() {
        try (HazelcastMembers members = new HazelcastMembers(2)) {
            Node successor = Accessors.getNode(members.get(1));
            MigrationManager migrations = successor.partitionService.getMigrationManager();
            await().until(() -> migrations.getMigrationQueueSize() == 0);

            // After a pause, at most one more task runs. The others stay in the queue.
            migrations.pauseMigration();
            await().until(() -> {
                successor.getServer()
                    .getConnections()
                    .stream()
                    .filter((connection) -> connection.getRemoteUuid() != null)
                    .forEach((connection) -> connection.close("test", null));
                return migrations.getMigrationQueueSize() > 0;
            });
            migrations.resumeMigration();
            await().until(() -> migrations.getMigrationQueueSize() == 0);

            members.get(0).getLifecycleService().terminate();
            members.awaitSafe();
            assertThat(successor.isMaster()).isTrue();
        }
    }

}
