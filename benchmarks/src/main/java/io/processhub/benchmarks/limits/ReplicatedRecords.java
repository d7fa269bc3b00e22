package io.processhub.benchmarks.limits;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.spring.test.FreePorts;

/**
 * Three Hazelcast members, each with a local copy of a map that is updated through a
 * topic.
 */
final class ReplicatedRecords implements AutoCloseable {

    private static final long POLL_NANOS = 100_000;

    private final List<HazelcastInstance> members = new ArrayList<>();

    private final List<Map<String, String>> copies = new ArrayList<>();

    ReplicatedRecords() {
        int port = FreePorts.first(20);
        for (int i = 0; i < 3; i++) {
            Config config = new Config().setClusterName("limits-" + port)
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.logging.type", "none");
            config.getNetworkConfig().setPort(port).getInterfaces().setEnabled(true).addInterface("127.0.0.1");
            config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
            config.getNetworkConfig().getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + port);
            HazelcastInstance member = Hazelcast.newHazelcastInstance(config);
            Map<String, String> copy = new ConcurrentHashMap<>();
            member.<Map<String, String>>getTopic("rows")
                .addMessageListener((message) -> copy.putAll(message.getMessageObject()));
            this.members.add(member);
            this.copies.add(copy);
        }
    }

    /**
     * Write entries in one call and return the milliseconds until all members have them.
     */
    double write(int count) {
        Map<String, String> rows = IntStream.range(0, count)
            .boxed()
            .collect(Collectors.toMap((i) -> "c" + i, (i) -> "row of " + i));
        long began = System.nanoTime();
        this.members.getFirst().<String, String>getMap("rows").putAll(rows);
        this.members.getFirst().<Map<String, String>>getTopic("rows").publish(rows);
        while (this.copies.stream().anyMatch((copy) -> copy.size() < count)) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        double millis = (System.nanoTime() - began) / 1e6;
        this.members.getFirst().getMap("rows").clear();
        this.copies.forEach(Map::clear);
        return millis;
    }

    @Override
    public void close() {
        this.members.forEach(HazelcastInstance::shutdown);
    }

}
