package io.processhub.redundancy;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MigrationStrategy;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import io.processhub.support.LongRun;
import io.processhub.support.Pulse;
import io.processhub.support.SequenceChecker;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Tests children with a replica on each of three real members. Only the active replica
 * counts. When its member leaves, a standby continues without skipping or repeating a
 * number.
 */
@Tag("replicas")
@Tag("state")
@Tag("handover")
@Tag("extended")
@Tag("scaled")
class ReplicaStateClusterTest {

    private static final int CHILDREN = LongRun.size(100, 300);

    @ParameterizedTest
    @MethodSource
    void promotedReplicasContinueCountingAfterDrain(MigrationStrategy migration, Pulse.Mode mode) throws Exception {
        Replication standby = new Replication(new Factor(3), Model.ACTIVE_PASSIVE, Signal.NONE);
        SequenceChecker checker = new SequenceChecker();
        try (TestHubs hubs = new TestHubs(standby, new Divergence(), migration)) {
            start(hubs, checker, mode);
            TestMember leaving = hubs.members().getLast();
            Map<ChildKey, Claim> orphaned = leaving.activeClaims();
            orphaned.values().removeIf((claim) -> !claim.member().equals(leaving.id()));
            assertThat(orphaned).hasSizeGreaterThan(CHILDREN / 10);
            hubs.leave(leaving);
            awaitAllCountOn(checker);
            await().untilAsserted(() -> {
                Map<ChildKey, Claim> now = hubs.members().getFirst().activeClaims();
                assertThat(orphaned).allSatisfy((key, claim) -> assertThat(now.get(key)).as("active replica of %s", key)
                    .satisfies((active) -> assertThat(active.epoch()).isGreaterThan(claim.epoch()))
                    .satisfies((active) -> assertThat(active.member()).isNotEqualTo(claim.member())));
            });
            assertThat(checker.violations()).isEmpty();
            // Every new active replica was promoted from a standby, not restarted.
            assertThat(hubs.members()).allSatisfy((member) -> assertThat(member.workers.built()).isEqualTo(CHILDREN));
        }
    }

    static Stream<Arguments> promotedReplicasContinueCountingAfterDrain() {
        return Stream.of(arguments(named("handed over", new HotSwap(true)), Pulse.Mode.REPLICATED),
                arguments(named("checkpointed", new ColdSwap()), Pulse.Mode.REPLICATED_WITH_CHECKPOINTS));
    }

    private static void start(TestHubs hubs, SequenceChecker checker, Pulse.Mode mode) throws Exception {
        for (int i = 0; i < 3; i++) {
            hubs.join("pulse", (workers) -> new Pulse(workers, checker, Duration.ofMillis(100), mode));
        }
        hubs.members().getFirst().startAll("p", "pulse", CHILDREN);
        for (TestMember member : hubs.members()) {
            await()
                .until(() -> member.workers.running().size() == CHILDREN && member.activeClaims().size() == CHILDREN);
        }
        awaitAllCountOn(checker);
    }

    /** Wait until every child's count has advanced by several numbers. */
    private static void awaitAllCountOn(SequenceChecker checker) {
        Map<ChildKey, Long> before = checker.counts();
        await().untilAsserted(() -> assertThat(checker.counts()).hasSize(CHILDREN)
            .allSatisfy((key, count) -> assertThat(count).isGreaterThan(before.getOrDefault(key, 0L) + 5)));
    }

}
