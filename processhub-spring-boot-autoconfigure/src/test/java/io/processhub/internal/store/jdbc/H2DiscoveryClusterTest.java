package io.processhub.internal.store.jdbc;

import io.processhub.support.PresetCluster;

class H2DiscoveryClusterTest extends DiscoveryContract {

    @Override
    String url() {
        return PresetCluster.inMemory();
    }

}
