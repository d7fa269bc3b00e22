package io.processhub.internal.persistence;

class H2TransactionsClusterTest extends DatabaseContracts {

    @Override
    String database() {
        return AccountCluster.h2();
    }

}
