package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.support.LongRun;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests many children on six real members. */
@Tag("cluster")
@Tag("distribution")
@Tag("extended")
@Tag("scaled")
class SixMembersClusterTest {

    private static final int CHILDREN = LongRun.size(100, 1000);

    private static final List<ChildSpec> SPECS = IntStream.range(0, CHILDREN)
        .mapToObj((i) -> ChildSpec.of("c" + i, "idle", null).tag("all").metadata("number", "" + i))
        .toList();

    private static final List<String> IDS = SPECS.stream().map((spec) -> spec.key().value()).toList();

    @Test
    void childrenRunOnTheirRingOwnersAndEveryMemberIsNotified() throws Exception {
        try (TestHubs hubs = new TestHubs().recordRegistryEvents()) {
            hubs.join(6);
            Map<ChildKey, List<Member>> owners = new ConsistentHashing().owners(SPECS,
                    hubs.members().getFirst().hub.members(), 1);
            assertThat(start(hubs))
                .allSatisfy((key, member) -> assertThat(owners.get(key).getFirst().id()).isEqualTo(member));
            assertAllMembersNotified(hubs, ProcessHubEvent.RegistryInserted.class, (event) -> event.row().key());
            assertEveryoneKnowsTheSpecs(hubs);
            failAll(hubs);
            stop(hubs);
        }
    }

    /**
     * Make all children fail, and assert that every member sees them restart in place.
     */
    private static void failAll(TestHubs hubs) {
        Map<ChildKey, MemberId> before = hubs.running();
        hubs.members().forEach((member) -> member.workers.failAll());
        for (TestMember member : hubs.members()) {
            await()
                .untilAsserted(() -> assertThat(member.template.children()).allSatisfy((row) -> assertThat(row.active())
                    .hasValueSatisfying((claim) -> assertThat(claim.incarnation()).isEqualTo(2))));
        }
        assertThat(hubs.awaitRunning(CHILDREN)).isEqualTo(before);
        await().untilAsserted(() -> assertThat(hubs.events(ProcessHubEvent.ChildRestarted.class)).hasSize(CHILDREN));
    }

    /**
     * The strategy publishes no updates, so views converge only by periodic
     * synchronization.
     */
    @Test
    void periodicSyncFindsUnpublishedUpdates() throws Exception {
        try (TestHubs hubs = new TestHubs(new NoPublishing()).recordRegistryEvents()) {
            hubs.join(6);
            start(hubs);
            assertEveryoneKnowsTheSpecs(hubs);
            stop(hubs);
        }
    }

    private record NoPublishing() implements SynchronizationStrategy {

        @Override
        public List<Member> recipients(List<Member> others, long seed) {
            return List.of();
        }

        @Override
        public Duration syncInterval() {
            return Duration.ofMillis(100);
        }

    }

    private static Map<ChildKey, MemberId> start(TestHubs hubs) throws Exception {

        hubs.members().getFirst().startAll(SPECS);
        return hubs.awaitRunning(CHILDREN);
    }

    private static void stop(TestHubs hubs) throws Exception {
        assertThat(hubs.members().getLast().template.stopAll(IDS).get(60, TimeUnit.SECONDS).orThrow().ids())
            .hasSize(CHILDREN);
        assertAllMembersNotified(hubs, ProcessHubEvent.RegistryRemoved.class, ProcessHubEvent.RegistryRemoved::key);
        hubs.awaitRunning(0);
        assertThat(hubs.members()).allSatisfy((member) -> assertThat(member.template.children()).isEmpty());
    }

    private static <E extends ProcessHubEvent> void assertAllMembersNotified(TestHubs hubs, Class<E> kind,
            Function<E, ChildKey> key) {
        Set<ChildKey> all = SPECS.stream().map(ChildSpec::key).collect(Collectors.toSet());
        for (TestMember member : hubs.members()) {
            await().untilAsserted(() -> assertThat(member.events(kind).stream().map(key).distinct())
                .containsExactlyInAnyOrderElementsOf(all));
        }
    }

    private static void assertEveryoneKnowsTheSpecs(TestHubs hubs) {
        for (TestMember member : hubs.members()) {
            List<ChildRecord> rows = member.template.withTag("all");
            assertThat(rows).hasSize(CHILDREN)
                .allSatisfy((row) -> assertThat(row.spec().metadata()).containsEntry("number",
                        row.key().value().substring(1)));
            assertThat(rows.stream().map((row) -> row.spec().type()).distinct()).containsExactly("idle");
        }
    }

}
