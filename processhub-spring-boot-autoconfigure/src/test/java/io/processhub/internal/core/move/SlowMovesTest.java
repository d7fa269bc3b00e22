package io.processhub.internal.core.move;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.MigrationStrategy;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests that children whose migration is slow or fails do not hold up the others. */
@Tag("handover")
class SlowMovesTest {

    private static final int CHILDREN = 100;

    private static void stuck(CoordinatorHarness one, Effect.StopChild stop) {
        one.receive(new CoordinatorInput.ChildStuck(stop.key(), stop.epoch(), stop.incarnation(), "its stack"));
    }

    /** Create member a with running children, then let b join. */
    private static CoordinatorHarness joined(MigrationStrategy migration) {
        CoordinatorHarness one = CoordinatorHarness.withB(migration);
        one.nodes(A);
        CoordinatorHarness.running(one, CHILDREN);
        one.join(B);
        return one;
    }

    /** Return the children that b was asked to prepare since the last call. */
    private static List<ChildKey> prepareRequests(CoordinatorHarness one) {
        List<ChildKey> asked = one.sent(B, Message.PrepareChildren.class)
            .stream()
            .flatMap((prepare) -> prepare.specs().stream())
            .map(ChildSpec::key)
            .toList();
        one.take(Effect.Send.class);
        return asked;
    }

    @Test
    void stuckChildDoesNotBlockOtherMoves() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), CHILDREN);
        one.join(B);
        assertThat(one.take(Effect.StopChild.class)).singleElement().satisfies((stop) -> stuck(one, stop));
        one.completeMapCalls();
        assertThat(one.moveAll(B)).hasSize(CoordinatorHarness.ownedBy(B, CHILDREN, A, B).size() - 1);
    }

    @Test
    void childStuckSinceAnEarlierMoveDoesNotBlockOtherMoves() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), CHILDREN);
        one.join(B);
        assertThat(one.take(Effect.StopChild.class)).singleElement().satisfies((stop) -> stuck(one, stop));
        one.nodes(A);
        one.endStopped();
        one.take(Effect.StartChild.class)
            .forEach(
                    (start) -> one.receive(new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(), 1)));
        one.completeMapCalls();
        Member again = new Member(new MemberId("b#later"), "node-later", B.name());
        one.join(again);
        one.tickAfter(Duration.ofMillis(500));
        assertThat(one.moveAll(again)).hasSize(CoordinatorHarness.ownedBy(B, CHILDREN, A, B).size() - 1);
    }

    @Test
    void slowlyStoppingChildDoesNotBlockOtherMoves() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), CHILDREN);
        one.join(B);
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
        one.tickAfter(Duration.ofMillis(400));
        assertThat(one.take(Effect.StopChild.class)).isEmpty();
        one.tickAfter(Duration.ofMillis(100));
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
    }

    @Test
    void moveIsForcedWithAWarningAfterTheMaximumDeferTime() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness
            .withB(new HotSwap(Duration.ofSeconds(5), true, Duration.ofSeconds(10), Duration.ZERO, 8)), 1);
        ChildKey key = CoordinatorHarness.spec(0).key();
        one.receive(new CoordinatorInput.Move(1, key, B.id()));
        one.receive(new Message.ChildrenPrepared(B.id(), List.of(key), Map.of()));
        Effect.FreezeChild freeze = one.take(Effect.FreezeChild.class).getFirst();
        assertThat(freeze.forced()).isFalse();
        one.receive(new CoordinatorInput.MoveRejected(key, freeze.epoch(), freeze.incarnation(), true, "it is busy"));
        assertThat(one.take(Effect.LogWarning.class)).isEmpty();
        one.tickAfter(Duration.ofSeconds(10));
        one.receive(new Message.ChildrenPrepared(B.id(), List.of(key), Map.of()));
        assertThat(one.take(Effect.LogWarning.class)).singleElement()
            .satisfies((warning) -> assertThat(warning.what()).contains(key.value(), "max-defer-time"));
        assertThat(one.take(Effect.FreezeChild.class)).singleElement()
            .satisfies((again) -> assertThat(again.forced()).isTrue());
    }

    @Test
    void failedMoveRequestTimesOutAndTheChildStays() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(new HotSwap(true)), 1);
        ChildKey key = CoordinatorHarness.spec(0).key();
        one.receive(new CoordinatorInput.Move(1, key, B.id()));
        one.receive(new Message.ChildrenPrepared(B.id(), List.of(key), Map.of()));
        Effect.FreezeChild freeze = one.take(Effect.FreezeChild.class).getFirst();
        one.receive(new CoordinatorInput.MoveRejected(key, freeze.epoch(), freeze.incarnation(), false,
                "its state is broken"));
        one.tickAfter(Duration.ofSeconds(29));
        assertThat(one.take(Effect.CompleteMove.class)).isEmpty();
        one.tickAfter(Duration.ofSeconds(1));
        assertThat(one.take(Effect.CompleteMove.class)).singleElement()
            .satisfies((answer) -> assertThat(answer.failure()).contains("the child has not moved to " + B.id()))
            .matches(Effect.CompleteMove::mayStillMove);
        assertThat(one.claimInMap(CoordinatorHarness.spec(0)).member()).isEqualTo(A.id());
    }

    @Test
    void batchSizeGrowsEvenIfBeanPreparationTimesOut() {
        CoordinatorHarness one = joined(new HotSwap(true));
        assertThat(prepareRequests(one)).hasSize(1);
        one.tickAfter(Duration.ofSeconds(10));
        assertThat(prepareRequests(one)).hasSize(3);
    }

    @Test
    void batchSizeGrowsEvenIfChildrenDeferTheirMoves() {
        CoordinatorHarness one = joined(new HotSwap(true));
        one.receive(new Message.ChildrenPrepared(B.id(), prepareRequests(one), Map.of()));
        assertThat(one.take(Effect.FreezeChild.class)).singleElement()
            .satisfies((freeze) -> one.receive(new CoordinatorInput.MoveRejected(freeze.key(), freeze.epoch(),
                    freeze.incarnation(), true, "it is not ready to move")));
        assertThat(prepareRequests(one)).hasSize(3);
    }

    /**
     * The order must be deterministic, or a simulation seed would behave differently in
     * each JVM.
     */
    @Test
    void preparationFailuresKeepTheirOrder() {
        Map<ChildKey, String> failures = new LinkedHashMap<>();
        CoordinatorHarness.specs(CHILDREN).forEach((spec) -> failures.put(spec.key(), "no such class"));
        assertThat(new Message.ChildrenPrepared(B.id(), List.of(), failures).failures())
            .containsExactlyEntriesOf(failures);
    }

    @Test
    void batchSizeGrowsEvenIfNewInstancesDoNotStartInTime() {
        CoordinatorHarness one = joined(new HotSwap(false));
        one.receive(new Message.ChildrenPrepared(B.id(), prepareRequests(one), Map.of()));
        assertThat(one.completeMapCalls()).hasSize(1);
        assertThat(prepareRequests(one)).isEmpty();
        one.tickAfter(Duration.ofSeconds(5));
        assertThat(one.endStopped()).hasSize(1);
        assertThat(prepareRequests(one)).hasSize(3);
    }

    @Test
    void arrivalBeforeTheMapResponseIsNotAwaitedAgain() {
        CoordinatorHarness one = joined(new ColdSwap());
        List<ChildKey> first = one.endStopped().stream().map(Effect.StopChild::key).toList();
        one.receive(new Message.Arrived(B.id(), first));
        one.completeMapCalls();
        assertThat(one.take(Effect.StopChild.class)).hasSize(3);
    }

    @Test
    void overlapBeforeTheMapResponseCountsAsAMoveAndNotAsADuplicate() {
        CoordinatorHarness one = joined(new HotSwap(false));
        List<ChildKey> first = prepareRequests(one);
        one.receive(new Message.ChildrenPrepared(B.id(), first, Map.of()));
        one.receive(new Message.Arrived(B.id(), first));
        assertThat(one.take(Effect.StopChild.class)).extracting(Effect.StopChild::key).isEqualTo(first);
        one.tickAfter(Duration.ofSeconds(6));
        one.completeMapCalls();
        assertThat(one.take(Effect.OfferState.class)).isEmpty();
        assertThat(one.take(Effect.PublishEvent.class)).extracting(Effect.PublishEvent::event)
            .doesNotHaveAnyElementsOfTypes(ProcessHubEvent.DuplicateResolved.class);
    }

    @Test
    void handoverCompletedBeforeTheMapResponseIsNotAwaitedAgain() {
        CoordinatorHarness one = joined(new HotSwap(true));
        List<ChildKey> first = prepareRequests(one);
        one.receive(new Message.ChildrenPrepared(B.id(), first, Map.of()));
        Effect.FreezeChild freeze = one.take(Effect.FreezeChild.class).getFirst();
        one.receive(new CoordinatorInput.ChildExited(freeze.key(), freeze.epoch(), freeze.incarnation(),
                new ExitReason.Stopped()));
        one.receive(new Message.Arrived(B.id(), first));
        assertThat(one.completeMapCalls()).hasSize(1);
        assertThat(prepareRequests(one)).hasSize(3);
    }

    @Test
    void drainDoesNotWaitForChildrenThatArrivedBeforeTheMapResponse() {
        CoordinatorHarness one = CoordinatorHarness.withB(new ColdSwap());
        one.nodes(A);
        CoordinatorHarness.running(one, 2400);
        one.join(B);
        one.receive(new CoordinatorInput.Drain(false));
        List<ChildKey> first = one.endStopped().stream().map(Effect.StopChild::key).toList();
        one.receive(new Message.Arrived(B.id(), first));
        one.completeMapCalls();
        assertThat(one.take(Effect.StopChild.class)).hasSameSizeAs(first).isNotEmpty();
    }

    @Test
    void aReplicaOnAThirdMemberDoesNotEndTheWaitForTheTarget() {
        CoordinatorHarness one = joined(new ColdSwap(1));
        List<ChildKey> first = one.endStopped().stream().map(Effect.StopChild::key).toList();
        one.receive(new Message.Arrived(CoordinatorHarness.member("c").id(), first));
        one.completeMapCalls();
        assertThat(one.take(Effect.StopChild.class)).isEmpty();
        one.receive(new Message.Arrived(B.id(), first));
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
    }

    @Test
    void drainDoesNotMistakeASlowMapForAnUnresponsiveTarget() {
        CoordinatorHarness one = CoordinatorHarness.withB(new HotSwap(false));
        one.nodes(A);
        CoordinatorHarness.running(one, 600);
        one.join(B);
        one.receive(new CoordinatorInput.Drain(false));
        List<ChildKey> first = prepareRequests(one);
        one.receive(new Message.ChildrenPrepared(B.id(), first, Map.of()));
        one.receive(new Message.Arrived(B.id(), first));
        one.tickAfter(Duration.ofSeconds(6));
        assertThat(one.take(Effect.StopChild.class)).extracting(Effect.StopChild::key)
            .containsExactlyInAnyOrderElementsOf(first);
        assertThat(prepareRequests(one)).isNotEmpty();
    }

    @Test
    void joiningMemberPreparesAChildAsSoonAsItHasQuorum() {
        CoordinatorHarness one = CoordinatorHarness.under(new MajorityQuorum(1, true));
        assertThat(one.isQuorumHeld()).isFalse();
        one.receive(new Message.PrepareChildren(B.node(), List.of(CoordinatorHarness.spec(0))));
        waitAWhile(one);
        assertThat(one.isQuorumHeld()).isTrue();
        assertThat(one.take(Effect.PrepareChild.class)).hasSize(1);
        assertThat(one.sent(B, Message.ChildrenPrepared.class)).isEmpty();
    }

    @Test
    void memberWithoutQuorumEventuallyRejectsAChild() {
        CoordinatorHarness one = CoordinatorHarness.under(new MajorityQuorum(3, true));
        one.receive(new Message.PrepareChildren(B.node(), List.of(CoordinatorHarness.spec(0))));
        waitAWhile(one);
        assertThat(one.sent(B, Message.ChildrenPrepared.class)).singleElement()
            .satisfies((answer) -> assertThat(answer.failures()).containsValue("the member has no quorum"));
    }

    private static void waitAWhile(CoordinatorHarness one) {
        for (int quarters = 0; quarters < 24; quarters++) {
            one.tickAfter(Duration.ofMillis(250));
            one.deliverOwn();
        }
    }

    @Test
    void drainWaitsOnlyOnceForAMemberThatStartsNothing() {
        CoordinatorHarness one = CoordinatorHarness.withB(new ColdSwap(1));
        one.nodes(A);
        CoordinatorHarness.running(one, CHILDREN);
        one.receive(new CoordinatorInput.Drain(false));
        one.join(B);
        for (int tenths = 0; tenths < 50; tenths++) {
            while (!one.endStopped().isEmpty()) {
                one.completeMapCalls();
            }
            one.tickAfter(Duration.ofMillis(100));
        }
        assertThat(one.localChildren()).isZero();
    }

}
