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
import io.processhub.Seeds;
import io.processhub.internal.protocol.VotingMessage;
import io.processhub.partition.DatabaseArbiter;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Lives of a cluster whose members have a database say who votes. Mistakes in that
 * protocol are among those that {@link QuorumSimulationTest} plants.
 */
class ArbiterSimulationTest {

    private static final DatabaseArbiter ARBITER = new DatabaseArbiter(Duration.ofSeconds(15));

    @Test
    void noTwoAreEverActiveWhateverBecomesOfTheDatabase() {
        assertThat(Seeds.sum(20, (seed) -> Chaos.fightBeforeArbiter(seed, ARBITER))).as("calls that were answered")
            .isPositive();
    }

    @Test
    void noTwoAreEverActiveWhileTheDatabaseClockSteps() {
        assertThat(Seeds.sum(10, (seed) -> Chaos.steppingArbiterClock(seed, ARBITER))).as("calls that were answered")
            .isPositive();
    }

    @Test
    void everythingRunsInTheEndWithoutAnybodysHelp() {
        assertThat(Seeds.sum(4, (seed) -> Chaos.arbitrating(seed, ARBITER))).as("calls that were answered")
            .isPositive();
    }

    /** In between both sides of a split may go on: nobody can know better. */
    @Test
    void oneSideGoesOnInTheEndWhateverTheDatabaseForgets() {
        assertThat(Seeds.sum(4, (seed) -> Chaos.failingOver(seed, ARBITER))).as("calls that were answered")
            .isPositive();
    }

    @Test
    void aClusterGrowsToSevenAndShrinksToOne() {
        assertThat(Seeds.sum(2, (seed) -> Chaos.growAndShrink(seed, ARBITER))).as("calls that were answered")
            .isPositive();
    }

    @Test
    void membersThatCrashAndComeBackNeedNobodysHelp() {
        assertThat(Seeds.sum(2, (seed) -> Churn.play(seed, ARBITER))).as("calls that were answered").isPositive();
    }

    /**
     * Whoever is cut off may still count the member that was there before among its
     * neighbours.
     */
    @Test
    void aMemberThatIsBackIsNotTakenForDeadWhereItsPredecessorIsNotMissedYet() {
        Stage stage = new Stage(Seeds.one(), new DatabaseArbiter(Duration.ofMinutes(10)));
        ChildKey key = stage.child(stage.b(), stage.c());
        stage.run(key, stage.b());
        stage.simulation().sides().split(List.of(stage.b()), 9000, 9100);
        stage.a().side().remove(stage.b());
        stage.awaitActive(key, stage.c());
        stage.simulation().crashUnseen(stage.a());
        SimNode back = stage.simulation().succeed(stage.a(), stage.c());
        stage.await("back", () -> back.quorum().held() && back.quorum().required() == 2);
        stage.pass(15_000);
        assertThat(stage.b().quorum().held()).isFalse();
    }

    /**
     * Whichever of them crashes, at whatever moment between two confirmations, and
     * whether the cluster notices it at once or not at all.
     */
    @Test
    void oneOfTwoKeepsItsChildrenWhenTheOtherCrashes() {
        Seeds.play(60, (seed) -> {
            int moment = Math.floorMod(seed, 60);
            Stage stage = new Stage(seed, ARBITER);
            stage.simulation().kill(stage.c());
            stage.await("two", () -> stage.a().quorum().required() == 2);
            stage.pass(1000 + 11 * moment);
            SimNode survivor = (moment % 2 == 0) ? stage.a() : stage.b();
            SimNode victim = (moment % 2 == 0) ? stage.b() : stage.a();
            if (moment % 3 == 0) {
                stage.simulation().crashUnseen(victim);
            }
            else {
                stage.simulation().arbiter().cut(victim, Duration.ofMinutes(1));
                stage.lose((from, way) -> from.equals(victim) != way.to(victim));
            }
            Instant crash = stage.simulation().scheduler().now();
            stage.await("alone", () -> survivor.quorum().required() == 1 || !survivor.quorum().held());
            assertThat(Duration.between(crash, stage.simulation().scheduler().now())).as("evicted, seed " + seed)
                .isLessThan(Duration.ofMillis((moment % 3 == 0) ? 150 : 1450));
            assertThat(stage.passUntil(1000, () -> !survivor.quorum().held())).as("lost its quorum").isFalse();
            assertThat(survivor.leaseLeft()).as("lease, seed " + seed).isPositive();
        });
    }

    /** Their connections were closed, so everyone knows at once. */
    @Test
    void theSideWithMoreMembersGoesOn() {
        Seeds.play(40, (seed) -> {
            int moment = Math.floorMod(seed, 40);
            Stage stage = new Stage(seed, ARBITER);
            stage.pass(11 * moment);
            SimNode one = List.of(stage.a(), stage.b(), stage.c()).get(moment % 3);
            stage.simulation().sides().split(List.of(one), 1, 2);
            stage.pass(3000);
            assertThat(List.of(stage.a(), stage.b(), stage.c())).as("seed " + seed)
                .filteredOn((node) -> node.quorum().held())
                .hasSize(2)
                .doesNotContain(one);
        });
    }

    @Test
    void alsoIfTheSingleOneMissesTheOthersInTurnBeforeAnybodyMissesIt() {
        Seeds.play(25, (seed) -> {
            Stage stage = new Stage(seed, ARBITER);
            stage.pass(11 * Math.floorMod(seed, 25));
            stage.simulation().sides().split(List.of(stage.c()), 9000, 9100);
            stage.c().side().remove(stage.a());
            stage.pass(150);
            stage.c().side().remove(stage.b());
            stage.pass(150);
            stage.a().side().remove(stage.c());
            stage.pass(3000);
            assertThat(List.of(stage.a(), stage.b(), stage.c())).filteredOn((node) -> node.quorum().held())
                .containsExactly(stage.a(), stage.b());
        });
    }

    /**
     * Nothing says that the links are gone, and they do not go at the same moment: each
     * side has heard some of the other one a confirmation longer.
     */
    @Test
    void threeOfFiveKeepTheirQuorumWhenTheLinksToTheOthersFallSilentInTurn() {
        Seeds.play(30, (seed) -> {
            Stage stage = new Stage(seed, ARBITER);
            List<SimNode> two = List.of(stage.a(), stage.b());
            List<SimNode> three = List.of(stage.c(), stage.join(), stage.join());
            Random random = new Random(seed);
            stage.pass(random.nextInt(250));
            Set<Set<String>> silent = new HashSet<>();
            stage.lose((from, way) -> silent.contains(new HashSet<>(List.of(from.address(), way.to()))));
            List<Set<String>> links = new ArrayList<>();
            two.forEach((one) -> three.forEach((other) -> links.add(Set.of(one.address(), other.address()))));
            Collections.shuffle(links, random);
            for (Set<String> link : links) {
                silent.add(link);
                stage.pass(random.nextInt(30));
            }
            assertThat(stage.passUntil(3000, () -> three.stream().anyMatch((node) -> !node.quorum().held())))
                .as("one of the three lost its quorum")
                .isFalse();
            assertThat(two).noneMatch((node) -> node.quorum().held());
        });
    }

    /**
     * The single one has struck off the one that it heard less long, and is half of the
     * rest: the other one still gets its time to answer, or to strike first.
     */
    @Test
    void whoWasOutnumberedDoesNotStrikeTwiceInARow() {
        Seeds.play(25, (seed) -> {
            Stage stage = new Stage(seed, ARBITER);
            stage.awaitRenewal(stage.c());
            List.of(stage.a(), stage.b())
                .forEach((node) -> stage.simulation().arbiter().cut(node, Duration.ofMinutes(1)));
            stage.lose((from, way) -> from.equals(stage.a()) && way.to(stage.c()));
            // the next confirmation, and not the one after
            stage.pass(350);
            stage.lose((from, way) -> from.equals(stage.c()) != way.to(stage.c()));
            stage.await("one struck off", () -> stage.c().quorum().required() == 2);
            assertThat(stage.passUntil(1000, () -> stage.c().quorum().required() == 1)).as("the other one, too")
                .isFalse();
        });
    }

    /** 100 ms for the news, and 40 each for a round of the lease and for the arbiter. */
    @Test
    void oneOfThreeThatIsKilledIsStruckOffAtOnce() {
        Seeds.play(25, (seed) -> {
            Stage stage = new Stage(seed, ARBITER);
            stage.pass(11 * Math.floorMod(seed, 25));
            stage.simulation().kill(stage.c());
            assertThat(stage.passUntil(250,
                    () -> stage.a().quorum().required() == 2 || stage.b().quorum().required() == 2))
                .as("struck off within 250 ms")
                .isTrue();
        });
    }

    /** It is on the list, and has yet to read what they have granted. */
    @Test
    void whoWasJustLetInGoesOnWhenAllOthersCrash() {
        Stage stage = new Stage(Seeds.one(), new DatabaseArbiter(Duration.ofMinutes(10)));
        SimNode late = stage.simulation().join();
        stage.lose((from, way) -> way.to(late) && way.message() instanceof VotingMessage.TableAnswer);
        stage.await("let in", () -> stage.a().quorum().required() == 4);
        List.of(stage.a(), stage.b(), stage.c()).forEach(stage.simulation()::kill);
        stage.await("alone", () -> late.quorum().held() && late.quorum().required() == 1);
    }

    /** It was replaced by the other side, and would not notice if both had one number. */
    @Test
    void onlyOneSideGoesOnWhenTheDatabaseHasForgottenTheLastRuling() {
        Stage stage = new Stage(Seeds.one(), ARBITER);
        SimArbiter arbiter = stage.simulation().arbiter();
        arbiter.cut(stage.b(), Duration.ofSeconds(3));
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.await("struck off", () -> stage.a().quorum().required() == 2 && !stage.b().quorum().held());
        stage.pass(500);
        arbiter.failOver();
        List.of(stage.a(), stage.c()).forEach((node) -> arbiter.cut(node, Duration.ofSeconds(6)));
        stage.await("the other side", () -> stage.b().quorum().held());
        assertThat(stage.a().quorum().held()).isTrue();
        stage.pass(10_000);
        assertThat(List.of(stage.a(), stage.b(), stage.c())).filteredOn((node) -> node.quorum().held())
            .containsExactly(stage.b());
    }

}
