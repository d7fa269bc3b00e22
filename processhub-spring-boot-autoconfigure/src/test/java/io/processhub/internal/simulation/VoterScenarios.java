package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;

/**
 * The steps of each {@link ScriptedScenario} in which voters crash and lose their state.
 */
final class VoterScenarios {

    private VoterScenarios() {
    }

    static boolean isVote(Message message) {
        return message instanceof VotingMessage.LeaseRequest || message instanceof VotingMessage.GrantRequest;
    }

    static void votersBackDuringLease(ScenarioCluster stage) {
        SimNode holder = stage.join();
        ChildKey key = stage.child(holder, stage.b());
        stage.dropMessages((from, way) -> from == holder && way.to(stage.b()) && isVote(way.message()));
        stage.run(key, holder);
        stage.awaitRenewal(holder);
        List.of(stage.a(), stage.c()).forEach(stage.simulation()::kill);
        stage.simulation().sides().split(List.of(holder), 560, 570);
        List.of(stage.a(), stage.c()).forEach(stage.simulation()::restartInPlace);
        stage.advance(5000);
    }

    static void voterBackWithoutMemory(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.simulation().sides().split(List.of(stage.a(), stage.c()), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.simulation().kill(stage.c());
        stage.simulation().restartInPlace(stage.c());
        stage.advance(10_000);
    }

    static void votersBackOneAfterTheOther(ScenarioCluster stage) {
        SimNode fourth = stage.join();
        stage.join();
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.simulation().sides().split(List.of(stage.a(), stage.c(), fourth), 5, 10);
        stage.awaitActive(key, stage.a());
        List<SimNode> lost = List.of(stage.a(), stage.c(), fourth);
        lost.forEach(stage.simulation()::kill);
        List<SimNode> back = lost.stream().map(stage.simulation()::restartInPlace).toList();
        stage.advance(700);
        back.forEach((node) -> stage.simulation().network().cut(stage.b(), node, Duration.ofSeconds(10)));
        stage.advance(3000);
        stage.simulation().kill(back.getLast());
        stage.simulation().restartInPlace(back.getLast());
        stage.advance(10_000);
    }

    static void voterBackAmongTheOutdated(ScenarioCluster stage) {
        stage.runChild(stage.b(), stage.a());
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.join();
        stage.join();
        stage.simulation().kill(stage.c());
        stage.simulation().restartInPlace(stage.c(), stage.b());
        stage.advance(10_000);
    }

    static void voterLosesVoterSet(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.a(), stage.b());
        stage.simulation().sides().split(List.of(stage.a()), 5, 10);
        stage.awaitActive(key, stage.b());
        List<SimNode> lost = new ArrayList<>(List.of(stage.c()));
        for (int i = 0; i < 6; i++) {
            SimNode newcomer = stage.simulation().join();
            stage.advance(3000);
            if (i > 3) {
                lost.add(newcomer);
            }
        }
        lost.forEach(stage.simulation()::kill);
        lost.forEach((node) -> stage.simulation().restartInPlace(node, stage.a()));
        stage.advance(10_000);
    }

    static void winnersLost(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.simulation().sides().split(List.of(stage.a(), stage.c()), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.simulation().kill(stage.a());
        stage.simulation().kill(stage.c());
        stage.advance(1000);
        stage.b().signal(new CoordinatorInput.ResetClusterSize(1));
        stage.awaitActive(key, stage.b());
    }

    static void grantKnownToOne(ScenarioCluster stage) {
        SimNode holder = stage.join();
        ChildKey key = stage.runChild(holder, stage.c());
        stage.dropMessages((from, way) -> from == stage.c() && way.to(stage.a()) && isVote(way.message()));
        stage.simulation().sides().split(List.of(holder), 5, 10);
        stage.awaitActive(key, stage.c());
        stage.dropMessages((from, way) -> way.message() instanceof VotingMessage.GrantRequest
                || way.message() instanceof Message.Records || way.message() instanceof Message.Digest);
        stage.simulation().kill(stage.c());
        stage.advance(350);
        stage.simulation().kill(stage.b());
        stage.simulation().restartInPlace(stage.b());
        stage.simulation().sides().merge();
    }

    static void grantKnownToNobody(ScenarioCluster stage) {
        SimNode holder = stage.join();
        ChildKey key = stage.runChild(holder, stage.c());
        stage.dropMessages((from, way) -> from == stage.c() && way.to(stage.a()) && isVote(way.message()));
        stage.simulation().sides().split(List.of(holder), 5, 10);
        stage.awaitActive(key, stage.c());
        SimNode newcomer = stage.simulation().join();
        boolean[] letIn = new boolean[1];
        stage.dropMessages((from, way) -> {
            letIn[0] |= VoterSetTracker.includesVoter(way.message(), newcomer);
            return way.message() instanceof VotingMessage.GrantRequest || way.message() instanceof Message.Records
                    || way.message() instanceof Message.Digest
                    || from == stage.b() && way.message() instanceof VotingMessage.TableResponse;
        });
        stage.simulation().kill(stage.c());
        stage.await("new voter added", () -> letIn[0]);
        stage.advance(100);
        stage.simulation().kill(stage.b());
        stage.simulation().sides().merge();
        stage.advance(10_000);
    }

}
