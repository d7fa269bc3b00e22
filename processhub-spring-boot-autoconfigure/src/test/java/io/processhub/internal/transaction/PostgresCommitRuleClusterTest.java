package io.processhub.internal.transaction;

import io.processhub.support.LongRun;
import io.processhub.support.PostgresServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class PostgresCommitRuleClusterTest extends CommitRuleClusterTest {

    private PostgresServer server;

    @Override
    String database() {
        this.server = PostgresServer.startOrSkip();
        return this.server.url();
    }

    @Override
    int sampleSize(Combination.Fault fault) {
        return (fault == Combination.Fault.KILLED) ? LongRun.size(3, 40) : LongRun.size(50, Integer.MAX_VALUE);
    }

    @AfterAll
    @Override
    void stop() {
        if (this.server != null) {
            super.stop();
            this.server.close();
        }
    }

}
