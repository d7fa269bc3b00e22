package io.processhub.internal.hazelcast;

import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.partition.impl.MigrationManager;
import com.hazelcast.test.Accessors;
import io.processhub.support.HazelcastMembers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the task that keeps Hazelcast's migration thread awake for a new master. */
@Tag("extended")
class MasterChangeClusterTest {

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
