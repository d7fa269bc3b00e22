package io.processhub.internal.spring.autoconfigure;

import java.util.function.Supplier;

import com.hazelcast.config.Config;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.MapQuorum;
import org.jspecify.annotations.Nullable;

/**
 * The Hazelcast configuration that the maps of one hub need.
 */
final class HubMaps {

    private final String hubId;

    private final boolean guarded;

    private final MapQuorum quorum;

    private final Supplier<@Nullable DurableStores> stores;

    /**
     * Create an instance.
     * @param guarded whether writes require split-brain protection
     * @param quorum the function that implements that protection
     * @param stores supplies the durable stores, or {@code null} if the hub is not
     * durable
     */
    HubMaps(String hubId, boolean guarded, MapQuorum quorum, Supplier<@Nullable DurableStores> stores) {
        this.hubId = hubId;
        this.guarded = guarded;
        this.quorum = quorum;
        this.stores = stores;
    }

    MapQuorum quorum() {
        return this.quorum;
    }

    Supplier<@Nullable DurableStores> stores() {
        return this.stores;
    }

    void addTo(Config config) {
        if (this.guarded) {
            HazelcastConfigs.protect(config, this.hubId, this.quorum);
        }
        DurableStores durable = this.stores.get();
        if (durable != null) {
            durable.addTo(config, this.hubId);
        }
    }

}
