package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.MigrationInfo;
import com.hazelcast.internal.partition.impl.MigrationInterceptor;
import com.hazelcast.internal.partition.impl.MigrationManager;
import com.hazelcast.test.Accessors;
import io.processhub.support.HazelcastMembers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that Hazelcast's migration thread does not delay a takeover. */
@Tag("extended")
class MasterChangeClusterTest {

    @Test
    void failedMigrationIsRepeatedBeforeHazelcastsPauseEnds() {
        try (HazelcastMembers members = new HazelcastMembers(2)) {
            members.get(0).getMap("any").get("assigns the partitions");
            members.awaitSafe();
            AtomicLong failedAt = new AtomicLong();
            Accessors.getNode(members.get(0)).partitionService.setMigrationInterceptor(new MigrationInterceptor() {
                @Override
                public void onMigrationStart(MigrationParticipant participant, MigrationInfo migration) {
                    if (participant != MigrationParticipant.MASTER && failedAt.compareAndSet(0, System.nanoTime())) {
                        throw new IllegalStateException("The partition table is late");
                    }
                }
            });
            members.get(1).shutdown();
            assertThat(Duration.ofNanos(System.nanoTime() - failedAt.get())).isLessThan(Duration.ofSeconds(3));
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
