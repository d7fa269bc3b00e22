package io.processhub.internal.coordination;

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
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.redundancy.Replication;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.coordination.OneMember.A;
import static io.processhub.internal.coordination.OneMember.B;
import static io.processhub.internal.coordination.OneMember.keys;
import static io.processhub.internal.coordination.OneMember.ownedBy;
import static io.processhub.internal.coordination.OneMember.spec;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the events that a member publishes. */
class EventsTest {

    private static <E extends ProcessHubEvent> List<E> told(OneMember one, Class<E> kind) {
        return one.take(Effect.Tell.class)
            .stream()
            .map(Effect.Tell::event)
            .filter(kind::isInstance)
            .map(kind::cast)
            .toList();
    }

    @Test
    void forwardedStartsArePublishedWithTheirOwner() {
        OneMember one = OneMember.withB();
        List<ChildSpec> ofB = ownedBy(B, 100, A, B);
        one.hear(new Message.StartChildren("node-z", 5, ofB, 0));
        assertThat(told(one, ProcessHubEvent.StartsForwarded.class))
            .containsExactly(new ProcessHubEvent.StartsForwarded(B.node(), keys(ofB)));
    }

    @Test
    void joinsAndDeparturesArePublished() {
        OneMember one = OneMember.alone();
        one.all();
        one.join(B);
        assertThat(told(one, ProcessHubEvent.MemberJoined.class)).extracting((event) -> event.member().id())
            .containsExactly(B.id());
        one.nodes(A);
        assertThat(told(one, ProcessHubEvent.MemberLeft.class)).extracting((event) -> event.member().id())
            .containsExactly(B.id());
    }

    @Test
    void takeoverIsPublishedEvenIfTheClaimWasReleasedFirst() {
        OneMember one = OneMember.withB();
        one.runsOn(B, 1);
        one.nodes(A);
        one.learns(freed(one.inMap(spec(0))));
        one.answerMap();
        assertThat(one.take(Effect.Tell.class)).extracting(Effect.Tell::event)
            .containsOnlyOnce(new ProcessHubEvent.ChildTakenOver(spec(0).key(), 11), new ProcessHubEvent.ChildMoved(
                    spec(0).key(), B.id(), A.id(), 11, ProcessHubEvent.MoveReason.TAKEOVER, false));
        one.tickAfter(Duration.ofSeconds(1));
        assertThat(one.take(Effect.Note.class)).extracting(Effect.Note::what)
            .containsExactly("Children moved from b#boot (lost) to a#boot: 1 [child-0]");
    }

    @Test
    void moveOfAReleasedChildIsPublishedWhenAnotherMemberClaimsIt() {
        OneMember one = OneMember.withB();
        one.runsOn(B, 1);
        Member heir = OneMember.member("c");
        ChildRecord free = freed(one.inMap(spec(0)));
        one.learns(free);
        assertThat(told(one, ProcessHubEvent.ChildMoved.class)).isEmpty();
        one.learns(Objects
            .requireNonNull(new RegistryCommand.Take(free.key(), free.epoch(), Set.of(), heir.id(), Role.ACTIVE, 1, 0)
                .apply(free)));
        assertThat(told(one, ProcessHubEvent.ChildMoved.class)).singleElement()
            .extracting(ProcessHubEvent.ChildMoved::from, ProcessHubEvent.ChildMoved::to)
            .containsExactly(B.id(), heir.id());
    }

    @Test
    void promotionIsPublishedAsTakeoverEvenIfTheActiveClaimWasReleasedFirst() {
        OneMember one = OneMember.withB(
                new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        ChildRecord row = new ChildRecord(spec(0), 10, 1,
                List.of(new Claim(A.id(), 9, Role.PASSIVE, Claim.State.RUNNING, 1, null),
                        new Claim(B.id(), 10, Role.ACTIVE, Claim.State.RUNNING, 1, null)),
                7, 0);
        one.learns(row);
        one.nodes(A);
        one.learns(freed(row));
        one.answerMap();
        assertThat(one.claimInMap(spec(0)).role()).isEqualTo(Role.ACTIVE);
        assertThat(told(one, ProcessHubEvent.ChildMoved.class)).containsExactly(new ProcessHubEvent.ChildMoved(
                row.key(), B.id(), A.id(), 11, ProcessHubEvent.MoveReason.TAKEOVER, true));
    }

    @Test
    void newStartAfterAReleasedClaimIsNotPublishedAsAMove() {
        OneMember one = OneMember.withB();
        one.runsOn(B, 1);
        one.learns(freed(one.inMap(spec(0))));
        one.learns(new ChildRecord(spec(0), 12, 9,
                List.of(new Claim(A.id(), 12, Role.ACTIVE, Claim.State.RUNNING, 1, null)), 8, 0));
        one.answerMap();
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
        assertThat(told(one, ProcessHubEvent.ChildMoved.class)).isEmpty();
    }

    private static ChildRecord freed(ChildRecord row) {
        return Objects.requireNonNull(new RegistryCommand.Transfer(row.key(), B.id(), row.epoch(), null, 0).apply(row));
    }

    @Test
    void eventsPrecedeTheActionsThatTheyAnnounce() {
        OneMember one = OneMember.running(OneMember.alone(), 100);
        List<ChildKey> share = keys(ownedBy(B, 100, A, B));
        one.join(B);
        assertThat(kinds(one.all())).containsSubsequence(ProcessHubEvent.MemberJoined.class,
                ProcessHubEvent.RedistributionStarted.class, Effect.StopChild.class);
        one.hear(share.stream()
            .map((key) -> new CoordinatorInput.ChildExited(key, 10, 1, new ExitReason.Stopped()))
            .toArray(CoordinatorInput[]::new));
        assertThat(one.all()).first().isEqualTo(new Effect.Tell(new ProcessHubEvent.ClaimsChanging(share)));
        OneMember survivor = OneMember.withB();
        survivor.runsOn(B, 1);
        survivor.nodes(A);
        assertThat(kinds(survivor.all())).containsSubsequence(ProcessHubEvent.MemberLeft.class,
                ProcessHubEvent.RedistributionStarted.class, ProcessHubEvent.ClaimsChanging.class,
                Effect.CallMap.class);
    }

    private static List<Class<?>> kinds(List<Effect> effects) {
        return effects.stream()
            .<Class<?>>map(
                    (effect) -> (effect instanceof Effect.Tell tell) ? tell.event().getClass() : effect.getClass())
            .toList();
    }

    @Test
    void migratedChildrenArePublishedInBatches() {
        OneMember one = OneMember.running(OneMember.alone(), 100);
        List<ChildKey> share = keys(ownedBy(B, 100, A, B));
        one.join(B);
        assertThat(told(one, ProcessHubEvent.ChildrenMigrated.class)).as("none has moved yet").isEmpty();
        one.moveAll(B);
        List<ProcessHubEvent.ChildrenMigrated> events = told(one, ProcessHubEvent.ChildrenMigrated.class);
        assertThat(events).hasSizeLessThan(share.size() / 4)
            .allSatisfy((event) -> assertThat(event.target()).isEqualTo(B.id()));
        assertThat(events).flatExtracting(ProcessHubEvent.ChildrenMigrated::keys)
            .containsExactlyInAnyOrderElementsOf(share);
    }

    @Test
    void resolvedDuplicateIsPublishedWithTheSurvivingClaim() {
        OneMember one = OneMember.running(OneMember.withB(), 1);
        Claim kept = new Claim(B.id(), 11, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        one.learns(new ChildRecord(spec(0), 11, 2, List.of(kept), 7, 0));
        assertThat(one.take(Effect.StopChild.class)).hasSize(1);
        assertThat(told(one, ProcessHubEvent.DuplicateResolved.class))
            .containsExactly(new ProcessHubEvent.DuplicateResolved(spec(0).key(), 10, kept));
    }

}
