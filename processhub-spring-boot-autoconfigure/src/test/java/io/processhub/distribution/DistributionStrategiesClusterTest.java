package io.processhub.distribution;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.LoadSampling;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.internal.core.distribution.Guided;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the distribution strategies on real members. */
@Tag("distribution")
@Tag("replicas")
class DistributionStrategiesClusterTest {

    private static Map<MemberId, Long> shares(Map<ChildKey, MemberId> running) {
        return running.values().stream().collect(Collectors.groupingBy((member) -> member, Collectors.counting()));
    }

    @Tag("long")
    @Test
    void boundedLoadLimitsEachShareAfterJoinAndCrash() throws Exception {
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new BoundedLoad())) {
            TestMember first = hubs.join(3);
            first.startAll("c", "idle", 1200);
            awaitMaxShare(hubs, 440);
            hubs.join();
            awaitMaxShare(hubs, 330);
            hubs.kill(hubs.members().get(1));
            awaitMaxShare(hubs, 440);
        }
    }

    /**
     * Wait for the bound, because members learn of each other's concurrent starts with a
     * delay.
     */
    private static void awaitMaxShare(TestHubs hubs, long bound) {
        hubs.awaitRunning(1200);
        await().untilAsserted(() -> {
            Map<MemberId, Long> shares = shares(hubs.running());
            assertThat(shares.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(1200);
            assertThat(Collections.max(shares.values())).isLessThanOrEqualTo(bound);
        });
        hubs.awaitRunning(1200);
    }

    @Test
    @Tag("variation")
    void guidedChildrenRunWhereTheyAreBoundAndWaitForTheirMembers() throws Exception {
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new Guided(false))) {
            TestMember first = hubs.join();
            TestMember second = hubs.join();
            String name = second.hub.localMember().name();
            StartOptions options = StartOptions.defaults()
                .mapping(Map.of("c0", List.of(first.hub.localMember().name()), "c1", List.of(name)))
                .tag("bound")
                .metadata("tenant", "acme");
            first.template.startAll(TestHubs.specs("c", "idle", 2), options).get(30, TimeUnit.SECONDS).orThrow();
            assertThat(hubs.awaitRunning(2))
                .isEqualTo(Map.of(ChildKey.of("c0"), first.id(), ChildKey.of("c1"), second.id()));
            assertThat(second.template.withTag("bound")).hasSize(2)
                .isEqualTo(second.template.withMetadata("tenant", "acme"));

            hubs.join();
            await().during(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(hubs.awaitRunning(2)).containsEntry(ChildKey.of("c1"), second.id()));
            hubs.kill(second);
            await().until(() -> first.template.find("c1").filter(ChildRecord::isPending).isPresent());
            assertThat(hubs.running()).containsOnlyKeys(ChildKey.of("c0"));
            TestMember again = hubs.join();
            assertThat(again.hub.localMember().name()).isEqualTo(name);
            await().untilAsserted(() -> assertThat(hubs.running()).containsEntry(ChildKey.of("c1"), again.id()));
        }
    }

    @Test
    void guidedStartWithoutMappingIsRejected() throws Exception {
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new Guided(false))) {
            TestMember member = hubs.join();
            StartResult none = member.template.startAll(TestHubs.specs("c", "idle", 1)).get(30, TimeUnit.SECONDS);
            assertThat(none.errors()).extracting(ChildError::message)
                .containsExactly("child 'c0': the child is not mapped to any member;"
                        + " set member names with StartOptions.mapping or ChildSpec.boundTo");
            StartResult other = member.template
                .startAll(TestHubs.specs("c", "idle", 2), StartOptions.defaults().mapping("c1", List.of("nowhere:1")))
                .get(30, TimeUnit.SECONDS);
            assertThat(other.started()).isEmpty();
            assertThat(other.errors()).extracting(ChildError::message)
                .anySatisfy((text) -> assertThat(text).contains("'c0'").contains("missing from the mapping"))
                .anySatisfy((text) -> assertThat(text).contains("'c1'").contains("mapped to [nowhere:1]"));
        }
    }

    /**
     * Members that disagree about load could each leave the second replica to the other.
     */
    @Tag("extended")
    @Test
    void startResultContainsBothReplicasUnderLoadBalancer() throws Exception {
        Replication two = new Replication(new Replication.Factor(2), Replication.Model.ACTIVE_PASSIVE,
                Replication.Signal.NONE);
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new LoadBalancer(), two, new Divergence(),
                new PubSub(), new ColdSwap())) {
            TestMember first = hubs.join(4);
            StartResult result = first.startAll("c", "idle", 500);
            assertThat(result.started()).hasSize(500)
                .allSatisfy((key,
                        claims) -> assertThat(claims).extracting(Claim::member).doesNotHaveDuplicates().hasSize(2));
        }
    }

    @Test
    void membersShareTheirLoadAndJoinMovesNothing() throws Exception {
        LoadSampling often = new LoadSampling(Duration.ofMillis(100), 30, 0.9);
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new LoadBalancer(often, false))) {
            TestMember first = hubs.join(3);
            await().until(() -> hubs.members().stream().allMatch((member) -> knowsLoads(member, 3)));
            first.startAll("c", "idle", 600);
            Map<ChildKey, MemberId> before = hubs.awaitRunning(600);
            assertThat(shares(before).values()).hasSize(3).allSatisfy((share) -> assertThat(share).isGreaterThan(20));
            hubs.join();
            await().until(() -> hubs.members().stream().allMatch((member) -> knowsLoads(member, 4)));
            await().during(Duration.ofMillis(200))
                .untilAsserted(() -> assertThat(hubs.awaitRunning(600)).isEqualTo(before));
            TestMember victim = hubs.members().get(1);
            hubs.kill(victim);
            Map<ChildKey, MemberId> after = hubs.awaitRunning(600);
            List<ChildKey> kept = new ArrayList<>(before.keySet());
            kept.removeIf((key) -> !hubs.members().stream().map(TestMember::id).toList().contains(before.get(key)));
            assertThat(kept).isNotEmpty().allSatisfy((key) -> assertThat(after.get(key)).isEqualTo(before.get(key)));
        }
    }

    private static boolean knowsLoads(TestMember member, int count) {
        return member.events.stream()
            .anyMatch((event) -> event instanceof ProcessHubEvent.ScoreboardUpdated updated
                    && updated.loads().size() == count
                    && updated.loads().values().stream().allMatch((load) -> load >= 0 && load <= 1));
    }

}
