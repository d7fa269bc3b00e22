package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.CoordinatorInput;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The steps of each {@link ScriptedScenario} in which a member is cut off and keeps
 * running. An expired lease does not stop the threads that a child has started itself, so
 * the member has to interrupt the child before its successor begins.
 */
final class CutOffScenarios {

    static final Duration LONG = Duration.ofMinutes(2);

    /** The time that a child of a silent member gets to stop its threads. */
    static final int STOP_MILLIS = 400;

    private CutOffScenarios() {
    }

    /** Drop all messages between a member and the others, without closing anything. */
    static void isolate(ScenarioCluster stage, SimNode node) {
        stage.dropMessages((from, way) -> from.equals(node) != way.to(node));
    }

    /** Check that a child is interrupted, and only later starts on another member. */
    static void assertInterruptedFirst(ScenarioCluster stage, ChildKey key, SimNode holder, int marginMillis) {
        SimChild instance = holder.children().find(key);
        Runnable noSuccessor = () -> assertThat(stage.simulation().alive()).as("members that run " + key)
            .noneMatch((node) -> node != holder && node.active().containsKey(key));
        stage.await("the interrupt", () -> {
            noSuccessor.run();
            return instance == null || instance.isStopping();
        });
        stage.advanceUntil(marginMillis, () -> {
            noSuccessor.run();
            return false;
        });
        assertThat(stage.advanceUntil(30_000,
                () -> stage.simulation().alive().stream().anyMatch((node) -> node.active().containsKey(key))))
            .as("takeover")
            .isTrue();
    }

    /** Its last commit directly precedes its eviction, of which it never learns. */
    static void silentMemberLosesTheArbiterLate(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        long records = stage.simulation().arbiter().replacements();
        isolate(stage, stage.b());
        stage.await("the eviction", () -> stage.simulation().arbiter().replacements() > records);
        stage.simulation().arbiter().cut(stage.b(), LONG);
        assertInterruptedFirst(stage, key, stage.b(), STOP_MILLIS);
    }

    static void silentMemberRemovedEarly(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.b(), stage.a());
        stage.simulation().sides().split(List.of(stage.b()), 60_000, 60_001);
        // The last heartbeat of the cluster is up to a second older than the last vote.
        stage.advance(11_000);
        stage.a().side().remove(stage.b());
        assertInterruptedFirst(stage, key, stage.b(), STOP_MILLIS);
    }

    static void otherMemberSilentWhileCommitsAreSlow(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.a(), stage.c());
        stage.simulation().arbiter().setLatency(Duration.ofSeconds(1));
        stage.advance(10_000);
        SimChild instance = stage.a().children().find(key);
        stage.b().pause();
        assertThat(stage.advanceUntil(30_000, instance::isStopping)).as("waited").isFalse();
    }

    /** The healthy member is slower to reach the arbiter, and would lose the race. */
    static void addressLost(ScenarioCluster stage) {
        ChildKey key = stage.runChild(stage.a(), stage.b());
        stage.simulation().kill(stage.c());
        stage.advance(3000);
        stage.b().signal(new CoordinatorInput.AddressLost(true));
        stage.simulation().arbiter().cut(stage.a(), Duration.ofMillis(800));
        stage.simulation().sides().split(List.of(stage.b()), 5, 10);
        stage.advance(15_000);
        assertThat(stage.b().quorum().held()).as("evictions").isFalse();
        assertThat(stage.a().active()).containsKey(key);
    }

}
