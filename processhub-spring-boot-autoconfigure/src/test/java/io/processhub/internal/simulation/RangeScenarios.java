package io.processhub.internal.simulation;

import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.Message;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The steps of each {@link ScriptedScenario} that concerns a range.
 */
final class RangeScenarios {

    private static final ChildKey ENTITY = EntityKeys.of("wallet", "w0");

    private RangeScenarios() {
    }

    /** Return wallets of one range, beginning with the one that has the given number. */
    static List<ChildKey> neighbors(int first, int count) {
        ChildKey range = EntityRanges.of(EntityKeys.of("wallet", "w" + first));
        return IntStream.iterate(first, (i) -> i + 1)
            .mapToObj((i) -> EntityKeys.of("wallet", "w" + i))
            .filter((key) -> EntityRanges.of(key).equals(range))
            .limit(count)
            .toList();
    }

    /** Request a start that the member accepts even if it is not the owner. */
    private static void start(ScenarioCluster stage, SimNode node, ChildSpec spec) {
        long request = stage.simulation().scheduler().random().nextLong();
        node.signal(new CoordinatorInput.Received(
                new Message.StartChildren(node.address(), request, List.of(spec), 3, false, false, 0, 0)));
    }

    /**
     * Call the entity on every member at every moment, as callers with outdated views
     * may.
     */
    private static void call(ScenarioCluster stage, int millis) {
        stage.advanceUntil(millis, () -> {
            for (SimNode node : stage.simulation().alive()) {
                if (!node.isPaused()) {
                    node.ranges().activateInRange(ENTITY);
                }
            }
            return false;
        });
    }

    /** Start the range on the oldest member, and keep it there. */
    private static void hold(ScenarioCluster stage, ChildSpec spec) {
        stage.simulation().setup().calmChildren();
        stage.a().signal(new CoordinatorInput.PauseMoves(true));
        start(stage, stage.a(), spec);
        stage.awaitActive(spec.key(), stage.a());
    }

    /** The entity is activated several times on each member. */
    static void moves(ScenarioCluster stage) {
        stage.simulation().entityAudit().expectNoFaults();
        hold(stage, EntityRanges.spec(ENTITY));
        for (SimNode target : List.of(stage.b(), stage.c(), stage.a())) {
            call(stage, 4000);
            stage.simulation().move(stage.a(), EntityRanges.of(ENTITY), target);
            call(stage, 1000);
            assertThat(target.running()).containsKey(EntityRanges.of(ENTITY));
        }
    }

    static void restarts(ScenarioCluster stage) {
        hold(stage, EntityRanges.spec(ENTITY));
        call(stage, 500);
        // Longer than a member waits for a late lease.
        stage.dropMessages((_, _) -> true);
        call(stage, 16_000);
        stage.dropMessages((_, _) -> false);
        call(stage, 2000);
        assertThat(stage.a().active()).containsKey(EntityRanges.of(ENTITY));
    }

}
