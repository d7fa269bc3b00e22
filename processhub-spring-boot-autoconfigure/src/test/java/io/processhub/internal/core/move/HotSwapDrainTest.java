package io.processhub.internal.core.move;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.protocol.Message;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a hot swap during a drain when the new owner does not cooperate. The state is
 * still saved, because that needs no other member.
 */
@Tag("handover")
class HotSwapDrainTest {

    private static final ChildKey KEY = CoordinatorHarness.spec(0).key();

    /** Describe what happens after the member has asked the new owner to prepare. */
    private static Arguments fault(String name, BiConsumer<CoordinatorHarness, ChildKey> happens) {
        return Arguments.argumentSet(name, happens);
    }

    static Stream<Arguments> faults() {
        return Stream.of(fault("the new owner cannot build the bean", (one, key) -> {
            one.receive(new Message.ChildrenPrepared(B.id(), List.of(), Map.of(key, "no such class")));
            one.tickAfter(Duration.ofMillis(250));
        }), fault("the new owner does not respond", (one, key) -> one.tickAfter(Duration.ofMinutes(1))));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void stateIsHandedOverEvenIfTheNewOwnerIsNotPrepared(BiConsumer<CoordinatorHarness, ChildKey> fault) {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(new HotSwap(true)), 1);
        one.receive(new CoordinatorInput.Drain(false));
        assertThat(one.sent(B, Message.PrepareChildren.class)).hasSize(1);
        one.takeAll();
        fault.accept(one, KEY);
        assertThat(one.take(Effect.FreezeChild.class)).singleElement().satisfies((freeze) -> {
            assertThat(freeze.key()).isEqualTo(KEY);
            assertThat(freeze.forced()).isTrue();
        });
        assertThat(one.take(Effect.StopChild.class)).isEmpty();
    }

    @Test
    void childMovesWithoutStateAndWarnsIfTheExportFails() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(new HotSwap(true)), 1);
        one.receive(new CoordinatorInput.Drain(false));
        one.receive(new Message.ChildrenPrepared(B.id(), List.of(KEY), Map.of()));
        Effect.FreezeChild freeze = one.take(Effect.FreezeChild.class).getFirst();
        one.receive(
                new CoordinatorInput.MoveRejected(KEY, freeze.epoch(), freeze.incarnation(), false, "it is too large"));
        assertThat(one.take(Effect.LogWarning.class)).singleElement()
            .satisfies((warning) -> assertThat(warning.what()).contains(KEY.value(), "it is too large"));
        assertThat(one.take(Effect.PublishEvent.class)).extracting(Effect.PublishEvent::event)
            .contains(new ProcessHubEvent.HandoverDelivered(KEY, freeze.epoch(),
                    ProcessHubEvent.HandoverOutcome.WITHOUT_STATE, 0, "it is too large"));
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
    }

    @Test
    void drainWaitsOnlyOnceForAnUnresponsiveNewOwner() {
        int children = 1000;
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(new HotSwap(true)), children);
        one.receive(new CoordinatorInput.Drain(false));
        one.tickAfter(Duration.ofSeconds(10));
        int frozen = 0;
        for (List<Effect.FreezeChild> some = one.take(Effect.FreezeChild.class); !some.isEmpty(); some = one
            .take(Effect.FreezeChild.class)) {
            frozen += some.size();
            one.receive(some.stream()
                .map((freeze) -> new CoordinatorInput.ChildExited(freeze.key(), freeze.epoch(), freeze.incarnation(),
                        new ExitReason.Stopped()))
                .toArray(CoordinatorInput[]::new));
            one.completeMapCalls();
            one.tickAfter(Duration.ZERO);
        }
        assertThat(frozen).isEqualTo(children);
    }

}
