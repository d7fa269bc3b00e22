package io.processhub.internal.durability;

import javax.sql.DataSource;

class H2StatesTest extends StatesContract {

    @Override
    DataSource database() {
        return Databases.inMemory();
    }

}
