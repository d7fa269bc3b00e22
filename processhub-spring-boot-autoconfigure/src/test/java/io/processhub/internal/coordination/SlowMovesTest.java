package io.processhub.internal.coordination;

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
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.Message;
import io.processhub.migration.ColdSwap;
import io.processhub.migration.HotSwap;
import io.processhub.partition.MajorityQuorum;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.coordination.OneMember.A;
import static io.processhub.internal.coordination.OneMember.B;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests that children whose migration is slow or fails do not hold up the others. */
class SlowMovesTest {

    private static final int CHILDREN = 100;

    private static void stuck(OneMember one, Effect.StopChild stop) {
        one.hear(new CoordinatorInput.ChildStuck(stop.key(), stop.epoch(), stop.incarnation(), "its stack"));
    }

    /** Create member a with running children, then let b join. */
    private static OneMember joined(MigrationStrategy migration) {
        OneMember one = OneMember.withB(migration);
        one.nodes(A);
        OneMember.running(one, CHILDREN);
        one.join(B);
        return one;
    }

    /** Return the children that b was asked to prepare since the last call. */
    private static List<ChildKey> asked(OneMember one) {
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
        OneMember one = OneMember.running(OneMember.alone(), CHILDREN);
        one.join(B);
        assertThat(one.take(Effect.StopChild.class)).singleElement().satisfies((stop) -> stuck(one, stop));
        one.answerMap();
        assertThat(one.moveAll(B)).hasSize(OneMember.ownedBy(B, CHILDREN, A, B).size() - 1);
    }

    @Test
    void childStuckSinceAnEarlierMoveDoesNotBlockOtherMoves() {
        OneMember one = OneMember.running(OneMember.alone(), CHILDREN);
        one.join(B);
        assertThat(one.take(Effect.StopChild.class)).singleElement().satisfies((stop) -> stuck(one, stop));
        one.nodes(A);
        one.endStopped();
        one.take(Effect.StartChild.class)
            .forEach((start) -> one.hear(new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(), 1)));
        one.answerMap();
        Member again = new Member(new MemberId("b#later"), "node-later", B.name());
        one.join(again);
        one.tickAfter(Duration.ofMillis(500));
        assertThat(one.moveAll(again)).hasSize(OneMember.ownedBy(B, CHILDREN, A, B).size() - 1);
    }

    @Test
    void slowlyStoppingChildDoesNotBlockOtherMoves() {
        OneMember one = OneMember.running(OneMember.alone(), CHILDREN);
        one.join(B);
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
        one.tickAfter(Duration.ofMillis(400));
        assertThat(one.take(Effect.StopChild.class)).isEmpty();
        one.tickAfter(Duration.ofMillis(100));
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
    }

    @Test
    void moveIsForcedWithAWarningAfterTheMaximumDeferTime() {
        OneMember one = OneMember.running(
                OneMember.withB(new HotSwap(Duration.ofSeconds(5), true, Duration.ofSeconds(10), Duration.ZERO, 8)), 1);
        ChildKey key = OneMember.spec(0).key();
        one.hear(new CoordinatorInput.Move(1, key, B.id()));
        one.hear(new Message.ChildrenPrepared(B.id(), List.of(key), Map.of()));
        Effect.FreezeChild freeze = one.take(Effect.FreezeChild.class).getFirst();
        assertThat(freeze.forced()).isFalse();
        one.hear(new CoordinatorInput.MoveRefused(key, freeze.epoch(), freeze.incarnation(), true, "it is busy"));
        assertThat(one.take(Effect.Warning.class)).isEmpty();
        one.tickAfter(Duration.ofSeconds(10));
        one.hear(new Message.ChildrenPrepared(B.id(), List.of(key), Map.of()));
        assertThat(one.take(Effect.Warning.class)).singleElement()
            .satisfies((warning) -> assertThat(warning.what()).contains(key.value(), "max-defer-time"));
        assertThat(one.take(Effect.FreezeChild.class)).singleElement()
            .satisfies((again) -> assertThat(again.forced()).isTrue());
    }

    @Test
    void failedMoveRequestTimesOutAndTheChildStays() {
        OneMember one = OneMember.running(OneMember.withB(new HotSwap(true)), 1);
        ChildKey key = OneMember.spec(0).key();
        one.hear(new CoordinatorInput.Move(1, key, B.id()));
        one.hear(new Message.ChildrenPrepared(B.id(), List.of(key), Map.of()));
        Effect.FreezeChild freeze = one.take(Effect.FreezeChild.class).getFirst();
        one.hear(new CoordinatorInput.MoveRefused(key, freeze.epoch(), freeze.incarnation(), false,
                "its state is broken"));
        one.tickAfter(Duration.ofSeconds(29));
        assertThat(one.take(Effect.CompleteMove.class)).isEmpty();
        one.tickAfter(Duration.ofSeconds(1));
        assertThat(one.take(Effect.CompleteMove.class)).singleElement()
            .satisfies((answer) -> assertThat(answer.failure()).contains("the child has not moved to " + B.id()));
        assertThat(one.claimInMap(OneMember.spec(0)).member()).isEqualTo(A.id());
    }

    @Test
    void batchSizeGrowsEvenIfBeanPreparationTimesOut() {
        OneMember one = joined(new HotSwap(true));
        assertThat(asked(one)).hasSize(1);
        one.tickAfter(Duration.ofSeconds(10));
        assertThat(asked(one)).hasSize(3);
    }

    @Test
    void batchSizeGrowsEvenIfChildrenDeferTheirMoves() {
        OneMember one = joined(new HotSwap(true));
        one.hear(new Message.ChildrenPrepared(B.id(), asked(one), Map.of()));
        assertThat(one.take(Effect.FreezeChild.class)).singleElement()
            .satisfies((freeze) -> one.hear(new CoordinatorInput.MoveRefused(freeze.key(), freeze.epoch(),
                    freeze.incarnation(), true, "it is not ready to move")));
        assertThat(asked(one)).hasSize(3);
    }

    /**
     * The order must be deterministic, or a simulation seed would behave differently in
     * each JVM.
     */
    @Test
    void preparationFailuresKeepTheirOrder() {
        Map<ChildKey, String> failures = new LinkedHashMap<>();
        OneMember.specs(CHILDREN).forEach((spec) -> failures.put(spec.key(), "no such class"));
        assertThat(new Message.ChildrenPrepared(B.id(), List.of(), failures).failures())
            .containsExactlyEntriesOf(failures);
    }

    @Test
    void batchSizeGrowsEvenIfNewInstancesDoNotStartInTime() {
        OneMember one = joined(new HotSwap(false));
        one.hear(new Message.ChildrenPrepared(B.id(), asked(one), Map.of()));
        assertThat(one.answerMap()).hasSize(1);
        assertThat(asked(one)).isEmpty();
        one.tickAfter(Duration.ofSeconds(5));
        assertThat(one.endStopped()).hasSize(1);
        assertThat(asked(one)).hasSize(3);
    }

    @Test
    void arrivalBeforeTheMapResponseIsNotAwaitedAgain() {
        OneMember one = joined(new ColdSwap());
        List<ChildKey> first = one.endStopped().stream().map(Effect.StopChild::key).toList();
        one.hear(new Message.Arrived(B.id(), first));
        one.answerMap();
        assertThat(one.take(Effect.StopChild.class)).hasSize(3);
    }

    @Test
    void overlapBeforeTheMapResponseCountsAsAMoveAndNotAsADuplicate() {
        OneMember one = joined(new HotSwap(false));
        List<ChildKey> first = asked(one);
        one.hear(new Message.ChildrenPrepared(B.id(), first, Map.of()));
        one.hear(new Message.Arrived(B.id(), first));
        assertThat(one.take(Effect.StopChild.class)).extracting(Effect.StopChild::key).isEqualTo(first);
        one.tickAfter(Duration.ofSeconds(6));
        one.answerMap();
        assertThat(one.take(Effect.OfferState.class)).isEmpty();
        assertThat(one.take(Effect.Tell.class)).extracting(Effect.Tell::event)
            .doesNotHaveAnyElementsOfTypes(ProcessHubEvent.DuplicateResolved.class);
    }

    @Test
    void handoverCompletedBeforeTheMapResponseIsNotAwaitedAgain() {
        OneMember one = joined(new HotSwap(true));
        List<ChildKey> first = asked(one);
        one.hear(new Message.ChildrenPrepared(B.id(), first, Map.of()));
        Effect.FreezeChild freeze = one.take(Effect.FreezeChild.class).getFirst();
        one.hear(new CoordinatorInput.ChildExited(freeze.key(), freeze.epoch(), freeze.incarnation(),
                new ExitReason.Stopped()));
        one.hear(new Message.Arrived(B.id(), first));
        assertThat(one.answerMap()).hasSize(1);
        assertThat(asked(one)).hasSize(3);
    }

    @Test
    void drainDoesNotWaitForChildrenThatArrivedBeforeTheMapResponse() {
        OneMember one = OneMember.withB(new ColdSwap());
        one.nodes(A);
        OneMember.running(one, 600);
        one.join(B);
        one.hear(new CoordinatorInput.Drain());
        List<ChildKey> first = one.endStopped().stream().map(Effect.StopChild::key).toList();
        one.hear(new Message.Arrived(B.id(), first));
        one.answerMap();
        assertThat(one.take(Effect.StopChild.class)).hasSameSizeAs(first).isNotEmpty();
    }

    @Test
    void aReplicaOnAThirdMemberDoesNotEndTheWaitForTheTarget() {
        OneMember one = joined(new ColdSwap(1));
        List<ChildKey> first = one.endStopped().stream().map(Effect.StopChild::key).toList();
        one.hear(new Message.Arrived(OneMember.member("c").id(), first));
        one.answerMap();
        assertThat(one.take(Effect.StopChild.class)).isEmpty();
        one.hear(new Message.Arrived(B.id(), first));
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
    }

    @Test
    void drainDoesNotMistakeASlowMapForAnUnresponsiveTarget() {
        OneMember one = OneMember.withB(new HotSwap(false));
        one.nodes(A);
        OneMember.running(one, 600);
        one.join(B);
        one.hear(new CoordinatorInput.Drain());
        List<ChildKey> first = asked(one);
        one.hear(new Message.ChildrenPrepared(B.id(), first, Map.of()));
        one.hear(new Message.Arrived(B.id(), first));
        one.tickAfter(Duration.ofSeconds(6));
        assertThat(one.take(Effect.StopChild.class)).extracting(Effect.StopChild::key)
            .containsExactlyInAnyOrderElementsOf(first);
        assertThat(asked(one)).isNotEmpty();
    }

    @Test
    void joiningMemberPreparesAChildAsSoonAsItHasQuorum() {
        OneMember one = OneMember.under(new MajorityQuorum(1, true));
        assertThat(one.isQuorumHeld()).isFalse();
        one.hear(new Message.PrepareChildren(B.node(), List.of(OneMember.spec(0))));
        waitAWhile(one);
        assertThat(one.isQuorumHeld()).isTrue();
        assertThat(one.take(Effect.PrepareChild.class)).hasSize(1);
        assertThat(one.sent(B, Message.ChildrenPrepared.class)).isEmpty();
    }

    @Test
    void memberWithoutQuorumEventuallyRejectsAChild() {
        OneMember one = OneMember.under(new MajorityQuorum(3, true));
        one.hear(new Message.PrepareChildren(B.node(), List.of(OneMember.spec(0))));
        waitAWhile(one);
        assertThat(one.sent(B, Message.ChildrenPrepared.class)).singleElement()
            .satisfies((answer) -> assertThat(answer.failures()).containsValue("the member has no quorum"));
    }

    private static void waitAWhile(OneMember one) {
        for (int quarters = 0; quarters < 24; quarters++) {
            one.tickAfter(Duration.ofMillis(250));
            one.deliverOwn();
        }
    }

    @Test
    void drainWaitsOnlyOnceForAMemberThatStartsNothing() {
        OneMember one = OneMember.withB(new ColdSwap(1));
        one.nodes(A);
        OneMember.running(one, CHILDREN);
        one.hear(new CoordinatorInput.Drain());
        one.join(B);
        for (int tenths = 0; tenths < 50; tenths++) {
            while (!one.endStopped().isEmpty()) {
                one.answerMap();
            }
            one.tickAfter(Duration.ofMillis(100));
        }
        assertThat(one.localChildren()).isZero();
    }

}
