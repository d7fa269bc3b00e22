package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;

/**
 * The steps of each {@link ScriptedScenario} in which the holder of a child is
 * partitioned, is paused or receives late responses.
 */
final class HolderScenarios {

    private HolderScenarios() {
    }

    static void holderConfirmedByOne(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.a(), stage.b());
        stage.dropMessages(
                (from, way) -> from == stage.a() && way.to(stage.c()) && VoterScenarios.isVote(way.message()));
        stage.advance(1500);
        stage.awaitRenewal(stage.a());
        stage.simulation().sides().split(List.of(stage.a()), 5, 10);
        stage.awaitActive(key, stage.b());
    }

    static void holderFrozen(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.b().pause(Duration.ofSeconds(8));
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.advance(10_000);
    }

    static void staleHolderBack(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.simulation().client().stop(stage.a(), List.of(key));
        stage.await(key + " stopped", () -> !stage.a().running().containsKey(key));
        stage.advance(1000);
        stage.dropMessages(
                (from, way) -> way.message() instanceof Message.Records || way.message() instanceof Message.Digest);
        stage.simulation().sides().merge();
    }

    static void grantInFlight(ScenarioCluster stage) {
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.simulation().network().delayRule((from, to, message) -> grantInFlight(stage, key, from, to, message));
        stage.start(key, stage.a());
        stage.advance(860);
        stage.start(key, stage.a());
        stage.advance(60);
        stage.simulation().sides().split(List.of(stage.a()), 180, 190);
        stage.advance(3000);
        stage.simulation().network().delayRule(DelayRule.NONE);
        stage.simulation().sides().merge();
        // The pending start was rejected when the quorum was lost.
        stage.advance(1000);
        stage.start(key, stage.a());
        stage.awaitActive(key, stage.a());
    }

    private static Duration grantInFlight(ScenarioCluster stage, ChildKey key, SimNode from, String to,
            Message message) {
        if (from == stage.c() && to.equals(stage.a().address()) && message instanceof VotingMessage.GrantResponse) {
            return Duration.ofMillis(800);
        }
        boolean asked = message instanceof VotingMessage.GrantRequest && to.equals(stage.b().address());
        boolean lost = asked || isNaming(message, key) && !to.equals(from.address());
        return (lost && from == stage.a()) ? DelayRule.LOST : Duration.ZERO;
    }

    private static boolean isNaming(Message message, ChildKey key) {
        return message instanceof VotingMessage.LeaseRequest request && request.changes().containsKey(key);
    }

}
