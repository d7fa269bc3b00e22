package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.test.HazelcastTestSupport;
import com.hazelcast.test.SplitBrainTestSupport;
import com.hazelcast.test.TestHazelcastInstanceFactory;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.runtime.Cluster;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a split and merge of two members on Hazelcast's mock network. */
@NullUnmarked
class RegistryMergeClusterTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    private final TestHazelcastInstanceFactory factory = new TestHazelcastInstanceFactory(2);

    private final HazelcastInstance oldest = start();

    private final HazelcastInstance younger = start();

    @AfterEach
    void stop() {
        this.factory.terminateAll();
    }

    @Test
    void mergeCombinesRecordsAssignsNewNodeIdAndDeliversMessages() throws Exception {
        MergeListener listener = new MergeListener();
        new HazelcastCluster(this.younger, "hub").open(listener);
        String idBefore = listener.self();
        HazelcastRegistryMap left = new HazelcastRegistryMap(this.oldest, "hub");
        HazelcastRegistryMap right = new HazelcastRegistryMap(this.younger, "hub");
        ChildRecord shared = apply(left, create("shared", 1));
        HazelcastTestSupport.waitAllForSafeState(this.oldest, this.younger);

        SplitBrainTestSupport.blockCommunicationBetween(this.oldest, this.younger);
        HazelcastTestSupport.closeConnectionBetween(this.oldest, this.younger);
        await().atMost(SOON).until(() -> size(this.oldest) == 1 && size(this.younger) == 1);
        await().atMost(SOON).untilAsserted(() -> assertThat(listener.nodes).last().isEqualTo(List.of(idBefore)));
        ChildRecord ours = apply(left, create("left", 2));
        ChildRecord theirs = apply(right, create("right", 3));
        ChildRecord moved = apply(right, new RegistryCommand.Transfer(shared.key(), new MemberId("member"),
                shared.epoch(), new MemberId("other"), 0));

        SplitBrainTestSupport.unblockCommunicationBetween(this.oldest, this.younger);
        await().atMost(SOON).until(() -> !listener.self().equals(idBefore));
        await().atMost(SOON)
            .untilAsserted(() -> assertThat(listener.nodes.getLast()).hasSize(2).last().isEqualTo(listener.self()));
        await().atMost(SOON)
            .untilAsserted(() -> assertThat(records(left, read("shared"), read("left"), read("right")))
                .containsExactly(moved, ours, theirs));
        new HazelcastCluster(this.oldest, "hub").send(listener.self(), new Message.Goodbye(new MemberId("member")));
        await().atMost(SOON).until(() -> listener.messages.size() == 1);
        assertThat(listener.ends).isEmpty();
    }

    private HazelcastInstance start() {
        return this.factory.newHazelcastInstance(HazelcastConfigs.of(HazelcastSettings.DEFAULT));
    }

    private static int size(HazelcastInstance member) {
        return member.getCluster().getMembers().size();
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

    private static final class MergeListener implements Cluster.Listener {

        private volatile String self;

        private final List<List<String>> nodes = new CopyOnWriteArrayList<>();

        private final List<Message> messages = new CopyOnWriteArrayList<>();

        private final List<String> ends = new CopyOnWriteArrayList<>();

        @Override
        public void nodesChanged(String self, List<String> nodes, int protocol) {
            this.self = self;
            this.nodes.add(nodes);
        }

        @Override
        public void repartitioning(boolean on) {
            // Not needed by this test.
        }

        @Override
        public void received(Message message) {
            this.messages.add(message);
        }

        @Override
        public void undelivered(Message message) {
            // Not needed by this test.
        }

        @Override
        public void absent(String node) {
        }

        @Override
        public void ended(String reason) {
            this.ends.add(reason);
        }

        String self() {
            return this.self;
        }

    }

}
