package io.processhub.internal.store.jdbc;

import javax.sql.DataSource;

import io.processhub.support.H2Databases;

class H2EntityMigrationClusterTest extends EntityMigrationContract {

    @Override
    DataSource database() {
        return H2Databases.inMemory();
    }

}
