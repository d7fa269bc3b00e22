package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Role;
import io.processhub.StartResult;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.Message;
import io.processhub.redundancy.Replication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.keys;
import static io.processhub.internal.core.coordination.CoordinatorHarness.ownedBy;
import static io.processhub.internal.core.coordination.CoordinatorHarness.spec;
import static io.processhub.internal.core.coordination.CoordinatorHarness.specs;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a coordinator handles start and stop requests from the application and from
 * other members.
 */
@Tag("supervision")
class HubCoordinatorCallsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final ChildSpec CHILD = spec(0);

    private static final Claim FIRST = new Claim(B.id(), 10, Role.ACTIVE, Claim.State.RUNNING, 1, null);

    private static final Claim SECOND = new Claim(A.id(), 11, Role.PASSIVE, Claim.State.RUNNING, 1, null);

    @Test
    void aStartGoesToEachOwnerInOneMessage() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new CoordinatorInput.Start(1, specs(1000), List.of(), true, TIMEOUT, false, false, false));
        assertThat(one.sent(B, Message.StartChildren.class)).containsExactly(
                new Message.StartChildren(A.node(), 1, ownedBy(B, 1000, A, B), 0, false, false, 0, TIMEOUT.toMillis()));
        assertThat(one.sent(A, Message.StartChildren.class)).containsExactly(
                new Message.StartChildren(A.node(), 1, ownedBy(A, 1000, A, B), 0, false, false, 0, TIMEOUT.toMillis()));
        assertThat(one.take(Effect.CallMap.class)).as("only an owner claims").isEmpty();
    }

    @Test
    void startCompletesInRequestOrderOnceAllOwnersHaveResponded() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new CoordinatorInput.Start(1, specs(100), List.of(), true, TIMEOUT, false, false, false));
        one.deliverOwn();
        one.completeMapCalls();
        one.deliverOwn();
        assertThat(one.take(Effect.CompleteStart.class)).as("b has not responded").isEmpty();
        Claim claim = new Claim(B.id(), 20, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        List<ChildKey> ofB = keys(ownedBy(B, 100, A, B));
        one.receive(new Message.StartResponse(1, ofB.stream().collect(Collectors.toMap((k) -> k, (k) -> claim)),
                List.of()));
        StartResult result = one.take(Effect.CompleteStart.class).getFirst().result();
        assertThat(result.errors()).isEmpty();
        assertThat(result.started().keySet()).containsExactlyElementsOf(keys(specs(100)));
        assertThat(result.members()).containsExactly(A.id(), B.id());
        assertThat(one.view().size()).as("the view contains every child in the result").isEqualTo(100);
    }

    @Test
    void startForAnotherOwnerIsForwardedInOneMessage() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        List<ChildSpec> ofB = ownedBy(B, 1000, A, B);
        one.receive(new Message.StartChildren("node-z", 5, ofB, 0, true, true, 0, 60_000));
        assertThat(one.sent(B, Message.StartChildren.class))
            .containsExactly(new Message.StartChildren("node-z", 5, ofB, 1, true, true, 0, 60_000));
        assertThat(one.take(Effect.CallMap.class)).isEmpty();
    }

    @Test
    void startTakesOverAChildWhoseFirstOwnerDiedRightAfterCreatingIt() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        ChildSpec child = ownedBy(A, 10, A, B).getFirst();
        one.inMap(new ChildRecord(child, 10, 2, List.of(), 5, 0));
        one.receive(new Message.StartChildren(B.node(), 5, List.of(child), 0, false, false, 0, 0));
        one.completeMapCalls();
        one.completeMapCalls();
        assertThat(one.sent(B, Message.StartResponse.class)).singleElement().satisfies((answer) -> {
            assertThat(answer.errors()).isEmpty();
            assertThat(answer.started()).containsExactly(Map.entry(child.key(), one.claimInMap(child)));
        });
    }

    @Test
    void resentStartIsNotForwardedToTheMemberThatHasLeft() {
        CoordinatorHarness caller = CoordinatorHarness.withB();
        caller.receive(
                new CoordinatorInput.Start(1, ownedBy(B, 10, A, B), List.of(), false, TIMEOUT, false, false, false));
        caller.nodes(A);
        CoordinatorHarness unaware = CoordinatorHarness.withB();
        unaware.receive(caller.sent(A, Message.StartChildren.class).getFirst());
        assertThat(unaware.sent(B, Message.StartChildren.class)).isEmpty();
        assertThat(unaware.take(Effect.CallMap.class)).hasSize(1);
    }

    @Test
    void startIsHandledLocallyAfterTooManyForwards() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        List<ChildSpec> ofB = ownedBy(B, 10, A, B);
        one.receive(new Message.StartChildren("node-z", 5, ofB, 3, false, false, 0, 0));
        assertThat(one.sent(B, Message.StartChildren.class)).isEmpty();
        assertThat(one.take(Effect.CallMap.class)).hasSize(1);
    }

    @Test
    void thousandStartsNeedOneMapCallAndOneResponse() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.takeAll();
        one.receive(new CoordinatorInput.Start(1, specs(1000), List.of(), true, TIMEOUT, false, false, false));
        one.deliverOwn();
        assertThat(one.completeMapCalls()).hasSize(1);
        List<Effect.StartChild> starts = one.take(Effect.StartChild.class);
        assertThat(starts).hasSize(1000);
        assertThat(one.sent(A, Message.StartResponse.class)).hasSize(1);
        one.deliverOwn();
        assertThat(one.take(Effect.CompleteStart.class)).hasSize(1);
        one.receive(starts.stream()
            .map((start) -> new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(), 1))
            .toArray(CoordinatorInput[]::new));
        one.tickAfter(Duration.ofSeconds(2));
        assertThat(one.take(Effect.CallMap.class)).as("no further map calls").isEmpty();
    }

    @Test
    void manyStartsGoInBatches() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.receive(new CoordinatorInput.Start(1, specs(12_000), List.of(), true, TIMEOUT, false, false, false));
        one.deliverOwn();
        int calls = 0;
        int commands = 0;
        while (commands < 12_000) {
            List<Effect.CallMap> made = one.completeMapCalls();
            assertThat(made).isNotEmpty();
            calls += made.size();
            commands += made.stream().mapToInt((call) -> call.commands().size()).sum();
            one.receive(new CoordinatorInput.Tick());
        }
        assertThat(calls).isEqualTo(3);
        assertThat(one.localChildren()).isEqualTo(12_000);
    }

    @Test
    void startTimeoutReportsAnErrorPerChildThatNamesTheMember() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        List<ChildSpec> ofB = ownedBy(B, 20, A, B);
        one.receive(new CoordinatorInput.Start(1, ofB, List.of(), true, TIMEOUT, false, false, false));
        one.tickAfter(TIMEOUT);
        assertThat(one.take(Effect.CompleteStart.class)).singleElement()
            .satisfies((complete) -> assertThat(complete.result().errors()).containsExactlyElementsOf(keys(ofB).stream()
                .<ChildError>map((key) -> new ChildError.TimedOut(key, B.id().value()))
                .toList()));
    }

    private static CoordinatorHarness withTwoReplicas() {
        CoordinatorHarness one = CoordinatorHarness.withB(
                new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        one.receive(new CoordinatorInput.Start(1, List.of(CHILD), List.of(), true, TIMEOUT, false, false, false));
        one.receive(new Message.StartResponse(1, Map.of(CHILD.key(), FIRST), List.of()));
        assertThat(one.take(Effect.CompleteStart.class)).as("the second replica is pending").isEmpty();
        return one;
    }

    /**
     * Return the claim as a start result reports it, before bean creation has completed.
     */
    private static Claim asReported(Claim claim) {
        return claim.with(Claim.State.STARTING, claim.incarnation(), claim.problem());
    }

    private static ChildRecord row(long removedAt, Claim... claims) {
        return new ChildRecord(CHILD, claims[claims.length - 1].epoch(), 2, List.of(claims), 1, removedAt);
    }

    @Test
    void startResultListsAllReplicas() {
        CoordinatorHarness one = withTwoReplicas();
        one.receive(new Message.Records(List.of(row(0, FIRST, SECOND))));
        assertThat(one.take(Effect.CompleteStart.class)).extracting(Effect.CompleteStart::result)
            .containsExactly(new StartResult(Map.of(CHILD.key(), List.of(asReported(FIRST), asReported(SECOND))),
                    List.of(), false));
    }

    @Test
    void missingReplicaTimesOutWithAnErrorThatNamesItsMember() {
        CoordinatorHarness one = withTwoReplicas();
        one.tickAfter(TIMEOUT);
        ChildError late = new ChildError.TimedOut(CHILD.key(), A.id().value());
        assertThat(one.take(Effect.CompleteStart.class)).extracting(Effect.CompleteStart::result)
            .containsExactly(new StartResult(Map.of(CHILD.key(), List.of(asReported(FIRST))), List.of(late), false));
    }

    @Test
    void startDoesNotWaitForReplicasOfAStoppedChild() {
        CoordinatorHarness one = withTwoReplicas();
        one.receive(new Message.Records(List.of(row(5, FIRST))));
        assertThat(one.take(Effect.CompleteStart.class)).extracting(Effect.CompleteStart::result)
            .containsExactly(new StartResult(Map.of(CHILD.key(), List.of(asReported(FIRST))), List.of(), false));
    }

    @Test
    void startReadsReplicasFromTheMapWhenTheUpdateWasLost() {
        CoordinatorHarness one = withTwoReplicas();
        one.inMap(row(0, FIRST, SECOND));
        one.tickAfter(TIMEOUT.dividedBy(2));
        one.completeMapCalls();
        assertThat(one.take(Effect.CompleteStart.class)).singleElement()
            .satisfies((complete) -> assertThat(complete.result().started().get(CHILD.key()))
                .containsExactly(asReported(FIRST), asReported(SECOND)));
    }

    @Test
    void existingChildFailsTheWholeStart() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        one.receive(new CoordinatorInput.Start(1, specs(3), List.of(), true, TIMEOUT, false, false, false));
        one.completeMapCalls();
        assertThat(one.take(Effect.CompleteStart.class)).singleElement()
            .satisfies((complete) -> assertThat(complete.result().errors())
                .containsExactly(new ChildError.AlreadyExists(CHILD.key(), one.inMap(CHILD).claims())));
        assertThat(one.sent(A, Message.StartChildren.class)).isEmpty();
    }

    @Test
    void startFollowsAStopThatTheViewLacks() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1);
        one.inMap(new ChildRecord(CHILD, 10, 3, List.of(), 7, one.now().toEpochMilli()));
        one.receive(new CoordinatorInput.Start(1, specs(1), List.of(), true, TIMEOUT, false, false, false));
        one.completeMapCalls();
        assertThat(one.take(Effect.CompleteStart.class)).isEmpty();
        assertThat(List.of(A, B)).flatMap((member) -> one.sent(member, Message.StartChildren.class)).hasSize(1);
    }

    @Test
    void viewRejectsAStartIfTheMapDoesNotRespond() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        one.receive(new CoordinatorInput.Start(1, specs(1), List.of(), true, TIMEOUT, false, false, false));
        one.tickAfter(TIMEOUT.dividedBy(2));
        assertThat(one.take(Effect.CompleteStart.class)).flatMap((complete) -> complete.result().errors())
            .singleElement()
            .isInstanceOf(ChildError.AlreadyExists.class);
        one.completeMapCalls();
        assertThat(one.take(Effect.CompleteStart.class)).isEmpty();
    }

    @Test
    void moveFollowsAStartThatTheViewLacks() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.inMap(row(0, new Claim(B.id(), 10, Role.ACTIVE, Claim.State.RUNNING, 1, null)));
        one.receive(new CoordinatorInput.Move(1, CHILD.key(), A.id()));
        one.completeMapCalls();
        assertThat(one.sent(B, Message.MoveChild.class))
            .containsExactly(new Message.MoveChild(CHILD.key(), 10, A.id()));
    }

    @Test
    void stopCompletesWhenTheChildHasExited() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 2);
        one.receive(new CoordinatorInput.Stop(1, List.of(CHILD.key(), ChildKey.of("nobody")), TIMEOUT,
                Ending.BY_APPLICATION));
        one.completeMapCalls();
        assertThat(one.take(Effect.CompleteStop.class)).as("it still runs").isEmpty();
        assertThat(one.endStopped()).extracting(Effect.StopChild::key).containsExactly(CHILD.key());
        one.completeMapCalls();
        assertThat(one.take(Effect.CompleteStop.class)).singleElement().satisfies((complete) -> {
            assertThat(complete.result().stopped()).isEqualTo(Map.of(CHILD.key(), List.of(A.id())));
            assertThat(complete.result().errors()).containsExactly(new ChildError.NotFound(ChildKey.of("nobody")));
        });
        assertThat(one.inMap(CHILD).isSettled()).isTrue();
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
    }

    @Test
    void stopWaitsForTheGracePeriodThenTimesOutNamingTheHolder() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        Claim claim = new Claim(A.id(), 10, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        one.receiveRecord(new ChildRecord(CHILD.shutdown(Duration.ofMinutes(1)), 10, 1, List.of(claim), 7, 0));
        one.receive(new CoordinatorInput.Stop(1, List.of(CHILD.key()), TIMEOUT, Ending.BY_APPLICATION));
        one.completeMapCalls();
        one.tickAfter(Duration.ofMinutes(1));
        assertThat(one.take(Effect.CompleteStop.class)).isEmpty();
        one.tickAfter(TIMEOUT);
        assertThat(one.take(Effect.CompleteStop.class)).singleElement()
            .satisfies((complete) -> assertThat(complete.result().errors())
                .containsExactly(new ChildError.TimedOut(CHILD.key(), A.id().value())));
    }

    @Test
    void aStopWinsOverARestartThatIsDue() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        one.fails(CHILD, 10, 1);
        one.completeMapCalls();
        one.receive(new CoordinatorInput.Stop(1, List.of(CHILD.key()), TIMEOUT, Ending.BY_APPLICATION));
        one.completeMapCalls();
        one.completeMapCalls();
        one.tickAfter(Duration.ofSeconds(1));
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
        assertThat(one.take(Effect.CompleteStop.class)).hasSize(1);
    }

}
