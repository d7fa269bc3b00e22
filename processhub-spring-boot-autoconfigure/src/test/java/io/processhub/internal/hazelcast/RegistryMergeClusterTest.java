package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.test.HazelcastTestSupport;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.RecordingClusterListener;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a split and merge of two members on Hazelcast's mock network. */
@Tag("cluster")
@Tag("quorum")
@NullUnmarked
@Tag("extended")
class RegistryMergeClusterTest {

    @AutoClose
    private final HazelcastMembers network = HazelcastMembers.onMockNetwork(2);

    private final HazelcastInstance oldest = this.network.start();

    private final HazelcastInstance younger = this.network.start();

    @Test
    void mergeCombinesRecordsAssignsNewNodeIdAndDeliversMessages() throws Exception {
        RecordingClusterListener listener = new RecordingClusterListener();
        new HazelcastCluster(this.younger, "hub").open(listener);
        String idBefore = listener.self();
        HazelcastRegistryMap left = new HazelcastRegistryMap(this.oldest, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        HazelcastRegistryMap right = new HazelcastRegistryMap(this.younger, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                () -> Duration.ZERO);
        ChildRecord shared = apply(left, create("shared", 1));
        HazelcastTestSupport.waitAllForSafeState(this.oldest, this.younger);

        this.network.split(this.oldest, this.younger);
        await().untilAsserted(() -> assertThat(listener.nodes()).isEqualTo(List.of(idBefore)));
        ChildRecord ours = apply(left, create("left", 2));
        ChildRecord theirs = apply(right, create("right", 3));
        ChildRecord moved = apply(right, new RegistryCommand.Transfer(shared.key(), new MemberId("member"),
                shared.epoch(), new MemberId("other"), 0));

        this.network.reconnect(this.oldest, this.younger);
        await().until(() -> !listener.self().equals(idBefore));
        await().untilAsserted(() -> assertThat(listener.nodes()).hasSize(2).last().isEqualTo(listener.self()));
        await().untilAsserted(() -> assertThat(records(left, read("shared"), read("left"), read("right")))
            .containsExactly(moved, ours, theirs));
        new HazelcastCluster(this.oldest, "hub").send(listener.self(), new Message.Goodbye(new MemberId("member")));
        await().until(() -> listener.messages.size() == 1);
        assertThat(listener.ends).isEmpty();
    }

    private static ChildRecord apply(HazelcastRegistryMap map, RegistryCommand command) throws Exception {
        return records(map, command).getFirst();
    }

    private static List<ChildRecord> records(HazelcastRegistryMap map, RegistryCommand... commands) throws Exception {
        return map.apply(List.of(commands)).toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    private static RegistryCommand create(String key, long startId) {
        return new RegistryCommand.Create(ChildSpec.of(key, "type", null), startId, new MemberId("member"), Role.ACTIVE,
                1, false);
    }

    /** Create a no-op command that returns the current record. */
    private static RegistryCommand read(String key) {
        return new RegistryCommand.Purge(ChildKey.of(key), -1, -1);
    }

}
