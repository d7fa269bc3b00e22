package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VotingMessage;

/**
 * The steps of each {@link Story} in which the holder of a child is partitioned, is
 * paused or receives late responses.
 */
final class HolderPlots {

    private HolderPlots() {
    }

    static void holderHeardByOne(Stage stage) {
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.run(key, stage.a());
        stage.lose((from, way) -> from == stage.a() && way.to(stage.c()) && VoterPlots.isVote(way.message()));
        stage.pass(1500);
        stage.awaitRenewal(stage.a());
        stage.simulation().sides().split(List.of(stage.a()), 5, 10);
        stage.awaitActive(key, stage.b());
    }

    static void holderFrozen(Stage stage) {
        ChildKey key = stage.child(stage.b(), stage.a());
        stage.run(key, stage.b());
        stage.b().pause(Duration.ofSeconds(8));
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.pass(10_000);
    }

    static void staleHolderBack(Stage stage) {
        ChildKey key = stage.child(stage.b(), stage.a());
        stage.run(key, stage.b());
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.simulation().client().stop(stage.a(), List.of(key));
        stage.await(key + " stopped", () -> !stage.a().running().containsKey(key));
        stage.pass(1000);
        stage.lose((from, way) -> way.message() instanceof Message.Rows || way.message() instanceof Message.Digest);
        stage.simulation().sides().merge();
    }

    static void grantOnItsWay(Stage stage) {
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.simulation().network().weather((from, to, message) -> grantOnItsWay(stage, key, from, to, message));
        stage.start(key, stage.a());
        stage.pass(860);
        stage.start(key, stage.a());
        stage.pass(60);
        stage.simulation().sides().split(List.of(stage.a()), 180, 190);
        stage.pass(3000);
        stage.simulation().network().weather(Weather.FAIR);
        stage.simulation().sides().merge();
        // The pending start was rejected when the quorum was lost.
        stage.pass(1000);
        stage.start(key, stage.a());
        stage.awaitActive(key, stage.a());
    }

    private static Duration grantOnItsWay(Stage stage, ChildKey key, SimNode from, String to, Message message) {
        if (from == stage.c() && to.equals(stage.a().address()) && message instanceof VotingMessage.GrantAnswer) {
            return Duration.ofMillis(800);
        }
        boolean asked = message instanceof VotingMessage.GrantRequest && to.equals(stage.b().address());
        boolean lost = asked || isNaming(message, key) && !to.equals(from.address());
        return (lost && from == stage.a()) ? Weather.LOST : Duration.ZERO;
    }

    private static boolean isNaming(Message message, ChildKey key) {
        return message instanceof VotingMessage.LeaseRequest request && request.changes().containsKey(key);
    }

}
