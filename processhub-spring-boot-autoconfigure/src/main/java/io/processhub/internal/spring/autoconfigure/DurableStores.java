package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;

import com.hazelcast.config.Config;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.RegistryStore;

/**
 * The stores that persist a hub's children and their checkpoints.
 *
 * @param checkpointDelay the write-behind delay for checkpoints
 * @param applicationBeans the names of the beans, if the application supplies the stores
 */
record DurableStores(RegistryStore registry, DurableStates states, Duration checkpointDelay,
        List<String> applicationBeans, WriteMonitor monitor) {

    void addTo(Config config, String hubId) {
        HazelcastConfigs.store(config, hubId, this.registry);
        HazelcastConfigs.store(config, hubId, this.states, this.checkpointDelay);
    }

}
