package io.processhub.internal.execution.transaction;

import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;

@Tag("weekly")
@Tag("database")
@Tag("long")
class MariaDbTransactionsClusterTest extends DatabaseContracts {

    @Override
    String database() {
        return closedAtEnd(TestDatabase.mariaDb()).url();
    }

}
