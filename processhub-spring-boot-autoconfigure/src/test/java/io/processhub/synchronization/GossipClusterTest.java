package io.processhub.synchronization;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.support.LongRun;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests gossip on real Hazelcast members. The fanout is one, so every update must be
 * forwarded.
 */
class GossipClusterTest {

    private static final Gossip GOSSIP = new Gossip(1, false, Gossip.DEFAULT_INTERVAL, Duration.ofSeconds(5));

    private static final int CHILDREN = LongRun.size(200, 1000);

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    private static List<ChildSpec> idle(int count) {
        return IntStream.range(0, count).mapToObj((i) -> ChildSpec.of("c" + i, "idle", null)).toList();
    }

    @Test
    void sixMembersFindEachOthersChildrenUntilTheyAreStopped() throws Exception {
        try (TestHubs hubs = new TestHubs(GOSSIP)) {
            TestMember first = hubs.join();
            for (int i = 1; i < 6; i++) {
                hubs.join();
            }
            get(first.template.startAll(idle(CHILDREN))).orThrow();
            Map<ChildKey, MemberId> running = hubs.awaitRunning(CHILDREN);
            assertThat(new HashSet<>(running.values())).hasSize(6);
            List<String> ids = running.keySet().stream().map(ChildKey::value).toList();
            assertThat(get(hubs.members().get(3).template.stopAll(ids)).errors()).isEmpty();
            hubs.awaitRunning(0);
        }
    }

    @Tag("extended")
    @Test
    void viewsConvergeAfterJoinCrashAndDrain() throws Exception {
        try (TestHubs hubs = new TestHubs(GOSSIP)) {
            TestMember first = hubs.join();
            TestMember second = hubs.join();
            hubs.join();
            get(first.template.startAll(idle(CHILDREN))).orThrow();
            hubs.awaitRunning(CHILDREN);
            TestMember newcomer = hubs.join();
            hubs.awaitRunning(CHILDREN);
            hubs.kill(second);
            hubs.awaitRunning(CHILDREN);
            hubs.leave(newcomer);
            hubs.awaitRunning(CHILDREN);
        }
    }

}
