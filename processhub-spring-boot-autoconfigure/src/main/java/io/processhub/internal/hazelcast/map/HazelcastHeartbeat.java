package io.processhub.internal.hazelcast.map;

import java.time.Duration;

import com.hazelcast.config.Config;
import com.hazelcast.spi.properties.ClusterProperty;
import com.hazelcast.spi.properties.HazelcastProperties;

/**
 * The heartbeat settings with which Hazelcast detects a failed member whose connections
 * remain open.
 *
 * @param interval the time between heartbeats
 * @param timeout the time without a heartbeat after which a member is removed
 */
public record HazelcastHeartbeat(Duration interval, Duration timeout) {

    /** The name of Hazelcast's interval property. */
    public static final String INTERVAL = ClusterProperty.HEARTBEAT_INTERVAL_SECONDS.getName();

    /** The name of Hazelcast's timeout property. */
    public static final String TIMEOUT = ClusterProperty.MAX_NO_HEARTBEAT_SECONDS.getName();

    /** The timeout with which only closed connections remove a member. */
    public static final Duration NEVER = Duration.ofDays(365);

    /** Read the settings from a configuration and from the system properties. */
    public static HazelcastHeartbeat of(Config config) {
        HazelcastProperties properties = new HazelcastProperties(config);
        return new HazelcastHeartbeat(
                Duration.ofSeconds(properties.getSeconds(ClusterProperty.HEARTBEAT_INTERVAL_SECONDS)),
                Duration.ofSeconds(properties.getSeconds(ClusterProperty.MAX_NO_HEARTBEAT_SECONDS)));
    }

}
