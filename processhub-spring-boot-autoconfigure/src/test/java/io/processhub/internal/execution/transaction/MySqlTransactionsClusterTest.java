package io.processhub.internal.execution.transaction;

import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("database")
@Tag("long")
class MySqlTransactionsClusterTest extends DatabaseContracts {

    @Override
    String database() {
        return closedAtEnd(TestDatabase.mySql()).url();
    }

}
