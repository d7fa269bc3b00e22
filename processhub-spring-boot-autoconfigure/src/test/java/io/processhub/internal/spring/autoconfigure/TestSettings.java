package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;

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
