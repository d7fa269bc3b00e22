package io.processhub.internal.core.start;

import java.time.Duration;
import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.Role;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.claim;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests the active or standby replica on member a, while b holds the other replica. */
@Tag("replicas")
@Tag("handover")
class StandbyTest {

    private static final ChildSpec SPEC = CoordinatorHarness.spec(0);

    private static final int CHILDREN = 20;

    private final CoordinatorHarness one = CoordinatorHarness
        .withB(new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Replication.Signal.NONE));

    @Test
    void standbyIsPromotedInOneStepWithoutRestartWhenTheActiveReplicaIsLost() {
        standBy();
        this.one.nodes(A);
        assertThat(this.one.completeMapCalls()).flatExtracting(Effect.CallMap::commands)
            .containsExactly(new RegistryCommand.Promote(SPEC.key(), 11, Set.of(B.id()), A.id(), 12, null));
        assertThat(this.one.inMap(SPEC).claims()).containsExactly(claim(A, 12, Role.ACTIVE));
        assertThat(this.one.take(Effect.ChangeClaim.class))
            .containsExactly(new Effect.ChangeClaim(SPEC.key(), 11, 1, claim(A, 12, Role.ACTIVE)));
        assertThat(this.one.takeAll())
            .noneMatch((effect) -> effect instanceof Effect.StartChild || effect instanceof Effect.StopChild);
    }

    @Test
    void standbyThatMissedAStopIsReplacedInsteadOfPromoted() {
        standBy();
        this.one.receiveRecord(new ChildRecord(SPEC, 20, 9, List.of(claim(A, 20, Role.ACTIVE)), 8, 0));
        assertThat(this.one.take(Effect.ChangeClaim.class)).isEmpty();
        assertThat(this.one.endStopped()).hasSize(1);
        assertThat(this.one.take(Effect.StartChild.class)).extracting(Effect.StartChild::startId).containsExactly(8L);
    }

    @Test
    void standbyStaysPassiveWhileTheActiveReplicaRuns() {
        standBy();
        this.one.tickAfter(Duration.ofMinutes(1));
        assertThat(this.one.take(Effect.CallMap.class)).isEmpty();
    }

    @Test
    void exitOfAPromotedReplicaIsHandledAlthoughItsEpochHasChanged() {
        standBy();
        this.one.receive(new CoordinatorInput.ChildUp(SPEC.key(), 11, 1));
        this.one.nodes(A);
        this.one.completeMapCalls();
        this.one.fails(SPEC, 11, 1);
        this.one.tickAfter(Duration.ofSeconds(1));
        assertThat(this.one.take(Effect.StartChild.class)).extracting(Effect.StartChild::claim)
            .containsExactly(claim(A, 12, Role.ACTIVE).with(Claim.State.RUNNING, 2, Claim.Problem.of("boom")));
    }

    @Test
    void promotedReplicaIsStoppedByItsOriginalEpoch() {
        standBy();
        this.one.nodes(A);
        this.one.completeMapCalls();
        this.one
            .receive(new CoordinatorInput.Stop(1, List.of(SPEC.key()), Duration.ofSeconds(10), Ending.BY_APPLICATION));
        this.one.completeMapCalls();
        assertThat(this.one.endStopped()).containsExactly(new Effect.StopChild(SPEC.key(), 11, 1, true));
        this.one.completeMapCalls();
        assertThat(this.one.inMap(SPEC).isSettled()).isTrue();
    }

    @Test
    void drainStopsTheActiveReplicaBeforePromotingTheStandby() {
        this.one.receiveRecord(row(claim(A, 11, Role.ACTIVE), claim(B, 10, Role.PASSIVE)));
        this.one.takeAll();
        this.one.receive(new CoordinatorInput.Drain(false));
        assertThat(this.one.take(Effect.CallMap.class)).isEmpty();
        assertThat(this.one.endStopped()).hasSize(1);
        assertThat(this.one.completeMapCalls()).flatExtracting(Effect.CallMap::commands)
            .containsExactly(new RegistryCommand.Promote(SPEC.key(), 11, Set.of(A.id()), B.id(), 12, null));
        assertThat(this.one.inMap(SPEC).claims()).containsExactly(claim(B, 12, Role.ACTIVE));
    }

    /**
     * The handover goes to the standby, even though a third member has no replica yet.
     */
    @Test
    void standbyReceivesTheStateWhenTheActiveMemberDrains() {
        CoordinatorHarness leaving = CoordinatorHarness
            .withB(new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Replication.Signal.NONE), new HotSwap(true));
        Member c = CoordinatorHarness.member("c");
        leaving.nodes(A, B, c);
        leaving.receive(new Message.Hello(c, true, false, false, false, MemberProfile.NONE, false));
        leaving.receiveRecord(row(claim(A, 11, Role.ACTIVE), claim(B, 10, Role.PASSIVE)));
        leaving.receive(new CoordinatorInput.ChildUp(SPEC.key(), 11, 1));
        leaving.receive(new CoordinatorInput.Drain(false));
        assertThat(leaving.sent(c, Message.PrepareChildren.class)).isEmpty();
        assertThat(leaving.take(Effect.FreezeChild.class)).hasSize(1);
        leaving.receive(new CoordinatorInput.ChildExited(SPEC.key(), 11, 1, new ExitReason.Stopped()));
        leaving.completeMapCalls();
        assertThat(leaving.inMap(SPEC).claims()).containsExactly(claim(B, 12, Role.ACTIVE));
    }

    @Test
    void replicaThatHasLostTheRoleIsReplacedByAStandby() {
        this.one.receiveRecord(row(claim(A, 10, Role.ACTIVE), claim(B, 11, Role.PASSIVE)));
        this.one.takeAll();
        ChildRecord next = new RegistryCommand.Promote(SPEC.key(), 11, Set.of(), B.id(), 0, null)
            .apply(this.one.inMap(SPEC));
        this.one.receiveRecord(requireNonNull(next));
        assertThat(this.one.take(Effect.StartChild.class)).isEmpty();
        assertThat(this.one.endStopped()).containsExactly(new Effect.StopChild(SPEC.key(), 10, 1, false));
        assertThat(this.one.take(Effect.ChangeClaim.class)).isEmpty();
        assertThat(this.one.take(Effect.StartChild.class)).extracting(Effect.StartChild::claim)
            .containsExactly(claim(A, 10, Role.PASSIVE).with(Claim.State.RUNNING, 2, null));
    }

    /**
     * Two active replicas occur when a rolling deployment changes the replication model.
     */
    @Test
    void onlyTheFirstOwnerStaysActiveAfterSwitchingToActivePassive() {
        List<ChildSpec> own = changeAfter(this.one, Role.ACTIVE);
        assertThat(own).isNotEmpty().hasSizeLessThan(CHILDREN);
        assertThat(CoordinatorHarness.specs(CHILDREN))
            .allSatisfy((spec) -> assertThat(this.one.inMap(spec).claimOf(A.id()))
                .isEqualTo(claim(A, 10, own.contains(spec) ? Role.ACTIVE : Role.PASSIVE)));
        assertThat(this.one.take(Effect.StopChild.class)).hasSize(CHILDREN - own.size())
            .noneMatch((stop) -> own.stream().anyMatch((spec) -> spec.key().equals(stop.key())));
    }

    @Test
    void standbyBecomesActiveAfterSwitchingToActiveActive() {
        CoordinatorHarness busy = CoordinatorHarness
            .withB(new Replication(new Factor(2), Model.ACTIVE_ACTIVE, Replication.Signal.NONE));
        changeAfter(busy, Role.PASSIVE);
        assertThat(CoordinatorHarness.specs(CHILDREN))
            .allSatisfy((spec) -> assertThat(busy.inMap(spec).claimOf(A.id())).isEqualTo(claim(A, 10, Role.ACTIVE)));
    }

    /**
     * Give member a replicas with the given role, then change the membership. Return the
     * children whose first owner is a.
     */
    private static List<ChildSpec> changeAfter(CoordinatorHarness one, Role role) {
        CoordinatorHarness.specs(CHILDREN)
            .forEach((spec) -> one.receiveRecord(
                    new ChildRecord(spec, 11, 1, List.of(claim(A, 10, role), claim(B, 11, Role.ACTIVE)), 7, 0)));
        one.takeAll();
        Member heavier = B.withWeight(2);
        one.receive(new Message.Hello(heavier, true, false, false, false, MemberProfile.NONE, false));
        one.completeMapCalls();
        return CoordinatorHarness.ownedBy(A, CHILDREN, A, heavier);
    }

    /** Make b the active replica and a the standby. */
    private void standBy() {
        this.one.receiveRecord(row(claim(B, 10, Role.ACTIVE), claim(A, 11, Role.PASSIVE)));
        assertThat(this.one.take(Effect.StartChild.class)).hasSize(1);
        this.one.takeAll();
    }

    private static ChildRecord row(Claim... claims) {
        return new ChildRecord(SPEC, 11, 1, List.of(claims), 7, 0);
    }

}
