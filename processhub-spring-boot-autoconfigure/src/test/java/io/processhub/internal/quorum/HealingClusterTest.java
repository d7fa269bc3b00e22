package io.processhub.internal.quorum;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.NoQuorumException;
import io.processhub.partition.StaticQuorum;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.LongRun;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests network partitions and their healing on Hazelcast's simulated network. */
@Tag("extended")
class HealingClusterTest {

    private static final int CHILDREN = LongRun.size(100, 300);

    @AutoClose
    private final HazelcastMembers network = HazelcastMembers.onMockNetwork(3);

    @Tag("long")
    @Test
    void underDivergenceBothSidesRunEveryChildAndHealingRemovesDuplicates() throws Exception {
        try (TestHubs hubs = new TestHubs()) {
            for (int i = 0; i < 3; i++) {
                hubs.join(this.network.start(), new TestChildTypes());
            }
            TestMember first = hubs.members().getFirst();
            first.template.startAll(children("before")).get().orThrow();
            hubs.awaitRunning(CHILDREN);

            TestMember alone = hubs.members().getLast();
            List<TestMember> others = hubs.members().subList(0, 2);
            others.forEach((member) -> this.network.disconnect(member.instance, alone.instance));
            await().untilAsserted(() -> {
                assertThat(alone.workers.running()).hasSize(CHILDREN);
                assertThat(runningOn(others)).isEqualTo(CHILDREN);
            });
            alone.template.startAll(children("alone")).get().orThrow();
            first.template.startAll(children("others")).get().orThrow();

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
        try (TestHubs hubs = new TestHubs(new StaticQuorum(2, false))) {
            for (int i = 0; i < 3; i++) {
                hubs.join(this.network.start(), new TestChildTypes());
            }
            TestMember first = hubs.members().getFirst();
            await().until(() -> first.hub.quorum().held());
            first.template.startAll(children("before")).get().orThrow();
            hubs.awaitRunning(CHILDREN);
            TestMember alone = hubs.members().getLast();
            List<TestMember> others = hubs.members().subList(0, 2);
            others.forEach((member) -> this.network.disconnect(member.instance, alone.instance));
            await().until(() -> alone.workers.running().isEmpty());
            assertThatExceptionOfType(NoQuorumException.class)
                .isThrownBy(() -> alone.template.startAll(children("alone")));
            await().until(() -> runningOn(others) == CHILDREN);
            first.template.startAll(children("others")).get().orThrow();
            await().until(() -> runningOn(others) == 2 * CHILDREN);
            Map<ChildKey, Claim> before = claims(first);
            others.forEach((member) -> this.network.reconnect(member.instance, alone.instance));
            await().until(() -> hubs.members().stream().allMatch((member) -> member.hub.members().size() == 3));
            hubs.awaitRunning(2 * CHILDREN);
            await().until(() -> alone.hub.quorum().held() && !alone.workers.running().isEmpty());
            claims(first).forEach((key, after) -> assertNotDisplaced(key, before.get(key), after, alone));
        }
    }

    /** Assert that the claim is unchanged or has migrated to the member that rejoined. */
    private static void assertNotDisplaced(ChildKey key, @Nullable Claim before, Claim after, TestMember back) {
        if (!after.member().equals(back.id())) {
            assertThat(after).as("claim of %s", key).isEqualTo(before);
        }
        else {
            assertThat(after.epoch()).as("epoch of %s", key).isGreaterThan(Objects.requireNonNull(before).epoch());
        }
    }

    private static Map<ChildKey, Claim> claims(TestMember member) {
        Map<ChildKey, Claim> claims = new HashMap<>();
        member.hub.registry().forEach((row) -> row.active().ifPresent((claim) -> claims.put(row.key(), claim)));
        return claims;
    }

    private static List<ChildSpec> children(String prefix) {
        return IntStream.range(0, CHILDREN).mapToObj((i) -> ChildSpec.of(prefix + i, "idle", null)).toList();
    }

    private static int runningOn(List<TestMember> members) {
        return new ArrayList<>(members).stream().mapToInt((member) -> member.workers.running().size()).sum();
    }

}
