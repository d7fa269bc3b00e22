package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

import io.processhub.ChildKey;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The steps of each {@link ScriptedScenario} in which a database arbiter determines the
 * voters.
 */
final class ArbiterScenarios {

    private ArbiterScenarios() {
    }

    static void winnersLostWithArbiter(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.simulation().arbiter().cut(stage.b(), Duration.ofSeconds(5));
        stage.simulation().sides().split(List.of(stage.a(), stage.c()), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.simulation().kill(stage.a());
        stage.simulation().kill(stage.c());
        stage.advance(15_000);
        stage.awaitActive(key, stage.b());
    }

    static void evictorIsolated(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.simulation().kill(stage.c());
        stage.advance(2000);
        stage.pauseUntilEvicted(stage.a(), 700);
        stage.await("evicted", () -> stage.b().quorum().required() == 1);
        stage.simulation().arbiter().cut(stage.b(), Duration.ofMinutes(1));
        stage.awaitActive(key, stage.a());
    }

    static void arbiterClockStepsForward(ScenarioCluster stage) {
        stage.runChild(stage.a(), stage.b());
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.await("evicted", () -> stage.a().quorum().required() == 2);
        stage.advance(500);
        List.of(stage.a(), stage.c()).forEach((node) -> stage.simulation().arbiter().cut(node, Duration.ofMinutes(1)));
        stage.simulation().arbiter().stepClock(Duration.ofHours(1));
        stage.advance(10_000);
    }

    static void arbiterReachableOnlyByEvicted(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.a(), stage.b());
        List.of(stage.b(), stage.c()).forEach((node) -> stage.simulation().arbiter().cut(node, Duration.ofSeconds(5)));
        stage.simulation().sides().split(List.of(stage.a()), 5, 10);
        stage.advance(4000);
        stage.simulation().arbiter().cut(stage.a(), Duration.ofMinutes(1));
        stage.advance(10_000);
        stage.awaitActive(key, stage.b());
        stage.advance(10_000);
    }

    static void votersIsolated(ScenarioCluster stage) {
        Simulation simulation = stage.simulation();
        ChildKey key = stage.runChild(stage.a(), stage.b());
        simulation.alive().forEach((node) -> simulation.arbiter().cut(node, Duration.ofMinutes(1)));
        SimNode outsider = simulation.join();
        simulation.sides().split(List.of(outsider), 1, 2);
        stage.advance(20_000);
        stage.start(key, outsider);
        stage.advance(5000);
    }

    static void cutOffWithFormerPrimary(ScenarioCluster stage) {
        cutOff(stage, SimArbiter.Deposed.HANGS, List.of(stage.b()));
    }

    static void formerPrimaryShowsEviction(ScenarioCluster stage) {
        cutOff(stage, SimArbiter.Deposed.SHOWS, List.of(stage.b(), stage.c()));
    }

    private static void cutOff(ScenarioCluster stage, SimArbiter.Deposed kind, List<SimNode> zone) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.simulation()
            .arbiter()
            .depose(kind, zone.stream().collect(Collectors.toMap((node) -> node, (_) -> Duration.ofSeconds(40))));
        stage.simulation().sides().split(zone, 5, 12_000);
        Instant split = stage.simulation().scheduler().now();
        stage.awaitActive(key, stage.a());
        int takeover = (int) Duration.between(split, stage.simulation().scheduler().now()).toMillis();
        // The lease, its grace period of 15 s, and the interval at which both are
        // checked.
        stage.advance(Math.max(0, 17_000 - takeover));
        boolean held = zone.stream().anyMatch((node) -> node.quorum().held());
        // A child that runs twice is the more important failure, so wait for that first.
        stage.advance(takeover);
        assertThat(held).as("a quorum 17 s after the partition").isFalse();
        assertThat(zone).noneMatch((node) -> node.quorum().held());
        stage.simulation().sides().heal();
        stage.advance(40_000);
        assertThat(stage.simulation().alive())
            .allMatch((node) -> node.quorum().held() && node.quorum().required() == 3);
    }

    static void loneVoterIsolated(ScenarioCluster stage) {
        Simulation simulation = stage.simulation();
        ChildKey key = stage.runChild(stage.a(), stage.b());
        List.of(stage.b(), stage.c()).forEach(simulation::kill);
        stage.advance(5000);
        simulation.arbiter().cut(stage.a(), Duration.ofMinutes(1));
        stage.advance(2000);
        SimNode successor = simulation.join();
        simulation.sides().split(List.of(successor), 1, 2);
        stage.awaitQuorum(successor);
        stage.start(key, successor);
        stage.awaitActive(key, successor);
    }

}
