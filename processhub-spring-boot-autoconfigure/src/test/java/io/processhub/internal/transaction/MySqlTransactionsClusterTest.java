package io.processhub.internal.transaction;

import io.processhub.support.MySqlServer;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MySqlTransactionsClusterTest extends DatabaseContracts {

    @Override
    String database() {
        return closedAtEnd(MySqlServer.startOrSkip()).url();
    }

}
