package io.processhub.internal.hazelcast.bridge;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.test.Accessors;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Shows that a merging member does not join the other side on a connection that the merge
 * is about to close.
 */
@Tag("cluster")
@Tag("extended")
class EarlyJoinClusterTest {

    @Test
    void lateResponseToAMergeCheckDoesNotStallTheMerge() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class).start(3)) {
            Node master = Accessors.getNode(cluster.members().getFirst().bean(HazelcastInstance.class));
            Node merging = Accessors.getNode(cluster.members().getLast().bean(HazelcastInstance.class));
            cluster.split(cluster.members().getLast());
            CompletableFuture<Void> healed;

            // Hazelcast needs this lock to close the connections.
            synchronized (merging.getServer()) {
                healed = CompletableFuture.runAsync(cluster::heal, Thread.ofPlatform()::start);
                await().until(() -> isContended(merging.getServer()));
                merging.getClusterService()
                    .getClusterJoinManager()
                    .handleMasterResponse(master.getThisAddress(), master.getThisAddress());
                await().during(Duration.ofSeconds(1))
                    .atMost(Duration.ofSeconds(10))
                    .untilAsserted(() -> assertThat(merging.getClusterService().getSize()).isOne());
            }

            healed.join();
            assertThat(merging.getClusterService().getSize()).isEqualTo(3);
        }
    }

    private static boolean isContended(Object lock) {
        return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
            .anyMatch((thread) -> thread.getLockInfo() != null
                    && thread.getLockInfo().getIdentityHashCode() == System.identityHashCode(lock));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

    }

}
