package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.simulation.Chaos.assertCallsComplete;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates clusters in which a database arbiter determines the voters.
 * {@link QuorumSimulationTest} injects bugs into this protocol.
 */
@Tag("quorum")
@Tag("database")
@Tag("extended")
class ArbiterSimulationTest {

    private static final DatabaseArbiter ARBITER = new DatabaseArbiter(Duration.ofSeconds(15));

    @Test
    void childIsNeverActiveTwiceDespiteDatabaseFaults() {
        assertCallsComplete(20, (seed) -> Chaos.fightWithArbiter(seed, ARBITER));
    }

    @Test
    void childIsNeverActiveTwiceDespiteFormerPrimaries() {
        assertCallsComplete(20, (seed) -> Chaos.fightWithDeposedArbiter(seed,
                (seed % 4 < 2) ? ARBITER : new LoneVoterArbiter(Duration.ofSeconds(30), Duration.ofSeconds(10))));
    }

    @Test
    void childIsNeverActiveTwiceDespiteDatabaseClockSteps() {
        assertCallsComplete(10, (seed) -> Chaos.steppingArbiterClock(seed, ARBITER));
    }

    /**
     * Both sides of a partition may run for a while, because neither can detect the lost
     * write.
     */
    @Test
    void onlyOneSideEventuallyContinuesAfterDatabaseFailovers() {
        assertCallsComplete(4, (seed) -> Chaos.failingOver(seed, ARBITER));
    }

    @Test
    void aClusterGrowsToSevenAndShrinksToOne() {
        assertCallsComplete(2, (seed) -> Chaos.growAndShrink(seed, ARBITER));
    }

    @Test
    void clusterRecoversFromChurnWithoutOperatorAction() {
        assertCallsComplete(2, (seed) -> Churn.play(seed, ARBITER));
    }

    /**
     * The partitioned member may still list the restarted member's predecessor as a
     * cluster node.
     */
    @Test
    void restartedMemberIsNotConsideredDeadBySideThatStillListsItsPredecessor() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new DatabaseArbiter(Duration.ofMinutes(10)));
        ChildKey key = stage.runChild(stage.b(), stage.c());
        stage.simulation().sides().split(List.of(stage.b()), 9000, 9100);
        stage.a().side().remove(stage.b());
        stage.awaitActive(key, stage.c());
        stage.simulation().crashUnseen(stage.a());
        SimNode back = stage.simulation().restartInPlace(stage.a(), stage.c());
        stage.await("quorum on the restarted member", () -> back.quorum().held() && back.quorum().required() == 2);
        stage.advance(15_000);
        assertThat(stage.b().quorum().held()).isFalse();
    }

    /**
     * Varies which member crashes, when it crashes between two lease confirmations, and
     * whether the cluster notices the crash immediately or never.
     */
    @Test
    void oneOfTwoKeepsItsChildrenWhenTheOtherCrashes() {
        Seeds.run(60, (seed) -> {
            int moment = Math.floorMod(seed, 60);
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            stage.simulation().kill(stage.c());
            stage.await("two voters", () -> stage.a().quorum().required() == 2);
            stage.advance(1000 + 11 * moment);
            SimNode survivor = (moment % 2 == 0) ? stage.a() : stage.b();
            SimNode victim = (moment % 2 == 0) ? stage.b() : stage.a();
            if (moment % 3 == 0) {
                stage.simulation().crashUnseen(victim);
            }
            else {
                stage.simulation().arbiter().cut(victim, Duration.ofMinutes(1));
                stage.dropMessages((from, way) -> from.equals(victim) != way.to(victim));
            }
            Instant crash = stage.simulation().scheduler().now();
            stage.await("eviction or loss of quorum",
                    () -> survivor.quorum().required() == 1 || !survivor.quorum().held());
            assertThat(Duration.between(crash, stage.simulation().scheduler().now())).as("evicted, seed " + seed)
                .isLessThan(Duration.ofMillis((moment % 3 == 0) ? 200 : 12_200));
            assertThat(stage.advanceUntil(1000, () -> !survivor.quorum().held())).as("lost its quorum").isFalse();
            assertThat(survivor.leaseLeft()).as("lease, seed " + seed).isPositive();
        });
    }

    /** The connections are closed, so every member notices the partition immediately. */
    @Test
    void largerSideContinuesAfterPartition() {
        Seeds.run(40, (seed) -> {
            int moment = Math.floorMod(seed, 40);
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            stage.advance(11 * moment);
            SimNode one = List.of(stage.a(), stage.b(), stage.c()).get(moment % 3);
            stage.simulation().sides().split(List.of(one), 1, 2);
            stage.advance(3000);
            assertThat(List.of(stage.a(), stage.b(), stage.c())).as("seed " + seed)
                .filteredOn((node) -> node.quorum().held())
                .hasSize(2)
                .doesNotContain(one);
        });
    }

    @Test
    void largerSideContinuesEvenIfTheIsolatedMemberNoticesThePartitionFirst() {
        Seeds.run(25, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            stage.advance(11 * Math.floorMod(seed, 25));
            stage.simulation().sides().split(List.of(stage.c()), 9000, 9100);
            stage.c().side().remove(stage.a());
            stage.advance(150);
            stage.c().side().remove(stage.b());
            stage.advance(150);
            stage.a().side().remove(stage.c());
            stage.advance(3000);
            assertThat(List.of(stage.a(), stage.b(), stage.c())).filteredOn((node) -> node.quorum().held())
                .containsExactly(stage.a(), stage.b());
        });
    }

    /**
     * The links fail silently and at different times, so each side receives one more
     * confirmation from some members of the other side.
     */
    @Tag("long")
    @Test
    void threeOfFiveKeepTheirQuorumWhenTheLinksToTheOthersFallSilentInTurn() {
        Seeds.run(30, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            List<SimNode> two = List.of(stage.a(), stage.b());
            List<SimNode> three = List.of(stage.c(), stage.join(), stage.join());
            Random random = new Random(seed);
            stage.advance(random.nextInt(250));
            Set<Set<String>> silent = new HashSet<>();
            stage.dropMessages((from, way) -> silent.contains(new HashSet<>(List.of(from.address(), way.to()))));
            List<Set<String>> links = new ArrayList<>();
            two.forEach((one) -> three.forEach((other) -> links.add(Set.of(one.address(), other.address()))));
            Collections.shuffle(links, random);
            for (Set<String> link : links) {
                silent.add(link);
                stage.advance(random.nextInt(30));
            }
            assertThat(stage.advanceUntil(14_000, () -> three.stream().anyMatch((node) -> !node.quorum().held())))
                .as("one of the three lost its quorum")
                .isFalse();
            assertThat(two).noneMatch((node) -> node.quorum().held());
        });
    }

    /**
     * The isolated member has evicted the voter that went silent first, and now forms
     * half of the voter set. The remaining voter must still get its full time to respond
     * or to evict first.
     */
    @Test
    void minorityMemberDoesNotEvictTwiceInARow() {
        Seeds.run(25, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            stage.awaitRenewal(stage.c());
            List.of(stage.a(), stage.b())
                .forEach((node) -> stage.simulation().arbiter().cut(node, Duration.ofMinutes(1)));
            stage.dropMessages((from, way) -> from.equals(stage.a()) && way.to(stage.c()));
            // Long enough for exactly one more confirmation.
            stage.advance(350);
            stage.dropMessages((from, way) -> from.equals(stage.c()) != way.to(stage.c()));
            stage.await("first eviction", () -> stage.c().quorum().required() == 2);
            assertThat(stage.advanceUntil(1000, () -> stage.c().quorum().required() == 1)).as("second eviction")
                .isFalse();
        });
    }

    /**
     * Allows 100 ms for the membership event, and 40 ms each for a lease round and the
     * arbiter call.
     */
    @Test
    void killedMemberOfThreeIsEvictedImmediately() {
        Seeds.run(25, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            stage.advance(11 * Math.floorMod(seed, 25));
            stage.simulation().kill(stage.c());
            assertThat(stage.advanceUntil(250,
                    () -> stage.a().quorum().required() == 2 || stage.b().quorum().required() == 2))
                .as("evicted within 250 ms")
                .isTrue();
        });
    }

    /**
     * The new member is in the voter set, but has not yet read the other voters' grants.
     */
    @Test
    void newlyAddedVoterContinuesWhenAllOthersCrash() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new DatabaseArbiter(Duration.ofMinutes(10)));
        SimNode late = stage.simulation().join();
        stage.dropMessages((from, way) -> way.to(late) && way.message() instanceof VotingMessage.TableResponse);
        stage.await("fourth voter added", () -> stage.a().quorum().required() == 4);
        stage.advance(100);
        List.of(stage.a(), stage.b(), stage.c()).forEach(stage.simulation()::kill);
        stage.await("quorum as the only voter", () -> late.quorum().held() && late.quorum().required() == 1);
    }

    /**
     * The other side writes a replacement record. The first side would not notice if both
     * records had the same number.
     */
    @Test
    void onlyOneSideContinuesWhenTheDatabaseLosesTheLatestArbiterRecord() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), ARBITER);
        SimArbiter arbiter = stage.simulation().arbiter();
        // If c also wrote the eviction, the failover would lose only its copy.
        List.of(stage.b(), stage.c()).forEach((node) -> arbiter.cut(node, Duration.ofSeconds(3)));
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.await("eviction of b", () -> stage.a().quorum().required() == 2 && !stage.b().quorum().held());
        stage.advance(500);
        arbiter.failOver();
        List.of(stage.a(), stage.c()).forEach((node) -> arbiter.cut(node, Duration.ofSeconds(6)));
        stage.await("quorum on b", () -> stage.b().quorum().held());
        assertThat(stage.a().quorum().held()).isTrue();
        stage.advance(10_000);
        assertThat(List.of(stage.a(), stage.b(), stage.c())).filteredOn((node) -> node.quorum().held())
            .containsExactly(stage.b());
    }

}
