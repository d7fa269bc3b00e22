package io.processhub.internal.core.registry;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.ProcessHubEvent.ChildMoved;
import io.processhub.ProcessHubEvent.MoveReason;
import io.processhub.Role;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.membership.MembershipView;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.spec;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests how moves and their reasons are derived from two versions of a record. */
@Tag("cluster")
@Tag("handover")
@Tag("events")
class RowChangeTest {

    private static final Member C = CoordinatorHarness.member("c");

    private final MembershipView membership = new MembershipView(A);

    private static Claim active(Member member, long epoch) {
        return new Claim(member.id(), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null);
    }

    private static Claim passive(Member member, long epoch) {
        return active(member, epoch).with(Role.PASSIVE);
    }

    private static ChildRecord row(Claim... claims) {
        return new ChildRecord(spec(0), Arrays.stream(claims).mapToLong(Claim::epoch).max().orElse(1), 1,
                List.of(claims), 7, 0);
    }

    private void here(Member... members) {
        this.membership.nodes(
                new CoordinatorInput.NodesChanged(A.node(), Arrays.stream(members).map(Member::node).toList()),
                Instant.EPOCH);
        Arrays.stream(members).forEach((member) -> this.membership.introduce(member, Instant.EPOCH));
    }

    private List<ChildMoved> moves(ChildRecord before, ChildRecord after) {
        return new RecordChange(before, after, this.membership).moves();
    }

    private static ChildMoved moved(Member from, Member to, long epoch, MoveReason reason) {
        return new ChildMoved(spec(0).key(), from.id(), to.id(), epoch, reason, false, Role.ACTIVE);
    }

    @Test
    void claimTransferIsAPlannedMove() {
        here(A, B);
        assertThat(moves(row(active(A, 1)), row(active(B, 2)))).containsExactly(moved(A, B, 2, MoveReason.PLAN));
    }

    @Test
    void moveFromALeavingMemberIsADrainEvenAfterItsGoodbye() {
        here(A, B.withStatus(Member.Status.DRAINING));
        assertThat(moves(row(active(B, 1)), row(active(A, 2)))).containsExactly(moved(B, A, 2, MoveReason.DRAIN));
        this.membership.leave(B.id(), Instant.EPOCH);
        assertThat(moves(row(active(B, 1)), row(active(A, 2)))).containsExactly(moved(B, A, 2, MoveReason.DRAIN));
    }

    @Test
    void moveFromALostMemberIsATakeover() {
        here(A, B);
        here(A);
        assertThat(moves(row(active(B, 1)), row(active(A, 2)))).containsExactly(moved(B, A, 2, MoveReason.TAKEOVER));
    }

    @Test
    void promotionIsAMoveButANewStandbyIsNot() {
        here(A, B, C);
        ChildRecord promoted = row(active(B, 3));
        assertThat(moves(row(active(A, 1), passive(B, 2)), promoted)).singleElement().satisfies((move) -> {
            assertThat(move.from()).isEqualTo(A.id());
            assertThat(move.to()).isEqualTo(B.id());
            assertThat(move.promoted()).isTrue();
        });
        assertThat(moves(promoted, row(active(B, 3), passive(C, 4)))).isEmpty();
    }

    @Test
    void replicasMoveOneByOne() {
        here(A, B, C);
        assertThat(moves(row(active(A, 1), passive(B, 2)), row(active(A, 1), passive(C, 3))))
            .containsExactly(new ChildMoved(spec(0).key(), B.id(), C.id(), 3, MoveReason.PLAN, false, Role.PASSIVE));
        assertThat(moves(row(active(A, 1), active(B, 2)), row(active(B, 2), active(C, 3))))
            .containsExactly(moved(A, C, 3, MoveReason.PLAN));
    }

    @Test
    void changesWithoutATransferAreNotMoves() {
        here(A, B);
        ChildRecord first = row(active(A, 1));
        assertThat(moves(first, row(active(A, 2)))).as("renewed").isEmpty();
        assertThat(moves(first, row())).as("released").isEmpty();
        assertThat(moves(row(), first)).as("started").isEmpty();
        assertThat(moves(first, new ChildRecord(spec(0), 1, 2, List.of(), 7, 99))).as("stopped").isEmpty();
        assertThat(moves(first, new ChildRecord(spec(0), 2, 2, List.of(active(B, 2)), 8, 0))).as("started again")
            .isEmpty();
    }

    @Test
    void moveIsPublishedOnlyIfThereIsAListener() {
        CoordinatorHarness one = CoordinatorHarness.withB();
        one.runsOn(B, 1);
        one.takeAll();
        one.receiveRecord(row(active(A, 11)));
        assertThat(one.published(ChildMoved.class)).containsExactly(moved(B, A, 11, MoveReason.PLAN));
        CoordinatorHarness unheard = CoordinatorHarness.withoutListeners();
        unheard.runsOn(B, 1);
        unheard.takeAll();
        unheard.receiveRecord(row(active(A, 11)));
        assertThat(unheard.published(ChildMoved.class)).isEmpty();
    }

}
