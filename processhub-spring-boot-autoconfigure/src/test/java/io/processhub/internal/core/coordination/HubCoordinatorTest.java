package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.Role;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.keys;
import static io.processhub.internal.core.coordination.CoordinatorHarness.ownedBy;
import static io.processhub.internal.core.coordination.CoordinatorHarness.spec;
import static io.processhub.internal.core.coordination.CoordinatorHarness.specs;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests a single coordinator. The simulation covers the interaction of several. */
@Tag("supervision")
@Tag("handover")
@Tag("quorum")
@Tag("events")
class HubCoordinatorTest {

    private static final ChildSpec CHILD = spec(0);

    @Test
    void childrenOfADeadMemberAreClaimedInOneCallBeforeTheyStart() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1000);
        assertThat(one.take(Effect.CallMap.class)).as("b is alive").isEmpty();
        one.nodes(A);
        List<Effect.CallMap> calls = one.take(Effect.CallMap.class);
        assertThat(calls).hasSize(1);
        assertThat(calls.getFirst().commands()).hasSize(1000)
            .allSatisfy((command) -> assertThat(command).isEqualTo(
                    new RegistryCommand.Take(command.key(), 10, Set.of(B.id()), A.id(), Role.ACTIVE, 1, 11, null)));
        assertThat(one.take(Effect.StartChild.class)).as("nothing starts before the map responds").isEmpty();
    }

    @Test
    void takenOverChildrenStartUnderTheNewClaimAndPublishEvents() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1000);
        one.nodes(A);
        one.completeMapCalls();
        List<Effect.StartChild> starts = one.take(Effect.StartChild.class);
        assertThat(starts).hasSize(1000).allSatisfy((start) -> {
            assertThat(start.claim().member()).isEqualTo(A.id());
            assertThat(start.claim().epoch()).isEqualTo(11);
        });
        assertThat(one.published(ProcessHubEvent.ChildTakenOver.class)).hasSize(1000);
        assertThat(one.take(Effect.CallMap.class)).isEmpty();
        one.tickAfter(Duration.ofSeconds(1));
        assertThat(one.take(Effect.LogInfo.class)).singleElement()
            .satisfies((note) -> assertThat(note.what())
                .startsWith("Children moved from b#boot (lost) to a#boot: 1000 [child-")
                .endsWith("] and more"));
    }

    @Test
    void clusterSizeResetHasNoEffectWithoutAQuorumStrategy() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new CoordinatorInput.ResetClusterSize(1));
        assertThat(one.takeAll()).isEmpty();
    }

    @Test
    void takeoverIsPublishedOnceEvenIfTheMapResponseIsLost() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1);
        one.nodes(A);
        Effect.CallMap call = one.take(Effect.CallMap.class).getFirst();
        one.receiveRecord(Objects.requireNonNull(call.commands().getFirst().apply(one.inMap(CHILD))));
        one.receive(new CoordinatorInput.MapFailed(call.call(), "it took too long"));
        assertThat(one.published(ProcessHubEvent.ChildTakenOver.class))
            .containsExactly(new ProcessHubEvent.ChildTakenOver(CHILD.key(), 11));
    }

    @Test
    void aTakeoverThatAnotherMemberHasWonStartsNothing() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1);
        one.nodes(A);
        Effect.CallMap call = one.take(Effect.CallMap.class).getFirst();
        Member winner = CoordinatorHarness.member("c");
        ChildRecord row = new RegistryCommand.Take(CHILD.key(), 10, Set.of(B.id()), winner.id(), Role.ACTIVE, 1, 0,
                null)
            .apply(one.inMap(CHILD));
        List<ChildRecord> rows = (row == null) ? List.of() : List.of(row);
        one.receive(new CoordinatorInput.MapResponse(call.call(), new ArrayList<>(rows)));
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
        assertThat(one.localChildren()).isZero();
    }

    @Test
    void startDoesNotTimeOutIfTheReleaseOfTheStoppedChildWasMissed() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        ChildSpec child = ownedBy(A, 20, A, B).getFirst();
        long stoppedAt = one.now().toEpochMilli();
        ChildRecord stopping = new ChildRecord(child, 10, 2, List.of(CoordinatorHarness.claim(B, 10, Role.ACTIVE)), 7,
                stoppedAt);
        one.receiveRecord(stopping);
        one.receive(new CoordinatorInput.Start(1, List.of(child), List.of(), true, Duration.ofSeconds(10), false, false,
                false));
        one.deliverOwn();
        assertThat(one.completeMapCalls()).isEmpty();

        one.tickAfter(HubSettings.RETRY_DELAY);
        assertThat(one.sent(B, Message.Records.class)).as("b may have missed the stop")
            .contains(new Message.Records(List.of(stopping)));
        assertThat(one.completeMapCalls()).hasSize(1);
        one.tickAfter(HubSettings.RETRY_DELAY);
        assertThat(one.completeMapCalls()).as("the interval has doubled").isEmpty();

        // Member b releases its claim, but its broadcast does not arrive.
        one.inMap(new ChildRecord(child, 10, 3, List.of(), 7, stoppedAt));
        one.tickAfter(HubSettings.RETRY_DELAY);
        one.completeMapCalls();
        one.completeMapCalls();
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
    }

    @Test
    void failedMapCallIsRetriedAfterTheRetryDelay() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 10);
        one.nodes(A);
        Effect.CallMap call = one.take(Effect.CallMap.class).getFirst();
        one.receive(new CoordinatorInput.MapFailed(call.call(), "no answer"));
        one.tickAfter(HubSettings.RETRY_DELAY.minusNanos(1));
        assertThat(one.take(Effect.CallMap.class)).isEmpty();
        one.tickAfter(Duration.ofNanos(1));
        assertThat(one.take(Effect.CallMap.class)).singleElement()
            .satisfies((again) -> assertThat(again.commands()).isEqualTo(call.commands()));
    }

    @Test
    void joinMovesTheNewMembersShareAndNothingRunsTwice() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1000);
        List<ChildKey> share = keys(ownedBy(B, 1000, A, B));
        one.join(B);
        assertThat(one.take(Effect.CallMap.class)).as("no claim is transferred while its child runs").isEmpty();
        List<RegistryCommand> commands = one.moveAll(B);
        assertThat(commands).extracting(RegistryCommand::key).containsExactlyInAnyOrderElementsOf(share);
        assertThat(commands).allSatisfy((command) -> assertThat(command)
            .isEqualTo(new RegistryCommand.Transfer(command.key(), A.id(), 10, B.id(), 11)));
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
        assertThat(one.localChildren()).isEqualTo(1000 - share.size());
        assertThat(one.sent(B, Message.Records.class)).flatExtracting(Message.Records::records).hasSize(share.size());
        assertThat(share).allSatisfy((key) -> assertThat(one.view().get(key)).isNotNull()
            .satisfies((row) -> assertThat(row.claims()).extracting(Claim::member).containsExactly(B.id())));
    }

    @Test
    void aMoveWhoseTargetDiesWhileTheChildStopsLeavesItHere() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 100);
        one.join(B);
        one.nodes(A);
        one.takeAll()
            .stream()
            .filter(Effect.StopChild.class::isInstance)
            .map(Effect.StopChild.class::cast)
            .forEach((stop) -> one.receive(new CoordinatorInput.ChildExited(stop.key(), stop.epoch(),
                    stop.incarnation(), new ExitReason.Stopped())));
        assertThat(one.take(Effect.StartChild.class)).singleElement()
            .satisfies((start) -> assertThat(start.claim().incarnation()).isEqualTo(2));
        assertThat(one.localChildren()).isEqualTo(100);
    }

    @Test
    void failedChildIsRestartedWithIncreasingBackoff() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        one.fails(CHILD, 10, 1);
        assertThat(one.nextTick()).isBeforeOrEqualTo(one.now().plusMillis(100));
        one.completeMapCalls();
        assertThat(one.claimInMap(CHILD)).isEqualTo(claim(Claim.State.RESTARTING, 1));
        one.tickAfter(Duration.ofMillis(99));
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
        one.tickAfter(Duration.ofMillis(1));
        assertThat(one.take(Effect.StartChild.class)).extracting(Effect.StartChild::claim)
            .containsExactly(claim(Claim.State.RUNNING, 2));
        assertThat(one.published(ProcessHubEvent.ChildRestarted.class))
            .containsExactly(new ProcessHubEvent.ChildRestarted(CHILD.key(), 10, 2));
        one.completeMapCalls();
        one.fails(CHILD, 10, 2);
        one.tickAfter(Duration.ofMillis(199));
        assertThat(one.take(Effect.StartChild.class)).isEmpty();
        one.tickAfter(Duration.ofMillis(1));
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
    }

    @Test
    void aChildThatFailsTooOftenIsParkedWithItsError() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        for (int incarnation = 1; incarnation <= 3; incarnation++) {
            one.fails(CHILD, 10, incarnation);
            one.completeMapCalls();
            one.tickAfter(Duration.ofMillis(200));
            one.completeMapCalls();
        }
        String error = "parked after 2 restarts within 4 s: boom";
        assertThat(one.claimInMap(CHILD))
            .isEqualTo(new Claim(A.id(), 10, Role.ACTIVE, Claim.State.FAILED, 3, Claim.Problem.of(error)));
        assertThat(one.published(ProcessHubEvent.ChildParked.class))
            .containsExactly(new ProcessHubEvent.ChildParked(CHILD.key(), 10, error));
        one.takeAll();
        one.tickAfter(Duration.ofHours(1));
        assertThat(one.take(Effect.StartChild.class)).as("a parked child is not restarted").isEmpty();
        assertThat(one.view().find(CHILD.key())).as("a parked child stays in the view").isPresent();
    }

    @Test
    void requestedIncarnationStaysInTheMapUntilItRuns() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        for (int incarnation = 2; incarnation <= 4; incarnation++) {
            one.receive(new CoordinatorInput.Restart(CHILD.key(), A.id(), 10));
            one.completeMapCalls();
            assertThat(one.claimInMap(CHILD).incarnation()).isEqualTo(incarnation);
            assertThat(one.completeMapCalls()).as("the request is not reverted").isEmpty();
            one.endStopped();
            assertThat(one.take(Effect.StartChild.class)).extracting((start) -> start.claim().incarnation())
                .containsExactly(incarnation);
        }
    }

    @Test
    void lateNotificationsFromAnOldIncarnationAreIgnored() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 1);
        one.fails(CHILD, 10, 1);
        one.completeMapCalls();
        one.tickAfter(Duration.ofMillis(100));
        one.completeMapCalls();
        one.takeAll();
        one.fails(CHILD, 10, 1);
        one.fails(CHILD, 9, 2);
        one.receive(new CoordinatorInput.ChildStuck(CHILD.key(), 10, 1, "stack"));
        assertThat(one.takeAll()).isEmpty();
    }

    @Test
    void aDrainEndsWhenEverythingIsHandedOver() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(), 500);
        one.receive(new CoordinatorInput.Drain(false));
        assertThat(one.sent(B, Message.Hello.class)).singleElement()
            .satisfies((hello) -> assertThat(hello.member().isUp()).isFalse());
        assertThat(one.take(Effect.Drained.class)).isEmpty();
        assertThat(one.endStopped()).hasSize(500);
        assertThat(one.take(Effect.Drained.class)).as("the claims are still held").isEmpty();
        assertThat(one.completeMapCalls()).hasSize(1);
        assertThat(one.take(Effect.Drained.class)).hasSize(1);
        assertThat(one.sent(B, Message.Goodbye.class)).containsExactly(new Message.Goodbye(A.id()));
        assertThat(one.view().list(B.id(), "", Integer.MAX_VALUE)).hasSize(one.view().size());
        assertThat(one.nextTick()).isEqualTo(Instant.MAX);
    }

    /**
     * That member would otherwise assign children to this one for as long as its node
     * stays.
     */
    @Test
    void goodbyeReachesAMemberWhoseNodeIsNotListedYet() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.receive(new CoordinatorInput.Received(
                new Message.Hello(B, false, false, false, false, MemberProfile.NONE, false)));
        assertThat(one.sent(B, Message.Hello.class)).singleElement().matches((hello) -> hello.member().isUp());

        one.receive(new CoordinatorInput.Drain(false));

        assertThat(one.sent(B, Message.Goodbye.class)).containsExactly(new Message.Goodbye(A.id()));
    }

    @Test
    void drainCompletesDespiteAStuckChildButTheMemberLeavesOnlyAfterItExits() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(), 1);
        one.receive(new CoordinatorInput.Drain(false));
        Effect.StopChild stop = one.take(Effect.StopChild.class).getFirst();
        assertThat(one.take(Effect.Drained.class)).as("the child may still exit in time").isEmpty();
        one.receive(new CoordinatorInput.ChildStuck(stop.key(), stop.epoch(), stop.incarnation(), "its stack"));
        one.completeMapCalls();
        assertThat(one.take(Effect.Drained.class)).hasSize(1);
        assertThat(one.claimInMap(CHILD).state()).isEqualTo(Claim.State.STUCK);
        one.tickAfter(Duration.ofHours(1));
        assertThat(one.sent(B, Message.Goodbye.class)).as("others would take the child").isEmpty();
        one.receive(new CoordinatorInput.ChildExited(stop.key(), stop.epoch(), stop.incarnation(),
                new ExitReason.Stopped()));
        one.completeMapCalls();
        assertThat(one.claimInMap(CHILD).member()).isEqualTo(B.id());
        assertThat(one.sent(B, Message.Goodbye.class)).containsExactly(new Message.Goodbye(A.id()));
        assertThat(one.take(Effect.Drained.class)).as("the drain is reported only once").isEmpty();
        assertThat(one.nextTick()).isEqualTo(Instant.MAX);
    }

    @Test
    void aDrainOfTheLastMemberFreesTheClaims() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 10);
        one.receive(new CoordinatorInput.Drain(false));
        one.endStopped();
        assertThat(one.completeMapCalls().getFirst().commands()).hasSize(10)
            .contains(new RegistryCommand.Transfer(CHILD.key(), A.id(), 10, null, 0));
        assertThat(one.take(Effect.Drained.class)).hasSize(1);
    }

    @Test
    void aMemberThatFellOutOfTheClusterStopsItsChildrenAndDoesNothingMore() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 10);
        one.receive(new CoordinatorInput.Lost("merged away"));
        assertThat(one.take(Effect.StopChild.class)).extracting(Effect.StopChild::key)
            .containsExactlyInAnyOrderElementsOf(keys(specs(10)));
        assertThat(one.takeAll()).as("no handovers and no messages").containsExactly(new Effect.Drained());
        assertThat(one.nextTick()).isEqualTo(Instant.MAX);
        one.receive(new CoordinatorInput.ChildExited(CHILD.key(), 10, 1, new ExitReason.Stopped()));
        one.tickAfter(Duration.ofHours(1));
        assertThat(one.takeAll()).isEmpty();
        assertThat(one.localChildren()).isEqualTo(9);
    }

    @Test
    void recordLostByTheMapIsRestoredFromTheView() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 3);
        one.receive(new CoordinatorInput.Scanned(List.of(), keys(specs(3)), List.of()));
        assertThat(one.take(Effect.CallMap.class)).singleElement()
            .satisfies((call) -> assertThat(call.commands()).hasSize(3)
                .allSatisfy((command) -> assertThat(command).isInstanceOf(RegistryCommand.Restore.class)));
    }

    @Test
    void registryEventsArePublishedOnlyIfThereIsAListener() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.runsOn(A, 3);
        one.receive(tombstones(one, 3));
        List<ProcessHubEvent> told = one.published(ProcessHubEvent.class);
        assertThat(told).hasAtLeastOneElementOfType(ProcessHubEvent.RegistryInserted.class)
            .hasAtLeastOneElementOfType(ProcessHubEvent.RegistryRemoved.class);
        CoordinatorHarness unheard = CoordinatorHarness.withoutListeners();
        unheard.runsOn(A, 3);
        unheard.receive(tombstones(unheard, 3));
        assertThat(unheard.published(ProcessHubEvent.class)).doesNotHaveAnyElementsOfTypes(
                ProcessHubEvent.RegistryInserted.class, ProcessHubEvent.RegistryRemoved.class);
        assertThat(unheard.view().size()).isZero();
    }

    private static Message tombstones(CoordinatorHarness one, int children) {
        long now = one.now().toEpochMilli();
        return new Message.Records(
                specs(children).stream().map((spec) -> new ChildRecord(spec, 10, 2, List.of(), 7, now)).toList());
    }

    private static Claim claim(Claim.State state, int incarnation) {
        String error = "boom";
        return new Claim(A.id(), 10, Role.ACTIVE, state, incarnation, Claim.Problem.of(error));
    }

}
