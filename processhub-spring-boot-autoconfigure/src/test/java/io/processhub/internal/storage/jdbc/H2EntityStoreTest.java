package io.processhub.internal.storage.jdbc;

import javax.sql.DataSource;

import io.processhub.support.H2Databases;

class H2EntityStoreTest extends JdbcEntityContract {

    @Override
    DataSource database() {
        return H2Databases.inMemory();
    }

}
