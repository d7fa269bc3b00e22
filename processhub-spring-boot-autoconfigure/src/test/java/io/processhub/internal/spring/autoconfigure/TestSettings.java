package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.RestartPolicy;
import io.processhub.distribution.ConsistentHashing;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.migration.ColdSwap;
import io.processhub.redundancy.Singularity;
import io.processhub.synchronization.PubSub;

/** Creates hub settings for tests that do not start a hub. */
final class TestSettings {

    private TestSettings() {
    }

    static HubSettings of(PartitionToleranceStrategy strategy, Duration lease, boolean trust) {
        return new HubSettings("default", new ConsistentHashing(), new Singularity(), new ColdSwap(), new PubSub(),
                strategy, new LeaseSettings(lease, trust), RestartPolicy.DEFAULT);
    }

    static HazelcastHeartbeat heartbeat(int interval, int timeout) {
        return new HazelcastHeartbeat(Duration.ofSeconds(interval), Duration.ofSeconds(timeout));
    }

}
