package io.processhub.support;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.test.HazelcastTestSupport;
import com.hazelcast.test.SplitBrainTestSupport;
import com.hazelcast.test.TestHazelcastInstanceFactory;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.hazelcast.HazelcastMember;

import org.springframework.context.annotation.Bean;

import static org.awaitility.Awaitility.await;

/**
 * The Hazelcast members of {@link TestHubs}, which tests of the adapters also use without
 * a hub.
 */
public final class HazelcastMembers implements AutoCloseable {

    public final HazelcastSettings settings = HazelcastSettings.DEFAULT.withClusterName("test-" + UUID.randomUUID())
        .withPorts(FixedPlacement.ports(), FixedPlacement.PORTS);

    private final List<HazelcastInstance> started = new CopyOnWriteArrayList<>();

    private final Map<String, Object> context = new HashMap<>();

    private final UnaryOperator<Config> customizer;

    private Function<Config, HazelcastInstance> starter = HazelcastMember::start;

    /**
     * Start no member yet, and later ones on Hazelcast's mock network, which can be
     * split.
     */
    public static HazelcastMembers onMockNetwork(int maximum) {
        HazelcastMembers members = new HazelcastMembers(0);
        TestHazelcastInstanceFactory network = new TestHazelcastInstanceFactory(maximum);
        members.starter = (config) -> network.newHazelcastInstance(mergeQuickly(config));
        return members;
    }

    /**
     * Start members with a long backup timeout, so that even on a busy machine a write is
     * not acknowledged before it is backed up.
     */
    public static HazelcastMembers withLongBackupTimeout(int count) {
        return new HazelcastMembers(count,
                (config) -> config.setProperty("hazelcast.operation.backup.timeout.millis", "30000"));
    }

    /** Return the configuration of a member that joins no cluster. */
    public static Config singleMemberConfig() {
        return HazelcastConfigs.of(HazelcastSettings.DEFAULT.withPorts(FixedPlacement.ports(), 1)
            .withJoin(HazelcastSettings.Join.SINGLE, List.of()));
    }

    /** Search for other clusters every second instead of every five. */
    public static Config mergeQuickly(Config config) {
        return config.setProperty("hazelcast.merge.first.run.delay.seconds", "1")
            .setProperty("hazelcast.merge.next.run.delay.seconds", "1");
    }

    public HazelcastMembers(int count) {
        this(count, UnaryOperator.identity());
    }

    /** Start members whose configuration is customized by the given function. */
    public HazelcastMembers(int count, UnaryOperator<Config> customizer) {
        this.customizer = customizer;
        for (int i = 0; i < count; i++) {
            start();
        }
        awaitSafe();
    }

    /**
     * Add a listener to the user context of all members started later, so that it is in
     * place before they join.
     */
    public void addListenerBeforeJoin(String address, Cluster.Listener listener) {
        this.context.put(address, listener);
    }

    public HazelcastInstance start() {
        return start(this.customizer.apply(HazelcastConfigs.of(this.settings))
            .setUserContext(new ConcurrentHashMap<>(this.context)));
    }

    public HazelcastInstance start(Config config) {
        HazelcastInstance member = this.starter.apply(config);
        this.started.add(member);
        return member;
    }

    public HazelcastInstance get(int index) {
        return this.started.get(index);
    }

    public List<HazelcastInstance> all() {
        return this.started;
    }

    /** Wait until all running members have joined and all partitions are backed up. */
    public void awaitSafe() {
        await().until(() -> {
            List<HazelcastInstance> running = this.started.stream()
                .filter((member) -> member.getLifecycleService().isRunning())
                .toList();
            return running.stream()
                .allMatch((member) -> member.getCluster().getMembers().size() == running.size()
                        && HazelcastBackups.areComplete(member));
        });
    }

    public void disconnect(HazelcastInstance one, HazelcastInstance other) {
        SplitBrainTestSupport.blockCommunicationBetween(one, other);
        HazelcastTestSupport.closeConnectionBetween(one, other);
    }

    public void reconnect(HazelcastInstance one, HazelcastInstance other) {
        SplitBrainTestSupport.unblockCommunicationBetween(one, other);
    }

    /** Disconnect the two members of a cluster and wait until each is alone. */
    public void split(HazelcastInstance one, HazelcastInstance other) {
        disconnect(one, other);
        await().until(() -> size(one) == 1 && size(other) == 1);
    }

    /** Reconnect two members and wait until they form one cluster. */
    public void merge(HazelcastInstance one, HazelcastInstance other) {
        reconnect(one, other);
        await().until(() -> size(one) == 2 && size(other) == 2);
    }

    private static int size(HazelcastInstance member) {
        return member.getCluster().getMembers().size();
    }

    @Override
    public void close() {
        this.started.parallelStream().forEach((member) -> member.getLifecycleService().terminate());
    }

    /** Declares the application's own Hazelcast instance. */
    public static class OwnInstance {

        @Bean
        HazelcastInstance instance() {
            return Hazelcast.newHazelcastInstance(singleMemberConfig());
        }

    }

}
