package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.quorum.LoneVoterArbiter;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static io.processhub.internal.simulation.CutOffScenarios.LONG;
import static io.processhub.internal.simulation.CutOffScenarios.STOP_MILLIS;
import static io.processhub.internal.simulation.CutOffScenarios.assertInterruptedFirst;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that a member that is cut off interrupts its children before the others start
 * them, and that a healthy member does not.
 */
@Tag("quorum")
@Tag("database")
@Tag("variation")
class CutOffSimulationTest {

    private static final PartitionToleranceStrategy PRESET = new LoneVoterArbiter(Duration.ofMinutes(2),
            Duration.ofSeconds(10));

    /** How the member that is cut off reaches the database. */
    enum Database {

        REACHED, SLOW, LOST, LOST_LATER, FORMER_PRIMARY

    }

    private static ScenarioCluster cluster(long seed, PartitionToleranceStrategy strategy, int members) {
        ScenarioCluster stage = new ScenarioCluster(seed, strategy);
        stage.simulation().setup().calmChildren();
        stage.simulation().alive().stream().skip(members).forEach(SimNode::drain);
        stage.advance(5000 + new Random(seed).nextInt(1000));
        return stage;
    }

    private static void affect(ScenarioCluster stage, SimNode node, Database database) {
        Scheduler scheduler = stage.simulation().scheduler();
        SimArbiter arbiter = stage.simulation().arbiter();
        switch (database) {
            case REACHED -> {
            }
            case SLOW -> arbiter.setLatency(scheduler.millis(300, 1000));
            case LOST -> arbiter.cut(node, LONG);
            case LOST_LATER -> scheduler.after(scheduler.millis(8000, 12_000), () -> arbiter.cut(node, LONG));
            case FORMER_PRIMARY -> arbiter.depose(SimArbiter.Deposed.HANGS, Map.of(node, LONG));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSilentMemberInterruptsItsChildrenFirst(Database database) {
        Seeds.run(6, (seed) -> {
            ScenarioCluster stage = cluster(seed, PRESET, 2 + Math.floorMod(seed, 2));
            ChildKey ofA = stage.runChild(stage.a(), stage.b());
            ChildKey ofB = stage.runChild(stage.b(), stage.a());
            long records = stage.simulation().arbiter().replacements();
            affect(stage, stage.b(), database);
            CutOffScenarios.isolate(stage, stage.b());
            stage.await("the eviction", () -> stage.simulation().arbiter().replacements() > records);
            // Either of two members that reach the database can evict the other.
            boolean evictedB = stage.simulation().arbiter().isVoter(stage.a());
            assertInterruptedFirst(stage, evictedB ? ofB : ofA, evictedB ? stage.b() : stage.a(), STOP_MILLIS);
        });
    }

    @ParameterizedTest
    @EnumSource(names = { "REACHED", "LOST" })
    void aMemberWhoseConnectionsCloseInterruptsItsChildrenFirst(Database database) {
        Seeds.run(6, (seed) -> {
            ScenarioCluster stage = cluster(seed, PRESET, 3);
            ChildKey key = stage.runChild(stage.b(), stage.a());
            affect(stage, stage.b(), database);
            stage.simulation().sides().split(List.of(stage.b()), 5, 200);
            assertInterruptedFirst(stage, key, stage.b(), 0);
        });
    }

    @ParameterizedTest
    @EnumSource(names = { "LOST", "FORMER_PRIMARY" })
    void theOnlyMemberInterruptsItsChildrenBeforeItsSuccessorHasAQuorum(Database database) {
        Seeds.run(4, (seed) -> {
            ScenarioCluster stage = cluster(seed, PRESET, 1);
            ChildKey key = ChildKey.of("only");
            stage.run(key, stage.a());
            affect(stage, stage.a(), database);
            SimNode successor = stage.simulation().join();
            stage.simulation().sides().split(List.of(successor), 1, 2);
            stage.awaitQuorum(successor);
            assertThat(stage.a().children().isWorking()).isFalse();
        });
    }

    @Test
    void aMinorityWhoseConnectionsCloseInterruptsItsChildrenFirst() {
        Seeds.run(6, (seed) -> {
            ScenarioCluster stage = cluster(seed, new MajorityQuorum(1, true), 3);
            ChildKey key = stage.runChild(stage.b(), stage.a());
            stage.simulation().sides().split(List.of(stage.b()), 5, 200);
            assertInterruptedFirst(stage, key, stage.b(), 0);
        });
    }

    @ParameterizedTest
    @CsvSource({ "2, 300", "2, 1000", "2, 2000", "3, 1000", "3, 2000" })
    void aHealthyMemberRestartsNothingWhileItEvictsAnotherOneSlowly(int members, int latencyMillis) {
        Seeds.run(4, (seed) -> {
            ScenarioCluster stage = cluster(seed, PRESET, members);
            ChildKey own = stage.runChild(stage.a(), stage.b());
            ChildKey other = stage.runChild(stage.b(), stage.a());
            SimChild instance = stage.a().children().find(own);
            stage.simulation().arbiter().setLatency(Duration.ofMillis(latencyMillis));
            stage.advance(5000);
            if (seed % 2 == 0) {
                stage.b().pause();
            }
            else {
                stage.simulation().kill(stage.b());
            }
            stage.advance(40_000);
            assertThat(instance.isStopping()).as("restart").isFalse();
            assertThat(stage.a().active()).containsKeys(own, other);
        });
    }

}
