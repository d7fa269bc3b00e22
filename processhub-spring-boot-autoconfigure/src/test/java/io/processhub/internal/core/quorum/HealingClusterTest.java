package io.processhub.internal.core.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.NoQuorumException;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.LongRun;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests network partitions and their healing on Hazelcast's simulated network. */
@Tag("quorum")
@Tag("extended")
@Tag("scaled")
class HealingClusterTest {

    private static final int CHILDREN = LongRun.size(100, 300);

    @AutoClose
    private final HazelcastMembers network = HazelcastMembers.onMockNetwork(3);

    @Tag("long")
    @Test
    void underDivergenceBothSidesRunEveryChildAndHealingRemovesDuplicates() throws Exception {
        try (TestHubs hubs = new TestHubs()) {
            TestMember first = startThree(hubs);

            TestMember alone = hubs.members().getLast();
            List<TestMember> others = hubs.members().subList(0, 2);
            others.forEach((member) -> this.network.disconnect(member.instance, alone.instance));
            await().untilAsserted(() -> {
                assertThat(alone.workers.running()).hasSize(CHILDREN);
                assertThat(runningOn(others)).isEqualTo(CHILDREN);
            });
            alone.startAll("alone", "idle", CHILDREN);
            first.startAll("others", "idle", CHILDREN);

            others.forEach((member) -> this.network.reconnect(member.instance, alone.instance));
            await().untilAsserted(() -> {
                assertThat(hubs.members()).allSatisfy((member) -> assertThat(member.hub.members()).hasSize(3));
                assertThat(runningOn(hubs.members())).isEqualTo(3 * CHILDREN);
            });
            hubs.awaitRunning(3 * CHILDREN);
        }
    }

    @Test
    void underQuorumOnlyMajorityRunsChildrenAndMinorityRejoinsWithoutDuplicates() throws Exception {
        try (TestHubs hubs = new TestHubs(new StaticQuorum(2, false)).withShortLease()) {
            TestMember first = startThree(hubs);
            TestMember alone = hubs.members().getLast();
            List<TestMember> others = hubs.members().subList(0, 2);
            others.forEach((member) -> this.network.disconnect(member.instance, alone.instance));
            await().until(() -> alone.workers.running().isEmpty());
            assertThatExceptionOfType(NoQuorumException.class)
                .isThrownBy(() -> alone.template.startAll(TestHubs.specs("alone", "idle", CHILDREN)));
            await().until(() -> runningOn(others) == CHILDREN);
            first.startAll("others", "idle", CHILDREN);
            await().until(() -> runningOn(others) == 2 * CHILDREN && first.activeClaims().size() == 2 * CHILDREN);
            Map<ChildKey, Claim> before = first.activeClaims();
            others.forEach((member) -> this.network.reconnect(member.instance, alone.instance));
            await().until(() -> hubs.members().stream().allMatch((member) -> member.hub.members().size() == 3));
            hubs.awaitRunning(2 * CHILDREN);
            await().until(() -> alone.hub.quorum().held() && !alone.workers.running().isEmpty());
            first.activeClaims().forEach((key, after) -> assertNotDisplaced(key, before.get(key), after, alone));
        }
    }

    private TestMember startThree(TestHubs hubs) throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            hubs.join(this.network.start(), new TestChildTypes());
        }
        TestMember first = hubs.members().getFirst();
        await().until(() -> first.hub.quorum().required() == 0 || hubs.haveAllVotes());
        first.startAll("before", "idle", CHILDREN);
        hubs.awaitRunning(CHILDREN);
        return first;
    }

    /** Assert that the claim is unchanged or has migrated to the member that rejoined. */
    private static void assertNotDisplaced(ChildKey key, Claim before, Claim after, TestMember back) {
        if (!after.member().equals(back.id())) {
            assertThat(after).as("claim of %s", key)
                .returns(before.member(), Claim::member)
                .returns(before.epoch(), Claim::epoch)
                .returns(before.incarnation(), Claim::incarnation);
        }
        else {
            assertThat(after.epoch()).as("epoch of %s", key).isGreaterThan(before.epoch());
        }
    }

    private static int runningOn(List<TestMember> members) {
        return new ArrayList<>(members).stream().mapToInt((member) -> member.workers.running().size()).sum();
    }

}
