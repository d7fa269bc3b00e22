package io.processhub.internal.core.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.Role;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.core.coordination.CoordinatorHarness.A;
import static io.processhub.internal.core.coordination.CoordinatorHarness.B;
import static io.processhub.internal.core.coordination.CoordinatorHarness.claim;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests manual moves of replicas. */
@Tag("replicas")
@Tag("handover")
class MovedReplicaTest {

    private static final Member C = CoordinatorHarness.member("c");

    /** A child whose owners are a and b. */
    private static final ChildSpec SPEC = CoordinatorHarness.specs(100)
        .stream()
        .filter(MovedReplicaTest::isOurs)
        .findFirst()
        .orElseThrow();

    private static boolean isOurs(ChildSpec spec) {
        Map<?, List<Member>> owners = new ConsistentHashing().owners(List.of(spec), List.of(A, B, C), 2);
        return List.of(A, B).equals(owners.get(spec.key()));
    }

    @Test
    void activeReplicaMovesToTheRequestedMember() {
        CoordinatorHarness one = CoordinatorHarness
            .withB(new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        one.nodes(A, B, C);
        one.receive(new Message.Hello(C, true, false, false, false, MemberProfile.NONE, false));
        one.receiveRecord(
                new ChildRecord(SPEC, 11, 1, List.of(claim(A, 10, Role.ACTIVE), claim(B, 11, Role.PASSIVE)), 7, 0));
        one.takeAll();
        one.receive(new CoordinatorInput.Move(1, SPEC.key(), C.id()));
        assertThat(one.endStopped()).hasSize(1);
        List<RegistryCommand> commands = new ArrayList<>();
        for (List<Effect.CallMap> calls = one.completeMapCalls(); !calls.isEmpty(); calls = one.completeMapCalls()) {
            calls.forEach((call) -> commands.addAll(call.commands()));
        }
        assertThat(one.inMap(SPEC).claimOf(C.id())).as("%s", commands).isNotNull();
        assertThat(one.take(Effect.CompleteMove.class)).containsExactly(new Effect.CompleteMove(1, null));
    }

    /**
     * The other replica is promoted while this one is being asked to hand over its state.
     */
    @Test
    void replicaThatHasLostTheRoleEndsAlthoughItRejectsTheMove() {
        CoordinatorHarness one = CoordinatorHarness
            .withB(new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Replication.Signal.NONE), new HotSwap(true));
        one.nodes(A, B, C);
        one.receive(new Message.Hello(C, true, false, false, false, MemberProfile.NONE, false));
        ChildRecord row = new ChildRecord(SPEC, 11, 1, List.of(claim(A, 10, Role.ACTIVE), claim(B, 11, Role.PASSIVE)),
                7, 0);
        one.receiveRecord(row);
        one.receive(new CoordinatorInput.ChildUp(SPEC.key(), 10, 1));
        one.receive(new CoordinatorInput.Move(1, SPEC.key(), C.id()));
        one.receive(new Message.ChildrenPrepared(C.id(), List.of(SPEC.key()), Map.of()));
        assertThat(one.take(Effect.FreezeChild.class)).hasSize(1);
        one.receiveRecord(
                requireNonNull(new RegistryCommand.Promote(SPEC.key(), 11, Set.of(), B.id(), 0, null).apply(row)));
        one.receive(new CoordinatorInput.MoveRejected(SPEC.key(), 10, 1, true, "not now"));
        assertThat(one.take(Effect.ChangeClaim.class)).isEmpty();
        assertThat(one.take(Effect.StopChild.class)).containsExactly(new Effect.StopChild(SPEC.key(), 10, 1, false));
    }

}
