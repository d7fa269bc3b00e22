package io.processhub.internal.core.takeover;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.redundancy.Replication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.ownedBy;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the relocation of children that fail on their owner. */
@Tag("supervision")
@Tag("handover")
@Tag("replicas")
class FailedChildRelocatorTest {

    private static final RestartPolicy RELOCATE = CoordinatorHarness.TWO_RESTARTS
        .withEscalation(RestartPolicy.Escalation.RELOCATE);

    private static final ChildSpec OURS = ownedBy(A, 100, A, B).getFirst();

    private static final ChildSpec THEIRS = ownedBy(B, 100, A, B).getFirst();

    private static ChildRecord given(ChildSpec spec, Member... holders) {
        List<Claim> claims = List.of(holders)
            .stream()
            .map((holder) -> new Claim(holder.id(), 10, (holder == holders[0]) ? Role.ACTIVE : Role.PASSIVE,
                    Claim.State.RUNNING, 1, null))
            .toList();
        return new ChildRecord(spec, 10, 2, claims, 7, 0);
    }

    /** Fail the child until it exceeds its restart limit. */
    private static void failTooOften(CoordinatorHarness one, ChildSpec spec) {
        one.receive(new CoordinatorInput.ChildUp(spec.key(), 10, 1));
        for (int incarnation = 1; incarnation <= 3; incarnation++) {
            one.fails(spec, 10, incarnation);
            one.completeMapCalls();
            one.tickAfter(Duration.ofMillis(200));
            one.completeMapCalls();
        }
    }

    @Test
    void migratedChildThatFailsToStartIsRelocatedToTheNextOwner() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receiveRecord(given(OURS, A));
        one.fails(OURS, 10, 1);
        assertThat(one.sent(B, Message.PinChild.class)).containsExactly(new Message.PinChild(OURS.key(), null));
        one.completeMapCalls();
        assertThat(one.claimInMap(OURS)).isEqualTo(new Claim(B.id(), 11, Role.ACTIVE, Claim.State.RUNNING, 1, null));
        assertThat(one.localChildren()).isZero();
    }

    /**
     * For example, the previous member ran an older version that lacked the child's type.
     */
    @Test
    void childParkedElsewhereIsStartedWhenItMigratesHere() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        Claim parked = given(OURS, A).claims()
            .getFirst()
            .with(Claim.State.FAILED, 1, Claim.Problem.of("child type: work"));
        one.receiveRecord(new ChildRecord(OURS, 10, 2, List.of(parked), 7, 0));
        assertThat(one.take(Effect.StartChild.class)).extracting(Effect.StartChild::spec).containsExactly(OURS);
        one.receive(new CoordinatorInput.ChildUp(OURS.key(), 10, 1));
        one.completeMapCalls();
        assertThat(one.claimInMap(OURS).state()).isEqualTo(Claim.State.RUNNING);
    }

    @Test
    void pinnedChildIsRestartedLocally() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new Message.PinChild(THEIRS.key(), null));
        one.receiveRecord(given(THEIRS, A));
        one.take(Effect.StartChild.class);
        for (int incarnation = 1; incarnation <= 2; incarnation++) {
            one.fails(THEIRS, 10, incarnation);
            one.tickAfter(Duration.ZERO);
            one.completeMapCalls();
            one.tickAfter(Duration.ofMillis(200));
            assertThat(one.take(Effect.StartChild.class)).hasSize(1);
            one.completeMapCalls();
        }
        assertThat(one.claimInMap(THEIRS).member()).isEqualTo(A.id());
    }

    @Test
    void takenOverChildIsRestartedLocally() {
        Member c = CoordinatorHarness.member("c");
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.receive(new CoordinatorInput.NodesChanged(A.node(), List.of(A.node(), B.node(), c.node())));
        one.receive(new Message.Hello(c, true, false, false, false, MemberProfile.NONE, false));
        ChildSpec spec = ownedBy(A, 100, A, c).stream()
            .filter(ownedBy(B, 100, A, B, c)::contains)
            .findFirst()
            .orElseThrow();
        one.receiveRecord(given(spec, B));
        one.receive(new CoordinatorInput.NodesChanged(A.node(), List.of(A.node(), c.node())));
        one.completeMapCalls();
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
        one.fails(spec, 11, 1);
        one.completeMapCalls();
        assertThat(one.claimInMap(spec))
            .isEqualTo(new Claim(A.id(), 11, Role.ACTIVE, Claim.State.RESTARTING, 1, Claim.Problem.of("boom")));
    }

    @Test
    void childThatExceedsItsRestartLimitIsRelocatedIfItsPolicyAllows() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        ChildSpec spec = OURS.restart(RELOCATE);
        one.receiveRecord(given(spec, A));
        failTooOften(one, spec);
        assertThat(one.claimInMap(spec).member()).isEqualTo(B.id());
        assertThat(one.claimInMap(spec).state()).isEqualTo(Claim.State.RUNNING);
        assertThat(one.published(ProcessHubEvent.ChildParked.class)).isEmpty();
    }

    @Test
    void childIsParkedIfItIsPinnedOrThereIsNoOtherMember() {
        CoordinatorHarness guest = CoordinatorHarness.withB();
        ChildSpec theirs = THEIRS.restart(RELOCATE);
        guest.receive(new Message.PinChild(theirs.key(), null));
        guest.receiveRecord(given(theirs, A));
        failTooOften(guest, theirs);
        assertThat(guest.claimInMap(theirs).state()).isEqualTo(Claim.State.FAILED);
        assertThat(guest.published(ProcessHubEvent.ChildParked.class)).hasSize(1);
        CoordinatorHarness alone = CoordinatorHarness.alone();
        ChildSpec ours = OURS.restart(RELOCATE);
        alone.receiveRecord(given(ours, A));
        failTooOften(alone, ours);
        assertThat(alone.claimInMap(ours).state()).isEqualTo(Claim.State.FAILED);
        assertThat(alone.published(ProcessHubEvent.ChildParked.class)).hasSize(1);
    }

    @Test
    void standbyIsPromotedWhenTheActiveReplicaExceedsItsRestartLimit() {
        CoordinatorHarness one = CoordinatorHarness.withB(
                new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        ChildSpec spec = OURS.restart(RELOCATE);
        one.receiveRecord(given(spec, A, B));
        failTooOften(one, spec);
        assertThat(one.inMap(spec).active())
            .hasValueSatisfying((claim) -> assertThat(claim.member()).isEqualTo(B.id()));
        assertThat(one.inMap(spec).claimOf(A.id())).isNotNull()
            .satisfies((claim) -> assertThat(claim.role()).isEqualTo(Role.PASSIVE));
    }

    /**
     * The child also exceeds its restart limit on b, which passes the active role back to
     * a.
     */
    @Test
    void childIsParkedWhenItAlsoFailsOnTheStandbyAndReturns() {
        CoordinatorHarness one = CoordinatorHarness.withB(
                new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        ChildSpec spec = OURS.restart(RELOCATE);
        one.receiveRecord(given(spec, A, B));
        failTooOften(one, spec);
        one.completeMapCalls();
        long standby = Objects.requireNonNull(one.inMap(spec).claimOf(A.id())).epoch();
        one.receive(new CoordinatorInput.ChildUp(spec.key(), standby, 1));
        one.receive(new CoordinatorInput.Received(new Message.PinChild(spec.key(), B.id())));
        one.receiveRecord(new ChildRecord(spec, standby + 2, 2,
                List.of(new Claim(A.id(), standby + 1, Role.ACTIVE, Claim.State.RUNNING, 1, null),
                        new Claim(B.id(), standby + 2, Role.PASSIVE, Claim.State.RUNNING, 1, null)),
                7, 0));
        for (int incarnation = 1; incarnation <= 3; incarnation++) {
            one.fails(spec, (incarnation == 1) ? standby : standby + 1, incarnation);
            one.completeMapCalls();
            one.tickAfter(Duration.ofMillis(200));
            one.completeMapCalls();
        }
        assertThat(one.inMap(spec).active()).hasValueSatisfying((claim) -> {
            assertThat(claim.member()).isEqualTo(A.id());
            assertThat(claim.state()).isEqualTo(Claim.State.FAILED);
        });
        assertThat(one.published(ProcessHubEvent.ChildParked.class)).hasSize(1);
    }

}
