package io.processhub.internal.member.hub;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.MemberId;
import io.processhub.MigrationStrategy;
import io.processhub.NoQuorumException;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.RestartPolicy;
import io.processhub.StartResult;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.partition.Divergence;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests all five kinds of strategy while they temporarily throw from every method. */
@Tag("distribution")
@Tag("handover")
@Tag("replicas")
@Tag("quorum")
@Tag("cluster")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class BrokenStrategiesClusterTest {

    private static final int CHILDREN = 30;

    private final Set<Class<?>> broken = ConcurrentHashMap.newKeySet();

    private <T> T breakable(Class<T> contract, T strategy) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] { contract },
                (proxy, method, arguments) -> {
                    if (this.broken.contains(contract)) {
                        throw new IllegalStateException("broken " + contract.getSimpleName() + "." + method.getName());
                    }
                    return AopUtils.invokeJoinpointUsingReflection(strategy, method, arguments);
                }));
    }

    private TestHubs hubs() {
        return hubs(new MajorityQuorum(1, true));
    }

    private TestHubs hubs(PartitionToleranceStrategy partitionTolerance) {
        return new TestHubs(RestartPolicy.DEFAULT, breakable(DistributionStrategy.class, new ConsistentHashing()),
                breakable(RedundancyStrategy.class, new Singularity()),
                breakable(PartitionToleranceStrategy.class, partitionTolerance),
                breakable(SynchronizationStrategy.class, new PubSub(Duration.ofMillis(500))),
                breakable(MigrationStrategy.class, new ColdSwap()))
            .withShortLease();
    }

    @Test
    void hubLogsStrategyFailuresAndKeepsRunning(CapturedOutput output) throws Exception {
        try (TestHubs hubs = hubs()) {
            TestMember first = hubs.join(2);
            hubs.awaitVotes();
            first.startAll("c", "idle", CHILDREN);
            Map<ChildKey, MemberId> before = hubs.awaitRunning(CHILDREN);
            for (Class<?> kind : List.of(DistributionStrategy.class, RedundancyStrategy.class,
                    PartitionToleranceStrategy.class, SynchronizationStrategy.class)) {
                this.broken.add(kind);
                first.template.resetClusterSize(2);
                StartResult result = start(first, "during-" + kind.getSimpleName());
                await().until(() -> output.getOut().contains("broken " + kind.getSimpleName()));
                this.broken.clear();
                assertThat(result.errors()).as("%s", kind)
                    .allSatisfy((error) -> assertThat(error).isInstanceOf(ChildError.Refused.class))
                    .hasSize((kind == DistributionStrategy.class) ? 1 : 0);
                start(first, "after-" + kind.getSimpleName()).orThrow();
            }
            assertThat(hubs.awaitRunning(CHILDREN + 7)).containsAllEntriesOf(before);
            assertThat(hubs.members()).allSatisfy((member) -> assertThat(member.hub.isAlive()).isTrue());
        }
    }

    @Test
    void migrationIsSuspendedWhileMigrationStrategyThrows(CapturedOutput output) throws Exception {
        // Avoid a quorum strategy: a member that briefly loses quorum stops its children,
        // which then start on their owners without a migration.
        try (TestHubs hubs = hubs(new Divergence())) {
            TestMember first = hubs.join();
            first.startAll("c", "idle", CHILDREN);
            hubs.awaitRunning(CHILDREN);
            this.broken.add(MigrationStrategy.class);
            TestMember second = hubs.join();
            await().until(() -> output.getOut().contains("broken MigrationStrategy"));
            await().during(Duration.ofMillis(200)).until(() -> first.workers.running().size() == CHILDREN);
            this.broken.clear();
            await().until(() -> !second.workers.running().isEmpty());
            hubs.awaitRunning(CHILDREN);
        }
    }

    /** Covers the strategy methods that are called outside the hub's loop. */
    @Test
    void hubContinuesWhenLoadShareRoleAndResizeCallbacksThrow(CapturedOutput output) throws Exception {
        try (TestHubs hubs = hubs()) {
            this.broken.add(DistributionStrategy.class);
            TestMember member = hubs.join();
            assertThat(member.hub.ownership().shares(member.hub.members())).isEmpty();
            this.broken.clear();
            await().until(() -> member.hub.quorum().held());
            this.broken.add(RedundancyStrategy.class);
            start(member, "child").orThrow();
            hubs.awaitRunning(1);
            this.broken.clear();
            this.broken.add(PartitionToleranceStrategy.class);
            member.template.resetClusterSize(1);
            await().untilAsserted(() -> assertThat(output).contains("broken DistributionStrategy.loadSampling",
                    "broken DistributionStrategy.shares", "broken RedundancyStrategy.signals",
                    "broken PartitionToleranceStrategy.resized"));
            this.broken.clear();
            assertThat(member.hub.ownership().shares(member.hub.members())).containsOnlyKeys(member.id());
            start(member, "after").orThrow();
        }
    }

    @Test
    void blockedLoopIsLoggedWithItsStackAndNotAsJvmPause(CapturedOutput output) throws Exception {
        CompletableFuture<Void> over = new CompletableFuture<>();
        DistributionStrategy slow = (specs, members, copies) -> {
            over.join();
            return new ConsistentHashing().owners(specs, members, copies);
        };
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, slow)) {
            TestMember member = hubs.join();
            CompletableFuture<StartResult> start = member.template.start(ChildSpec.of("late", "idle", null));
            await().untilAsserted(() -> assertThat(output).contains("The hub's thread has been blocked")
                .contains("at " + BrokenStrategiesClusterTest.class.getName()));
            over.complete(null);
            start.join();
            start(member, "later").orThrow();
            // The machine itself may stall for a shorter time than the loop was blocked.
            assertThat(output).doesNotContainPattern("This member did not run for ([3-9]|\\d\\d+)\\.");
        }
    }

    /**
     * Start a child and retry while quorum is missing. With two voters, both are needed
     * at all times.
     */
    private static StartResult start(TestMember member, String id) {
        AtomicReference<StartResult> result = new AtomicReference<>();
        await().ignoreException(NoQuorumException.class).until(() -> {
            result.set(member.template.start(ChildSpec.of(id, "idle", null)).get(30, TimeUnit.SECONDS));
            return result.get().errors().stream().noneMatch(ChildError.NoQuorum.class::isInstance);
        });
        return result.get();
    }

}
