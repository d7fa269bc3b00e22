package io.processhub.test;

import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.hazelcast.HazelcastMember;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** Lets a member in a separate JVM close and refuse its connections, as the kit's do. */
public final class NetworkSwitch {

    private final CuttableNetwork network;

    public NetworkSwitch(List<String> addresses) {
        this.network = new CuttableNetwork(() -> addresses);
    }

    public void install(ConfigurableApplicationContext context) {
        HazelcastMember.Starter starter = context.getEnvironment()
            .containsProperty("processhub.cluster.heartbeat-timeout") ? this::startWithConfiguredHeartbeat
                    : this.network;
        context.getBeanFactory().registerSingleton("processHubCuttableNetwork", starter);
    }

    /**
     * The kit's network sets a timeout of a minute, for which a frozen member would
     * remain.
     */
    private HazelcastInstance startWithConfiguredHeartbeat(Config config) {
        Properties retaining = new Properties() {

            @Override
            public synchronized Object put(Object key, Object value) {
                return key.equals("hazelcast.max.no.heartbeat.seconds") ? get(key) : super.put(key, value);
            }

        };
        retaining.putAll(config.getProperties());
        return this.network.start(config.setProperties(retaining));
    }

    public void cut(Set<Integer> ports) {
        this.network.cut(ports);
    }

    public void restore() {
        this.network.restore();
    }

    /** Disconnect every member from all others. */
    public static void isolateAll(List<TestMember> members) {
        members.forEach((member) -> member.network()
            .cut(members.stream()
                .filter((other) -> other != member)
                .map((other) -> other.network().port())
                .collect(Collectors.toSet())));
    }

    /**
     * Let two clusters with the same name find each other. Both then list all members.
     */
    @SuppressWarnings("unchecked")
    public static void connect(ClusterTestKit one, ClusterTestKit other) {
        List<TestMember> first = one.members();
        ((List<TestMember>) ReflectionTestUtils.getField(one, "members")).addAll(other.members());
        ((List<TestMember>) ReflectionTestUtils.getField(other, "members")).addAll(first);
    }

}
