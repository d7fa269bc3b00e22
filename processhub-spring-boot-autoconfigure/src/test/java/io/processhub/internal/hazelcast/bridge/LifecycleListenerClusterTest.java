package io.processhub.internal.hazelcast.bridge;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleService;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.RecordingClusterListener;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a shutdown during which the application's lifecycle listeners throw. */
@Tag("cluster")
class LifecycleListenerClusterTest {

    @AutoClose
    private final HazelcastMembers members = new HazelcastMembers(0);

    @Test
    void failingListenerSkipsNeitherOtherListenersNorTheShutdown() {
        HazelcastInstance member = this.members.start();
        HazelcastCluster cluster = new HazelcastCluster(member, "hub");
        cluster.open(new RecordingClusterListener());
        LifecycleService lifecycle = member.getLifecycleService();
        List<LifecycleState> received = new CopyOnWriteArrayList<>();
        // Both throw, because Hazelcast calls the listeners in random order.
        for (int i = 0; i < 2; i++) {
            lifecycle.addLifecycleListener((event) -> {
                received.add(event.getState());
                throw new IllegalStateException("The application's listener failed");
            });
        }

        cluster.close();
        lifecycle.shutdown();

        assertThat(lifecycle.isRunning()).isFalse();
        assertThat(received).containsExactly(LifecycleState.SHUTTING_DOWN, LifecycleState.SHUTTING_DOWN,
                LifecycleState.SHUTDOWN, LifecycleState.SHUTDOWN);
    }

}
