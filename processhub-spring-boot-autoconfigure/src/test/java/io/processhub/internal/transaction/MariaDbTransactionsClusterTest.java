package io.processhub.internal.transaction;

import io.processhub.support.MariaDbServer;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class MariaDbTransactionsClusterTest extends DatabaseContracts {

    @Override
    String database() {
        return closedAtEnd(MariaDbServer.startOrSkip()).url();
    }

}
