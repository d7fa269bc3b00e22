package io.processhub.internal.core.start;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.MovePause;
import io.processhub.internal.core.restart.Suspicions;
import io.processhub.internal.core.status.StallStep;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests member a while member b announces a start limit and issues the permits. */
@Tag("supervision")
class StartLimitsTest {

    private static final Member C = CoordinatorHarness.member("c");

    private static final List<ChildSpec> OWN = CoordinatorHarness.ownedBy(A, 40, A, B);

    private static final ChildSpec CHILD = OWN.getFirst();

    private final CoordinatorHarness one = CoordinatorHarness.alone();

    @BeforeEach
    void meetIssuer() {
        this.one.nodes(A, B);
        this.one.receive(new Message.Hello(B, true, false, false, true, new MemberProfile(Map.of(), MovePause.NONE,
                Map.of("worker", Duration.ofSeconds(1)), List.of(), Map.of(), null), false));
    }

    @Test
    void startIsAcknowledgedWhileTheChildWaitsAndRemainsItsFirst() {
        this.one.receive(new Message.StartChildren(B.node(), 7, List.of(CHILD), 0, false, false, 3000, 0));
        this.one.completeMapCalls();
        assertThat(this.one.sent(B, Message.StartResponse.class)).singleElement()
            .satisfies((response) -> assertThat(response.started()).containsKey(CHILD.key()));
        pass(2);
        assertThat(this.one.claimInMap(CHILD).state()).isEqualTo(Claim.State.STARTING);
        assertThat(this.one.take(Effect.StartChild.class)).isEmpty();
        assertThat(permit(1)).singleElement().satisfies((start) -> {
            assertThat(start.claim().incarnation()).isOne();
            assertThat(start.resumed()).isFalse();
        });
        assertThat(this.one.claimInMap(CHILD).state()).isEqualTo(Claim.State.RUNNING);
    }

    @Test
    void restartIsReportedWhenItHappens() {
        assign(CHILD, null);
        permit(1);
        this.one.receive(new CoordinatorInput.ChildUp(CHILD.key(), 10, 1));
        this.one.fails(CHILD, 10, 1);
        pass(3);
        assertThat(this.one.claimInMap(CHILD).state()).isEqualTo(Claim.State.RESTARTING);
        assertThat(this.one.published(ProcessHubEvent.ChildRestarted.class)).isEmpty();
        assertThat(permit(1)).hasSize(1);
        assertThat(this.one.published(ProcessHubEvent.ChildRestarted.class)).hasSize(1);
    }

    @Test
    void stoppedChildLeavesItsPermitToTheNext() {
        assign(OWN.get(1), null);
        // An assigned child counts as having moved here, and goes first.
        assign(CHILD, null);
        this.one
            .receive(new CoordinatorInput.Stop(1, List.of(CHILD.key()), Duration.ofSeconds(10), Ending.BY_APPLICATION));
        pass(3);
        assertThat(this.one.take(Effect.CompleteStop.class)).hasSize(1);
        assertThat(permit(1)).extracting(Effect.StartChild::spec).containsExactly(OWN.get(1));
    }

    @Test
    void aLeavingIssuerIsReplaced() {
        assign(CHILD, null);
        this.one
            .receive(new Message.Hello(
                    B.withStatus(Member.Status.DRAINING), true, false, false, true, new MemberProfile(Map.of(),
                            MovePause.NONE, Map.of("worker", Duration.ofSeconds(1)), List.of(), Map.of(), null),
                    false));
        pass(1);
        assertThat(this.one.take(Effect.StartChild.class).size()
                + this.one.sent(A, Message.StartPermitRequest.class).size())
            .isPositive();
    }

    @Test
    void waitingStartsLeavePermitsForMoves() {
        ChildSpec moving = OWN.stream()
            .filter(CoordinatorHarness.ownedBy(C, 40, A, B, C)::contains)
            .findFirst()
            .orElseThrow();
        assign(moving, null);
        permit(1);
        CoordinatorHarness.ownedBy(A, 10, A, B, C).forEach((spec) -> assign(spec, null));
        this.one.nodes(C, A, B);
        this.one.receive(new Message.Hello(C, true, false, false, true,
                new MemberProfile(Map.of(), MovePause.NONE, Map.of(), List.of(), Map.of(), null), false));
        assertThat(permit(2)).hasSize(1);
        assertThat(this.one.endStopped()).hasSize(1);
    }

    @Test
    void duplicateResponseIsIgnored() {
        OWN.forEach((spec) -> assign(spec, null));
        Message.StartPermits permits = new Message.StartPermits(lastRequest(), "worker", 2);
        this.one.receive(permits);
        this.one.receive(permits);
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(2);
    }

    @Test
    void waitingChildrenAreStalledOnlyIfTheIssuerIsSilent() {
        OWN.forEach((spec) -> assign(spec, null));
        for (int i = 0; i < 45; i++) {
            pass(1);
            permit(0);
        }
        assertThat(this.one.stalled()).isEmpty();
        assertThat(this.one.take(Effect.LogInfo.class)).extracting(Effect.LogInfo::what)
            .filteredOn((text) -> text.contains("waiting to start"))
            .singleElement()
            .asString()
            .contains(OWN.size() + " children of type worker", "starts 1 of them per second");
        pass(45);
        assertThat(this.one.stalled()).containsExactly(Map.entry(StallStep.PERMIT, OWN.size()));
    }

    @Test
    void nextScreeningWaitsUntilTheSuspectHasStarted() {
        Claim.Problem mark = Suspicions.of(Claim.Condition.AWAITING_SCREENING, new MemberId("lost#boot"));
        assign(CHILD, mark);
        assign(OWN.get(1), mark);
        pass(60);
        assertThat(OWN.subList(0, 2)).extracting((spec) -> this.one.claimInMap(spec).condition())
            .containsExactly(Claim.Condition.IN_SCREENING, Claim.Condition.AWAITING_SCREENING);
        assertThat(permit(2)).hasSize(1);
    }

    @Test
    void moveToAMemberWithoutTheLimitNeedsAPermit() {
        ChildSpec moving = OWN.stream()
            .filter(CoordinatorHarness.ownedBy(C, 40, A, B, C)::contains)
            .findFirst()
            .orElseThrow();
        assign(moving, null);
        permit(1);
        this.one.nodes(C, A, B);
        this.one.receive(new Message.Hello(C, true, false, false, true,
                new MemberProfile(Map.of(), MovePause.NONE, Map.of(), List.of(), Map.of(), null), false));
        assertThat(this.one.take(Effect.StopChild.class)).as("before the move has a permit").isEmpty();
        permit(1);
        assertThat(this.one.endStopped()).hasSize(1);
        this.one.completeMapCalls();
        assertThat(this.one.claimInMap(moving).member()).isEqualTo(C.id());
        assertThat(this.one.sent(C, Message.StartPermitRequest.class)).isEmpty();
    }

    private void assign(ChildSpec spec, Claim.@Nullable Problem problem) {
        Claim claim = new Claim(A.id(), 10, Role.ACTIVE, Claim.State.RUNNING, 1, problem);
        this.one.receiveRecord(new ChildRecord(spec, 10, 1, List.of(claim), 7, 0));
    }

    private long lastRequest() {
        return this.one.sent(B, Message.StartPermitRequest.class).getLast().request();
    }

    private List<Effect.StartChild> permit(int count) {
        this.one.receive(new Message.StartPermits(lastRequest(), "worker", count));
        this.one.completeMapCalls();
        return this.one.take(Effect.StartChild.class);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            this.one.completeMapCalls();
            this.one.tickAfter(Duration.ofSeconds(1));
            this.one.completeMapCalls();
        }
    }

}
