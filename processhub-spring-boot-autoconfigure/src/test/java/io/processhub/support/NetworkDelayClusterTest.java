package io.processhub.support;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.hazelcast.map.IMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The fixture uses Hazelcast's internals, and could otherwise stop working unnoticed. */
@Tag("project")
@Tag("extended")
class NetworkDelayClusterTest {

    @Test
    void remoteOperationsTakeARoundTrip() {
        try (HazelcastMembers members = new HazelcastMembers(2); NetworkDelay network = new NetworkDelay()) {
            IMap<Integer, Integer> map = members.get(0).getMap("delayed");
            var _ = map.size();
            network.setRoundTrip(Duration.ofMillis(600));
            long begin = System.nanoTime();
            TestApplications.get(CompletableFuture.allOf(IntStream.range(0, 2000)
                .mapToObj((key) -> map.getAsync(key).toCompletableFuture())
                .toArray(CompletableFuture[]::new)));
            assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThanOrEqualTo(Duration.ofMillis(600));
        }
    }

}
