package io.processhub.internal.core.coordination;

import java.time.Duration;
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
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.redundancy.Replication;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.keys;
import static io.processhub.internal.core.coordination.CoordinatorHarness.ownedBy;
import static io.processhub.internal.core.coordination.CoordinatorHarness.spec;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the events that a member publishes. */
@Tag("events")
class EventsTest {

    @Test
    void forwardedStartsArePublishedWithTheirOwner() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        List<ChildSpec> ofB = ownedBy(B, 100, A, B);
        one.receive(new Message.StartChildren("node-z", 5, ofB, 0, false, false, 0, 0));
        assertThat(one.published(ProcessHubEvent.StartsForwarded.class))
            .containsExactly(new ProcessHubEvent.StartsForwarded(B.node(), keys(ofB)));
    }

    @Test
    void joinsAndDeparturesArePublished() {
        CoordinatorHarness one = CoordinatorHarness.alone();
        one.takeAll();
        one.join(B);
        assertThat(one.published(ProcessHubEvent.MemberJoined.class)).extracting((event) -> event.member().id())
            .containsExactly(B.id());
        one.nodes(A);
        assertThat(one.published(ProcessHubEvent.MemberLeft.class)).extracting((event) -> event.member().id())
            .containsExactly(B.id());
    }

    @Test
    void takeoverIsPublishedEvenIfTheClaimWasReleasedFirst() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1);
        one.nodes(A);
        one.receiveRecord(freed(one.inMap(spec(0))));
        one.completeMapCalls();
        assertThat(one.take(Effect.PublishEvent.class)).extracting(Effect.PublishEvent::event)
            .containsOnlyOnce(new ProcessHubEvent.ChildTakenOver(spec(0).key(), 11), new ProcessHubEvent.ChildMoved(
                    spec(0).key(), B.id(), A.id(), 11, ProcessHubEvent.MoveReason.TAKEOVER, false, Role.ACTIVE));
        one.tickAfter(Duration.ofSeconds(1));
        assertThat(one.take(Effect.LogInfo.class)).extracting(Effect.LogInfo::what)
            .containsExactly("Children moved from b#boot (lost) to a#boot: 1 [child-0]");
    }

    @Test
    void moveOfAReleasedChildIsPublishedWhenAnotherMemberClaimsIt() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1);
        Member heir = CoordinatorHarness.member("c");
        ChildRecord free = freed(one.inMap(spec(0)));
        one.receiveRecord(free);
        assertThat(one.published(ProcessHubEvent.ChildMoved.class)).isEmpty();
        one.receiveRecord(Objects.requireNonNull(
                new RegistryCommand.Take(free.key(), free.epoch(), Set.of(), heir.id(), Role.ACTIVE, 1, 0, null)
                    .apply(free)));
        assertThat(one.published(ProcessHubEvent.ChildMoved.class)).singleElement()
            .extracting(ProcessHubEvent.ChildMoved::from, ProcessHubEvent.ChildMoved::to)
            .containsExactly(B.id(), heir.id());
    }

    @Test
    void promotionIsPublishedAsTakeoverEvenIfTheActiveClaimWasReleasedFirst() {
        CoordinatorHarness one = CoordinatorHarness.withB(
                new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        ChildRecord row = new ChildRecord(spec(0), 10, 1,
                List.of(new Claim(A.id(), 9, Role.PASSIVE, Claim.State.RUNNING, 1, null),
                        new Claim(B.id(), 10, Role.ACTIVE, Claim.State.RUNNING, 1, null)),
                7, 0);
        one.receiveRecord(row);
        one.nodes(A);
        one.receiveRecord(freed(row));
        one.completeMapCalls();
        assertThat(one.claimInMap(spec(0)).role()).isEqualTo(Role.ACTIVE);
        assertThat(one.published(ProcessHubEvent.ChildMoved.class)).containsExactly(new ProcessHubEvent.ChildMoved(
                row.key(), B.id(), A.id(), 11, ProcessHubEvent.MoveReason.TAKEOVER, true, Role.ACTIVE));
    }

    @Test
    void newStartAfterAReleasedClaimIsNotPublishedAsAMove() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1);
        one.receiveRecord(freed(one.inMap(spec(0))));
        one.receiveRecord(new ChildRecord(spec(0), 12, 9,
                List.of(new Claim(A.id(), 12, Role.ACTIVE, Claim.State.RUNNING, 1, null)), 8, 0));
        one.completeMapCalls();
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
        assertThat(one.published(ProcessHubEvent.ChildMoved.class)).isEmpty();
    }

    private static ChildRecord freed(ChildRecord row) {
        return Objects.requireNonNull(new RegistryCommand.Transfer(row.key(), B.id(), row.epoch(), null, 0).apply(row));
    }

    @Test
    void eventsPrecedeTheActionsThatTheyAnnounce() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 100);
        List<ChildKey> share = keys(ownedBy(B, 100, A, B));
        one.join(B);
        assertThat(kinds(one.takeAll())).containsSubsequence(ProcessHubEvent.MemberJoined.class,
                ProcessHubEvent.RedistributionStarted.class, Effect.StopChild.class);
        one.receive(share.stream()
            .map((key) -> new CoordinatorInput.ChildExited(key, 10, 1, new ExitReason.Stopped()))
            .toArray(CoordinatorInput[]::new));
        assertThat(one.takeAll()).first().isEqualTo(new Effect.PublishEvent(new ProcessHubEvent.ClaimsChanging(share)));
        CoordinatorHarness survivor = CoordinatorHarness.withB();
        survivor.runsOn(B, 1);
        survivor.nodes(A);
        assertThat(kinds(survivor.takeAll())).containsSubsequence(ProcessHubEvent.MemberLeft.class,
                ProcessHubEvent.RedistributionStarted.class, ProcessHubEvent.ClaimsChanging.class,
                Effect.CallMap.class);
    }

    private static List<Class<?>> kinds(List<Effect> effects) {
        return effects.stream()
            .<Class<?>>map((effect) -> (effect instanceof Effect.PublishEvent tell) ? tell.event().getClass()
                    : effect.getClass())
            .toList();
    }

    @Test
    void migratedChildrenArePublishedInBatches() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.alone(), 100);
        List<ChildKey> share = keys(ownedBy(B, 100, A, B));
        one.join(B);
        assertThat(one.published(ProcessHubEvent.ChildrenMigrated.class)).as("none has moved yet").isEmpty();
        one.moveAll(B);
        List<ProcessHubEvent.ChildrenMigrated> events = one.published(ProcessHubEvent.ChildrenMigrated.class);
        assertThat(events).hasSizeLessThan(share.size() / 4)
            .allSatisfy((event) -> assertThat(event.target()).isEqualTo(B.id()));
        assertThat(events).flatExtracting(ProcessHubEvent.ChildrenMigrated::keys)
            .containsExactlyInAnyOrderElementsOf(share);
    }

    @Test
    void resolvedDuplicateIsPublishedWithTheSurvivingClaim() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(), 1);
        Claim kept = new Claim(B.id(), 11, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        one.receiveRecord(new ChildRecord(spec(0), 11, 2, List.of(kept), 7, 0));
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
        assertThat(one.published(ProcessHubEvent.DuplicateResolved.class))
            .containsExactly(new ProcessHubEvent.DuplicateResolved(spec(0).key(), 10, kept));
    }

}
