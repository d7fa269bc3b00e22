package io.processhub.internal.storage.jdbc;

import io.processhub.support.H2Databases;

class H2DiscoveryClusterTest extends DiscoveryContract {

    @Override
    String url() {
        return H2Databases.url();
    }

}
