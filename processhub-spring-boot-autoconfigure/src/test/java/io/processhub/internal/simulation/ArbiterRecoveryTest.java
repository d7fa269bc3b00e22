package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Random;

import io.processhub.ChildKey;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * How a cluster with a database arbiter recovers from clock steps and pauses. The
 * simulation checks after every event that no child is active twice.
 */
@Tag("quorum")
@Tag("database")
@Tag("extended")
class ArbiterRecoveryTest {

    private static final DatabaseArbiter ARBITER = new DatabaseArbiter(Duration.ofMinutes(2));

    private static final List<Duration> STEPS = List.of(Duration.ofSeconds(-30), Duration.ofDays(-400),
            Duration.ofSeconds(-2), Duration.ofMinutes(3), Duration.ofDays(400));

    private static Duration step(long seed) {
        return STEPS.get(Math.floorMod(seed, STEPS.size()));
    }

    /** Members a and b, with one child each. */
    private record Pair(ScenarioCluster stage, SimNode a, SimNode b, List<ChildKey> keys) {

        static Pair start(long seed) {
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            List<ChildKey> keys = List.of(stage.child(stage.a(), stage.b()), stage.child(stage.b(), stage.a()));
            stage.run(keys.getFirst(), stage.a());
            stage.run(keys.getLast(), stage.b());
            stage.simulation().kill(stage.c());
            stage.advance(2000 + new Random(seed).nextInt(250));
            return new Pair(stage, stage.a(), stage.b(), keys);
        }

        SimArbiter arbiter() {
            return this.stage.simulation().arbiter();
        }

        /** Only b's child has a deadline, because a's may be slow to stop. */
        void assertRecoveryWithin(int millis) {
            assertThat(this.stage.advanceUntil(millis, () -> isActive(this.keys.getLast())))
                .as("b's child is active within %d ms%n%s", millis, String.join("\n", this.stage.simulation().trace()))
                .isTrue();
            this.stage.await("all children active", () -> this.keys.stream().allMatch(this::isActive));
        }

        private boolean isActive(ChildKey key) {
            return this.stage.simulation().alive().stream().anyMatch((node) -> node.active().containsKey(key));
        }

    }

    @Test
    void aClockStepDoesNotDelayTheTakeoverAfterAKill() {
        Seeds.run(15, (seed) -> {
            Pair pair = Pair.start(seed);
            long changes = pair.a().changes();
            int delay = 200 * Math.floorMod(seed, 3);
            pair.stage().simulation().scheduler().after(Duration.ofMillis(delay), () -> {
                pair.arbiter().stepClock(step(seed));
            });
            pair.stage().advance(100);
            pair.stage().simulation().crash(pair.b());
            pair.assertRecoveryWithin(2000);
            assertThat(pair.a().changes()).as("one start, no restart").isEqualTo(changes + 1);
        });
    }

    @Test
    void aClockStepDoesNotDelayAMemberThatRestartsAfterAllWereKilled() {
        Seeds.run(5, (seed) -> {
            Pair pair = Pair.start(seed);
            Simulation simulation = pair.stage().simulation();
            List.of(pair.a(), pair.b()).forEach(simulation::kill);
            pair.arbiter().stepClock(step(seed));
            SimNode restarted = simulation.restartInPlace(pair.a());
            assertThat(pair.stage().advanceUntil(5000, () -> restarted.quorum().held())).isTrue();
        });
    }

    @Test
    void aNewMemberWaitsForTheOutageTimeWhateverTheDatabaseClockDoes() {
        Seeds.run(5, (seed) -> {
            Pair pair = Pair.start(seed);
            Simulation simulation = pair.stage().simulation();
            List.of(pair.a(), pair.b()).forEach(simulation::kill);
            pair.arbiter().stepClock(step(seed));
            SimNode next = simulation.join();
            pair.stage().advance(50_000);
            pair.arbiter().stepClock(step(seed));
            pair.stage().advance(55_000);
            assertThat(next.quorum().held()).isFalse();
            pair.stage().awaitQuorum(next);
        });
    }

    /** The last member may stop while its request to evict the other is in flight. */
    @Test
    void aNewMemberDoesNotWaitIfTheLastOneLeftDuringAnEviction() {
        Seeds.run(40, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            Simulation simulation = stage.simulation();
            simulation.kill(stage.c());
            stage.advance(5000);
            long before = simulation.arbiter().replacements();
            simulation.kill(stage.b());
            for (int millis = 0; millis < 5000 && simulation.arbiter().replacements() == before; millis++) {
                stage.advance(1);
            }
            assertThat(simulation.arbiter().replacements()).isGreaterThan(before);
            stage.a().leave();
            stage.advance(1000);
            SimNode next = simulation.join();
            assertThat(stage.advanceUntil(5000, () -> next.quorum().held())).isTrue();
        });
    }

    @Test
    void aNewMemberDoesNotWaitIfAllWereKilledLongAgo() {
        Pair pair = Pair.start(Seeds.one());
        Simulation simulation = pair.stage().simulation();
        List.of(pair.a(), pair.b()).forEach(simulation::kill);
        pair.stage().advance(130_000);
        SimNode next = simulation.join();
        assertThat(pair.stage().advanceUntil(5000, () -> next.quorum().held())).isTrue();
    }

    @Test
    void epochsGrowAfterTheClockSteppedForwardAndBack() {
        Pair pair = Pair.start(Seeds.one());
        Simulation simulation = pair.stage().simulation();
        ChildKey key = pair.keys().getFirst();
        simulation.kill(pair.b());
        SimNode node = pair.a();
        long epoch = 0;
        for (int days : List.of(400, -400)) {
            simulation.kill(node);
            pair.arbiter().stepClock(Duration.ofDays(days));
            node = simulation.restartInPlace(node);
            pair.stage().awaitQuorum(node);
            pair.stage().run(key, node);
            assertThat(node.active().get(key)).isGreaterThan(epoch);
            epoch = node.active().getOrDefault(key, 0L);
        }
    }

    @Test
    void membersBackOffWhenTheirWritesHaveNoEffect() {
        Pair pair = Pair.start(Seeds.one());
        pair.arbiter().ignoreWrites(true);
        pair.stage().simulation().kill(pair.b());
        long before = pair.arbiter().requests();
        pair.stage().advance(20_000);
        assertThat(pair.arbiter().requests() - before).isLessThan(30);
        pair.arbiter().ignoreWrites(false);
        pair.assertRecoveryWithin(3000);
    }

    /** The kill falls between and after the two writes of the eviction. */
    @Test
    void aPausedMemberTakesOverWhenTheOtherIsKilledMeanwhile() {
        Seeds.run(50, (seed) -> {
            Pair pair = Pair.start(seed);
            int kill = 4 * Math.floorMod(seed, 50);
            pair.stage().pauseUntilEvicted(pair.a(), 200);
            pair.stage().advance(kill);
            pair.stage().simulation().crash(pair.b());
            pair.stage().advance(200 - kill);
            pair.assertRecoveryWithin(6000);
        });
    }

    @Test
    void pausedMemberTakesOverWhenTheOtherIsKilledWhileReaddingIt() {
        Seeds.run(30, (seed) -> {
            Pair pair = Pair.start(seed);
            pair.stage().pauseUntilEvicted(pair.a(), 500);
            pair.stage().await("merge", () -> pair.b().members().size() == 1);
            pair.stage().await("merge", () -> pair.b().members().size() == 2);
            pair.stage().advance(20 * Math.floorMod(seed, 30));
            pair.stage().simulation().crash(pair.b());
            pair.assertRecoveryWithin(6000);
        });
    }

    @Test
    void pausedMemberTakesOverAfterLongPauseClockStepAndRestartOfTheKilledMember() {
        Seeds.run(15, (seed) -> {
            Pair pair = Pair.start(seed);
            Simulation simulation = pair.stage().simulation();
            int pause = List.of(2500, 4500, 60_000).get(Math.floorMod(seed, 3));
            pair.a().pause(Duration.ofMillis(pause));
            if (pause > 5000) {
                simulation.sides().split(List.of(pair.a()), 5000, 5500);
            }
            pair.stage().advance(pause - 100);
            simulation.crash(pair.b());
            pair.arbiter().stepClock(step(seed));
            pair.stage().advance(100);
            if (seed % 2 == 0) {
                simulation.restartInPlace(pair.b(), pair.a());
            }
            pair.assertRecoveryWithin(7000);
        });
    }

    @Test
    void aPausedMemberOfThreeTakesOverWhenBothOthersAreKilled() {
        Seeds.run(12, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            ChildKey key = stage.runChild(stage.b(), stage.c());
            int between = 150 * Math.floorMod(seed, 12);
            stage.pauseUntilEvicted(stage.a(), 2200);
            stage.advance(2100 - between);
            stage.simulation().crash(stage.b());
            stage.advance(between);
            stage.simulation().crash(stage.c());
            assertThat(stage.advanceUntil(6500, () -> stage.a().active().containsKey(key))).isTrue();
        });
    }

    @Test
    void aPausedMemberTakesOverWhenTheOtherFreezesMeanwhile() {
        Seeds.run(3, (seed) -> {
            Pair pair = Pair.start(seed);
            pair.stage().pauseUntilEvicted(pair.a(), 700);
            pair.stage().advance(600);
            pair.b().pause(Duration.ofSeconds(8));
            pair.stage().advance(7000);
            assertThat(pair.a().active()).containsKey(pair.keys().getLast());
            pair.stage().advance(2000);
            assertThat(pair.b().quorum().held()).isFalse();
        });
    }

    @Test
    void anEvictedMemberDoesNotReplaceOneThatReachesTheDatabase() {
        Seeds.run(5, (seed) -> {
            Pair pair = Pair.start(seed);
            pair.stage().simulation().sides().split(List.of(pair.b()), 60_000, 60_001);
            pair.stage().pauseUntilEvicted(pair.a(), 700);
            pair.stage().advance(600);
            for (int i = 0; i < 10; i++) {
                pair.arbiter().stepClock(step(seed));
                assertThat(pair.stage().advanceUntil(1700, () -> !pair.b().quorum().held())).isFalse();
            }
            assertThat(pair.b().active()).containsOnlyKeys(pair.keys());
        });
    }

    /**
     * Covers three cases: the other member was killed, was paused and has resumed, or was
     * lost long ago.
     */
    @Test
    void childrenOutlastADatabaseOutageWhenNoEvictedMemberIsExpectedBack() {
        Seeds.run(9, (seed) -> {
            Pair pair = Pair.start(seed);
            Simulation simulation = pair.stage().simulation();
            switch (Math.floorMod(seed, 3)) {
                case 0 -> simulation.crash(pair.b());
                case 1 -> pair.b().pause(Duration.ofMillis(2000));
                default -> {
                    pair.b().pause(Duration.ofHours(1));
                    simulation.sides().split(List.of(pair.b()), 5000, 5500);
                    pair.stage().advance(125_000);
                }
            }
            pair.stage().advance(4000);
            long changes = pair.a().changes();
            pair.arbiter().outage(Duration.ofSeconds(30));
            pair.stage().advance(30_000);
            assertThat(pair.a().changes()).isEqualTo(changes);
            pair.assertRecoveryWithin(0);
        });
    }

    @Test
    void aPauseDuringADatabaseOutageStopsChildrenOnlyWhileItLasts() {
        Seeds.run(3, (seed) -> {
            Pair pair = Pair.start(seed);
            pair.arbiter().outage(Duration.ofMinutes(1));
            pair.stage().advance(2000);
            pair.b().pause(Duration.ofSeconds(3));
            pair.stage().advance(15_000);
            pair.assertRecoveryWithin(0);
        });
    }

    /** Members are paused all together, or independently of each other. */
    @Test
    void repeatedShortPausesRestartNoChild() {
        Seeds.run(18, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, ARBITER);
            List<SimNode> nodes = List.of(stage.a(), stage.b(), stage.c());
            for (int i = 0; i < 3; i++) {
                stage.run(stage.child(nodes.get(i), nodes.get((i + 1) % 3)), nodes.get(i));
            }
            List<Long> changes = nodes.stream().map(SimNode::changes).toList();
            long rulings = stage.simulation().arbiter().replacements();
            Scheduler scheduler = stage.simulation().scheduler();
            List<List<SimNode>> groups = (seed % 3 == 0) ? List.of(nodes) : nodes.stream().map(List::of).toList();
            int longestRun = (seed % 2 == 0) ? 100 : 800;
            for (List<SimNode> group : groups) {
                for (Duration at = Duration.ZERO; at.toSeconds() < 20;) {
                    Duration pause = scheduler.millis(200, 700);
                    scheduler.after(at, () -> group.forEach((node) -> node.pause(pause)));
                    at = at.plus(pause).plus(scheduler.millis(30, longestRun));
                }
            }
            stage.advance(25_000);
            assertThat(nodes.stream().map(SimNode::changes)).as(String.join("\n", stage.simulation().trace()))
                .isEqualTo(changes);
            assertThat(stage.simulation().arbiter().replacements()).as("evictions").isEqualTo(rulings);
        });
    }

}
