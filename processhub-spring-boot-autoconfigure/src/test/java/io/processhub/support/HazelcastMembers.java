package io.processhub.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.runtime.Cluster;
import io.processhub.test.FreePorts;

import static org.awaitility.Awaitility.await;

/** An isolated cluster of Hazelcast members in this JVM, on free loopback ports. */
public final class HazelcastMembers implements AutoCloseable {

    static final int PORTS = 6;

    public final HazelcastSettings settings = HazelcastSettings.DEFAULT.withClusterName("test-" + UUID.randomUUID())
        .withPorts(FreePorts.first(PORTS), PORTS);

    private final List<HazelcastInstance> started = new ArrayList<>();

    private final Map<String, Object> context = new HashMap<>();

    private final UnaryOperator<Config> customizer;

    /**
     * Start members with a long backup timeout, so that even on a busy machine a write is
     * not acknowledged before it is backed up.
     */
    public static HazelcastMembers withLongBackupTimeout(int count) {
        return new HazelcastMembers(count,
                (config) -> config.setProperty("hazelcast.operation.backup.timeout.millis", "30000"));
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
        HazelcastInstance member = HazelcastMember.start(this.customizer.apply(HazelcastConfigs.of(this.settings))
            .setUserContext(new ConcurrentHashMap<>(this.context)));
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
        await().atMost(TestApplications.LONG).until(() -> {
            List<HazelcastInstance> running = this.started.stream()
                .filter((member) -> member.getLifecycleService().isRunning())
                .toList();
            return running.stream()
                .allMatch((member) -> member.getCluster().getMembers().size() == running.size()
                        && HazelcastBackups.areComplete(member));
        });
    }

    @Override
    public void close() {
        this.started.forEach((member) -> member.getLifecycleService().terminate());
    }

    public static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

}
