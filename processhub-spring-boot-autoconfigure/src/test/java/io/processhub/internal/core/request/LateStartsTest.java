package io.processhub.internal.core.request;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.Message;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests starts that take effect after they were reported as timed out. */
@Tag("supervision")
class LateStartsTest {

    private static final ChildSpec CHILD = CoordinatorHarness.spec(0);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final CoordinatorHarness one = CoordinatorHarness.alone();

    /**
     * Request a start. The message to the owner stays in flight until the test delivers
     * it.
     */
    private void start(long request) {
        this.one.receive(
                new CoordinatorInput.Start(request, List.of(CHILD), List.of(), true, TIMEOUT, false, false, false));
    }

    @BeforeEach
    void timeOut() {
        start(1);
        this.one.tickAfter(TIMEOUT);
        assertThat(this.one.take(Effect.CompleteStart.class)).singleElement()
            .satisfies(
                    (answer) -> assertThat(answer.result().errors()).hasOnlyElementsOfType(ChildError.TimedOut.class));
    }

    private void happens() {
        this.one.deliverOwn();
        assertThat(this.one.completeMapCalls()).as("the child is created").isNotEmpty();
    }

    private void assertStays() {
        this.one.completeMapCalls();
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(1);
        this.one.tickAfter(Duration.ofSeconds(30));
        this.one.completeMapCalls();
        assertThat(this.one.inMap(CHILD).isRemoved()).isFalse();
    }

    private void assertIsTakenBack() {
        this.one.completeMapCalls();
        assertThat(this.one.take(Effect.StartChild.class)).isEmpty();
        assertThat(this.one.inMap(CHILD).isRemoved()).isTrue();
    }

    @Test
    void lateStartIsKept() {
        this.one.tickAfter(Duration.ofMinutes(1));
        happens();
        assertStays();
    }

    @Test
    void cancelledStartIsRolledBackImmediately() {
        this.one.receive(new CoordinatorInput.RollBackStart(1));
        happens();
        assertIsTakenBack();
    }

    @Test
    void startedChildIsStoppedWhenItsStartIsCancelled() {
        happens();
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(1);
        this.one.receive(new CoordinatorInput.RollBackStart(1));
        this.one.completeMapCalls();
        assertThat(this.one.take(Effect.StopChild.class)).hasSize(1);
    }

    @Test
    void cancelledStartIsKeptIfTheChildWasRequestedAgain() {
        this.one.receive(new CoordinatorInput.RollBackStart(1));
        List<Message.StartChildren> late = this.one.sent(CoordinatorHarness.A, Message.StartChildren.class);
        this.one.takeAll();
        start(2);
        this.one.takeAll();
        late.forEach(this.one::receive);
        this.one.completeMapCalls();
        assertStays();
    }

    @Test
    void secondRolledBackStartDoesNotReviveTheFirst() {
        this.one.receive(new CoordinatorInput.RollBackStart(1));
        List<Message.StartChildren> first = this.one.sent(CoordinatorHarness.A, Message.StartChildren.class);
        this.one.takeAll();
        start(2);
        this.one.tickAfter(TIMEOUT);
        this.one.receive(new CoordinatorInput.RollBackStart(2));
        this.one.takeAll();
        first.forEach(this.one::receive);
        this.one.completeMapCalls();
        assertIsTakenBack();
    }

    /** The first owner may have stored the child before it died. */
    @Test
    void resentStartThatIsRejectedStaysInDoubt() {
        CoordinatorHarness two = CoordinatorHarness.withB();
        ChildSpec spec = CoordinatorHarness
            .ownedBy(CoordinatorHarness.B, 20, CoordinatorHarness.A, CoordinatorHarness.B)
            .getFirst();
        two.receive(new CoordinatorInput.Start(1, List.of(spec), List.of(), true, TIMEOUT, false, false, false));
        two.nodes(CoordinatorHarness.A);
        two.deliverOwn();
        two.take(Effect.CallMap.class)
            .forEach((call) -> two.receive(new CoordinatorInput.MapRejected(call.call(),
                    Collections.nCopies(call.commands().size(), null), Map.of(spec.key(), "down"))));
        two.deliverOwn();
        assertThat(two.take(Effect.CompleteStart.class)).singleElement()
            .satisfies((done) -> assertThat(done.result().errors()).hasOnlyElementsOfType(ChildError.TimedOut.class));
    }

    @Test
    void childStartedByAnotherCallerIsKept() {
        this.one.receive(new CoordinatorInput.RollBackStart(1));
        this.one.runsOn(CoordinatorHarness.A, 1);
        assertStays();
    }

}
