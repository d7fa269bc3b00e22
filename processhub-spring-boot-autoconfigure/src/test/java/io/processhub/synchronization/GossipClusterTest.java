package io.processhub.synchronization;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.support.LongRun;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests gossip on real Hazelcast members. The fanout is one, so every update must be
 * forwarded.
 */
@Tag("cluster")
@Tag("scaled")
class GossipClusterTest {

    private static final Gossip GOSSIP = new Gossip(1, false, Gossip.DEFAULT_INTERVAL, Duration.ofSeconds(5));

    private static final int CHILDREN = LongRun.size(200, 1000);

    @Test
    void sixMembersFindEachOthersChildrenUntilTheyAreStopped() throws Exception {
        try (TestHubs hubs = new TestHubs(GOSSIP)) {
            TestMember first = hubs.join(6);
            first.startAll("c", "idle", CHILDREN);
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
            TestMember second = hubs.join(2);
            first.startAll("c", "idle", CHILDREN);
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
