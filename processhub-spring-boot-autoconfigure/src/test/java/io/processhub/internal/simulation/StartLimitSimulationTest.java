package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Simulates a child type that may start 20 children per second in the cluster. */
@Tag("supervision")
@Tag("handover")
class StartLimitSimulationTest {

    private static final int RATE = 20;

    /** The limit, the permits of 100 ms, and those that the network delays. */
    private static final int PEAK = RATE + 3;

    private static final List<ChildKey> KEYS = IntStream.range(0, 90).mapToObj((i) -> ChildKey.of("k" + i)).toList();

    private Simulation simulation;

    static Stream<PartitionToleranceStrategy> tolerances() {
        return Stream.of(new Divergence(), new MajorityQuorum(3, true));
    }

    static Stream<MigrationStrategy> migrations() {
        return Stream.of(new ColdSwap(), new HotSwap(true), new HotSwap(false));
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    void startsRestartsAndTakeoversFromTheIssuerShareTheLimit(PartitionToleranceStrategy tolerance) {
        create(tolerance, RATE);
        join(3);
        start();
        assertThat(awaitRunning(KEYS.size())).isLessThan(Duration.ofSeconds(6));
        this.simulation.alive().forEach((node) -> KEYS.forEach(node.children()::fail));
        assertThat(awaitRunning(KEYS.size())).isLessThan(Duration.ofSeconds(6));
        this.simulation.kill(this.simulation.alive().getFirst());
        awaitRunning(KEYS.size());
        assertThat(peak()).isBetween(RATE - 2, PEAK);
    }

    @Test
    void oneMemberCanUseTheWholeLimit() {
        create(new Divergence(), RATE);
        join(3);
        this.simulation.alive().subList(0, 2).forEach((node) -> node.cordon(true));
        pass(1000);
        start();
        assertThat(awaitRunning(KEYS.size())).isLessThan(Duration.ofSeconds(6));
        assertThat(this.simulation.alive().getLast().running()).hasSameSizeAs(KEYS);
        assertThat(peak()).isLessThanOrEqualTo(PEAK);
    }

    @Test
    @Tag("variation")
    void childrenMoveAlthoughTheCheckOfTheVotersOutlastsTheirPermits() {
        create(new DatabaseArbiter(Duration.ofMinutes(2)), RATE);
        join(2);
        start();
        awaitRunning(KEYS.size());
        this.simulation.network().delayRule((from, to, _) -> Duration.ofMillis(to.equals(from.address()) ? 0 : 300));
        join(1);
        pass(30_000);
        SimNode joined = this.simulation.alive().getLast();
        assertThat(KEYS.stream().filter((key) -> ScenarioCluster.owner(key, joined.members()).equals(joined.id())))
            .isNotEmpty()
            .allMatch(joined.running()::containsKey);
    }

    @Test
    void replicasCount() {
        create(new Divergence(), RATE);
        this.simulation.setup()
            .useRedundancy(new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE,
                    Replication.Signal.NONE));
        join(3);
        start();
        awaitRunning(2 * KEYS.size());
        this.simulation.kill(this.simulation.alive().getLast());
        awaitRunning(2 * KEYS.size());
        assertThat(peak()).isLessThanOrEqualTo(PEAK);
    }

    @Test
    void lostAndRepeatedMessagesBarelyRaiseTheRateAndDoNotStopTheStarts() {
        create(new Divergence(), RATE);
        join(3);
        start();
        pass(500);
        this.simulation.network().lossy(true);
        awaitRunning(KEYS.size());
        // A lost response is repeated with its earlier permits. That is at most two
        // permits for each of the issuer's two peers.
        assertThat(peak()).isLessThanOrEqualTo(PEAK + 2 * 2);
    }

    @Test
    void pausedMemberDoesNotCollectPermits() {
        create(new Divergence(), RATE);
        join(2);
        start();
        pass(500);
        this.simulation.alive().getLast().pause(Duration.ofSeconds(2));
        awaitRunning(KEYS.size());
        assertThat(peak()).isLessThanOrEqualTo(PEAK);
    }

    @Test
    void lowestLimitAppliesUntilItsLastMemberHasLeft() {
        create(new Divergence(), 1000);
        join(1);
        this.simulation.setup().limitStarts(null);
        join(1);
        this.simulation.setup().limitStarts(Duration.ofSeconds(1));
        join(1);
        start();
        pass(5000);
        assertThat(this.simulation.starts()).hasSizeBetween(4, 6);
        this.simulation.kill(this.simulation.alive().getFirst());
        pass(5000);
        assertThat(peak()).isLessThanOrEqualTo(2);
        this.simulation.alive().getLast().drain();
        assertThat(awaitRunning(KEYS.size())).isLessThan(Duration.ofSeconds(15));
    }

    @ParameterizedTest
    @MethodSource("migrations")
    void childrenKeepRunningWhileTheirMovesWait(MigrationStrategy migration) {
        create(new Divergence(), RATE);
        this.simulation.setup().useMigration(migration);
        join(1);
        start();
        awaitRunning(KEYS.size());
        SimNode first = this.simulation.alive().getFirst();
        SimNode second = this.simulation.join();
        assertThat(longestDowntime(1500)).isLessThan(300);
        first.drain();
        assertThat(longestDowntime(6000)).isLessThan(300);
        assertThat(second.running()).hasSameSizeAs(KEYS);
        // The time that a child takes to stop varies by 100 ms.
        assertThat(peak()).isLessThanOrEqualTo(PEAK + 2);
    }

    @Test
    void shutdownHandsOverAllChildrenInTimeAndTheyWaitOnTheirTarget() {
        create(new Divergence(), RATE);
        join(1);
        start();
        awaitRunning(KEYS.size());
        SimNode first = this.simulation.alive().getFirst();
        first.signal(new CoordinatorInput.PauseMoves(true));
        join(1);
        first.drain();
        first.signal(new CoordinatorInput.DrainTimeout(Duration.ofSeconds(3)));
        pass(3000);
        assertThat(first.isAlive()).isFalse();
        awaitRunning(KEYS.size());
        assertThat(peak()).isLessThanOrEqualTo(PEAK + 2);
    }

    @Test
    void movesCompleteWithinTheLimitIfTheirPermitsAreLost() {
        create(new Divergence(), RATE);
        join(2);
        start();
        awaitRunning(KEYS.size());
        this.simulation.network()
            .delayRule((_, _, message) -> (message instanceof Message.PermittedMoves) ? DelayRule.LOST : Duration.ZERO);
        this.simulation.alive().getLast().drain();
        pass(8000);
        assertThat(this.simulation.alive()).singleElement()
            .satisfies((node) -> assertThat(node.running()).hasSameSizeAs(KEYS));
        assertThat(peak()).isLessThanOrEqualTo(PEAK);
    }

    @ParameterizedTest
    @MethodSource("tolerances")
    @Tag("long")
    void invariantsHoldUnderRandomFaults(PartitionToleranceStrategy tolerance) {
        Seeds.run(3, (seed) -> {
            Simulation random = new Simulation(seed, null, tolerance);
            random.setup().limitStarts(Duration.ofMillis(100));
            random.setup().useMigration(migrations().toList().get(Math.floorMod(seed, 3)));
            RandomRun run = new RandomRun(random);
            run.withOperators();
            run.withChanges();
            run.withPauses();
            run.play();
        });
    }

    private void create(PartitionToleranceStrategy tolerance, int rate) {
        this.simulation = new Simulation(Seeds.one(), null, tolerance);
        this.simulation.setup().setClocks(Duration.ofMillis(1));
        this.simulation.setup().calmChildren();
        this.simulation.setup().limitStarts(Duration.ofSeconds(1).dividedBy(rate));
        this.simulation.network().calm();
    }

    private void join(int members) {
        IntStream.range(0, members).forEach((_) -> this.simulation.join());
        pass(6000);
    }

    private void start() {
        this.simulation.client()
            .start(this.simulation.alive().getFirst(), KEYS.stream().map(Simulation::spec).toList());
    }

    private void pass(int millis) {
        this.simulation.run(Duration.ofMillis(millis));
    }

    /** Wait for a number of running instances, and return how long that took. */
    private Duration awaitRunning(int instances) {
        int millis = 0;
        for (; this.simulation.alive()
            .stream()
            .mapToInt((node) -> node.running().size())
            .sum() != instances; millis += 100) {
            assertThat(millis).as("time until all children run").isLessThan(60_000);
            pass(100);
        }
        return Duration.ofMillis(millis);
    }

    /** Advance the time, and return the longest period in which a child ran nowhere. */
    private int longestDowntime(int millis) {
        Map<ChildKey, Integer> down = new HashMap<>();
        int longest = 0;
        for (int i = 0; i < millis; i += 20) {
            pass(20);
            KEYS.forEach((key) -> down.merge(key, 20, Integer::sum));
            this.simulation.alive().forEach((node) -> down.keySet().removeAll(node.running().keySet()));
            longest = Math.max(longest, down.values().stream().max(Comparator.naturalOrder()).orElse(0));
        }
        return longest;
    }

    /** Return the highest number of starts within one second. */
    private int peak() {
        return SimUpstream.peakPerSecond(this.simulation.starts());
    }

}
