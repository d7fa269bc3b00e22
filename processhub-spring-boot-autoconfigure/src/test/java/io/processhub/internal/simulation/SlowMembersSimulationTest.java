package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that slowness costs only waiting, and that dead members are still replaced
 * quickly. The simulation checks after every event that no child is active twice.
 */
@Tag("quorum")
@Tag("database")
@Tag("handover")
class SlowMembersSimulationTest {

    private static final PartitionToleranceStrategy PRESET = new LoneVoterArbiter(Duration.ofMinutes(2),
            Duration.ofSeconds(10));

    /** Runs one child on each member, and measures how long each waits. */
    private static final class Tenants {

        private final ScenarioCluster stage;

        private final Map<SimNode, ChildKey> keys = new LinkedHashMap<>();

        private final Map<SimNode, Long> starts = new LinkedHashMap<>();

        private final Map<SimNode, Integer> waiting = new HashMap<>();

        private final Map<SimNode, Integer> longestWait = new HashMap<>();

        Tenants(long seed, PartitionToleranceStrategy strategy, int members) {
            this.stage = new ScenarioCluster(seed, strategy);
            this.stage.simulation().setup().calmChildren();
            this.stage.simulation().alive().stream().skip(members).forEach(SimNode::drain);
            IntStream.range(3, members).forEach((_) -> this.stage.simulation().join());
            this.stage.advance(8000 + new Random(seed).nextInt(1000));
            List<SimNode> nodes = nodes();
            assertThat(nodes).hasSize(members).allMatch((node) -> node.quorum().held());
            this.stage.simulation()
                .client()
                .start(this.stage.a(),
                        IntStream.range(0, 8 * members)
                            .mapToObj((i) -> Simulation.spec(ChildKey.of("k" + i)))
                            .toList());
            this.stage.advance(3000);
            for (SimNode node : nodes) {
                this.keys.put(node, node.active().keySet().iterator().next());
                this.starts.put(node, node.changes());
            }
        }

        List<SimNode> nodes() {
            return this.stage.simulation().alive();
        }

        SimArbiter arbiter() {
            return this.stage.simulation().arbiter();
        }

        void isolate(SimNode node, Duration duration) {
            for (SimNode other : nodes()) {
                if (other != node) {
                    this.stage.simulation().network().cut(node, other, duration);
                    this.stage.simulation().network().cut(other, node, duration);
                }
            }
        }

        void watch(int millis) {
            for (int elapsed = 0; elapsed < millis; elapsed += 10) {
                this.stage.advance(10);
                this.keys.forEach((node, key) -> {
                    boolean works = !node.isPaused() && node.active().containsKey(key);
                    this.waiting.put(node, works ? 0 : this.waiting.getOrDefault(node, 0) + 10);
                    this.longestWait.merge(node, this.waiting.getOrDefault(node, 0), Math::max);
                });
            }
        }

        void assertNoRestart() {
            this.starts.forEach((node, count) -> assertThat(node.changes())
                .as("starts on %s%n%s", node.name(), String.join("\n", this.stage.simulation().trace()))
                .isEqualTo(count));
        }

        void assertWaitedAtMost(int millis, SimNode... except) {
            this.longestWait.keySet().removeAll(List.of(except));
            assertThat(this.longestWait.values()).as("waits").isNotEmpty().allMatch((wait) -> wait <= millis);
        }

        Set<ChildKey> active() {
            return nodes().stream().flatMap((node) -> node.active().keySet().stream()).collect(Collectors.toSet());
        }

        /** With many children, checking the invariants after each event is too slow. */
        void assertActiveWithin(int millis, Collection<ChildKey> expected) {
            for (int elapsed = 0; !active().containsAll(expected); elapsed += 20) {
                assertThat(elapsed).as("milliseconds until %d children run", expected.size()).isLessThan(millis);
                this.stage.simulation().scheduler().run(Duration.ofMillis(20), () -> {
                });
                this.stage.simulation().invariants().check();
            }
        }

        long millisUntil(BooleanSupplier condition) {
            Instant begin = this.stage.simulation().scheduler().now();
            assertThat(this.stage.advanceUntil(30_000, condition)).as("the awaited state").isTrue();
            return Duration.between(begin, this.stage.simulation().scheduler().now()).toMillis();
        }

        boolean allRunWithin(int millis) {
            return this.stage.advanceUntil(millis,
                    () -> nodes().stream().mapToInt((node) -> node.active().size()).sum() == 8 * this.keys.size());
        }

    }

    @ParameterizedTest
    @ValueSource(ints = { 2, 3, 12 })
    @Tag("variation")
    void tenSecondsOfSilenceDelayOnlyThatMembersChildren(int members) {
        Seeds.run((members > 3) ? 2 : 6, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, members);
            SimNode silent = tenants.nodes().get(Math.floorMod(seed / 2, members));
            if (seed % 2 == 0) {
                silent.pause(Duration.ofSeconds(10));
            }
            else {
                tenants.isolate(silent, Duration.ofSeconds(10));
            }
            tenants.watch(15_000);

            tenants.assertNoRestart();
            tenants.assertWaitedAtMost(0, silent);
        });
    }

    @Test
    void aMajorityQuorumRestartsNothingAfterTenSecondsOfSilence() {
        Seeds.run(4, (seed) -> {
            Tenants tenants = new Tenants(seed, new MajorityQuorum(1, true), 2 + Math.floorMod(seed, 2));
            tenants.isolate(tenants.nodes().getLast(), Duration.ofSeconds(10));
            tenants.watch(15_000);

            tenants.assertNoRestart();
            assertThat(tenants.allRunWithin(0)).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 3 })
    void membersWithAFullHeapKeepWorkingBetweenTheirPauses(int members) {
        Seeds.run(6, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, members);
            tenants.nodes()
                .forEach((node) -> SlowMemberScenarios.slowDown(tenants.stage, node, 40, (seed % 2 == 0) ? 60 : 600));
            tenants.arbiter().slowCommits(seed % 3 == 0);
            tenants.watch(45_000);

            tenants.assertNoRestart();
            tenants.assertWaitedAtMost(8000);
        });
    }

    /** A lone member cannot distinguish a longer stall from its own replacement. */
    @ParameterizedTest
    @ValueSource(ints = { 1, 2, 3 })
    @Tag("variation")
    void slowAndStalledCommitsDelayNoChild(int members) {
        Seeds.run(2, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, members);
            tenants.arbiter().slowCommits(true);
            tenants.watch(20_000);
            tenants.arbiter().stallCommits(Duration.ofSeconds((members > 1) ? 45 : 5));
            tenants.watch(60_000);

            tenants.assertNoRestart();
            tenants.assertWaitedAtMost(0);
        });
    }

    @Test
    void aMemberWithAFormerPrimaryIsCutOffBeforeTheTakeoverButNotByAShortSilence() {
        Seeds.run(3, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 2);
            SimNode isolated = tenants.nodes().getFirst();
            SimNode other = tenants.nodes().getLast();
            tenants.arbiter()
                .depose(SimArbiter.Deposed.values()[Math.floorMod(seed, 3)], Map.of(isolated, Duration.ofMinutes(1)));
            tenants.isolate(isolated, Duration.ofMinutes(1));
            assertThat(tenants.stage.advanceUntil(5000, isolated::isCutOff)).isFalse();
            tenants.stage.await("the eviction", () -> other.quorum().required() == 1);
            assertThat(isolated.isCutOff()).isTrue();
            assertThat(tenants.stage.simulation().trace()).filteredOn((line) -> line.contains("are suspended, because"))
                .hasSize(1);
            assertThat(other.isCutOff()).isFalse();
        });
    }

    @Test
    void aLoneMemberWithAFormerPrimaryStopsBeforeItsSuccessorBegins() {
        Seeds.run(3, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 1);
            SimNode lone = tenants.nodes().getFirst();
            tenants.arbiter()
                .depose(SimArbiter.Deposed.values()[Math.floorMod(seed, 3)], Map.of(lone, Duration.ofMinutes(1)));
            SimNode successor = tenants.stage.simulation().join();
            tenants.stage.simulation().sides().split(List.of(successor), 1, 2);
            tenants.stage.awaitQuorum(successor);
            assertThat(lone.active()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 2 })
    @Tag("variation")
    void membersJoinAndLeaveWithSlowCommitsWithoutDelayingTheOthers(int members) {
        Seeds.run(6, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, members);
            tenants.arbiter().slowCommits(true);
            tenants.stage.simulation().setup().awaitApplications();
            SimNode joining = tenants.stage.simulation().join();
            tenants.watch(25_000);
            assertThat(joining.quorum().required()).isEqualTo(members + 1);
            joining.drain();
            tenants.watch(25_000);
            assertThat(joining.isAlive()).isFalse();
            tenants.assertWaitedAtMost(0);
        });
    }

    @Test
    void randomDisturbancesUnderEightSecondsRestartNothing() {
        Seeds.run(4, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 2 + Math.floorMod(seed, 3));
            Scheduler scheduler = tenants.stage.simulation().scheduler();
            for (int i = 0; i < 15; i++) {
                SimNode node = tenants.nodes().get(scheduler.random().nextInt(tenants.nodes().size()));
                Duration duration = scheduler.millis(100, 8000);
                tenants.arbiter().slowCommits(scheduler.chance(0.3));
                if (scheduler.chance(0.3)) {
                    tenants.arbiter().outage(scheduler.millis(0, 8000));
                }
                if (scheduler.chance(0.5)) {
                    node.pause(duration);
                }
                else {
                    tenants.isolate(node, duration);
                }
                tenants.watch(10_000);
            }

            tenants.assertNoRestart();
            tenants.assertWaitedAtMost(9000);
        });
    }

    /** The others may learn only after the pause that the member is leaving. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = { 2, 3 })
    void aMemberThatPausesWhileItLeavesIsNotEvicted(int members) {
        Seeds.run(24, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, members);
            SimNode leaving = tenants.nodes().get(Math.floorMod(seed, members));
            int pauseAfter = Math.floorMod(seed / members, 4);
            if (pauseAfter > 0) {
                leaving.drain();
                tenants.stage.advance(5 * (pauseAfter - 1));
            }
            leaving.pause(Duration.ofSeconds(9));
            if (pauseAfter == 0) {
                tenants.watch(8990);
                leaving.drain();
                // It is slow to work through its backlog.
                tenants.stage.simulation()
                    .network()
                    .delayRule((from, _, message) -> Duration
                        .ofMillis((from == leaving && message instanceof VotingMessage.LeaseResponse) ? 600 : 0));
            }

            tenants.watch(15_000);

            assertThat(tenants.stage.simulation().trace()).noneMatch((line) -> line.contains("evicted"));
            assertThat(leaving.isAlive()).isFalse();
            assertThat(tenants.allRunWithin(0)).isTrue();
        });
    }

    @Test
    void aMemberThatVanishesAsItBeginsToLeaveIsEvicted() {
        Seeds.run(6, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 3);
            SimNode leaving = tenants.nodes().get(Math.floorMod(seed, 3));
            tenants.arbiter().outage(Duration.ofSeconds(13));
            leaving.drain();
            tenants.stage.advance(1);
            leaving.crash();
            leaving.side().map().crashed(leaving);

            assertThat(tenants.allRunWithin(20_000)).isTrue();
        });
    }

    @Test
    @Tag("variation")
    void membersThatLeaveDuringAnOutageStopNobodyElse() {
        Seeds.run(6, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 3);
            List<SimNode> leaving = new ArrayList<>(tenants.nodes());
            SimNode staying = leaving.remove(Math.floorMod(seed, 3));
            tenants.arbiter().outage(Duration.ofSeconds(70));
            tenants.watch(1500);
            for (SimNode node : leaving) {
                node.drain();
                tenants.watch((seed % 2 == 0) ? 20_000 : 0);
            }
            tenants.watch(80_000);

            assertThat(tenants.nodes()).containsExactly(staying);
            tenants.assertWaitedAtMost(0, leaving.toArray(SimNode[]::new));
            assertThat(staying.quorum().required()).isOne();
            assertThat(tenants.allRunWithin(0)).isTrue();
        });
    }

    /**
     * The shutdown timeout, or the orchestrator, ends them before their work has ended.
     */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "1, 300", "2, 300", "1, 3000", "2, 3000", "2, 6000" })
    void membersThatCannotHandOverDuringAnOutageStopNobodyElse(int count, int millis) {
        Seeds.run(6, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 3);
            List<SimNode> leaving = tenants.nodes().stream().skip(Math.floorMod(seed, 2)).limit(count).toList();
            tenants.stage.simulation().setup().slowDownWork();
            tenants.arbiter().outage(Duration.ofSeconds(40));
            tenants.watch(1500);
            leaving.forEach(SimNode::drain);
            tenants.watch(millis);
            leaving.stream().filter(SimNode::isAlive).forEach(tenants.stage.simulation()::kill);
            tenants.watch(45_000);
            tenants.assertWaitedAtMost(0, leaving.toArray(SimNode[]::new));
            assertThat(tenants.allRunWithin(0)).isTrue();
        });
    }

    @Test
    void aMemberThatHasResignedFinishesItsWorkAfterAnEarlierOneHasLeft() {
        Seeds.run(3, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 3);
            List<SimNode> nodes = tenants.nodes();
            tenants.arbiter().outage(Duration.ofSeconds(100));
            nodes.get(1).drain();
            tenants.stage.await("the departure", () -> !nodes.get(1).isAlive());
            tenants.stage.simulation().setup().slowDownWork();
            nodes.get(2).drain();
            assertThat(tenants.stage.advanceUntil(40_000,
                    () -> nodes.get(2).isAlive() && !nodes.get(2).leaseLeft().isPositive()))
                .as("suspended")
                .isFalse();
            assertThat(tenants.allRunWithin(0)).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = { 2, 3 })
    void aKilledMemberIsReplacedWithinTwoSecondsAndAVanishedOneWithinFifteen(int members) {
        Seeds.run(8, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, members);
            SimNode victim = tenants.nodes().get(Math.floorMod(seed / 2, members));
            if (seed % 2 == 0) {
                tenants.stage.simulation().kill(victim);
            }
            else {
                // Only the eviction makes the cluster remove it.
                victim.crash();
                victim.side().map().crashed(victim);
            }

            assertThat(tenants.allRunWithin((seed % 2 == 0) ? 2000 : 15_000)).isTrue();
        });
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = { 3, 5 })
    void aMemberThatAloneSeesItsConnectionsCloseDoesNotEvictTheMajority(int members) {
        Seeds.run(8, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, members);
            List<SimNode> others = new ArrayList<>(tenants.nodes());
            SimNode alone = others.remove(Math.floorMod(seed, members));
            tenants.stage.simulation().sides().split(List.of(alone), 60_000, 60_001);
            others.forEach(alone.side()::remove);

            tenants.watch(16_000);

            tenants.assertWaitedAtMost(0, alone);
            assertThat(alone.active()).isEmpty();
            assertThat(tenants.allRunWithin(0)).isTrue();
        });
    }

    @ParameterizedTest
    @CsvSource({ "3, 2", "5, 3" })
    void aMinorityTakesOverFromAKilledMajorityWithoutWaitingForTheSilenceTimeout(int members, int killed) {
        Seeds.run(8, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, members);
            List.copyOf(tenants.nodes().subList(0, killed)).forEach(tenants.stage.simulation()::kill);

            assertThat(tenants.allRunWithin(6000)).isTrue();
        });
    }

    @Tag("extended")
    @Test
    void aThousandRangesDelayNoTakeoverBeyondThreeSeconds() {
        Tenants tenants = new Tenants(Seeds.one(), PRESET, 3);
        Simulation simulation = tenants.stage.simulation();
        Set<ChildKey> children = tenants.active();
        List<ChildKey> ranges = EntityRanges.allOf("wallet");
        Set<ChildKey> missing = new HashSet<>(ranges);
        for (int i = 0; !missing.isEmpty(); i++) {
            ChildKey entity = EntityKeys.of("wallet", "w" + i);
            if (missing.remove(EntityRanges.of(entity))) {
                simulation.client().activate(tenants.stage.a(), entity, (_) -> {
                });
            }
        }
        tenants.assertActiveWithin(20_000, ranges);

        simulation.kill(tenants.stage.a());

        tenants.assertActiveWithin(3000, children);
        tenants.assertActiveWithin(20_000, ranges);
    }

    @Test
    void pausesOfTwoSecondsMoveAndRestartNothingUnderDivergence() {
        Seeds.run(2, (seed) -> {
            ScenarioCluster stage = new ScenarioCluster(seed, new Divergence());
            stage.simulation().setup().calmChildren();
            List<SimNode> nodes = List.of(stage.a(), stage.b(), stage.c());
            for (int i = 0; i < nodes.size(); i++) {
                stage.runChild(nodes.get(i), nodes.get((i + 1) % nodes.size()));
            }
            stage.advance(3000);
            List<Long> changes = nodes.stream().map(SimNode::changes).toList();

            for (SimNode node : nodes) {
                node.pause(Duration.ofSeconds(2));
                stage.advance(6000);
            }

            assertThat(nodes.stream().map(SimNode::changes).toList()).isEqualTo(changes);
            assertThat(nodes).allMatch((node) -> node.running().size() == 1);
        });
    }

    @ParameterizedTest
    @CsvSource({ "database, 2000", "majority, 1500", "static, 1500" })
    void takeoverAfterAKillWaitsOnlyForTheLease(String strategy, long most) {
        // The seed selects the victim, which includes the oldest member.
        Seeds.run(3, (seed) -> {
            Tenants tenants = new Tenants(seed, strategy(strategy), 3);
            SimNode victim = tenants.nodes().get(Math.floorMod(seed, 3));
            long lease = victim.leaseLeft().toMillis();
            tenants.stage.simulation().kill(victim);
            // The victim's clock may run 3% fast.
            assertThat(tenants.millisUntil(() -> tenants.allRunWithin(0))).isBetween(lease * 97 / 100, most);
        });
    }

    /** With a database, the silent member renews its lease there until it is evicted. */
    @ParameterizedTest
    @CsvSource({ "database, 10500, 13500, 14500", "majority, 500, 1050, 12500", "static, 500, 1050, 12500" })
    void aSilentMinorityStopsIsReplacedAndRejoinsOnTime(String strategy, long activeUntil, long inactiveBy,
            long replacedBy) {
        Seeds.run(3, (seed) -> {
            Tenants tenants = new Tenants(seed, strategy(strategy), 3);
            SimNode silent = tenants.nodes().get(Math.floorMod(seed, 3));
            Sides sides = tenants.stage.simulation().sides();
            int silence = (int) LeaseSettings.DEFAULT.removalTimeout().toMillis();
            sides.split(List.of(silent), silence, silence + 1);
            long inactive = tenants.millisUntil(() -> silent.active().isEmpty());
            long replaced = inactive + tenants.millisUntil(() -> silent.active().isEmpty() && tenants.allRunWithin(0));
            tenants.stage.advance(5000);
            sides.merge();
            long rejoined = tenants.millisUntil(() -> silent.quorum().held() && silent.members().size() == 3);
            assertThat(inactive).as("inactive").isBetween(activeUntil, inactiveBy);
            assertThat(replaced).as("replaced").isBetween(silence - 1500L, replacedBy);
            assertThat(rejoined).as("rejoined").isLessThan(1000);
            assertThat(tenants.millisUntil(() -> !silent.active().isEmpty() && tenants.allRunWithin(0)))
                .as("runs children again")
                .isLessThan(10_000);
        });
    }

    private static PartitionToleranceStrategy strategy(String name) {
        return switch (name) {
            case "database" -> PRESET;
            case "majority" -> new MajorityQuorum(3, true);
            default -> new StaticQuorum(2, true);
        };
    }

    @Test
    void theEvictedMemberOfTwoMergesIntoTheOther() {
        Seeds.run(4, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 2);
            SimNode evicted = tenants.nodes().get(Math.floorMod(seed, 2));
            SimNode winner = tenants.nodes().get(Math.floorMod(seed + 1, 2));
            evicted.pause(Duration.ofSeconds(20));
            tenants.stage.simulation().sides().split(List.of(evicted), 60_000, 60_001);
            tenants.watch(21_000);

            assertThat(winner.preference().stays()).isTrue();
            assertThat(evicted.preference().voters()).containsExactly(winner.id().address());
            assertThat(evicted.members()).hasSize(1);
            tenants.assertWaitedAtMost(0, evicted);

            tenants.stage.simulation().sides().merge();

            assertThat(tenants.stage.advanceUntil(700, () -> evicted.view().list(evicted.id(), "", 100).isEmpty()))
                .as("the evicted member knows that it has lost its children")
                .isTrue();
        });
    }

    @Test
    void anEvictedMemberThatHasJustMergedDoesNotLeaveAgain() {
        Seeds.run(2, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 2);
            Simulation simulation = tenants.stage.simulation();
            SimNode evicted = tenants.nodes().getLast();
            tenants.arbiter().cut(evicted, Duration.ofSeconds(5));
            simulation.sides().split(List.of(evicted), 5, 10);
            tenants.stage.await("news of the eviction", () -> evicted.quorum().required() == 1);
            tenants.stage.advance(450);
            simulation.network()
                .delayRule((_, _, message) -> Duration
                    .ofMillis((message instanceof VotingMessage.LeaseResponse) ? 450 : 0));
            simulation.sides().merge();
            tenants.stage.advance(3000);
            assertThat(simulation.trace()).noneMatch((line) -> line.contains("This member was evicted"));
            assertThat(evicted.quorum().required()).isEqualTo(2);
        });
    }

    @Tag("extended")
    @Test
    void noChildIsActiveTwiceWhenSlownessMeetsOtherFaults() {
        PartitionToleranceStrategy arbiter = new LoneVoterArbiter(Duration.ofSeconds(30), Duration.ofSeconds(10));

        assertThat(Seeds.sum(20, (seed) -> Chaos.fightSlowly(seed, arbiter))).isPositive();
    }

    @Test
    void membersThatResignTogetherAllFinishTheirWork() {
        Seeds.run(6, (seed) -> {
            Tenants tenants = new Tenants(seed, PRESET, 3);
            List<SimNode> leaving = List.copyOf(tenants.nodes().subList(1, 3));
            tenants.stage.simulation().setup().slowDownWork();
            tenants.arbiter().outage(Duration.ofSeconds(100));
            tenants.watch(1500);
            leaving.forEach(SimNode::drain);
            assertThat(tenants.stage.advanceUntil(40_000,
                    () -> leaving.stream().anyMatch((node) -> node.isAlive() && !node.leaseLeft().isPositive())))
                .as("suspended")
                .isFalse();
            assertThat(leaving).noneMatch(SimNode::isAlive);
            assertThat(tenants.allRunWithin(0)).isTrue();
        });
    }

}
