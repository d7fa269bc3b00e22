package io.processhub.internal.coordination;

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
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.Message;
import io.processhub.redundancy.Replication;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.coordination.OneMember.A;
import static io.processhub.internal.coordination.OneMember.B;
import static io.processhub.internal.coordination.OneMember.ownedBy;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the relocation of children that fail on their owner. */
class FailedChildRelocatorTest {

    private static final RestartPolicy RELOCATE = OneMember.TWO_RESTARTS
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
    private static void failTooOften(OneMember one, ChildSpec spec) {
        one.hear(new CoordinatorInput.ChildUp(spec.key(), 10, 1));
        for (int incarnation = 1; incarnation <= 3; incarnation++) {
            one.fails(spec, 10, incarnation);
            one.answerMap();
            one.tickAfter(Duration.ofMillis(200));
            one.answerMap();
        }
    }

    private static List<ProcessHubEvent> parked(OneMember one) {
        return one.take(Effect.Tell.class)
            .stream()
            .map(Effect.Tell::event)
            .filter(ProcessHubEvent.ChildParked.class::isInstance)
            .toList();
    }

    @Test
    void migratedChildThatFailsToStartIsRelocatedToTheNextOwner() {
        OneMember one = OneMember.withB();
        one.learns(given(OURS, A));
        one.fails(OURS, 10, 1);
        assertThat(one.sent(B, Message.MoveChild.class)).containsExactly(new Message.MoveChild(OURS.key(), 10, B.id()));
        one.answerMap();
        assertThat(one.claimInMap(OURS)).isEqualTo(new Claim(B.id(), 11, Role.ACTIVE, Claim.State.RUNNING, 1, null));
        assertThat(one.localChildren()).isZero();
    }

    /**
     * For example, the previous member ran an older version that lacked the child's type.
     */
    @Test
    void childParkedElsewhereIsStartedWhenItMigratesHere() {
        OneMember one = OneMember.withB();
        Claim parked = given(OURS, A).claims().getFirst().with(Claim.State.FAILED, 1, "child type: work");
        one.learns(new ChildRecord(OURS, 10, 2, List.of(parked), 7, 0));
        assertThat(one.take(Effect.StartChild.class)).extracting(Effect.StartChild::spec).containsExactly(OURS);
        one.hear(new CoordinatorInput.ChildUp(OURS.key(), 10, 1));
        one.answerMap();
        assertThat(one.claimInMap(OURS).state()).isEqualTo(Claim.State.RUNNING);
    }

    @Test
    void pinnedChildIsRestartedLocally() {
        OneMember one = OneMember.withB();
        one.hear(new Message.MoveChild(THEIRS.key(), 9, A.id()));
        one.learns(given(THEIRS, A));
        one.take(Effect.StartChild.class);
        for (int incarnation = 1; incarnation <= 2; incarnation++) {
            one.fails(THEIRS, 10, incarnation);
            one.tickAfter(Duration.ZERO);
            one.answerMap();
            one.tickAfter(Duration.ofMillis(200));
            assertThat(one.take(Effect.StartChild.class)).hasSize(1);
            one.answerMap();
        }
        assertThat(one.claimInMap(THEIRS).member()).isEqualTo(A.id());
    }

    @Test
    void takenOverChildIsRestartedLocally() {
        Member c = OneMember.member("c");
        OneMember one = OneMember.withB();
        one.hear(new CoordinatorInput.NodesChanged(A.node(), List.of(A.node(), B.node(), c.node())));
        one.hear(new Message.Hello(c, true, false, false, false));
        ChildSpec spec = ownedBy(A, 100, A, c).stream()
            .filter(ownedBy(B, 100, A, B, c)::contains)
            .findFirst()
            .orElseThrow();
        one.learns(given(spec, B));
        one.hear(new CoordinatorInput.NodesChanged(A.node(), List.of(A.node(), c.node())));
        one.answerMap();
        assertThat(one.take(Effect.StartChild.class)).hasSize(1);
        one.fails(spec, 11, 1);
        one.answerMap();
        assertThat(one.claimInMap(spec))
            .isEqualTo(new Claim(A.id(), 11, Role.ACTIVE, Claim.State.RESTARTING, 1, "boom"));
    }

    @Test
    void childThatExceedsItsRestartLimitIsRelocatedIfItsPolicyAllows() {
        OneMember one = OneMember.withB();
        ChildSpec spec = OURS.restart(RELOCATE);
        one.learns(given(spec, A));
        failTooOften(one, spec);
        assertThat(one.claimInMap(spec).member()).isEqualTo(B.id());
        assertThat(one.claimInMap(spec).state()).isEqualTo(Claim.State.RUNNING);
        assertThat(parked(one)).isEmpty();
    }

    @Test
    void childIsParkedIfItIsPinnedOrThereIsNoOtherMember() {
        OneMember guest = OneMember.withB();
        ChildSpec theirs = THEIRS.restart(RELOCATE);
        guest.hear(new Message.MoveChild(theirs.key(), 9, A.id()));
        guest.learns(given(theirs, A));
        failTooOften(guest, theirs);
        assertThat(guest.claimInMap(theirs).state()).isEqualTo(Claim.State.FAILED);
        assertThat(parked(guest)).hasSize(1);
        OneMember alone = OneMember.alone();
        ChildSpec ours = OURS.restart(RELOCATE);
        alone.learns(given(ours, A));
        failTooOften(alone, ours);
        assertThat(alone.claimInMap(ours).state()).isEqualTo(Claim.State.FAILED);
        assertThat(parked(alone)).hasSize(1);
    }

    @Test
    void standbyIsPromotedWhenTheActiveReplicaExceedsItsRestartLimit() {
        OneMember one = OneMember.withB(
                new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        ChildSpec spec = OURS.restart(RELOCATE);
        one.learns(given(spec, A, B));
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
        OneMember one = OneMember.withB(
                new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        ChildSpec spec = OURS.restart(RELOCATE);
        one.learns(given(spec, A, B));
        failTooOften(one, spec);
        one.answerMap();
        long standby = Objects.requireNonNull(one.inMap(spec).claimOf(A.id())).epoch();
        one.hear(new CoordinatorInput.ChildUp(spec.key(), standby, 1));
        one.learns(new ChildRecord(spec, standby + 2, 2,
                List.of(new Claim(A.id(), standby + 1, Role.ACTIVE, Claim.State.RUNNING, 1, null),
                        new Claim(B.id(), standby + 2, Role.PASSIVE, Claim.State.RUNNING, 1, null)),
                7, 0));
        for (int incarnation = 1; incarnation <= 3; incarnation++) {
            one.fails(spec, (incarnation == 1) ? standby : standby + 1, incarnation);
            one.answerMap();
            one.tickAfter(Duration.ofMillis(200));
            one.answerMap();
        }
        assertThat(one.inMap(spec).active()).hasValueSatisfying((claim) -> {
            assertThat(claim.member()).isEqualTo(A.id());
            assertThat(claim.state()).isEqualTo(Claim.State.FAILED);
        });
        assertThat(parked(one)).hasSize(1);
    }

}
