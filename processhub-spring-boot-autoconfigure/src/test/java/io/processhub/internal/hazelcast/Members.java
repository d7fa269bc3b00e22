package io.processhub.internal.hazelcast;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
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
import io.processhub.internal.runtime.Cluster;
import io.processhub.test.FreePorts;

import static org.awaitility.Awaitility.await;

/**
 * Hazelcast members in this JVM, on free ports of loopback, in a cluster of their own.
 */
public final class Members implements AutoCloseable {

    static final int PORTS = 6;

    public final HazelcastSettings settings = HazelcastSettings.DEFAULT.withClusterName("test-" + UUID.randomUUID())
        .withPorts(FreePorts.first(PORTS), PORTS);

    private final List<HazelcastInstance> started = new ArrayList<>();

    private final Map<String, Object> context = new HashMap<>();

    private final UnaryOperator<Config> completion;

    /**
     * Members that answer nothing before its backup is there, however long it takes on a
     * machine that has much to do.
     */
    public static Members patient(int count) {
        return new Members(count, (config) -> config.setProperty("hazelcast.operation.backup.timeout.millis", "30000"));
    }

    public Members(int count) {
        this(count, UnaryOperator.identity());
    }

    /** Members whose configuration is completed by the test. */
    public Members(int count, UnaryOperator<Config> completion) {
        this.completion = completion;
        for (int i = 0; i < count; i++) {
            start();
        }
        awaitSafe();
    }

    /** Members that start from now on have this in their user context when they join. */
    public void hearFromTheStart(String address, Cluster.Listener listener) {
        this.context.put(address, listener);
    }

    public HazelcastInstance start() {
        HazelcastInstance member = HazelcastMember.start(this.completion.apply(HazelcastConfigs.of(this.settings))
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

    /** Waits until the members have met, and have divided the maps among them. */
    public void awaitSafe() {
        await().atMost(Duration.ofSeconds(30)).until(() -> {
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

    static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

}
