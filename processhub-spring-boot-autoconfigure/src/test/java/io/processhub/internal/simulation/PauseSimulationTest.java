package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Json;
import io.processhub.MigrationStrategy;
import io.processhub.UpdateResult;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests pausing and resuming children while other things happen to them. */
@Tag("supervision")
@Tag("quorum")
class PauseSimulationTest {

    private static final MigrationStrategy HOT_WITHOUT_HANDOVER = new HotSwap(Duration.ofSeconds(5), false,
            Duration.ofSeconds(10), Duration.ofSeconds(30), 5);

    /** What happens to a child on member a while member c pauses it. */
    enum Rival {

        MOVE, HOLDER_CRASHES, HOLDER_LEAVES, MEMBER_JOINS, UPDATE, RESTART, HOLDER_IS_CUT_OFF

    }

    private static ScenarioCluster cluster(long seed, boolean quorate, MigrationStrategy migration) {
        ScenarioCluster cluster = new ScenarioCluster(seed, quorate ? new MajorityQuorum(1, true) : new Divergence(),
                migration);
        cluster.simulation().setup().calmChildren();
        return cluster;
    }

    private static ChildKey runOnA(ScenarioCluster cluster) {
        ChildKey key = cluster.child(cluster.a(), cluster.b());
        cluster.start(key, cluster.a());
        awaitRunning(cluster, key, cluster.a());
        cluster.advance(1000);
        return key;
    }

    private static void awaitRunning(ScenarioCluster cluster, ChildKey key, SimNode node) {
        cluster.await(key + " runs on " + node.name(), () -> node.running().containsKey(key));
    }

    private static UpdateResult setPaused(ScenarioCluster cluster, SimNode node, ChildKey key, boolean paused) {
        cluster.simulation().client().setPaused(node, List.of(key), paused);
        return result(cluster);
    }

    private static UpdateResult result(ScenarioCluster cluster) {
        cluster.await("the result", () -> cluster.simulation().client().lastPause() != null);
        return Objects.requireNonNull(cluster.simulation().client().lastPause());
    }

    private static boolean runs(ScenarioCluster cluster, ChildKey key) {
        return cluster.simulation().alive().stream().anyMatch((node) -> node.running().containsKey(key));
    }

    private static void assertPausedEverywhere(ScenarioCluster cluster, ChildKey key) {
        assertThat(runs(cluster, key)).as("runs").isFalse();
        assertThat(cluster.simulation().alive()).allSatisfy((node) -> {
            ChildRecord row = node.view().find(key).orElseThrow();
            assertThat(row.isPaused()).as("paused on %s", node.name()).isTrue();
            assertThat(row.claims()).isEmpty();
            assertThat(node.grants()).doesNotContain(key);
        });
    }

    @ParameterizedTest
    @EnumSource(Rival.class)
    @Tag("extended")
    void pauseHoldsWhateverHappensAtTheSameTime(Rival rival) {
        Seeds.run(4, (seed) -> {
            ScenarioCluster cluster = cluster(seed, seed % 2 == 0,
                    (seed % 4 < 2) ? new ColdSwap() : HOT_WITHOUT_HANDOVER);
            Simulation simulation = cluster.simulation();
            ChildKey key = runOnA(cluster);
            Scheduler scheduler = simulation.scheduler();
            scheduler.after(scheduler.millis(0, 150), () -> begin(rival, cluster, key));
            cluster.advance((int) scheduler.millis(0, 150).toMillis());

            UpdateResult result = setPaused(cluster, cluster.c(), key, true);

            assertThat(result.errors()).isEmpty();
            cluster.advance(8000);
            simulation.sides().heal();
            cluster.advance(20_000);
            assertPausedEverywhere(cluster, key);
            assertThat(setPaused(cluster, cluster.b(), key, false).errors()).isEmpty();
            cluster.await("the child runs again", () -> runs(cluster, key));
            cluster.advance(1000);
            assertThat(simulation.alive()).filteredOn((node) -> node.running().containsKey(key)).hasSize(1);
        });
    }

    @ParameterizedTest
    @EnumSource(value = Rival.class, names = "UPDATE", mode = EnumSource.Mode.EXCLUDE)
    @Tag("extended")
    void declaredPauseHoldsWhateverHappensAtTheSameTime(Rival rival) {
        Seeds.run(4, (seed) -> {
            ScenarioCluster cluster = cluster(seed, seed % 2 == 0,
                    (seed % 4 < 2) ? new ColdSwap() : HOT_WITHOUT_HANDOVER);
            Simulation simulation = cluster.simulation();
            ChildKey key = runOnA(cluster);
            Scheduler scheduler = simulation.scheduler();
            scheduler.after(scheduler.millis(0, 150), () -> begin(rival, cluster, key));
            cluster.advance((int) scheduler.millis(0, 150).toMillis());
            simulation.client().declarePaused(cluster.c(), key, true);
            cluster.advance(8000);
            simulation.sides().heal();
            cluster.advance(20_000);
            assertThat(setPaused(cluster, cluster.b(), key, false).errors()).singleElement()
                .isInstanceOfSatisfying(ChildError.Refused.class,
                        (refused) -> assertThat(refused.cause()).isEqualTo(ChildError.Refused.Cause.DECLARED_PAUSE));
            cluster.advance(1000);
            assertPausedEverywhere(cluster, key);
            simulation.client().declarePaused(cluster.b(), key, false);
            cluster.await("the child runs again", () -> runs(cluster, key));
            cluster.advance(1000);
            assertThat(simulation.alive()).filteredOn((node) -> node.running().containsKey(key)).hasSize(1);
        });
    }

    private static void begin(Rival rival, ScenarioCluster cluster, ChildKey key) {
        Simulation simulation = cluster.simulation();
        SimNode holder = cluster.a();
        switch (rival) {
            case MOVE -> simulation.move(holder, key, cluster.b());
            case HOLDER_CRASHES -> simulation.crash(holder);
            case HOLDER_LEAVES -> holder.drain();
            case MEMBER_JOINS -> simulation.join();
            case UPDATE -> simulation.client().change(cluster.b(), List.of(Simulation.spec(key)));
            case RESTART ->
                holder.signal(new CoordinatorInput.Restart(key, holder.id(), holder.running().getOrDefault(key, 0L)));
            case HOLDER_IS_CUT_OFF -> simulation.sides().split(List.of(holder), 300, 1000);
        }
    }

    @Test
    void workSinceTheLastCheckpointIsKeptAlthoughMovesHandNothingOver() {
        Seeds.run(5, (seed) -> {
            ScenarioCluster cluster = cluster(seed, seed % 2 == 0, new ColdSwap());
            ChildKey key = runOnA(cluster);
            SimChild before = Objects.requireNonNull(cluster.a().children().find(key));

            assertThat(setPaused(cluster, cluster.c(), key, true).ids()).containsExactly(key.value());

            assertThat(runs(cluster, key)).as("runs when the pause is acknowledged").isFalse();
            cluster.a().drain();
            cluster.await("a has left", () -> !cluster.a().isAlive());
            setPaused(cluster, cluster.c(), key, false);
            awaitRunning(cluster, key, cluster.b());
            SimChild after = Objects.requireNonNull(cluster.b().children().find(key));
            cluster.await("the state is loaded", after::isUp);
            assertThat(after.count()).isEqualTo(before.count()).isPositive();
            assertThat(after.epoch()).isGreaterThan(before.epoch());
            assertThat(cluster.simulation().stateCheck().continuations()).as("handovers").isEqualTo(1);
        });
    }

    @Test
    void stopWinsOverAPauseAndRecordsHowTheChildEnded() {
        Seeds.run(4, (seed) -> {
            ScenarioCluster cluster = cluster(seed, seed % 2 == 0, new ColdSwap());
            ChildKey key = runOnA(cluster);
            Scheduler scheduler = cluster.simulation().scheduler();
            scheduler.after(scheduler.millis(0, 200),
                    () -> cluster.simulation().client().stop(cluster.b(), List.of(key)));
            cluster.advance(50);

            UpdateResult result = setPaused(cluster, cluster.c(), key, true);

            cluster.advance(2000);
            assertThat(result.errors()).allMatch(ChildError.NotFound.class::isInstance);
            assertThat(Objects.requireNonNull(cluster.simulation().client().lastStop()).errors()).isEmpty();
            assertThat(runs(cluster, key)).isFalse();
            assertThat(Ending.of(cluster.c().view().get(key)).orElseThrow().by()).isEqualTo("application");
            assertThat(runOnA(cluster)).as("starts again, not paused").isEqualTo(key);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void pauseAndUpdateOnOppositeSidesOfAPartitionBothSurvive(boolean pauseIsLater) {
        ScenarioCluster cluster = cluster(Seeds.one(), false, new ColdSwap());
        ChildKey key = runOnA(cluster);
        cluster.simulation().sides().split(List.of(cluster.a()), 300, 1000);
        awaitRunning(cluster, key, cluster.b());
        Scheduler scheduler = cluster.simulation().scheduler();
        scheduler.after(Duration.ofSeconds(pauseIsLater ? 0 : 2),
                () -> cluster.simulation().client().change(cluster.c(), List.of(Simulation.spec(key))));
        cluster.advance(1000);
        setPaused(cluster, cluster.a(), key, true).orThrow();
        cluster.advance(3000);

        cluster.simulation().sides().heal();
        cluster.advance(25_000);

        assertPausedEverywhere(cluster, key);
        assertThat(cluster.a().view().find(key).orElseThrow().spec().args()).isEqualTo(new Json("1"));
    }

    @Test
    void memberThatIsCutOffFromItsQuorumDoesNotAcknowledgeAResume() {
        ScenarioCluster cluster = cluster(Seeds.one(), true, new ColdSwap());
        ChildKey key = runOnA(cluster);
        setPaused(cluster, cluster.c(), key, true).orThrow();
        cluster.awaitRenewal(cluster.c());
        cluster.simulation().sides().split(List.of(cluster.c()), 5, 10);

        assertThat(setPaused(cluster, cluster.c(), key, false).updated()).isEmpty();
    }

    @Test
    void acknowledgedPausesAndResumesHoldDespiteOverlappingFaults() {
        assertThat(Seeds.sum(6, (seed) -> Chaos.pausing(seed, new Divergence(), seed % 2 == 1))
                + Seeds.sum(4, (seed) -> Chaos.pausing(seed, new MajorityQuorum(1, true), seed % 2 == 1)))
            .as("completed client calls")
            .isPositive();
    }

}
