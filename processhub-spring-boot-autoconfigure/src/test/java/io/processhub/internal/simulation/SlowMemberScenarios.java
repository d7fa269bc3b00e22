package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The steps of each {@link ScriptedScenario} with members that are slow, silent or
 * leaving, mostly under a database arbiter.
 */
final class SlowMemberScenarios {

    private static final Duration LONG = Duration.ofMinutes(1);

    private SlowMemberScenarios() {
    }

    /** Let a member run only briefly between pauses, as with a nearly full heap. */
    static void slowDown(ScenarioCluster stage, SimNode node, int seconds, int runMillis) {
        Scheduler scheduler = stage.simulation().scheduler();
        for (Duration at = scheduler.millis(0, 1000); at.toSeconds() < seconds;) {
            Duration pause = scheduler.millis(1000, 1400);
            scheduler.after(at, () -> node.pause(pause));
            at = at.plus(pause).plus(scheduler.millis(runMillis / 2, runMillis));
        }
    }

    private static void awaitLongLease(ScenarioCluster stage, SimNode node) {
        for (int i = 0; i < 2; i++) {
            node.pause(Duration.ofMillis(2500));
            stage.advance(3000);
        }
        stage.await("a long lease", () -> node.leaseLeft().toMillis() > 3900);
    }

    private static ChildKey run(ScenarioCluster stage, SimNode owner, SimNode next) {
        ChildKey key = stage.runChild(owner, next);
        return key;
    }

    private static void leaveTwo(ScenarioCluster stage) {
        stage.simulation().kill(stage.c());
        stage.advance(3000);
    }

    static void committerEvicted(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.b(), stage.a());
        stage.dropMessages((from, way) -> from.equals(stage.b()) != way.to(stage.b()));
        stage.advance(3000);
        stage.awaitRenewal(stage.b());
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.awaitActive(key, stage.a());
    }

    static void slowMemberEvicted(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.b(), stage.a());
        awaitLongLease(stage, stage.b());
        stage.simulation().arbiter().cut(stage.b(), LONG);
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.awaitActive(key, stage.a());
    }

    static void slowMemberEvictedBeforeJoin(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.b(), stage.a());
        leaveTwo(stage);
        stage.simulation().setup().awaitApplications();
        SimNode late = stage.simulation().join();
        stage.dropMessages((from, way) -> from.equals(late) && way.message() instanceof VotingMessage);
        awaitLongLease(stage, stage.b());
        stage.simulation().arbiter().cut(stage.b(), LONG);
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.await("eviction", () -> stage.a().quorum().required() == 1);
        stage.dropMessages((_, _) -> false);
        stage.await("a new voter", () -> late.quorum().held() && late.quorum().required() == 2);
        stage.advance(300);
        late.cordon(false);
        stage.simulation().kill(stage.a());
        stage.advance(3000);
        assertThat(stage.advanceUntil(10_000, () -> late.active().containsKey(key))).isTrue();
    }

    static void voterOfSlowMemberRestarts(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.b(), stage.a());
        leaveTwo(stage);
        stage.simulation().arbiter().cut(stage.b(), LONG);
        awaitLongLease(stage, stage.b());
        stage.simulation().kill(stage.a());
        SimNode successor = stage.simulation().restartInPlace(stage.a());
        stage.advance(200);
        stage.simulation().sides().split(List.of(successor), 5, 10);
        stage.awaitActive(key, successor);
    }

    static void lastVoterLeavesBeforeSlowMemberStops(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.b(), stage.a());
        leaveTwo(stage);
        Simulation simulation = stage.simulation();
        SimNode successor = simulation.join();
        simulation.sides().split(List.of(successor), 1, 2);
        stage.advance(14_000);
        simulation.arbiter().cut(stage.b(), LONG);
        awaitLongLease(stage, stage.b());
        simulation.sides().split(List.of(stage.b()), 5, 10);
        stage.a().drain();
        stage.awaitQuorum(successor);
        stage.start(key, successor);
        stage.awaitActive(key, successor);
    }

    static void evictedMemberAddedUnawares(ScenarioCluster stage) {
        SimNode evicted = stage.b();
        ChildKey key = run(stage, evicted, stage.a());
        stage.simulation().arbiter().cut(evicted, Duration.ofSeconds(3));
        stage.simulation().sides().split(List.of(evicted), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.advance(1000);
        stage.dropMessages((_, way) -> way.to(evicted) && !(way.message() instanceof Message.Hello
                || way.message() instanceof VotingMessage && !(way.message() instanceof VotingMessage.LeaseResponse)));
        stage.simulation().sides().merge();
    }

    static void resignedVoterRestarts(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.a(), stage.b());
        Simulation simulation = stage.simulation();
        simulation.alive().forEach((node) -> simulation.arbiter().cut(node, LONG));
        stage.c().drain();
        stage.await("departure", () -> !stage.c().isAlive());
        SimNode successor = simulation.restartInPlace(stage.c());
        stage.advance(200);
        simulation.sides().split(List.of(successor), 5, 10);
        stage.advance(10_000);
        assertThat(stage.a().active()).containsKey(key);
    }

    static void leavingVoterKilled(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.a(), stage.b());
        stage.simulation().arbiter().outage(LONG);
        stage.advance(1500);
        stage.c().drain();
        if (!stage.advanceUntil(300, () -> !stage.c().isAlive())) {
            stage.simulation().kill(stage.c());
        }
        assertThat(stage.advanceUntil(5000, () -> !stage.a().active().containsKey(key))).as("waited").isFalse();
    }

    static void helloOfReturningMemberLate(ScenarioCluster stage) {
        ChildKey key = stage.child(stage.b(), stage.a());
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        // The simulation merges the maps before it announces the node, so no periodic
        // scan may be due then.
        stage.advance(12_000);
        stage.start(key, stage.b());
        stage.awaitActive(key, stage.b());
        stage.simulation()
            .network()
            .delayRule((from, _, message) -> Duration
                .ofMillis((from == stage.b() && message instanceof Message.Hello) ? 1500 : 0));
        stage.simulation().sides().merge();
        stage.advance(500);
        // The request makes this member read the claim from the merged map.
        stage.start(key, stage.a());
        assertThat(stage.advanceUntil(5000, () -> stage.a().running().containsKey(key))).as("evictions").isFalse();
    }

    static void evictorLeaves(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.a(), stage.b());
        leaveTwo(stage);
        Simulation simulation = stage.simulation();
        simulation.arbiter().cut(stage.a(), Duration.ofMinutes(2));
        stage.dropMessages((from, way) -> from.equals(stage.a()) != way.to(stage.a()));
        stage.advance(10_500);
        simulation.arbiter().stallAllButTouches(Duration.ofSeconds(8));
        stage.advance(2000);
        stage.dropMessages((_, _) -> false);
        stage.b().drain();
        stage.advance(4000);
        simulation.kill(stage.b());
        SimNode successor = simulation.join();
        stage.advance(200);
        simulation.sides().split(List.of(successor), 5, 10);
        stage.advance(15_000);
        assertThat(successor.active().containsKey(key) && stage.a().active().containsKey(key)).isFalse();
    }

    static void oneMemberSilent(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.a(), stage.c());
        stage.b().pause(Duration.ofSeconds(10));
        assertThat(stage.advanceUntil(11_000, () -> !stage.a().active().containsKey(key))).as("waited").isFalse();
    }

    static void minoritySeesConnectionsClose(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.a(), stage.c());
        stage.simulation().sides().split(List.of(stage.b()), 60_000, 60_001);
        List.of(stage.a(), stage.c()).forEach(stage.b().side()::remove);
        assertThat(stage.advanceUntil(16_000, () -> !stage.a().active().containsKey(key))).as("waited").isFalse();
    }

    static void memberLeavesDuringSilence(ScenarioCluster stage) {
        leaveDuringSilence(stage, stage.b(), stage.c());
    }

    static void memberLeavesDuringSilenceOfTheYoungest(ScenarioCluster stage) {
        leaveDuringSilence(stage, stage.c(), stage.b());
    }

    private static void leaveDuringSilence(ScenarioCluster stage, SimNode silent, SimNode next) {
        ChildKey key = run(stage, stage.a(), next);
        silent.pause(Duration.ofSeconds(9));
        stage.a().drain();
        assertThat(stage.advanceUntil(8900, () -> !stage.a().active().containsKey(key))).as("waited").isFalse();
        stage.awaitActive(key, next);
    }

    static void allMembersPaused(ScenarioCluster stage) {
        long records = stage.simulation().arbiter().replacements();
        stage.a().pause(Duration.ofSeconds(30));
        List.of(stage.b(), stage.c()).forEach((node) -> node.pause(Duration.ofSeconds(35)));
        stage.advance(40_000);
        assertThat(stage.simulation().arbiter().replacements()).as("evictions").isEqualTo(records);
    }

    static void everyResponseLate(ScenarioCluster stage) {
        ChildKey key = run(stage, stage.a(), stage.b());
        stage.simulation().arbiter().outage(LONG);
        stage.simulation().network().delayRule((_, _, _) -> Duration.ofMillis(700));
        stage.advance(8000);
        assertThat(stage.advanceUntil(30_000, () -> !stage.a().active().containsKey(key))).as("waited").isFalse();
    }

}
