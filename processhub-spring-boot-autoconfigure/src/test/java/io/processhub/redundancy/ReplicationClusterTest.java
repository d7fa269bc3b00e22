package io.processhub.redundancy;

import java.util.Collections;
import java.util.List;

import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.Role;
import io.processhub.StartResult;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import io.processhub.support.LongRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the replicas of many children on up to six real members. */
@Tag("replicas")
@Tag("scaled")
class ReplicationClusterTest {

    private static final int CHILDREN = LongRun.size(200, 1000);

    @Tag("extended")
    @Test
    void eachChildRunsOnItsFourOwnersAndTheFirstOneIsActive() throws Exception {
        try (ReplicaHubs hubs = standby(4, Signal.ALL)) {
            hubs.join(6);
            StartResult result = hubs.start(CHILDREN);
            assertThat(hubs.owners()).hasSize(CHILDREN)
                .allSatisfy((key, owners) -> assertThat(result.started().get(key)).extracting(Claim::member)
                    .containsExactlyInAnyOrderElementsOf(owners.stream().map(Member::id).toList()));
            hubs.awaitOnOwners(CHILDREN);
            assertRoles(hubs, List.of(Role.ACTIVE, Role.PASSIVE, Role.PASSIVE, Role.PASSIVE));
            hubs.members()
                .forEach((member) -> hubs.owners()
                    .forEach((key, owners) -> assertThat(member.template.activeReplica(key.value())).get()
                        .extracting(Claim::member)
                        .isEqualTo(owners.getFirst().id())));
            assertThat(hubs.record().violations()).isEmpty();
        }
    }

    @Test
    void activeActiveReplicasOnAllMembersAreNotifiedOfActiveRole() throws Exception {
        Replication all = new Replication(Factor.CLUSTER_SIZE, Model.ACTIVE_ACTIVE, Signal.ALL);
        try (ReplicaHubs hubs = new ReplicaHubs(all, new Divergence())) {
            hubs.join(6);
            hubs.start(CHILDREN);
            hubs.awaitOnOwners(CHILDREN);
            assertRoles(hubs, Collections.nCopies(6, Role.ACTIVE));
        }
    }

    @Test
    @Tag("extended")
    void replicasMoveToTheirOwnersWhenFiveMembersJoinTheFirst() throws Exception {
        try (ReplicaHubs hubs = standby(2, Signal.ALL)) {
            hubs.join(1);
            hubs.start(CHILDREN);
            hubs.awaitOnOwners(CHILDREN);
            hubs.join(5);
            hubs.awaitOnOwners(CHILDREN);
            assertRoles(hubs, List.of(Role.ACTIVE, Role.PASSIVE));
            assertThat(hubs.record().violations()).isEmpty();
        }
    }

    /** The recorder treats a replica as active only after its role callback. */
    @Test
    void replicasAreNotNotifiedWhenSignalIsNone() throws Exception {
        try (ReplicaHubs hubs = standby(2, Signal.NONE)) {
            hubs.join(2);
            hubs.start(CHILDREN);
            hubs.awaitOnOwners(CHILDREN);
            assertRoles(hubs, List.of(Role.PASSIVE, Role.PASSIVE));
        }
    }

    private static ReplicaHubs standby(int factor, Signal signal) {
        return new ReplicaHubs(new Replication(new Factor(factor), Model.ACTIVE_PASSIVE, signal), new Divergence());
    }

    private static void assertRoles(ReplicaHubs hubs, List<Role> roles) {
        await().untilAsserted(() -> assertThat(hubs.record().roles()).hasSize(CHILDREN)
            .allSatisfy((key, told) -> assertThat(told).isEqualTo(roles)));
    }

}
