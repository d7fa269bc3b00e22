package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VotingMessage;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The steps of each {@link ScriptedScenario} in which two members want entities of one
 * range.
 */
final class RangeScenarios {

    private static final List<ChildKey> KEYS = neighbors(0, 3);

    private static final ChildKey CONTESTED = KEYS.get(2);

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

    /** Request an activation that the member accepts even if it is not the owner. */
    static void activate(ScenarioCluster stage, SimNode node, ChildKey key) {
        long request = stage.simulation().scheduler().random().nextLong();
        node.signal(new CoordinatorInput.Received(
                new Message.StartChildren(node.address(), request, List.of(EntityKeys.spec(key)), 3, false, false)));
    }

    /**
     * Activate the contested entity without letting any time pass, and so without any
     * message.
     */
    private static void activateAtOnce(ScenarioCluster stage, SimNode node) {
        activate(stage, node, CONTESTED);
        assertThat(node.running()).containsKey(CONTESTED);
    }

    private static void acquireRange(ScenarioCluster stage, SimNode node, ChildKey entity) {
        activate(stage, node, entity);
        assertThat(stage.advanceUntil(3000, () -> node.active().containsKey(entity)))
            .as("%s active on %s", entity, node.name())
            .isTrue();
    }

    private static void holdEmptyRange(ScenarioCluster stage) {
        acquireRange(stage, stage.a(), KEYS.getFirst());
        stage.advance(2000);
        stage.awaitRenewal(stage.a());
    }

    static void holderIsolated(ScenarioCluster stage) {
        holdEmptyRange(stage);
        stage.dropMessages((from, way) -> (from == stage.a()) != way.to(stage.a()));
        activateAtOnce(stage, stage.a());
        acquireRange(stage, stage.b(), CONTESTED);
    }

    static void holderResumes(ScenarioCluster stage, boolean reported) {
        holdEmptyRange(stage);
        stage.dropMessages((from, way) -> (from == stage.a() || way.to(stage.a()))
                && !(way.message() instanceof VotingMessage)
                || way.to(stage.a()) && from != stage.a() && !(way.message() instanceof VotingMessage.LeaseResponse));
        activateAtOnce(stage, stage.a());
        stage.advance(reported ? 300 : 0);
        stage.a().pause(Duration.ofMillis(1700));
        stage.advance(1200);
        activate(stage, stage.b(), KEYS.get(1));
        stage.advance(499);
        activate(stage, stage.b(), CONTESTED);
    }

    static void neededElsewhere(ScenarioCluster stage) {
        holdEmptyRange(stage);
        activateAtOnce(stage, stage.a());
        acquireRange(stage, stage.b(), KEYS.get(1));
        assertThat(stage.a().active()).containsKey(CONTESTED);
    }

}
