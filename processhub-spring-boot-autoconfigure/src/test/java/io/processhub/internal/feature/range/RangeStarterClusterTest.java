package io.processhub.internal.feature.range;

import java.util.List;
import java.util.stream.IntStream;

import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("entities")
@Tag("extended")
class RangeStarterClusterTest {

    @Tag("long")
    @Test
    void allRangesOfATypeWithManyIdsRunEvenAfterACordon() {
        try (ClusterTestKit cluster = TestApplications.kit(Notes.class)
            .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                    "processhub.partition-tolerance.strategy=database")
            .start(2)) {
            TestMember first = cluster.members().getFirst();
            TestMember second = cluster.members().getLast();
            int all = EntityRanges.allOf("note").size();
            cluster.hub().entity(Notes.SubscriberApi.class, "only").append(1);
            List<String> ids = IntStream.range(0, 2 * RangeStarter.THRESHOLD).mapToObj((i) -> "id" + i).toList();

            ids.forEach((id) -> cluster.hub().entity(Notes.NoteApi.class, id).append(1));

            await().until(() -> heldRanges(first, "note") + heldRanges(second, "note") == all);
            assertThat(heldRanges(first, "subscriber") + heldRanges(second, "subscriber")).isOne();
            await().untilAsserted(() -> assertThat(first.hub().children()).hasSize(ids.size() + 1));

            second.hub().cordon();
            ids.forEach((id) -> cluster.hub().stop(EntityKeys.of("note", id).value()).join().orThrow());

            await().until(() -> heldRanges(first, "note") == all);
            assertThat(heldRanges(second, "note")).isZero();
        }
    }

    private static long heldRanges(TestMember member, String type) {
        return EntityRanges.allOf(type)
            .stream()
            .flatMap((range) -> member.bean(LocalHub.class).ownership().registry().find(range).stream())
            .filter((range) -> range.claimOf(member.hub().localMember().id()) != null)
            .count();
    }

}
