package io.processhub.internal.core.start;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.status.StallStep;
import io.processhub.support.SmallSizes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests requests whose responses take much longer than usual. */
@Tag("supervision")
class SlowResponsesTest {

    private static final ChildSpec CHILD = CoordinatorHarness.spec(0);

    private static final CoordinatorInput START = new CoordinatorInput.Start(1, List.of(CHILD), List.of(), true,
            Duration.ofMinutes(2), false, false, false);

    private final CoordinatorHarness one = CoordinatorHarness.alone();

    @Test
    void ownerKeepsAStartForAsLongAsItsCallerWaits() {
        this.one.receive(START);
        this.one.deliverOwn();
        this.one.tickAfter(Duration.ofSeconds(40));
        this.one.completeMapCalls();
        this.one.deliverOwn();
        assertThat(this.one.take(Effect.CompleteStart.class)).singleElement()
            .satisfies((done) -> assertThat(done.result().started()).containsKey(CHILD.key()));
    }

    @Test
    void ownerReportsAStartThatItGivesUp() {
        this.one.receive(new Message.StartChildren(A.node(), 1, List.of(CHILD), 0, false, false, 0, 0));
        this.one.tickAfter(Duration.ofSeconds(40));
        this.one.completeMapCalls();
        assertThat(this.one.sent(A, Message.StartResponse.class)).flatMap(Message.StartResponse::errors)
            .singleElement()
            .isInstanceOf(ChildError.TimedOut.class);
    }

    @Test
    void outdatedViewDoesNotRejectAStartWhileTheMapCanStillRespond() {
        this.one.runsOn(A, 1);
        this.one.receive(START);
        this.one.tickAfter(Duration.ofSeconds(4));
        assertThat(this.one.take(Effect.CompleteStart.class)).isEmpty();
    }

    @Test
    void repeatedRequestConsumesNoFurtherPermits() {
        LocalMember member = new LocalMember(A, 0);
        PermitIssuer issuer = new PermitIssuer(member, Duration.ofSeconds(1));
        member.setNow(member.now().plusSeconds(1));
        issuer.receive(new Message.StartPermitRequest("slow", 1, "worker", 10));
        member.setNow(member.now().plusSeconds(1));
        issuer.receive(new Message.StartPermitRequest("slow", 1, "worker", 10));
        issuer.receive(new Message.StartPermitRequest("fast", 2, "worker", 10));
        assertThat(member.outbox().take((_) -> List.of()))
            .contains(new Effect.Send("fast", new Message.StartPermits(2, "worker", 1)));
    }

    @Test
    void passOverAllChildrenEndsAlthoughItOutlastsItsInterval() {
        try (SmallSizes _ = SmallSizes.inJvm(Map.of("Sweeps.FIRST_VISITS", 1, "Sweeps.VISITS_PER_RECONCILIATION", 1))) {
            this.one.runsOn(A, 10);
            for (int i = 0; i < 60; i++) {
                this.one.advance(Duration.ofSeconds(2));
                this.one.step(1, new CoordinatorInput.Tick());
            }
            assertThat(this.one.stalled()).containsEntry(StallStep.START, 10);
        }
    }

}
