package io.processhub.internal.core.quorum;

import java.time.Duration;

import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.LongRun;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a cluster that grows from six to as many as twelve members and shrinks again,
 * under several partition tolerance strategies. Uses Hazelcast's simulated network, which
 * starts that many members quickly.
 */
@Tag("quorum")
@Tag("cluster")
@Tag("long")
class ScalingClusterTest {

    private static final int CHILDREN = LongRun.size(200, 1000);

    @AutoClose
    private final HazelcastMembers network = HazelcastMembers.onMockNetwork(12);

    @Test
    void underDivergenceScalingToTwelveAndBackNeverReportsPartition() throws Exception {
        try (TestHubs hubs = new TestHubs()) {
            join(hubs, 6);
            start(hubs);
            join(hubs, 6);
            hubs.awaitRunning(CHILDREN);
            while (hubs.members().size() > 6) {
                hubs.leave(hubs.members().getLast());
                assertThat(hubs.members()).noneMatch((member) -> member.template.isPartitioned());
            }
            hubs.awaitRunning(CHILDREN);
            assertThat(hubs.members()).allSatisfy(
                    (member) -> assertThat(member.events).noneMatch(ProcessHubEvent.QuorumLost.class::isInstance));
            await().untilAsserted(() -> assertThat(hubs.members())
                .allMatch((member) -> member.hub.quorum().equals(new Quorum(true, 6, 0))));
        }
    }

    @Test
    void staticQuorumOfSevenHoldsWithSevenMembersButNotSix() throws Exception {
        try (TestHubs hubs = new TestHubs(new StaticQuorum(7, true)).withShortLease()) {
            join(hubs, 6);
            awaitPartitioned(hubs);
            join(hubs, 2);
            awaitQuorum(hubs);
            start(hubs);
            hubs.leave(hubs.members().getLast());
            awaitQuorum(hubs);
            hubs.awaitRunning(CHILDREN);
            hubs.kill(hubs.members().getLast());
            awaitPartitioned(hubs);
        }
    }

    @Test
    void dynamicQuorumOfEightyPercentToleratesLosingTwoOfTenButNotThree() throws Exception {
        try (TestHubs hubs = new TestHubs(new DynamicQuorum(80, Duration.ofHours(1))).withShortLease()) {
            join(hubs, 6);
            awaitQuorum(hubs);
            start(hubs);
            join(hubs, 4);
            awaitVoters(hubs, 8);
            lose(hubs, 1);
            lose(hubs, 1);
            hubs.kill(hubs.members().getLast());
            awaitPartitioned(hubs);
        }
    }

    @Test
    void majorityOfTenHoldsWithSixMembersButNotFive() throws Exception {
        try (TestHubs hubs = new TestHubs(new MajorityQuorum(1, true)).withShortLease()) {
            join(hubs, 6);
            awaitVoters(hubs, 4);
            start(hubs);
            join(hubs, 4);
            awaitVoters(hubs, 6);
            lose(hubs, 1);
            lose(hubs, 2);
            lose(hubs, 1);
            hubs.kill(hubs.members().getLast());
            awaitPartitioned(hubs);
        }
    }

    private void join(TestHubs hubs, int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            hubs.join(this.network.start(), new TestChildTypes());
        }
    }

    private static void start(TestHubs hubs) {
        hubs.members().getFirst().startAll("child-", "idle", CHILDREN);
        hubs.awaitRunning(CHILDREN);
    }

    /** Kill some members and wait until the others run all children. */
    private static void lose(TestHubs hubs, int count) {
        for (int i = 0; i < count; i++) {
            hubs.kill(hubs.members().getLast());
        }
        awaitQuorum(hubs);
        hubs.awaitRunning(CHILDREN);
    }

    private static void awaitQuorum(TestHubs hubs) {
        await().until(() -> hubs.members().stream().allMatch((member) -> member.hub.quorum().held()));
    }

    /** Wait until every member requires the given quorum size and has quorum. */
    private static void awaitVoters(TestHubs hubs, int required) {
        await().untilAsserted(() -> assertThat(hubs.members()).extracting((member) -> member.hub.quorum().required())
            .containsOnly(required));
        awaitQuorum(hubs);
    }

    private static void awaitPartitioned(TestHubs hubs) {
        await().until(() -> hubs.members()
            .stream()
            .allMatch((member) -> member.template.isPartitioned() && member.workers.running().isEmpty()));
    }

}
