package io.processhub.internal.core.takeover;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.Role;
import io.processhub.internal.core.coordination.CoordinatorHarness;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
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
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that takeovers have priority over migrations when there are more children than
 * one reconcile pass can handle.
 */
@Tag("quorum")
@Tag("handover")
@Tag("replicas")
class TakeoversFirstTest {

    private static final int OWN = 2 * Outbox.BATCH.get() + 1000;

    private static final Member C = CoordinatorHarness.member("c");

    private static final List<ChildSpec> ORPHANS = IntStream.range(OWN, OWN + 200)
        .mapToObj(CoordinatorHarness::spec)
        .toList();

    @Test
    void childrenOfALostMemberAreTakenOverBeforeLocalChildrenMove() {
        CoordinatorHarness one = CoordinatorHarness.running(CoordinatorHarness.withB(), OWN);
        ORPHANS.forEach((spec) -> one.receiveRecord(row(spec, claim(B, Role.ACTIVE))));
        joins(one);
        // Most of the local children are still queued for reconciliation.
        assertThat(one.take(Effect.StopChild.class)).isNotEmpty();
        one.takeAll();
        one.nodes(A, C);
        List<ChildKey> owned = owned();
        assertThat(owned).hasSizeBetween(50, 150);
        assertThat(one.take(Effect.CallMap.class)).flatExtracting(Effect.CallMap::commands)
            .filteredOn(RegistryCommand.Take.class::isInstance)
            .extracting(RegistryCommand::key)
            .containsExactlyElementsOf(owned);
    }

    @Test
    void standbysOfALostMemberArePromotedBeforeOtherReplicasAreReconciled() {
        CoordinatorHarness one = CoordinatorHarness
            .withB(new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Replication.Signal.NONE));
        CoordinatorHarness.running(one, OWN);
        one.completeMapCalls();
        one.takeAll();
        ORPHANS.forEach((spec) -> one.receiveRecord(row(spec, claim(B, Role.ACTIVE), claim(A, Role.PASSIVE))));
        joins(one);
        one.takeAll();
        one.nodes(A, C);
        assertThat(one.take(Effect.CallMap.class)).flatExtracting(Effect.CallMap::commands)
            .filteredOn(RegistryCommand.Promote.class::isInstance)
            .extracting(RegistryCommand::key)
            .containsExactlyElementsOf(keys(ORPHANS));
    }

    private static void joins(CoordinatorHarness one) {
        one.takeAll();
        one.nodes(A, B, C);
        one.receive(new Message.Hello(C, true, false, false, false, MemberProfile.NONE, false));
    }

    private static List<ChildKey> owned() {
        List<ChildSpec> owned = new ArrayList<>(CoordinatorHarness.ownedBy(A, OWN + 200, A, C));
        owned.retainAll(new HashSet<>(ORPHANS));
        return keys(owned);
    }

    /** Return the sorted keys. */
    private static List<ChildKey> keys(List<ChildSpec> specs) {
        return CoordinatorHarness.keys(specs).stream().sorted().toList();
    }

    private static Claim claim(Member member, Role role) {
        return new Claim(member.id(), (role == Role.ACTIVE) ? 10 : 11, role, Claim.State.RUNNING, 1, null);
    }

    private static ChildRecord row(ChildSpec spec, Claim... claims) {
        return new ChildRecord(spec, 11, 1, List.of(claims), 7, 0);
    }

}
