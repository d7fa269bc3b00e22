package io.processhub.redundancy;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.Claim;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.Role;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/**
 * Kills, adds and drains real members while every replica records when it is active. Use
 * {@code -Dprocesshub.seed=42} to select the sequence of events.
 */
@Tag("replicas")
@Tag("extended")
class ReplicaChurnClusterTest {

    private static final Duration LENGTH = Duration.ofSeconds(LongRun.size(5, 120));

    private static final int MANY = LongRun.size(150, 1000);

    private static final int SOME = 300;

    private static final int FEWEST = 4;

    private static final int MOST = 5;

    private final Random random = new Random(Seeds.one());

    @Tag("long")
    @ParameterizedTest
    @MethodSource
    void atMostOneReplicaIsActiveAndExactlyOneOnceSettled(Factor factor, int children,
            PartitionToleranceStrategy tolerance) throws Exception {
        runChurn(factor, children, tolerance, LENGTH);
    }

    /**
     * Runs many short-lived clusters, because voters know least about each other shortly
     * after startup.
     */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("lives")
    void newClusterNeverStalls(int life) throws Exception {
        this.random.setSeed(this.random.nextLong() + life);
        runChurn(new Factor(2), 1000, new MajorityQuorum(MOST, true), Duration.ofSeconds(15));
    }

    static IntStream lives() {
        return IntStream.range(0, Integer.getInteger("processhub.lives", LongRun.size(1, 200)));
    }

    private void runChurn(Factor factor, int children, PartitionToleranceStrategy tolerance, Duration length)
            throws Exception {
        Replication standby = new Replication(factor, Model.ACTIVE_PASSIVE, Signal.ALL);
        try (ReplicaHubs hubs = new ReplicaHubs(standby, tolerance)) {
            hubs.withShortLease().disableQuarantine();
            hubs.join(MOST);
            hubs.awaitVotes();
            hubs.start(children);
            churn(hubs, length);
            hubs.awaitOnOwners(children);
            int copies = Math.min(standby.copies(hubs.members().size()), hubs.members().size());
            await().untilAsserted(() -> assertOneActive(hubs, children, copies));
            System.out.println("Figures of " + standby + " " + tolerance + ": " + hubs.record());
            assertThat(hubs.record().violations()).isEmpty();
        }
    }

    static Stream<Arguments> atMostOneReplicaIsActiveAndExactlyOneOnceSettled() {
        return Stream
            .of(arguments(new Factor(2), MANY, new Divergence()),
                    arguments(new Factor(2), MANY, new MajorityQuorum(MOST, true)),
                    arguments(new Factor(3), SOME, new Divergence()),
                    arguments(Factor.CLUSTER_SIZE, SOME, new Divergence()))
            .limit(LongRun.size(2, 4));
    }

    private void churn(ReplicaHubs hubs, Duration length) throws InterruptedException {
        long end = System.nanoTime() + length.toNanos();
        while (System.nanoTime() < end) {
            long changes = hubs.record().changes() + this.random.nextInt(100);
            act(hubs);
            // Trigger the next event before this one has settled.
            long patience = System.nanoTime() + Duration.ofSeconds(1).toNanos();
            await().pollInterval(Duration.ofMillis(10))
                .until(() -> hubs.record().changes() >= changes || System.nanoTime() > patience);
        }
    }

    private void act(ReplicaHubs hubs) throws InterruptedException {
        List<TestMember> members = hubs.members();
        TestMember any = members.get(this.random.nextInt(members.size()));
        if (members.size() <= FEWEST) {
            hubs.join(MOST - members.size());
        }
        else if (this.random.nextInt(3) == 0) {
            hubs.leave(any);
        }
        else {
            hubs.awaitBackups();
            hubs.kill(any);
        }
    }

    private static void assertOneActive(ReplicaHubs hubs, int children, int copies) {
        assertThat(hubs.record().roles()).hasSize(children).allSatisfy((key, roles) -> {
            assertThat(roles).hasSize(copies).containsOnlyOnce(Role.ACTIVE);
            List<Claim> active = hubs.members()
                .stream()
                .map((member) -> member.template.activeReplica(key.value()).orElseThrow())
                .distinct()
                .toList();
            assertThat(active).as("active replica of %s, as members see it", key).hasSize(1);
        });
    }

}
