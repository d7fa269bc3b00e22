package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.cluster.records.RegistryMapContract;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.MapFaults;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@NullUnmarked
@Tag("extended")
class HazelcastRegistryMapClusterTest extends RegistryMapContract {

    @AutoClose
    private static HazelcastMembers members;

    @BeforeAll
    static void start() {
        members = new HazelcastMembers(3);
    }

    @Override
    protected List<HazelcastRegistryMap> newMap() {
        String hubId = UUID.randomUUID().toString();
        return members.all()
            .stream()
            .map((member) -> new HazelcastRegistryMap(member, hubId, TIMEOUT, () -> Duration.ZERO))
            .toList();
    }

    @Test
    void acknowledgedRecordsSurviveMemberCrashUnderLoad() throws Exception {
        try (HazelcastMembers cluster = HazelcastMembers.withLongBackupTimeout(3)) {
            HazelcastRegistryMap map = new HazelcastRegistryMap(cluster.get(0), "hub",
                    HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO);
            Queue<ChildRecord> acknowledged = new ConcurrentLinkedQueue<>();
            MapFaults.crashDuringCalls(400, cluster.get(1),
                    (call) -> map.apply(creates(call * 100, 100)).thenAccept(acknowledged::addAll));
            List<RegistryCommand> reads = acknowledged.stream()
                .<RegistryCommand>map((row) -> new RegistryCommand.Purge(row.key(), -1, -1))
                .toList();
            assertThat(reads).isNotEmpty();
            assertThat(await(map.apply(reads))).containsExactlyElementsOf(acknowledged);
        }
    }

    @Test
    void responsesDoNotUseHazelcastDefaultExecutor() throws Throwable {
        MapFaults.assertAvoidsDefaultExecutor(() -> {
            for (HazelcastRegistryMap map : newMap()) {
                assertThat(await(map.apply(creates(0, 100)))).hasSize(100);
            }
        });
    }

    private static List<RegistryCommand> creates(int first, int count) {
        return IntStream.range(first, first + count).mapToObj((i) -> create("child-" + i, i + 1L)).toList();
    }

    @Test
    void callToBlockedPartitionTimesOutWithoutBlocking() {
        HazelcastInstance member = members.get(0);
        String hubId = UUID.randomUUID().toString();
        ChildKey child = MapFaults.childOn(member, ChildTable::bucketOf);
        MapFaults.assertTimesOut(member.getMap(HazelcastConfigs.registryName(hubId)), ChildTable.bucketOf(child),
                (time) -> new HazelcastRegistryMap(member, hubId, time, () -> Duration.ZERO)
                    .apply(List.of(create(child.value(), 1))),
                "The registry map did not respond within 200 ms");
    }

    @Test
    void callOnTerminatedMemberFails() {
        HazelcastMembers ended = new HazelcastMembers(1);
        ended.close();
        CompletableFuture<List<ChildRecord>> answer = new HazelcastRegistryMap(ended.get(0), "hub",
                HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO)
            .apply(List.of(create("a", 1)))
            .toCompletableFuture();
        assertThat(answer).isCompletedExceptionally();
    }

}
